/**
 * The checksums that protect a validator's key-value store of the blockchain, the ledger (docs/spec/ledger.md#the-ledgers-store).
 * Each value ends with a CRC-32. A `Summary` record holds the sum of all checksums, which reveals missing entries.
 * A `Pass` record holds the progress of a full check, so the check can resume after a restart.
 */
import { crc32 } from 'node:zlib';
import { concatBytes, equalBytes } from '../../base/bytes.ts';
import { Decoder, Encoder } from '../../base/codec.ts';
import { type KeyRange, keyAfter, openingRanges, type StoreView, type StoreWrite } from '../../ledger/ledger-store.ts';

const checksumBytes = 4;
/** The keys of the ledger's entries. The store's bookkeeping records sort after this range. */
export const ledgerRange: KeyRange = { from: Uint8Array.of(0), to: Uint8Array.of(255) };
/** The key of the entry that holds the sum of the checksums of all ledger entries, modulo 2^32. */
export const totalKey = Uint8Array.of(255, 0);
/**
 * The key of the {@link Summary}, which repeats the sum under `totalKey`. Older versions of Vouchsafe do not know the summary, and update
 * only `totalKey`. If the two sums differ, such a version wrote last, and the summary is outdated.
 */
const summaryKey = Uint8Array.of(255, 1);
const passKey = Uint8Array.of(255, 3);

export interface Summary {
  total: number;
  /** The sum of the checksums in `openingRanges`, the keys that are verified whenever the store is opened. */
  openingTotal: number;
  entries: number;
}

/**
 * The progress of a walk through all entries.
 * Such a walk is either a full check, or the upgrade of a store that an older version of Vouchsafe wrote.
 */
export interface Pass {
  /** The number of the last verified table, which is one of LevelDB's data files. */
  readonly table: number;
  readonly next: Uint8Array;
  /**
   * The sums of the entries that were checked so far, which are those below the key `next`.
   * Each write keeps them current, so a pass needs no snapshot and survives a restart.
   */
  readonly found: Summary;
}

export const emptySummary = (): Summary => ({ total: 0, openingTotal: 0, entries: 0 });
export const newPass = (): Pass => ({ table: 0, next: ledgerRange.from, found: emptySummary() });

const encodeUint32 = (value: number) => Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value);

function checksumOf(key: Uint8Array, value: Uint8Array): number {
  return value.length === 0 ? crc32(key) : crc32(value, crc32(key));
}

export const withChecksum = ({ key, value }: StoreWrite): StoreWrite => ({
  key,
  value: value && concatBytes(value, encodeUint32(checksumOf(key, value))),
});

export const hasValidChecksum = (key: Uint8Array, stored: Uint8Array) =>
  equalBytes(stored.subarray(-checksumBytes), encodeUint32(checksumOf(key, stored.subarray(0, -checksumBytes))));

/**
 * Wraps a store, so each read verifies the entry's checksum and strips it. A mismatch throws `damaged()`.
 * The wrapper does not detect missing entries.
 */
export function checksumView(plain: StoreView, damaged: () => Error): StoreView {
  const checked = (key: Uint8Array, stored: Uint8Array): Uint8Array => {
    if (!hasValidChecksum(key, stored)) throw damaged();
    return stored.subarray(0, -checksumBytes);
  };
  return {
    get: (key) => {
      const stored = plain.get(key);
      return stored && checked(key, stored);
    },
    scan: async (range) => (await plain.scan(range)).map(([key, stored]) => [key, checked(key, stored)]),
    close: () => plain.close(),
  };
}

/** Adds an entry to the summary, or subtracts it. */
export function tally(summary: Summary, key: Uint8Array, value: Uint8Array | null | undefined, sign: 1 | -1 = 1): void {
  if (!value) return;
  const change = sign * checksumOf(key, value);
  summary.total = (summary.total + change) >>> 0;
  summary.entries += sign;
  if (openingRanges.some(({ from }) => from[0] === key[0])) summary.openingTotal = (summary.openingTotal + change) >>> 0;
}

const summaryEncoder = ({ total, openingTotal, entries }: Summary) => new Encoder().uint(total, 4).uint(openingTotal, 4).uint(entries, 8);
const decodeSummary = (decoder: Decoder): Summary => ({
  total: decoder.count(4),
  openingTotal: decoder.count(4),
  entries: decoder.count(8),
});

export function storedTotal(view: StoreView): number | undefined {
  const bytes = view.get(totalKey);
  return bytes && new Decoder(bytes).count(4);
}

export function summaryWrites(summary: Summary, pass: Pass): StoreWrite[] {
  return [
    withChecksum({ key: totalKey, value: encodeUint32(summary.total) }),
    withChecksum({ key: summaryKey, value: summaryEncoder(summary).finish() }),
    passWrite(pass, summary.total),
  ];
}

/** Returns undefined if the summary is missing or outdated. */
export function readSummary(view: StoreView): Summary | undefined {
  const bytes = view.get(summaryKey);
  const summary = bytes && decodeSummary(new Decoder(bytes));
  return summary?.total === storedTotal(view) ? summary : undefined;
}

/**
 * Returns the write that saves a pass. `total` is the sum of the whole store, with which {@link readPass} detects later changes.
 * The oldest store format had no checksums, so `total` is 0 while such a store is upgraded.
 */
export function passWrite({ table, next, found }: Pass, total = 0): StoreWrite {
  return withChecksum({ key: passKey, value: summaryEncoder(found).uint(table, 8).bytes(next).uint(total, 4).finish() });
}

/**
 * Returns the stored pass, or a new pass if there is none. Older versions of Vouchsafe change the store without updating the pass, so we
 * also start again if the store's sum has changed since the pass was saved.
 */
export function readPass(view: StoreView): Pass {
  const bytes = view.get(passKey);
  if (bytes === undefined) return newPass();
  const decoder = new Decoder(bytes);
  const pass = { found: decodeSummary(decoder), table: decoder.count(8), next: decoder.bytes(bytes.length) };
  return decoder.count(4) === (storedTotal(view) ?? 0) ? pass : newPass();
}

/** Yields the entries of a range in key order. `next` is the key at which the following batch begins. */
export async function* batches(store: StoreView, range: KeyRange, limit = 10_000) {
  for (let next = range.from; ;) {
    const entries = await store.scan({ from: next, to: range.to, limit, bytesMax: 4_194_304 });
    const last = entries.at(-1);
    if (last === undefined) return;
    next = keyAfter(last[0]);
    yield { entries: entries.map(([key, value]) => ({ key, value })), next };
  }
}
