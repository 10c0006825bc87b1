/** The order of day and month is assumed only if the file shows it, and an order that the owner gives holds if it fits every date. */
import { expect, test } from 'vitest';
import { openDoubts } from '../../../../../../core/dataset/import/doubts.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { readTable } from '../../../../../../core/dataset/import/reading.ts';
import { textSource } from '../../../../../kit/tables/text-source.ts';

async function read(times: readonly string[], options: ImportOptions = {}) {
  const reading = await readTable(textSource(`time,level\n${times.map((time) => `${time},1.5\n`).join('')}`), options);
  return { stops: openDoubts(reading, {}).map(({ topic }) => topic[0]), last: reading.time?.last?.slice(0, 10) };
}

const hours = (date: string, from: number, to: number) => Array.from({ length: to - from }, (_, hour) => `${date} ${from + hour}:00`);

test.each([
  ['two dates', ['04/03/2026', '04/04/2026']],
  ['the same day of several months', ['04/03/2026', '04/04/2026', '04/05/2026', '04/06/2026']],
  ['the working hours of two dates', [...hours('04/03/2026', 8, 17), ...hours('04/04/2026', 8, 17)]],
  ['a single step across midnight', ['04/03/2026 23:50', '04/04/2026 00:00']],
])('asks for the order of %s', async (_, times) => {
  expect((await read(times)).stops).toEqual(['date-order']);
});

test.each([
  ['month first', '04/03/2026', '04/04/2026', '2026-04-04'],
  ['day first', '04/03/2026', '05/03/2026', '2026-03-05'],
])('reads steady steps across midnight with the %s', async (_, first, second, last) => {
  const times = [...hours(first, 20, 24), ...hours(second, 0, 4)];
  expect(await read(times)).toEqual({ stops: [], last });
  expect(await read(times.toReversed())).toEqual({ stops: [], last });
});

test('keeps a given order that fits every date', async () => {
  const times = ['04/03/2026', '04/04/2026', '14/04/2026'];
  expect(await read(times, { dateOrder: 'day-first' })).toEqual({ stops: [], last: '2026-04-14' });
  expect(await read(times, { dateOrder: 'day-first', decided: { dateOrder: 'day-first' } })).toEqual({ stops: [], last: '2026-04-14' });
});
