/** Reads a stream of bytes in pieces whose length the caller chooses. */
import { concatBytes } from './bytes.ts';

export class ByteSource {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #chunk: Uint8Array = new Uint8Array();

  readonly #earlyEnd: () => Error;

  /** @param earlyEnd creates the error for a read past the end of the stream */
  constructor(chunks: AsyncIterable<Uint8Array>, earlyEnd: () => Error) {
    this.#chunks = chunks[Symbol.asyncIterator]();
    this.#earlyEnd = earlyEnd;
  }

  /** Reads between 1 and `length` bytes, without copying them. */
  async atMost(length: number): Promise<Uint8Array> {
    if (await this.ended()) throw this.#earlyEnd();
    const piece = this.#chunk.subarray(0, length);
    this.#chunk = this.#chunk.subarray(piece.length);
    return piece;
  }

  async exactly(length: number): Promise<Uint8Array> {
    const pieces: Uint8Array[] = [];
    for (let left = length; left > 0;) {
      const piece = await this.atMost(left);
      pieces.push(piece);
      left -= piece.length;
    }
    return concatBytes(...pieces);
  }

  /** Yields the next `length` bytes, without copying them. */
  async *pieces(length: number): AsyncGenerator<Uint8Array> {
    for (let left = length; left > 0;) {
      const piece = await this.atMost(left);
      left -= piece.length;
      yield piece;
    }
  }

  async ended(): Promise<boolean> {
    while (this.#chunk.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return true;
      this.#chunk = next.value;
    }
    return false;
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
