/** Writes a copy of a table whose times are converted from an unknown zone. home-folders.ts then puts it in the table's place. */
import { assert } from '../../base/assert.ts';
import type { TableDestination } from '../../dataset/import/rows/filled-table.ts';
import type { RepeatedHour } from '../../dataset/import/time/zone-clock.ts';
import { Zone } from '../../dataset/import/time/zones.ts';
import { type Period, planCut } from '../../dataset/table/cut-plan.ts';
import { convertToZone, planZone } from '../../dataset/table/zoned.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { linkOriginals } from './original-files.ts';
import { openCells, readTableDocument, withTable, writeTableFolder } from './table-folder.ts';

export interface ZoneChoice {
  readonly zone: string;
  readonly repeatedHour?: RepeatedHour | undefined;
}

export interface ZonedTable {
  readonly period: Period | null;
  /** The number of rows in the hour that the clocks skip. */
  readonly skipped: number;
}

/**
 * Both folders must have one key. The copy gets none of the folder's notes, such as the commitment, because they depend on the times.
 * @throws AppError `DATASET_HOUR_UNCLEAR`, `DATASET_ZONE_NOT_SET`
 */
export async function writeZoned(source: KeyedFolder, target: KeyedFolder, choice: ZoneChoice, signal?: AbortSignal): Promise<ZonedTable> {
  const zone = Zone.named(choice.zone);
  assert(zone !== null, 'the caller has checked the zone');
  const document = await readTableDocument(source);
  const { rows, isInFileOrder = false } = document;
  await using table = await openCells(source, document, signal);
  const plan = await planZone(table, zone, choice.repeatedHour, isInFileOrder);
  const fill = async ({ put }: TableDestination) => {
    const columns = await convertToZone(table, zone, plan, put);
    return { columns, rows, shared: await linkOriginals(source, document, target) };
  };
  await writeTableFolder(target, fill, null, signal);
  return { skipped: plan.skipped, period: (await withTable(target, (zoned) => planCut(zoned, {}), signal)).period };
}
