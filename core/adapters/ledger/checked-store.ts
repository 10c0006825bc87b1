/**
 * Adds checksums to the ledger's store, because classic-level does not verify LevelDB's own checksums.
 * We append to each value a CRC-32 of the entry's key and value. Each batch of writes also updates a stored sum of all checksums.
 * If an entry is missing or outdated, the checksums of the entries do not add up to the stored sum.
 * Only `check` and `inBatches` add up all entries. Single reads have their own guards: see docs/spec/ledger-store.md.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { concatBytes, equalBytes } from '../../base/bytes.ts';
import { Decoder, Encoder } from '../../base/codec.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { corruptStore } from '../../ledger/head-record.ts';
import {
  type CheckedStore,
  type CheckOptions,
  headKey,
  type KeyRange,
  type LedgerStore,
  openingRanges,
  type StoreView,
  type StoreWrite,
} from '../../ledger/ledger-store.ts';
import { lacksMirror, mirroredView, mirrorWrites } from './index-mirror.ts';

const checksumBytes = 4;
const firstKey = Uint8Array.of(0);
/**
 * The key of the entry that tracks the upgrade of an older store. The upgrade adds the checksums. This key sorts after all ledger keys.
 * During the upgrade, the entry's value is the key at which the upgrade must continue. Afterwards, the value is `progressKey` itself.
 */
const progressKey = Uint8Array.of(255);
/** The key of the entry that holds the sum of the checksums of all ledger entries, modulo 2^32. */
const totalKey = Uint8Array.of(255, 0);
/** The key of the {@link Summary}. Older programs update only `totalKey`, so two different sums show that one of them wrote last. */
const summaryKey = Uint8Array.of(255, 1);
const ledgerRange = { from: firstKey, to: progressKey };
const largeBatch = { limit: 10_000, bytesMax: 4_194_304 };
/** A batch of this size blocks the event loop for a few milliseconds. */
const smallBatch = { limit: 500, bytesMax: 262_144 };
const restPerWork = 9;
/** Bounds the rest after a batch that waited for a busy or sleeping computer. */
const restMsMax = 250;

/** One of the store's files. */
export interface Table {
  /** Whether it holds both ledger keys and the store's own keys. Only the newest tables and one in each of LevelDB's levels do. */
  readonly isMixed: boolean;
  isIntact(): Promise<boolean>;
}

export interface PlainStore extends LedgerStore {
  tables(): Table[];
}

interface Summary {
  /** The sum of all checksums. */
  total: number;
  /** The sum of the checksums in `openingRanges`. */
  openingTotal: number;
  entries: number;
}

const emptySummary = (): Summary => ({ total: 0, openingTotal: 0, entries: 0 });

const encodeUint32 = (value: number) => Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value);

/** Returns the checksum of an entry. Returns 0 if the entry has no value. */
function checksumOf(key: Uint8Array, value: Uint8Array | null | undefined): number {
  if (!value) return 0;
  return value.length === 0 ? crc32(key) : crc32(value, crc32(key));
}

const withChecksum = ({ key, value }: StoreWrite): StoreWrite => ({
  key,
  value: value && concatBytes(value, encodeUint32(checksumOf(key, value))),
});

const hasChecksum = (key: Uint8Array, stored: Uint8Array) =>
  equalBytes(stored.subarray(-checksumBytes), encodeUint32(checksumOf(key, stored.subarray(0, -checksumBytes))));

/** Adds an entry to the summary, or subtracts it. */
function tally(summary: Summary, key: Uint8Array, value: Uint8Array | null | undefined, sign: 1 | -1 = 1): void {
  if (!value) return;
  const change = sign * checksumOf(key, value);
  summary.total = (summary.total + change) >>> 0;
  summary.entries += sign;
  if (openingRanges.some(({ from }) => from[0] === key[0])) summary.openingTotal = (summary.openingTotal + change) >>> 0;
}

function summaryWrites({ total, openingTotal, entries }: Summary): StoreWrite[] {
  return [
    { key: totalKey, value: encodeUint32(total) },
    { key: summaryKey, value: new Encoder().uint(total, 4).uint(openingTotal, 4).uint(entries, 8).finish() },
  ].map(withChecksum);
}

/** Returns undefined if the summary is missing or outdated. */
function readSummary(view: StoreView): Summary | undefined {
  const bytes = view.get(summaryKey);
  if (bytes === undefined) return undefined;
  const decoder = new Decoder(bytes);
  const summary = { total: decoder.count(4), openingTotal: decoder.count(4), entries: decoder.count(8) };
  return hasTotal(view, summary) ? summary : undefined;
}

function hasTotal(view: StoreView, { total }: Summary): boolean {
  const stored = view.get(totalKey);
  return stored !== undefined && equalBytes(stored, encodeUint32(total));
}

/** Returns a wrapper that verifies every read, and throws `damaged()` if a check fails. Only an upgrade reads the whole store. */
export async function checkedStore(plain: PlainStore, damaged: () => Error, onUpgrade?: (entries: number) => void): Promise<CheckedStore> {
  // In a mixed table, a single fault could hide both an index entry and its mirror.
  for (const table of plain.tables()) if (table.isMixed && !(await table.isIntact())) throw damaged();
  const view = checksumView(plain, damaged);
  let summary = readSummary(view) ?? (await upgrade(plain, damaged, onUpgrade));
  if ((await openingTotalOf(view)) !== summary.openingTotal) throw damaged();
  // Batches run one at a time. To update the sum, a batch subtracts the checksums of the values that it replaces.
  // The sum would be wrong if another batch changed those values at the same time.
  const mutex = createQueue();
  const write = async (writes: readonly StoreWrite[]): Promise<void> => {
    const lastByKey = new Map(writes.map((entry) => [Buffer.from(entry.key).toString('latin1'), entry]));
    const changes = [...lastByKey.values()];
    const next = { ...summary };
    for (const { key, value } of changes) {
      tally(next, key, view.get(key), -1);
      tally(next, key, value);
    }
    await plain.write([...changes.map(withChecksum), ...mirrorWrites(changes), ...summaryWrites(next)]);
    summary = next;
  };
  const checkedView = (raw: StoreView) => mirroredView(checksumView(raw, damaged), raw, damaged);
  const closing = new AbortController();
  const checks = new Set<Promise<boolean>>();
  return {
    ...checkedView(plain),
    write: (writes) => mutex(() => write(writes)),
    freeze: () => checkedView(plain.freeze()),
    check: async (options = {}) => {
      const signal = AbortSignal.any([closing.signal, options.signal ?? closing.signal]);
      if (signal.aborted) return false;
      const frozen = plain.freeze();
      const check = checkAll(frozen, plain.tables(), damaged, { ...options, signal }).finally(() => frozen.close());
      checks.add(check);
      return check.finally(() => checks.delete(check));
    },
    close: async () => {
      closing.abort();
      await Promise.allSettled(checks);
      await mutex(view.close);
    },
  };
}

/** Verifies only the checksum of each entry that it reads. */
export function checksumView(plain: StoreView, damaged: () => Error): StoreView {
  const checked = (key: Uint8Array, stored: Uint8Array): Uint8Array => {
    if (!hasChecksum(key, stored)) throw damaged();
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

async function openingTotalOf(view: StoreView): Promise<number> {
  const found = emptySummary();
  for (const range of openingRanges)
    for await (const { entries } of batches(view, range)) for (const { key } of entries) tally(found, key, view.get(key));
  return found.openingTotal;
}

async function checkAll(
  frozen: StoreView,
  tables: readonly Table[],
  damaged: () => Error,
  { signal, isPaced, onProgress }: CheckOptions,
): Promise<boolean> {
  let begunMs = performance.now();
  const rest = async (): Promise<void> => {
    if (isPaced) await sleep(Math.min(restMsMax, restPerWork * (performance.now() - begunMs)));
    begunMs = performance.now();
  };
  // The files come first, because LevelDB can abort the process when it reads a damaged block.
  for (const table of tables) {
    if (signal?.aborted) return false;
    if (!(await table.isIntact())) throw damaged();
    await rest();
  }
  const view = checksumView(frozen, damaged);
  const expected = readSummary(view);
  if (expected === undefined) throw damaged();
  const found = emptySummary();
  for await (const { entries } of batches(view, ledgerRange, smallBatch)) {
    if (signal?.aborted) return false;
    for (const { key, value } of entries) {
      // Read each entry again with `get`, because a scan would miss damage to LevelDB's indexes and Bloom filters.
      if (checksumOf(key, view.get(key)) !== checksumOf(key, value) || lacksMirror(frozen, key)) throw damaged();
      tally(found, key, value);
    }
    onProgress?.(found.entries, expected.entries);
    await rest();
  }
  if (found.total !== expected.total || found.entries !== expected.entries) throw damaged();
  return true;
}

/** Verifies a store that is new or that an older program wrote, and adds the mirror. The summary comes last, so it is safe to repeat. */
async function upgrade(plain: LedgerStore, damaged: () => Error, onProgress?: (entries: number) => void): Promise<Summary> {
  const view = checksumView(plain, damaged);
  const isFormat1 = await addChecksums(plain, damaged);
  const summary = emptySummary();
  for await (const { entries } of batches(view, ledgerRange)) {
    for (const { key, value } of entries) tally(summary, key, value);
    const missing = entries.filter(({ key }) => lacksMirror(plain, key));
    if (missing.length > 0) await plain.write(mirrorWrites(missing));
    onProgress?.(summary.entries);
  }
  if (!isFormat1 && !hasTotal(view, summary)) throw damaged();
  await plain.write([withChecksum({ key: progressKey, value: progressKey }), ...summaryWrites(summary)]);
  return summary;
}

/** Adds the checksums to a store of format 1, and resumes after an interruption. Returns false for a store of a later format. */
async function addChecksums(plain: LedgerStore, damaged: () => Error): Promise<boolean> {
  const [progress] = await checksumView(plain, damaged).scan({ from: progressKey, to: totalKey, limit: 1 });
  // If the progress key is missing, the store normally has format 1, which has no checksums.
  // But if the first entry has a checksum, the store is damaged and has lost its progress key.
  const [first] = await plain.scan({ ...ledgerRange, limit: 1 });
  if (progress === undefined && first !== undefined && hasChecksum(...first)) throw damaged();
  const from = progress?.[1] ?? firstKey;
  if (plain.get(totalKey) !== undefined || equalBytes(from, progressKey)) return false;
  for await (const { entries, next } of batches(plain, { from, to: progressKey }))
    await plain.write([...entries, { key: progressKey, value: next }].map(withChecksum));
  return true;
}

/** Yields the entries of a range in key order. `next` is the key at which the following batch begins. */
async function* batches(store: StoreView, range: KeyRange, size = largeBatch) {
  for (let next = range.from; ; ) {
    const entries = await store.scan({ from: next, to: range.to, ...size });
    const last = entries.at(-1);
    if (last === undefined) return;
    next = Uint8Array.of(...last[0], 0);
    yield { entries: entries.map(([key, value]) => ({ key, value })), next };
  }
}

/**
 * Passes all entries of a checked store to `take`, in batches. The store must be frozen or idle.
 * The head record comes last, and only if the entries add up to the stored sum. A copy of a damaged ledger therefore never opens.
 * @throws AppError `LEDGER_STORE_CORRUPT`
 */
export async function inBatches(store: StoreView, take: (entries: StoreWrite[]) => Promise<void>): Promise<void> {
  const found = emptySummary();
  let head: StoreWrite | undefined;
  for await (const { entries } of batches(store, ledgerRange)) {
    for (const { key, value } of entries) tally(found, key, value);
    head ??= entries.find(({ key }) => equalBytes(key, headKey));
    await take(entries.filter((entry) => entry !== head));
  }
  if (!hasTotal(store, found)) throw corruptStore(say`Entries of the ledger are missing or outdated.`);
  if (head !== undefined) await take([head]);
}
