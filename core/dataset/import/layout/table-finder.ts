/**
 * Finds the tables that follow each other in one imported file. The finder watches for gaps in the data rows, such as empty lines or text.
 * A gap starts a new table if it has a different header or title, or if the times after it overlap the previous table.
 */

import { classOf, timeName } from '../columns/cell-class.ts';
import { type CleanBlock, cellsIn } from '../formats/clean-block.ts';
import { ownText } from '../formats/records.ts';
import type { BlockSink, Row, TableLines } from '../plan.ts';
import { tooManyTables } from '../refusals.ts';
import { type DateOrder, TimeScanner } from '../time/times.ts';
import { isTotal, isTyped } from './layout.ts';
import { unitsLabel } from './property-rows.ts';

export interface FoundTable extends TableLines {
  readonly dataLine: number;
  /** The titles and the header. */
  readonly above: readonly Row[];
  /** The header rows as one text. Tables with the same columns have the same text. */
  readonly header: string;
  /** The titles, without dates and page numbers. */
  readonly titles: readonly string[];
  /** Whether the table begins at a time that the table above it covers too. */
  readonly overlaps: boolean;
  readonly firstRow: readonly string[];
  /** The last row of real data (not a total or a remark), and its line. */
  lastRow: readonly string[];
  lastLine: number;
}

/** The rows since the last row of data. The gap is `soft` if neither an empty line nor a known header begins it. */
interface Gap {
  readonly top: number;
  readonly isSoft: boolean;
  readonly rows: Row[];
}

const TABLES_MAX = 20_000;
const ABOVE_MAX = 50;
const HASH = 0x23;
const NINE = 0x39;
const scanner = new TimeScanner();
/** Matches the parts of a title that can change within one table, such as dates and page numbers. */
const variableTitleParts =
  /\d{1,4}[-./年]\d\d?[-./月]\d{1,4}日?|T?\d\d?:\d\d[\d:.]*(?: ?[AP]M)?|(?:page|seite|day|tag|week|woche) \d+(?![-./\d])(?: ?(?:of|von|\/) ?\d+)?|continued|fortsetzung|for \d+ hours|\b(?:mon|tues|wednes|thurs|fri|satur|sun)day\b/gi;

/** Finds the tables in a stream of rows. For speed, it classifies cells only where the rows of data are interrupted. */
export class TableFinder {
  readonly #found: FoundTable[] = [];
  /** The text-only rows above the current table. */
  #headers: readonly string[] = [];
  #firstName: string | undefined;
  #beginsWithDigit = false;
  #gap: Gap | null = null;
  #line = 0;
  /** Whether a header directly below the data may name the time in any column. Only the owner's choice to join all tables allows that. */
  timeMayMove = false;

  /** The tables found so far. If the first table has only one row, it is treated as metadata and left out. */
  get tables(): readonly FoundTable[] {
    return this.#found.filter(({ rows, header }, position) => position > 0 || rows > 1 || header === this.#found[1]?.header);
  }

  /** @throws AppError `DATASET_TOO_LARGE` */
  add(cells: readonly string[], line: number): void {
    if (cells.every((cell) => cell.trim() === '')) return;
    const first = cells[0] as string;
    if (this.#line === 0 || line > this.#line + 1 || (first !== '' && first === this.#firstName))
      this.#gap ??= { top: line, isSoft: false, rows: [] };
    else if (this.#beginsWithDigit && isWord(first) && !cells.some((cell) => isTyped(cell.trim())))
      this.#gap ??= { top: line, isSoft: true, rows: [] };
    this.#line = line;
    if (this.#gap !== null) this.#inspect(this.#gap, { line, cells: cells.map((cell) => ownText(cell.trim())) });
    const table = this.#found.at(-1);
    if (table === undefined || this.#gap !== null) return;
    table.bottom = line;
    table.rows++;
    if (this.#beginsWithDigit && isWord(first)) return;
    table.lastRow = cells;
    table.lastLine = line;
  }

  /** Offers a block to `blocks` if its rows only continue the current table. Returns whether the block was taken. */
  addBlock(block: CleanBlock, line: number, blocks: BlockSink): boolean {
    if (this.#gap !== null || this.#line !== line - 1 || block.lines?.some((each, row) => each !== line + row)) return false;
    for (let row = 0; row < block.rows; row++) {
      const first = block.cell(row, 0);
      if (first === this.#firstName || (this.#beginsWithDigit && isWord(first))) return false;
    }
    if (!blocks.take(block, line)) return false;
    const last = block.rows - 1;
    const table = this.#found.at(-1);
    if (table !== undefined) table.rows += last;
    this.#line += last;
    this.add(cellsIn(block, last), line + last);
    return true;
  }

  #inspect(gap: Gap, row: Row): void {
    const classes = filled(row).map(classOf);
    const table = this.#found.at(-1);
    const isValue = classes.length > 1 && classes.includes('number') && (classes[0] === 'number' || classes.includes('time'));
    // A row with a time and only texts can be data, or a title with a date.
    // It counts as data if it follows a header, or continues a table, of the same width.
    const model = gap.rows.at(-1)?.cells ?? (classes.length > 1 ? table?.firstRow : undefined);
    const isTimedText =
      classes[0] === 'time' && model?.length === row.cells.length && (gap.rows.length === 0 || isText(gap.rows.at(-1) as Row, 2));
    if (!isValue && !isTimedText) {
      if (!isTotal(row.cells) && gap.rows.push(row) > ABOVE_MAX) gap.rows.shift();
      return;
    }
    this.#gap = null;
    const header = headerIn(gap.rows, classes.length);
    const lines = header.map(({ cells }) => cells.join());
    const titles = gap.rows.filter((each) => !header.includes(each)).flatMap(titleOf);
    const isTimed = classes.includes('time') || timeName.test(this.#firstName ?? '');
    // A repeated time suggests a new table only if the row is about the same sensor, which means that its text cells match those of the
    // table's first row.
    const isSameSensor = row.cells.every((cell, column) => classOf(cell) !== 'text' || cell === table?.firstRow[column]);
    const overlaps = table !== undefined && isTimed && gap.rows.length > 0 && isSameSensor && isWithin(row.cells, table);
    const namesTime = ({ cells }: Row) =>
      cells[0] === '' || (this.timeMayMove ? cells : cells.slice(0, 1)).some((cell) => timeName.test(cell));
    const isHeaded = header.length > 0 && (!gap.isSoft || header.some(namesTime));
    const isOther = lines.some((text) => !this.#headers.includes(text) && !/^#(group|datatype|default),/.test(text));
    if (!overlaps && !(isHeaded && (isOther || titles.some((title) => !table?.titles.includes(title))))) return;
    if (this.#found.length >= TABLES_MAX) throw tooManyTables(TABLES_MAX);
    if (table !== undefined) table.lastRow = table.lastRow.map(ownText);
    if (isHeaded || table === undefined) {
      this.#headers = lines;
      this.#firstName = header.findLast(({ cells }) => timeName.test(cells[0] ?? ''))?.cells[0] ?? header.at(-1)?.cells[0];
    }
    this.#beginsWithDigit = /^\d/.test(row.cells[0] ?? '');
    const lineNumbers = { top: gap.top, dataLine: row.line, bottom: row.line, lastLine: row.line };
    const content = { above: gap.rows, header: this.#headers.join('\n'), titles, firstRow: row.cells, lastRow: row.cells };
    this.#found.push({ ...lineNumbers, ...content, rows: 0, overlaps });
  }
}

/** A quick test for a first cell that is neither a number nor a date in digits. */
function isWord(cell: string): boolean {
  const code = cell.charCodeAt(0);
  return cell === '' || code > NINE || code === HASH;
}

const filled = ({ cells }: Row) => cells.filter(Boolean);
const isText = (row: Row, cells: number) => filled(row).length >= cells && filled(row).every((cell) => classOf(cell) === 'text');

/** Returns the rows that name the columns or give their units. `width` is the number of filled cells in a row of data. */
function headerIn(rows: readonly Row[], width: number): readonly Row[] {
  const wide = rows.filter((row) => isText(row, Math.max(2, width - 1)));
  // In a narrow table, a title such as `Sensor,North` looks like a header. It stands above the row that names the time.
  const names = (width <= 3 ? wide.findLast(({ cells }) => timeName.test(cells[0] ?? '')) : undefined) ?? wide[0];
  const isUnits = (row: Row) => unitsLabel.test(row.cells[0]?.split(/[:=]/)[0] ?? '') || (row.cells[0] === '' && isText(row, 1));
  if (names === undefined) return [];
  return rows.filter((row) => (row.line >= names.line ? wide.includes(row) || isUnits(row) : isUnits(row) && row.cells[0] !== ''));
}

function titleOf(row: Row): string[] {
  const text = filled(row).join(' ');
  const title = text
    .replaceAll(variableTitleParts, '')
    .replaceAll(/^[\s\p{P}=]+|[\s,:;=-]+$/gu, '')
    .replaceAll(/\s+/g, ' ');
  return title === '' || classOf(text) === 'time' ? [] : [title];
}

/** Returns whether a row has the time of a table's first row, or a time between its first and its last row. */
function isWithin(row: readonly string[], { firstRow, lastRow }: FoundTable): boolean {
  const [own, first, last] = timesOf([row, firstRow, lastRow]) as [number, number, number];
  return own === first || (own - first) * (last - own) > 0;
}

/**
 * Converts the times of some rows to numbers that can be compared.
 * For a row without a date or a time of day, the number in its first cell is used.
 */
export function timesOf(rows: readonly (readonly string[])[]): readonly number[] {
  const texts = rows.map((cells) => cells.map((cell) => cell.trim()).filter((cell, column) => column === 0 || classOf(cell) === 'time'));
  const timesIn = (order: DateOrder) =>
    texts.map((cells) => {
      const date = cells.some((cell) => scanner.date(cell, order)) ? scanner.days * 86_400 + scanner.clock : Number.NaN;
      const clock = cells.some((cell) => classOf(cell) === 'time' && scanner.time(cell)) ? scanner.clock : null;
      const isDated = cells.some((cell) => classOf(cell) === 'time' && !scanner.time(cell));
      return isDated ? date + (clock ?? 0) : (clock ?? Number(cells[0]?.replace(',', '.')));
    });
  const span = (times: number[]) => Math.max(...times) - Math.min(...times) || (times.some(Number.isNaN) ? Number.MAX_VALUE : 0);
  const [dayFirst, monthFirst] = [timesIn('day-first'), timesIn('month-first')];
  return span(monthFirst) < span(dayFirst) ? monthFirst : dayFirst;
}
