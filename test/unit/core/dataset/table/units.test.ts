/**
 * Tests converting units to SI. The root hashes of recorded datasets depend on the conversion factors. Any change to a factor therefore
 * needs a new format version.
 */
import { describe, expect, test } from 'vitest';
import { conversionOf, recordedUnit } from '../../../../../core/dataset/table/conversion.ts';
import { unitInSi } from '../../../../../core/dataset/table/units.ts';

test.each([
  ['', '', '1', '0'],
  ['%', '', '1/100', '0'],
  ['kPa', 'Pa', '1000', '0'],
  ['mbar', 'Pa', '100', '0'],
  ['[psi]', 'Pa', '8896443230521/1290320000', '0'],
  ['Cel', 'K', '1', '5463/20'],
  ['[degF]', 'K', '5/9', '45967/180'],
  ['kW.h', 'J', '3600000', '0'],
  ['m3/h', 'm3.s-1', '1/3600', '0'],
  ['L/min', 'm3.s-1', '1/60000', '0'],
  ['/min', 'Hz', '1/60', '0'],
  ['W/(m2.K)', 'kg.s-3.K-1', '1', '0'],
  ['m/s2', 'm.s-2', '1', '0'],
  ['cm-3', 'm-3', '1000000', '0'],
  ['uS/cm', 'kg-1.m-3.s3.A2', '1/10000', '0'],
  ['min', 's', '60', '0'],
  ['kBy', 'bit', '8000', '0'],
  ['KiBy', 'bit', '8192', '0'],
  ['[kn_i]', 'm.s-1', '463/900', '0'],
  // These units cannot be parsed as products of known symbols, so they are not converted.
  ['s{since1970}', 's{since1970}', '1', '0'],
  ['kt', 'kt', '1', '0'],
  ['bar/', 'bar/', '1', '0'],
  ['W/(m2', 'W/(m2', '1', '0'],
  ['(m)(m)', '(m)(m)', '1', '0'],
  ['m..s', 'm..s', '1', '0'],
])('converts "%s" to "%s"', (unit, si, factor, offset) => {
  const text = ([numerator, denominator]: readonly [bigint, bigint]) =>
    denominator === 1n ? `${numerator}` : `${numerator}/${denominator}`;
  const found = unitInSi(unit);
  expect([found.si, text(found.factor), text(found.offset)]).toEqual([si, factor, offset]);
});

describe('the conversion', () => {
  test.each([
    ['kPa', 3, 10n ** 18n, 1n, 0n],
    ['[degF]', 1, 5n * 10n ** 17n, 9n, 229835n * 10n ** 16n],
    ['[psi]', 2, 1112055403815125n * 10n ** 9n, 16129n, 0n],
    ['kW.h', 0, 36n * 10n ** 23n, 1n, 0n],
  ])('%s with %i decimals converts with the known fraction and shift', (unit, decimals, numerator, denominator, shift) => {
    expect(conversionOf({ kind: 'number', unit, decimals })).toMatchObject({ numerator, denominator, shift });
  });

  test('is skipped, and the unit is put in braces, if the values or their smallest step would be too large in SI units', () => {
    expect(recordedUnit({ unit: 'cm-3', decimals: 0 }, 0n, 10n ** 13n)).toBe('cm-3');
    expect(recordedUnit({ unit: 'cm-3', decimals: 0 }, 0n, 10n ** 14n)).toBe('{cm-3}');
    expect(recordedUnit({ unit: 'a', decimals: -11 }, 0n, 10n ** 3n)).toBe('{a}');
  });
});
