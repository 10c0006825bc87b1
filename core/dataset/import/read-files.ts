/**
 * Inspects the files of one import, and describes them as a single table (a `Reading`).
 * A file may hold several tables, below each other or side by side, and several files may continue or overlap each other.
 * This file detects those cases, and rearranges the rows for `readTable`.
 */

import { isAppError } from '../../base/app-error.ts';
import { classOf } from './columns/cell-class.ts';
import { corrected } from './corrections.ts';
import { ALIGNED, ownText, type RowSink } from './formats/records.ts';
import { isTyped, layoutOf } from './layout/layout.ts';
import { sideBySideRows, sidesOf, timesDiffer } from './layout/side-by-side.ts';
import { type FoundTable, TableFinder } from './layout/table-finder.ts';
import { chosenTables, tablesIn } from './layout/tables.ts';
import type { ImportOptions } from './options.ts';
import type { NamedSource, Plan, Row, RowSource } from './plan.ts';
import { readTable } from './reading.ts';
import type { Reading } from './recipe.ts';
import { countTableRows } from './rows/filled-table.ts';
import { type JoinedSource, joinedNames, joinedRows, ownPlan, withFileNameInErrors } from './rows/joined-rows.ts';
import { withOverlaps } from './rows/overlaps.ts';
import { planOf } from './rows/rows.ts';
import type { WithScratch } from './rows/scratch.ts';
import { withNameDates } from './time/name-dates.ts';

const IDLE_LINES_MAX = 50;

type Files = readonly [NamedSource, ...NamedSource[]];

const withSides = (reading: Reading): Reading => ({ ...reading, recipe: { ...reading.recipe, hasSides: true } });

/** Reads the files as one table. Passes on the errors of `readTable`, `chosenTables` and `joinedRows`. */
export async function readFiles(files: Files, options: ImportOptions, withScratch: WithScratch): Promise<Reading> {
  try {
    return await readAsOne(files, options, withScratch);
  } catch (error) {
    // Added columns are searched only after a row was too wide, which saves all other files a pass.
    if (!isAppError(error, 'DATASET_CSV_MALFORMED')) throw error;
    const widened = await Array.fromAsync(files, async ({ name, source }) => {
      const widen = () => withAddedColumns(source, options);
      return { name, source: await (files.length === 1 ? widen() : withFileNameInErrors(name, widen)) };
    });
    if (widened.every(({ source }) => source.width === undefined)) throw error;
    return readAsOne(widened as [NamedSource], options, withScratch);
  }
}

async function readAsOne(given: Files, chosen: ImportOptions, withScratch: WithScratch): Promise<Reading> {
  const scaled: NamedSource[] = [];
  for (const { name, source } of given) scaled.push({ name, source: await withFileNameInErrors(name, () => corrected(source, chosen)) });
  // With a sampling interval, the table has been chosen already, and its last column holds the time.
  const { table: _table, ...sampled } = chosen;
  const options = chosen.interval === undefined ? chosen : { ...sampled, time: scaled[0]?.source.header?.names.slice(-1) ?? [] };
  const files = withNameDates(scaled, options) as typeof given;
  if (files.length === 1 && !options.isEachFileSensor) {
    const reading = await withJoinedCounts(await readFile(files[0].source, options, withScratch), withScratch);
    return withSideBySideTables(reading, options, withScratch);
  }
  const parts: NamedSource[] = [];
  // Plan each file inside this loop, so that the work can be cancelled between two files.
  const plans: Plan[] = [];
  for (const { name, source } of files) {
    const part = { name, source: await withFileNameInErrors(name, () => chosenTables(source, options)) };
    parts.push(part);
    plans.push(ownPlan(part, options));
  }
  // Drop the start time, because joined rows already have absolute times.
  const { start: _, ...others } = options;
  const arranged = await arrangeSideBySideFiles(parts, options);
  const joined = joinedRows(arranged, options, arranged === parts ? plans : undefined);
  // Leave out the options `kinds` and `units` at first. They may name sensors that exist only after overlapping files have been separated.
  const { kinds, units, ...general } = others;
  const reading = await readTable(joined, general, withScratch);
  // If the dates change their order, the recipe's source has them all in the order of its plan.
  const { source, plan } = reading.recipe;
  if (source !== joined && plan.time !== null) others.dateOrder = plan.time.order;
  const merged = await withOverlaps(source as JoinedSource, reading.recipe, options);
  if (merged === null && joined.mismatch !== null) throw joined.mismatch;
  const header = joined.mismatch === null && !joined.sharesTime ? reading.header : headerOf(given, options);
  const isComplete = merged === null && kinds === undefined && units === undefined;
  const read = isComplete ? reading : await readTable(merged ?? source, others, withScratch);
  const complete = { ...(await withJoinedCounts(read, withScratch)), header };
  return arranged === parts ? complete : withSides(complete);
}

/** Joined tables are read with one row for each value. This reports the rows and the repeated times of the joined table instead. */
async function withJoinedCounts(reading: Reading, withScratch: WithScratch): Promise<Reading> {
  const { recipe, time, series } = reading;
  if (!recipe.source.isUnfolded || time === null) return reading;
  const { count, repeated } = recipe.times;
  const duplicates = series.reduce((most, each) => Math.max(most, each.duplicates), 0);
  const rows = duplicates === 0 && count === reading.rows ? count - repeated : await countTableRows(reading, withScratch);
  return { ...reading, rows, time: { ...time, duplicates } };
}

export function headerOf(files: readonly NamedSource[], options: ImportOptions): readonly string[] {
  return joinedNames(withNameDates(files, options).map(({ source }) => planOf(source, options).layout.names));
}

/** Drops the files that have a header but no data, such as the file of an idle day. */
export function withoutIdle(files: readonly NamedSource[]): readonly NamedSource[] {
  if (files.length < 2) return files;
  const hasValues = ({ source }: NamedSource) => {
    const rows = source.first.map(({ cells }) => cells).filter((cells) => cells.some((cell) => cell !== ''));
    const width = Math.max(...rows.map(({ length }) => length));
    const header = rows.findIndex((cells) => cells.length === width && cells.filter(Boolean).length * 2 > width && !cells.some(isTyped));
    const isData = ([cell = '', next]: readonly string[]) => Boolean(next) && isTyped(cell);
    return rows.length > IDLE_LINES_MAX || rows.slice(header + 1).some((cells) => cells.some(isTyped)) || rows.some(isData);
  };
  const filled = files.filter(hasValues);
  if (filled.length > 0) return filled;
  // If no file has numbers or times, the tables consist of text, so keep every file that has a row below its header.
  return files.filter(({ source }) => source.first.some(({ cells }, row) => (row > 0 || source.header) && cells.some(Boolean)));
}

/**
 * Reads the file again if it has tables side by side.
 * If these are joined, the result's `rows` and `columns` still describe the original file.
 */
async function withSideBySideTables(reading: Reading, options: ImportOptions, withScratch: WithScratch): Promise<Reading> {
  const { source, plan, columns: recipes } = reading.recipe;
  const sides = sidesOf(plan);
  if (sides === null || (options.sideBySide === undefined && !(await timesDiffer(source, sides)))) return reading;
  const again = withSides(await readTable(sideBySideRows(source, sides, options), options, withScratch));
  if (!again.recipe.source.isUnfolded) return { ...again, header: reading.header };
  const axes = new Set(sides.pieces.flatMap(({ time }) => time.parts.map(({ column }) => column)));
  const columns = reading.columns.map((column, index) =>
    axes.has(recipes[index]?.position ?? -1) ? { ...column, kind: 'time' as const, min: null, max: null, sum: null } : column,
  );
  return { ...again, rows: reading.rows, header: reading.header, columns };
}

/**
 * Handles side-by-side tables in several files.
 * If the tables' times differ in one file, all files are rearranged, because they would otherwise have different columns.
 */
async function arrangeSideBySideFiles(parts: readonly NamedSource[], options: ImportOptions): Promise<readonly NamedSource[]> {
  const arranged: NamedSource[] = [];
  let isNeeded = options.sideBySide !== undefined;
  for (const { name, source } of parts) {
    const sides = await withFileNameInErrors(name, async () => sidesOf(planOf(source, options)));
    if (sides === null) return parts;
    isNeeded ||= await timesDiffer(source, sides);
    arranged.push({ name, source: sideBySideRows(source, sides, options) });
  }
  return isNeeded ? arranged : parts;
}

/**
 * Reads one file. The function first assumes that the file has a single table, which saves one pass over the file.
 * If the file turns out to have several tables, the function selects or joins tables and reads the file again.
 */
async function readFile(source: RowSource, options: ImportOptions, withScratch: WithScratch): Promise<Reading> {
  if (options.table !== undefined || source.header !== undefined)
    return readTable(await chosenTables(source, options), options, withScratch);
  let tables: readonly FoundTable[] | undefined;
  const rows: RowSource['rows'] = async (sink, blocks) => {
    if (tables !== undefined) return source.rows(sink, blocks);
    const finder = new TableFinder();
    const addRow: RowSink = (cells, line) => {
      finder.add(cells, line);
      sink(cells, line);
    };
    await source.rows(addRow, blocks && { ...blocks, take: (block, line) => finder.addBlock(block, line, blocks) });
    tables = finder.tables;
  };
  try {
    const reading = await readTable({ ...source, rows }, options, withScratch);
    if (tables === undefined || tables.length < 2) return reading;
  } catch (error) {
    if (!isAppError(error) || error.code === 'DATASET_TOO_LARGE') throw error;
    tables ??= await tablesIn(source, options);
    if (tables.length < 2) throw error;
  }
  return readTable(await chosenTables(source, options, tables), options, withScratch);
}

const ROWS_MIN = 2;

/**
 * Finds the columns that a logger adds to its rows later, without writing a new header.
 * A single row with more cells is not enough, because it more likely has a delimiter inside a cell.
 * Reads the whole file, and returns the source with its full width. Returns the source itself if no column is added.
 */
async function withAddedColumns(source: RowSource, options: ImportOptions): Promise<RowSource> {
  if (source.header !== undefined || source.delimiter === ALIGNED) return source;
  const layout = layoutOf(source, options);
  const samples: Row[] = [];
  let { width } = layout;
  let before: readonly string[] = [];
  let run: Row[] = [];
  await source.rows((cells, line) => {
    if (line < layout.dataLine || cells.length === 0) return;
    if (cells.length !== run[0]?.cells.length) run = [];
    if (cells.length <= width) before = cells;
    else if (run.push({ line, cells }) === ROWS_MIN && run.every((row) => continues(before, row.cells, source.delimiter))) {
      width = cells.length;
      samples.push(...run.map((row) => ({ ...row, cells: row.cells.map((cell) => ownText(cell.trim())) })));
    }
    if (run.length >= ROWS_MIN) run = [];
  });
  return samples.length === 0 ? source : { ...source, width, last: [...source.last, ...samples] };
}

/** Whether the earlier columns keep their places. They do not if a column was inserted, or if a decimal comma now splits a number. */
function continues(before: readonly string[], cells: readonly string[], delimiter: string): boolean {
  const added = cells.length - before.length;
  return before.every((cell, column) => {
    const [old = '', own = '', moved = ''] = [cell, cells[column], cells[column + added]].map((text) => text?.trim());
    if (classOf(old) === 'empty' || classOf(own) === 'empty') return true;
    if (classOf(old) !== classOf(own)) return false;
    const distance = (text: string) => Math.abs(Number(text.replace(',', '.')) - Number(old.replace(',', '.')));
    const isSplit = delimiter === ',' && old.includes('.') && cells.every((each) => classOf(each) !== 'number' || !each.includes('.'));
    return classOf(old) !== 'number' || !(isSplit || (distance(moved) * 10 < distance(own) && distance(own) * 2 > distance('0')));
  });
}
