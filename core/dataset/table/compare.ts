/**
 * Measures the overlap of two tables. Cells are matched by time, or by row number if a table has no times. For large tables, both use
 * the same sample of times.
 */
import { decimalText } from './facts.ts';
import { powerOfTen } from './integers.ts';
import { EMPTY, type Table } from './table.ts';

/** Two columns that agree. */
export interface CommonColumn {
  readonly titles: readonly [string, string];
  /** The number of rows where both columns have a value, and the number where the values are equal. */
  readonly compared: number;
  readonly equal: number;
}

export interface Comparison {
  /** The row counts of the two samples, and the number of rows with matching times. */
  readonly rows: readonly [number, number];
  readonly common: number;
  /** Pairs of columns that agree in at least half of the rows, the closest first. */
  readonly columns: readonly CommonColumn[];
}

const SAMPLE_ROWS = 50_000;
/** Columns that differ in most of these rows are not compared further. */
const FIRST_ROWS = 200;
const COLUMNS_TOLD = 20;
const TIME_DECIMALS = 9;
const MIXER = 0x9e3779b97f4a7c15n;

interface Sample {
  /** Maps a time or row number to its index in `cells`. */
  readonly places: ReadonlyMap<bigint, number>;
  /** By column; null for an empty cell. */
  readonly cells: readonly (readonly (string | null)[])[];
  readonly titles: readonly string[];
}

export async function compareTables(first: Table, second: Table): Promise<Comparison> {
  const step = BigInt(Math.ceil(Math.max(first.rows, second.rows) / SAMPLE_ROWS));
  // If either table has no times, rows are matched by number.
  const byTime = [first, second].every(({ columns }) => columns.some(({ kind }) => kind === 'time'));
  const [one, other] = [await sampleOf(first, step, byTime), await sampleOf(second, step, byTime)];
  const pairs = [...one.places].flatMap(([place, row]) => {
    const match = other.places.get(place);
    return match === undefined ? [] : [[row, match] as const];
  });
  const columns: CommonColumn[] = [];
  for (const [left, cells] of one.cells.entries()) {
    for (const [right, others] of other.cells.entries()) {
      if (!agree(count(cells, others, pairs.slice(0, FIRST_ROWS)))) continue;
      const counted = count(cells, others, pairs);
      if (agree(counted)) columns.push({ titles: [one.titles[left] as string, other.titles[right] as string], ...counted });
    }
  }
  return {
    rows: [one.places.size, other.places.size],
    common: pairs.length,
    columns: columns.sort((left, right) => right.equal / right.compared - left.equal / left.compared).slice(0, COLUMNS_TOLD),
  };
}

function agree({ compared, equal }: Pick<CommonColumn, 'compared' | 'equal'>): boolean {
  return compared > 0 && 2 * equal >= compared;
}

function count(
  cells: readonly (string | null)[],
  others: readonly (string | null)[],
  pairs: readonly (readonly [number, number])[],
): Pick<CommonColumn, 'compared' | 'equal'> {
  let [compared, equal] = [0, 0];
  for (const [row, match] of pairs) {
    const [cell, same] = [cells[row], others[match]];
    if (cell === null || same === null) continue;
    compared++;
    if (cell === same) equal++;
  }
  return { compared, equal };
}

async function sampleOf(table: Table, step: bigint, byTime: boolean): Promise<Sample> {
  const isSampled = (place: bigint) => BigInt.asUintN(64, place * MIXER) % step === 0n;
  const places = new Map<bigint, number>();
  /** Rows of the table that are in the sample. */
  const rows: number[] = [];
  const take = (place: bigint, row: number): void => {
    if (!isSampled(place) || places.has(place)) return;
    places.set(place, rows.length);
    rows.push(row);
  };
  const time = table.columns.findIndex(({ kind }) => kind === 'time');
  if (byTime) {
    const factor = powerOfTen(TIME_DECIMALS - (table.columns[time]?.decimals ?? 0));
    let row = 0;
    for await (const block of table.integers(time)) {
      for (const value of block) {
        if (value !== EMPTY) take(value * factor, row);
        row++;
      }
    }
  } else for (let row = 0; row < table.rows; row++) take(BigInt(row), row);
  const compared = table.columns.flatMap((column, position) => (column.kind === 'time' ? [] : [{ ...column, position }]));
  const cells: (string | null)[][] = [];
  for (const { kind, decimals, position } of compared) {
    const texts =
      kind === 'text'
        ? await pick(table.texts(position), rows, (text) => (text === '' ? null : text))
        : await pick(table.integers(position), rows, (value) => (value === EMPTY ? null : plain(decimalText(value, decimals))));
    cells.push(texts);
  }
  return { places, cells, titles: compared.map(({ title }) => title) };
}

/** Returns the cells of the given rows, which must be in ascending order. */
async function pick<Cell>(
  blocks: AsyncIterable<ArrayLike<Cell>>,
  rows: readonly number[],
  told: (cell: Cell) => string | null,
): Promise<(string | null)[]> {
  const picked: (string | null)[] = [];
  let first = 0;
  for await (const block of blocks) {
    for (let row = rows[picked.length]; row !== undefined && row < first + block.length; row = rows[picked.length])
      picked.push(told(block[row - first] as Cell));
    first += block.length;
  }
  return picked;
}

/** `1.50` and `1.5` are the same reading. */
function plain(decimal: string): string {
  return decimal.includes('.') ? decimal.replace(/\.?0+$/, '') : decimal;
}
