/** Property tests of decimal rounding, stored values and CSV parsing. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compareDecimals, type Decimal, decimalPlaces, formatDecimal, parseDecimal, toFixedPoint } from '../../core/dataset/decimal.ts';
import { normalizeKeyword } from '../../core/dataset/keywords.ts';
import { parseTimestamp } from '../../core/dataset/timestamp.ts';
import { dataViewOf, segmentPacks, writeStored } from '../../core/features/version-1/canonical-column.ts';
import { encodeCell, formatStored } from '../../core/features/version-1/cell.ts';
import { SEGMENT_ROWS } from '../../core/features/version-1/constants.ts';
import { type CsvRecord, csvRecords, csvText } from '../../core/features/version-1/csv-records.ts';

const calendar = { format: 'calendar', zoneOffsetMinutes: 0 } as const;
const decimal = fc.record({ digits: fc.bigInt(-(10n ** 25n), 10n ** 25n), exponent: fc.integer({ min: -30, max: 30 }) });
const power = (exponent: number) => 10n ** BigInt(exponent);
/** Returns the value times 10^60, which is an integer for every generated decimal. */
const scaled = ({ digits, exponent }: Decimal) => digits * power(exponent + 60);

describe('decimals', () => {
  test('survive formatting and parsing', async () => {
    await fc.assert(
      fc.property(decimal, fc.constantFrom('.' as const, ',' as const), (value, mark) => {
        const read = parseDecimal(formatDecimal(value).replace('.', mark), mark) as Decimal;
        expect(scaled({ ...read })).toBe(scaled(value));
        expect(compareDecimals(read, value)).toBe(0);
      }),
    );
  });

  test('compare by numeric value', async () => {
    await fc.assert(
      fc.property(decimal, decimal, (left, right) => {
        const difference = scaled(left) - scaled(right);
        expect(compareDecimals(left, right)).toBe(difference > 0n ? 1 : difference < 0n ? -1 : 0);
      }),
    );
  });

  test('round half to even and report the exact error', async () => {
    await fc.assert(
      fc.property(decimal, fc.integer({ min: 0, max: 18 }), (value, scale) => {
        const fixed = toFixedPoint(value, scale);
        if (fixed === null) {
          expect((value.digits < 0n ? -scaled(value) : scaled(value)) * power(scale)).toBeGreaterThanOrEqual(power(60 + 41));
          return;
        }
        const unit = power(60 - scale);
        const difference = scaled(value) - fixed.integer * unit;
        const error = difference < 0n ? -difference : difference;
        expect(scaled(fixed.error)).toBe(error);
        expect(2n * error <= unit).toBe(true);
        if (2n * error === unit) expect(fixed.integer % 2n).toBe(0n);
        expect(decimalPlaces(value) <= scale).toBe(error === 0n);
      }),
      { numRuns: 1000 },
    );
  });
});

describe('stored values', () => {
  test('a number survives a round trip', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(16 as const, 32 as const, 64 as const),
        fc.integer({ min: 0, max: 18 }),
        fc.bigInt(2n, 2n ** 64n - 1n),
        (width, scale, value) => {
          const column = { source: 0, name: 'v', unit: '', type: 'number', scale, width } as const;
          const stored = 2n + ((value - 2n) % (2n ** BigInt(width) - 2n));
          expect(encodeCell(column, formatStored(column, stored), { decimalMark: '.', time: calendar })).toMatchObject({
            ok: true,
            stored,
            error: { digits: 0n },
          });
        },
      ),
    );
  });

  test('a time is read exactly to the millisecond', async () => {
    await fc.assert(
      fc.property(
        fc.date({ min: new Date('0100-01-01T00:00:00Z'), max: new Date('9999-12-31T23:59:59.999Z'), noInvalidDate: true }),
        (date) => {
          expect(parseTimestamp(date.toISOString(), calendar, '.')?.integer).toBe(BigInt(date.getTime()));
          expect(parseTimestamp(`${date.getTime()}`, { format: 'epoch-milliseconds', zoneOffsetMinutes: 0 }, '.')?.integer).toBe(
            BigInt(date.getTime()),
          );
        },
      ),
    );
  });

  test('the packed field elements of a segment hold its values in order, followed by zeros', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(16 as const, 32 as const, 64 as const),
        fc.array(fc.bigInt(0n, 2n ** 64n - 1n), { maxLength: 40 }),
        (width, drawn) => {
          const values = drawn.map((value) => value % 2n ** BigInt(width));
          const bytes = new Uint8Array((values.length * width) / 8);
          for (const [index, value] of values.entries()) writeStored(dataViewOf(bytes), width, index, value);
          const perPack = Math.floor(224 / width);
          const packs = segmentPacks(width, bytes);
          expect(packs).toHaveLength(SEGMENT_ROWS / perPack);
          const unpacked = packs.flatMap((pack) =>
            Array.from({ length: perPack }, (_, index) => (pack >> BigInt(width * index)) & (2n ** BigInt(width) - 1n)),
          );
          expect(unpacked.slice(0, values.length)).toEqual(values);
          expect(unpacked.slice(values.length).every((value) => value === 0n)).toBe(true);
        },
      ),
    );
  });
});

test('keywords do not change when they are normalized again', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      expect(normalizeKeyword(normalizeKeyword(text))).toBe(normalizeKeyword(text));
    }),
  );
});

test('arbitrary rows survive a round trip through CSV, for any chunk size', async () => {
  const cell = fc.string({ unit: fc.constantFrom('a', 'ü', '"', ',', ';', '\n', ' ', '1') });
  const row = fc.array(cell, { minLength: 2, maxLength: 2 });
  await fc.assert(
    fc.property(
      fc.array(row, { minLength: 1, maxLength: 6 }),
      fc.constantFrom('\n', '\r\n', '\r'),
      fc.integer({ min: 1, max: 7 }),
      async (rows, end, size) => {
        const text = rows.map((cells) => cells.map((content) => `"${content.replaceAll('"', '""')}"`).join(';') + end).join('');
        const bytes = Buffer.from(text);
        const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
          bytes.subarray(index * size, (index + 1) * size),
        );
        const records: CsvRecord[] = [];
        for await (const record of csvRecords(csvText(chunks), ';')) records.push(record);
        expect(records.map((record) => record.cells)).toEqual(rows);
      },
    ),
    { numRuns: 60 },
  );
});
