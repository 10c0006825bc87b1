/** No list, sheet or channel with readings is dropped or mixed up in silence, and a part without readings stops no import. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import type { Reading } from '../../../../../../core/dataset/import/recipe.ts';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { csvOf } from '../../../../../../core/dataset/table/csv.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { workbookOf, zipOf } from '../../../../../kit/tables/zip.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-parts-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Uint8Array, options?: ImportOptions): Promise<Reading> {
  const path = join(folder, 'file');
  writeFileSync(path, content);
  return inspectTable(path, {}, options);
}

/** Returns the choices of each question that stops the import, apart from that about the zone. */
function stops({ questions }: Reading): string[][] {
  return questions.filter(({ needsAnswer, topic }) => needsAnswer && topic[0] !== 'zone').map(({ choices }) => choices.map(english));
}

const times = (count: number) => Array.from({ length: count }, (_, row) => new Date(Date.UTC(2026, 0, 30, 8, row)).toISOString());
const records = (name: string, count: number) => times(count).map((time, row) => ({ time, [name]: row % 7 }));
const columns = (name: string, count: number) => ({ time: times(count), [name]: times(count).map((_, row) => row) });

describe('a JSON file', () => {
  test.each([
    ['records', { boiler: records('temp', 3), pump: records('flow', 2) }],
    ['records, the second far from the beginning', { boiler: records('temp', 25_000), pump: records('flow', 2) }],
    ['columns', { boiler: columns('temp', 3), pump: columns('flow', 2) }],
  ])('asks which to read of two lists of %s', async (_, content) => {
    const reading = await read(JSON.stringify(content));
    expect([stops(reading), reading.recipe.source.otherSheets]).toEqual([[['boiler', 'pump']], ['pump']]);
    const pump = await read(JSON.stringify(content), reading.questions[0]?.answers[1]);
    expect([pump.columns[1]?.name, pump.rows, stops(pump), pump.recipe.source.otherSheets]).toEqual(['flow', 2, [], ['boiler']]);
  });

  test('does not ask about a list without numbers, even if that is longer', async () => {
    const reading = await read(JSON.stringify({ links: [{ rel: 'a' }, { rel: 'b' }, { rel: 'c' }], data: records('temp', 2) }));
    expect([reading.header, stops(reading), reading.recipe.source.otherSheets]).toEqual([['time', 'temp'], [], ['links']]);
  });

  test('gives a list its own unit', async () => {
    const content = JSON.stringify({ a: { unit: '°C', values: records('v', 3) }, b: { unit: 'bar', values: records('v', 2) } });
    expect((await read(content, { sheet: 'b.values' })).columns[1]?.unit).toBe('bar');
    await expect(read(content, { sheet: 'c' })).rejects.toThrow('The file has no list "c". Its lists are: "a.values", "b.values".');
  });
});

describe('a workbook', () => {
  const cell = (content: string) => `<c t="inlineStr"><is><t>${content}</t></is></c>`;
  const sheet = (...rows: string[]) => rows.map((row) => `<row>${row.split(',').map(cell).join('')}</row>`).join('');
  const data = sheet('time,level', ...times(3).map((time) => `${time},1.5`));

  test.each([
    ['is empty', '', []],
    ['has only notes, and is larger', sheet('Logger,TX 4', 'Interval,60', 'Exported,2026-01-31', 'Remark. '.repeat(200)), []],
    ['has one reading', sheet('time,flow', '2026-01-30T08:00Z,3'), [['Other', 'Data']]],
  ])('reads the sheet with data, and asks only if needed, if another sheet %s', async (_, other, expected) => {
    const reading = await read(workbookOf({ Other: other, Data: data }));
    expect([reading.header, stops(reading)]).toEqual([['time', 'level'], expected]);
  });
});

describe('a LabVIEW file', () => {
  const header = (entries: string) =>
    `LabVIEW Measurement\t\nSeparator\tTab\nChannels\t2\nDate\t2026/01/30\t2026/01/30\n${entries}\n***End_of_Header***\nX_Value\tA\tB\tComment\n`;
  const same = 'Time\t08:00:00\t08:00:00\nX0\t0\t0';

  test.each([
    ['intervals', `${header(`${same}\nDelta_X\t1\t2`)}\t1\t5\n\t2\t6\n`, '00,1,5 01,2, 02,,6'],
    ['intervals beside an X column', `${header(`${same}\nDelta_X\t1\t2`)}0\t1\t5\n1\t2\t6\n`, '00,1,5 01,2, 02,,6'],
    ['numbers of samples', `${header(`${same}\nDelta_X\t1\t2`)}\t1\t5\n\t2\t\n\t3\t6\n\t4\t\n`, '00,1,5 01,2, 02,3,6 03,4,'],
    ['offsets', `${header('Time\t08:00:00\t08:00:00\nX0\t0\t1\nDelta_X\t1\t1')}\t1\t5\n\t2\t6\n`, '00,1, 01,2,5 02,,6'],
    ['starts', `${header('Time\t08:00:00\t08:00:01\nX0\t0\t0\nDelta_X\t1\t1')}\t1\t5\n\t2\t6\n`, '00,1, 01,2,5 02,,6'],
  ])('gives each channel its own times if they have different %s', async (_, content, expected) => {
    const reading = await read(content);
    const csv = await text(Readable.from(csvOf(await tableOf(reading))));
    const rows = csv.trim().replaceAll(/2026-01-30T08:00:(\d\d)Z?/g, '$1');
    expect([rows.split(/\s+/).join(' '), stops(reading)]).toEqual([`X_Value,A,B ${expected}`, []]);
  });
});

test.each([
  ['names with numbers', '', 'time,Probe 1 (°C),Probe 2 (°C)', ','],
  ['numbers as names', '', 'time;1;2', ';'],
  ['spaces as the delimiter', '', 'time PM2.5 PM10', ' '],
  ['a title', 'Logger 7\n', 'time\tProbe 1\tProbe 2', '\t'],
])('leaves out a file with only a header that has %s', async (_, title, names, delimiter) => {
  const rows = times(3).map((time) => [time, 20.5, 19].join(delimiter));
  const idle = `${title}${names}\r\n`;
  const reading = await read(zipOf({ 'a.csv': idle, 'b.csv': idle + rows.join('\r\n') }));
  expect(reading.rows).toBe(3);
  expect(reading.decisions.map(english)).toContain('These files hold no rows and are left out: "a.csv".');
});
