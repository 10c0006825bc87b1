/**
 * Adds deliveries to a subscriber's Delta Lake table, repairs the table, and merges its small files (docs/spec/subscriptions.md).
 * A feed is a machine's readings, sold one period (such as an hour) at a time, and a delivery is one bought period.
 * A feed is identified by its listing, its entry in the catalogue. A fleet's table holds the feeds of many machines.
 * The "note" is our own metadata file in the table (delta-note.ts).
 */
import type { PeriodSet } from '../../periods/rules/period-set.ts';
import type { HeldRevision, RevisionRun } from '../rules/revisions.ts';
import { fleetColumns } from './columns.ts';
import { filesToMerge } from './compaction.ts';
import type { DataFile } from './data-files.ts';
import { additionsOf, commitAdditions, originOf } from './delta-deliveries.ts';
import { DeltaHoldings } from './delta-holdings.ts';
import { isAppendOnly } from './delta-properties.ts';
import { acceptsFiles, withColumns } from './delta-schema.ts';
import { DeltaWriter, type TableState } from './delta-writer.ts';
import { otherNameOf } from './machine-listings.ts';
import { FilePeriods } from './machine-periods.ts';
import { appendOnly, changedByOthers } from './refusals.ts';
import type { Batch, CompactChoice, GrowingTable, PaidDelivery, PeriodState, WithReceived } from './shapes.ts';
import type { TableAccess } from './store.ts';

export class DeltaTable implements GrowingTable {
  readonly snapshotId: string;
  readonly periods: PeriodSet;
  readonly #access: TableAccess;
  readonly #state: TableState;
  readonly #machine: string;
  readonly #holdings: DeltaHoldings;
  readonly #writer: DeltaWriter;

  /** @throws AppError `TABLE_APPEND_ONLY` if the table is append-only, but needs a repair that would remove files */
  constructor(access: TableAccess, state: TableState) {
    this.#access = access;
    this.#state = state;
    this.#holdings = new DeltaHoldings(state, access.target);
    this.#writer = new DeltaWriter(access, state);
    this.#machine = this.#holdings.machine;
    this.snapshotId = state.snapshotId;
    this.periods = state.inventory.periods.of(this.#machine);
    const [damaged] = this.damaged;
    if (damaged !== undefined && isAppendOnly(state.log) && this.#removedByRepair().length > 0)
      throw appendOnly(access.store.location, damaged);
  }

  get compact(): boolean {
    return this.#writer.compact;
  }

  get isAppendOnly(): boolean {
    return isAppendOnly(this.#state.log);
  }

  get replacesPeriods(): boolean {
    return this.#state.note?.replacesPeriods ?? false;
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

  stateOf(period: number, revision: number): PeriodState {
    return this.#holdings.stateOf(period, revision);
  }

  isMerged(period: number): boolean {
    return this.periods.has(period) && !this.#state.inventory.files.has(this.#holdings.fileNameOf(period));
  }

  runs(): RevisionRun[] {
    return this.#holdings.runs();
  }

  async originOf(period: number): Promise<HeldRevision> {
    const { store, target } = this.#access;
    const revision = this.#holdings.revisionOf(period);
    return { revision, root: await this.#state.origins.rootOf(store, target.listingId, period, revision) };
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
    const own = this.#holdings.fileNameOf(period);
    const holds = (name: string) => inventory.files.get(name)?.periods.has([this.#machine, period]);
    const names = inventory.listing.has(own) ? [own] : inventory.filesAround(this.#own([period])).filter(holds);
    await inventory.requireUnchanged(this.#access.store, names);
    return names;
  }

  async choose(compact: CompactChoice): Promise<void> {
    const { isNew } = this;
    if (typeof compact === 'boolean') this.#writer.compact = compact;
    else if (compact === 'if-new' && isNew) this.#writer.compact = true;
    if (!isNew || this.#state.note !== undefined) {
      await this.#repair();
      await this.#writer.saveNote();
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
    await this.#writer.saveNote();
    await this.#writer.commit({ operation: 'ADD COLUMNS' }, [], []);
  }

  async add(deliveries: readonly PaidDelivery[], withReceived: WithReceived): Promise<void> {
    await this.#repair();
    for (const addition of additionsOf(this.#state, [{ target: this.#access.target, deliveries }]))
      await commitAdditions(this.#writer, [addition], originOf(addition), withReceived);
    await this.#writer.checkpointAfter();
  }

  async addBatch(batch: Batch, withReceived: WithReceived): Promise<void> {
    const additions = additionsOf(this.#state, batch);
    if (additions.length === 0) return;
    await this.#repair();
    await commitAdditions(this.#writer, additions, { deliveries: additions.map(originOf) }, withReceived);
    await this.#writer.checkpointAfter();
  }

  needsUpkeep(): boolean {
    const { log, replaced, origins, cleanup } = this.#state;
    if (this.damaged.length > 0) return true;
    if (log.version < 0) return false;
    if (this.#writer.isNoteOutdated || origins.isDue || cleanup.isDue) return true;
    return this.#filesToMerge().length > 0 || replaced.expired(this.compact).length > 0;
  }

  async maintain(): Promise<void> {
    const { log, replaced, origins, cleanup } = this.#state;
    await this.#repair();
    if (log.version < 0) return;
    await replaced.delete(this.#access, this.compact);
    const sources = this.#filesToMerge();
    if (sources.length > 0) await this.#merge(sources);
    if (this.#writer.isNoteOutdated) await this.#writer.saveNote();
    if (origins.isDue) await origins.copy(this.#access.store);
    if (cleanup.isDue) await cleanup.step(this.#access.store);
  }

  #own(periods: readonly number[]): FilePeriods {
    return FilePeriods.of(periods.map((period) => [this.#machine, period]));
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
    for (const [file, kept] of partial) if (kept.size > 0) added.push(await this.#writer.rewrite([file], kept));
    // A damaged file may be the last copy of its rows, so we give it a hidden name instead of deleting it.
    for (const name of [...damaged].filter((each) => listing.has(each) && !each.includes('/'))) {
      await store.rename(name, `.vouchsafe-${name}.damaged`);
      inventory.forget(name);
    }
    await this.#writer.commit({ operation: 'FSCK' }, this.#removedByRepair(), added, { revises: inventory.revisions.hasAny });
    damaged.clear();
    partial.clear();
    if (log.damaged.size > 0) await log.checkpoint(store, listing);
    await this.#writer.saveNote();
  }

  #filesToMerge(): DataFile[] {
    const { inventory, columns } = this.#state;
    return this.compact ? filesToMerge(inventory.files.values(), columns.length + 1) : [];
  }

  async #merge(sources: readonly DataFile[]): Promise<void> {
    await this.#writer.rearrange(sources, [FilePeriods.of(sources.values().flatMap(({ periods }) => periods.values()))]);
    if (this.#filesToMerge().length === 0) await this.#writer.checkpointAfter(1);
  }
}
