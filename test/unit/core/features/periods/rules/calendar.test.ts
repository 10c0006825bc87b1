/** Tests how typed working hours become times. */
import { expect, test } from 'vitest';
import { readDaysOff, readShifts, shiftsText } from '../../../../../../core/dataset/typed/hours.ts';
import { fixedCalendar, workingTimes } from '../../../../../../core/features/periods/rules/calendar.ts';
import { typedHours } from '../../../../../kit/feeds/working-hours.ts';

test.each([
  ['monday to friday 7:30 – 16:15', 'Mon-Fri 07:30-16:15'],
  ['Mo.-Do. 6-12, 12.30-15; Fr: 6-12', 'Mon-Thu 06:00-12:00; Mon-Thu 12:30-15:00; Fri 06:00-12:00'],
  ['Sun-Tue, Thu 22-6', 'Mon,Tue,Thu,Sun 22:00-06:00'],
  ['daily 00:00-24:00', 'Mon-Sun 00:00-24:00'],
])('parses %s, and parses its formatted form to the same shifts', (typed, text) => {
  const { shifts } = typedHours(typed);
  expect(shiftsText(shifts)).toBe(text);
  for (const language of ['en', 'de']) expect(typedHours(shiftsText(shifts, language)).shifts).toEqual(shifts);
});

test('refuses unclear hours and days', () => {
  expect(['Mon-Fri 9-5', '07:30-16:15', 'Mon 8-16 Tue', 'Mon 8-25', 'Mon 8:60-16', 'S 8-16'].filter((text) => readShifts(text).ok)).toEqual(
    [],
  );
  expect(
    ['2027-02-30', '03/04/2027', '2027-05-02..2027-05-01', '2027-05-01..', '2027-05-01T08:00'].filter((text) => readDaysOff(text).ok),
  ).toEqual([]);
});

test.each([
  ['a day shift follows summer time', typedHours('Mon-Fri 07:30-16:15'), '03-27', ['27T06:30 27T15:15', '30T05:30 30T14:15']],
  ['a night is shorter in spring', typedHours('Sat 22:00-06:00'), '03-27', ['28T21:00 29T04:00']],
  ['a night is longer in autumn', typedHours('Sat 22:00-06:00'), '10-23', ['24T20:00 25T05:00']],
  ['a day off cancels the night that begins on it', typedHours('Thu,Fri 22-06', '1.5.2026'), '04-29', ['30T20:00 01T04:00']],
  ['shifts that touch are one', typedHours('Mon,Tue 06-14 14-22 22-06', '', 'Pacific/Auckland'), '06-07', ['07T18:00 09T18:00']],
])('%s', (_, hours, day, expected) => {
  const fromMs = Date.parse(`2026-${day}`);
  const times = [...workingTimes(fixedCalendar(hours), { fromMs, toMs: fromMs + 4 * 86_400_000 })];
  const text = (ms: number) => new Date(ms).toISOString().slice(8, 16);
  expect(times.map((time) => `${text(time.fromMs)} ${text(time.toMs)}`)).toEqual(expected);
});
