/** Tests that invalid and oversized files are refused. Each error must state the cause and tell the user what to do next. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { afterAll, expect, test } from 'vitest';
import { tableOf } from '../../../../../../core/dataset/import/rows/filled-table.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { workbookOf } from '../../../../../kit/tables/zip.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bad-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(content: string | Uint8Array): string {
  const path = join(folder, 'file');
  writeFileSync(path, content);
  return path;
}

const office = Buffer.from('d0cf11e0a1b11ae1', 'hex');
const parquet = Buffer.from(
  parquetWriteBuffer({ columnData: [{ name: 'x', data: Array.from({ length: 100 }, (_, row) => row / 7), type: 'DOUBLE' }] }),
);
const row = '<row><c><v>1</v></c></row>';

test.each<[string, string | Uint8Array, what: string, remedy: string]>([
  ['a binary file', randomBytes(100_000), 'The file is binary', 'Export the data as CSV'],
  ['a binary file without zero bytes', randomBytes(100_000).map((byte) => byte || 1), 'The file is binary', 'Export the data as CSV'],
  ['a PDF', '%PDF-1.7\n1 0 obj', 'a PDF document', 'Save the data as CSV'],
  ['a web page', '\n<!DOCTYPE html>\n<html><body>Log in</body></html>', 'a web page', 'Save the data as CSV'],
  [
    'a NEM12 file with 7-minute intervals',
    '200,M1,E1,1,E1,N1,1,kWh,7,\n300,20240101,1,2,3,4,5,6,7,A\n',
    'invalid interval',
    'Correct the line',
  ],
  ['an empty file', '', 'no rows of data', 'at least one row'],
  ['an empty workbook', workbookOf({ Data: '' }), 'no rows of data', 'at least one row'],
  [
    'an encrypted workbook',
    Buffer.concat([office, Buffer.alloc(2000), Buffer.from('EncryptedPackage', 'utf16le')]),
    'encrypted',
    'remove the password',
  ],
  ['an old workbook', Buffer.concat([office, Buffer.alloc(2000)]), 'the old format', 'save it as an Excel workbook'],
  ['a zip bomb', workbookOf({ Data: row.repeat(1_000_000) }), 'too large or too highly compressed', 'Save the table as CSV'],
  ['a truncated Parquet file', parquet.subarray(0, -100), 'The Parquet file is damaged', 'save it again'],
  ['a Parquet file with damaged pages', Buffer.from(parquet).fill(0x5a, 10, 300), 'The Parquet file is damaged', 'save it again'],
  [
    'an oversized line',
    `time,x\n2024-01-01,1\n${'1'.repeat(6_000_000)}`,
    'Line 3 of the file is longer than',
    'Check that the file is a table',
  ],
  ['an oversized JSON record', `[{"x":1},{"x":${' '.repeat(65_000_000)}`, 'that begins in line 1 is longer than', 'as JSON Lines'],
])('%s is refused', async (_, content, what, remedy) => {
  const text = { what: expect.stringContaining(what) as string, remedy: expect.stringContaining(remedy) as string };
  await expect(inspectTable(file(content))).rejects.toMatchObject({ text });
});

test('lets the owner choose among 20,000 columns', async () => {
  const columns = Array.from({ length: 20_000 }, (_, column) => column);
  const reading = await inspectTable(file(['time', '2024-01-01', '2024-01-02'].map((first) => `${first},${columns.join()}\n`).join('')));
  expect(reading.columns.length).toBe(20_001);
  await expect(tableOf(reading)).rejects.toMatchObject({ text: { remedy: expect.stringContaining('--columns') as string } });
  const { columns: recorded } = await tableOf(reading, { columns: new Set([8, 9]) });
  expect(recorded.map(({ title }) => title)).toEqual(['time', '7', '8']);
});
