/**
 * Parses the numbers in an imported file, including thousands separators, currency signs and units, and collects statistics for a column.
 * Values and sums are exact decimals. In this file, a value's "size" is its absolute value.
 */
import { compareDecimals, DECIMAL_ZERO, type Decimal, type DecimalMark, parseDecimal } from '../../decimal.ts';
import type { Level } from '../../fields/placeholders.ts';
import { decimalText } from '../../table/facts.ts';
import { powerOfTen } from '../../table/integers.ts';
import { isUnit } from '../../units/spelling.ts';

const ZERO = 0x30;
const PLUS = 0x2b;
const MINUS = 0x2d;
/** A JavaScript number holds integers of up to 15 digits exactly. */
export const DIGITS_MAX = 15;

/** Looking a power of ten up is many times quicker than `**`. */
export const POWERS = Float64Array.from({ length: 64 }, (_, power) => 10 ** power);

/** Reads plain numbers such as `-12.50` without allocating memory. */
export class NumberReader {
  /** The value is digits / 10^decimals. */
  digits = 0;
  decimals = 0;
  readonly #mark: number;

  constructor(mark: DecimalMark) {
    this.#mark = mark.charCodeAt(0);
  }

  /**
   * Parses `text` into `digits` and `decimals`.
   * Returns false if the text is not a number. Also returns false for notations that only {@link parseNumber} can read.
   */
  read(text: string): boolean {
    const length = text.length;
    if (length === 0) return false;
    const sign = text.charCodeAt(0);
    const begin = sign === MINUS || sign === PLUS ? 1 : 0;
    let digits = 0;
    let point = -1;
    for (let at = begin; at < length; at++) {
      const code = text.charCodeAt(at);
      if (code >= ZERO && code <= ZERO + 9) digits = digits * 10 + code - ZERO;
      else if (code === this.#mark && point < 0) point = at;
      else return false;
    }
    const count = length - begin - (point < 0 ? 0 : 1);
    if (count === 0 || count > DIGITS_MAX) return false;
    this.digits = sign === MINUS ? -digits : digits;
    this.decimals = point < 0 ? 0 : length - 1 - point;
    return true;
  }
}

/** A number with its unit or currency sign. */
export interface MeasuredNumber {
  readonly value: Decimal;
  readonly unit: string;
}

const grouped = {
  '.': /^(\(?[-+]?)([1-9]\d{0,2}(?:([,'’ ])\d{3})(?:\3\d{3})*|\d*)(\.\d*)?([eE][-+]?\d{1,3})?([-)]?)( ?)(\D.{0,11})?$/u,
  ',': /^(\(?[-+]?)([1-9]\d{0,2}(?:([.'’ ])\d{3})(?:\3\d{3})*|\d*)(,\d*)?([eE][-+]?\d{1,3})?([-)]?)( ?)(\D.{0,11})?$/u,
} as const;
/**
 * Matches plain words, dates and times, which are the most frequent non-numeric cells.
 * Ruling them out early saves most of the time that it takes to detect a file's layout.
 */
const wordOrTime = /^(?:[ -/:-~]*$|\d+(?:-\d+-|:)\d)/;
const currency = /^([$€£¥]) ?(.*)$/u;

/** Parses `1,234.5`, `1.2e-3`, `(12)`, `12-`, `21.5 °C` and `85%`. Returns null if the text is not a number. */
export function parseNumber(text: string, mark: DecimalMark): MeasuredNumber | null {
  const direct = parseDecimal(text, mark);
  if (direct !== null) return { value: direct, unit: '' };
  if (wordOrTime.test(text)) return null;
  // Reject superscripts and subscripts, because the Unicode normalization below would turn `10²` into `102`.
  if (/\d[⁰¹²³⁴-⁹⁻₀-₉]/u.test(text)) return null;
  const plain = text
    .normalize('NFKC')
    .replaceAll(/[−–]/g, '-')
    .trim()
    .replace(/^([-+]) +(?=\d)/, '$1');
  const [, sign = '', amount = plain] = currency.exec(plain.replace(/^-([$€£¥])/u, '$1-')) ?? [];
  const match = grouped[mark].exec(amount);
  if (match === null) return null;
  const [, before = '', whole = '', , fraction = '', power = '', after = '', space = '', unit = sign] = match;
  const isBracketed = before.startsWith('(');
  if (isBracketed !== (after === ')') || (after === '-' && before !== '')) return null;
  // `12A` is an identifier, but `12 A` is an electric current.
  if (unit !== '' && unit !== sign && (!isUnit(unit) || (space === '' && /^[a-z]$/i.test(unit)))) return null;
  const value = parseDecimal(`${whole.replaceAll(/\D/g, '')}${fraction}${power}`, mark);
  if (value === null) return null;
  const isNegative = before.includes('-') || after !== '';
  return { value: isNegative ? { ...value, digits: -value.digits } : value, unit };
}

/** Reading the exponent of a 32-bit float is much quicker than `Math.log2`. */
const float = new Float32Array(1);
const floatBits = new Uint32Array(float.buffer);

/** The values of a column that have the same sign and the same power of two. `near` is the one nearest to 0, and `far` the farthest. */
export interface Band {
  near: number;
  far: number;
  count: number;
}

export const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
export const countIn = (bands: readonly Band[]): number => sum(bands.map(({ count }) => count));

/** Tracks the count, the minimum, the maximum and the exact sum of a column's numbers. */
export class NumberSummary {
  count = 0;
  /** The largest number of decimal places in any value, ignoring trailing zeros. */
  decimals = 0;
  /**
   * `smallest` is the value nearest to 0, and `finest` is the value with the finest resolution, such as 1.005 among 2 and 0.5.
   * Both ignore zeros, and are null until another value is added.
   */
  smallest: Decimal | null = null;
  finest: Decimal | null = null;
  #smallestSize = Number.POSITIVE_INFINITY;
  /** The power of ten of the last digit of `finest`. */
  #finestPlace = Number.POSITIVE_INFINITY;
  /** By the sign and the exponent of a 32-bit float. */
  readonly #bands = new Array<Band | undefined>(512);
  /** The extremes of the values passed to {@link add}. They change in place, because a counter has a new maximum in each row. */
  readonly #least = { value: Number.POSITIVE_INFINITY, digits: 0, decimals: 0 };
  readonly #greatest = { value: Number.NEGATIVE_INFINITY, digits: 0, decimals: 0 };
  /** The minimum and maximum passed to {@link addDecimal}. */
  #leastLong: Decimal | null = null;
  #greatestLong: Decimal | null = null;
  /**
   * The sums of the `digits` passed to {@link add}, with one sum for each number of decimal places.
   * A JavaScript number loses precision at 2^53. So before a sum gets that large, `add` moves it to `#sumLong`.
   */
  readonly #parts = new Array<number>(DIGITS_MAX + 1).fill(0);
  #sumLong = DECIMAL_ZERO;

  /** `value` must be digits / 10^decimals. */
  add(digits: number, decimals: number, value: number): void {
    this.count++;
    const part = (this.#parts[decimals] as number) + digits;
    const isFull = Math.abs(part) > 2 ** 52;
    if (isFull) this.#sumLong = sumOf(this.#sumLong, decimalFrom(part, decimals));
    this.#parts[decimals] = isFull ? 0 : part;
    if (value < this.#least.value) moveEnd(this.#least, value, digits, decimals);
    if (value > this.#greatest.value) moveEnd(this.#greatest, value, digits, decimals);
    this.#addToBand(value, 1);
    if (digits === 0) return;
    const size = Math.abs(value);
    // Update `smallest` and `finest` only if this value is nearer to 0, or has a digit to the right of the last digit of `finest`.
    const finerPlaces = this.#finestPlace + decimals;
    if (size < this.#smallestSize || (finerPlaces > 0 && digits % 10 ** finerPlaces !== 0))
      this.#noteExample(decimalFrom(digits, decimals), size);
  }

  #addToBand(value: number, count: number): void {
    float[0] = value;
    const index = (floatBits[0] as number) >>> 23;
    this.#bands[index] ??= { near: value, far: value, count: 0 };
    const band = this.#bands[index];
    band.count += count;
    if (Math.abs(value) < Math.abs(band.near)) band.near = value;
    else if (Math.abs(value) > Math.abs(band.far)) band.far = value;
  }

  #noteExample(value: Decimal, size: number): void {
    if (size < this.#smallestSize || this.smallest === null) {
      this.smallest = value;
      this.#smallestSize = size;
    }
    if (value.exponent >= this.#finestPlace) return;
    let index = value.exponent;
    for (let rest = value.digits; rest % 10n === 0n; rest /= 10n) index++;
    if (index >= this.#finestPlace) return;
    this.finest = value;
    this.#finestPlace = index;
    this.decimals = Math.max(0, -index);
  }

  /** The bands that have values, from small sizes to large ones. */
  get bands(): readonly Band[] {
    return this.#bands.filter((band) => band !== undefined).toSorted((left, right) => Math.abs(left.far) - Math.abs(right.far));
  }

  /** Adds `value` to the summary. `times` is the number of cells that hold this value. */
  addDecimal(value: Decimal, times = 1): void {
    this.count += times;
    const number = toNumber(value);
    this.#addToBand(number, times);
    if (value.digits !== 0n) this.#noteExample(value, Math.abs(number));
    this.#leastLong = extreme(this.#leastLong, value, -1);
    this.#greatestLong = extreme(this.#greatestLong, value, 1);
    this.#sumLong = sumOf(this.#sumLong, { ...value, digits: value.digits * BigInt(times) });
  }

  get least(): Decimal | null {
    return extreme(decimalAt(this.#least), this.#leastLong, -1);
  }

  get greatest(): Decimal | null {
    return extreme(decimalAt(this.#greatest), this.#greatestLong, 1);
  }

  /** The approximate range of the values. */
  get level(): Level | null {
    const { least, greatest } = this;
    return least && greatest && { least: toNumber(least), greatest: toNumber(greatest) };
  }

  get isConstant(): boolean {
    const { least, greatest } = this;
    return least !== null && greatest !== null && compareDecimals(least, greatest) === 0;
  }

  get sum(): Decimal {
    return this.#parts.reduce((total, part, decimals) => (part === 0 ? total : sumOf(total, decimalFrom(part, decimals))), this.#sumLong);
  }
}

type End = Record<'value' | 'digits' | 'decimals', number>;

function moveEnd(end: End, value: number, digits: number, decimals: number): void {
  end.value = value;
  end.digits = digits;
  end.decimals = decimals;
}

const decimalAt = ({ value, digits, decimals }: End) => (Number.isFinite(value) ? decimalFrom(digits, decimals) : null);
export const decimalFrom = (digits: number, decimals: number): Decimal => ({ digits: BigInt(digits), exponent: -decimals });
export const toNumber = ({ digits, exponent }: Decimal): number => Number(`${digits}e${exponent}`);

function extreme(left: Decimal | null, right: Decimal | null, sign: number): Decimal | null {
  if (left === null || right === null) return left ?? right;
  return compareDecimals(left, right) * sign >= 0 ? left : right;
}

function sumOf(left: Decimal, right: Decimal): Decimal {
  const exponent = Math.min(left.exponent, right.exponent);
  const aligned = (value: Decimal) => value.digits * powerOfTen(value.exponent - exponent);
  return { digits: aligned(left) + aligned(right), exponent };
}

/** Formats a decimal without scientific notation. */
export function plainDecimal({ digits, exponent }: Decimal): string {
  const text = decimalText(digits, -exponent);
  return exponent < 0 ? text.replace(/\.?0+$/, '') : text;
}
