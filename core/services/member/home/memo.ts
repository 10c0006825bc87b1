/** Lets a list remember what it has computed, until one of the things that it was computed from changes. */

import type { LocalHome, ReadingHome } from './ports.ts';

/** Returns the last value of this home if all `inputs` are unchanged, and computes a new value otherwise. A failure is not remembered. */
export type Remembered<Value> = (participant: LocalHome, inputs: readonly unknown[], compute: () => Promise<Value>) => Promise<Value>;

/** Creates the memory for one value of each open home. Inputs are compared by identity, and arrays by their items. */
export function remembered<Value>(): Remembered<Value> {
  const kept = new WeakMap<LocalHome, { readonly inputs: readonly unknown[]; readonly value: Promise<Value> }>();
  return (participant, inputs, compute) => {
    const last = kept.get(participant);
    if (last !== undefined && isSame(last.inputs, inputs)) return last.value;
    const value = compute();
    kept.set(participant, { inputs, value });
    value.catch(() => {
      if (kept.get(participant)?.value === value) kept.delete(participant);
    });
    return value;
  };
}

/** Creates the memory for the last `size` values of each open home, by key. A failure is not remembered. */
export function recent<Value>(size: number): (participant: LocalHome, key: string, compute: () => Promise<Value>) => Promise<Value> {
  const kept = new WeakMap<LocalHome, Map<string, Promise<Value>>>();
  return (participant, key, compute) => {
    const values = kept.get(participant) ?? new Map<string, Promise<Value>>();
    const value = values.get(key) ?? compute();
    values.delete(key);
    kept.set(participant, values.set(key, value));
    for (const old of [...values.keys()].slice(0, -size)) values.delete(old);
    value.catch(() => values.delete(key));
    return value;
  };
}

function isSame(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  return Array.isArray(left) && Array.isArray(right) && left.length === right.length && left.every((item, at) => isSame(item, right[at]));
}

/** Counts how often the index has learnt of new requests or offers: `all` for any member's, and `own` for this member's. */
export interface Revisions {
  all: number;
  own: number;
}
const revisions = new WeakMap<LocalHome, Revisions>();

/** Returns inputs for a value that is computed from the index. Read the index first, because only a read makes it catch up. */
export function revisionsOf(participant: ReadingHome): Readonly<Revisions> {
  const known = revisions.get(participant);
  if (known !== undefined) return known;
  const counts = { all: 0, own: 0 };
  revisions.set(participant, counts);
  participant.index.onChange(({ everything, requests, offers, accounts }) => {
    if (!everything && requests.size + offers.size === 0) return;
    counts.all++;
    if (everything || participant.pseudonyms.some(({ address }) => accounts.has(address))) counts.own++;
  });
  return counts;
}
