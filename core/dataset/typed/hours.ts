/**
 * Parses and formats a machine's working hours and days off, as a user types them: for example, `Mon-Fri 07:30-16:15`.
 * Day names may be English or German.
 */
import { DAYS_OFF_MAX, SHIFTS_MAX, type Shift, shiftSchema, type Weekday, type WorkingHours, weekdays } from '../working-hours.ts';
import { readTime } from './times.ts';
import { refusal, type Typed, tidied } from './typed.ts';

const englishDays = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];
const germanDays = ['Montag', 'Dienstag', 'Mittwoch', 'Donnerstag', 'Freitag', 'Samstag', 'Sonntag'];
const TIMES = /^(\d{1,2})(?:[:.](\d\d))?-(\d{1,2})(?:[:.](\d\d))?$/;

/** Parses a list of shifts. Each time range applies to the days before it, as in `Mon-Fri 06:00-12:00 13:00-17:00; Sat 06:00-12:00`. */
export function readShifts(typed: string): Typed<Shift[]> {
  const text = tidied(typed)
    .toLowerCase()
    .replace(/ ?(-|\.\.| to | bis ) ?/g, '-');
  const shifts: Shift[] = [];
  let days: Weekday[] = [];
  let hasTimes = false;
  for (const token of text.match(/[^ ,;=]+/g) ?? []) {
    const [, fromHour, fromMinute = '00', toHour, toMinute = '00'] = TIMES.exec(token) ?? [];
    if (fromHour === undefined || toHour === undefined) {
      const named = daysOf(token);
      if (named === null) return refusal('invalid');
      const earlier = hasTimes ? [] : days;
      days = weekdays.filter((day) => earlier.includes(day) || named.includes(day));
      hasTimes = false;
      continue;
    }
    // `9-5` may end in the afternoon, or on the next morning.
    if (toHour.length === 1 && Number(toHour) <= Number(fromHour) && Number(fromHour) <= 12) return refusal('ambiguous');
    const shift = shiftSchema.safeParse({
      days,
      from: `${fromHour.padStart(2, '0')}:${fromMinute}`,
      to: `${toHour.padStart(2, '0')}:${toMinute}`,
    });
    if (!shift.success) return refusal('invalid');
    shifts.push(shift.data);
    hasTimes = true;
  }
  if (!hasTimes) return refusal(text === '' ? 'empty' : 'invalid');
  return shifts.length > SHIFTS_MAX ? refusal('range') : { ok: true, value: shifts };
}

function daysOf(token: string): readonly Weekday[] | null {
  if (token === 'daily' || token === 'täglich') return weekdays;
  const [, firstName, lastName = firstName] = /^([a-z]{2,})\.?(?:-([a-z]{2,})\.?)?:?$/.exec(token) ?? [];
  const [first = -1, last = -1] = [firstName, lastName].map(
    (name) => [...englishDays, ...germanDays].findIndex((day) => name !== undefined && day.toLowerCase().startsWith(name)) % 7,
  );
  if (first < 0 || last < 0) return null;
  return [...weekdays, ...weekdays].slice(first, last + (last < first ? 8 : 1));
}

/** Reads days and ranges of days, such as `2027-05-01, 2027-12-24..2027-12-31`. An empty text names none. */
export function readDaysOff(typed: string): Typed<WorkingHours['daysOff']> {
  const text = tidied(typed).replace(/ ?\.\. ?| (-|to|bis) /g, '..');
  const ranges: WorkingHours['daysOff'] = [];
  for (const token of new Set(text.match(/[^ ,;]+/g))) {
    const days: string[] = [];
    for (const part of token.split('..')) {
      const read = readTime(part);
      if (!read.ok && read.problem !== 'empty') return read;
      if (!read.ok || !read.value.isDay) return refusal('invalid');
      days.push(read.value.text.slice(0, 10));
    }
    const [from = '', to = from] = days;
    if (days.length > 2 || to < from) return refusal('invalid');
    ranges.push({ from, to });
  }
  return ranges.length > DAYS_OFF_MAX
    ? refusal('range')
    : { ok: true, value: ranges.sort((left, right) => left.from.localeCompare(right.from)) };
}

export function shiftsText(shifts: readonly Shift[], language = 'en'): string {
  const names = language === 'de' ? germanDays.map((day) => day.slice(0, 2)) : weekdays;
  const daysText = (days: readonly Weekday[]) => {
    const indexes = weekdays.flatMap((day, index) => (days.includes(day) ? index : []));
    const named = indexes.map((index) => names[index]);
    const isRange = indexes.length > 2 && Math.max(...indexes) - Math.min(...indexes) < indexes.length;
    return isRange ? `${named[0]}-${named.at(-1)}` : named.join(',');
  };
  return shifts.map(({ days, from, to }) => `${daysText(days)} ${from}-${to}`).join('; ');
}

export function daysOffText(daysOff: WorkingHours['daysOff']): string {
  return daysOff.map(({ from, to }) => (from === to ? from : `${from}..${to}`)).join(', ');
}
