/**
 * Detects damage in the LevelDB store that holds a validator's blockchain, the ledger.
 * The classic-level library does not verify LevelDB's own checksums, so we append a CRC-32 of key and value to each value.
 * Each batch of writes also updates a stored sum of all checksums, which reveals missing or outdated entries.
 * Only `check` and `inBatches` add up all entries.
 * Single reads have their own guards, such as a second "mirror" entry for each index entry (docs/spec/ledger.md#the-ledgers-store).
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { concatBytes, equalBytes, toBigEndian } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { corruptStore } from '../../ledger/head-record.ts';
import {
  type CheckedStore,
  type CheckOptions,
  headKey,
  keyAfter,
  type LedgerStore,
  openingRanges,
  type StoreView,
  type StoreWrite,
} from '../../ledger/ledger-store.ts';
import {
  batches,
  checksumView,
  emptySummary,
  ledgerRange,
  newPass,
  type Pass,
  readPass,
  readSummary,
  type Summary,
  storedTotal,
  summaryWrites,
  tally,
  withChecksum,
} from './entry-checksums.ts';
import { lacksMirror, mirroredView, mirrorWrites } from './index-mirror.ts';
import { type UpgradeProgress, upgradeStore } from './store-upgrade.ts';

const batchNumberRange = { from: Uint8Array.of(255, 4), to: Uint8Array.of(255, 5) };
/** The full check runs in steps of this size. One step blocks the event loop and the writes for a few milliseconds. */
const checkStep = { limit: 500, bytesMax: 262_144 };
/** Each write stores the check's progress. An idle ledger stores it after this many steps, or about ten seconds. */
const unsavedStepsMax = 200;
/** A paced check sleeps this many times as long as each step took. */
const restPerWork = 9;
/** The longest sleep between two steps. A step can seem very slow if the computer was busy or asleep. */
const restMsMax = 250;
/** The entries in one batch of a backup. Batches are small, so the consensus can run between them. */
const copiedEntriesMax = 2_000;

/** One of LevelDB's data files, which it calls tables. */
export interface Table {
  /** A newer table has a higher number. */
  readonly number: number;
  /**
   * Whether the table holds both ledger entries and our bookkeeping records, such as mirrors and sums.
   * Only the newest tables and one in each of LevelDB's levels do.
   */
  readonly isMixed: boolean;
  isIntact(): boolean;
}

export interface PlainStore extends LedgerStore {
  /** Returns the store's table files, oldest first. */
  tables(): Table[];
}

/**
 * Returns a wrapper that verifies every read, and throws `damaged()` if a check fails.
 * Opening reads the whole store only if an older version of Vouchsafe wrote it, and it must be upgraded.
 */
export async function checkedStore(raw: PlainStore, damaged: () => Error, onUpgrade?: UpgradeProgress): Promise<CheckedStore> {
  // Verify the mixed tables at once, because a single fault in such a file could hide both an index entry and its mirror.
  if (raw.tables().some((table) => table.isMixed && !table.isIntact())) throw damaged();
  const plain = await withBatchNumbers(raw, damaged);
  const view = checksumView(plain, damaged);
  const summary = readSummary(view) ?? (await upgradeStore(plain, damaged, onUpgrade));
  if ((await openingTotalOf(view)) !== summary.openingTotal) throw damaged();
  const summed = new SummedStore(plain, summary, damaged);
  const checkedView = (of: StoreView) => mirroredView(checksumView(of, damaged), of, damaged);
  return {
    ...checkedView(plain),
    freeze: () => checkedView(plain.freeze()),
    write: (writes) => summed.write(writes),
    check: (options = {}) => summed.check(options),
    close: () => summed.close(),
  };
}

/**
 * Detects lost batches of writes. LevelDB silently skips a damaged part of its write-ahead log, and applies the later batches.
 * Each batch therefore adds a key with its number, and deletes the previous batch's key. If a batch was lost, two such keys exist.
 */
async function withBatchNumbers(plain: PlainStore, damaged: () => Error): Promise<PlainStore> {
  const keyOf = (number: bigint) => concatBytes(batchNumberRange.from, toBigEndian(number, 8));
  const [last, extra] = await checksumView(plain, damaged).scan({ ...batchNumberRange, limit: 2 });
  if (extra !== undefined) throw damaged();
  let number = last === undefined ? 0n : Buffer.from(last[0]).readBigUInt64BE(batchNumberRange.from.length);
  const write = async (writes: readonly StoreWrite[]): Promise<void> => {
    await plain.write([
      ...writes,
      { key: keyOf(number), value: null },
      withChecksum({ key: keyOf(number + 1n), value: new Uint8Array(0) }),
    ]);
    number++;
  };
  return { ...plain, write };
}

async function openingTotalOf(view: StoreView): Promise<number> {
  const found = emptySummary();
  for (const range of openingRanges)
    for await (const { entries } of batches(view, range)) for (const { key } of entries) tally(found, key, view.get(key));
  return found.openingTotal;
}

/**
 * Updates the stored sums of checksums (the `Summary`) with each write, and runs the full check, which compares them with the entries.
 * A `Pass` is the progress of that check.
 */
class SummedStore {
  readonly #plain: PlainStore;
  readonly #view: StoreView;
  readonly #damaged: () => Error;
  /** Writes and steps of the check run one at a time. The sums would be wrong if entries changed while one of them reads. */
  readonly #mutex = createQueue();
  readonly #checks = createQueue();
  #summary: Summary;
  #pass: Pass;
  #unsavedSteps = 0;
  #isClosing = false;

  constructor(plain: PlainStore, summary: Summary, damaged: () => Error) {
    this.#plain = plain;
    this.#view = checksumView(plain, damaged);
    this.#damaged = damaged;
    this.#summary = summary;
    this.#pass = readPass(this.#view);
  }

  write(writes: readonly StoreWrite[]): Promise<void> {
    return this.#mutex(async () => {
      const lastByKey = new Map(writes.map((entry) => [Buffer.from(entry.key).toString('latin1'), entry]));
      const summary = { ...this.#summary };
      const pass = { ...this.#pass, found: { ...this.#pass.found } };
      const changes: StoreWrite[] = [];
      for (const { key, value, isNew } of lastByKey.values()) {
        const replaced = isNew ? undefined : this.#view.get(key);
        // Skip deleting a key that does not exist. LevelDB would keep a tombstone, which slows each scan of the pending transactions.
        if (value === null && replaced === undefined) continue;
        changes.push({ key, value });
        for (const sum of Buffer.compare(key, pass.next) < 0 ? [summary, pass.found] : [summary]) {
          tally(sum, key, replaced, -1);
          tally(sum, key, value);
        }
      }
      await this.#plain.write([...changes.map(withChecksum), ...mirrorWrites(changes), ...summaryWrites(summary, pass)]);
      this.#summary = summary;
      this.#pass = pass;
      this.#unsavedSteps = 0;
    });
  }

  check({ signal, isPaced, onProgress }: CheckOptions): Promise<boolean> {
    const isCancelled = () => this.#isClosing || signal?.aborted;
    return this.#checks(async () => {
      if (isCancelled()) return false;
      const tables = this.#plain.tables().filter(({ number }) => number > this.#pass.table);
      while (!isCancelled()) {
        const begunMs = performance.now();
        // Check the table files before the entries, because LevelDB can abort the process when it reads a damaged block.
        const table = tables.shift();
        if (table !== undefined) await this.#mutex(async () => this.#checkTable(table));
        else if (await this.#mutex(() => this.#checkEntries())) onProgress?.(this.#pass.found.entries, this.#summary.entries);
        else return this.#endPass();
        if (++this.#unsavedSteps >= unsavedStepsMax) await this.write([]);
        if (isPaced) await sleep(Math.min(restMsMax, restPerWork * (performance.now() - begunMs)));
      }
      return false;
    });
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#checks.idle();
    await this.#mutex(() => this.#plain.close());
  }

  #checkTable(table: Table): void {
    if (!table.isIntact()) throw this.#damaged();
    this.#pass = { ...this.#pass, table: table.number };
  }

  /** Checks the next step's entries. Returns false if no entry is left. */
  async #checkEntries(): Promise<boolean> {
    const entries = await this.#view.scan({ from: this.#pass.next, to: ledgerRange.to, ...checkStep });
    const found = { ...this.#pass.found };
    for (const [key, value] of entries) {
      // Read each entry again with `get`, because a scan would miss damage to LevelDB's indexes and Bloom filters.
      const again = this.#view.get(key);
      if (again === undefined || Buffer.compare(again, value) !== 0 || lacksMirror(this.#plain, key)) throw this.#damaged();
      tally(found, key, value);
    }
    const last = entries.at(-1);
    this.#pass = { ...this.#pass, found, next: last === undefined ? ledgerRange.to : keyAfter(last[0]) };
    return last !== undefined;
  }

  async #endPass(): Promise<true> {
    await this.#mutex(async () => {
      const { total, entries } = this.#pass.found;
      if (total !== this.#summary.total || entries !== this.#summary.entries) throw this.#damaged();
      this.#pass = newPass();
    });
    const stored = readPass(this.#view);
    if (stored.table > 0 || stored.found.entries > 0) await this.write([]);
    return true;
  }
}

/**
 * Copies a checked store: passes all its entries to `take`, as batches of writes for an empty store. The source must be frozen or idle.
 * The head record, which names the newest block, comes last, and only if the entries add up to the stored sum.
 * A copy of a damaged ledger therefore never opens.
 * @throws AppError `LEDGER_STORE_CORRUPT`
 */
export async function inBatches(store: StoreView, take: (entries: StoreWrite[]) => Promise<void>): Promise<void> {
  const found = emptySummary();
  let head: StoreWrite | undefined;
  for await (const { entries } of batches(store, ledgerRange, copiedEntriesMax)) {
    for (const { key, value } of entries) tally(found, key, value);
    head ??= entries.find(({ key }) => equalBytes(key, headKey));
    await take(entries.filter((entry) => entry !== head).map((entry) => ({ ...entry, isNew: true })));
  }
  if (found.total !== storedTotal(store)) throw corruptStore(say`Entries of the ledger are missing or outdated.`);
  if (head !== undefined) await take([head]);
}
