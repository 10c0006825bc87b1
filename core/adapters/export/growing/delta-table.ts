/**
 * Adds deliveries to a subscriber's Delta Lake table, repairs the table, and merges its small files (docs/spec/deliveries.md).
 * A feed is a machine's readings, sold one period (such as an hour) at a time, and a delivery is one bought period.
 * A feed is identified by its listing, its entry in the catalogue. A fleet's table holds the feeds of many machines.
 * The "note" is our own metadata file in the table (delta-note.ts).
 * Invariants: a file is complete before its commit.
 * The state in memory changes only after the store has changed, so it stays valid after a failure.
 */
import { randomUUID } from 'node:crypto';
import type { Table } from '../../../dataset/table/table.ts';
import type { PeriodSet } from '../../../sharing/listings/period-set.ts';
import { systemClock } from '../../system/system-clock.ts';
import { valuesOf } from '../parquet.ts';
import { assertFits, fitToColumns, fleetColumns, type HeldColumn, widenColumns } from './columns.ts';
import { filesToMerge } from './compaction.ts';
import { type Block, DamagedFile, type DataFile, hasWholePeriods, mergedFileName, rowsOf, writeDataFile } from './data-files.ts';
import type { Action } from './delta-actions.ts';
import type { DeltaLog } from './delta-log.ts';
import { NOTE, type Note, notedFiles, writeNote } from './delta-note.ts';
import { isAppendOnly } from './delta-properties.ts';
import { acceptsFiles, emptyMetaData, PROTOCOL, withColumns } from './delta-schema.ts';
import type { Inventory } from './inventory.ts';
import type { LogCleanup } from './log-cleanup.ts';
import { listingOf, otherNameOf, withPeriod } from './machine-listings.ts';
import { FilePeriods } from './machine-periods.ts';
import type { Origins } from './origins.ts';
import { appendOnly, changedByOthers, StaleTable } from './refusals.ts';
import type { ReplacedFiles } from './replaced-files.ts';
import {
  type CompactChoice,
  contentIdOf,
  type GrowingTable,
  machineKey,
  type PaidDelivery,
  periodFileName,
  type WithReceived,
} from './shapes.ts';
import type { TableAccess } from './store.ts';

/** The number of commits between two checkpoints. A reader must open the last checkpoint and every commit after it. */
const CHECKPOINT_COMMITS = { usual: 100, max: 500 };
/**
 * A large table gets checkpoints less often: it waits one commit for every 100 files.
 * This limits the average cost of checkpoints per delivery.
 */
const CHECKPOINT_FILES = 100;

/** The state of a table that this process caches between calls. */
export interface TableState {
  readonly snapshotId: string;
  readonly log: DeltaLog;
  readonly inventory: Inventory;
  readonly replaced: ReplacedFiles;
  readonly origins: Origins;
  readonly cleanup: LogCleanup;
  columns: readonly HeldColumn[];
  note: Note | undefined;
}

export class DeltaTable implements GrowingTable {
  compact: boolean;
  readonly snapshotId: string;
  readonly periods: PeriodSet;
  readonly #access: TableAccess;
  readonly #state: TableState;
  readonly #machine: string;

  /** @throws AppError `TABLE_APPEND_ONLY` if the table is append-only, but needs a repair that would remove files */
  constructor(access: TableAccess, state: TableState) {
    this.#access = access;
    this.#state = state;
    this.#machine = machineKey(access.target.fleet?.machine);
    this.compact = state.note?.compact ?? access.target.compact;
    this.snapshotId = state.snapshotId;
    this.periods = state.inventory.periods.of(this.#machine);
    const [damaged] = this.damaged;
    if (damaged !== undefined && isAppendOnly(state.log) && this.#removedByRepair().length > 0)
      throw appendOnly(access.store.location, damaged);
  }

  get damaged(): string[] {
    return [...this.#state.inventory.damaged, ...this.#state.log.damaged];
  }

  get isNew(): boolean {
    const { log, inventory } = this.#state;
    return log.version < 0 && inventory.files.size === 0;
  }

  otherName(): string | null {
    return otherNameOf(Object.values(this.#state.note?.machines ?? {}), this.#access.target);
  }

  isFromOtherListing(period: number): boolean {
    const listings = this.#state.note?.machines?.[this.#machine];
    return listings !== undefined && listingOf(listings, period) !== this.#access.target.listingId;
  }

  lastOfOtherFeeds(): number {
    const listings = this.#state.note?.machines?.[this.#machine];
    const all = listings === undefined ? [] : [listings.current, ...Object.keys(listings.earlier)];
    return all.some((listingId) => listingId !== this.#access.target.listingId) ? this.periods.last : -1;
  }

  verify(periods: readonly number[]): Promise<void> {
    const { inventory } = this.#state;
    return inventory.requireUnchanged(this.#access.store, inventory.filesAround(this.#own(periods)));
  }

  async filesOf(period: number): Promise<string[]> {
    const { inventory } = this.#state;
    const own = periodFileName(period, this.#machine);
    const holds = (name: string) => inventory.files.get(name)?.periods.has([this.#machine, period]);
    const names = inventory.listing.has(own) ? [own] : inventory.filesAround(this.#own([period])).filter(holds);
    await inventory.requireUnchanged(this.#access.store, names);
    return names;
  }

  async choose(compact: CompactChoice): Promise<void> {
    const { isNew } = this;
    if (typeof compact === 'boolean') this.compact = compact;
    else if (compact === 'if-new' && isNew) this.compact = true;
    if (!isNew || this.#state.note !== undefined) {
      await this.#repair();
      await this.#saveNote();
    }
    if (!isNew && this.#access.target.fleet !== undefined) await this.#addFleetColumns();
  }

  /**
   * Adds a fleet's new columns to the schema, so readers see them at once.
   * Existing files are not rewritten, and their rows are null in these columns.
   */
  async #addFleetColumns(): Promise<void> {
    const { store, target } = this.#access;
    const { log } = this.#state;
    const columns = fleetColumns(this.#state.columns, target);
    if (!acceptsFiles(log, columns)) throw changedByOthers(store.location);
    if (!log.metaData || withColumns(log.metaData, columns) === log.metaData) return;
    this.#state.columns = columns;
    await this.#saveNote();
    await this.#commit({ operation: 'ADD COLUMNS' }, [], []);
  }

  async add(deliveries: readonly PaidDelivery[], withReceived: WithReceived): Promise<void> {
    await this.#repair();
    for (const delivery of deliveries) await withReceived(delivery.offerId, (table) => this.#append(delivery, table));
    await this.#checkpointAfter(CHECKPOINT_COMMITS.usual);
  }

  needsUpkeep(): boolean {
    const { log, replaced, origins, cleanup } = this.#state;
    if (this.damaged.length > 0) return true;
    if (log.version < 0) return false;
    if (this.#isNoteOutdated() || origins.isDue || cleanup.isDue) return true;
    return this.#filesToMerge().length > 0 || replaced.expired(this.compact).length > 0;
  }

  async maintain(): Promise<void> {
    const { log, replaced, origins, cleanup } = this.#state;
    await this.#repair();
    if (log.version < 0) return;
    await replaced.delete(this.#access, this.compact);
    const sources = this.#filesToMerge();
    if (sources.length > 0) await this.#merge(sources);
    if (this.#isNoteOutdated()) await this.#saveNote();
    if (origins.isDue) await origins.copy(this.#access.store);
    if (cleanup.isDue) await cleanup.step(this.#access.store);
  }

  #own(periods: readonly number[]): FilePeriods {
    return FilePeriods.of(periods.map((period) => [this.#machine, period]));
  }

  async #append({ offerId: offer, period, root, terms, ownerName, check }: PaidDelivery, table: Table): Promise<void> {
    const { store, target } = this.#access;
    const { log } = this.#state;
    const machine = target.fleet?.machine ?? undefined;
    if (target.fleet) await assertFits(target, machine, table);
    const columns = target.fleet
      ? fleetColumns(this.#state.columns, target)
      : await widenColumns(this.#state.columns, target.columns, table);
    if (!acceptsFiles(log, columns)) throw changedByOthers(store.location);
    this.#state.columns = columns;
    if (machine !== undefined) await this.#noteListing(machine, period);
    // Save the note before the data file, because a lost log is rebuilt with the help of the note.
    if (this.#isNoteOutdated()) await this.#saveNote();
    const blocks = valuesOf({ ...fitToColumns(table, columns, { machine, check }), long: [] }, { doubles: true });
    const file = await this.#write(periodFileName(period, this.#machine), this.#own([period]), blocks);
    const info = {
      operation: 'WRITE',
      operationParameters: { mode: 'Append' },
      isBlindAppend: true,
      listing: target.listingId,
      machine,
      period,
      offer,
      root,
      terms,
      ownerName,
    };
    await this.#commit(info, [], [file]);
  }

  async #noteListing(name: string, period: number): Promise<void> {
    const { listingId } = this.#access.target;
    const machines = this.#state.note?.machines;
    const known = machines?.[this.#machine];
    const listings = known === undefined ? { name, current: listingId, earlier: {} } : withPeriod(known, this.periods, listingId, period);
    if (listings !== known) await this.#saveNote({ ...machines, [this.#machine]: listings });
  }

  #removedByRepair(): string[] {
    const { log, inventory } = this.#state;
    return [...log.files.keys()].filter((name) => !inventory.files.has(name));
  }

  /** Takes the damaged files out of the table, with all other rows of their periods. Those periods can then be added again. */
  async #repair(): Promise<void> {
    const { store } = this.#access;
    const { inventory, log } = this.#state;
    const { files, damaged, partial, listing } = inventory;
    if (this.damaged.length === 0) return;
    const added = [...files.values()].filter(({ stored }) => !log.files.has(stored.name));
    for (const [file, kept] of partial) if (kept.size > 0) added.push(await this.#rewrite([file], kept));
    // A damaged file may be the last copy of its rows, so we give it a hidden name instead of deleting it.
    for (const name of [...damaged].filter((each) => listing.has(each) && !each.includes('/'))) {
      await store.rename(name, `.vouchsafe-${name}.damaged`);
      inventory.forget(name);
    }
    await this.#commit({ operation: 'FSCK' }, this.#removedByRepair(), added);
    damaged.clear();
    partial.clear();
    if (log.damaged.size > 0) await log.checkpoint(store, listing);
    await this.#saveNote();
  }

  #filesToMerge(): DataFile[] {
    const { inventory, columns } = this.#state;
    return this.compact ? filesToMerge(inventory.files.values(), columns.length + 1) : [];
  }

  async #merge(sources: readonly DataFile[]): Promise<void> {
    const merged = await this.#rewrite(sources, FilePeriods.of(sources.values().flatMap(({ periods }) => periods.values())));
    const removed = sources.map(({ stored }) => stored.name);
    try {
      await this.#commit({ operation: 'OPTIMIZE' }, removed, [merged]);
    } catch (error) {
      // Make the next clean-up search for the uncommitted file. Otherwise each retry would add one more file to a disk that may be full.
      this.#state.replaced.searchedMs = 0;
      throw error;
    }
    if (this.#filesToMerge().length === 0) await this.#checkpointAfter(1);
  }

  /** Copies the rows of `periods` into a new file. */
  async #rewrite(sources: readonly DataFile[], periods: FilePeriods): Promise<DataFile> {
    const { inventory, columns } = this.#state;
    const names = sources.map(({ stored }) => stored.name);
    await inventory.requireUnchanged(this.#access.store, names);
    const name = names.every(hasWholePeriods) ? mergedFileName(periods) : `part-${randomUUID()}.parquet`;
    try {
      return await this.#write(name, periods, rowsOf(this.#access, sources, columns, periods));
    } catch (error) {
      if (!(error instanceof DamagedFile)) throw error;
      inventory.markDamaged(error.file);
      throw new StaleTable();
    }
  }

  async #write(name: string, periods: FilePeriods, blocks: AsyncIterable<Block>): Promise<DataFile> {
    const file = await writeDataFile(this.#access.store, { name, periods }, this.#state.columns, blocks);
    this.#state.inventory.listing.set(name, file.stored);
    return file;
  }

  async #commit(info: { readonly operation: string }, removed: readonly string[], added: readonly DataFile[]): Promise<void> {
    const { store, target } = this.#access;
    const { log, inventory, columns } = this.#state;
    const timestamp = systemClock.nowMs();
    const dataChange = info.operation !== 'OPTIMIZE';
    const metaData = withColumns(log.metaData ?? emptyMetaData(timestamp), columns);
    const vouchsafe = { version: log.version + 1, tableId: metaData.id, createdTime: metaData.createdTime, columns };
    const owner = target.fleet ? { fleet: target.fleet.tableId } : { listing: target.listingId };
    const actions: Action[] = [{ commitInfo: { timestamp, ...info, engineInfo: 'Vouchsafe', ...owner, vouchsafe } }];
    if (!log.protocol) actions.push({ protocol: PROTOCOL });
    if (metaData !== log.metaData) actions.push({ metaData });
    const removedEntries = removed.flatMap((name) => log.files.get(name) ?? []);
    const addedEntries = added.map(({ add }) => ({ ...add, dataChange }));
    actions.push(log.rowCountAfter(removedEntries, addedEntries));
    // Write the removals before the additions, so a truncated commit cannot duplicate rows.
    for (const { path, size, partitionValues } of removedEntries) {
      // Readers of Delta's change data feed need the size.
      const remove = { path, deletionTimestamp: timestamp, dataChange, extendedFileMetadata: true, partitionValues, size };
      actions.push({ remove });
    }
    for (const add of addedEntries) actions.push({ add });
    await log.commit(store, actions);
    for (const name of removed) inventory.exclude(name);
    for (const file of added) inventory.include(file);
  }

  async #checkpointAfter(commits: number): Promise<void> {
    const { log, inventory } = this.#state;
    const commitsForTableSize = Math.min(CHECKPOINT_COMMITS.max, (log.files.size + log.tombstones.size) / CHECKPOINT_FILES);
    if (log.version - log.checkpointVersion < Math.max(commits, commitsForTableSize)) return;
    await this.#saveNote();
    await log.checkpoint(this.#access.store, inventory.listing);
  }

  #isNoteOutdated(): boolean {
    const { inventory, columns, note } = this.#state;
    return inventory.isNoteOutdated || columns.length !== note?.columns.length;
  }

  async #saveNote(machines = this.#state.note?.machines): Promise<void> {
    const { store, target } = this.#access;
    const { log, inventory, columns } = this.#state;
    const note: Note = {
      version: 1,
      listing: contentIdOf(target),
      compact: this.compact,
      columns: [...columns],
      rows: log.version >= 0 && log.committedRows === undefined ? log.rows : null,
      checkedMs: inventory.checkedMs,
      files: notedFiles(inventory.files),
      machines,
    };
    inventory.listing.set(NOTE, await writeNote(store, note));
    inventory.isNoteOutdated = false;
    this.#state.note = note;
  }
}
