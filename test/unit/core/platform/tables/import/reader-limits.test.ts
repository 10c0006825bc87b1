/** Each reader refuses a file beyond a limit before it does the work that the file asks for (core/dataset/import/limits.ts). */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ByteWriter, parquetWriteBuffer } from 'hyparquet-writer';
import { serializeTCompactProtocol } from 'hyparquet-writer/src/thrift.js';
import { afterAll, describe, expect, test } from 'vitest';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { readSample } from '../../../../../../core/platform/tables/import/sample.ts';
import { workbookOf, zipOf } from '../../../../../kit/tables/zip.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-reader-limits-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Content = string | Uint8Array;
type Case = [name: string, content: () => Content, what: string];

function fileOf(content: Content): string {
  const path = join(folder, 'file');
  writeFileSync(path, content);
  return path;
}

const read = (content: Content, options: ImportOptions = {}) => inspectTable(fileOf(content), {}, options);
const repeat = (count: number, text: (index: number) => string) => Array.from({ length: count }, (_, index) => text(index)).join('');
const longText = 'x'.repeat(4_100_000);
const TOO_DEEP = 'nested more than 100 levels';
const TOO_LONG = 'longer than 4000000 characters';

function refuses(cases: readonly Case[]): void {
  test.each(cases)('refuses %s', async (_, content, what) => {
    await expect(read(content())).rejects.toMatchObject({ text: { what: expect.stringContaining(what) as string } });
  });
}

describe('text', () => {
  const rows = (count: number, note: string) => repeat(count, (row) => `${row},1.5,${note}\n`);
  const strayQuote = `n,x,note\n0,1.5,"ok"\n1,1.5,"open\n${rows(5, '"ok"')}`;

  refuses([
    [
      'a quote that stays open for millions of characters',
      () => `n,x,note\n0,1,a\n1,1,"b\n${rows(400_000, 'ok')}`,
      'in line 3 and not closed',
    ],
    ['a quote that runs into the next quoted cell', () => strayQuote, 'opened in line 3 and never closed'],
    ['a quote that runs into a quoted first cell', () => '"n","x"\n"1","2"\n"2","3\n"3","4"\n', 'opened in line 3 and never closed'],
    ['an open quote in the second line of a row', () => 'n,a,b\n1,a,b\n2,"two\nlines","open\n3,a,b\n', 'opened in line 4 and never closed'],
    ['a late row with too many cells', () => `n,x,note\n${rows(2000, 'ok')}${'"",'.repeat(400_000)}\n`, 'more than 100000 columns'],
    ['endless blank lines above the table', () => `${'\n'.repeat(5000)}n,x,note\n${rows(5, 'ok')}`, 'first 1000 lines'],
    ['endless comments above the table', () => `${'# note\n'.repeat(5000)}n,x,note\n${rows(5, 'ok')}`, 'first 1000 lines'],
  ]);

  test('skips only the line with the open quote, if damaged lines are to be skipped', async () => {
    expect((await read(strayQuote, { skipDamaged: true })).rows).toBe(6);
  });

  test('reads a quoted cell that spans many pieces of the file and ends with a line break', async () => {
    expect((await read(`n,x,note\n${rows(5, 'ok')}5,1.5,"${'a,b\r\n'.repeat(50_000)}" \n${rows(5, 'ok')}`)).rows).toBe(11);
  });

  test('reads a table below endless blank lines if its range is chosen', async () => {
    expect((await read(`${'\n'.repeat(5000)}n,x,note\n${rows(5, 'ok')}`, { range: '5001:' })).rows).toBe(5);
  });

  test('refuses a sample file at its limit, before it reaches a broken row', async () => {
    const path = fileOf(`${`1${','.repeat(99)}\n`.repeat(50_001)}"`);
    await expect(readSample(path)).rejects.toMatchObject({ code: 'SAMPLE_TOO_LARGE' });
  });
});

describe('JSON', () => {
  const objects = (levels: number) => `${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`;
  const keys = (count: number) => repeat(count, (key) => `"k${key}":1,`);
  const names = repeat(6000, (key) => `"k${key}",`);

  refuses([
    ['nested lists', () => '['.repeat(40_000) + ']'.repeat(40_000), TOO_DEEP],
    ['nested objects', () => objects(100_000), TOO_DEEP],
    ['nested objects in a later record', () => `{"a":1}\n${objects(101)}\n`, TOO_DEEP],
    ['a huge string', () => `[{"a":NaN,"b":"${longText}"}]`, TOO_LONG],
    ['a huge list in a cell', () => `{"a":1}\n{"a":[${'123456789,'.repeat(410_000)}1]}\n`, TOO_LONG],
    ['a huge key', () => `[{"${'k'.repeat(600)}":{"${'k'.repeat(600)}":1}}]`, 'longer than 1000 characters'],
    ['too many keys in a record, before the record ends', () => `[{"a":1},{${keys(100_001)}`, 'more than 100000 columns'],
    ['many labels for each of many rows', () => `[{${keys(5000)}"rows":[${'{"a":1},'.repeat(7000)}{}]}]`, 'more than 30000000 values'],
    [
      'many names for each of many empty rows',
      () => `{"columns":[${names}"z"],"index":[1700000000],"data":[${'[],'.repeat(6000)}[]]}`,
      'more than 30000000 values',
    ],
  ]);

  test('reads objects that are nested up to the limit', async () => {
    expect((await read(`[${objects(100)}]`)).rows).toBe(1);
  });

  test('reads many lists below a huge key', async () => {
    expect((await read(`{"${'k'.repeat(400_000)}":{"rows":[${'[1],'.repeat(20_000)}[1]]}}`)).rows).toBe(20_001);
  });
});

describe('a workbook', () => {
  const row = '<row><c><v>1</v></c></row>';
  const sheetOf = (xml: string) => workbookOf({ Data: xml });
  const run = `<r><t>${'x'.repeat(100_000)}</t></r>`;

  refuses([
    ['nested tags', () => sheetOf('<a>'.repeat(100_000)), TOO_DEEP],
    ['a huge text outside the cells', () => sheetOf(longText.repeat(2)), TOO_LONG],
    ['a huge cell of many runs', () => sheetOf(`<row><c t="inlineStr"><is>${run.repeat(41)}</is></c></row>`), TOO_LONG],
    ['a huge shared string of many runs', () => workbookOf({ Data: row }, [`</t>${run.repeat(41)}<t>`]), TOO_LONG],
    ['a row that repeats one cell endlessly', () => sheetOf(`<row>${'<c r="A1"/>'.repeat(20_000)}</row>`), 'more columns than a sheet'],
    ['too many sheets', () => workbookOf({ Data: row }, [], { book: '<sheet r:id="r0"/>'.repeat(100_000) }), 'more than 100000 sheets'],
    [
      'a huge number format',
      () => workbookOf({ Data: '<row><c s="4"><v>1</v></c></row>' }, [], { formats: ['0'.repeat(1001)] }),
      'longer than 1000 characters',
    ],
    ['rows with one value in the last column', () => sheetOf('<row><c r="XFD1"><v>1</v></c></row>'.repeat(13_000)), 'mostly empty'],
  ]);

  test('is not widened by an empty cell in the last column', async () => {
    const { recipe } = await read(sheetOf(`<row><c><v>1</v></c><c r="XFD1" s="1"/></row>${row}`));
    expect(recipe.plan.layout.width).toBe(1);
  });
});

describe('a Parquet file', () => {
  const thrift = (fields: Parameters<typeof serializeTCompactProtocol>[1]) => {
    const writer = new ByteWriter();
    serializeTCompactProtocol(writer, fields);
    return Buffer.from(writer.getBuffer());
  };
  const uint32 = (value: number) => Buffer.from(Uint32Array.of(value).buffer);
  const magic = Buffer.from('PAR1');

  /** Builds a file whose headers announce `rows` integers in each column. It stores no values, so decoding a page would fail. */
  function announcing(rows: number, columns: number, depth = 0): Buffer {
    const page = thrift({ field_1: 0, field_2: 0, field_3: 0, field_5: { field_1: rows, field_2: 8, field_3: 3, field_4: 3 } });
    const size = BigInt(page.length);
    const chunk = { field_1: 1, field_2: [0], field_3: ['x'], field_4: 0, field_5: BigInt(rows), field_7: size, field_9: 4n };
    const groups = Array.from({ length: depth }, () => ({ field_3: 0, field_4: 'group', field_5: 1 }));
    const leaves = Array.from({ length: columns }, (_, column) => ({ field_1: 1, field_3: 0, field_4: `x${column}` }));
    const chunks = leaves.slice(0, 1000).map(() => ({ field_2: 4n, field_3: chunk }));
    const footer = thrift({
      field_1: 1,
      field_2: [{ field_4: 'root', field_5: columns }, ...groups, ...leaves],
      field_3: BigInt(rows),
      field_4: [{ field_1: chunks, field_2: size, field_3: BigInt(rows) }],
    });
    return Buffer.concat([magic, page, footer, uint32(footer.length), magic]);
  }

  refuses([
    ['too many rows by its footer', () => announcing(300_000_000, 1), 'has 300000000 rows'],
    ['too many columns by its footer', () => announcing(1, 100_001), 'more than 100000 columns'],
    ['a deep schema', () => announcing(1, 1, 10_000), TOO_DEEP],
    ['small pages that decode to a huge size', () => announcing(1_000_000, 200), 'takes more than 1 GB'],
    ['a huge footer by its length', () => Buffer.concat([magic, uint32(33_000_000), magic]), 'more than 32 MB'],
    ['a huge cell', () => Buffer.from(parquetWriteBuffer({ columnData: [{ name: 'x', data: [longText], type: 'STRING' }] })), TOO_LONG],
  ]);
});

describe('a ZIP archive', () => {
  const member = gzipSync('1,2\n'.repeat(2_000_000));

  refuses([
    [
      'gzip files that are too highly compressed only in their sum',
      () => zipOf({ 'a.csv.gz': member, 'b.csv.gz': member, 'c.csv.gz': member }),
      'too highly compressed',
    ],
  ]);
});
