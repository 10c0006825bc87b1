/**
 * The entry points for a "growing table", in which a subscriber collects its deliveries.
 * A delivery is one bought period of a feed, such as an hour of readings.
 * The table is either a Delta Lake table or one CSV file (docs/spec/deliveries.md). Only one caller at a time may use a table.
 */
import { access, constants, mkdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { isCsvPath } from '../../../operations/destination.ts';
import { writeFailure } from '../../system/atomic-file.ts';
import { folderStore } from './folder-store.ts';
import { holdsOtherData } from './refusals.ts';
import type { CompactChoice, GrowingTable, GrowingTarget, Holdings, PaidDelivery, Purpose, TableStatus, WithReceived } from './shapes.ts';

/**
 * Prepares a table that was chosen as a destination: checks that it can be written, and sets whether its small files are merged.
 * Returns that setting.
 */
export function chooseTable(target: GrowingTarget, compact: CompactChoice, signal?: AbortSignal): Promise<boolean> {
  return withOpenTable(target, 'choose', signal, async (table) => {
    await table.choose(compact);
    return table.compact;
  });
}

/**
 * Searches the table's log and one batch of its files for damage. Each call checks the next batch.
 * It neither creates nor repairs the table.
 */
export function checkTable(target: GrowingTarget, signal?: AbortSignal): Promise<TableStatus> {
  return withOpenTable(target, 'check', signal, async (table) => statusOf(table));
}

/** Reports which of `periods` the table lacks, without creating or repairing it. The periods of a damaged file count as missing. */
export function deliveriesHeld(target: GrowingTarget, periods: readonly number[], signal?: AbortSignal): Promise<Holdings> {
  return withOpenTable(target, 'read', signal, async (table) => {
    const isHeld = (period: number) => table.periods.has(period) && !table.isFromOtherListing(period);
    await table.verify(periods.filter(isHeld));
    const missing = periods.filter((period) => !isHeld(period));
    const taken = missing.filter((period) => table.periods.has(period));
    const ofMachine = { otherName: table.otherName(), lastOfOtherFeeds: table.lastOfOtherFeeds() };
    return { ...statusOf(table), ...ofMachine, held: table.periods.size, missing, taken, isNew: table.isNew };
  });
}

/** Returns the names of existing files with the rows of a period. There are none if the table lacks it. */
export function deliveryFiles(target: GrowingTarget, period: number, signal?: AbortSignal): Promise<string[]> {
  return withOpenTable(target, 'read', signal, async (table) => (table.periods.has(period) ? table.filesOf(period) : []));
}

/**
 * Adds the deliveries whose periods the table lacks. The caller must have checked each delivery with `matchesDelivery`, and also with
 * `misfitColumn` if the table collects a fleet of machines.
 */
export function addDeliveries(
  target: GrowingTarget,
  deliveries: readonly PaidDelivery[],
  withReceived: WithReceived,
  signal?: AbortSignal,
): Promise<void> {
  return withOpenTable(target, 'write', signal, async (table) => {
    await table.verify(deliveries.map(({ period }) => period).filter((period) => table.periods.has(period)));
    const lacking = new Map(deliveries.filter(({ period }) => !table.periods.has(period)).map((delivery) => [delivery.period, delivery]));
    if (lacking.size === 0) return;
    await table.add([...lacking.values()], (offerId, work) => {
      signal?.throwIfAborted();
      return withReceived(offerId, work);
    });
  });
}

/** Takes damaged files out of the table, and does one step of its compaction and clean-up. */
export function maintainTable(target: GrowingTarget, signal?: AbortSignal): Promise<void> {
  return withOpenTable(target, 'write', signal, (table) => table.maintain());
}

function statusOf(table: GrowingTable): TableStatus {
  const { snapshotId, damaged, compact } = table;
  return { snapshotId, damaged, compact, needsUpkeep: table.needsUpkeep() };
}

async function withOpenTable<Result>(
  target: GrowingTarget,
  purpose: Purpose,
  signal: AbortSignal | undefined,
  work: (table: GrowingTable) => Promise<Result>,
): Promise<Result> {
  const { path } = target;
  assert(target.fleet === undefined || !isCsvPath(path), 'a fleet has a Delta table');
  const bucket = target.bucket && new (await import('./bucket-store.ts')).BucketStore(path, target.bucket, signal);
  try {
    if (bucket === null) await requireUsablePath(path, purpose === 'write' || purpose === 'choose');
    else if (purpose === 'choose') await bucket.requireConditionalWrites();
    if (isCsvPath(path)) return await work(await (await import('./csv-file.ts')).openCsvFile(target));
    const { withDeltaTable } = await import('./delta-opening.ts');
    return await withDeltaTable({ store: bucket ?? folderStore(path), target, signal }, purpose, work);
  } catch (error) {
    throw isAppError(error) || !('syscall' in Object(error)) ? error : writeFailure(path, error);
  } finally {
    bucket?.close();
  }
}

async function requireUsablePath(path: string, writes: boolean): Promise<void> {
  const isCsv = isCsvPath(path);
  const found = await stat(path).catch(() => null); // the next step reports a path that cannot be examined
  if (found !== null && !(isCsv ? found.isFile() : found.isDirectory())) throw holdsOtherData(path);
  if (!writes) return;
  const folder = isCsv ? dirname(path) : path;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await access(folder, constants.W_OK);
}
