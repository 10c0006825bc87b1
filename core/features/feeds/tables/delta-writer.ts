/**
 * Writes the data files, commits and checkpoints of a subscriber's Delta Lake table, and the "note", our own metadata file in it.
 * Invariants: a file is complete before its commit.
 * The state in memory changes only after the store has changed, so it stays valid after a failure.
 */
import { randomUUID } from 'node:crypto';
import { systemClock } from '../../../platform/system/system-clock.ts';
import type { Values } from '../../../platform/tables/export/parquet.ts';
import type { HeldColumn } from './columns.ts';
import { DamagedFile, type DataFile, hasWholePeriods, mergedFileName, rowsOf, writeDataFile } from './data-files.ts';
import type { Action } from './delta-actions.ts';
import { type DeltaLog, revisedAt } from './delta-log.ts';
import { NOTE, type Note, notedFiles, writeNote } from './delta-note.ts';
import { isAppendOnly, withLogRetention } from './delta-properties.ts';
import { emptyMetaData, PROTOCOL, withColumns } from './delta-schema.ts';
import type { Inventory } from './inventory.ts';
import type { LogCleanup } from './log-cleanup.ts';
import type { FilePeriods } from './machine-periods.ts';
import type { Origins } from './origins.ts';
import { StaleTable } from './refusals.ts';
import type { ReplacedFiles } from './replaced-files.ts';
import { contentIdOf } from './shapes.ts';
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

export class DeltaWriter {
  compact: boolean;
  readonly access: TableAccess;
  readonly state: TableState;

  constructor(access: TableAccess, state: TableState) {
    this.access = access;
    this.state = state;
    this.compact = state.note?.compact ?? access.target.compact;
  }

  /** Moves the rows of `sources` into one new file for each of `parts`, by a commit that changes no rows. */
  async rearrange(sources: readonly DataFile[], parts: readonly FilePeriods[]): Promise<DataFile[]> {
    const { inventory, replaced } = this.state;
    const removed = sources.map(({ stored }) => stored.name);
    const added: DataFile[] = [];
    // A merge removes the file names that show revisions, so the note must have them first.
    if (this.isNoteOutdated) await this.saveNote();
    try {
      for (const periods of parts) added.push(await this.rewrite(sources, periods));
      await this.commit({ operation: 'OPTIMIZE' }, removed, added);
    } catch (error) {
      // Make the next clean-up search for uncommitted files. Otherwise each retry would add more files to a disk that may be full.
      replaced.searchedMs = 0;
      throw error;
    }
    // If the log is lost, a merged file's revised periods are used only if the note lists the file.
    inventory.isNoteOutdated ||= parts.some((periods) => periods.values().some((period) => inventory.revisions.of(period).revision > 0));
    return added;
  }

  /** Copies the rows of `periods` into a new file. */
  async rewrite(sources: readonly DataFile[], periods: FilePeriods): Promise<DataFile> {
    const { inventory, columns } = this.state;
    const names = sources.map(({ stored }) => stored.name);
    await inventory.requireUnchanged(this.access.store, names);
    const name = names.every(hasWholePeriods) ? mergedFileName(periods) : `part-${randomUUID()}.parquet`;
    try {
      return await this.write(name, periods, rowsOf(this.access, sources, columns, periods));
    } catch (error) {
      if (!(error instanceof DamagedFile)) throw error;
      inventory.markDamaged(error.file);
      throw new StaleTable();
    }
  }

  async write(name: string, periods: FilePeriods, blocks: AsyncIterable<Values>): Promise<DataFile> {
    const file = await writeDataFile(this.access.store, { name, periods }, this.state.columns, blocks);
    this.state.inventory.listing.set(name, file.stored);
    return file;
  }

  /** Set `revises` if the commit changes which revisions the table has. The note must then be saved afterwards. */
  async commit(
    info: { readonly operation: string },
    removed: readonly string[],
    added: readonly DataFile[],
    { revises = false } = {},
  ): Promise<void> {
    const { store, target } = this.access;
    const { log, inventory, columns } = this.state;
    const timestamp = systemClock.nowMs();
    const dataChange = info.operation !== 'OPTIMIZE';
    const widened = withColumns(log.metaData ?? emptyMetaData(timestamp), columns);
    const metaData = target.replacesPeriods ? withLogRetention(widened) : widened;
    const lastRevising = revises ? log.version + 1 : inventory.revisions.commit;
    const vouchsafe = { version: log.version + 1, tableId: metaData.id, createdTime: metaData.createdTime, columns };
    const owner = target.fleet ? { fleet: target.fleet.tableId } : { listing: target.listingId };
    const actions: Action[] = [{ commitInfo: { timestamp, ...info, engineInfo: 'Vouchsafe', ...owner, vouchsafe } }];
    if (!log.protocol) actions.push({ protocol: PROTOCOL });
    if (metaData !== log.metaData) actions.push({ metaData });
    const removedEntries = removed.flatMap((name) => log.files.get(name) ?? []);
    const addedEntries = added.map(({ add }) => ({ ...add, dataChange }));
    actions.push(log.rowCountAfter(removedEntries, addedEntries));
    if (lastRevising >= 0) actions.push(revisedAt(lastRevising));
    // Write the removals before the additions, so a truncated commit cannot duplicate rows.
    for (const { path, size, partitionValues } of removedEntries) {
      // Readers of Delta's change data feed need the size.
      const remove = { path, deletionTimestamp: timestamp, dataChange, extendedFileMetadata: true, partitionValues, size };
      actions.push({ remove });
    }
    for (const add of addedEntries) actions.push({ add });
    await log.commit(store, actions);
    inventory.revisions.commit = lastRevising;
    inventory.isNoteOutdated ||= revises;
    for (const name of removed) inventory.exclude(name);
    for (const file of added) inventory.include(file);
  }

  async checkpointAfter(commits = CHECKPOINT_COMMITS.usual): Promise<void> {
    const { log, inventory } = this.state;
    const commitsForTableSize = Math.min(CHECKPOINT_COMMITS.max, (log.files.size + log.tombstones.size) / CHECKPOINT_FILES);
    if (log.version - log.checkpointVersion < Math.max(commits, commitsForTableSize)) return;
    await this.saveNote();
    await log.checkpoint(this.access.store, inventory.listing);
  }

  get isNoteOutdated(): boolean {
    const { inventory, columns, note } = this.state;
    return inventory.isNoteOutdated || columns.length !== note?.columns.length;
  }

  async saveNote(machines = this.state.note?.machines): Promise<void> {
    const { store, target } = this.access;
    const { log, inventory, columns } = this.state;
    const note: Note = {
      version: 1,
      listing: contentIdOf(target),
      compact: this.compact,
      columns: [...columns],
      rows: log.version >= 0 && log.committedRows === undefined ? log.rows : null,
      checkedMs: inventory.checkedMs,
      files: notedFiles(inventory.files),
      machines,
      replacesPeriods: isAppendOnly(log) ? undefined : (target.replacesPeriods ?? this.state.note?.replacesPeriods),
      revisions: inventory.revisions.toNote(),
    };
    inventory.listing.set(NOTE, await writeNote(store, note));
    inventory.isNoteOutdated = false;
    this.state.note = note;
  }
}
