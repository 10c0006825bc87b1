/**
 * Detects a reading that arrives with the same timestamp as a recent reading of the same sensor. It is a duplicate if the value is equal,
 * and a conflict otherwise. The recent readings are kept in two small ring buffers, so the memory for each sensor is fixed.
 */

import { type ReadingValue, textOfReading } from './readings.ts';

/**
 * Where the first ring ends in the array. It holds the 32 newest readings.
 * Readings that arrive out of order go to a second ring, so that a backlog does not push out the newest.
 */
const NEWEST_END = 3 * 32;
const OLDER_END = NEWEST_END + 3 * 8;

export class RecentTimes {
  /** Each entry has milliseconds, nanoseconds and the value's digest. */
  readonly #entries = new Float64Array(OLDER_END);
  #newest = 0;
  #older = NEWEST_END;

  /** Compares a reading with the first one that had the same time, and remembers it if its time is new. */
  note(ms: number, ns: number, digest: number): 'new' | 'duplicate' | 'conflict' {
    const entries = this.#entries;
    const newestMs = entries[this.#newest] as number;
    let at: number;
    if (ms > newestMs || (ms === newestMs && ns > (entries[this.#newest + 1] as number))) {
      at = this.#newest + 3 === NEWEST_END ? 0 : this.#newest + 3;
      this.#newest = at;
    } else {
      for (at = 0; at < OLDER_END; at += 3)
        if (entries[at] === ms && entries[at + 1] === ns) return entries[at + 2] === digest ? 'duplicate' : 'conflict';
      at = this.#older + 3 === OLDER_END ? NEWEST_END : this.#older + 3;
      this.#older = at;
    }
    entries[at] = ms;
    entries[at + 1] = ns;
    entries[at + 2] = digest;
    return 'new';
  }
}

/** Reduces a value to one number for comparison. A number is returned unchanged, and other values are hashed with FNV-1a. */
export function digestOf(value: ReadingValue): number {
  if (typeof value === 'number') return value;
  const text = textOfReading(value);
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}
