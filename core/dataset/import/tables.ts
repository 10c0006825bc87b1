/** Finds the tables in a file that has several. Limits the rows to one of those tables, or to a range of cells. */
import { say } from '../../base/sentence.ts';
import type { ReadingAnswers } from './answers.ts';
import { classOf } from './cell-class.ts';
import { type Row, SAMPLE_ROWS } from './layout.ts';
import { type Range, rangeOf } from './range.ts';
import type { RowSink } from './records.ts';
import { noTable } from './refusals.ts';
import type { RowSource } from './rows.ts';

/** The lines that a table occupies, including its titles. */
export interface TableLines {
  readonly top: number;
  bottom: number;
  rows: number;
}

const TABLES_MAX = 1000;
const HEADERS_MAX = 10;

/** Finds the tables in a stream of rows. For speed, it classifies cells only after an empty line or a header. */
export class TableFinder {
  readonly #found: TableLines[] = [];
  /** The text-only rows above the current table. */
  #headers: readonly (readonly string[])[] = [];
  #firstTime: string | undefined;
  /** Describes the lines since the last data row: the first line number and the text-only rows. Null while inside a table. */
  #gap: { readonly top: number; headers: readonly (readonly string[])[] } | null = null;
  #line = 0;

  /** The tables found so far. If the first table has only one row, it is treated as metadata and left out. */
  get tables(): readonly TableLines[] {
    return this.#found.filter(({ rows }, place) => place > 0 || rows > 1);
  }

  add(cells: readonly string[], line: number): void {
    if (cells.every((cell) => cell.trim() === '')) return;
    if (this.#line === 0 || line > this.#line + 1 || (cells[0] !== '' && cells[0] === this.#headers.at(-1)?.[0]))
      this.#gap ??= { top: line, headers: [] };
    this.#line = line;
    if (this.#gap !== null) this.#look(cells.map((cell) => cell.trim()).filter((cell) => cell !== ''));
    const table = this.#found.at(-1);
    if (table === undefined || this.#gap !== null) return;
    table.bottom = line;
    table.rows++;
  }

  #look(cells: readonly string[]): void {
    const gap = this.#gap;
    if (gap === null || cells.length < 2) return;
    const classes = cells.map(classOf);
    if (classes.every((kind) => kind === 'text')) gap.headers = [...gap.headers.slice(-HEADERS_MAX), cells];
    if (!classes.includes('number') || (classes[0] !== 'number' && !classes.includes('time'))) return;
    const header = gap.headers.findLast(({ length }) => length >= cells.length - 1)?.join();
    const time = cells.filter((_, column) => classes[column] === 'time').join();
    // A repeated header usually continues the same table. It starts a new table only if the data row below it meets two conditions.
    // First, that row has the same time as the table's first row. Second, that row has no text that could be a sensor name.
    const beginsAgain = time !== '' && time === this.#firstTime && !classes.includes('text');
    const isOther = header !== undefined && (beginsAgain || this.#headers.every((known) => known.join() !== header));
    this.#gap = null;
    if (!isOther || this.#found.length >= TABLES_MAX) return;
    this.#found.push({ top: gap.top, bottom: gap.top, rows: 0 });
    this.#headers = gap.headers;
    this.#firstTime = time;
  }
}

/** Finds the tables by reading the whole file. Returns an empty list for formats that can hold only one table. */
export async function tablesIn(source: RowSource): Promise<readonly TableLines[]> {
  const finder = new TableFinder();
  if (source.header === undefined) await source.rows((cells, line) => finder.add(cells, line));
  return finder.tables;
}

/** Selects a table by its number or header line. The default is the largest table. @throws AppError `DATASET_ANSWER_UNFIT` */
export async function oneTable(
  source: RowSource,
  tables: readonly TableLines[],
  { table, headerLine }: ReadingAnswers,
): Promise<RowSource> {
  if (tables.length < 2 && (table ?? 1) === 1) return source;
  const most = Math.max(...tables.map(({ rows }) => rows));
  const headed = tables.findLastIndex(({ top }) => top <= (headerLine ?? 0)) + 1;
  const number = table ?? (headed || tables.findIndex(({ rows }) => rows === most) + 1);
  const chosen = tables[number - 1];
  if (chosen === undefined) throw noTable(number, Math.max(1, tables.length));
  const bottom = (tables[number]?.top ?? Number.POSITIVE_INFINITY) - 1;
  const choices = tables.map((each, place) => say`table ${place + 1} (lines ${each.top} to ${each.bottom})`);
  const suggested = choices[number - 1] ?? '';
  return {
    ...(await cut(source, { top: chosen.top, bottom, left: 0, right: Number.POSITIVE_INFINITY })),
    tables,
    decisions: [...source.decisions, say`The file holds ${tables.length} tables. Only ${suggested} is read.`],
    questions: [
      ...(source.questions ?? []),
      ...(table ? [] : [{ about: say`Which table holds the data?`, choices, suggested, answers: [] }]),
    ],
  };
}

/** Limits the source to the chosen range, if there is one. */
export async function inRange(source: RowSource, { range: name = '' }: ReadingAnswers): Promise<RowSource> {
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
