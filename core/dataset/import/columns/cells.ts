/**
 * Converts the text cells of an imported file to the cells of a stored table, in which numbers and times are fixed-point integers
 * (docs/spec/proofs.md, "The table"). The file has already been inspected: the `Plan` says how to parse it, and each `ColumnRecipe` has a
 * column's kind, unit and missing values.
 */

import { type Decimal, toFixedPoint } from '../../decimal.ts';
import { type Column, EMPTY } from '../../table/table.ts';
import { type CleanBlock, NOT_PLAIN } from '../formats/clean-block.ts';
import { ownText } from '../formats/records.ts';
import type { Plan } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';
import { TimeReader } from '../time/reader.ts';
import type { TimeSummary } from '../time/summary.ts';
import type { Moment } from '../time/times.ts';
import { isMissingMark } from './cell-class.ts';
import { cutTo, TITLE_BYTES_MAX } from './cut-text.ts';
import { markOf } from './decimal-marks.ts';
import { parserOf } from './durations.ts';
import { decimalFrom, NumberReader, POWERS, toNumber } from './numbers.ts';
import { decimalOf, keptDecimals, storedUnit, timeStorage } from './precision.ts';
import { cellIndexOf } from './series.ts';

const TEXTS_MAX = 1000;
/** The unit of times that are stored in a number column instead of the table's time column. */
const UNIX_SECONDS_UNIT = 's{since1970}';

/**
 * Converts the cells of one column.
 * The recipe's `words` (such as `ERR`) and `sentinels` (such as -999) stand for missing values, and become empty cells.
 */
export class ColumnCells {
  readonly recipe: ColumnRecipe;
  readonly kind: 'number' | 'text';
  /** How many numbers have counted as missing so far. */
  outliers = 0;
  readonly #index: number;
  readonly #decimals: number;
  readonly #reader: NumberReader;
  /** The reader for a column of dates. Null for the main time column, and for columns that do not contain dates. */
  readonly #dates: TimeReader | null;
  readonly #plan: Plan;
  /** Maps raw cell texts to their trimmed and normalized form. Most columns repeat a few values, so `TEXTS_MAX` entries are enough. */
  readonly #texts = new Map<string, string>();
  readonly #hasMissingNumbers: boolean;
  #isRounded = false;

  constructor(recipe: ColumnRecipe, plan: Plan) {
    this.recipe = recipe;
    this.#plan = plan;
    this.#index = cellIndexOf(plan, recipe.position);
    this.#hasMissingNumbers = recipe.sentinels.size > 0 || recipe.summary.isOutlier !== null;
    this.#reader = new NumberReader(markOf(plan, recipe.position));
    const dates = recipe.kind === 'time' ? plan.dates.find(({ parts }) => parts[0]?.column === recipe.position) : undefined;
    this.#dates = dates === undefined ? null : new TimeReader(dates, plan.mark);
    const decimals = keptDecimals(recipe);
    this.kind = decimals === null ? 'text' : 'number';
    this.#decimals = decimals ?? 0;
  }

  /** Returns this numeric column's value in `row`, as a fixed-point integer. Most are safe integers, which are much quicker than bigints. */
  integer(row: readonly string[]): number | bigint {
    if (this.#dates !== null) return this.#dates.readOther(row, this.#plan.zone) === 'time' ? this.#store(decimalOf(this.#dates)) : EMPTY;
    const cell = row[this.#index] ?? '';
    const reader = this.#reader;
    return reader.read(cell) || reader.read(cell.trim())
      ? this.plain(reader.digits, reader.decimals)
      : this.#store(this.#number(cell.trim()));
  }

  /** Works like {@link integer}, for the number digits / 10^decimals. */
  plain(digits: number, decimals: number): number | bigint {
    if (this.#hasMissingNumbers && this.#leavesOut(digits / (POWERS[decimals] as number))) return EMPTY;
    const integer = this.#decimals >= decimals ? digits * (POWERS[this.#decimals - decimals] as number) : Number.POSITIVE_INFINITY;
    return Math.abs(integer) <= Number.MAX_SAFE_INTEGER ? integer : this.#store(decimalFrom(digits, decimals));
  }

  /**
   * Works like {@link plain} for a block's rows from `from` on, until `halves` is full of 32-bit halves, the lower one first.
   * Returns false if a cell needs more than scaling. The caller must then convert all these cells one by one.
   */
  copyPlain({ memory, width }: CleanBlock, from: number, halves: Int32Array): boolean {
    if (this.kind === 'text' || this.#hasMissingNumbers) return false;
    const { digits, decimals } = memory;
    for (let half = 0, at = from * width + this.recipe.position; half < halves.length; half += 2, at += width) {
      const places = decimals[at] as number;
      const integer = (digits[at] as number) * (POWERS[this.#decimals - places] ?? Number.NaN);
      if (places === NOT_PLAIN || !Number.isSafeInteger(integer)) return false;
      halves[half] = integer;
      halves[half + 1] = Math.floor(integer / 2 ** 32);
    }
    return true;
  }

  /** Returns null if the cell counts as missing. */
  #number(text: string): Decimal | null {
    const { position } = this.recipe;
    if (isMissingText(text, this.recipe)) return null;
    const number = parserOf(this.#plan, position)(text, markOf(this.#plan, position));
    return number === null || (this.#hasMissingNumbers && this.#leavesOut(toNumber(number.value))) ? null : number.value;
  }

  /** Returns whether a number counts as missing, and counts it if so. */
  #leavesOut(value: number): boolean {
    const isMissing = this.recipe.sentinels.has(value) || this.recipe.summary.isOutlier?.(value) === true;
    if (isMissing) this.outliers++;
    return isMissing;
  }

  text(row: readonly string[]): string {
    const cell = row[this.#index] ?? '';
    // A number column is stored as text if it has no readings, or if they are too large. Its missing values must stay missing.
    if (this.recipe.kind === 'number' && this.#number(cell.trim()) === null) return '';
    const cached = this.#texts.get(cell);
    if (cached !== undefined) return cached;
    const text = cell.trim();
    const kept = isMissingText(text, this.recipe) ? '' : text.normalize('NFC').trim();
    if (this.#texts.size < TEXTS_MAX) this.#texts.set(ownText(cell), ownText(kept));
    return kept;
  }

  /** Returns the column's metadata. Call this after all cells have been read. */
  describe(): Column {
    const unit = this.#dates === null ? this.recipe.unit : UNIX_SECONDS_UNIT;
    const title = cutTo(this.recipe.title ?? this.recipe.name, TITLE_BYTES_MAX);
    if (this.kind === 'text') return { kind: 'text', title, unit: '', decimals: 0, rounded: false };
    // A unit such as `0.1 °C` becomes `°C`, and the column gets one more decimal place.
    return { kind: 'number', title, ...storedUnit(this.recipe, unit ?? '', this.#decimals), rounded: this.#isRounded };
  }

  #store(value: Decimal | null): bigint {
    const fixed = value && toFixedPoint(value, this.#decimals);
    if (fixed === null) return EMPTY;
    if (fixed.error.digits !== 0n) this.#isRounded = true;
    return fixed.integer;
  }
}

/**
 * Builds the time column. If a gap between two consecutive times is too long for a time column, the result is a number column.
 * If no row has a time, the result is a text column.
 */
export class TimeCells {
  readonly kind: 'number' | 'text';
  readonly #column: Column;
  #isRounded: boolean;

  constructor(name: string, times: TimeSummary, zone: string | null) {
    const { kind, decimals } = timeStorage(times);
    const unit = { time: 's', number: UNIX_SECONDS_UNIT, text: '' }[kind];
    const title = cutTo(name, TITLE_BYTES_MAX);
    this.kind = kind === 'text' ? 'text' : 'number';
    this.#column = { kind, title, ...(kind === 'time' && zone !== null && { zone }), unit, decimals, rounded: false };
    this.#isRounded = kind !== 'text' && times.decimals > Math.max(0, decimals);
  }

  integer({ seconds, nanos }: Moment): number | bigint {
    const { decimals } = this.#column;
    if (decimals >= 0) {
      const whole = seconds * (POWERS[decimals] as number);
      const fraction = nanos / (POWERS[9 - decimals] as number);
      if (Number.isInteger(fraction) && Math.abs(whole) < 2 ** 52) return whole + fraction;
    }
    if (decimals < 0 && seconds % 10 ** -decimals !== 0) this.#isRounded = true;
    return toFixedPoint(decimalOf({ seconds, nanos }), decimals)?.integer ?? EMPTY;
  }

  describe(): Column {
    return { ...this.#column, rounded: this.#isRounded };
  }
}

export function isMissingText(text: string, { words, marksKept }: ColumnRecipe): boolean {
  return text === '' || (isMissingMark(text) && !marksKept.has(text)) || words.has(text);
}
