/** Property tests of decimal rounding, times and keywords. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compareDecimals, type Decimal, decimalPlaces, formatDecimal, parseDecimal, toFixedPoint } from '../../core/dataset/decimal.ts';
import { normalizeKeyword } from '../../core/dataset/keywords.ts';
import { parseTimestamp } from '../../core/dataset/timestamp.ts';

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

describe('timestamps', () => {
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
});

test('keywords do not change when they are normalized again', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      expect(normalizeKeyword(normalizeKeyword(text))).toBe(normalizeKeyword(text));
    }),
  );
});
