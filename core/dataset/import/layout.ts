/** Finds the table in a file from its first and last rows: delimiter, titles, header, units and decimal mark. */

import type { ReadingAnswers } from './answers.ts';
import { type CellClass, classOf } from './cell-class.ts';
import { headerOf, namesOf, unitOf } from './header.ts';
import { isNumericHeader } from './numeric-header.ts';
import { ALIGNED, RecordSplitter } from './records.ts';
import { noColumn, noLine, noRows } from './refusals.ts';
import type { RowSource } from './rows.ts';
import { unitInName } from './units.ts';

/** A row and the line that it begins in. */
export interface Row {
  readonly line: number;
  readonly cells: readonly string[];
}

/** Where the table stands, and what stands above it. */
export interface Layout {
  readonly width: number;
  /** As the file has them; empty where it has none. */
  readonly names: readonly string[];
  readonly units: readonly (string | null)[];
  readonly hasNames: boolean;
  /** Null if no row is the header. */
  readonly headerLine: number | null;
  /** The header consists of numbers, so it could also be a row of data. */
  readonly isHeaderGuessed?: true;
  readonly unitsLine: number | null;
  /** The line of the first row of data. */
  readonly dataLine: number;
  /** Rows above the header. */
  readonly titles: readonly Row[];
  /** Rows between the header and the data that hold no units. */
  readonly skipped: number;
  /** Rows of data among those that were looked at. */
  readonly sample: readonly (readonly string[])[];
}

export const SAMPLE_ROWS = 1000;

/** The place of a column that is called by its name or its number. @throws AppError `DATASET_NO_COLUMN` */
export function columnNamed({ names }: Layout, name: string): number {
  const column = names.includes(name) ? names.indexOf(name) : Number(/^(?:\(column )?(\d+)\)?$/.exec(name)?.[1]) - 1;
  if (names[column] === undefined) throw noColumn(name);
  return column;
}

/** The rows of a part of a file. */
export function rowsOf(text: string, delimiter: string, most = SAMPLE_ROWS): readonly Row[] {
  const rows: Row[] = [];
  const splitter = new RecordSplitter(delimiter, (cells, line) => {
    if (rows.length < most) rows.push({ line, cells: cells.map((cell) => cell.trim()) });
  });
  splitter.push(text);
  return rows;
}

/** The delimiter under which most rows have equally many cells, and these are numbers and times. */
export function delimiterOf(text: string): string {
  const [, told] = /^sep=(.)\r?\n/i.exec(text) ?? [];
  if (told !== undefined) return told;
  let best = { delimiter: ',', score: 0 };
  // Commas and spaces also stand within cells, so the others come first.
  for (const [delimiter, weight] of [
    ['\t', 1],
    [';', 1],
    ['|', 1],
    ['^', 1],
    ['~', 1],
    [',', 0.98],
    [ALIGNED, 0.7],
  ] as const) {
    if (!text.includes(delimiter)) continue;
    const score = weight * regularity(rowsOf(text, delimiter).filter((row) => row.cells.some((cell) => cell !== '')));
    if (score > best.score) best = { delimiter, score };
  }
  return best.delimiter;
}

/** How many rows agree in their number of cells, and how many of these cells are numbers or times. */
function regularity(all: readonly Row[]): number {
  const rows = withoutProse(all);
  const regular = regularRows(rows);
  if ((regular[0]?.cells.length ?? 0) < 2) return 0;
  const filled = bodyOf(regular)
    .slice(-50)
    .flatMap((row) => row.cells.map(classOf))
    .filter((kind) => kind !== 'empty');
  const typed = filled.filter((kind) => kind !== 'text').length / Math.max(1, filled.length);
  return (regular.length / rows.length) * (0.2 + typed);
}

/** A report may have more lines of prose than of data. Where the last rows begin with dates, only such rows count. */
function withoutProse(rows: readonly Row[]): readonly Row[] {
  const dated = rows.filter(({ cells }) => /^\d{1,4}([-/])\d\d?\1\d{2,4}\b|^\d\d\.\d\d\.\d{4}\b/.test(cells[0] ?? ''));
  return dated.length >= 3 &&
    dated.length * 2 < rows.length &&
    rows.slice(-10).includes(dated.at(-1) as Row) &&
    rows.every((row) => dated.includes(row) || !/^\d|^$/.test(row.cells[0] ?? ''))
    ? dated
    : rows;
}

/** The rows with the most usual number of cells. Titles and remarks have one cell; a table has one only if nothing has more. */
function regularRows(rows: readonly Row[]): readonly Row[] {
  const counts = new Map<number, number>();
  for (const { cells } of rows) counts.set(cells.length, (counts.get(cells.length) ?? 0) + 1);
  const [usual] = [...counts].toSorted(
    ([left, leftCount], [right, rightCount]) => Number(right > 1) - Number(left > 1) || rightCount - leftCount || right - left,
  );
  return rows.filter(({ cells }) => cells.length === usual?.[0]);
}

/** The part of regular rows that is data whatever stands above it. */
function bodyOf(rows: readonly Row[]): readonly Row[] {
  // Remarks below the table may be as wide as it is.
  const end = rows.findLastIndex(({ cells }) => cells.some((cell) => classOf(cell) === 'number')) + 1;
  return rows.slice(0, end * 2 > rows.length ? end : rows.length).slice(-Math.max(3, Math.ceil(rows.length / 3)));
}

/**
 * Finds the table among the first rows of a file.
 * @throws AppError `DATASET_EMPTY`, `DATASET_ANSWER_UNFIT`
 */
export function layoutOf(source: RowSource, answers: ReadingAnswers): Layout {
  const { first, last, delimiter, alignedLines } = source;
  const rows = first.filter((row) => row.cells.some((cell) => cell !== '') && !/^sep=.?$/i.test(row.cells.join('')));
  const [toldNames, toldUnits] = [answers.headerLine, answers.unitsLine].map((line) => rowIn(rows, line));
  const below = rows.filter(({ line }) => line > Math.max(toldNames?.line ?? 0, toldUnits?.line ?? 0));
  const body = bodyOf(regularRows(withoutProse(below)));
  const usualWidth = body[0]?.cells.length ?? 0;
  const classes = columnClasses(body, usualWidth);
  const start = rows.length - below.length + dataStart(below, classes, toldNames !== undefined);
  if (start >= rows.length) throw noRows();
  const above = rows.slice(0, start);
  const found = headerOf(
    above.filter((row) => row !== toldUnits),
    classes,
    toldNames,
  );
  if (toldNames === undefined && found.names === null && isNumericHeader(rows.slice(start).map(({ cells }) => cells)))
    return { ...layoutOf(source, { ...answers, headerLine: (rows[start] as Row).line }), isHeaderGuessed: true };
  const header = toldUnits === undefined ? found : { ...found, units: toldUnits };
  // In aligned text, a single space may be part of a name.
  const phrases = alignedLines?.[(header.names?.line ?? 0) - 1]?.trim().split(/ {2,}/);
  const words = namesOf(header, above, classes, delimiter);
  const names = words.length > usualWidth && phrases?.length === usualWidth ? phrases : words;
  const width = Math.max(usualWidth, names.findLastIndex((name) => name !== '') + 1);
  const clean = Array.from({ length: width }, (_, column) => cleanName(names[column] ?? '', column));
  const headerLine = header.names?.line ?? null;
  return {
    width,
    names: clean,
    units: clean.map((name, column) => unitOf(header, name, column)),
    hasNames: headerLine !== null,
    headerLine,
    unitsLine: header.units?.line ?? null,
    dataLine: (rows[start] as Row).line,
    titles: above.filter((row) => row !== header.groups && row.line < (headerLine ?? Number.POSITIVE_INFINITY)),
    skipped: above.filter((row) => row !== header.units && row.line > (headerLine ?? 0)).length,
    sample: withoutOthers([...rows.slice(start), ...last], classes).map((row) => row.cells),
  };
}

/** Null for line 0, which says that the file has no such row. */
function rowIn(rows: readonly Row[], line: number | undefined): Row | null | undefined {
  if (!line) return line === 0 ? null : undefined;
  const row = rows.find((candidate) => candidate.line === line);
  if (row === undefined) throw noLine(line);
  return row;
}

/** The layout of a format that keeps its names apart from the rows. */
export function namedLayout({ names, units, titles = [] }: NonNullable<RowSource['header']>, first: readonly Row[]): Layout {
  if (first.length === 0) throw noRows();
  const sample = first.map(({ cells }) => cells);
  return {
    width: names.length,
    names,
    units: names.map((name, column) => units[column] ?? unitInName(name)),
    hasNames: names.some((name) => name !== ''),
    headerLine: null,
    unitsLine: null,
    dataLine: 0,
    titles,
    skipped: 0,
    sample,
  };
}

/** `#YY` and `# STN` begin a header, `#` alone is a name. */
function cleanName(name: string, column: number): string {
  return column === 0 ? name.replace(/^#\s*(?=\S)/, '') : name;
}

/** What each column mostly holds. */
function columnClasses(rows: readonly Row[], width: number): readonly CellClass[] {
  return Array.from({ length: width }, (_, column) => {
    const counts = { empty: 0, number: 0, time: 0, text: 0 };
    for (const { cells } of rows) counts[classOf(cells[column] ?? '')]++;
    const filled = counts.number + counts.time + counts.text;
    if (filled === 0) return 'empty';
    if (counts.time * 2 >= filled) return 'time';
    return counts.number * 2 >= filled ? 'number' : 'text';
  });
}

/** The first row that agrees with the columns and is about as full as the others; the header of a table of texts is its first row. */
function dataStart(rows: readonly Row[], classes: readonly CellClass[], isHeaderKnown: boolean): number {
  if (classes.every((kind) => kind === 'text' || kind === 'empty'))
    return isHeaderKnown ? 0 : rows.findIndex((row) => row.cells.length === classes.length) + 1;
  const filled = ({ cells }: Row) => cells.filter((cell) => cell !== '').length;
  // Without a time, only its width tells a row from numbers in a title.
  const mayBeData = (row: Row) => classes.includes('time') || classes.length < 10 || Math.abs(row.cells.length - classes.length) < 3;
  const data = rows.filter((row) => agrees(row, classes) && mayBeData(row));
  const usual = data.map(filled).toSorted((left, right) => left - right)[Math.floor(data.length / 2)] ?? 0;
  let start = rows.indexOf(data.find((row) => filled(row) * 2 >= usual) as Row);
  if (start < 0) return 0;
  if (start === 0 && !isHeaderKnown && areYears(rows[0] as Row, classes) && rows[1] !== undefined && !areYears(rows[1], classes)) return 1;
  // A row with a remark in place of a number is data, too.
  while (start > 0 && mayBeData(rows[start - 1] as Row) && comparison(rows[start - 1] as Row, classes).same > 0) start--;
  return start;
}

const totals =
  /^(grand )?(total|totals|sum|summe|gesamt|gesamtsumme|somme|suma|totaal|average|mittelwert|mean)\b|^(min|max|minimum|maximum|avg|std.?dev)[.:]?$/i;

/** Whether a row begins with a word such as `Total`. */
export function isTotal(cells: readonly string[]): boolean {
  return totals.test(cells.find((cell) => cell.trim() !== '')?.trim() ?? '');
}

/** Totals, remarks and a header between the rows say nothing of the columns. */
function withoutOthers(rows: readonly Row[], classes: readonly CellClass[]): readonly Row[] {
  const data = rows.filter((row) => agrees(row, classes) && !isTotal(row.cells));
  return data.length > 0 ? data : rows;
}

/** Whether the numbers of a row are years one after another, as in a header. */
function areYears({ cells }: Row, classes: readonly CellClass[]): boolean {
  const years = cells.filter((_, column) => classes[column] === 'number').map(Number);
  return (
    years.length > 1 &&
    years.every((year, index) => year > 1900 && year < 2100 && (index === 0 || year === (years[index - 1] as number) + 1))
  );
}

/** Whether a row is data: its time is one, and most of its numbers are numbers. */
function agrees(row: Row, classes: readonly CellClass[]): boolean {
  const { same, other } = comparison(row, classes);
  return same > other || (same > 0 && same === other && classes.includes('time'));
}

/** Cells that are what their column mostly is, and those that are not. A row without a time has none of the first. */
function comparison({ cells }: Row, classes: readonly CellClass[]): { readonly same: number; readonly other: number } {
  let same = 0;
  let other = 0;
  for (const [column, expected] of classes.entries()) {
    const found = classOf(cells[column] ?? '');
    if ((expected !== 'number' && expected !== 'time') || found === 'empty') continue;
    if (found === expected) same++;
    else if (expected === 'time') return { same: 0, other: classes.length };
    else other++;
  }
  return { same, other };
}

/** What a line such as `T = Temperature (in 0.1 °C)` above the header says of a column. */
export function legendOf({ names, titles }: Layout, column: number): string | null {
  const name = names[column];
  if (name === undefined || name === '') return null;
  for (const { cells } of titles) {
    const [, term, meaning] = /^#?\s*(\S+)\s*[=:]\s+(.*)$/s.exec(cells.join(', ')) ?? [];
    if (term === name) return meaning as string;
  }
  return null;
}
