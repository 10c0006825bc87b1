/**
 * Computes the preview of a table, which a buyer sees before paying (docs/spec/trade.md). The preview has coarse statistics for each
 * *run* of consecutive rows, and optionally some sample rows. The buyer recomputes it from the delivered data, and so does the judge, a
 * service that decides unconfirmed sales. Both must get the same bytes as the owner, or an honest owner loses the deposit that guarantees
 * the offer. So never change what this file computes. A different preview needs a new version.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { prf } from '../field.ts';
import { ceilDivide, floorDivide, greater, lesser } from './integers.ts';
import {
  GRID_STEPS,
  PREVIEW_BYTES_MAX,
  PREVIEW_VERSION,
  type Preview,
  type PreviewLevel,
  previewLevels,
  RUNS_MAX,
  SAMPLE_MAX,
} from './preview-shape.ts';
import { type Column, EMPTY, INTEGER_END, type Table } from './table.ts';

/** A run has at least this many rows, and shows its figures only if it has this many values. */
export const RUN_VALUES_MIN = 20;
/** The sample has at most one row for this many rows of the table. */
const ROWS_PER_SAMPLE_ROW = 20;
const TEXT_BYTES_MAX = 100;

type ColumnPreview = Preview['shown'][number];

/** The rows that a preview looks at. */
interface Layout {
  /** The first row of each run. */
  readonly starts: readonly number[];
  readonly sample: readonly number[];
}

/** Returns the preview as canonical JSON. Reads one block of one column at a time. */
export async function previewOf(table: Table, seed: Uint8Array, level: PreviewLevel, signal?: AbortSignal): Promise<string> {
  const layout = layoutOf(table.rows, level);
  const preview: Preview = {
    version: PREVIEW_VERSION,
    level,
    salt: String(prf(seed, 'vouchsafe:preview:1', Uint8Array.of(previewLevels.indexOf(level) + 1))),
    rows: table.rows,
    width: table.columns.length,
    time: await timeOf(table, layout),
    columns: [],
    shown: [],
  };
  let bytesLeft = PREVIEW_BYTES_MAX - bytesOf(preview);
  const append = <Item>(list: Item[], item: Item): boolean => {
    const bytes = bytesOf(item) + (list.length === 0 ? 0 : ','.length);
    if (bytes > bytesLeft) return false;
    bytesLeft -= bytes;
    list.push(item);
    return true;
  };
  for (const { title, kind, unit, decimals } of table.columns)
    if (!append(preview.columns, { title: cutText(title), kind, unit: cutText(unit), decimals })) break;
  for (const position of preview.columns.keys()) {
    signal?.throwIfAborted();
    if (!append(preview.shown, await previewColumn(table, position, layout))) break;
  }
  return canonicalize(preview) as string;
}

export function previewHash(text: string): Hex {
  return toHex(sha256(utf8(text)));
}

function bytesOf(value: unknown): number {
  return utf8(canonicalize(value) as string).length;
}

function layoutOf(rows: number, level: PreviewLevel): Layout {
  const runs = Math.min(RUNS_MAX, Math.floor(rows / RUN_VALUES_MIN));
  const sampled = level === 'rows' ? Math.min(SAMPLE_MAX, Math.floor(rows / ROWS_PER_SAMPLE_ROW)) : 0;
  return {
    starts: Array.from({ length: runs }, (_, run) => Math.floor((run * rows) / runs)),
    sample: Array.from({ length: sampled }, (_, row) => Math.floor((rows - sampled) / 2) + row),
  };
}

async function timeOf(table: Table, { starts }: Layout): Promise<Preview['time']> {
  const position = table.columns.findIndex(({ kind }) => kind === 'time');
  const column = table.columns[position];
  if (column === undefined) return null;
  const times: (string | null)[] = [];
  let first = EMPTY;
  let last = EMPTY;
  let offset = 0;
  for await (const block of table.integers(position)) {
    if (first === EMPTY) first = block.find((time) => time !== EMPTY) ?? EMPTY;
    last = block.findLast((time) => time !== EMPTY) ?? last;
    times.push(...cellsAt(starts, block, offset).map(integerText));
    offset += block.length;
  }
  return { decimals: column.decimals, first: integerText(first), last: integerText(last), starts: times };
}

async function previewColumn(table: Table, position: number, { starts, sample: rows }: Layout): Promise<ColumnPreview> {
  const { kind } = table.columns[position] as Column;
  if (kind === 'text') return { runs: [], sample: (await sampleOf(table.texts(position), rows)).map((text) => cutText(text) || null) };
  const sample = (await sampleOf(table.integers(position), rows)).map(integerText);
  return { runs: kind === 'number' ? onGrid(await totalsOf(table.integers(position), starts)) : [], sample };
}

/** Returns the cells of `rows`, which ascend. */
async function sampleOf<Cell>(blocks: AsyncIterable<ArrayLike<Cell>>, rows: readonly number[]): Promise<Cell[]> {
  const cells: Cell[] = [];
  if (rows.length === 0) return cells;
  let offset = 0;
  for await (const block of blocks) {
    cells.push(...cellsAt(rows, block, offset));
    if (cells.length === rows.length) break;
    offset += block.length;
  }
  return cells;
}

/** Returns the cells of those `rows` that lie in a block. `offset` is the block's first row. */
function cellsAt<Cell>(rows: readonly number[], block: ArrayLike<Cell>, offset: number): Cell[] {
  return rows.filter((row) => row >= offset && row < offset + block.length).map((row) => block[row - offset] as Cell);
}

interface Totals {
  count: number;
  least: bigint;
  greatest: bigint;
  sum: bigint;
}

async function totalsOf(blocks: AsyncIterable<BigInt64Array>, starts: readonly number[]): Promise<Totals[]> {
  const runs = starts.map(() => ({ count: 0, least: INTEGER_END - 1n, greatest: EMPTY, sum: 0n }));
  let offset = 0;
  for await (const block of blocks) {
    const within = (row: number) => Math.max(0, row - offset);
    for (const [run, totals] of runs.entries())
      addTo(totals, block.subarray(within(starts[run] as number), within(starts[run + 1] ?? offset + block.length)));
    offset += block.length;
  }
  return runs;
}

function addTo(totals: Totals, cells: BigInt64Array): void {
  for (let row = 0; row < cells.length; row++) {
    const value = cells[row] as bigint;
    if (value === EMPTY) continue;
    totals.count++;
    totals.sum += value;
    if (value < totals.least) totals.least = value;
    if (value > totals.greatest) totals.greatest = value;
  }
}

function onGrid(runs: readonly Totals[]): ColumnPreview['runs'] {
  const range = runs.map(({ greatest }) => greatest).reduce(greater, EMPTY) - runs.map(({ least }) => least).reduce(lesser, INTEGER_END);
  let grid = 1n;
  while (grid * GRID_STEPS < range) grid *= 10n;
  return runs.map(({ count, least, greatest, sum }) => {
    if (count < RUN_VALUES_MIN) return [count, null, null, null];
    const down = floorDivide(least, grid);
    const mean = floorDivide(sum, BigInt(count) * grid);
    const up = ceilDivide(greatest, grid);
    return [count, String(down * grid), String(mean * grid), String(up * grid)];
  });
}

function integerText(cell: bigint): string | null {
  return cell === EMPTY ? null : String(cell);
}

export function cutText(text: string): string {
  let cut = '';
  let bytes = 0;
  for (const character of text) {
    bytes += utf8(character).length;
    if (bytes > TEXT_BYTES_MAX) break;
    cut += character;
  }
  return cut;
}
