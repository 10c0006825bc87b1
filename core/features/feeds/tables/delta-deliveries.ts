/**
 * Commits deliveries to a Delta table. A delivery is one period of a feed, and may be a revision of a period that the table has.
 * Invariant: the commit that adds a revision also removes all older rows of its period.
 */
import type { Table } from '../../../dataset/table/table.ts';
import { valuesOf } from '../../../platform/tables/export/parquet.ts';
import { assertFits, fitToColumns, fleetColumns, type HeldColumn, widenColumns, withExactColumns } from './columns.ts';
import type { DataFile } from './data-files.ts';
import { DeltaHoldings } from './delta-holdings.ts';
import { isAppendOnly } from './delta-properties.ts';
import { acceptsFiles } from './delta-schema.ts';
import type { DeltaWriter, TableState } from './delta-writer.ts';
import { listingOf, withPeriod } from './machine-listings.ts';
import { FilePeriods, type MachinePeriod, MachinePeriods } from './machine-periods.ts';
import type { Origin } from './origins.ts';
import { changedByOthers } from './refusals.ts';
import { type Batch, type GrowingTarget, type PaidDelivery, periodFileName, type WithReceived } from './shapes.ts';

const APPEND = { operation: 'WRITE', operationParameters: { mode: 'Append' }, isBlindAppend: true };
const REPLACE = { operation: 'UPDATE', isBlindAppend: false };

interface Addition extends PaidDelivery {
  readonly target: GrowingTarget;
  readonly key: MachinePeriod;
}

/** Returns the deliveries that the table needs and may take, at most one for each period of a machine. */
export function additionsOf(state: TableState, batch: Batch): Addition[] {
  const additions = new Map<string, Addition>();
  for (const { target, deliveries } of batch) {
    const holdings = new DeltaHoldings(state, target);
    const mayReplace = target.replacesPeriods === true && !isAppendOnly(state.log);
    for (const delivery of deliveries) {
      const { period, revision = 0 } = delivery;
      const key = [holdings.machine, period] as const;
      const found = holdings.stateOf(period, revision);
      const isNeeded = found === 'absent' || (found === 'outdated' && mayReplace);
      if (isNeeded && revision >= (additions.get(key.join())?.revision ?? 0)) additions.set(key.join(), { ...delivery, target, key });
    }
  }
  return [...additions.values()];
}

export function originOf({ target, period, offerId: offer, root, terms, ownerName, revision, isEmpty }: Addition): Origin {
  const machine = target.fleet?.machine ?? undefined;
  return { listing: target.listingId, machine, period, offer, root, terms, ownerName, revision, empty: isEmpty || undefined };
}

/** Writes a file for each addition, and commits them together. `info` goes into the commit's `commitInfo`. */
export async function commitAdditions(writer: DeltaWriter, additions: readonly Addition[], info: object, withReceived: WithReceived) {
  const { inventory } = writer.state;
  for (const target of new Set(additions.map(({ target }) => target)))
    if (target.fleet) setColumns(writer, fleetColumns(writer.state.columns, target));
  await noteListings(writer, additions);
  const added: DataFile[] = [];
  for (const addition of additions)
    if (!addition.isEmpty) added.push(await withReceived(addition.offerId, (table) => writeFile(writer, addition, table)));

  const replaced = additions.map(({ key }) => key).filter((key) => inventory.periods.has(key));
  const removed = await isolate(writer, new MachinePeriods().add(replaced));
  const revised = additions.filter(({ revision = 0 }) => revision > 0);
  await writer.commit({ ...(removed.length > 0 ? REPLACE : APPEND), ...info }, removed, added, { revises: revised.length > 0 });
  for (const { key, revision, isEmpty } of revised) {
    const [machine, period] = key;
    inventory.revisions.raise(key, revision, isEmpty);
    if (isEmpty) inventory.periods.of(machine).delete(period);
  }
  if (writer.isNoteOutdated) await writer.saveNote();
}

function setColumns({ state, access }: DeltaWriter, columns: readonly HeldColumn[]): void {
  if (!acceptsFiles(state.log, columns)) throw changedByOthers(access.store.location);
  state.columns = columns;
}

async function noteListings(writer: DeltaWriter, additions: readonly Addition[]): Promise<void> {
  const { state } = writer;
  let machines = state.note?.machines;
  for (const [index, { target, key }] of additions.entries()) {
    const [machine, period] = key;
    const { listingId, fleet } = target;
    const known = machines?.[machine];
    if (!fleet?.machine || (known !== undefined && listingOf(known, period) === listingId)) continue;
    const held = new DeltaHoldings(state, target).periods();
    for (const earlier of additions.slice(0, index)) if (earlier.key[0] === machine) held.add(earlier.period);
    const listings = known ? withPeriod(known, held, listingId, period) : { name: fleet.machine, current: listingId, earlier: {} };
    machines = { ...machines, [machine]: listings };
  }
  if (machines !== state.note?.machines) await writer.saveNote(machines);
}

async function writeFile(writer: DeltaWriter, { target, key, period, revision, check }: Addition, table: Table): Promise<DataFile> {
  const { state } = writer;
  const machine = target.fleet?.machine ?? undefined;
  if (target.fleet) await assertFits(target, machine, table);
  else setColumns(writer, await widenColumns(state.columns, target.columns, table));
  setColumns(writer, await withExactColumns(state.columns, table));
  // Save the note before the data file, because a lost log is rebuilt with the help of the note.
  if (writer.isNoteOutdated) await writer.saveNote();
  const blocks = valuesOf({ ...fitToColumns(table, state.columns, { machine, check }), long: [] }, { doubles: true });
  return writer.write(periodFileName(period, key[0], revision), FilePeriods.of([key]), blocks);
}

/**
 * Returns the files that have all rows of `periods`, and no other rows. A merged file is first split, by a commit that changes no rows.
 * Otherwise the change data feed would show all other rows of that file as deleted and inserted again.
 */
async function isolate(writer: DeltaWriter, periods: MachinePeriods): Promise<string[]> {
  const { inventory } = writer.state;
  const names: string[] = [];
  for (const file of inventory.filesAround(periods.packed()).flatMap((name) => inventory.files.get(name) ?? [])) {
    const inside = file.periods.filter((period) => periods.has(period));
    if (inside.size === file.periods.size) names.push(file.stored.name);
    else if (inside.size > 0) {
      const outside = file.periods.filter((period) => !periods.has(period));
      const [isolated] = await writer.rearrange([file], [inside, outside]);
      names.push((isolated as DataFile).stored.name);
    }
  }
  return names;
}
