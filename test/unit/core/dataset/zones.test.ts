/** Tests importing local times in zones with summer time. */
import { describe, expect, test } from 'vitest';
import { english } from '../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../core/dataset/import/options.ts';
import { readTable } from '../../../../core/dataset/import/reading.ts';
import { tableOf } from '../../../../core/dataset/import/rows/filled-table.ts';
import { Zone } from '../../../../core/dataset/import/time/zones.ts';
import { textSource } from '../../../kit/tables/text-source.ts';

const berlin = { zone: 'Europe/Berlin' };

/**
 * Imports the times. Returns them as clock times in UTC, together with the decisions that the import made and the questions that it asks.
 */
async function read(times: readonly string[], importOptions: ImportOptions = berlin) {
  const reading = await readTable(textSource(`time,x\n${times.map((time, row) => `${time},${row}`).join('\n')}\n`), importOptions);
  const table = await tableOf(reading);
  const hours: string[] = [];
  for await (const block of table.integers(0))
    for (const time of block) hours.push(new Date(Number(time) * 1000).toISOString().slice(11, 16));
  return { hours: hours.join(' '), order: reading.time?.order, decisions: reading.decisions.map(english), questions: reading.questions };
}
const day = (date: string, ...clocks: string[]) => clocks.map((clock) => `${date} ${clock}`);
const autumn = (...clocks: string[]) => day('2024-10-27', ...clocks);

describe('when summer time ends', () => {
  test.each([
    ['hourly readings', autumn('01:00', '02:00', '02:00', '03:00'), '23:00 00:00 01:00 02:00', 'ascending'],
    [
      'half-hourly readings',
      autumn('01:30', '02:00', '02:30', '02:00', '02:30', '03:00'),
      '23:30 00:00 00:30 01:00 01:30 02:00',
      'ascending',
    ],
    [
      'readings in descending order',
      autumn('03:00', '02:30', '02:00', '02:30', '02:00', '01:30'),
      '23:30 00:00 00:30 01:00 01:30 02:00',
      'descending',
    ],
  ])('the row order shows whether a time in the repeated hour is summer time or standard time, for %s', async (_, times, hours, order) => {
    expect(await read(times)).toMatchObject({ hours, order, questions: [] });
  });

  test('if the file has the repeated hour only once, the import asks whether that hour is summer time or standard time', async () => {
    const times = [...autumn('01:00', '02:00', '03:00'), ...day('2025-10-26', '02:00', '02:00', '03:00')];
    const open = await read(times);
    expect(open.hours).toBe('23:00 00:00 02:00 00:00 01:00 02:00');
    expect(open.questions.map(({ about, suggested }) => [english(about), english(suggested)])).toEqual([
      [
        'One hour repeats when summer time ends, but the file has that hour only once (number of such hours: 1). Is that hour in summer time or standard time?',
        'summer time',
      ],
    ]);
    expect(await read(times, { ...berlin, repeatedHour: 'standard' })).toMatchObject({
      hours: '23:00 01:00 02:00 00:00 01:00 02:00',
      questions: [],
    });
  });

  test('the import chooses between summer time and standard time separately for each sensor', async () => {
    const rows = autumn('02:00', '02:30', '02:00', '02:30').map((time, row) => `${time},A,${row}\n${time},B,${row}`);
    const reading = await readTable(textSource(`time,sensor,value\n${rows.join('\n')}\n`), berlin);
    expect(reading.series.map(({ first, last, duplicates }) => [first, last, duplicates])).toEqual([
      ['2024-10-27T00:00:00Z', '2024-10-27T01:30:00Z', 0],
      ['2024-10-27T00:00:00Z', '2024-10-27T01:30:00Z', 0],
    ]);
  });
});

test('reports times in the hour that is skipped when summer time begins', async () => {
  const { hours, decisions } = await read(day('2024-03-31', '01:00', '02:00', '04:00'));
  expect(hours).toBe('00:00 01:00 02:00');
  expect(decisions.join()).toContain('Clocks skip an hour when summer time begins. Number of rows in that hour: 1.');
});

test('a time zone can be given by its name or by its offset from UTC', () => {
  expect(['Europe/Berlin', 'America/St_Johns', '+05:30', 'utc'].map((name) => Zone.named(name)?.offsetOf(1_700_000_000))).toEqual([
    3600, -12_600, 19_800, 0,
  ]);
  expect(Zone.named('Berlin')).toBeNull();
});
