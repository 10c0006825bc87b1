/**
 * Adds deliveries to a Delta table, repairs it and compacts it (docs/spec/deliveries.md).
 * Invariants: a file is complete before its commit. A file is deleted only if the table has all its periods in other files.
 */
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { utf8 } from '../../../base/bytes.ts';
import type { Table } from '../../../dataset/table/table.ts';
import { systemClock } from '../../system/system-clock.ts';
import { valuesOf } from '../parquet.ts';
import { fitted, type HeldColumn, widened } from './columns.ts';
import { filesToMerge } from './compaction.ts';
import {
  type Block,
  DamagedFile,
  type DataFile,
  hashOf,
  hasWholePeriods,
  isMerged,
  mergedFileName,
  periodFinder,
  periodInName,
  readBlocks,
  writeDataFile,
} from './data-files.ts';
import type { Action } from './delta-actions.ts';
import { NOTE, type Note, runsOf } from './delta-note.ts';
import { acceptsFiles, emptyMetaData, PROTOCOL, totalRows, withColumns } from './delta-schema.ts';
import type { FoundTable, Inventory } from './inventory.ts';
import { changedByOthers, StaleTable } from './refusals.ts';
import { type CompactChoice, type GrowingTable, type PaidDelivery, periodFileName, type WithReceived } from './shapes.ts';

/** A reader opens the last checkpoint, and the commits after it. */
const CHECKPOINT_COMMITS = 100;
/** How long the files that were merged stay for readers that have opened the table before. */
export const REPLACED_MS = 3_600_000;

export class DeltaTable implements GrowingTable {
  compact: boolean;
  readonly #found: FoundTable;
  readonly #inventory: Inventory;
  readonly #signal: AbortSignal | undefined;
  #columns: readonly HeldColumn[];
  #savedNote: Note | undefined;

  constructor(found: FoundTable, inventory: Inventory, signal?: AbortSignal) {
    this.compact = found.note?.compact ?? found.target.compact;
    this.#found = found;
    this.#inventory = inventory;
    this.#signal = signal;
    this.#columns = found.columns;
    this.#savedNote = found.note;
  }

  get periods(): ReadonlySet<number> {
    return this.#inventory.periods;
  }

  get damaged(): string[] {
    return [...this.#inventory.damaged, ...this.#found.log.damaged];
  }

  async choose(compact: CompactChoice): Promise<void> {
    const isNew = this.#found.log.version < 0 && this.periods.size === 0;
    if (typeof compact === 'boolean') this.compact = compact;
    else if (compact === 'if-new' && isNew) this.compact = true;
    if (!isNew || this.#savedNote !== undefined) {
      await this.#repair();
      await this.#saveNote();
    }
  }

  async add(deliveries: readonly PaidDelivery[], withReceived: WithReceived): Promise<void> {
    const { log } = this.#found;
    await this.#repair();
    for (const delivery of deliveries) await withReceived(delivery.offerId, (table) => this.#append(delivery, table));
    await this.#saveNote();
    if (log.version - log.checkpointVersion >= CHECKPOINT_COMMITS) await this.#checkpoint();
  }

  async needsUpkeep(): Promise<boolean> {
    if (this.damaged.length > 0) return true;
    if (this.#found.log.version < 0) return false;
    return this.#filesToMerge().length > 0 || !isDeepStrictEqual(this.#note(), this.#savedNote) || (await this.#expired()).length > 0;
  }

  async maintain(): Promise<void> {
    const { store, listing, log } = this.#found;
    await this.#repair();
    if (log.version < 0) return;
    const expired = await this.#expired();
    for (const name of expired) {
      await store.remove(name);
      listing.delete(name);
    }
    const sources = this.#filesToMerge();
    if (sources.length > 0) await this.#merge(sources);
    await this.#saveNote();
    if (sources.length > 0 && this.#filesToMerge().length === 0) await this.#checkpoint();
  }

  async #append({ offerId: offer, period, root, terms, ownerName }: PaidDelivery, table: Table): Promise<void> {
    const { store, target, log } = this.#found;
    this.#columns = await widened(this.#columns, target.columns, table);
    if (!acceptsFiles(log, this.#columns)) throw changedByOthers(store.location);
    // The note must describe every file, in case the log is lost.
    if (this.#columns.length !== this.#savedNote?.columns.length) await this.#saveNote();
    const blocks = valuesOf({ ...fitted(table, this.#columns), long: [] }, { doubles: true });
    const file = await writeDataFile(store, { name: periodFileName(period), periods: [period] }, this.#columns, blocks);
    const info = {
      operation: 'WRITE',
      operationParameters: { mode: 'Append' },
      isBlindAppend: true,
      period,
      offer,
      root,
      terms,
      ownerName,
    };
    await this.#commit(info, [], [file]);
  }

  /** Takes the damaged files out of the table, with all other rows of their periods. Those periods can then be added again. */
  async #repair(): Promise<void> {
    const { store, listing, log } = this.#found;
    const { files, damaged } = this.#inventory;
    if (this.damaged.length === 0) return;
    const added = [...files.values()].filter(({ add }) => !log.files.has(add.path));
    const removed = [...log.files.keys()].filter((name) => !files.has(name));
    for (const file of files.values()) {
      const kept = file.periods.filter((period) => this.periods.has(period));
      if (kept.length === file.periods.length) continue;
      removed.push(file.add.path);
      if (kept.length > 0) added.push(await this.#rewrite([file], `part-${randomUUID()}.parquet`, kept));
    }
    // A damaged file may be all that is left of its rows, so it is only hidden.
    for (const name of damaged) if (listing.delete(name)) await store.rename(name, `.vouchsafe-${name}.damaged`);
    await this.#commit({ operation: 'FSCK' }, removed, added);
    damaged.clear();
    if (log.damaged.size > 0) await this.#checkpoint();
  }

  #filesToMerge(): DataFile[] {
    return this.compact ? filesToMerge(this.#inventory.files.values(), this.#columns.length + 1) : [];
  }

  async #merge(sources: readonly DataFile[]): Promise<void> {
    const periods = sources.flatMap((file) => file.periods).sort((left, right) => left - right);
    const merged = await this.#rewrite(sources, mergedFileName(periods), periods);
    const removed = sources.map(({ add }) => add.path);
    await this.#commit({ operation: 'OPTIMIZE' }, removed, [merged]);
  }

  /** Copies the rows of `periods` into a new file. */
  async #rewrite(sources: readonly DataFile[], name: string, periods: readonly number[]): Promise<DataFile> {
    try {
      return await writeDataFile(this.#found.store, { name, periods }, this.#columns, this.#rowsOf(sources, new Set(periods)));
    } catch (error) {
      if (!(error instanceof DamagedFile)) throw error;
      this.#inventory.markDamaged(error.file);
      throw new StaleTable();
    }
  }

  async *#rowsOf(sources: readonly DataFile[], wanted: ReadonlySet<number>): AsyncGenerator<Block> {
    const { store, target } = this.#found;
    const periodOf = periodFinder(target.cadence);
    for (const { stored, sha256, periods } of sources) {
      if (sha256 !== null && sha256 !== (await hashOf(store, stored))) throw new DamagedFile(stored);
      const isWhole = periods.every((period) => wanted.has(period));
      for await (const block of readBlocks(store, stored, this.#columns)) {
        this.#signal?.throwIfAborted();
        yield isWhole ? block : block.map((values) => values.filter((_, row) => wanted.has(periodOf(block[0]?.[row]))));
      }
    }
  }

  /** Returns the files that compaction has replaced long enough ago, or that a crash has left. */
  async #expired(): Promise<string[]> {
    const { listing, log } = this.#found;
    // What only another program has replaced is left to its VACUUM.
    if (!this.compact && ![...listing.keys()].some(isMerged)) return [];
    const expired: string[] = [];
    for (const [name, stored] of listing) {
      if (log.files.has(name) || !hasWholePeriods(name)) continue;
      const isOld = Math.abs(systemClock.nowMs() - (log.tombstones.get(name) ?? 0)) >= REPLACED_MS;
      if (isOld && (await this.#inventory.covers(stored))) expired.push(name);
    }
    return expired;
  }

  async #commit(info: { readonly operation: string }, removed: readonly string[], added: readonly DataFile[]): Promise<void> {
    const { log, target, listing } = this.#found;
    const timestamp = systemClock.nowMs();
    const dataChange = info.operation !== 'OPTIMIZE';
    const metaData = withColumns(log.metaData ?? emptyMetaData(timestamp), this.#columns);
    const vouchsafe = { version: log.version + 1, tableId: metaData.id, createdTime: metaData.createdTime, columns: this.#columns };
    const actions: Action[] = [{ commitInfo: { timestamp, ...info, engineInfo: 'Vouchsafe', listing: target.listingId, vouchsafe } }];
    if (!log.protocol) actions.push({ protocol: PROTOCOL });
    if (metaData !== log.metaData) actions.push({ metaData });
    // In this order, a commit that has lost its last lines doubles no rows.
    for (const path of removed) actions.push({ remove: { path, deletionTimestamp: timestamp, dataChange } });
    for (const { add } of added) actions.push({ add: { ...add, dataChange } });
    await log.commit(actions);
    for (const name of removed) this.#inventory.files.delete(name);
    for (const file of added) {
      this.#inventory.include(file);
      listing.set(file.stored.name, file.stored);
    }
  }

  #checkpoint(): Promise<void> {
    return this.#found.log.checkpoint((name) => this.#found.listing.has(name));
  }

  #note(): Note {
    const { target, log } = this.#found;
    const files = [...this.#inventory.files].filter(([name]) => periodInName(name) === null);
    return {
      version: 1,
      listing: target.listingId,
      compact: this.compact,
      columns: [...this.#columns],
      rows: totalRows(log.files.values()),
      checkedMs: this.#inventory.checkedMs,
      files: Object.fromEntries(files.map(([name, { sha256, periods }]) => [name, { sha256, runs: runsOf(periods) }])),
    };
  }

  async #saveNote(): Promise<void> {
    const note = this.#note();
    if (!isDeepStrictEqual(note, this.#savedNote)) await this.#found.store.write(NOTE, [utf8(JSON.stringify(note))]);
    this.#savedNote = note;
  }
}
