/** Formats decimals, times and durations in the user's language. Decimals are never converted to floating point, so they stay exact. */

import { DAY_MS } from '../../core/base/durations.ts';
import { parseTimestamp } from '../../core/dataset/timestamp.ts';

const formats = new Map<string, Intl.NumberFormat>();

/** Returns a cached `Intl.NumberFormat`. Creating one is slow, and a table formats thousands of cells while it scrolls. */
export function numberFormat(language: string, options: Intl.NumberFormatOptions = {}): Intl.NumberFormat {
  const key = language + JSON.stringify(options);
  const format = formats.get(key) ?? new Intl.NumberFormat(language, options);
  formats.set(key, format);
  return format;
}

const dateFormats = new Map<string, Intl.DateTimeFormat>();

/** Like {@link numberFormat}, for dates and times. */
export function dateFormat(language: string, options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const key = language + JSON.stringify(options);
  const format = dateFormats.get(key) ?? new Intl.DateTimeFormat(language, options);
  dateFormats.set(key, format);
  return format;
}

/** Formats a decimal string such as `-1234.50` with the language's separators, without rounding. */
export function localDecimal(text: string, language: string): string {
  const match = /^(-?)(\d+)(?:\.(\d+))?(e[+-]?\d+)?$/i.exec(text);
  if (match === null) return text;
  const [, minus = '', whole = '', fraction, exponent = ''] = match;
  const grouped = numberFormat(language).format(BigInt(whole));
  return `${minus === '' ? '' : '−'}${grouped}${fraction === undefined ? '' : `${decimalMark(language)}${fraction}`}${exponent}`;
}

/** Formats an integer with the language's thousands separators. */
export function localInteger(value: number | bigint, language: string): string {
  return new Intl.NumberFormat(language, { maximumFractionDigits: 0 }).format(value);
}

export function decimalMark(language: string): string {
  return (
    numberFormat(language)
      .formatToParts(1.5)
      .find(({ type }) => type === 'decimal')?.value ?? '.'
  );
}

/** Formats an ISO 8601 timestamp in UTC. Returns the input unchanged if it is invalid or has a fraction of a second. */
export function utcTime(iso: string, language: string): string {
  const read = parseTimestamp(iso.trim(), { format: 'calendar', zoneOffsetMinutes: 0 }, '.');
  if (read === null || read.error.digits !== 0n || read.integer % 1000n !== 0n) return iso;
  const milliseconds = Number(read.integer);
  const timeStyle = milliseconds % 60_000 === 0 ? 'short' : 'medium';
  return `${new Intl.DateTimeFormat(language === 'en' ? 'en-GB' : language, { dateStyle: 'medium', timeStyle, timeZone: 'UTC' }).format(milliseconds)} UTC`;
}

/** Writes the date of an ISO 8601 time as the language does. The clock time, all its digits and the offset stay as they are. */
export function localIsoTime(iso: string, language: string): string {
  const [, day = '', clock = '', zone = ''] = /^(\d{4}-\d\d-\d\d)(?:T([\d:.]+))?(Z|[+-]\d\d:\d\d)?$/.exec(iso) ?? [];
  if (Number.isNaN(Date.parse(day))) return iso;
  const date = new Intl.DateTimeFormat(language === 'en' ? 'en-GB' : language, { dateStyle: 'medium', timeZone: 'UTC' }).format(
    Date.parse(day),
  );
  return [date, clock.replace('.', decimalMark(language)), zone === 'Z' ? 'UTC' : zone].filter((part) => part !== '').join(' ');
}

/** Writes the date at the start of an ISO 8601 text as people type it in the language. `readTime` reads the result. */
export function typedDate(iso: string, language: string): string {
  return language === 'de' ? iso.replace(/^(\d{4})-(\d\d)-(\d\d)/, '$3.$2.$1') : iso;
}

/** Formats the UTC date of an ISO 8601 timestamp. Returns invalid input unchanged. */
export function utcDay(iso: string, language: string): string {
  const at = Date.parse(iso);
  return Number.isNaN(at)
    ? iso
    : `${new Intl.DateTimeFormat(language === 'en' ? 'en-GB' : language, { dateStyle: 'medium', timeZone: 'UTC' }).format(at)} UTC`;
}

const units = [
  ['day', DAY_MS],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1000],
  ['millisecond', 1],
] as const;

/** Formats a duration in its largest units, such as "2 days 3 hours". Pass `Infinity` as `unitsMax` to leave nothing out. */
export function localDuration(milliseconds: number, language: string, unitsMax = 2): string {
  const start = units.findIndex(([, size]) => milliseconds >= size);
  const first = start < 0 ? units.length - 1 : start;
  let rest = milliseconds;
  const parts: string[] = [];
  for (const [unit, size] of units.slice(first, first + unitsMax)) {
    const count = size === 1 ? rest : Math.floor(rest / size);
    rest -= count * size;
    if (count === 0 && parts.length > 0) continue;
    parts.push(new Intl.NumberFormat(language, { style: 'unit', unit, unitDisplay: 'long', maximumFractionDigits: 6 }).format(count));
  }
  return parts.join(' ');
}
