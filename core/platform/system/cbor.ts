/**
 * Encodes values as CBOR (RFC 8949), for programs that may run on different versions of Node (docs/spec/formats-files.md).
 * `node:v8` cannot do that job, because an older V8 refuses the format of a newer one.
 */
import { Token, Type } from 'cborg';
import { decode, encode } from 'cborg/extended';

const EMBEDDED_JSON_TAG = 262;

/** The library would change these values. An encoder that returns null leaves the value to the library. */
const typeEncoders = {
  string: encodeLoneSurrogates,
  Object: (value: object) => (isPlain(value) ? null : refuse(value)),
  Date: refuse,
  Error: refuse,
  ArrayBuffer: refuse,
  DataView: refuse,
};
const tags = { [EMBEDDED_JSON_TAG]: (content: () => unknown) => JSON.parse(new TextDecoder().decode(content() as Uint8Array)) };

/**
 * Encodes primitives, arrays, plain objects, typed arrays, maps and sets. A `Buffer` is decoded as a `Uint8Array`.
 * Throws for a value that would not come back the same, such as a function, a date or an instance of a class.
 */
export function encodeCbor(value: unknown): Uint8Array {
  return encode(value, { typeEncoders });
}

export function decodeCbor(bytes: Uint8Array): unknown {
  return decode(bytes, { tags });
}

/** A text that was cut within an emoji has a lone surrogate. UTF-8 cannot hold it, but JSON has an escape for it. */
function encodeLoneSurrogates(text: string): Token[] | null {
  if (text.isWellFormed()) return null;
  return [new Token(Type.tag, EMBEDDED_JSON_TAG), new Token(Type.bytes, Buffer.from(JSON.stringify(text)))];
}

function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function refuse(value: object): never {
  throw new TypeError(`an instance of ${value.constructor?.name} cannot be encoded as CBOR`);
}
