/** Tests reading Excel workbooks and Parquet files. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { inspectTable } from '../../../../../core/adapters/import/inspect.ts';
import { english } from '../../../../../core/base/sentence.ts';
import { workbookOf, zipOf } from '../../../../kit/zip.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-files-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function read(content: Uint8Array): Promise<Awaited<ReturnType<typeof inspectTable>>> {
  const file = join(folder, 'file');
  await writeFile(file, content);
  return inspectTable(file, {}, { outliers: { count: 'reading' } });
}

describe('a workbook', () => {
  const texts = ['Electricity [kWh]', 'Date', 'Meter', 'Used', 'State', 'ok &amp; new'];
  const header =
    '<row r="1"><c r="B1" t="s"><v>0</v></c></row><row r="2"><c r="A2" t="s"><v>1</v></c><c r="B2" t="s"><v>2</v></c><c r="C2" t="s"><v>3</v></c><c r="D2" t="s"><v>4</v></c></row>';

  test('may have serial dates, rows with missing cells, and a unit in a heading above several columns', async () => {
    const rows = `${header}<row r="3"><c r="A3" s="1"><v>45321</v></c><c r="B3"><v>0.30000000000000004</v></c><c r="C3"><v>2</v></c><c r="D3" t="s"><v>5</v></c></row><row r="5"><c r="A5" s="2"><v>45322.5</v></c><c r="B5"><v>1E3</v></c></row>`;
    const reading = await read(workbookOf({ Notes: '<row><c t="inlineStr"><is><t>Read me</t></is></c></row>', Data: rows }, texts));
    expect(reading.columns).toMatchObject([
      { name: 'Date', kind: 'time' },
      { name: 'Meter', unit: 'kWh', sum: '1000.3' },
      { name: 'Used', unit: 'kWh', sum: '2', missing: 1 },
      { name: 'State', kind: 'category', missing: 1 },
    ]);
    expect(reading.time).toMatchObject({ first: '2024-01-30T00:00:00', last: '2024-01-31T12:00:00' });
    expect(reading.decisions.map(english)).toContain('Only the sheet "Data" is read. Number of other sheets: 1.');
  });

  test('is refused if it is a plain ZIP, empty, damaged or a zip bomb', async () => {
    const what = (text: string) => ({ text: { what: expect.stringContaining(text) as string } });
    await expect(read(zipOf({ 'notes.txt': 'x' }))).rejects.toMatchObject(what('a ZIP archive, but not an Excel workbook'));
    await expect(read(workbookOf({ Data: '' }))).rejects.toMatchObject(what('no rows of data'));
    await expect(read(workbookOf({ Data: '<row><c><v>1</c></row>' }))).rejects.toMatchObject(what('The Excel file is damaged'));
    await expect(read(workbookOf({ Data: header }, texts).subarray(0, 500))).rejects.toMatchObject(what('The Excel file is damaged'));
    await expect(read(workbookOf({ Data: '<row/>'.repeat(5_000_000) }))).rejects.toMatchObject(what('too large or too highly compressed'));
  });
});

describe('a Parquet file', () => {
  const file = Buffer.from(
    parquetWriteBuffer({
      columnData: [
        {
          name: 'time',
          data: [new Date('2024-01-30T08:00:00.25Z'), new Date('2024-01-30T09:00:00Z'), new Date('2024-01-30T10:00:00Z')],
          type: 'TIMESTAMP',
        },
        { name: 'small', data: [0.1, null, 2.7], type: 'FLOAT', nullable: true },
        { name: 'count', data: [9007199254740993n, 2n, 3n], type: 'INT64' },
        { name: 'state', data: ['on', 'on', 'off'], type: 'STRING' },
      ],
      rowGroupSize: 2,
    }),
  );

  test('keeps times and numbers exact across row groups', async () => {
    const reading = await read(file);
    expect(reading.time).toMatchObject({ first: '2024-01-30T08:00:00.250000Z', last: '2024-01-30T10:00:00Z' });
    expect(reading.columns.slice(1)).toMatchObject([{ sum: '2.8', missing: 1 }, { max: '9007199254740993' }, { kind: 'category' }]);
  });

  test('keeps decimals exact, and combines a date column with a time column', async () => {
    const content = parquetWriteBuffer({
      schema: [
        { name: 'root', num_children: 3 },
        { name: 'date', type: 'INT32', converted_type: 'DATE', repetition_type: 'REQUIRED' },
        {
          name: 'time',
          type: 'INT64',
          logical_type: { type: 'TIME', unit: 'MICROS', isAdjustedToUTC: false },
          repetition_type: 'REQUIRED',
        },
        { name: 'level (m)', type: 'INT32', converted_type: 'DECIMAL', scale: 1, precision: 5, repetition_type: 'REQUIRED' },
      ],
      columnData: [
        { name: 'date', data: [new Date('2024-01-30'), new Date('2024-01-31')] },
        { name: 'time', data: [28_800_000_000n, 0n] },
        { name: 'level (m)', data: [0.3, 0.7] },
      ],
    });
    expect(await read(Buffer.from(content))).toMatchObject({
      time: { first: '2024-01-30T08:00:00' },
      columns: [{}, {}, { unit: 'm', sum: '1' }],
    });
  });

  test('is refused if it is damaged', async () => {
    await expect(read(file.subarray(0, -20))).rejects.toMatchObject({ code: 'DATASET_FILE_DAMAGED' });
  });
});
