/**
 * A bare `id` in a message may count the messages, or may name several sensors on one topic (docs/spec/messages.md).
 * The messages with the first id belong to one series in both cases. All others are unclear until the ids show that they count.
 * A named number, such as `orderNo`, may also number steps, each of which lasts for several messages.
 */

import { BoundedMap } from '../../fields/bounded-map.ts';
import type { Label } from './labels.ts';

/** A field with more different values than this is a counter. */
const IDS_MAX = 200;
/** A slow counter needs only this many values, if none has returned within {@link SLOW_MS}. */
const SLOW_IDS = 20;
const SLOW_MS = 3_600_000;
const BARE = /(?:^|\.)_?(?:id|uid|uuid|guid|identifier|index|no|nr|number)$/i;
/** The owner is asked about a field that stays unclear for this long. */
export const PATIENCE_MS = 600_000;

/** What must be known about a field after a restart. */
export interface KnownId {
  /** The id whose messages are stored. Null if the field is a counter. */
  readonly stored: string | null;
  /** Whether the field numbers steps so far, so a new id takes the place of the stored one. */
  readonly isStep: boolean;
}

interface Field {
  known: KnownId;
  /** The checksum of the first message with each id. */
  readonly seen: Map<string, number>;
  latest: string | undefined;
  /** When the first unclear id arrived. */
  sinceMs?: number;
  isSuspect: boolean;
}

/** The series is the `first` id's own. An id is `suspect` if it jumps, returns with other content, or has been `unclear` for too long. */
type Verdict = 'harmless' | 'first' | 'unclear' | 'suspect';

export class Ids {
  readonly #fields = new BoundedMap<Field>(16);
  readonly #onLearnt: (key: string, known: KnownId) => void;

  constructor(known: Iterable<[string, KnownId]> = [], onLearnt: (key: string, known: KnownId) => void = () => undefined) {
    this.#onLearnt = onLearnt;
    for (const [key, each] of known) this.#begin(key, each);
  }

  /** Judges the id of one message. `sensor` stands for the place of the id and the other labels. */
  judge(sensor: string, { path, value: id }: Label, arrivalMs: number, checksum: () => number): Verdict {
    const key = `${sensor}\n${path}`;
    const field = this.#fields.get(key) ?? this.#learn(key, this.#begin(key, { stored: id, isStep: false }));
    const { known, seen, latest } = field;
    if (known.stored === null) return 'harmless';
    const earlier = seen.get(id);
    if (earlier === undefined) {
      field.isSuspect ||= !known.isStep && field.sinceMs === undefined && isJump(Number(known.stored), Number(id));
      seen.set(id, checksum());
      this.#fields.grow(50 + id.length);
    } else field.isSuspect ||= id !== latest && earlier !== checksum();
    field.latest = id;

    const ageMs = arrivalMs - (field.sinceMs ?? arrivalMs);
    if (seen.size > IDS_MAX || (earlier === undefined && !field.isSuspect && seen.size >= SLOW_IDS && ageMs >= SLOW_MS)) {
      seen.clear();
      this.#learn(key, field, { stored: null, isStep: false });
      return 'harmless';
    }
    if (id === known.stored && BARE.test(path)) return 'first';
    if (id === known.stored || (known.isStep && earlier === undefined)) {
      const isStep = known.isStep || (id === latest && field.sinceMs === undefined);
      if (id !== known.stored || isStep !== known.isStep) this.#learn(key, field, { stored: id, isStep });
      return 'harmless';
    }
    field.sinceMs ??= arrivalMs;
    if (known.isStep) this.#learn(key, field, { ...known, isStep: false });
    return field.isSuspect || ageMs >= PATIENCE_MS ? 'suspect' : 'unclear';
  }

  #begin(key: string, known: KnownId): Field {
    return this.#fields.set(key, { known, seen: new Map(), latest: undefined, isSuspect: false });
  }

  #learn(key: string, field: Field, known = field.known): Field {
    field.known = known;
    this.#onLearnt(key, known);
    return field;
  }
}

/** Whether two ids are too far apart for a counter, which may skip or swap a few. Very large ids are exempt, because they are often times. */
function isJump(first: number, second: number): boolean {
  return Math.max(first, second) < 1e9 && Math.abs(second - first) > 10;
}
