/**
 * The table that a subscription's deliveries go into: a Delta table, or one CSV file (docs/spec/deliveries.md).
 * One caller at a time may use a table.
 */
import { access, constants, mkdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isAppError } from '../../../base/app-error.ts';
import { isCsvPath } from '../../../operations/destination.ts';
import { writeFailure } from '../../system/atomic-file.ts';
import { folderStore } from './folder-store.ts';
import { holdsOtherData, keepsChanging, StaleTable } from './refusals.ts';
import type { CompactChoice, GrowingTable, GrowingTarget, Holdings, PaidDelivery, WithReceived } from './shapes.ts';

const ATTEMPTS_MAX = 5;

/** Checks that the table can be written, and sets whether it compacts. Returns that setting. */
export function chooseTable(target: GrowingTarget, compact: CompactChoice, signal?: AbortSignal): Promise<boolean> {
  return withGrowing(target, 'choose', signal, async (table) => {
    await table.choose(compact);
    return table.compact;
  });
}

/** Checks the table without creating or repairing it. The periods of a damaged file count as missing. */
export function deliveriesHeld(target: GrowingTarget, periods: readonly number[], signal?: AbortSignal): Promise<Holdings> {
  return withGrowing(target, 'read', signal, async (table) => ({
    held: table.periods.size,
    missing: periods.filter((period) => !table.periods.has(period)),
    damaged: table.damaged,
    compact: table.compact,
    needsUpkeep: await table.needsUpkeep(),
  }));
}

/** Adds the deliveries whose periods the table lacks. Each must have passed `matchesDelivery`. */
export function addDeliveries(
  target: GrowingTarget,
  deliveries: readonly PaidDelivery[],
  withReceived: WithReceived,
  signal?: AbortSignal,
): Promise<void> {
  return withGrowing(target, 'write', signal, async (table) => {
    const lacking = new Map(deliveries.filter(({ period }) => !table.periods.has(period)).map((delivery) => [delivery.period, delivery]));
    if (lacking.size === 0) return;
    await table.add([...lacking.values()], (offerId, work) => {
      signal?.throwIfAborted();
      return withReceived(offerId, work);
    });
  });
}

/** Takes damaged files out of the table, and does one step of its compaction. */
export function maintainTable(target: GrowingTarget, signal?: AbortSignal): Promise<void> {
  return withGrowing(target, 'write', signal, (table) => table.maintain());
}

async function withGrowing<Result>(
  target: GrowingTarget,
  purpose: 'read' | 'write' | 'choose',
  signal: AbortSignal | undefined,
  work: (table: GrowingTable) => Promise<Result>,
): Promise<Result> {
  const { path } = target;
  const bucket = target.bucket && new (await import('./bucket-store.ts')).BucketStore(path, target.bucket, signal);
  try {
    if (bucket === null) await requirePlace(path, purpose !== 'read');
    else if (purpose === 'choose') await bucket.requireConditionalWrites();
    if (isCsvPath(path)) return await work(await (await import('./csv-file.ts')).openCsvFile(target));
    const { openDeltaTable } = await import('./delta-opening.ts');
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++)
      try {
        return await work(await openDeltaTable(bucket ?? folderStore(path), target, signal));
      } catch (error) {
        if (!(error instanceof StaleTable)) throw error;
      }
    throw keepsChanging(path);
  } catch (error) {
    throw isAppError(error) || !('syscall' in Object(error)) ? error : writeFailure(path, error);
  } finally {
    bucket?.close();
  }
}

async function requirePlace(path: string, writes: boolean): Promise<void> {
  const isCsv = isCsvPath(path);
  const found = await stat(path).catch(() => null); // the next step reports a path that cannot be examined
  if (found !== null && !(isCsv ? found.isFile() : found.isDirectory())) throw holdsOtherData(path);
  if (!writes) return;
  const folder = isCsv ? dirname(path) : path;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await access(folder, constants.W_OK);
}
