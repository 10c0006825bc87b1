/**
 * Reads the time of each row during an import. The reader follows a `TimePlan`, which says which columns hold which part of the time, such
 * as the date, the hour or an epoch number. It stores each result in its own fields, where the next row replaces it.
 */
import type { DecimalMark } from '../../decimal.ts';
import { readUnit } from '../../units/spelling.ts';
import { isMissingMark } from '../columns/cell-class.ts';
import { parseNumber } from '../columns/numbers.ts';
import type { Layout, TimePart, TimePlan } from '../plan.ts';
import { offsetInCell } from './offsets.ts';
import { halfOfDay, tightSpan } from './spellings.ts';
import { daysInMonth, daysSince1970, TimeScanner } from './times.ts';
import { plainDays } from './unix-times.ts';
import type { Zone } from './zones.ts';

/** The upper limit for times, in seconds since 1970. This is roughly the year 5000. */
const SECONDS_MAX = 1e11;
const UPTIME_MAX = 365 * 86_400;
/** The maximum value of each whole-number component of a time. */
const greatest = {
  year: 2200,
  month: 12,
  day: 31,
  'day of the year': 366,
  hour: 24,
  minute: 59,
  millisecond: 999,
  'hour, minute and second': 240_000,
  'hour and minute': 2400,
} as const;

/** How each unit of elapsed time is converted to seconds. */
const elapsedUnits = new Map([
  ['s', { decimals: 0, step: 1 }],
  ['ms', { decimals: 3, step: 1 }],
  ['us', { decimals: 6, step: 1 }],
  ['min', { decimals: 0, step: 60 }],
  ['h', { decimals: 0, step: 3600 }],
  ['d', { decimals: 0, step: 86_400 }],
]);

/** Returns how a unit of elapsed time is converted to seconds, or undefined if it is not such a unit. */
export function elapsedUnitOf(unit: string): Pick<TimePlan, 'decimals' | 'step'> | undefined {
  return elapsedUnits.get(readUnit(unit, 'time').recorded);
}

export const isTimeColumn = (time: TimePlan | null, column: number): boolean => time?.parts.some((part) => part.column === column) === true;
export const timeNamesOf = ({ names }: Layout, time: TimePlan | null): string[] =>
  time?.parts.map(({ column }) => names[column] ?? '') ?? [];

export class TimeReader {
  /** Seconds since 1970. The value is in UTC if `offset` is known, and in local time if `offset` is null. */
  seconds = 0;
  nanos = 0;
  /** Minutes east of UTC, if the cell or the file specifies a zone. */
  offset: number | null = null;
  /** The zone abbreviations with several meanings that were read. */
  readonly ambiguousZones = new Set<string>();
  /** Whether a span of time was read. */
  hasSpans = false;
  #days = 0;
  #year: number;
  #month = 0;
  #lastOffset: { cell: string; minutes: number | null } = { cell: '', minutes: null };
  readonly #plan: TimePlan;
  readonly #mark: DecimalMark;
  readonly #scanner = new TimeScanner();

  constructor(plan: TimePlan, mark: DecimalMark) {
    this.#plan = plan;
    this.#mark = mark;
    this.#year = new Date(plan.start.seconds * 1000).getUTCFullYear();
  }

  /** Parses a row's time into `seconds`, `nanos` and `offset`. Returns `other` if the cells hold an invalid time. */
  read(cells: readonly string[]): 'time' | 'empty' | 'other' {
    this.seconds = 0;
    this.nanos = 0;
    this.#days = 0;
    this.offset = this.#plan.offset;
    let isEmpty = false;
    for (const { column, part } of this.#plan.parts) {
      const cell = (cells[column] ?? '').trim();
      if (cell !== '' && this.#add(cell, part)) continue;
      if (cell !== '' && !isMissingMark(cell)) return 'other';
      isEmpty = true;
    }
    if (isEmpty) return 'empty';
    const { offsetColumn } = this.#plan;
    if (offsetColumn !== undefined) {
      this.offset ??= this.#offsetIn((cells[offsetColumn] ?? '').trim());
      if (this.offset === null && this.#lastOffset.cell !== '') return 'other';
    }
    this.seconds += this.#days * 86_400 - (this.offset ?? 0) * 60;
    return 'time';
  }

  /** Like `read`, but for a date column other than the main time column, such as a modification time. */
  readOther(cells: readonly string[], zone: Zone | null): 'time' | 'empty' | 'other' {
    const found = this.read(cells);
    if (found === 'time' && this.offset === null && zone !== null) this.settle(zone.offsetOf(this.seconds));
    return found;
  }

  /** Converts the result of the last `read` from local time to UTC. */
  settle(offsetSeconds: number): void {
    this.seconds -= offsetSeconds;
    this.offset = offsetSeconds / 60;
  }

  #add(cell: string, part: TimePart): boolean {
    const scan = this.#scanner;
    if (part === 'date' || part === 'clock') {
      const { hasTightSpans, order } = this.#plan;
      const isValid = part === 'date' ? scan.date(hasTightSpans ? cell.replace(tightSpan, '$1 - $2') : cell, order) : scan.time(cell);
      if (!isValid) return false;
      if (part === 'date') this.#days = scan.days;
      this.seconds += scan.clock;
      this.nanos += scan.nanos;
      if (scan.offset !== null) this.offset = this.#scannedOffset();
      this.hasSpans ||= scan.isSpan;
      return true;
    }
    if (part === 'epoch') {
      if (this.#plan.start.seconds === 0) this.offset = 0;
      // Reject times in 1970. Until its clock is set, a logger writes 0 or its uptime. Either value would look like a time in 1970.
      return this.#count(cell) && this.seconds > UPTIME_MAX;
    }
    if (part === 'seconds since the start') return this.#count(cell.includes(':') ? `${secondsIn(cell, this.#mark)} s` : cell);
    if (part === 'days since 1900' || part === 'fraction of the day' || part === 'second') return this.#addFractional(cell, part);
    if (part === 'half of the day') {
      const half = halfOfDay(cell);
      const isAfternoon = half === 'PM';
      const exists = isAfternoon || this.seconds < 13 * 3600;
      this.seconds = (this.seconds % 43_200) + (isAfternoon ? 43_200 : 0);
      return exists && half !== null;
    }
    if (part === 'zone') {
      this.offset = scan.time(`0:00:00 ${cell}`) ? this.#scannedOffset() : null;
      return this.offset !== null;
    }
    return this.#addWhole(Number(part === 'hour, minute and second' ? cell.replaceAll(/(?<=\d)[-_ ]/g, '') : cell), part);
  }

  /** Reads a cell of the column of offsets. An empty cell keeps the offset of the row above. */
  #offsetIn(cell: string): number | null {
    if (cell !== this.#lastOffset.cell && cell !== '' && !isMissingMark(cell)) this.#lastOffset = { cell, minutes: offsetInCell(cell) };
    return this.#lastOffset.minutes;
  }

  #scannedOffset(): number | null {
    const { ambiguousZone, offset } = this.#scanner;
    if (ambiguousZone === null) return offset;
    this.ambiguousZones.add(ambiguousZone);
    return this.#plan.meanings?.get(ambiguousZone) ?? offset;
  }

  #addWhole(value: number, part: keyof typeof greatest): boolean {
    if (!Number.isInteger(value) || value < 0 || value > greatest[part]) return false;
    if ((part === 'month' || part === 'day' || part === 'day of the year') && value === 0) return false;
    if (part === 'day of the year' && value === 366 && daysInMonth(this.#year, 2) === 28) return false;
    if (part === 'hour and minute') return this.#addWhole(value * 100, 'hour, minute and second');
    if (part === 'hour, minute and second' && (value % 100 > 60 || value % 10_000 >= 6000)) return false;
    if (part === 'minute' && value > 0 && this.seconds >= 86_400) return false;
    if (part === 'day' && value > daysInMonth(this.#year, this.#month)) return false;
    if (part === 'year') this.#year = value;
    else if (part === 'month') {
      this.#month = value;
      this.#days = daysSince1970(this.#year, value, 1);
    } else if (part === 'day') this.#days = daysSince1970(this.#year, this.#month, value);
    else if (part === 'day of the year') this.#days = daysSince1970(this.#year, 1, 1) + value - 1;
    else if (part === 'hour') this.seconds += value * 3600;
    else if (part === 'minute') this.seconds += value * 60;
    else if (part === 'millisecond') this.nanos = value * 1e6;
    else this.seconds += Math.floor(value / 10_000) * 3600 + (Math.floor(value / 100) % 100) * 60 + (value % 100);
    return true;
  }

  #addFractional(cell: string, part: 'days since 1900' | 'fraction of the day' | 'second'): boolean {
    const value = Number(plainDays(cell));
    // Spreadsheets count days from 30 December 1899, and their times are accurate to about a millisecond.
    const [seconds, steps] = part === 'second' ? [value, 1e9] : [(value - (part === 'days since 1900' ? 25_569 : 0)) * 86_400, 1000];
    const rounded = Math.round(seconds * steps);
    const whole = Math.floor(rounded / steps);
    this.seconds += whole;
    this.nanos = (rounded - whole * steps) * (1e9 / steps);
    return value >= 0 && whole < (part === 'second' ? 61 : SECONDS_MAX);
  }

  /** Reads an epoch time or elapsed time, exact to the nanosecond. */
  #count(cell: string): boolean {
    const number = parseNumber(cell, this.#mark);
    // A unit in the cell overrides the unit of the column.
    const count = number?.unit ? elapsedUnitOf(number.unit) : this.#plan;
    if (number === null || count === undefined) return false;
    const { decimals, step } = count;
    const { start } = this.#plan;
    const { exponent } = number.value;
    const digits = number.value.digits * BigInt(step);
    const places = exponent - decimals + 9;
    const since = places >= 0 ? digits * 10n ** BigInt(places) : digits / 10n ** BigInt(-places);
    const nanos = since + BigInt(start.nanos);
    const seconds = nanos / 1_000_000_000n - (nanos < 0n && nanos % 1_000_000_000n !== 0n ? 1n : 0n);
    this.seconds = Number(seconds) + start.seconds;
    this.nanos = Number(nanos - seconds * 1_000_000_000n);
    return Math.abs(this.seconds) < SECONDS_MAX;
  }
}

/** Converts a duration such as `26:00:01.5` to seconds. Returns an empty text for anything else. */
export function secondsIn(cell: string, mark: DecimalMark): string {
  const [, hours, minutes, seconds, fraction = '0'] = /^(\d{1,6}):([0-5]\d):([0-5]\d)(?:[.,](\d+))?$/.exec(cell) ?? [];
  return hours === undefined ? '' : `${Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)}${mark}${fraction}`;
}
