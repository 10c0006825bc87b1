/** Fits deliveries into the columns of a growing table. A column keeps its place, name and kind for ever, and new ones go at the end. */
import { z } from 'zod';
import { assert } from '../../../base/assert.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import { type BlockTable, blocksOf, type Cells } from '../../../dataset/table/exported.ts';
import { floorDivide, powerOfTen } from '../../../dataset/table/integers.ts';
import { type Column, EMPTY, type Table } from '../../../dataset/table/table.ts';
import { isSilent } from '../../../sharing/listings/delivery.ts';
import { tooManyColumns } from './refusals.ts';
import { type GrowingTarget, type ListedSeries, requiredColumns, type Series, seriesShape, type WrittenCheck } from './shapes.ts';

/** A column after the time. `position` is its place in a delivery, or 0 for a label that the buyer's program adds. */
export const heldColumn = seriesShape.extend({ position: z.int().min(0) });
export type HeldColumn = z.infer<typeof heldColumn>;

export const TIME_NAME = 'time';
const MICROSECONDS = 6;
export const TIME_COLUMN: Column = { kind: 'time', title: TIME_NAME, unit: 's', decimals: MICROSECONDS, rounded: false };
export const MACHINE_COLUMN: HeldColumn = { title: 'machine', unit: '', kind: 'text', position: 0 };
const RESULT_COLUMN: HeldColumn = { ...MACHINE_COLUMN, title: 'template check' };
const REASON_COLUMN: HeldColumn = { ...MACHINE_COLUMN, title: 'template reason' };

/** What a fleet's table says about all rows of a delivery. */
export interface Labels {
  readonly machine?: string | undefined;
  readonly check?: WrittenCheck | undefined;
}

interface Listed {
  readonly columns: readonly ListedSeries[];
}

const keyOf = ({ position, title, unit, kind }: HeldColumn) => JSON.stringify([position, title, unit, kind]);
const placed = (series: readonly Series[]) =>
  series.filter(({ kind }) => kind !== 'time').map(({ title, unit, kind }, index) => ({ title, unit, kind, position: index + 1 }));

/** Adds the listed columns, and those in which a delivery has values. A silent series shows neither its kind nor its unit. */
export async function widened(held: readonly HeldColumn[], listed: readonly Series[], table: Table): Promise<HeldColumn[]> {
  const columns = new Map([...held, ...placed(listed)].map((column) => [keyOf(column), column]));
  for (const column of placed(table.columns))
    if (!columns.has(keyOf(column)) && !(await isSilent(table, column.position))) columns.set(keyOf(column), column);
  if (columns.size >= COLUMNS_MAX) throw tooManyColumns();
  return [...columns.values()];
}

/** Returns the title of the first listed column whose values would be lost, or null. The check of a delivery does not cover kinds. */
export async function misfitColumn(listed: readonly ListedSeries[], table: Table): Promise<string | null> {
  const required = placed(requiredColumns(listed)).length;
  for (const column of placed(listed)) {
    const { position, title } = column;
    const found = table.columns[position];
    if (found === undefined && position > required) break;
    if (found?.title !== title || (keyOf({ ...found, position }) !== keyOf(column) && !(await isSilent(table, position)))) return title;
  }
  return null;
}

/** Adds the columns of a fleet that the table lacks. No delivery changes them. */
export function fleetColumns(held: readonly HeldColumn[], fleet: Pick<GrowingTarget, 'checkColumns'> & Listed): HeldColumn[] {
  const wanted = [MACHINE_COLUMN, ...placed(fleet.columns), ...(fleet.checkColumns ? [RESULT_COLUMN, REASON_COLUMN] : [])];
  return [...new Map([...held, ...wanted].map((column) => [keyOf(column), column])).values()];
}

/** The caller must have kept out every delivery that does not fit. A feed can have its own column in the place of an optional one. */
export async function assertFits({ columns }: Listed, machine: string | undefined, table: Table): Promise<void> {
  const misfit = await misfitColumn(requiredColumns(columns), table);
  assert(machine !== undefined && misfit === null, 'a delivery must have a machine, and fit its template');
}

/** Returns a delivery with its time in microseconds of UTC, followed by `columns`. A column that the delivery lacks is empty. */
export function fitted(table: Table, columns: readonly HeldColumn[], { machine, check }: Labels = {}): BlockTable {
  const labels = { [MACHINE_COLUMN.title]: machine, [RESULT_COLUMN.title]: check?.result, [REASON_COLUMN.title]: check?.reason };
  const delivered = new Set(placed(table.columns).map(keyOf));
  const sources = columns.map((column) => (delivered.has(keyOf(column)) ? column.position : -1));
  const second = powerOfTen(table.columns[0]?.decimals ?? 0);
  const micros = powerOfTen(MICROSECONDS);
  return {
    rows: table.rows,
    columns: [
      TIME_COLUMN,
      ...columns.map((column, index) => table.columns[sources[index] ?? -1] ?? { ...column, decimals: 0, rounded: false }),
    ],
    async *blocks() {
      for await (const block of blocksOf(table)) {
        const times = (block[0] as BigInt64Array).map((cell) => floorDivide(cell * micros, second));
        const filler = ({ kind, position, title }: HeldColumn) =>
          position === MACHINE_COLUMN.position ? new Array<string>(times.length).fill(labels[title] ?? '') : emptyCells(kind, times.length);
        yield [times, ...columns.map((column, index) => block[sources[index] ?? -1] ?? filler(column))];
      }
    },
  };
}

export function emptyCells(kind: Column['kind'], rows: number): Cells {
  return kind === 'text' ? new Array<string>(rows).fill('') : new BigInt64Array(rows).fill(EMPTY);
}
