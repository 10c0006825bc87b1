/**
 * The entry points for a "growing table", in which a subscriber collects its deliveries.
 * A delivery is one bought period of a feed, such as an hour of readings.
 * The table is either a Delta Lake table or one CSV file (docs/spec/subscriptions.md). Only one caller at a time may use a table.
 */
import { access, constants, mkdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { isCsvPath } from '../../../platform/operations/destination.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { writeFailure } from '../../../platform/system/atomic-file.ts';
import type { HeldRevision, RevisionRun } from '../rules/revisions.ts';
import { folderStore } from './folder-store.ts';
import { holdsOtherData } from './refusals.ts';
import type {
  Batch,
  CompactChoice,
  GrowingTable,
  GrowingTarget,
  Holdings,
  PaidDelivery,
  PeriodState,
  Purpose,
  TableStatus,
  WantedPeriod,
  WithReceived,
} from './shapes.ts';

/**
 * Prepares a table that was chosen as a destination: checks that it can be written, and sets whether its small files are merged.
 * Returns that setting.
 */
export function chooseTable(target: GrowingTarget, compact: CompactChoice, { signal }: TransferOptions = {}): Promise<boolean> {
  return withOpenTable(target, 'choose', signal, async (table) => {
    await table.choose(compact);
    return table.compact;
  });
}

/**
 * Searches the table's log and one batch of its files for damage. Each call checks the next batch.
 * It neither creates nor repairs the table.
 */
export function checkTable(target: GrowingTarget, { signal }: TransferOptions = {}): Promise<TableStatus> {
  return withOpenTable(target, 'check', signal, async (table) => statusOf(table));
}

/** Reports which of `periods` the table lacks, without creating or repairing it. The periods of a damaged file count as missing. */
export function deliveriesHeld(
  target: GrowingTarget,
  periods: readonly WantedPeriod[],
  { signal }: TransferOptions = {},
): Promise<Holdings> {
  return withOpenTable(target, 'read', signal, async (table) => {
    const found: Record<PeriodState, number[]> = { held: [], absent: [], taken: [], outdated: [], superseded: [] };
    const missing: number[] = [];
    for (const wanted of periods) {
      const [period, revision] = typeof wanted === 'number' ? [wanted, 0] : wanted;
      const state = table.stateOf(period, revision);
      found[state].push(period);
      if (state !== 'held') missing.push(period);
    }
    await table.verify(found.held);
    return {
      ...statusOf(table),
      held: table.periods.size,
      missing,
      taken: found.taken,
      outdated: found.outdated,
      merged: found.outdated.filter((period) => table.isMerged(period)),
      superseded: found.superseded,
      otherName: table.otherName(),
      lastOfOtherFeeds: table.lastOfOtherFeeds(),
      isNew: table.isNew,
      replacesPeriods: table.replacesPeriods,
    };
  });
}

/** Returns the periods that the table has from the target's listing, with their revisions. */
export function deliveryRuns(target: GrowingTarget, { signal }: TransferOptions = {}): Promise<RevisionRun[]> {
  return withOpenTable(target, 'read', signal, async (table) => table.runs());
}

/** Returns the revision and root of a period, or null if the table does not have it from the target's listing. */
export function deliveryOrigin(target: GrowingTarget, period: number, { signal }: TransferOptions = {}): Promise<HeldRevision | null> {
  return withOpenTable(target, 'read', signal, async (table) => (table.stateOf(period, 0) === 'held' ? table.originOf(period) : null));
}

/** Returns the names of existing files with the rows of a period. There are none if the table lacks it. */
export function deliveryFiles(target: GrowingTarget, period: number, { signal }: TransferOptions = {}): Promise<string[]> {
  return withOpenTable(target, 'read', signal, async (table) => (table.periods.has(period) ? table.filesOf(period) : []));
}

/**
 * Adds the deliveries that the table lacks, each in a commit of its own. The caller must have checked each delivery with
 * `matchesDelivery`, and also with `misfitColumn` if the table collects a fleet of machines.
 */
export function addDeliveries(
  target: GrowingTarget,
  deliveries: readonly PaidDelivery[],
  withReceived: WithReceived,
  signal?: AbortSignal,
): Promise<void> {
  return withOpenTable(target, 'write', signal, async (table) => {
    await table.verify(deliveries.map(({ period }) => period).filter((period) => table.periods.has(period)));
    const lacking = deliveries.filter(({ period, revision = 0 }) => ['absent', 'outdated'].includes(table.stateOf(period, revision)));
    const byPeriod = new Map(lacking.map((delivery) => [delivery.period, delivery]));
    if (byPeriod.size > 0) await table.add([...byPeriod.values()], cancellable(withReceived, signal));
  });
}

/** Like {@link addDeliveries}, but one commit takes the deliveries of several machines of a fleet. */
export function addBatch(batch: Batch, withReceived: WithReceived, signal?: AbortSignal): Promise<void> {
  const first = batch[0]?.target;
  assert(first !== undefined && batch.every(({ target }) => target.path === first.path), 'a batch is for one table');
  return withOpenTable(first, 'write', signal, (table) => {
    assert(table.addBatch !== undefined, 'a fleet has a Delta table');
    return table.addBatch(batch, cancellable(withReceived, signal));
  });
}

function cancellable(withReceived: WithReceived, signal: AbortSignal | undefined): WithReceived {
  return (offerId, work) => {
    signal?.throwIfAborted();
    return withReceived(offerId, work);
  };
}

/** Takes damaged files out of the table, and does one step of its compaction and clean-up. */
export function maintainTable(target: GrowingTarget, { signal }: TransferOptions = {}): Promise<void> {
  return withOpenTable(target, 'write', signal, (table) => table.maintain());
}

function statusOf(table: GrowingTable): TableStatus {
  const { snapshotId, damaged, compact, isAppendOnly } = table;
  return { snapshotId, damaged, compact, isAppendOnly, needsUpkeep: table.needsUpkeep() };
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
