/**
 * Declarative binary formats. `write` and `read` are both built from one description, so they enforce the same limits.
 * Writing a value and reading it back gives the same value. Reading bytes and writing the result back gives the same bytes.
 */
import { assert } from './assert.ts';
import { fromHex, type Hex, toHex } from './bytes.ts';
import { DecodeError, type Decoder, decodeAll, Encoder } from './codec.ts';

/**
 * Writes and reads values of one type. If a value exceeds the format's limits, `write` fails an assertion, and `read` throws
 * {@link DecodeError}.
 */
export interface Format<T> {
  write(encoder: Encoder, value: T): void;
  read(decoder: Decoder): T;
}

export function encodeAs<T>(format: Format<T>, value: T): Uint8Array {
  const encoder = new Encoder();
  format.write(encoder, value);
  return encoder.finish();
}

/** Decodes the whole input. @throws DecodeError */
export function decodeAs<T>(format: Format<T>, bytes: Uint8Array): T {
  return decodeAll(bytes, (decoder) => format.read(decoder));
}

/** The format of an integer from 0 to `max`. `max` must be a safe integer. */
export function uint(byteLength: number, max = Math.min(Number.MAX_SAFE_INTEGER, 2 ** (8 * byteLength) - 1)): Format<number> {
  return {
    write: (encoder, value) => {
      assert(value <= max, `integer must be at most ${max}`);
      encoder.uint(value, byteLength);
    },
    read: (decoder) => {
      const value = decoder.count(byteLength);
      if (value > max) throw new DecodeError(`integer above ${max}`);
      return value;
    },
  };
}

/** A boolean, encoded as one byte that is 0 or 1. */
export const flag: Format<boolean> = {
  write: (encoder, value) => encoder.uint(value ? 1 : 0, 1),
  read: (decoder) => uint(1, 1).read(decoder) === 1,
};

export function fixed(length: number): Format<Uint8Array> {
  return { write: (encoder, value) => encoder.fixed(value, length), read: (decoder) => decoder.fixed(length) };
}

/** The format of a byte string with a length prefix. */
export function bytes(lengthMax: number): Format<Uint8Array> {
  return {
    write: (encoder, value) => {
      assert(value.length <= lengthMax, `field must have at most ${lengthMax} bytes`);
      encoder.bytes(value);
    },
    read: (decoder) => decoder.bytes(lengthMax),
  };
}

/** A hash of 32 bytes. */
export const hash: Format<Hex> = {
  write: (encoder, value) => encoder.fixed(fromHex(value), 32),
  read: (decoder) => toHex(decoder.fixed(32)),
};

/** Encodes a list as a 2-byte count, followed by the items. */
export function list<T>(item: Format<T>, lengthMax: number): Format<readonly T[]> {
  const length = uint(2, lengthMax);
  return {
    write: (encoder, values) => {
      length.write(encoder, values.length);
      for (const value of values) item.write(encoder, value);
    },
    read: (decoder) => Array.from({ length: length.read(decoder) }, () => item.read(decoder)),
  };
}

/** Encodes a nullable value as a presence flag, followed by the value unless it is null. */
export function optional<T>(format: Format<T>): Format<T | null> {
  return {
    write: (encoder, value) => {
      flag.write(encoder, value !== null);
      if (value !== null) format.write(encoder, value);
    },
    read: (decoder) => (flag.read(decoder) ? format.read(decoder) : null),
  };
}

/** Encodes one of several strings as its index in `choices`. */
export function oneOf<T extends string>(...choices: readonly T[]): Format<T> {
  const position = uint(1, choices.length - 1);
  return {
    write: (encoder, value) => position.write(encoder, choices.indexOf(value)),
    read: (decoder) => choices[position.read(decoder)] as T,
  };
}

/** Encodes the fields of an object one after another, in the order of `formats`. */
export function fields<T extends object>(formats: { readonly [Name in keyof T]-?: Format<T[Name]> }): Format<T> {
  const entries = Object.entries(formats) as [keyof T, Format<T[keyof T]>][];
  return {
    write: (encoder, value) => {
      for (const [name, format] of entries) format.write(encoder, value[name]);
    },
    read: (decoder) => {
      const value = {} as T;
      for (const [name, format] of entries) value[name] = format.read(decoder);
      return value;
    },
  };
}

/** Encodes a tagged union as one byte for `kind`, followed by the other fields. */
export function alternatives<T extends { readonly kind: string }>(
  cases: {
    readonly [Kind in T['kind']]: readonly [tag: number, format: Format<Omit<Extract<T, { readonly kind: Kind }>, 'kind'>>];
  },
): Format<T> {
  const known = Object.entries(cases) as [T['kind'], readonly [number, Format<object>]][];
  const byKind = new Map(known);
  const byTag = new Map(known.map(([kind, [tag, format]]) => [tag, { kind, format }]));
  assert(byTag.size === known.length, 'every kind must have a unique tag');
  return {
    write: (encoder, value) => {
      const found = byKind.get(value.kind);
      assert(found !== undefined, `${value.kind} must have a format`);
      encoder.uint(found[0], 1);
      found[1].write(encoder, value);
    },
    read: (decoder) => {
      const found = byTag.get(decoder.count(1));
      if (found === undefined) throw new DecodeError('unknown kind');
      return { kind: found.kind, ...found.format.read(decoder) } as unknown as T;
    },
  };
}
