/**
 * Stores each key of the ledger's indexes a second time, in a distant part of the store, called the mirror.
 * A damaged LevelDB file can hide an entry without an error. An entry therefore counts as absent only if the mirror lacks it too.
 * Index entries never change, so one that is present with a valid checksum is correct.
 */
import { concatBytes } from '../../base/bytes.ts';
import { indexRanges, type StoreView, type StoreWrite } from '../../ledger/ledger-store.ts';

/** With this prefix, the mirror's keys sort after all ledger keys. */
const mirrorPrefix = Uint8Array.of(255, 2);
const noBytes = new Uint8Array(0);
const indexPrefixes = new Set(indexRanges.map(({ from }) => from[0]));

const isIndex = (key: Uint8Array): boolean => indexPrefixes.has(key[0]);
const mirrorKey = (key: Uint8Array): Uint8Array => concatBytes(mirrorPrefix, key);
const textOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1');

/** Returns the mirror updates for the index entries among `writes`. The caller must store both in one atomic batch. */
export function mirrorWrites(writes: readonly StoreWrite[]): StoreWrite[] {
  return writes.filter(({ key }) => isIndex(key)).map(({ key, value }) => ({ key: mirrorKey(key), value: value && noBytes }));
}

/** Whether `key` belongs to an index, but has no entry in the mirror. */
export const lacksMirror = (plain: StoreView, key: Uint8Array): boolean => isIndex(key) && plain.get(mirrorKey(key)) === undefined;

/**
 * Wraps `view` so that a read throws `damaged()` if it misses an index entry that the mirror lists.
 * `plain` is the raw store, from which the mirror is read.
 */
export function mirroredView(view: StoreView, plain: StoreView, damaged: () => Error): StoreView {
  // The store writes in another thread, so an entry can arrive between two reads.
  // We therefore report damage only if we read the entry after its mirror key, and the entry is still absent.
  return {
    get: (key) => {
      const value = view.get(key);
      if (value !== undefined || !isIndex(key) || lacksMirror(plain, key)) return value;
      const arrived = view.get(key);
      if (arrived === undefined) throw damaged();
      return arrived;
    },
    scan: async (range) => {
      if (!isIndex(range.from)) return view.scan(range);
      const mirrored = await plain.scan({ from: mirrorKey(range.from), to: mirrorKey(range.to), limit: range.limit });
      const entries = await view.scan(range);
      const keys = entries.map(([key]) => textOf(key));
      const mayContinue = entries.length === range.limit || range.bytesMax !== undefined;
      const end = mayContinue ? keys.at(-1) : undefined;
      const found = new Set(keys);
      const expected = mirrored.map(([key]) => textOf(key.subarray(mirrorPrefix.length)));
      if (expected.some((key) => !found.has(key) && (end === undefined || key < end))) throw damaged();
      return entries;
    },
    close: () => view.close(),
  };
}
