/**
 * Measures the overlap of two tables. Rows are matched by time, or by row number if either table has no times.
 * For large tables, only a sample of the rows is compared.
 * The time of a row decides whether the row is sampled, so both tables are sampled at the same times.
 */
import { decimalText } from './facts.ts';
import { powerOfTen } from './integers.ts';
import { EMPTY, type Table } from './table.ts';

/** A pair of columns, one from each table, with mostly equal values. */
export interface CommonColumn {
  readonly titles: readonly [string, string];
  /** `compared` counts the rows in which both columns have a value. `equal` counts the rows in which the two values are equal. */
  readonly compared: number;
  readonly equal: number;
}

export interface Comparison {
  /** `rows` has the number of rows in each of the two samples. `common` is the number of rows that have a match in the other sample. */
  readonly rows: readonly [number, number];
  readonly common: number;
  /** Pairs of columns that have equal values in at least half of the compared rows. The most similar pair comes first. */
  readonly columns: readonly CommonColumn[];
}

const SAMPLE_ROWS = 50_000;
/** The number of rows in a quick first comparison. If two columns differ in most of these rows, the remaining rows are skipped. */
const FIRST_ROWS = 200;
const COLUMNS_REPORTED = 20;
const TIME_DECIMALS = 9;
const MIXER = 0x9e3779b97f4a7c15n;

interface Sample {
  /** Maps a row's time or number to the row's index within each column of `cells`. */
  readonly indexByKey: ReadonlyMap<bigint, number>;
  /** The sampled cells of each column. An empty cell is null. */
  readonly cells: readonly (readonly (string | null)[])[];
  readonly titles: readonly string[];
}

export async function compareTables(first: Table, second: Table): Promise<Comparison> {
  const step = BigInt(Math.ceil(Math.max(first.rows, second.rows) / SAMPLE_ROWS));
  // If either table has no times, rows are matched by number.
  const byTime = [first, second].every(({ columns }) => columns.some(({ kind }) => kind === 'time'));
  const one = await sampleOf(first, step, byTime);
  const other = await sampleOf(second, step, byTime);
  const pairs = [...one.indexByKey].flatMap(([key, row]) => {
    const match = other.indexByKey.get(key);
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
    rows: [one.indexByKey.size, other.indexByKey.size],
    common: pairs.length,
    columns: columns.sort((left, right) => right.equal / right.compared - left.equal / left.compared).slice(0, COLUMNS_REPORTED),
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
  let compared = 0;
  let equal = 0;
  for (const [row, match] of pairs) {
    const cell = cells[row];
    const same = others[match];
    if (cell === null || same === null) continue;
    compared++;
    if (cell === same) equal++;
  }
  return { compared, equal };
}

async function sampleOf(table: Table, step: bigint, byTime: boolean): Promise<Sample> {
  // Multiplying by `MIXER` scrambles the key, like a cheap hash.
  // Use the high bits of the product. Keys are times in nanoseconds, so for whole seconds the lowest bits are always zero.
  const isSampled = (key: bigint) => (BigInt.asUintN(64, key * MIXER) >> 32n) % step === 0n;
  const indexByKey = new Map<bigint, number>();
  /** Rows of the table that are in the sample. */
  const rows: number[] = [];
  const take = (key: bigint, row: number): void => {
    if (!isSampled(key) || indexByKey.has(key)) return;
    indexByKey.set(key, rows.length);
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
  } else {
    // Count the rows by reading a column, because the work can be cancelled only between two blocks.
    let row = 0;
    for await (const block of table.columns[0]?.kind === 'text' ? table.texts(0) : table.integers(0))
      for (const end = row + block.length; row < end; row++) take(BigInt(row), row);
  }
  const compared = table.columns.flatMap((column, position) => (column.kind === 'time' ? [] : [{ ...column, position }]));
  const cells: (string | null)[][] = [];
  for (const { kind, decimals, position } of compared) {
    const texts =
      kind === 'text'
        ? await pick(table.texts(position), rows, (text) => (text === '' ? null : text))
        : await pick(table.integers(position), rows, (value) => (value === EMPTY ? null : plain(decimalText(value, decimals))));
    cells.push(texts);
  }
  return { indexByKey, cells, titles: compared.map(({ title }) => title) };
}

/** Returns the cells of the given rows, which must be in ascending order. */
async function pick<Cell>(
  blocks: AsyncIterable<ArrayLike<Cell>>,
  rows: readonly number[],
  format: (cell: Cell) => string | null,
): Promise<(string | null)[]> {
  const picked: (string | null)[] = [];
  let first = 0;
  for await (const block of blocks) {
    for (let row = rows[picked.length]; row !== undefined && row < first + block.length; row = rows[picked.length])
      picked.push(format(block[row - first] as Cell));
    first += block.length;
  }
  return picked;
}

/** Removes trailing zeros, so that `1.50` equals `1.5`. */
function plain(decimal: string): string {
  return decimal.includes('.') ? decimal.replace(/\.?0+$/, '') : decimal;
}
