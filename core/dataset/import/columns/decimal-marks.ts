/**
 * Detects whether an imported file uses a decimal point or a decimal comma (its *mark*), and finds single columns that use the other one.
 * A cell such as `1,234` is ambiguous, and is called *open* here. If the other cells do not resolve it, the owner is asked.
 */

import type { DecimalMark } from '../../decimal.ts';
import { ownText } from '../formats/records.ts';
import type { ImportOptions } from '../options.ts';
import type { Plan, RowSource } from '../plan.ts';
import { NumberReader, POWERS, parseNumber, sum, toNumber } from './numbers.ts';

const NUMBER_LIKE = /^[-+(]?[\d.,'’ \u00a0\u202f]+(?:[eE][-+]?\d+)?\D{0,12}$/u;
/** Matches an ambiguous number such as `1,234`, whose point or comma may be a decimal mark or a thousands separator. */
const AMBIGUOUS_NUMBER = /^[-+(]?([1-9]\d{0,2})[.,]\d{3}(?![\d.,]|[eE][-+]?\d)/;
/** No region that writes its dates with dots separates thousands with a comma. */
const DOTTED_DATE = /^\d\d\.\d\d\.\d{4}\b/;
const NINE = 0x39;
/** This many cells are enough to decide a column's mark, even among many whole numbers. */
const ENOUGH_CELLS = 10;
/** Read as thousands, a cell that is this many times the other values is further from them than it is with decimals. */
const THOUSANDS_RATIO_MAX = 30;
const readers = { '.': new NumberReader('.'), ',': new NumberReader(',') };

type ChosenMark = ImportOptions['decimalMark'];
type Marks = Pick<Plan, 'mark' | 'columnMarks' | 'openNumber'>;

export const otherThan = (mark: DecimalMark): DecimalMark => (mark === '.' ? ',' : '.');
const isOpen = (decimals: number, size: number): boolean => decimals === 3 && size >= 1 && size < 1000;

/** What the cells of one column show about its decimal mark. The order of the cells changes only the examples. */
export class Notation {
  /** The number of cells that are numbers with some mark. */
  cells = 0;
  /** For each mark, the number of cells that clearly have it as their decimal mark. */
  readonly clear = { '.': 0, ',': 0 };
  /** For each mark, the number of cells that imply it through their thousands separators. For example, `1,234,567` implies a point. */
  readonly grouped = { '.': 0, ',': 0 };
  /**
   * The first ambiguous cell with a point, and the first with a comma.
   * The next fields count all ambiguous cells, and give the range of their whole parts.
   */
  readonly open: Partial<Record<DecimalMark, string>> = {};
  opens = 0;
  openLeast = Number.POSITIVE_INFINITY;
  openGreatest = 0;
  /** Whether a cell such as `1,234.5` shows that the column separates thousands. */
  hasGroups = false;
  /** The greatest unambiguous value below a thousand. */
  greatest = 0;
  readonly mark: DecimalMark;

  constructor(mark: DecimalMark) {
    this.mark = mark;
  }

  /** Adds a plain number with this column's mark. If `text` is left out, it must have no leading zero, and must not be needed. */
  addPlain(decimals: number, value: number, text = ''): void {
    this.cells++;
    const size = Math.abs(value);
    if (isOpen(decimals, size) && !text.startsWith('0')) this.#addOpen(text, this.mark, Math.floor(size));
    else {
      if (decimals > 0) this.clear[this.mark]++;
      if (size > this.greatest && size < 1000) this.greatest = size;
    }
  }

  /** Whether a plain number would become the example of an ambiguous cell. */
  needsText(decimals: number, value: number): boolean {
    return isOpen(decimals, Math.abs(value)) && this.open[this.mark] === undefined;
  }

  /** @param isNumber whether the cell is a number with this column's mark */
  add(text: string, isNumber: boolean): void {
    if (text.charCodeAt(0) > NINE || !NUMBER_LIKE.test(text)) return;
    const mark = isNumber ? this.mark : otherThan(this.mark);
    if (!isNumber && parseNumber(text, mark) === null) return;
    this.cells++;
    const open = AMBIGUOUS_NUMBER.exec(text);
    if (open !== null) {
      this.#addOpen(text, open[0].includes('.') ? '.' : ',', Number(open[1]));
      return;
    }
    this.hasGroups ||= text.includes(otherThan(mark));
    if (text.includes(mark)) this.clear[mark]++;
    else if (text.includes(otherThan(mark))) this.grouped[mark]++;
    const size = Math.abs(Number.parseInt(text, 10));
    if (size > this.greatest && size < 1000) this.greatest = size;
  }

  #addOpen(text: string, sign: DecimalMark, whole: number): void {
    this.opens++;
    this.open[sign] ??= ownText(text);
    if (whole < this.openLeast) this.openLeast = whole;
    if (whole > this.openGreatest) this.openGreatest = whole;
  }
}

export function notationsOf(sample: readonly (readonly string[])[]): Notation[] {
  const notations: Notation[] = [];
  for (const cells of sample)
    for (const [column, cell] of cells.entries()) {
      notations[column] ??= new Notation('.');
      if (cell !== '' && NUMBER_LIKE.test(cell)) notations[column].add(cell, parseNumber(cell, '.') !== null);
    }
  return notations;
}

export function markOf({ mark, columnMarks }: Pick<Plan, 'mark' | 'columnMarks'>, column: number): DecimalMark {
  return columnMarks.get(column) ?? mark;
}

/** Returns the approximate value of a cell, or NaN if it is no number. */
export function valueIn(plan: Plan, cells: readonly string[], column: number): number {
  const cell = cells[column];
  if (!cell) return Number.NaN;
  const mark = markOf(plan, column);
  const reader = readers[mark];
  if (reader.read(cell)) return reader.digits / (POWERS[reader.decimals] as number);
  const value = numberParserOf(plan, column)(cell.trim(), mark)?.value;
  return value === undefined ? Number.NaN : toNumber(value);
}

/** Returns `parseNumber`, or for a column with both marks, a parser that tries the other mark too. */
export function numberParserOf({ mixedMarks }: Plan, column: number): typeof parseNumber {
  const rule = mixedMarks?.get(column);
  if (rule === undefined) return parseNumber;
  return (text, mark) => {
    const other = otherThan(mark);
    const isOther = rule === 'decimals' && AMBIGUOUS_NUMBER.exec(text)?.[0].includes(other);
    return (isOther ? null : parseNumber(text, mark)) ?? parseNumber(text, other);
  };
}

/**
 * Returns how a column reads the numbers that have the other decimal mark, as after a change of the computer's region.
 * Returns null if it has no such numbers.
 */
export function mixedRuleOf(column: Notation, mark: DecimalMark, delimiter: string, chosen: ChosenMark) {
  const { open, greatest, openLeast, hasGroups } = column;
  const other = otherThan(mark);
  const isMixed = column.clear[other] > 0;
  const isFar = greatest > 0 && openLeast * 1000 > THOUSANDS_RATIO_MAX * greatest;
  // In a comma-separated file, the comma in a quoted `1,234` separates thousands.
  const seemsDecimal = (isFar || (greatest === 0 && open[mark] !== undefined)) && (isMixed || other !== delimiter);
  if (open[other] !== undefined && !hasGroups && (chosen === undefined ? seemsDecimal : chosen === 'both')) return 'decimals';
  if (!isMixed) return null;
  return chosen === 'both' || (chosen === undefined && isFar) ? 'decimals' : 'thousands';
}

export function decimalMarkOf(sample: readonly (readonly string[])[], delimiter: string): NonNullable<RowSource['decimals']> {
  return fileMarkOf(notationsOf(sample), delimiter);
}

/** Decides the marks of a file and its columns, from a sample or from all rows. `chosen` is the owner's answer. */
export function marksOf(columns: readonly Notation[], source: RowSource, chosen?: ChosenMark): Marks {
  const found = source.decimals ?? fileMarkOf(columns, source.delimiter);
  const mark = chosen === undefined || chosen === 'both' ? found.mark : chosen;
  const other = otherThan(mark);
  const differs = (column: Notation) => column.clear[mark] === 0 && column.clear[other] > Math.min(column.cells / 2, ENOUGH_CELLS - 1);
  const columnMarks = new Map(columns.flatMap((column, index) => (differs(column) ? [[index, other] as const] : [])));
  // A cell such as `3,125` may count as thousands, far above the other values of its column.
  const isOdd = (column: Notation) => column.opens < column.cells && !areThousandsPlausible(column);
  const odd = columns.flatMap((column, index) => (isOdd(column) && column.open[otherThan(columnMarks.get(index) ?? mark)]) || [])[0];
  const isRegional = mark === ',' && found.open?.includes(',') && source.first.some(({ cells }) => DOTTED_DATE.test(cells[0] ?? ''));
  return { mark, columnMarks, openNumber: chosen === undefined ? ((isRegional ? null : found.open) ?? odd ?? null) : null };
}

/** If the mark is ambiguous, `open` holds an ambiguous cell such as `1,234`. */
function fileMarkOf(columns: readonly Notation[], delimiter: string): NonNullable<RowSource['decimals']> {
  const evidence = (mark: DecimalMark) => sum(columns.map((column) => column.clear[mark] + column.grouped[mark]));
  // In a column with only cells such as `52.121`, the point may be a decimal mark although other columns have commas.
  if (evidence(',') > evidence('.'))
    return { mark: ',', open: columns.find(({ opens, cells, open }) => opens === cells && open['.'])?.open['.'] ?? null };
  // A program that separates its cells with commas writes decimal points, so only a quoted comma is in doubt there.
  const hasPoints = delimiter === ',' && columns.length > 1;
  const column = columns.find(({ opens, open }) => (hasPoints ? open[','] : opens > 0));
  const open = column?.open[','] ?? column?.open['.'];
  if (evidence('.') > 0 || column === undefined || open === undefined) return { mark: '.', open: null };
  // In a comma-separated file, the comma in a quoted `1,234` separates thousands.
  // In other files, `1,234` is read as 1234 if the column also has `987`. But `99,123` is read as 99.123 if the column also has `100`.
  const isGrouped =
    delimiter === ','
      ? open.includes(',')
      : column.greatest > 3 * column.openGreatest && (delimiter !== ';' || areThousandsPlausible(column));
  return { mark: open.includes(',') === isGrouped ? '.' : ',', open };
}

/** The ambiguous cells may be thousands if the column separates thousands elsewhere, or if its other values come near that size. */
function areThousandsPlausible({ greatest, openLeast, hasGroups }: Notation): boolean {
  return hasGroups || greatest * 5 >= openLeast * 1000;
}
