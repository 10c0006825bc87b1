/**
 * Paces an upload or a download, which travels in pieces of one request each.
 * Invariant: a piece takes a few seconds on any link, so it never meets a time limit, and an interruption loses little.
 */
import { isTimeout } from './service-connection.ts';
import { reportTransfer } from './transfer-notices.ts';

/** A piece is buffered in memory. */
export const pieceBytes = { min: 16 * 2 ** 10, first: 64 * 2 ** 10, max: 4 * 2 ** 20 };
const PIECE_MS = 5_000;
/** A shorter transfer is not worth a notice. */
const LONG_MS = 10_000;

export class Transfer {
  nextBytes = pieceBytes.first;
  readonly #direction: 'upload' | 'download';
  readonly #totalBytes: number;
  readonly #begunMs = performance.now();
  #movedBytes = 0;
  /** The end of the farthest piece. A service can ask for the same piece again and again, which is no progress. */
  #reachedBytes = 0;
  #isLong = false;

  constructor(direction: 'upload' | 'download', totalBytes: number) {
    this.#direction = direction;
    this.#totalBytes = totalBytes;
  }

  get elapsedMs(): number {
    return performance.now() - this.#begunMs;
  }

  get bytesPerMs(): number {
    return this.#movedBytes / this.elapsedMs;
  }

  /** Sends or receives the piece of `bytes` at `offset` with `request`, and fits the next piece to the speed. */
  async piece<Result>(offset: number, bytes: number, request: () => Promise<Result>): Promise<Result> {
    const begunMs = performance.now();
    const result = await request();
    const fitting = Math.floor((bytes * PIECE_MS) / (performance.now() - begunMs));
    // A throttled line can pass a short burst at full speed, and a cut makes one piece slow. So the size changes in steps.
    const stepped = Math.max(Math.ceil(this.nextBytes / 4), Math.min(fitting, 4 * this.nextBytes));
    this.nextBytes = Math.max(pieceBytes.min, Math.min(stepped, pieceBytes.max));
    this.#movedBytes += bytes;
    this.#reachedBytes = Math.max(this.#reachedBytes, offset + bytes);
    this.#report(offset + bytes);
    return result;
  }

  /** Runs `resume` again with small pieces after a timeout, as long as it makes progress. The link may have become slower. */
  async persist(resume: () => Promise<void>): Promise<void> {
    for (;;) {
      const reachedBefore = this.#reachedBytes;
      try {
        return await resume();
      } catch (error) {
        if (!isTimeout(error) || this.#reachedBytes === reachedBefore) throw error;
        this.nextBytes = pieceBytes.min;
      }
    }
  }

  #report(doneBytes: number): void {
    const leftMs = (this.#totalBytes - doneBytes) / this.bytesPerMs;
    // The first piece includes the time to connect, so it says little about the speed.
    if (this.#movedBytes > pieceBytes.first && this.elapsedMs + leftMs > LONG_MS) this.#isLong = true;
    if (!this.#isLong) return;
    const state = { direction: this.#direction, doneBytes, totalBytes: this.#totalBytes, leftMs };
    reportTransfer(this, this.#begunMs, state);
  }
}
