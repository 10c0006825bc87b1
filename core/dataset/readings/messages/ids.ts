/**
 * A bare `id` in a message may count the messages, or may name several sensors on one topic (docs/spec/messages.md).
 * The messages with the first id belong to one series in both cases. All others are unclear until the ids show that they count.
 */

import { BoundedMap } from '../../fields/bounded-map.ts';

/** A field with more different values than this is a counter. */
const IDS_MAX = 200;
/** A slow counter needs only this many values, if none has returned within {@link SLOW_MS}. */
const SLOW_IDS = 20;
const SLOW_MS = 3_600_000;
/** The owner is asked about a field that stays unclear for this long. */
const PATIENCE_MS = 600_000;

/** What must be known about a field after a restart: its first id, or null if it is a counter. */
export type KnownId = readonly [field: string, first: string | null];

interface Field {
  first: string | null;
  /** The checksum of the first message with each id. */
  readonly seen: Map<string, number>;
  latest: string;
  /** When the second id arrived. */
  sinceMs?: number;
  isSuspect: boolean;
}

export class Ids {
  readonly #fields = new BoundedMap<Field>(16);
  readonly #onLearnt: (known: KnownId) => void;

  constructor(known: Iterable<KnownId> = [], onLearnt: (known: KnownId) => void = () => undefined) {
    this.#onLearnt = onLearnt;
    for (const [key, first] of known) this.#fields.set(key, { first, seen: new Map(), latest: first ?? '', isSuspect: false });
  }

  /** Judges the id of one message. It is `suspect` if it jumps, returns with other content, or has been `unclear` for too long. */
  judge(key: string, id: string, arrivalMs: number, checksum: () => number): 'counter' | 'first' | 'unclear' | 'suspect' {
    const field = this.#fields.get(key) ?? this.#begin(key, id);
    const { first, seen } = field;
    if (first === null) return 'counter';
    const earlier = seen.get(id);
    if (earlier === undefined) {
      field.isSuspect ||= field.sinceMs === undefined && isJump(Number(first), Number(id));
      seen.set(id, checksum());
      this.#fields.grow(50 + id.length);
    } else field.isSuspect ||= id !== field.latest && earlier !== checksum();
    field.latest = id;
    if (id === first) return 'first';
    field.sinceMs ??= arrivalMs;
    const ageMs = arrivalMs - field.sinceMs;
    const isSlowCounter = earlier === undefined && !field.isSuspect && seen.size >= SLOW_IDS && ageMs >= SLOW_MS;
    if (seen.size <= IDS_MAX && !isSlowCounter) return field.isSuspect || ageMs >= PATIENCE_MS ? 'suspect' : 'unclear';
    field.first = null;
    seen.clear();
    this.#onLearnt([key, null]);
    return 'counter';
  }

  #begin(key: string, first: string): Field {
    this.#onLearnt([key, first]);
    return this.#fields.set(key, { first, seen: new Map(), latest: first, isSuspect: false });
  }
}

/** Whether two ids are too far apart for a counter, which may skip or swap a few. Very large ids are exempt, because they are often times. */
function isJump(first: number, second: number): boolean {
  return Math.max(first, second) < 1e9 && Math.abs(second - first) > 10;
}
