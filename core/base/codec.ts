/**
 * The project's binary encoding: big-endian integers, fixed-length bytes, and byte strings with a 32-bit length prefix
 * (docs/spec/formats.md).
 * Each value has exactly one encoding, so encodings can be hashed and signed.
 */
import { assert } from './assert.ts';
import { fromBigEndian, toBigEndian, utf8 } from './bytes.ts';

/** A pool of buffers for reuse, because the program creates many small encodings. */
const spareBuffers: Uint8Array[] = [];
const spareBuffersMax = 16;
const bufferBytes = 512;
const finished = new Uint8Array(0);

/** Builds an encoding by appending fields. Call `finish` once to get the encoding. */
export class Encoder {
  #buffer = spareBuffers.pop() ?? new Uint8Array(bufferBytes);
  #length = 0;

  /** Appends an unsigned integer of `byteLength` bytes. */
  uint(value: bigint | number, byteLength: number): this {
    if (typeof value === 'bigint') return this.fixed(toBigEndian(value, byteLength), byteLength);
    // Fast path without bigint, because most fields are small numbers.
    assert(Number.isSafeInteger(value) && value >= 0, 'a number in an encoding must be a safe integer');
    this.#reserve(byteLength);
    let rest = value;
    for (let index = this.#length - 1; index >= this.#length - byteLength; index--) {
      this.#buffer[index] = rest % 256;
      rest = Math.floor(rest / 256);
    }
    assert(rest === 0, `integer must fit into ${byteLength} bytes`);
    return this;
  }

  /** Appends bytes of a fixed length, without a prefix. */
  fixed(bytes: Uint8Array, length: number): this {
    assert(bytes.length === length, `field must have ${length} bytes`);
    this.#reserve(length);
    this.#buffer.set(bytes, this.#length - length);
    return this;
  }

  /** Appends bytes with a 4-byte length prefix. */
  bytes(bytes: Uint8Array): this {
    return this.uint(bytes.length, 4).fixed(bytes, bytes.length);
  }

  /** Appends a text in UTF-8, with a 4-byte length prefix. */
  text(text: string): this {
    return this.bytes(utf8(text));
  }

  finish(): Uint8Array {
    assert(this.#buffer !== finished, 'finish must be called only once');
    const encoding = this.#buffer.slice(0, this.#length);
    this.#buffer.fill(0, 0, this.#length); // the buffer may hold a secret
    if (this.#buffer.length === bufferBytes && spareBuffers.length < spareBuffersMax) spareBuffers.push(this.#buffer);
    this.#buffer = finished;
    return encoding;
  }

  /** Extends the encoding by `length` bytes. */
  #reserve(length: number): void {
    assert(this.#buffer !== finished, 'a finished encoding must not be extended');
    this.#length += length;
    if (this.#length <= this.#buffer.length) return;
    const larger = new Uint8Array(Math.max(2 * this.#buffer.length, this.#length));
    larger.set(this.#buffer);
    this.#buffer = larger;
  }
}

/** Thrown for malformed input. Callers convert it to their own result or error. */
export class DecodeError extends Error {
  override name = 'DecodeError';
}

/** Reads fields in order. Throws {@link DecodeError} on a read past the end, or if unread bytes remain when `finish` is called. */
export class Decoder {
  readonly #input: Uint8Array;
  #offset = 0;

  constructor(input: Uint8Array) {
    this.#input = input;
  }

  uint(byteLength: number): bigint {
    return fromBigEndian(this.fixed(byteLength));
  }

  /** Reads an unsigned integer, which must not exceed `Number.MAX_SAFE_INTEGER`. */
  count(byteLength: number): number {
    const begin = this.#take(byteLength);
    // This loop avoids bigint. A value that is too large may lose precision, but it still fails the check below.
    let value = 0;
    for (let index = begin; index < this.#offset; index++) value = 256 * value + (this.#input[index] as number);
    if (value > Number.MAX_SAFE_INTEGER) throw new DecodeError('integer too large');
    return value;
  }

  fixed(length: number): Uint8Array {
    const begin = this.#take(length);
    return this.#input.slice(begin, this.#offset);
  }

  /** Reads a byte string of at most `lengthMax` bytes. */
  bytes(lengthMax: number): Uint8Array {
    const length = this.count(4);
    if (length > lengthMax) throw new DecodeError(`field longer than ${lengthMax} bytes`);
    return this.fixed(length);
  }

  /** Reads a UTF-8 text of at most `lengthMax` bytes. Malformed UTF-8 is refused. */
  text(lengthMax: number): string {
    try {
      return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(this.bytes(lengthMax));
    } catch (error) {
      if (error instanceof DecodeError) throw error;
      throw new DecodeError('text is not UTF-8', { cause: error });
    }
  }

  /** Advances by `length` bytes and returns the previous offset. */
  #take(length: number): number {
    if (length > this.#input.length - this.#offset) throw new DecodeError('input ends early');
    this.#offset += length;
    return this.#offset - length;
  }

  get isAtEnd(): boolean {
    return this.#offset === this.#input.length;
  }

  finish(): void {
    if (!this.isAtEnd) throw new DecodeError('bytes after the end');
  }
}

/** Decodes the whole input with `read`. @throws DecodeError */
export function decodeAll<Value>(bytes: Uint8Array, read: (decoder: Decoder) => Value): Value {
  const decoder = new Decoder(bytes);
  const value = read(decoder);
  decoder.finish();
  return value;
}

export function decodedOrNothing<Value>(decode: () => Value): Value | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
