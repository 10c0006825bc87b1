/**
 * Merges a stored table with the table of new files (docs/spec/datasets.md, "Adding readings"). A first pass finds the range of each merged
 * column, and a second one writes the blocks. Only one block is in memory.
 * Invariant: each stored reading that is not replaced keeps its value and its time, unless the result has a loss that needs an answer.
 */
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { fittingDecimals } from '../import/columns/precision.ts';
import type { Loss } from '../import/plan.ts';
import type { TableDestination } from '../import/rows/filled-table.ts';
import { unitForPeople } from '../units/for-people.ts';
import { isSameUnit } from '../units/spelling.ts';
import { BLOCK_ROWS, COLUMNS_MAX, ROWS_MAX, SPREAD_MAX } from './constants.ts';
import { recordedUnit } from './conversion.ts';
import { extendEnds } from './converted.ts';
import type { BlockTable } from './cut-plan.ts';
import { type Cells, emptyCells, UNKNOWN_ZONE } from './exported.ts';
import { decimalText } from './facts.ts';
import { greater, lesser, powerOfTen } from './integers.ts';
import { type Cell, cellsAt, isTime, isValue, type MergedRows, mergeRows, NO_ROW, NO_TIME, rescale } from './merged-rows.ts';
import type { ColumnOutliers } from './outliers.ts';
import { blockCount, FRAMES_BYTES_MAX } from './payload.ts';
import { isFineRounding, precisionOf, timeStepOf } from './rounding.ts';
import { CELL_BYTES } from './size-limit.ts';
import { type Column, EMPTY, INTEGER_END } from './table.ts';

/** The least and the greatest integer of each column, or nothing for a column without any. */
export type ColumnEnds = (readonly bigint[])[];

export interface InputTable extends BlockTable {
  readonly outliers: readonly ColumnOutliers[];
  readonly ends?: ColumnEnds | undefined;
}

export interface MergeRules {
  /** Whether the added rows replace the stored ones of the same time, in the columns that the added table has. */
  readonly replaces: boolean;
  /** Set if the files have one row for each sensor and time. An empty cell is then no row of a file, so it replaces nothing. */
  readonly isSparse: boolean;
  /** The titles of the columns whose heading was renamed. Such a heading may have lost its unit. */
  readonly matched: readonly string[];
}

export interface Merged {
  readonly columns: readonly Column[];
  readonly rows: number;
  readonly outliers: ColumnOutliers[];
  readonly losses: readonly Loss[];
  /** The greatest number of times at which both tables have a reading in one column. */
  readonly collisions: number;
  /** The number of blocks that were passed to `keep`. */
  readonly keptBlocks: number;
}

/** The first blocks of the stored table, if the merge leaves them and the row after them as they are. */
export interface KeptBlocks {
  readonly blocks: number;
  /** Whether each later stored reading stays in its row too. */
  readonly keepsRest: boolean;
}

/** A column of one table, and what the passes find in those of its cells that the merged table keeps. */
interface Side {
  readonly table: InputTable;
  readonly position: number;
  readonly column: Column;
  readonly outliers: ColumnOutliers | undefined;
  hasValues: boolean;
  least: bigint;
  greatest: bigint;
  /** The cell nearest to 0 that rounding has changed. */
  roundedCell?: bigint;
}

interface Pair {
  readonly title: string;
  readonly stored?: Side | undefined;
  readonly added?: Side | undefined;
  collisions: number;
}

/**
 * Passes the merged blocks to `put`. The stored columns keep their positions. If the first blocks stay as they are, `keep` gets them instead.
 * @throws AppError `DATASET_COLUMNS_DIFFER`, `DATASET_ZONE_UNKNOWN`, `DATASET_TOO_LARGE`
 */
export async function mergeTables(
  stored: InputTable,
  added: InputTable,
  rules: MergeRules,
  put: TableDestination['put'],
  keep?: (kept: KeptBlocks, ends: ColumnEnds) => Promise<void>,
): Promise<Merged> {
  const pairs = pairColumns(stored, added);
  const [storedTime, addedTime] = [stored, added].map(({ columns }) => columns.find(isTime));
  // Rounded times can only be recognised after the same rounding.
  const decimals = Math.max(storedTime?.decimals ?? 0, storedTime?.rounded ? 0 : (addedTime?.decimals ?? 0));
  const dropsSurplus = rules.replaces && !rules.isSparse && pairs.every((pair) => pair.added !== undefined);
  const mayKeep = keep !== undefined && pairs.length === stored.columns.length && decimals === (storedTime?.decimals ?? 0);
  const kept = mayKeep ? await findKeptBlocks(stored, added, rules) : { blocks: 0, keepsRest: false };
  const keptRows = kept.blocks * BLOCK_ROWS;
  const rowRules = { decimals, dropsSurplus, firstRows: [keptRows, 0] } as const;
  const ends: ColumnEnds = [];
  for (const pair of kept.blocks > 0 ? pairs : []) ends.push(await addKeptBlocks(pair.stored as Side, kept));
  let gap = 0n;
  let lastTime: bigint | undefined;
  for await (const block of mergeRows(stored, added, { ...rowRules, pairs: 'timed' })) {
    for (const pair of pairs) pair.collisions += await visitCells(pair, block, rules, addToRange);
    for (const time of block.times) {
      if (time < NO_TIME) gap = greater(gap, time - (lastTime ?? time));
      lastTime = time;
    }
  }
  const collisions = Math.max(...pairs.map((pair) => pair.collisions));
  const columns = pairs.map((pair) => (isTimePair(pair) ? timeColumn(pair, decimals, gap) : valueColumn(pair, rules)));
  if (kept.blocks > 0) {
    if (!pairs.every((pair, position) => keepsFormat(pair.stored, columns[position] as Column)))
      return mergeTables(stored, added, rules, put);
    await keep?.(kept, ends);
  }

  const outliers = pairs.map((pair, position): ColumnOutliers => {
    const found = [pair.stored?.outliers, pair.added?.outliers].filter((each) => each !== undefined);
    // A correction can fill the cell of an outlier.
    const isExact = !rules.replaces && found.every((each) => each.isExact);
    const { firstRow = ROWS_MAX, lastRow = 0 } = pair.stored?.outliers ?? {};
    const inKeptRows = firstRow < keptRows ? { firstRow, lastRow: Math.min(lastRow, keptRows - 1) } : { firstRow: ROWS_MAX, lastRow: 0 };
    return { position, cells: found.reduce((sum, { cells }) => sum + cells, 0), isExact, ...inKeptRows };
  });
  let rows = keptRows;
  for await (const block of mergeRows(stored, added, { ...rowRules, pairs: rules.replaces || collisions === 0 ? 'timed' : 'none' })) {
    const cells: Cells[] = [];
    for (const [position, pair] of pairs.entries()) {
      cells.push(await mergeCells(pair, columns[position] as Column, block, rules));
      extendOutliers(outliers[position] as ColumnOutliers, pair, block, rows);
    }
    rows += block.stored.length;
    if (rows > ROWS_MAX || CELL_BYTES * rows * columns.length > FRAMES_BYTES_MAX || columns.length > COLUMNS_MAX) throw tooLarge();
    put(cells);
  }
  const losses = pairs.map((pair, position) => lossOf(pair, columns[position] as Column));
  const marked = columns.map((column, position) => (losses[position] ? { ...column, rounded: true } : column));
  const found = outliers.filter(({ firstRow }) => firstRow < rows);
  return { columns: marked, rows, outliers: found, losses: losses.filter((loss) => loss !== null), collisions, keptBlocks: kept.blocks };
}

/** Finds the last stored block that begins before the first added row. The blocks before it stay as they are. */
async function findKeptBlocks(stored: InputTable, added: InputTable, { replaces }: MergeRules): Promise<KeptBlocks> {
  const lastBlock = blockCount(stored.rows) - 1;
  const [position, addedPosition] = [stored.columns.findIndex(isTime), added.columns.findIndex(isTime)];
  if (position < 0) return { blocks: lastBlock, keepsRest: true };
  const places = (stored.columns[position] as Column).decimals - (added.columns[addedPosition] as Column).decimals;
  const firstAdded = rescale((await added.integerBlock(addedPosition, 0))[0] as bigint, places);
  const isBefore = (time: bigint | undefined, end: bigint) => time !== undefined && time !== EMPTY && time < end;
  for (let block = lastBlock; block > 0; block--) {
    const times = await stored.integerBlock(position, block);
    // Exports of adjacent periods often share one time. Only a correction can replace the readings of that time.
    const keepsRest = block === lastBlock && isBefore(times.at(-1), replaces ? firstAdded : firstAdded + 1n);
    if (isBefore(times[0], firstAdded)) return { blocks: block, keepsRest };
  }
  return { blocks: 0, keepsRest: false };
}

/** Adds the kept blocks to a stored column's range, and returns their ends. If all readings stay, the table's known ends stand for them. */
async function addKeptBlocks(side: Side, { blocks, keepsRest }: KeptBlocks): Promise<readonly bigint[]> {
  const { table, position, column } = side;
  const known = keepsRest ? table.ends?.[position] : undefined;
  let ends = known ?? [];
  for (let block = 0; block < blocks; block++) {
    if (column.kind === 'text') side.hasValues ||= (await table.textBlock(position, block)).some(isValue);
    else if (known === undefined) ends = extendEnds(ends, await table.integerBlock(position, block));
  }
  for (const end of ends) addToRange(side, end);
  return ends;
}

function keepsFormat(side: Side | undefined, { kind, decimals }: Column): side is Side {
  return side?.column.kind === kind && side.column.decimals === decimals;
}

const isTimePair = ({ stored }: Pair) => stored?.column.kind === 'time';

function sidesOf(table: InputTable): Side[] {
  return table.columns.map((column, position) => {
    const outliers = table.outliers.find((found) => found.position === position);
    return { table, position, column, outliers, hasValues: false, least: INTEGER_END, greatest: -INTEGER_END };
  });
}

/** Pairs the time columns, and the other columns by title. Columns with equal titles are paired in their order. */
function pairColumns(stored: InputTable, added: InputTable): Pair[] {
  const keyOf = ({ column }: Side) => (column.kind === 'time' ? null : column.title);
  const [storedSides, addedSides] = [sidesOf(stored), sidesOf(added)];
  const [before, after] = [Map.groupBy(storedSides, keyOf), Map.groupBy(addedSides, keyOf)];
  if (before.has(null) !== after.has(null)) throw columnsDiffer(say`Either the dataset or the new file has no times.`);
  for (const title of [...before.keys(), ...after.keys()]) {
    const counts = [before, after].map((sides) => sides.get(title)?.length ?? 0);
    // Only the times can place the readings of a column that one table lacks. Of equal titles, nothing shows which one is missing.
    if (counts[0] !== counts[1] && (!before.has(null) || !counts.includes(0)))
      throw columnsDiffer(say`The dataset and the new file differ in the column "${title ?? ''}".`);
  }
  const pairOf = (side: Side) => ({ title: side.column.title, collisions: 0 });
  return [
    ...storedSides.map((side) => ({ ...pairOf(side), stored: side, added: after.get(keyOf(side))?.shift() })),
    ...addedSides.filter((side) => !before.has(keyOf(side))).map((side) => ({ ...pairOf(side), added: side })),
  ];
}

/** Visits the values that one column keeps in a block, in each row the stored one last. Returns in how many rows both tables have one. */
async function visitCells(pair: Pair, block: MergedRows, rules: MergeRules, visit: (side: Side, cell: Cell, row: number) => void) {
  const storedCells = pair.stored ? await cellsAt(pair.stored.table, pair.stored.position, block.stored) : [];
  const addedCells = pair.added ? await cellsAt(pair.added.table, pair.added.position, block.added) : [];
  const replaces = rules.replaces && pair.added !== undefined && !isTimePair(pair);
  let collisions = 0;
  for (let row = 0; row < block.stored.length; row++) {
    const storedCell = storedCells[row];
    const addedCell = addedCells[row];
    const isAdded = isValue(addedCell);
    if (isAdded) visit(pair.added as Side, addedCell, row);
    if (!isValue(storedCell)) continue;
    if (isAdded) collisions++;
    const isReplaced = replaces && (rules.isSparse ? isAdded : block.added[row] !== NO_ROW);
    if (!isReplaced) visit(pair.stored as Side, storedCell, row);
  }
  return isTimePair(pair) ? 0 : collisions;
}

function addToRange(side: Side, cell: Cell): void {
  side.hasValues = true;
  if (typeof cell === 'string') return;
  if (cell < side.least) side.least = cell;
  if (cell > side.greatest) side.greatest = cell;
}

/** Returns the sides that give the merged column a value. An empty column has no say in the kind, the unit or the decimal places. */
function filledSides({ stored, added }: Pair): Side[] {
  const sides = [stored, added].filter((side): side is Side => side?.hasValues === true);
  if (new Set(sides.map(({ column }) => column.zone === UNKNOWN_ZONE)).size < 2) return sides;
  const isStoredUnknown = stored?.column.zone === UNKNOWN_ZONE;
  throw new AppError('DATASET_ZONE_UNKNOWN', {
    what: isStoredUnknown
      ? "The new file's times have a time zone, but the zone of the dataset is unknown."
      : "The dataset's times have a time zone, but the new file does not name its zone.",
    consequence: 'Nothing was imported.',
    remedy: isStoredUnknown
      ? "Give the zone of the dataset's times. On the command line, add --zone, without --dry-run."
      : "Give the zone of the file's times. On the command line, add --zone.",
  });
}

/** `gap` is the longest step between two times, with `needed` decimal places. */
function timeColumn(pair: Pair, needed: number, gap: bigint): Column {
  const rounded = filledSides(pair).some(({ column }) => column.rounded);
  for (let decimals = needed; decimals >= 0; decimals--) {
    // Rounding both ends can lengthen a step by one.
    const step = decimals === needed ? gap : gap / powerOfTen(needed - decimals) + 1n;
    if (step <= SPREAD_MAX) return { ...(pair.stored as Side).column, decimals, rounded };
  }
  throw tooLarge();
}

function valueColumn(pair: Pair, { matched }: MergeRules): Column {
  const { title } = pair;
  const sides = filledSides(pair);
  const [first, last = first] = sides.map(({ column }) => column);
  if (first === undefined || last === undefined) return { kind: 'text', title, unit: '', decimals: 0, rounded: false };
  if (first.kind !== last.kind) throw otherKind(title, first.kind);
  if (first.kind === 'text') return first;
  // A column may gain its unit, because the comparison of the versions then asks for the owner's consent.
  const isFitting = first.unit === '' || (last.unit === '' ? matched.includes(title) : isSameUnit(first.unit, last.unit));
  if (!isFitting) throw otherUnit(title, first.unit, last.unit);

  const needed = Math.max(first.decimals, last.decimals);
  const ends = sides.flatMap(({ column, least, greatest }) => [least, greatest].map((cell) => rescale(cell, needed - column.decimals)));
  const [least, greatest] = [ends.reduce(lesser), ends.reduce(greater)];
  const decimals = fittingDecimals({ digits: least, exponent: -needed }, { digits: greatest, exponent: -needed }, needed);
  if (decimals === null) throw tooLarge();
  const [low, high] = [rescale(least, decimals - needed), rescale(greatest, decimals - needed)];
  const unit = recordedUnit({ unit: first.unit || last.unit, decimals }, low, high);
  return { ...first, unit, decimals, rounded: first.rounded || last.rounded };
}

async function mergeCells(pair: Pair, column: Column, block: MergedRows, rules: MergeRules): Promise<Cells> {
  const { stored } = pair;
  if (keepsFormat(stored, column) && block.added.every((row) => row === NO_ROW))
    return cellsAt(stored.table, stored.position, block.stored);
  const cells = emptyCells(column.kind, block.stored.length);
  await visitCells(pair, block, rules, (side, cell, row) => {
    const places = column.decimals - side.column.decimals;
    cells[row] = typeof cell === 'string' ? cell : rescale(cell, places);
    if (typeof cell === 'string' || places >= 0 || cell % powerOfTen(-places) === 0n) return;
    if (side.roundedCell === undefined || cell ** 2n < side.roundedCell ** 2n) side.roundedCell = cell;
  });
  return cells;
}

/** Extends `known`, the outliers of a merged column, to those of a block that begins at the row `offset`. */
function extendOutliers(known: ColumnOutliers, pair: Pair, block: MergedRows, offset: number): void {
  for (const name of ['stored', 'added'] as const) {
    const found = pair[name]?.outliers;
    if (found === undefined) continue;
    for (const [at, row] of block[name].entries()) {
      if (row < found.firstRow || row > found.lastRow) continue;
      known.firstRow = Math.min(known.firstRow, offset + at);
      known.lastRow = Math.max(known.lastRow, offset + at);
    }
  }
}

/** Says how the merged column rounds. A topic about stored readings names the decimal places, so that each further rounding asks again. */
function lossOf({ title, stored, added }: Pair, { kind, decimals }: Column): Loss | null {
  const side = [stored, added].find((each) => each?.roundedCell !== undefined);
  if (side?.roundedCell === undefined) return null;
  const before = { decimal: decimalText(side.roundedCell, side.column.decimals) };
  const after = { decimal: decimalText(rescale(side.roundedCell, decimals - side.column.decimals), decimals) };
  const which = side === stored ? say`those that the dataset has already` : say`those of the new file`;
  const about =
    kind === 'time'
      ? say`The times in "${title}" lie too far apart for their precision, so ${which} are rounded to the nearest ${timeStepOf(decimals)}.`
      : say`The values in "${title}" span too wide a range, so ${which} are rounded to ${precisionOf(decimals)}: ${before} becomes ${after}.`;
  const needsAnswer = side === stored || kind === 'time' || !isFineRounding(decimals, [Number(before.decimal)]);
  return { topic: [side === stored ? 'rounded-stored' : 'rounded-added', title, String(decimals)], needsAnswer, ...about };
}

const matchColumn = say`If a column was only renamed, match it with the dataset's column. On the command line, add --match NEW=OLD.`;

export function columnsDiffer(what: Sentence, remedy = matchColumn, data = {}): AppError {
  return new AppError('DATASET_COLUMNS_DIFFER', { what, consequence: 'Nothing was imported.', remedy }, { data });
}

function otherKind(title: string, kind: Column['kind']): AppError {
  const what = say`The column "${title}" holds numbers in either the dataset or the new file, and text in the other.`;
  const remedy = say`Read the column as the dataset does. On the command line, add --kind. To change its kind, replace the readings.`;
  return columnsDiffer(what, remedy, { title, kind });
}

export function otherUnit(title: string, stored: string, added: string): AppError {
  const inFile = added === '' ? say`no unit` : unitForPeople(added);
  const what = say`The column "${title}" has the unit ${unitForPeople(stored)} in the dataset, but the new file gives ${inFile}.`;
  const remedy = say`If the numbers are in the dataset's unit, choose it. On the command line, add --unit. Otherwise import a new dataset.`;
  return columnsDiffer(what, remedy);
}

function tooLarge(): AppError {
  return new AppError('DATASET_TOO_LARGE', {
    what: 'Together with the new file, the dataset would exceed the limits of a table for its rows, columns, numbers or times.',
    consequence: 'Nothing was imported.',
    remedy: 'Import the file as a new dataset.',
  });
}
