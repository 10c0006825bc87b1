/** Checks that clean blocks of typed values give the same results as their texts. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import type { FileMetaData } from 'hyparquet';
import { afterAll, expect, test } from 'vitest';
import { formatDecimal } from '../../core/dataset/decimal.ts';
import { blockScanner } from '../../core/dataset/import/formats/block-scanner.ts';
import { blockMemory, type CleanBlock, NOT_PLAIN } from '../../core/dataset/import/formats/clean-block.ts';
import { typedBlocks } from '../../core/dataset/import/formats/typed-block.ts';
import type { BlockFormat, RowSource, TimePlan } from '../../core/dataset/import/plan.ts';
import { planOf } from '../../core/dataset/import/rows/rows.ts';
import { jsonRows } from '../../core/platform/tables/import/json-file.ts';
import { valueTypeOf } from '../../core/platform/tables/import/parquet/values.ts';
import { hintsOf } from '../../core/platform/tables/import/parquet/writer-hints.ts';
import { openTextFile } from '../../core/platform/tables/import/text-file.ts';
import { workbookRows } from '../../core/platform/tables/import/workbook-file.ts';
import { importResult } from '../kit/tables/import-result.ts';
import { textSource } from '../kit/tables/text-source.ts';
import { workbookOf } from '../kit/tables/zip.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-typed-'));
afterAll(() => rmSync(folder, { recursive: true }));

const nearLimits = fc.tuple(fc.constantFrom(0, 1e14, 1e15, -1e15, 2 ** 53), fc.integer({ min: -20, max: 20 })).map(([at, by]) => at + by);
const digits = fc.oneof(nearLimits, fc.integer(), fc.maxSafeInteger(), fc.noBias(fc.integer({ min: -1e15, max: 1e15 })));
const numbers = fc.oneof(
  fc.double(),
  fc.tuple(digits, fc.nat(18)).map(([whole, places]) => Number(`${whole}e-${places}`)),
);

test('a typed number has the digits that its text has in a block of CSV', () => {
  const time = planOf(textSource('time,flow\n2026-01-01T00:00:00Z,1\n2026-01-01T00:00:01Z,2\n'), {}).time as TimePlan;
  const format: BlockFormat = { delimiter: ',', mark: '.', marks: ['.', '.'], time };
  const memory = blockMemory(100);
  const scan = blockScanner(format);
  const plainIn = ({ digits, decimals }: typeof memory) => (decimals[1] === NOT_PLAIN ? null : [digits[1], decimals[1]]);
  let found: unknown;
  const take = (block: CleanBlock) => {
    found = [block.cell(0, 1), plainIn(block.memory)];
    return true;
  };
  const { add, flush } = typedBlocks<string | number>({ format, take }, () => expect.unreachable(), String);
  fc.assert(
    fc.property(numbers, (value) => {
      const text = `\n2026-01-01T00:00:00Z,${value}\n`;
      memory.bytes.set(Buffer.from(text));
      scan(text, memory);
      add(['2026-01-01T00:00:00Z', value], 1);
      flush();
      expect(found).toEqual([String(value), plainIn(memory)]);
    }),
    { numRuns: 5000 },
  );
});

test('a decimal or unsigned number of Parquet has its exact digits', () => {
  const hints = hintsOf({} as FileMetaData)('a', 0);
  const integers = fc.oneof(digits.map(BigInt), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), fc.bigInt(-300n, 300n));
  const unsigned = valueTypeOf({ name: 'a', type: 'INT64', converted_type: 'UINT_64' }, hints);
  fc.assert(
    fc.property(integers, fc.integer({ min: -2, max: 38 }), (integer, scale) => {
      const decimal = valueTypeOf({ name: 'a', converted_type: 'DECIMAL', scale }, hints);
      const bytes = Buffer.from(BigInt.asUintN(128, integer).toString(16).padStart(32, '0'), 'hex');
      for (const stored of [integer, bytes, bytes.subarray(8)])
        expect(String(decimal?.cell(stored))).toBe(formatDecimal({ digits: integer, exponent: -scale }));
      expect(String(unsigned?.cell(integer))).toBe(String(BigInt.asUintN(64, integer)));
    }),
    { numRuns: 5000 },
  );
});

const oddValue = fc.oneof(
  numbers.map(String),
  fc.constantFrom(
    'null',
    'true',
    'NaN',
    '-0',
    '1.50',
    '1e3',
    '1e999',
    '-999',
    '"ERR"',
    '"007"',
    '"1,5"',
    '""',
    '"a\\"}"',
    '[1]',
    '{"a":1}',
  ),
  fc.constantFrom('"1234567890123456"', '12345678901234567', '1,"more":2', '1,"flow":2', '1,"constructor":2'),
);

test('JSON gives the same table, notes and questions in blocks as row by row, with or without its record pattern', async () => {
  const path = join(folder, 'plant.json');
  const sourceOf = async (records: readonly string[]) => {
    writeFileSync(path, `[${records.join(',\n')}]`);
    return jsonRows(await openTextFile({ path, key: null, onRead: () => undefined }), {});
  };
  const odd = fc.array(fc.tuple(fc.noBias(fc.nat(1499)), fc.noBias(fc.nat(4)), oddValue), { maxLength: 5 });
  await fc.assert(
    fc.asyncProperty(odd, fc.constantFrom(',', ',\n'), async (oddValues, comma) => {
      const rows = Array.from({ length: 1500 }, (_, row) => [
        JSON.stringify(new Date(Date.UTC(2026, 0, 1, 0, row))),
        ...[(row % 97) / 4, 1 + (row % 89) / 8, row, '"on"'].map(String),
      ]);
      for (const [row, column, value] of oddValues) rows[row]?.splice(column, 1, value);
      const names = ['time', 'flow', 'level', 'count', 'state'];
      const records = rows.map((values) => `{${values.map((value, column) => `"${names[column]}":${value}`).join(comma)}}`);
      const result = await importResult(await sourceOf(records));
      // A key with an escape matches no pattern.
      const source = await sourceOf(records.map((record) => record.replace('"time"', '"\\u0074ime"')));
      expect(result).toEqual(await importResult({ ...source, rows: (sink) => source.rows(sink) }));
    }),
    { numRuns: 15 },
  );
});

test('a workbook passes on each number as it is stored, and gives the same results in blocks as row by row', async () => {
  const path = join(folder, 'plant.xlsx');
  const number = (value: number | string, style = 0) => `<c s="${style}"><v>${value}</v></c>`;
  const text = (value: string) => `<c t="inlineStr"><is><t>${value}</t></is></c>`;
  const sourceOf = (rows: readonly string[]) => {
    writeFileSync(path, workbookOf({ Data: rows.map((cells) => `<row>${cells}</row>`).join('') }));
    return workbookRows({ path, key: null, onRead: () => undefined }, {});
  };
  const stored = ['-0', '-0.5', '1.50', '007', '0.000001', '0.0000001', '1e3', '99999999.999999', '9007199254740993'];
  const read: string[] = [];
  await (await sourceOf(stored.map((value) => number(value)))).rows((cells) => read.push(...cells));
  expect(read).toEqual(stored);

  const header = ['time', 'flow', 'level', 'state'].map(text).join('');
  const oddCell = fc.oneof(
    fc.oneof(numbers, fc.constantFrom(...stored)).map((value) => number(value)),
    fc.constantFrom(
      '',
      '<c/>',
      text('ERR'),
      text('1,5'),
      number(1) + number(2),
      '</row><row>',
      `</row><row></row><row>${header}</row><row>`,
    ),
  );
  const odd = fc.array(fc.tuple(fc.noBias(fc.nat(5999)), fc.noBias(fc.nat(3)), oddCell), { maxLength: 4 });
  const outcome = (source: RowSource) => importResult(source).catch((error: unknown) => error);
  await fc.assert(
    fc.asyncProperty(odd, async (oddCells) => {
      // The first block holds the header, so only the later rows can be taken as a block.
      const rows = Array.from({ length: 6000 }, (_, row) => [
        number(46_000 + row / 1440, 2),
        number((row % 97) / 4),
        number(row % 89),
        text('on'),
      ]);
      for (const [row, column, cell] of oddCells) rows[row]?.splice(column, 1, cell);
      const source = await sourceOf([header, ...rows.map((cells) => cells.join(''))]);
      expect(await outcome(source)).toEqual(await outcome({ ...source, rows: (sink) => source.rows(sink) }));
    }),
    { numRuns: 10 },
  );
});
