/**
 * Decides which of a machine's waiting messages the maker fetches next, and so limits the work that a dishonest customer or storage node
 * can cause (docs/spec/channels.md, "Limits"). Each node has its own limits, so one node cannot hold up the messages of another.
 */
import type { Clock } from '../../../base/ports.ts';
import { TokenBucket } from '../../../base/token-bucket.ts';
import { type ListedSlot, WAITING_MESSAGES_MAX } from '../rules/slots.ts';

/** Messages that bring no new period may come this many at once, which covers two corrections of 30 days. Then one may come a minute. */
const ALLOWANCE = { burst: 1440, perSecond: 1 / 60 };
/** Messages under the previous key can wait beside those under the newest. */
const LISTED_MAX = 2 * WAITING_MESSAGES_MAX;

interface Entry {
  readonly slot: ListedSlot;
  dueMs: number;
}

const keyOf = ({ name, tag, nodes }: ListedSlot) => [name, tag, nodes].join();

export class Inbox {
  readonly #clock: Clock;
  readonly #allowances = new Map<number, TokenBucket>();
  #waiting = new Map<string, Entry>();
  #lastMs = 0;
  #setBackMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Replaces the list of messages. Returns whether it has a new one. */
  update(listed: readonly ListedSlot[]): boolean {
    const before = this.#waiting;
    const slots = [...Map.groupBy(listed, ({ nodes }) => nodes.join()).values()].flatMap((ofNodes) => ofNodes.slice(0, LISTED_MAX));
    this.#waiting = new Map(slots.map((slot) => [keyOf(slot), { slot, dueMs: before.get(keyOf(slot))?.dueMs ?? 0 }]));
    return slots.some((slot) => !before.has(keyOf(slot)));
  }

  /** Returns the message to fetch now. The node that has wasted the least work comes first, and then a message that was not tried yet. */
  next(): ListedSlot | undefined {
    const nowMs = this.#nowMs();
    const due = [...this.#waiting.values()].filter((entry) => this.#waitMs(entry, nowMs) === 0);
    const debtOf = ({ slot }: Entry) => this.#secondsUntil(ALLOWANCE.burst, slot, nowMs);
    return due.sort((left, right) => debtOf(left) - debtOf(right) || left.dueMs - right.dueMs)[0]?.slot;
  }

  /** How long until a message may be fetched. Infinite if none waits. */
  get pauseMs(): number {
    const nowMs = this.#nowMs();
    return Math.min(...this.#waiting.values().map((entry) => this.#waitMs(entry, nowMs)));
  }

  postpone(slot: ListedSlot, ms: number): void {
    const entry = this.#waiting.get(keyOf(slot));
    if (entry !== undefined) entry.dueMs = this.#nowMs() + ms;
  }

  /** Counts a message that has brought no new period, or only a very old one. A large message counts once for each MiB. */
  charge({ nodes, bytes }: ListedSlot): void {
    const nowMs = this.#nowMs();
    for (const node of nodes) {
      const allowance = this.#allowances.getOrInsertComputed(node, () => new TokenBucket(ALLOWANCE));
      allowance.spend(Math.max(1, Math.ceil(bytes / 2 ** 20)), nowMs);
    }
  }

  /** How long until one of the slot's nodes has an allowance of this many messages. */
  #secondsUntil(messages: number, { nodes }: ListedSlot, nowMs: number): number {
    return Math.min(...nodes.map((node) => this.#allowances.get(node)?.secondsUntil(messages, nowMs) ?? 0));
  }

  #waitMs({ slot, dueMs }: Entry, nowMs: number): number {
    return Math.max(dueMs - nowMs, Math.round(1000 * this.#secondsUntil(1, slot, nowMs)));
  }

  /** Returns a time that never goes back, so setting the clock prolongs no wait. */
  #nowMs(): number {
    const clockMs = this.#clock.nowMs();
    this.#setBackMs += Math.max(0, this.#lastMs - clockMs);
    this.#lastMs = clockMs;
    return clockMs + this.#setBackMs;
  }
}
