/**
 * Decides what to import from a file that has several tables below each other.
 * The user can choose one table by its number, join all tables by time (`all`), or read all rows as one table (`none`).
 * Without a choice, we suggest one, and ask if it could mix sensors or lose readings.
 * This file also limits an import to a range of cells.
 */

import { type LocalizedText, say } from '../../../base/sentence.ts';
import { classOf } from '../columns/cell-class.ts';
import type { RowSink } from '../formats/records.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Row, type RowSource } from '../plan.ts';
import { noTable, notJoinable } from '../refusals.ts';
import { reported } from '../rows/rewritten.ts';
import { withTitleDates } from '../time/title-dates.ts';
import { SAMPLE_ROWS } from './layout.ts';
import { type Range, rangeOf } from './range.ts';
import { piecesOf } from './repeated-tables.ts';
import { type FoundTable, TableFinder } from './table-finder.ts';
import { unfoldedRows } from './unfolded-rows.ts';

type Choice = NonNullable<ImportOptions['table']>;

/** The number of tables that a question or the app offers to choose from. */
const LISTED_MAX = 100;

/** Finds the tables by reading the whole file. Returns an empty list for formats that can hold only one table. */
export async function tablesIn(source: RowSource, { table }: ImportOptions): Promise<readonly FoundTable[]> {
  const finder = new TableFinder();
  finder.timeMayMove = table === 'all';
  if (source.header === undefined) await source.rows((cells, line) => finder.add(cells, line));
  return finder.tables;
}

/** Selects one of the tables, or joins them. Asks unless the user has chosen. @throws AppError `DATASET_ANSWER_UNFIT` */
export async function chosenTables(source: RowSource, options: ImportOptions, found?: readonly FoundTable[]): Promise<RowSource> {
  const tables = found ?? (await tablesIn(source, options));
  const { table } = options;
  if (tables.length < 2 && (typeof table !== 'number' || table === 1)) return source;
  const dated = withTitleDates(source, tables);
  const pieces = table === undefined || table === 'all' ? await piecesOf(dated.source, dated.tables, options) : null;
  const isAlike = tables.every(({ header }) => header === tables[0]?.header);
  const choice = table ?? suggestion(tables, pieces !== null, isAlike, options.headerLine);
  const listed = tables.slice(0, LISTED_MAX).map(({ top, bottom, rows }) => ({ top, bottom, rows }));
  const describeChoice = (each: typeof choice): LocalizedText => {
    if (typeof each === 'number') return say`table ${each} (lines ${tables[each - 1]?.top ?? 0} to ${tables[each - 1]?.bottom ?? 0})`;
    return each === 'all' ? say`all tables, joined by their times` : say`all rows as one table`;
  };
  const joins = [...(pieces === null ? [] : (['all'] as const)), ...(isAlike ? (['none'] as const) : [])];
  const choices = [...new Set([...joins, ...listed.map((_, index) => index + 1), choice])];
  const answers = choices.map((each) => ({ table: each }));
  const about = say`Which table holds the data?`;
  const question = (isSafe(choice, tables) ? assume : ask)(['table'], about, choices.map(describeChoice), answers, choices.indexOf(choice));
  const withDecision = (decision: LocalizedText) =>
    reported({ ...source, tables: listed }, [decision], table === undefined ? [question] : []);
  if (choice === 'none')
    return withDecision(say`The file holds ${tables.length} tables. Their rows are read as one table, whatever their titles say.`);
  if (choice === 'all') {
    if (pieces === null) throw notJoinable();
    const decision = say`The file holds ${tables.length} tables, which are joined by their times. Tables with other titles or names get their own columns.`;
    return unfoldedRows({ ...withDecision(decision), first: dated.source.first, rows: dated.source.rows }, pieces, options);
  }
  const chosen = tables[choice - 1];
  if (chosen === undefined) throw noTable(choice, Math.max(1, tables.length));
  const bottom = (tables[choice]?.top ?? Number.POSITIVE_INFINITY) - 1;
  const range = { top: chosen.top, bottom, left: 0, right: Number.POSITIVE_INFINITY };
  return cut(withDecision(say`The file holds ${tables.length} tables. Only ${describeChoice(choice)} is read.`), range);
}

/**
 * Suggests what to read. Tables that continue each other are read as one. Otherwise a header line that the user has chosen selects its
 * table, and tables with times are joined, which drops no reading. Of tables that cannot be joined, the largest is read.
 */
function suggestion(tables: readonly FoundTable[], canJoin: boolean, isAlike: boolean, headerLine = 0): Choice {
  const hasTitles = tables.slice(1).some(({ titles }) => titles.length > 0);
  const restarts = tables.some(({ overlaps, firstRow }, at) => overlaps && (hasTitles || firstRow[0] === tables[at - 1]?.firstRow[0]));
  // If a text column names the sensor of each row, repeated times do no harm.
  // Such tables cannot be joined by time, but their rows can be read as one table.
  const isLong = !canJoin && tables.every(({ firstRow }) => firstRow.some((cell) => classOf(cell) === 'text'));
  if (isAlike && (!restarts || isLong)) return 'none';
  const tableOfHeaderLine = tables.findLastIndex(({ top }) => top <= headerLine) + 1;
  if (tableOfHeaderLine === 0 && canJoin) return 'all';
  const most = Math.max(...tables.map(({ rows }) => rows));
  return tableOfHeaderLine || tables.findIndex(({ rows }) => rows === most) + 1;
}

/** Whether a choice keeps every reading in a series of its own. Other titles may name other machines, and a table without times is a summary. */
function isSafe(choice: Choice, tables: readonly FoundTable[]): boolean {
  if (choice === 'all') return true;
  if (choice === 'none') return tables.slice(1).every(({ titles }) => titles.every((title) => tables[0]?.titles.includes(title)));
  return tables.every(({ firstRow }, index) => firstRow.some((cell) => classOf(cell) === 'time') === (index + 1 === choice));
}

/** Limits the source to the chosen range, if there is one. */
export async function inRange(source: RowSource, { range: name = '' }: ImportOptions): Promise<RowSource> {
  const range = rangeOf(name);
  if (range === null) return source;
  return { ...(await cut(source, range)), decisions: [...source.decisions, say`Only the range ${name} is read.`] };
}

async function cut(source: RowSource, { top, bottom, left, right }: Range): Promise<RowSource> {
  const rows = (sink: RowSink) =>
    source.rows((cells, line) => {
      if (line >= top && line <= bottom) sink(cells.slice(left, right + 1), line);
    });
  const first: Row[] = [];
  await rows((cells, line) => {
    if (first.length < SAMPLE_ROWS) first.push({ line, cells: cells.map((cell) => cell.trim()) });
  });
  return { ...source, first, last: [], rows };
}
