/** Reads files with several tables, several time columns, rows of properties and other encodings. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { csvOf } from '../../../../../../core/dataset/table/csv.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'several-tables-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** In `content`, `§` stands for a date. The imported rows are joined with spaces, and their times are shortened in the same way. */
async function read(content: string | Buffer, importOptions: ImportOptions = {}) {
  const file = join(folder, 'file');
  writeFileSync(file, typeof content === 'string' ? content.replaceAll('§', '2024-01-30 ') : content);
  const reading = await inspectTable(file, {}, { defaultsToUtc: true, ...importOptions });
  const [, ...lines] = (await text(Readable.from(csvOf(await tableOf(reading))))).trim().split('\n');
  const table = lines.join(' ').replaceAll('2024-01-30T', '§').replaceAll(':00Z', '');
  return { ...reading, table, asked: reading.questions.map(({ about }) => english(about)).join(' ') };
}

const sides = 'Time,a,Time,b\n§08:00,1,§08:00,5\n§08:01,2,§08:02,6';
const block = (title: string, value: number) => `${title}\nTime,a\n§08:00,${value}\n§08:01,${value + 1}\n\n`;
const blocks = block('North', 1) + block('South', 5);

test.each<[string, string, string, string]>([
  ['tables side by side', sides, '§08:00,1,5 §08:01,2, §08:02,,6', 'side by side'],
  ['tables with different titles', blocks, '§08:00,1,5 §08:01,2,6', 'Which table'],
  ['tables with other units', 'Time,p\n,psi\n§08:00,1\n§08:01,2\nTime,p\n,bar\n§08:02,3', '§08:00,1, §08:01,2, §08:02,,3', 'Which table'],
  [
    'tables with the date in their title',
    'Day 2024-01-29\nTime,a\n12:00,1\n00:00,2\n\nDay 2024-01-30\nTime,a\n12:00,3\n13:00,4',
    '2024-01-29T12:00,1 §00:00,2 §12:00,3 §13:00,4',
    'Which table',
  ],
  ['an export time', 'Date,a,Exported at\n2024-01-30,1,2024-02-01 10:00', '§00:00,1,1706781600', 'Which column'],
  ['a zone with several meanings', 'Time,a\n§08:00 CST,1', '§08:00:00-06:00,1', '"CST"'],
  ['a zone in the header', 'Time (CET),a\n§08:00,1', '§08:00:00+01:00,1', 'Which zone'],
  ['a row without a time', 'Time,a\n,100\n§08:00,1\n§08:01,2', '§08:00,1 §08:01,2 ,100', 'describe the columns'],
  ['an unknown delimiter', 'a!b\n1!2\n3!4', '1!2 3!4', 'No column holds numbers'],
])('asks about %s, and can read each answer', async (_, content, table, about) => {
  const reading = await read(content);
  expect(reading).toMatchObject({ table, asked: expect.stringContaining(about) });
  for (const option of reading.questions.flatMap(({ answers }) => answers).filter((each) => Object.keys(each).length > 0))
    expect((await read(content, option)).asked).not.toContain(about);
});

test.each<[string, string, ImportOptions, string]>([
  ['one of the tables side by side', sides, { sideBySide: 2 }, '§08:00,5 §08:02,6'],
  ['all rows as one table', blocks, { table: 'none' }, '§08:00,1 §08:00,5 §08:01,2 §08:01,6'],
  ['CST as the chosen zone uses it', 'Time,a\n§08:00 CST,1', { zone: 'Asia/Taipei' }, '§08:00:00+08:00,1'],
  ['rows of properties', 'n,a,b\nGain,1,10\nOffset,0,5\n1,2,3\n2,4,5\n3,6,7', { factors: 'ignore' }, '1,2,3 2,4,5 3,6,7'],
  ['spans without spaces', 'Period,a\n§08:00-09:00,1\n§09:00-10:00,2', {}, '§08:00,1 §09:00,2'],
  ['spans with a no-break space', 'Period,a\n§08:00\u00a0to §09:00,1', {}, '§08:00,1'],
  ['Japanese and Korean dates', 'Time,a\n令和6年1月30日(火) 8:00,1\n2024년 1월 30일 9시 00분,2', {}, '§08:00,1 §09:00,2'],
  [
    'elapsed time across a clock change',
    'seconds,a\n0,1\n7200,2',
    { start: '2024-03-31T01:30', zone: 'Europe/Berlin' },
    '2024-03-31T01:30:00+01:00,1 2024-03-31T04:30:00+02:00,2',
  ],
])('reads %s', async (_, content, importOptions, table) => {
  expect(await read(content, importOptions)).toMatchObject({ table, asked: '' });
});

test('puts names together from several rows, and gives a quality flag no unit', async () => {
  const { columns } = await read('Date,Wind (m/s),Wind (m/s)\n,,quality\n§08:00,1.5,8\n§09:00,2.5,8');
  expect(columns.slice(1)).toMatchObject([
    { name: 'Wind (m/s)', unit: 'm/s' },
    { name: 'Wind (m/s) quality', unit: null },
  ]);
});

test.each([
  ['93fa8e9e2c89b79378', '日時,温度'],
  ['cab1bce42cb5e7d1b9', '时间,电压'],
  ['c4e0f2e02cd2eeea', 'Дата,Ток'],
  ['5072657373e36f2cb043', 'Pressão,°C'],
])('guesses the encoding of %s, and asks', async (hex, header) => {
  const reading = await read(Buffer.concat([Buffer.from(hex, 'hex'), Buffer.from('\n1,2\n')]));
  expect(reading).toMatchObject({ header: header.split(','), asked: expect.stringContaining('encoding') });
});
