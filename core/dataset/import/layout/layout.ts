/**
 * Detects the layout of a table in an imported file, from the file's first and last rows.
 * The layout consists of the delimiter, the titles (free lines above the header), the column names, the units, and the line on which the
 * data begins. Throughout this file, `classes` says what each column mostly holds: numbers, times or text.
 */

import { unitInName } from '../../units/titles.ts';
import { type CellClass, classOf, isMissingMark, looksLikeTime, timeName } from '../columns/cell-class.ts';
import { ALIGNED, RecordSplitter, type RowSink } from '../formats/records.ts';
import type { ImportOptions } from '../options.ts';
import type { Layout, Row, RowSource } from '../plan.ts';
import { noColumn, noLine, noRows, noTableAtTop } from '../refusals.ts';
import { headerOf, isAmongSettings, namesOf, shifted, unitOf } from './header.ts';
import { alignUnit, factorQuestions, findFactorRow, isNumericHeader, offsetQuestions, widthQuestions } from './header-checks.ts';
import { afterProperties, timeUnitBelow } from './property-rows.ts';
import { stackedNames } from './stacked-names.ts';
import { titleUnitsOf } from './title-units.ts';

export const SAMPLE_ROWS = 1000;
const SAMPLE_CELLS = 2_000_000;
/** A sample is split in pieces of this many characters, until it has given enough rows. */
const PIECE_LENGTH = 1 << 16;
const PROPERTIES_MAX = 20;
/** The score that `regularity` gives to a regular table with only texts. Cells with numbers and times raise the score by at most 1. */
const UNTYPED_SCORE = 0.2;
/** Commas and spaces also occur inside cells, so they get a lower weight than the other delimiters. */
const delimiterWeights = { '\t': 1, ';': 1, '|': 1, '^': 1, '~': 1, ',': 0.98, [ALIGNED]: 0.7 };

/** Returns the number of rows in the sample of a table. A very wide table gets fewer, because the sample is held in memory. */
export function sampleRows(width: number): number {
  return Math.min(SAMPLE_ROWS, Math.ceil(SAMPLE_CELLS / width));
}

/** Returns the index of a column, given its name or number. @throws AppError `DATASET_NO_COLUMN` */
export function columnNamed({ names }: Layout, name: string): number {
  const column = names.includes(name) ? names.indexOf(name) : Number(/^(?:\(column )?(\d+)\)?$/.exec(name)?.[1]) - 1;
  if (names[column] === undefined) throw noColumn(name);
  return column;
}

/** Whether a cell is a number or a time. */
export const isTyped = (cell: string): boolean => /^(number|time)$/.test(classOf(cell));

/** Splits a sample of the file into rows. */
export function rowsOf(text: string, delimiter: string, maxRows = SAMPLE_ROWS, repair = (cells: readonly string[]) => cells): Row[] {
  const rows: Row[] = [];
  const addRow: RowSink = (cells, line) => {
    if (rows.length < maxRows) rows.push({ line, cells: repair(cells).map((cell) => cell.trim()) });
  };
  const splitter = new RecordSplitter(delimiter, addRow, 'lenient');
  for (let at = 0; at < text.length && rows.length < maxRows; at += PIECE_LENGTH) splitter.push(text.slice(at, at + PIECE_LENGTH));
  return rows;
}

/**
 * Chooses the delimiter that gives the most regular table.
 * In a regular table, most rows have the same number of cells, and most cells are numbers or times.
 */
export function delimiterOf(text: string): string {
  const [, declared] = /^sep=(.)\r?\n/i.exec(text) ?? [];
  if (declared !== undefined) return declared;
  let best = { delimiter: ',', score: 0 };
  for (const [delimiter, weight] of Object.entries(delimiterWeights)) {
    if (!text.includes(delimiter) || best.score >= weight * (UNTYPED_SCORE + 1)) continue;
    const rows = rowsOf(text, delimiter).filter((row) => row.cells.some((cell) => cell !== ''));
    const score = delimiter === ALIGNED && isOneColumn(rows) ? 0 : weight * regularity(rows);
    if (score > best.score) best = { delimiter, score };
  }
  return best.delimiter;
}

/** Returns whether only the titles have several words, and each row from the first value on has one cell. */
function isOneColumn(rows: readonly Row[]): boolean {
  const first = rows.findIndex(({ cells }) => isTyped(cells[0] ?? ''));
  return first > 0 && rows.slice(first).every(({ cells }) => cells.length === 1) && rows.length - first >= first;
}

/**
 * Scores how much the rows look like a table.
 * The score is higher if more rows have the same number of cells, and if more cells are numbers or times.
 */
function regularity(all: readonly Row[]): number {
  const rows = withoutProse(all);
  const regular = regularRows(rows);
  if ((regular[0]?.cells.length ?? 0) < 2) return 0;
  const filled = bodyOf(regular)
    .slice(-50)
    // Treat a cell such as `08:00:00 250` as text. It results from wrongly splitting `08:00:00 250,5` at its decimal comma.
    .flatMap((row) => row.cells.map((cell) => (/:\d\d \d+$/.test(cell) && !/\p{L}/u.test(cell) ? 'text' : classOf(cell))))
    .filter((kind) => kind !== 'empty');
  const typed = filled.filter((kind) => kind !== 'text').length / Math.max(1, filled.length);
  return (regular.length / rows.length) * (UNTYPED_SCORE + typed);
}

/**
 * Removes free text from a file that is mostly free text, but has a table near its end.
 * Such a table is recognized by rows that start with a date, and only those rows are kept. For other files, returns all rows.
 */
function withoutProse(rows: readonly Row[]): readonly Row[] {
  const dated = rows.filter(({ cells }) => /^\d{1,4}([-/])\d\d?\1\d{2,4}\b|^\d\d\.\d\d\.\d{4}\b/.test(cells[0] ?? ''));
  const isShortTable = dated.length >= 3 && dated.length * 2 < rows.length && rows.slice(-10).includes(dated.at(-1) as Row);
  return isShortTable && rows.every((row) => dated.includes(row) || !/^\d|^$/.test(row.cells[0] ?? '')) ? dated : rows;
}

/**
 * Returns the rows that have the most common number of cells.
 * A row with one cell is usually a title. So such rows are returned only if no row has more cells.
 */
function regularRows(rows: readonly Row[]): readonly Row[] {
  const groups = [...Map.groupBy(rows, ({ cells }) => cells.length)];
  groups.sort(([left, some], [right, others]) => Number(right > 1) - Number(left > 1) || others.length - some.length || right - left);
  return groups[0]?.[1] ?? [];
}

/** In a single column of numbers, one row with a further cell is not the table. Returns the rows below it then. */
function withoutStrayRow(regular: readonly Row[], all: readonly Row[]): readonly Row[] {
  const rows = all.slice(all.indexOf(regular[0] as Row));
  const isStray = regular.length === 1 && rows.length > 2 && rows.every(({ cells }) => classOf(cells[0] ?? '') === 'number');
  return isStray ? rows.slice(1) : regular;
}

/** Returns the last third of the rows, which is unlikely to contain titles or headers. */
function bodyOf(rows: readonly Row[]): readonly Row[] {
  // Skip trailing rows without numbers, because remarks below the table can have as many cells as a data row.
  const end = rows.findLastIndex(({ cells }) => cells.some((cell) => classOf(cell) === 'number')) + 1;
  return rows.slice(0, end * 2 > rows.length ? end : rows.length).slice(-Math.max(3, Math.ceil(rows.length / 3)));
}

/** If a logger's new file has a single row of data, the header and its properties outnumber that row. Returns only that row then. */
function withoutHeader(body: readonly Row[]): readonly Row[] {
  const time = body.at(-1)?.cells.findIndex((cell) => classOf(cell) === 'time') ?? -1;
  const above = body.slice(0, -1).map(({ cells }) => cells[time] ?? '');
  const isHeader =
    above.length === 2 && above.some((cell) => timeName.test(cell)) && above.every((cell) => /^(text|empty)$/.test(classOf(cell)));
  return isHeader ? body.slice(-1) : body;
}

/**
 * Finds the table among the first rows of a file, unless its format stores the names of the columns separately.
 * @throws AppError `DATASET_EMPTY`, `DATASET_ANSWER_UNFIT`
 */
export function layoutOf(source: RowSource, options: ImportOptions): Layout {
  const { first, last, delimiter, alignedLines } = source;
  if (source.header !== undefined) return namedLayout(source.header, [...first, ...last]);
  if (first.length === SAMPLE_ROWS && first.every(isBlankOrComment)) throw noTableAtTop(SAMPLE_ROWS);
  const rows = first.filter((row) => row.cells.some((cell) => cell !== '') && !/^sep=.?$/i.test(row.cells.join('')));
  const [chosenNames, chosenUnits] = [options.headerLine, options.unitsLine].map((line) => rowIn(rows, line));
  const below = rows.filter(({ line }) => line > Math.max(chosenNames?.line ?? 0, chosenUnits?.line ?? 0));
  const regular = regularRows(withoutProse(below));
  const body = withoutHeader(bodyOf(withoutStrayRow(regular, below)));
  const dataWidth = body[0]?.cells.length ?? 0;
  const classes = Array.from({ length: dataWidth }, (_, column) => columnClass(body, column));
  const chosenData = rowIn(below, options.dataLine);
  const start = chosenData ? rows.indexOf(chosenData) : rows.length - below.length + dataStart(below, classes, chosenNames);
  if (start >= rows.length) throw noRows();
  // Columns that are added early get the same check as those that are added late (read-files.ts), so the first rows give the layout.
  const added = options.skipDamaged || chosenNames || delimiter === ALIGNED ? [] : widerRows(rows, start, classes);
  if (added[0] !== undefined)
    return layoutOf({ ...source, first: first.slice(0, first.indexOf(added[0])), last: [...added, ...last] }, options);
  const above = rows.slice(0, start);
  const candidates = above.filter((row) => row !== chosenUnits);
  const found = headerOf(candidates, classes, chosenNames);
  if (chosenNames === undefined && found.names === null && isNumericHeader(rows.slice(start).map(({ cells }) => cells)))
    return { ...layoutOf(source, { ...options, headerLine: (rows[start] as Row).line }), isHeaderGuessed: true };
  const header = chosenUnits === undefined ? found : { ...found, units: chosenUnits };
  const unitHeader = shifted(chosenUnits ? { ...header, units: alignUnit(chosenUnits, classes) } : header, options.shiftNames);
  // If spaces separate the columns, a name may still contain a single space. So also try splitting the header at two or more spaces.
  const phrases = alignedLines?.[(header.names?.line ?? 0) - 1]?.trim().split(/ {2,}/);
  const headerNames = namesOf(unitHeader, above, classes, delimiter);
  const names = headerNames.length > dataWidth && phrases?.length === dataWidth ? phrases : headerNames;
  const width = Math.max(dataWidth, names.findLastIndex((name) => name !== '') + 1, source.width ?? 0);
  // The first name loses a leading `#`, as in `#YY` or `# STN`, unless that is the whole name.
  const clean = Array.from({ length: width }, (_, column) => (column === 0 ? names[0]?.replace(/^#\s*(?=\S)/, '') : names[column]) ?? '');
  const headerLine = header.names?.line ?? null;
  const between = above.filter((row) => row.line > (headerLine ?? 0));
  const properties = between.filter(({ cells }) => classOf(cells[0] ?? '') === 'text' && cells.some((cell) => classOf(cell) === 'number'));
  const rest = above.filter((row) => row !== header.units && row !== header.names);
  const others = rest.filter((row) => !properties.includes(row));
  const stacked = stackedNames(clean, headerLine ?? 0, others);
  const timeUnit = timeUnitBelow(between.map(({ cells }) => cells[0] ?? ''));
  // If tables stand side by side, each repeats the first column's name above its own time column, so those columns get the same unit.
  const timeUnits = clean.map((name) => (name === clean[0] ? timeUnit : null));
  const unused = rest.filter((row) => !stacked.rows.includes(row));
  const factorRow = findFactorRow(unused, classes);
  const unapplied = properties.filter((row) => row !== factorRow || (options.factors ?? 'ignore') === 'ignore');
  const inTitles = titleUnitsOf(header, above, clean, classes);
  const ownUnit = (name: string, column: number) =>
    unitOf(unitHeader, name, column) ?? (inTitles[column]?.isSure ? inTitles[column].unit : null);
  const isSetting = (row: Row) => headerLine === null && isAmongSettings(row, above, classes);
  const layout: Layout = {
    width,
    factorRow,
    unusedRows: [...unused, ...stacked.rows].filter((row) => !isSetting(row)).map((row) => alignUnit(row, classes)),
    names: stacked.names.map((name, column) => (timeUnits[column] ? 'Time' : name)),
    units: clean.map((name, column) => timeUnits[column] ?? (stacked.flags.has(column) ? null : ownUnit(name, column))),
    doubtfulUnits: inTitles.map(({ unit, isSure }) => (isSure ? null : unit)),
    hasNames: headerLine !== null,
    headerLine,
    unitsLine: header.units?.line ?? null,
    dataLine: (rows[start] as Row).line,
    titles: above.filter((row) => row !== header.groups && !stacked.rows.includes(row) && (headerLine === null || row.line < headerLine)),
    skipped: between.filter((row) => row !== header.units && !stacked.rows.includes(row)).length,
    properties: headerLine === null ? [] : unapplied.slice(0, PROPERTIES_MAX).map(({ cells }) => cells[0] as string),
    ...(headerLine === null || chosenData ? {} : firstTimed(rows.slice(start), classes)),
    nameLines: [headerLine ?? 0, ...stacked.rows.map(({ line }) => line)].toSorted((left, right) => left - right),
    sample: onlyDataRows([...rows.slice(start), ...last], classes).map((row) => row.cells),
  };
  // The cells of a workbook have fixed places, so its names cannot slip.
  const maySlip = source.sheets === undefined && options.shiftNames === undefined;
  const aboutWidth = maySlip ? widthQuestions(layout, header.cells ?? header.names?.cells ?? [], names) : [];
  return { ...layout, questions: [...factorQuestions(factorRow, options), ...offsetQuestions(properties, layout, options), ...aboutWidth] };
}

function isBlankOrComment({ cells }: Row): boolean {
  return !cells.some(Boolean) || (/^#(\s|$)/.test(cells[0] ?? '') && !cells.some(isTyped));
}

/** Returns the rows from the first one that has more cells than the header and the first row of data, if most rows have more. */
function widerRows(rows: readonly Row[], start: number, classes: readonly CellClass[]): readonly Row[] {
  const width = (rows[start] as Row).cells.length;
  if (width >= classes.length || rows[start - 1]?.cells.length !== width) return [];
  const wider = rows.findIndex(({ cells }) => cells.length > width);
  return wider > start && isDataRow(rows[wider] as Row, classes) ? rows.slice(wider) : [];
}

/**
 * Returns the line of the first row with a time, if the rows before it have no time and the later ones do.
 * The user is then asked whether those first rows are data.
 */
function firstTimed(rows: readonly Row[], classes: readonly CellClass[]): Pick<Layout, 'timedLine'> {
  const isTimed = ({ cells }: Row) => Boolean(cells[classes.indexOf('time')]);
  const first = rows.findIndex(isTimed);
  return first > 0 && rows.slice(first, -1).every(isTimed) ? { timedLine: (rows[first] as Row).line } : {};
}

/** Returns the row at the line that the user chose. Returns null for line 0, which means that the file has no such row. */
function rowIn(rows: readonly Row[], line: number | undefined): Row | null | undefined {
  if (!line) return line === 0 ? null : undefined;
  const row = rows.find((candidate) => candidate.line === line);
  if (row === undefined) throw noLine(line);
  return row;
}

function namedLayout(header: NonNullable<RowSource['header']>, rows: readonly Row[]): Layout {
  if (rows.length === 0) throw noRows();
  const { names, titles = [], unusedRows = [] } = header;
  const units = names.map((name, column) => header.units[column] ?? unitInName(name));
  const sample = rows.map(({ cells }) => cells);
  const noHeaderRows = { headerLine: null, unitsLine: null, dataLine: 0, skipped: 0 };
  return { ...noHeaderRows, width: names.length, names, units, hasNames: names.some(Boolean), unusedRows, titles, sample };
}

/** Returns the most common class of a column's cells, such as number, time or text. */
function columnClass(rows: readonly Row[], column: number): CellClass {
  const filled = rows.map(({ cells }) => classOf(cells[column] ?? '')).filter((kind) => kind !== 'empty');
  const isUsual = (kind: CellClass) => filled.filter((each) => each === kind).length * 2 >= filled.length;
  return (filled.length === 0 ? 'empty' : (['time', 'number'] as const).find(isUsual)) ?? 'text';
}

/**
 * Returns the index of the first data row. The cells of that row have the same classes (number or time) as their columns.
 * The row also has at least half as many filled cells as a typical data row.
 * If a table has only text, the first row is taken as the header, and the data starts after it.
 */
function dataStart(rows: readonly Row[], classes: readonly CellClass[], header: Row | null | undefined): number {
  const isHeaderKnown = header !== undefined;
  if (classes.every((kind) => kind === 'text' || kind === 'empty'))
    return isHeaderKnown ? 0 : rows.findIndex((row) => row.cells.length === classes.length) + 1;
  const filled = ({ cells }: Row) => cells.filter((cell) => cell !== '').length;
  // A title may contain numbers too. If the table has no time column, such a title differs from a data row only in its cell count.
  const mayBeData = (row: Row) => classes.includes('time') || classes.length < 10 || Math.abs(row.cells.length - classes.length) < 3;
  const data = rows.filter((row) => isDataRow(row, classes) && mayBeData(row));
  const medianFilled = data.map(filled).toSorted((left, right) => left - right)[Math.floor(data.length / 2)] ?? 0;
  let start = rows.indexOf(data.find((row) => filled(row) * 2 >= medianFilled) as Row);
  if (start < 0) return 0;
  const time = classes.indexOf('time');
  // Skip rows of numbers above the name of the time column, because they describe the channels, as in `,,Channel,1,2`.
  const next = rows.findIndex(({ cells }, index) => index >= start && Boolean(cells[time]));
  const timed = rows.findIndex((row, index) => index >= next && classOf(row.cells[time] ?? '') === 'time');
  if (!isHeaderKnown && next > start && timed > next && timeName.test(rows[timed - 1]?.cells[time] ?? '')) start = timed;
  if (start === 0 && !isHeaderKnown && areYears(rows[0] as Row, classes) && rows[1] !== undefined && !areYears(rows[1], classes)) return 1;
  // The rows just above `start` may be data too, with a remark in place of a number. Move the start up to include them.
  const isMisdated = ({ cells }: Row) => cells.length === classes.length && looksLikeTime(cells[classes.indexOf('time')] ?? '');
  const isData = (row: Row) => mayBeData(row) && (countClassMatches(row, classes).same > 0 || isMisdated(row));
  // Also include the rows from before a logger's clock was set, which repeat one word in place of the time.
  // Labels such as `Gain` do not repeat.
  const isUnset = (index: number) => {
    const { cells } = rows[index] as Row;
    const repeats = [index - 1, index + 1].some((other) => Boolean(cells[time]) && rows[other]?.cells[time] === cells[time]);
    return repeats && cells.length === classes.length && isDataRow({ line: 0, cells: cells.with(time, '') }, classes);
  };
  while (start > 0 && (isData(rows[start - 1] as Row) || isUnset(start - 1))) start--;
  const end = afterProperties(rows, start, classes);
  // Do not skip a single labelled row at the very top. It may be a header of numbers, about which the user is asked.
  return end === 1 && !header ? start : end;
}

const totals =
  /^(grand )?(total|totals|sum|summe|gesamt|gesamtsumme|somme|suma|totaal|average|mittelwert|mean)\b|^(min|max|minimum|maximum|avg|std.?dev)[.:]?$/i;

/** Returns whether a row begins with a word such as `Total`. */
export function isTotal(cells: readonly string[]): boolean {
  return totals.test(cells.find((cell) => cell.trim() !== '')?.trim() ?? '');
}

/** Removes totals, remarks and repeated headers from the sample. */
function onlyDataRows(rows: readonly Row[], classes: readonly CellClass[]): readonly Row[] {
  // Keep rows with a time even if the column looked numeric, because it may begin with zeros in place of its times.
  const isTimedLater = (row: Row) =>
    !classes.includes('time') && countClassMatches(row, classes).same > 0 && row.cells.some((cell) => classOf(cell) === 'time');
  const data = rows.filter((row) => (isDataRow(row, classes) || isTimedLater(row)) && !isTotal(row.cells));
  return data.length > 0 ? data : rows;
}

/** Returns whether a row holds consecutive years, such as 2021, 2022, 2023. Such a row may be a header. */
function areYears({ cells }: Row, classes: readonly CellClass[]): boolean {
  const years = cells.filter((_, column) => classes[column] === 'number').map(Number);
  return years.length > 1 && years.every((year, index) => year > 1900 && year < 2100 && year - index === years[0]);
}

/** Returns whether a row is data. A data row has no invalid time, and most of its cells in numeric columns are numbers. */
function isDataRow(row: Row, classes: readonly CellClass[]): boolean {
  const { same, other } = countClassMatches(row, classes);
  return same > other || (same > 0 && same === other && classes.includes('time'));
}

/**
 * Counts the cells that have the same class as their column (`same`), and the cells that have another class (`other`).
 * Only number and time columns are checked. If the row has an invalid time, `same` is 0.
 */
function countClassMatches({ cells }: Row, classes: readonly CellClass[]): { readonly same: number; readonly other: number } {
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

/** Returns a column's description from a title line such as `T = Temperature (in 0.1 °C)`. */
export function legendOf({ names, titles }: Layout, column: number): string | null {
  const entries = titles.values().map(({ cells }) => /^#?\s*(\S+)\s*[=:]\s+(.*)$/s.exec(cells.join(', ')));
  return (names[column] && entries.find((entry) => entry?.[1] === names[column])?.[2]) || null;
}

/** Returns the cells of a column in the sample, without the empty ones and the marks for missing values. */
export function filledIn({ sample }: Layout, column: number): string[] {
  return sample.map((cells) => cells[column] ?? '').filter((cell) => cell !== '' && !isMissingMark(cell));
}
