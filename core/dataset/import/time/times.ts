/**
 * Parses the dates and times in imported files, and formats times as ISO 8601. Common formats are parsed without regular expressions,
 * because a large file has millions of times. Rare formats are first rewritten by spellings.ts.
 */
import { isOddDate, respelled, respelledClock, spanStart } from './spellings.ts';
import { zoneMeanings } from './zone-abbreviations.ts';

/** The order of day, month and year in a date. The parser ignores this order if the date starts with a four-digit year. */
export type DateOrder = 'day-first' | 'month-first' | 'year-first';

/** A point in time, as seconds and nanoseconds since 1970. The value is in UTC, or in local time if the zone is unknown. */
export interface Moment {
  readonly seconds: number;
  readonly nanos: number;
}

export const secondsOf = ({ seconds, nanos }: Moment): number => seconds + nanos / 1e9;

const NUMBERS_MAX = 10;
const ZERO = 0x30;
const COLON = 0x3a;
const POINT = 0x2e;
const COMMA = 0x2c;
const SPACE = 0x20;
const MINUS = 0x2d;
const PLUS = 0x2b;
const SLASH = 0x2f;
/** The `T` of ISO 8601. */
const T = 0x54;
/** The `Z` that ends a time in UTC. */
const Z = 0x5a;

/** The `.m` of `a.m.`, but not the first letter of a zone such as `MST`. */
const restOfHalf = /^[.\s]*m(?![a-z])/i;
/** A word for a.m. or p.m. may come before the hour. */
const startsAsClock = /^\d\d?(?::| ?h)|^\D{1,12}\d\d?[:時时点시]/;

const monthNames = [
  'jan january januar janvier janv ene enero gen gennaio januari',
  'feb february februar février févr fév fevrier febrero febbraio februari',
  'mar march märz mär mrz mars marzo maart mrt',
  'apr april avr avril abr abril aprile',
  'may mai mayo mag maggio mei',
  'jun june juni juin junio giu giugno',
  'jul july juli juil juillet julio lug luglio',
  'aug august août aout ago agosto augustus',
  'sep sept september septembre septiembre set settembre',
  'oct october okt oktober octobre octubre ott ottobre',
  'nov november novembre noviembre',
  'dec december dez dezember déc décembre decembre dic diciembre dicembre',
];
const months = new Map(monthNames.flatMap((names, index) => names.split(' ').map((name) => [name, index + 1] as const)));
const englishDays = 'mon monday tue tues tuesday wed wednesday thu thur thurs thursday fri friday sat saturday sun sunday';
const weekdays = new Set(`${englishDays} mo di mi do fr sa so montag dienstag mittwoch donnerstag freitag samstag sonntag`.split(' '));

/** Whether a word in lower case can be part of a date or time, such as `march`, `fri` or `pm`. */
export const isDateWord = (word: string) => months.has(word) || weekdays.has(word) || /^(?:[ap]m|st|[nr]d|th)$/.test(word);

/** Maps the Chinese, Japanese and Korean suffixes for year, month, day, hour, minute and second to the usual separators. */
const eastern = new Map(
  Object.entries({ 年月년월: MINUS, 日秒일초: SPACE, 時时点分시분: COLON }).flatMap(([suffixes, sign]) =>
    [...suffixes].map((suffix) => [suffix.charCodeAt(0), sign] as const),
  ),
);

/** Parses dates and times of day. Each call stores its result in the public fields, replacing the previous result. */
export class TimeScanner {
  /** Days since 1970. */
  days = 0;
  /** Seconds since midnight. */
  clock = 0;
  hasClock = false;
  nanos = 0;
  /** Minutes east of UTC, or null if the text has no zone. */
  offset: number | null = null;
  /** The abbreviation from which `offset` comes, if it has several meanings. `offset` then has the first meaning. */
  ambiguousZone: string | null = null;
  /** Whether the text is a span of time. The other fields then describe its start. */
  isSpan = false;
  /** Whether the result depends on the `order` argument. */
  isOrdered = false;
  readonly #numbers = new Float64Array(NUMBERS_MAX);
  readonly #lengths = new Uint8Array(NUMBERS_MAX);
  /** The separator before each number. */
  readonly #signs = new Uint8Array(NUMBERS_MAX);
  #count = 0;
  #month = 0;
  /** How many numbers come before the month name. */
  #monthAt = 0;
  /** 12 for p.m., 0 for a.m., -1 for a 24-hour clock. */
  #half = -1;

  /** Reads a date with an optional time of day. For an interval such as `01.02.2024 00:00 - 01.02.2024 01:00`, reads the start. */
  date(text: string, order: DateOrder): boolean {
    if (this.#date(text, order)) return true;
    const isShort = text.length < (text.charCodeAt(text.length - 1) > 0xff ? 7 : 11);
    if (isShort ? !isOddDate(text) : text.length >= 100) return false;
    const read = (part: string) => this.#date(part, order) || this.#date(respelled(part), order);
    return this.#span(text, read) || this.#date(respelled(text), order);
  }

  #span(text: string, read: (start: string) => boolean): boolean {
    const span = spanStart(text);
    const hasEnd = span !== null && (read(span.end) || this.#time(span.end));
    this.isSpan = hasEnd && read(span.start) && (this.hasClock || !span.end.includes(':'));
    return this.isSpan;
  }

  #date(text: string, order: DateOrder): boolean {
    const next = this.#tokens(text) ? this.#readDate(order) : 0;
    return next > 0 && this.#readClock(next);
  }

  /** Reads a time of day. For an interval such as `08:00 - 08:15`, reads the start. */
  time(cell: string): boolean {
    // `08:00-08:15` is read as a span. It could also be a time with an offset, but programs that write an offset also write the seconds.
    if (cell.length > 8 && !(cell.charCodeAt(5) === COLON && this.#time(cell)) && this.#span(cell, (part) => this.#time(part))) return true;
    return this.#time(cell) || (cell.length < 50 && startsAsClock.test(cell) && this.#time(respelledClock(cell)));
  }

  #time(text: string): boolean {
    return this.#tokens(text) && this.#month === 0 && this.#count >= (this.#half < 0 ? 2 : 1) && this.#readClock(0);
  }

  /** Splits a text into numbers and separators. Returns false if the text cannot be a time. */
  #tokens(text: string): boolean {
    this.#count = 0;
    this.#month = 0;
    this.#half = -1;
    this.offset = null;
    this.ambiguousZone = null;
    this.isSpan = false;
    const length = text.length;
    if (length < 4 || length > 50) return false;
    let sign = 0;
    let hasColon = false;
    for (let at = 0; at < length;) {
      const code = text.charCodeAt(at);
      if (code >= 0x30 && code <= 0x39) {
        if (this.#count === NUMBERS_MAX) return false;
        const begin = at;
        let value = 0;
        for (let digit = code; digit >= 0x30 && digit <= 0x39; digit = ++at < length ? text.charCodeAt(at) : 0)
          value = value * 10 + digit - 0x30;
        this.#numbers[this.#count] = value;
        this.#lengths[this.#count] = at - begin;
        this.#signs[this.#count++] = sign;
        sign = 0;
      } else if (((code === PLUS || code === MINUS) && hasColon) || (code === Z && at === length - 1 && this.#count > 0)) {
        this.offset = code === Z ? 0 : readOffset(text.slice(at));
        this.ambiguousZone = null;
        return this.offset !== null;
      } else if (isSpace(code)) {
        if (sign === 0) sign = SPACE;
        at++;
      } else if (code === COLON || code === POINT || code === COMMA || code === MINUS || code === SLASH) {
        if (sign !== 0 && sign !== SPACE) return false;
        hasColon ||= code === COLON;
        sign = code;
        at++;
      } else if (isLetter(code)) {
        const begin = at;
        while (at < length && isLetter(text.charCodeAt(at))) at++;
        const word = text.slice(begin, at);
        if (word === 'T' || word === 't') {
          if (this.#count === 0) return false;
          hasColon = true;
          sign = T;
        } else if (word === 'h' && text.charCodeAt(at) >= ZERO) {
          // `08h15`
          hasColon = true;
          sign = COLON;
        } else {
          if (!this.#word(word.toLowerCase(), text.charCodeAt(at) === POINT || hasColon)) return false;
          sign = 0;
        }
        // `a.m.`, `A. M.`, `Jan.`
        if (this.#half >= 0 && word.length === 1) at += restOfHalf.exec(text.slice(at))?.[0].length ?? 0;
        while (text.charCodeAt(at) === POINT || (this.#half >= 0 && isSpace(text.charCodeAt(at)))) at++;
      } else if (eastern.has(code)) {
        while (isSpace(text.charCodeAt(++at)));
        const next = text.charCodeAt(at);
        sign = next >= ZERO && next <= ZERO + 9 ? (eastern.get(code) as number) : SPACE;
        hasColon ||= sign === COLON;
      } else return false;
    }
    return this.#count > 0 && (sign === 0 || sign === SPACE);
  }

  #word(word: string, mayBeHalf: boolean): boolean {
    const month = months.get(word);
    if (month !== undefined && this.#month === 0 && this.#count < 3) {
      this.#month = month;
      this.#monthAt = this.#count;
      return true;
    }
    if (word === 'am' || word === 'pm' || (mayBeHalf && (word === 'a' || word === 'p'))) {
      this.#half = word.startsWith('p') ? 12 : 0;
      return this.#count > 0;
    }
    if (this.#count === 0) return weekdays.has(word);
    if (word === 'uhr' || word === 'h') return true;
    const meanings = zoneMeanings.get(word);
    if (meanings === undefined) return false;
    this.offset = meanings[0].offset;
    this.ambiguousZone = meanings.length > 1 ? word : null;
    return true;
  }

  /** Parses the date. Returns how many numbers it consumed, or 0 if there is no valid date. */
  #readDate(order: DateOrder): number {
    // Object destructuring is used because array destructuring would create an iterator for each row.
    const { 0: a = 0, 1: b = 0, 2: c = 0 } = this.#numbers;
    const { 0: lengthA = 0, 1: lengthB = 0, 2: lengthC = 0 } = this.#lengths;
    this.isOrdered = false;
    if (this.#month > 0) {
      // `Jan 2024`
      if (this.#count === 1) return lengthA === 4 && this.#setDate(a, this.#month, 1) ? 1 : 0;
      // `Jan 31 12:00:00 2024`
      if (this.#monthAt === 0 && this.#count > 3 && this.#lengths[this.#count - 1] === 4 && this.#signs[this.#count - 1] === SPACE)
        return this.#setDate(this.#numbers[--this.#count] as number, this.#month, a) ? 1 : 0;
      // Reject a date without a year, such as `Jan 31 12:00:00`.
      if (lengthA <= 2 && lengthB === 2 && this.#count > 2 && this.#count < 6 && this.#signs[1] === SPACE && this.#signs[2] === COLON)
        return 0;
      if (lengthA === 4) return this.#setDate(a, this.#month, b) ? 2 : 0;
      return (lengthB === 4 || lengthB === 2) && lengthA <= 2 && this.#setDate(fullYear(b, lengthB), this.#month, a) ? 2 : 0;
    }
    if (lengthA === 8) return this.#setDate(Math.floor(a / 10_000), Math.floor(a / 100) % 100, a % 100) ? 1 : 0;
    if (lengthA === 14 || lengthA === 12) return this.#readPacked(lengthA === 14 ? a : a * 100) ? 1 : 0;
    // A date and hour, such as `2024013008`. A Unix time also has ten digits, but Unix times stay below 1.9e9 until 2030.
    // So a ten-digit number is read as a date and hour only if it is at least 1.9e9.
    if (lengthA === 10) return a >= 1.9e9 && this.#count === 1 && this.#readPacked(a * 10_000) ? 1 : 0;
    // `2024-01`
    if (this.#count === 2 && lengthA === 4 && lengthB === 2 && (this.#signs[1] === MINUS || this.#signs[1] === SLASH))
      return this.#setDate(a, b, 1) ? 2 : 0;
    // A year and a day of the year, as in `2024-030T08:00`. The time of day is required, because `2024-030` alone is more likely an ID.
    if (this.#count > 2 && lengthA === 4 && lengthB === 3 && this.#signs[1] === MINUS && b > 0 && b <= 366) {
      const isYear = this.#setDate(a, 1, 1);
      this.days += b - 1;
      return isYear && this.days < daysSince1970(a + 1, 1, 1) ? 2 : 0;
    }
    if (this.#count < 3 || this.#signs[1] !== this.#signs[2] || lengthB > 2) return 0;
    const sign = this.#signs[1];
    if (sign !== MINUS && sign !== SLASH && sign !== POINT) return 0;
    if (lengthA === 4) return lengthC <= 2 && this.#setDate(a, b, c) ? 3 : 0;
    if (lengthA > 2 || (lengthC !== 4 && lengthC !== 2)) return 0;
    this.isOrdered = true;
    if (order === 'year-first') return lengthA === 2 && this.#setDate(fullYear(a, 2), b, c) ? 3 : 0;
    const year = fullYear(c, lengthC);
    return (order === 'day-first' ? this.#setDate(year, b, a) : this.#setDate(year, a, b)) ? 3 : 0;
  }

  /** Parses a date and time without separators, such as `20240131120000`. */
  #readPacked(packed: number): boolean {
    const date = Math.floor(packed / 1e6);
    if (this.#count > 2 || !this.#setDate(Math.floor(date / 10_000), Math.floor(date / 100) % 100, date % 100)) return false;
    // Split the digits after the date into hour, minute and second, as if the text had colons. A fraction moves behind them.
    this.#numbers.set([Math.floor(packed / 1e4) % 100, Math.floor(packed / 100) % 100, packed % 100, this.#numbers[1] as number], 1);
    this.#lengths.set([2, 2, 2, this.#lengths[1] as number], 1);
    this.#signs.set([COLON, COLON, COLON, POINT], 1);
    this.#count += 3;
    return true;
  }

  #setDate(year: number, month: number, day: number): boolean {
    if (year < 1800 || year > 2200 || month < 1 || month > 12 || day < 1 || day > daysInMonth(year, month)) return false;
    this.days = daysSince1970(year, month, day);
    return true;
  }

  #readClock(first: number): boolean {
    const numbers = this.#numbers;
    const count = this.#count - first;
    this.clock = 0;
    this.nanos = 0;
    this.hasClock = count > 0;
    if (count === 0) return this.#half < 0;
    let hour = numbers[first] as number;
    let minute = count > 1 ? (numbers[first + 1] as number) : 0;
    let second = count > 2 ? (numbers[first + 2] as number) : 0;
    const length = this.#lengths[first] as number;
    if (count === 1 && length > 2) {
      // `T1230` or `T123000`
      if (length !== 4 && length !== 6) return false;
      second = length === 6 ? hour % 100 : 0;
      const packed = length === 6 ? Math.floor(hour / 100) : hour;
      hour = Math.floor(packed / 100);
      minute = packed % 100;
    } else if (length > 2) return false;
    const separator = this.#signs[first + 1];
    if (count > 1 && separator !== COLON && separator !== POINT) return false;
    // Allow one-digit minutes and seconds, because simple loggers write times such as `8:5:3`.
    const shortest = separator === COLON && (count > 2 || first > 0) ? 1 : 2;
    for (let at = first + 1; at < first + Math.min(count, 3); at++)
      if (this.#signs[at] !== separator || (this.#lengths[at] !== 2 && this.#lengths[at] !== shortest)) return false;
    if (count > 3) {
      const sign = this.#signs[first + 3];
      const digits = this.#lengths[first + 3] as number;
      if (count > 4 || (sign !== POINT && sign !== COMMA && !(sign === COLON && digits === 3))) return false;
      this.nanos = Math.floor((numbers[first + 3] as number) * 10 ** (9 - digits) + 1e-6);
    }
    if (this.#half >= 0) {
      if (hour < 1 || hour > 12) return false;
      hour = (hour % 12) + this.#half;
    }
    // 24:00 is the end of the day. A leap second becomes the first second of the next minute.
    if (hour > 24 || minute > 59 || second > 60 || (hour === 24 && minute + second > 0)) return false;
    this.clock = hour * 3600 + minute * 60 + second;
    return true;
  }
}

function isSpace(code: number): boolean {
  return code === SPACE || code === 0xa0 || code === 0x202f;
}

function isLetter(code: number): boolean {
  return (code >= 0x61 && code <= 0x7a) || (code >= 0x41 && code <= 0x5a) || (code >= 0xc0 && code <= 0x24f);
}

/** Maps two-digit years to the range 1950 to 2049. */
function fullYear(year: number, length: number): number {
  return length === 4 ? year : year + (year < 50 ? 2000 : 1900);
}

const monthDays = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

export function daysInMonth(year: number, month: number): number {
  return month === 2 && year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : (monthDays[month - 1] as number);
}

/** Returns the number of days from 1 January 1970 to a date in the Gregorian calendar. */
export function daysSince1970(year: number, month: number, day: number): number {
  const shifted = month <= 2 ? year - 1 : year;
  const dayOfYear = Math.floor((153 * (month + (month > 2 ? -3 : 9)) + 2) / 5) + day - 1;
  return shifted * 365 + Math.floor(shifted / 4) - Math.floor(shifted / 100) + Math.floor(shifted / 400) + dayOfYear - 719_468;
}

/** Parses `+02:00`, `-0500` or `+1` as minutes east of UTC. Returns null for an invalid offset. */
export function readOffset(text: string): number | null {
  const [, sign, hours, minutes = '0'] = /^([+-])(\d{1,2})(?::?(\d\d))?$/.exec(text.trim()) ?? [];
  const offset = (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
  // Reject the end of `08:00:00-250`, in which the three digits are milliseconds and not an offset.
  if (/^-\d{3}$/.test(text) && Number(minutes) % 15 !== 0) return null;
  return Number(minutes) < 60 && offset >= -12 * 60 && offset <= 14 * 60 ? offset : null;
}

const TWO_DIGITS = Array.from({ length: 60 }, (_, value) => String(value).padStart(2, '0'));
/** `Date` formats slowly, and consecutive times mostly share their hour. */
let lastHour = { seconds: 0, text: '1970-01-01T00:' };

/** Formats whole seconds since 1970 as a date and time in ISO 8601, without a zone. */
export function isoClock(seconds: number): string {
  const hour = Math.floor(seconds / 3600) * 3600;
  if (hour !== lastHour.seconds) lastHour = { seconds: hour, text: new Date(hour * 1000).toISOString().slice(0, -'00:00.000Z'.length) };
  return `${lastHour.text}${TWO_DIGITS[Math.floor((seconds - hour) / 60)]}:${TWO_DIGITS[(seconds - hour) % 60]}`;
}

/** Formats a time as ISO 8601, without a zone if `offset` is null. A fraction of a second gets six digits, or nine if needed. */
export function isoTime({ seconds, nanos }: Moment, offset: number | null): string {
  const local = isoClock(Math.floor(seconds + (offset ?? 0) * 60));
  const digits = String(nanos).padStart(9, '0');
  const fraction = nanos === 0 ? '' : `.${nanos % 1000 === 0 ? digits.slice(0, 6) : digits}`;
  return local + fraction + (offset === null ? '' : isoOffset(offset));
}

/** Formats an offset in minutes as `+01:00`, or as `Z` for UTC. */
export function isoOffset(offset: number): string {
  if (offset === 0) return 'Z';
  const minutes = Math.abs(offset);
  return `${offset < 0 ? '-' : '+'}${String(Math.floor(minutes / 60)).padStart(2, '0')}:${String(minutes % 60).padStart(2, '0')}`;
}
