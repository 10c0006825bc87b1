/**
 * Parses the dates and times that a user types in the app or on the command line.
 * The parser never guesses: ambiguous input such as `03/04/2026` is refused, with a suggested spelling for each meaning.
 */

import { DAY_MS, DAY_SECONDS } from '../../base/durations.ts';
import type { ImportOptions } from '../import/options.ts';
import { isoTime, TimeScanner } from '../import/time/times.ts';
import { offsetText, Zone } from '../import/time/zones.ts';
import { refusal, type Typed, tidied } from './typed.ts';
import { readZone } from './zones.ts';

export interface TypedTime {
  readonly atMs: number;
  /** The time in UTC, in the form that requests use: `2024-03-31T00:00:00Z` or `2024-03-31T23:59:59.999Z`. */
  readonly text: string;
  /** The typed time in ISO 8601. It has an offset only if the person typed a zone. */
  readonly written: string;
  /** Whether the person typed a date without a time of day. */
  readonly isDay: boolean;
}

const UTC = Zone.named('UTC') as Zone;
const months = 'january february march april may june july august september october november december'.split(' ');
const weekdays = 'sunday monday tuesday wednesday thursday friday saturday'.split(' ');
const withClock = /^(.*?\d),?[T ](\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(?: ?([ap])m\b)? ?(.*?)(?: \(.*\))?$/i;

/**
 * Reads a date, which a time of day and then a zone may follow: `2024-03-31`, `31 March 2024 14:00`, `2024-03-31T14:00+02:00`.
 * A date alone means the first or the last millisecond of that day, as `edge` says. `zone` applies if the text names no zone.
 */
export function readTime(typed: string, edge: 'start' | 'end' = 'start', zone: Zone = UTC): Typed<TypedTime> {
  // Move the year before the time in the output of the Unix command `date`, which prints the year last.
  const text = tidied(typed).replace(/^(\D+\d{1,2}) (\d\d:.*) (\d{4})$/, '$1 $3 $2');
  if (text === '') return refusal('empty');
  const [, date = text, hour, minute = '', second = '00', fraction = '', amOrPm, zoneText = ''] = withClock.exec(text) ?? [];
  const keepValid = (spellings: readonly string[]) => spellings.filter((spelling) => readTime(spelling, edge, zone).ok);
  const day = readDay(date);
  if (!day.ok) return refusal(day.problem, keepValid(day.suggestions.map((each) => each + text.slice(date.length))));
  if (hour === undefined) {
    const number = Date.parse(day.value) / DAY_MS;
    return timeAt(edge === 'start' ? 1000 * zone.startOfDay(number) : 1000 * zone.startOfDay(number + 1) - 1, day.value);
  }

  const hours = amOrPm === undefined ? Number(hour) : (Number(hour) % 12) + (amOrPm.toLowerCase() === 'p' ? 12 : 0);
  const time = `${String(hours).padStart(2, '0')}:${minute}:${second}${fraction && `.${fraction}`}`;
  const localMs = Date.parse(`${day.value}T${time}Z`);
  if (Number.isNaN(localMs) || (amOrPm !== undefined && Number(hour) > 12)) return refusal('nonexistent');
  const parsedZone = zoneText === '' ? ({ ok: true, value: zone } as const) : readZone(zoneText);
  const inZones = (names: readonly string[]) =>
    keepValid(names.map((name) => `${day.value}T${time}${/^[+-]/.test(name) ? '' : ' '}${name}`));
  if (!parsedZone.ok) return refusal(parsedZone.problem, inZones(parsedZone.suggestions));
  const clock = Math.floor(localMs / 1000);
  const [offset, ...others] = parsedZone.value.offsetsOf(clock);
  if (offset !== undefined && others.length === 0)
    return timeAt(localMs - offset * 1000, `${day.value}T${time}${zoneText && offsetText(offset)}`);
  const offsetsBeforeAndAfter = [clock - DAY_SECONDS, clock + DAY_SECONDS].map((at) => offsetText(parsedZone.value.offsetAt(at)));
  return refusal(offset === undefined ? 'nonexistent' : 'ambiguous', inZones(offsetsBeforeAndAfter));
}

/**
 * Reads the time at which a measurement started, and returns it in the form of the import's option `start`.
 * Also accepts the rarer year-first spellings of data files, such as `2026-01-30_08-00-00`.
 */
export function readStart(typed: string, { zone: name = 'UTC', repeatedHour }: ImportOptions): Typed<string> {
  const zone = Zone.named(name) ?? UTC;
  const scanner = new TimeScanner();
  let read = readTime(typed, 'start', zone);
  if (!read.ok && read.problem === 'invalid' && /^\d{4}-/.test(typed) && scanner.date(typed, 'year-first'))
    read = readTime(isoTime({ seconds: scanner.days * DAY_SECONDS + scanner.clock, nanos: scanner.nanos }, scanner.offset), 'start', zone);
  if (read.ok) return { ok: true, value: read.value.written };
  // When summer time ends, one hour occurs twice. A time lies in that hour if it is ambiguous in this zone but valid in UTC.
  // The two suggestions are then summer time and standard time, and the option `repeatedHour` chooses between them.
  const isRepeated = repeatedHour !== undefined && read.problem === 'ambiguous' && readTime(typed).ok;
  return isRepeated ? { ok: true, value: read.suggestions[repeatedHour === 'summer' ? 0 : 1] as string } : read;
}

/** Builds the parser's result. Refuses a time whose year lies outside 0000 to 9999. */
function timeAt(atMs: number, written: string): Typed<TypedTime> {
  const text = new Date(atMs).toISOString().replace('.000', '');
  return /^\d/.test(text) ? { ok: true, value: { atMs, text, written, isDay: !written.includes('T') } } : refusal('range');
}

/** Reads a date without a time. The value has the form `2024-03-31`. */
function readDay(text: string): Typed<string> {
  const [, first = '', rest = ''] = /^([a-z]+),? (.*)$/i.exec(text) ?? [];
  const weekday = indexOfName(weekdays, first);
  const candidates = [...new Set(possibleDays(weekday < 0 ? text : rest))];
  const [day, ...others] = candidates.filter(exists);
  if (candidates.length === 0) return refusal('invalid');
  if (day === undefined) return refusal('nonexistent', candidates.flatMap(lastOfMonth));
  if (others.length > 0) return refusal('ambiguous', [day, ...others]);
  return weekday < 0 || weekday === new Date(day).getUTCDay() ? { ok: true, value: day } : refusal('nonexistent', [day]);
}

/** Returns every day that the text could mean, also days that do not exist. For a month or a year, returns its first and last day. */
function possibleDays(text: string): string[] {
  const iso = (year: string, month: string | number, day: string) => `${year}-${String(month).padStart(2, '0')}-${day.padStart(2, '0')}`;
  const [a = '', b = '', c = ''] = text.split(/[-/., ]+/);
  const withMonthName = (month: string, day: string) =>
    indexOfName(months, month) < 0 ? [] : [iso(c, indexOfName(months, month) + 1, day)];
  if (/^\d{4}([-/.])\d\d?\1\d\d?$/.test(text)) return [iso(a, b, c)];
  // With dots, the day comes first if such a day exists. The import reads files in the same way.
  if (/^\d\d?\.\d\d?\.\d{4}$/.test(text) && exists(iso(c, b, a))) return [iso(c, b, a)];
  if (/^\d\d?([-/.])\d\d?\1\d{4}$/.test(text)) return [iso(c, b, a), iso(c, a, b)];
  if (/^\d\d?\.?[- ][a-z]+[.,]?[- ]\d{4}$/i.test(text)) return withMonthName(b, a);
  if (/^[a-z]+\.? \d\d?,? \d{4}$/i.test(text)) return withMonthName(a, b);
  if (/^\d{4}(?:-\d\d)?$/.test(text)) return [iso(a, b || 1, '1'), ...lastOfMonth(iso(a, b || 12, '31'))];
  return [];
}

/** Finds an English name by at least its first three letters. Returns -1 if there is none. */
function indexOfName(names: readonly string[], word: string): number {
  return word.length < 3 ? -1 : names.findIndex((name) => name.startsWith(word.toLowerCase()));
}

/**
 * Returns whether a day exists in the calendar.
 * `Date` silently turns 30 February into a day in March, so we compare its result with the input.
 */
function exists(day: string): boolean {
  return new Date(`${day}T00:00Z`).toJSON()?.startsWith(day) === true;
}

/**
 * For a day after the 28th, such as `2024-02-31`, returns a list with the real last day of that month.
 * For an earlier day, the list is empty.
 */
function lastOfMonth(day: string): string[] {
  const ends = day.slice(8) > '28' ? ['31', '30', '29', '28'] : [];
  return ends
    .map((end) => day.slice(0, 8) + end)
    .filter(exists)
    .slice(0, 1);
}
