/**
 * Sorts the messages of one Sparkplug B edge node by sequence number, and drops duplicates (docs/spec/sources.md#machines).
 * The numbers run from 0 to 255, and restart with the node's *birth*, the message that declares its metrics.
 * A message that arrives too early waits two seconds for the missing ones. After that, a gap is reported.
 */

import type { Message } from '../machine-readings.ts';
import type { Payload } from './sparkplug-payload.ts';
import type { When } from './times.ts';

const REORDER_MS = 2000;
/**
 * A message may arrive at most this many positions early. This is also the number of recent messages among which duplicates are recognised.
 */
const WINDOW = 100;
const SEQ_COUNT = 256;

export interface NodeMessage {
  readonly kind: 'BIRTH' | 'DATA' | 'DEATH';
  /** Empty for the node itself. */
  readonly deviceId: string;
  readonly payload: Payload;
  readonly arrivalMs: number;
  readonly arrival: When;
}

/** The next message to decode, or a `gap` where messages are missing. Any missing message may have been a birth. */
export type Step = NodeMessage | 'gap';

export class Sequence {
  #next: number | null = null;
  /** Messages that are ahead of their turn, in the order of their arrival. */
  #waiting: NodeMessage[] = [];
  /** The first messages of a sequence that began without a birth. They are decoded again if their birth turns out to be only delayed. */
  #early: NodeMessage[] = [];
  #birth: { readonly ms: number | undefined; readonly arrivalMs: number } | undefined;
  readonly #checksums: number[] = [];

  /** The memory that the kept messages take. */
  get size(): number {
    return sizeOf(this.#waiting) + sizeOf(this.#early);
  }

  /**
   * Returns whether the same message arrived recently. Call this once for each message.
   * A message without a time never counts as a duplicate, because equal bytes may be a new message after a missed birth.
   */
  isDuplicate(message: Message, payload: Payload): boolean {
    if ((payload.ms ?? payload.metrics[0]?.ms) === undefined) return false;
    const checksum = checksumOf(message) * SEQ_COUNT + payload.seq;
    if (this.#checksums.includes(checksum)) return true;
    if (this.#checksums.push(checksum) > WINDOW) this.#checksums.shift();
    return false;
  }

  /** Accepts a message, and returns the steps that are now ready, in order. */
  take(message: NodeMessage): Step[] {
    if (message.kind === 'BIRTH' && message.deviceId === '') return this.#restart(message);
    const { seq, ms } = message.payload;
    // This message was sent before the latest birth, so its number belongs to the previous sequence.
    if (seq !== this.#next && this.#isBeforeBirth(ms, message.arrivalMs)) return message.kind === 'DATA' ? [message] : [];
    if (this.#fits(message)) {
      this.#waiting.push(message);
      return this.#due();
    }
    const before: Step[] = this.#next === null ? [] : [...this.flush(), 'gap'];
    this.#next = (seq + 1) % SEQ_COUNT;
    this.#early = [message];
    return [...before, message];
  }

  /** Gives up on the messages that should have arrived by `nowMs`. */
  expire(nowMs: number): Step[] {
    const isOver = ([first]: NodeMessage[]) => first !== undefined && Math.abs(nowMs - first.arrivalMs) >= REORDER_MS;
    if (isOver(this.#early)) this.#early = [];
    return isOver(this.#waiting) ? this.flush() : [];
  }

  /** Gives up on all missing messages. */
  flush(): Step[] {
    const steps: Step[] = [];
    this.#early = [];
    this.#waiting.sort((left, right) => this.#lead(left) - this.#lead(right));
    for (let [first] = this.#waiting; first !== undefined; [first] = this.#waiting) {
      this.#next = first.payload.seq;
      steps.push('gap', ...this.#due());
    }
    return steps;
  }

  #restart(birth: NodeMessage): Step[] {
    const { seq, ms } = birth.payload;
    // Numbers begin again at a birth, so only the time shows to which birth a message belongs.
    const follows = ({ kind, payload }: NodeMessage) =>
      isBefore(ms, payload.ms) || (kind === 'BIRTH' && ms !== undefined && ms === payload.ms);
    const later = [...this.#early, ...this.#waiting].filter(follows);
    this.#waiting = this.#waiting.filter((message) => !follows(message));
    const steps = [...this.flush(), birth];
    // This birth is older than the previous one: the two were swapped in transit, or the node's clock was set back.
    // Either birth may be the valid one, so report a gap.
    if (this.#isBeforeBirth(ms, birth.arrivalMs)) steps.push('gap');
    this.#birth = { ms, arrivalMs: birth.arrivalMs };
    this.#next = (seq + 1) % SEQ_COUNT;
    return [...steps, ...later.flatMap((message) => this.take(message))];
  }

  /**
   * Returns whether a message belongs to the current sequence.
   * If it is newer than a waiting message with a higher number, it belongs to a new sequence whose birth was missed.
   */
  #fits(message: NodeMessage): boolean {
    const lead = this.#lead(message);
    const conflicts = (other: NodeMessage) =>
      this.#lead(other) === lead || (this.#lead(other) > lead && isBefore(other.payload.ms, message.payload.ms));
    return this.#next !== null && lead <= WINDOW && !this.#waiting.some(conflicts);
  }

  #isBeforeBirth(ms: number | undefined, arrivalMs: number): boolean {
    return this.#birth !== undefined && isBefore(ms, this.#birth.ms) && arrivalMs - this.#birth.arrivalMs < REORDER_MS;
  }

  #due(): NodeMessage[] {
    const due: NodeMessage[] = [];
    for (;;) {
      const message = this.#waiting.find(({ payload }) => payload.seq === this.#next);
      if (message === undefined) return due;
      this.#waiting = this.#waiting.filter((other) => other !== message);
      this.#next = (message.payload.seq + 1) % SEQ_COUNT;
      if (this.#early.length > 0 && this.#early.length < WINDOW) this.#early.push(message);
      due.push(message);
    }
  }

  #lead({ payload }: NodeMessage): number {
    return (payload.seq - (this.#next ?? 0) + SEQ_COUNT) % SEQ_COUNT;
  }
}

/** False if one of the times is unknown. */
export function isBefore(ms: number | undefined, otherMs: number | undefined): boolean {
  return ms !== undefined && otherMs !== undefined && ms < otherMs;
}

function sizeOf(messages: readonly NodeMessage[]): number {
  return messages.reduce((sum, { payload }) => sum + payload.size, 0);
}

/** FNV-1a. It only has to tell apart recent messages with the same number. */
function checksumOf({ topic, payload }: Message): number {
  let sum = 0x811c9dc5;
  for (let at = 0; at < topic.length; at++) sum = Math.imul(sum ^ topic.charCodeAt(at), 0x01000193);
  for (const byte of payload) sum = Math.imul(sum ^ byte, 0x01000193);
  return sum >>> 0;
}
