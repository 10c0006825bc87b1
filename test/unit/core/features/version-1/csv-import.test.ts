/** Tests the CSV import of version 1 with malformed files. Also tests what remains on disk after a failed import. */

import { createHash } from 'node:crypto';
import { appendFile, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { importCsv } from '../../../../../core/features/version-1/csv-import.ts';
import { csvRecords, csvText } from '../../../../../core/features/version-1/csv-records.ts';
import { DatasetFolder } from '../../../../../core/features/version-1/dataset-folder.ts';
import type { CommittedColumn, Schema } from '../../../../../core/features/version-1/schema.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';
import { keyed } from '../../../../kit/crypto/folder-keys.ts';

const calendar = { format: 'calendar', zoneOffsetMinutes: 0 } as const;
const commas = { delimiter: ',', header: true, decimalMark: '.', time: calendar } as const;
const time: CommittedColumn = { source: 0, name: 'time', unit: 'ms', type: 'time', scale: 0, width: 64 };
const value = (source: number, scale = 2, width: 16 | 32 | 64 = 32): CommittedColumn => ({
  source,
  name: 'value',
  unit: '',
  type: 'number',
  scale,
  width,
});

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'dataset-import-'));
});
afterEach(async () => {
  await rm(home, { recursive: true, force: true });
});

async function save(content: string | Uint8Array): Promise<string> {
  const file = join(home, 'data.csv');
  await writeFile(file, content);
  return file;
}

async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const collected: Item[] = [];
  for await (const item of items) collected.push(item);
  return collected;
}

describe('records', () => {
  test('a quoted cell may contain delimiters, quotes and line breaks, and line numbers stay correct', async () => {
    const text = 'a,"say ""hi"",\r\nthere"\r\nb,c\r\n"d\ne",f\r\n';
    const records = await collect(csvRecords(csvText([Buffer.from(text)]), ','));
    expect(records).toEqual([
      { line: 1, cells: ['a', 'say "hi",\nthere'] },
      { line: 3, cells: ['b', 'c'] },
      { line: 4, cells: ['d\ne', 'f'] },
    ]);
  });

  test('the result does not depend on the chunk size', async () => {
    const bytes = Buffer.from('\ufeffü;"b\r\nc"\r\n\r\n1;2\r3;4\n5;6\r');
    const whole = await collect(csvRecords(csvText([bytes]), ';'));
    for (const size of [1, 2, 3, 5]) {
      const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) => bytes.subarray(index * size, (index + 1) * size));
      expect(await collect(csvRecords(csvText(chunks), ';'))).toEqual(whole);
    }
    expect(whole.map((record) => record.line)).toEqual([1, 4, 5, 6]);
  });
});

describe('the import refuses', () => {
  const utf16 = (text: string) => Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(text, 'utf16le')]);
  const withTime: Schema = { columns: [time, value(1)] };
  const cases: readonly (readonly [string, string | Uint8Array, Schema, string, number | undefined, RegExp])[] = [
    [
      'a row with an extra cell',
      'a,b\n1,2\n3,4,5\n',
      { columns: [value(0)] },
      'DATASET_CSV_MALFORMED',
      3,
      /3 cells where the rows before have 2/,
    ],
    ['a short row after a multi-line cell', 'a,b\n"1\n",2\n3\n', { columns: [value(1)] }, 'DATASET_CSV_MALFORMED', 4, /1 cells/],
    ['a quote that is never closed', 'a,b\n1,2\n3,"4\n5,6\n', { columns: [value(0)] }, 'DATASET_CSV_MALFORMED', 3, /never closed/],
    ['text after a closing quote', 'a,b\n1,"2"x\n', { columns: [value(0)] }, 'DATASET_CSV_MALFORMED', 2, /closing quote/],
    ['a quote inside a cell', 'a,b\n1,2"x"\n', { columns: [value(0)] }, 'DATASET_CSV_MALFORMED', 2, /contains a quote/],
    ['an oversized row', `a,b\n1,"${'x'.repeat(1_100_000)}`, { columns: [value(0)] }, 'DATASET_CSV_MALFORMED', 2, /longer than 1000000/],
    [
      'a word in a number column',
      'a,b\n1,2\nx,4\n',
      { columns: [value(0)] },
      'DATASET_CELL_REFUSED',
      3,
      /column "value": "x" is not a number/,
    ],
    ['thousands separators', 'a,b\n1,2\n"1,234.5",4\n', { columns: [value(0)] }, 'DATASET_CELL_REFUSED', 3, /"1,234\.5" is not a number/],
    ['a wrong delimiter', 'a;b\n1;2\n', { columns: [value(0)] }, 'DATASET_CELL_REFUSED', 2, /"1;2" is not a number/],
    [
      "a value too large for the column's bit width",
      'a,b\n1,2\n327.68,4\n',
      { columns: [value(0, 2, 16)] },
      'DATASET_CELL_REFUSED',
      3,
      /327\.68 is outside -327\.66 to 327\.67, the range of 16 bits with 2 decimal places/,
    ],
    ['an invalid time', 'a,b\n2020-01-01,1\nsoon,2\n', withTime, 'DATASET_CELL_REFUSED', 3, /not a time/],
    ['a missing time', 'a,b\n2020-01-01,1\n,2\n', withTime, 'DATASET_CELL_REFUSED', 3, /time is missing/],
    ['a duplicate time', 'a,b\n2020-01-01,1\n2020-01-01,2\n', withTime, 'DATASET_CELL_REFUSED', 3, /not later/],
    ['a decreasing time', 'a,b\n2020-01-02,1\n2020-01-01,2\n', withTime, 'DATASET_CELL_REFUSED', 3, /not later/],
    ['a gap of 35 years', 'a,b\n1980-01-01,1\n2020-01-01,2\n', withTime, 'DATASET_CELL_REFUSED', 3, /35 years/],
    ['UTF-16 with a byte-order mark', utf16('a,b\n1,2\n'), { columns: [value(0)] }, 'DATASET_NOT_TEXT', 1, /UTF-16/],
    ['UTF-16 without a byte-order mark', Buffer.from('a,b\n1,2\n', 'utf16le'), { columns: [value(0)] }, 'DATASET_NOT_TEXT', 1, /UTF-16/],
    ['a binary file', Buffer.from([0x50, 0x4b, 3, 4, 0, 0]), { columns: [value(0)] }, 'DATASET_NOT_TEXT', 1, /binary/],
    ['Latin-1', Buffer.from('a,b\n1,2\n3,\xfc\n', 'latin1'), { columns: [value(0)] }, 'DATASET_NOT_TEXT', 3, /not UTF-8/],
    [
      'a truncated UTF-8 sequence',
      Buffer.from([0x61, 0x0a, 0x31, 0x0a, 0xc3]),
      { columns: [value(0)] },
      'DATASET_NOT_TEXT',
      3,
      /not UTF-8/,
    ],
    ['an empty file', '', { columns: [value(0)] }, 'DATASET_EMPTY', undefined, /no rows/],
    ['a header alone', 'a,b\n', { columns: [value(0)] }, 'DATASET_EMPTY', undefined, /no rows/],
    [
      'a column that the file does not have',
      'a,b\n1,2\n',
      { columns: [value(7)] },
      'DATASET_SCHEMA_INVALID',
      undefined,
      /position 8, but the file ends with column 2/,
    ],
  ];
  test.each(cases)('%s', async (_, content, schema, code, line, message) => {
    const file = await save(content);
    const importing = importCsv(file, schema, commas, keyed(join(home, 'out')));
    await expect(importing).rejects.toMatchObject({
      code,
      message: expect.stringMatching(message),
      ...(line === undefined ? {} : { data: { line } }),
    });
    expect(await readdir(home)).toEqual(['data.csv']);
  });

  test('a missing file or a folder', async () => {
    for (const file of [join(home, 'none.csv'), home])
      await expect(importCsv(file, { columns: [value(0)] }, commas, keyed(join(home, 'out')))).rejects.toMatchObject({
        code: 'DATASET_SOURCE_UNREADABLE',
      });
  });

  test('too many categories', async () => {
    const file = await save(`state\n${Array.from({ length: 65_537 }, (_, row) => `s${row}`).join('\n')}\n`);
    const schema: Schema = { columns: [{ source: 0, name: 'state', unit: '', type: 'category', scale: 0, width: 64 }] };
    await expect(importCsv(file, schema, commas, keyed(join(home, 'out')))).rejects.toMatchObject({
      code: 'DATASET_CELL_REFUSED',
      data: { line: 65_538, problem: 'too-many-categories' },
    });
  });
});

describe('the dataset folder', () => {
  const schema: Schema = { columns: [value(0)] };
  const content = 'a\n1\n2\n';

  test('keeps a copy of the imported file and the hash of that file', async () => {
    const file = await save(content);
    const document = await importCsv(file, schema, commas, keyed(join(home, 'out')));
    expect(document).toMatchObject({
      rows: 2,
      file: { name: 'data.csv', size: 6, sha256: `0x${createHash('sha256').update(content).digest('hex')}` },
    });
    await writeFile(file, 'changed');
    const folder = await DatasetFolder.open(keyed(join(home, 'out')));
    expect(folder.document).toEqual(document);
    expect(Buffer.concat(await collect(KeyedFile.pieces(folder.source, 4096))).toString()).toBe(content);
    await folder.close();
  });

  test('is never overwritten, but an import replaces the partial folder of an interrupted import', async () => {
    const file = await save(content);
    await mkdir(join(home, 'out.partial'));
    await writeFile(join(home, 'out.partial', 'column-0'), 'half');
    await importCsv(file, schema, commas, keyed(join(home, 'out')));
    await expect(importCsv(file, schema, commas, keyed(join(home, 'out')))).rejects.toMatchObject({ code: 'DATASET_FOLDER_EXISTS' });
    expect((await readdir(home)).sort()).toEqual(['data.csv', 'out']);
  });

  test('does not exist after a cancelled import', async () => {
    const file = await save(`a\n${'1\n'.repeat(400_000)}`);
    const controller = new AbortController();
    const importing = importCsv(file, schema, commas, keyed(join(home, 'out')), {
      signal: controller.signal,
      onProgress: () => controller.abort(),
    });
    await expect(importing).rejects.toMatchObject({ name: 'AbortError' });
    expect(await readdir(home)).toEqual(['data.csv']);
  });

  test('reports an error if it is damaged', async () => {
    const file = await save(content);
    const out = join(home, 'out');
    await importCsv(file, schema, commas, keyed(out));
    await appendFile(join(out, 'column-0'), 'x');
    await expect(DatasetFolder.open(keyed(out))).rejects.toMatchObject({ code: 'DATASET_FOLDER_DAMAGED' });
    await writeFile(join(out, 'dataset.json'), '{');
    await expect(DatasetFolder.open(keyed(out))).rejects.toMatchObject({ code: 'DATASET_FOLDER_DAMAGED' });
    await expect(DatasetFolder.open(keyed(home))).rejects.toMatchObject({ code: 'DATASET_STORAGE_FAILED' });
  });
});
