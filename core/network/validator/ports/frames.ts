/**
 * Splits the byte stream between two validators into frames, and queues the frames to send.
 * A frame is a 4-byte length followed by that many bytes (docs/spec/formats-ledger.md#formats-of-the-consensus).
 */
import { assert } from '../../../base/assert.ts';
import { concatBytes } from '../../../base/bytes.ts';
import { DecodeError, Decoder, Encoder } from '../../../base/codec.ts';

const lengthBytes = 4;
/** The memory that a queued frame uses in addition to its own bytes. */
const frameOverheadBytes = 128;
/** Initial buffer size for an incomplete frame. */
const firstBufferBytes = 65_536;

export function frameOf(payload: Uint8Array): Uint8Array {
  return concatBytes(new Encoder().uint(payload.length, lengthBytes).finish(), payload);
}

/** Reassembles frames from chunks. It buffers at most one incomplete frame. */
export class FrameReader {
  #buffer = new Uint8Array(lengthBytes);
  #filled = 0;
  /** The full size of the length prefix or frame that is being read. */
  #wanted = lengthBytes;
  #isLength = true;

  /**
   * Passes each complete frame to `onFrame`, and stops if `onFrame` returns false.
   * The reader calls `bytesMax` before each frame, to get the size limit for that frame.
   * @throws DecodeError if a frame's length prefix exceeds the limit. Such a frame is not buffered.
   */
  push(chunk: Uint8Array, bytesMax: () => number, onFrame: (frame: Uint8Array) => boolean): void {
    for (let offset = 0; ;) {
      const part = chunk.subarray(offset, offset + this.#wanted - this.#filled);
      this.#append(part);
      offset += part.length;
      if (this.#filled < this.#wanted) return;
      const whole = this.#buffer.subarray(0, this.#wanted);
      if (this.#isLength) {
        const length = new Decoder(whole).count(lengthBytes);
        if (length > bytesMax()) throw new DecodeError(`frame of ${length} bytes exceeds the limit of ${bytesMax()}`);
        this.#begin(length, false);
      } else {
        this.#begin(lengthBytes, true);
        if (!onFrame(whole)) return;
      }
    }
  }

  #begin(wanted: number, isLength: boolean): void {
    this.#wanted = wanted;
    this.#isLength = isLength;
    this.#filled = 0;
    // The peer may lie about the length, so the buffer grows only as bytes arrive.
    this.#buffer = new Uint8Array(Math.min(wanted, firstBufferBytes));
  }

  #append(part: Uint8Array): void {
    const filled = this.#filled + part.length;
    if (filled > this.#buffer.length) {
      const larger = new Uint8Array(Math.min(this.#wanted, Math.max(filled, 2 * this.#buffer.length)));
      larger.set(this.#buffer.subarray(0, this.#filled));
      this.#buffer = larger;
    }
    this.#buffer.set(part, this.#filled);
    this.#filled = filled;
  }
}

/** A send queue with a size limit. When full, it drops the oldest frames. */
export class FrameQueue {
  readonly #bytesMax: number;
  #frames: Uint8Array[] = [];
  /** Index of the oldest queued frame. */
  #first = 0;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#first === this.#frames.length;
  }

  /** Adds a frame. Returns the number of old frames that were dropped to make room. */
  push(frame: Uint8Array): number {
    assert(costOf(frame) <= this.#bytesMax, 'a frame must fit into an empty queue');
    this.#frames.push(frame);
    this.#bytes += costOf(frame);
    let dropped = 0;
    while (this.#bytes > this.#bytesMax && this.shift() !== undefined) dropped++;
    return dropped;
  }

  /** Empties the queue. Returns the number of dropped frames. */
  clear(): number {
    const count = this.#frames.length - this.#first;
    this.#frames = [];
    this.#first = 0;
    this.#bytes = 0;
    return count;
  }

  /** Takes the oldest frame. */
  shift(): Uint8Array | undefined {
    const frame = this.#frames[this.#first];
    if (frame === undefined) return undefined;
    this.#frames[this.#first] = gone;
    this.#first++;
    this.#bytes -= costOf(frame);
    if (2 * this.#first > this.#frames.length) {
      this.#frames = this.#frames.slice(this.#first);
      this.#first = 0;
    }
    return frame;
  }
}

const gone = new Uint8Array(0);

function costOf(frame: Uint8Array): number {
  return frame.length + frameOverheadBytes;
}
