/** The table that a subscription's deliveries go into: a Delta table, or one CSV file (docs/spec/deliveries.md). */
import { access, constants, mkdir, stat } from 'node:fs/promises';
import { dirname, extname } from 'node:path';
import { isAppError } from '../../../base/app-error.ts';
import { writeFailure } from '../../system/atomic-file.ts';
import { holdsOtherData } from './refusals.ts';
import type { GrowingTable, GrowingTarget, Holdings, PaidDelivery, WithReceived } from './shapes.ts';

/** Also checks that the table can be written, and finishes a delivery that a crash has interrupted. */
export function deliveriesHeld(target: GrowingTarget, periods: readonly number[]): Promise<Holdings> {
  return withGrowing(target, async (table) => ({ held: table.held, missing: periods.filter((period) => !table.has(period)) }));
}

/** Adds the deliveries whose periods the table lacks. Each must have passed `matchesDelivery`. One caller at a time may write a table. */
export function addDeliveries(
  target: GrowingTarget,
  deliveries: readonly PaidDelivery[],
  withReceived: WithReceived,
  signal?: AbortSignal,
): Promise<void> {
  return withGrowing(target, async (table) => {
    const lacking = new Map(deliveries.filter(({ period }) => !table.has(period)).map((delivery) => [delivery.period, delivery]));
    if (lacking.size === 0) return;
    await table.add([...lacking.values()], (offerId, work) => {
      signal?.throwIfAborted();
      return withReceived(offerId, work);
    });
  });
}

async function withGrowing<Result>(target: GrowingTarget, work: (table: GrowingTable) => Promise<Result>): Promise<Result> {
  const { path } = target;
  const isCsv = extname(path).toLowerCase() === '.csv';
  try {
    const found = await stat(path).catch(() => null); // creating the folder reports a path that cannot be examined
    if (found !== null && !(isCsv ? found.isFile() : found.isDirectory())) throw holdsOtherData(path);
    const folder = isCsv ? dirname(path) : path;
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await access(folder, constants.W_OK);
    const open = isCsv ? (await import('./csv-file.ts')).openCsvFile : (await import('./delta-table.ts')).openDeltaTable;
    return await work(await open(target));
  } catch (error) {
    throw isAppError(error) || !('syscall' in Object(error)) ? error : writeFailure(path, error);
  }
}
