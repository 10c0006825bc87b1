/**
 * Checksums for the ledger's store, because classic-level reads LevelDB without checking its own. Each value ends in the CRC-32 of its key
 * and itself. A store of format 1 gets them when it is opened, in batches that may be interrupted.
 */
import { crc32 } from 'node:zlib';
import { concatBytes, equalBytes, toBigEndian } from '../../base/bytes.ts';
import type { LedgerStore, StoreView, StoreWrite } from '../../ledger/ledger-store.ts';

const checksumBytes = 4;
const firstKey = Uint8Array.of(0);
/** Above all keys of a ledger. Its value is the first key that has no checksum yet; in the end that is this key itself. */
const progressKey = Uint8Array.of(255);
const batch = { limit: 10_000, bytesMax: 4_194_304 };

const checksumOf = (key: Uint8Array, value: Uint8Array) =>
  toBigEndian(BigInt(value.length === 0 ? crc32(key) : crc32(value, crc32(key))), checksumBytes);
const withChecksum = ({ key, value }: StoreWrite): StoreWrite => ({ key, value: value && concatBytes(value, checksumOf(key, value)) });

/** Checks the whole store, and then each value that is read. Throws what `damaged` gives. */
export async function checkedStore(plain: LedgerStore, damaged: () => Error): Promise<LedgerStore> {
  const checked = (key: Uint8Array, stored: Uint8Array): Uint8Array => {
    const value = stored.subarray(0, -checksumBytes);
    if (!equalBytes(stored.subarray(-checksumBytes), checksumOf(key, value))) throw damaged();
    return value;
  };
  const view = (inner: StoreView): StoreView => ({
    get: (key) => {
      const stored = inner.get(key);
      return stored && checked(key, stored);
    },
    scan: async (range) => (await inner.scan(range)).map(([key, stored]) => [key, checked(key, stored)]),
    close: () => inner.close(),
  });
  const store: LedgerStore = {
    ...view(plain),
    write: (writes) => plain.write(writes.map(withChecksum)),
    freeze: () => view(plain.freeze()),
  };
  const unchecked = store.get(progressKey) ?? firstKey;
  if (!equalBytes(unchecked, progressKey)) {
    await inBatches(plain, (writes, next) => store.write([...writes, { key: progressKey, value: next }]), unchecked);
    await store.write([{ key: progressKey, value: progressKey }]);
  }
  // A damaged key hides its value from `get`, so only a look at all entries finds it.
  await inBatches(store, async () => undefined);
  return store;
}

/** Gives all entries of a ledger to `take`, in order. `next` is the key at which the following batch begins. */
export async function inBatches(
  store: StoreView,
  take: (entries: StoreWrite[], next: Uint8Array) => Promise<void>,
  first: Uint8Array = firstKey,
): Promise<void> {
  for (let from = first; ; ) {
    const entries = await store.scan({ from, to: progressKey, ...batch });
    const last = entries.at(-1);
    if (last === undefined) return;
    from = Uint8Array.of(...last[0], 0);
    await take(
      entries.map(([key, value]) => ({ key, value })),
      from,
    );
  }
}
