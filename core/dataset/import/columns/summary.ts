/**
 * Collects statistics about one column while the import reads a file: its numbers, texts, units and missing cells.
 * They later decide the column's type. *Sentinels*, numbers such as -999 that may stand for a missing value, are counted separately until
 * the range of the other values is known.
 */

import type { Decimal, DecimalMark } from '../../decimal.ts';
import { isFarFrom, isNear, OVERFLOW, SENTINELS } from '../../fields/placeholders.ts';
import { isAlone } from '../../fields/plausibility.ts';
import { type CleanBlock, NOT_PLAIN } from '../formats/clean-block.ts';
import { ownText } from '../formats/records.ts';
import { isMissingMark } from './cell-class.ts';
import { Notation } from './decimal-marks.ts';
import { decimalFrom, type MeasuredNumber, NumberReader, NumberSummary, POWERS, type parseNumber, toNumber } from './numbers.ts';
import { Sketch } from './sketch.ts';

export type NumberTest = (value: number) => boolean;

/** A non-numeric text, the number of cells that contain the text, and the first line on which the text appears. */
export interface Word {
  readonly text: string;
  readonly line: number;
  count: number;
}

/** A quick filter before the lookup in `SENTINELS`, by the low 16 bits of a value's whole part. It rules out nearly all readings. */
const SIEVE_MASK = 0xffff;
const sieve = new Uint8Array(SIEVE_MASK + 1);
for (const value of SENTINELS) sieve[value & SIEVE_MASK] = 1;
const MAY_BE_NUMBER = /^[^\p{L}\d]{0,3}\d[\d.,'’\s]*(?:e[-+]?\d+)?(?:\D{0,2}[\p{L}°%].{0,11}|\D{0,2})$/iu;
/** Sentinels up to this size, such as 99 or -200, are often readings too. */
const SMALL_SENTINEL_MAX = 200;
const WORDS_MAX = 100;
const CACHE_MAX = 1000;
const SPACE = 0x20;
const ZERO = 0x30;

/** Collects the cells of a column in file order. */
export class ColumnSummary {
  /** The number of cells that are empty or contain a placeholder for a missing value, such as `N/A`. */
  missing = 0;
  /** How often each placeholder for a missing value occurs. */
  readonly marks = new Map<string, number>();
  readonly numbers = new NumberSummary();
  readonly sketch = new Sketch();
  /** Possible sentinel values. They are not yet included in {@link numbers}. */
  readonly sentinels = new Map<number, { readonly value: Decimal; count: number }>();
  /** The first {@link WORDS_MAX} distinct texts. */
  readonly words = new Map<string, Word>();
  texts = 0;
  zeros = 0;
  /** The first integer with a leading zero, such as `007`. */
  code: Word | null = null;
  /** The units that follow numbers in the cells. */
  readonly units = new Set<string>();
  /** The number of cells that have a unit. */
  withUnit = 0;
  readonly notation: Notation;
  #row = -1;
  readonly #reader: NumberReader;
  readonly #parse: typeof parseNumber;
  readonly #cache = new Map<string, MeasuredNumber | null>();
  readonly #declaredMissing: ReadonlySet<number>;
  /** Matches numbers that count as missing (outliers.ts). */
  readonly isOutlier: NumberTest | null;
  outliers = 0;

  /** @param declaredMissing numbers that the user or the file declares as missing */
  constructor(mark: DecimalMark, parse: typeof parseNumber, declaredMissing: ReadonlySet<number>, isOutlier: NumberTest | null = null) {
    this.isOutlier = isOutlier;
    this.#declaredMissing = declaredMissing;
    this.notation = new Notation(mark);
    this.#parse = parse;
    this.#reader = new NumberReader(mark);
  }

  add(cell: string, line: number): void {
    this.#row++;
    const reader = this.#reader;
    const isPlain = reader.read(cell);
    const isPadded = !isPlain && cell !== '' && (cell.charCodeAt(0) <= SPACE || cell.charCodeAt(cell.length - 1) <= SPACE);
    const text = isPadded ? cell.trim() : cell;
    if (isPlain || (isPadded && reader.read(text))) {
      const { digits, decimals } = reader;
      if (decimals === 0 && text.length > 1 && text.charCodeAt(0) === ZERO && digits >= 0) this.code ??= { text, line, count: 1 };
      this.#addPlain(digits, decimals, digits / (POWERS[decimals] as number), text);
    } else if (text === '') this.missing++;
    else this.#addUncommon(text, line);
  }

  /** Adds this column's cells of a block that begins in `line`. */
  addBlock(block: CleanBlock, column: number, line: number): void {
    const { rows, width, memory } = block;
    for (let row = 0, index = column; row < rows; row++, index += width) {
      const digits = memory.digits[index] as number;
      const decimals = memory.decimals[index] as number;
      const value = decimals === NOT_PLAIN ? 0 : digits / (POWERS[decimals] as number);
      if (decimals === NOT_PLAIN || this.notation.needsText(decimals, value))
        this.add(block.cell(row, column), block.lines?.[row] ?? line + row);
      else {
        this.#row++;
        this.#addPlain(digits, decimals, value);
      }
    }
  }

  #addPlain(digits: number, decimals: number, value: number, text?: string): void {
    if (digits === 0) this.zeros++;
    this.notation.addPlain(decimals, value, text);
    if (this.isOutlier?.(value)) this.outliers++;
    else if (this.#isSentinel(value)) this.#addSentinel(value, decimalFrom(digits, decimals));
    else {
      this.numbers.add(digits, decimals, value);
      this.sketch.add(this.#row, value);
    }
  }

  /** The distinct texts that occur in a mostly numeric column. The list is empty if the column has more text cells than number cells. */
  get odd(): readonly Word[] {
    return this.texts > this.numbers.count ? [] : [...this.words.values()];
  }

  /** Whether the column uses a sentinel that starts with 999, such as 999 or 9999.9. */
  get hasNines(): boolean {
    return this.sentinels.keys().some((value) => String(value).startsWith('999') && this.#isOutside(value));
  }

  /**
   * Decides which of the possible sentinels stand for missing values, and returns those sentinels.
   * The others are real readings, and this method adds them to `numbers`. Call this method only once.
   * @param hasNines whether any column of the file uses a sentinel such as 999. If no column does, 99 is a normal reading.
   */
  settleSentinels(readings: ReadonlySet<string>, hasNines: boolean): ReadonlySet<number> {
    const found = new Set(this.sentinelsOutside(hasNines).filter((value) => !readings.has(String(value))));
    for (const [value, { value: decimal, count }] of this.sentinels) if (!found.has(value)) this.numbers.addDecimal(decimal, count);
    return found;
  }

  /** Counts the cells that have a sentinel, a word, or a mark such as `none`. */
  cellsWith(value: number | string): number {
    return (typeof value === 'number' ? this.sentinels.get(value)?.count : (this.words.get(value)?.count ?? this.marks.get(value))) ?? 0;
  }

  /** Returns the sentinels that are declared missing, or lie far outside the range of the other values. */
  sentinelsOutside(hasNines: boolean): number[] {
    const mayCount = (value: number) => hasNines || value < 0 || value > 100;
    return [...this.sentinels.keys()].filter((value) => this.#declaredMissing.has(value) || (mayCount(value) && this.#isOutside(value)));
  }

  /** Whether a sentinel may be a reading: it is near the other values, they lead up to it, or it is a speed such as 999 beside 0. */
  isPlausible(value: number): boolean {
    const { level } = this.numbers;
    if (level === null || this.#declaredMissing.has(value)) return false;
    if (level.least === 0 && level.greatest === 0) return /^\d{3,4}$/.test(String(value));
    return isNear(value, level) || (value > 0 && !isFarFrom(value, level));
  }

  /** Whether a sentinel is far from the other values. One that repeats needs less: to be the only negative value, or large and not near. */
  #isOutside(value: number): boolean {
    const { level } = this.numbers;
    const repeats = this.cellsWith(value) > 1;
    if (level === null) return repeats && /^(-|99|888[.8])/.test(String(value));
    // Among whole numbers, 999 hPa continues 1000 hPa, and -99 dBm is as usual as -70 dBm.
    const isNext = Math.max(level.least - value, value - level.greatest) <= 1;
    const isUsual = value === -99 && level.greatest < 0 && !isAlone(value, -level.least);
    if (this.numbers.decimals === 0 && Number.isInteger(value) && (isNext || isUsual)) return false;
    const standsApart = (value < 0 && level.least >= 0) || (Math.abs(value) > SMALL_SENTINEL_MAX && !isNear(value, level));
    return isFarFrom(value, level) || (repeats && standsApart);
  }

  #isSentinel(value: number): boolean {
    if (Math.abs(value) >= OVERFLOW) return this.sentinels.size < WORDS_MAX || this.sentinels.has(value);
    return (
      (sieve[value & SIEVE_MASK] === 1 && SENTINELS.has(value)) || (this.#declaredMissing.size > 0 && this.#declaredMissing.has(value))
    );
  }

  #addSentinel(value: number, decimal: Decimal): void {
    this.sentinels.getOrInsert(value, { value: decimal, count: 0 }).count++;
  }

  #addUncommon(text: string, line: number): void {
    const word = this.words.get(text);
    if (word === undefined && isMissingMark(text)) {
      this.missing++;
      const count = this.marks.get(text);
      this.marks.set(count === undefined ? ownText(text) : text, (count ?? 0) + 1);
      return;
    }
    const number = word === undefined ? this.#numberIn(text) : null;
    this.notation.add(text, number !== null);
    if (number === null) {
      this.texts++;
      if (word !== undefined) word.count++;
      else if (this.words.size < WORDS_MAX) this.words.set(ownText(text), { text: ownText(text), line, count: 1 });
      return;
    }
    if (number.unit !== '') {
      this.units.add(number.unit);
      this.withUnit++;
    }
    const value = toNumber(number.value);
    if (value === 0) this.zeros++;
    if (this.isOutlier?.(value)) this.outliers++;
    else if (this.#isSentinel(value)) this.#addSentinel(value, number.value);
    else {
      this.numbers.addDecimal(number.value);
      this.sketch.add(this.#row, value);
    }
  }

  #numberIn(text: string): MeasuredNumber | null {
    // To save time in a column with many texts and no number so far, parse only the cells that look like numbers.
    if (this.texts > CACHE_MAX && this.numbers.count === 0 && !MAY_BE_NUMBER.test(text)) return null;
    const cached = this.#cache.get(text);
    if (cached !== undefined) return cached;
    const number = this.#parse(text, this.notation.mark);
    if (this.#cache.size < CACHE_MAX) this.#cache.set(ownText(text), number);
    return number;
  }
}
