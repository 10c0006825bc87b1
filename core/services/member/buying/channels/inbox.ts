/**
 * Decides which of a machine's waiting messages the maker fetches next, and so limits the work that a dishonest customer or storage node
 * can cause (docs/spec/channel-receiving.md, "Limits"). Each node has its own limits, so one node cannot hold up the messages of another.
 */
import type { Clock } from '../../../../base/ports.ts';
import { type ListedSlot, WAITING_MESSAGES_MAX } from '../../../../sharing/channels/slots.ts';

/** Messages that bring no new period may come this many at once, which covers two corrections of 30 days. Then one may come a minute. */
const ALLOWANCE = { messages: 1440, refillMs: 60_000 };
/** Messages under the previous key can wait beside those under the newest. */
const LISTED_MAX = 2 * WAITING_MESSAGES_MAX;

interface Entry {
  readonly slot: ListedSlot;
  dueMs: number;
}

const keyOf = ({ name, tag, nodes }: ListedSlot) => [name, tag, nodes].join();

export class Inbox {
  readonly #clock: Clock;
  /** When each node's allowance will be full again. */
  readonly #refilledMs = new Map<number, number>();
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
    const due = [...this.#waiting.values()].filter((entry) => this.#allowedMs(entry) <= nowMs);
    const debtOf = ({ slot }: Entry) => Math.max(nowMs, this.#refillOf(slot));
    return due.sort((left, right) => debtOf(left) - debtOf(right) || left.dueMs - right.dueMs)[0]?.slot;
  }

  /** How long until a message may be fetched. Infinite if none waits. */
  get pauseMs(): number {
    return Math.max(0, Math.min(...this.#waiting.values().map((entry) => this.#allowedMs(entry))) - this.#nowMs());
  }

  postpone(slot: ListedSlot, ms: number): void {
    const entry = this.#waiting.get(keyOf(slot));
    if (entry !== undefined) entry.dueMs = this.#nowMs() + ms;
  }

  /** Counts a message that has brought no new period, or only a very old one. A large message counts once for each MiB. */
  charge({ nodes, bytes }: ListedSlot): void {
    const nowMs = this.#nowMs();
    const costMs = Math.max(1, Math.ceil(bytes / 2 ** 20)) * ALLOWANCE.refillMs;
    for (const node of nodes) this.#refilledMs.set(node, Math.max(nowMs, this.#refilledMs.get(node) ?? 0) + costMs);
  }

  #refillOf({ nodes }: ListedSlot): number {
    return Math.min(...nodes.map((node) => this.#refilledMs.get(node) ?? 0));
  }

  #allowedMs({ slot, dueMs }: Entry): number {
    return Math.max(dueMs, this.#refillOf(slot) - (ALLOWANCE.messages - 1) * ALLOWANCE.refillMs);
  }

  /** Returns a time that never goes back, so setting the clock prolongs no wait. */
  #nowMs(): number {
    const clockMs = this.#clock.nowMs();
    this.#setBackMs += Math.max(0, this.#lastMs - clockMs);
    this.#lastMs = clockMs;
    return clockMs + this.#setBackMs;
  }
}
