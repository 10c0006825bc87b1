/** Tests version 1 requirements: validation, encodings, and conversion between JSON descriptions and stored values. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isAppError } from '../../../../../core/base/app-error.ts';
import {
  encodeRequirementFields,
  parseRequirementFields,
  requirementProblems,
} from '../../../../../core/features/version-1/requirement.ts';
import {
  parseRequirementDocument,
  type RequirementDocument,
  readRequirementJson,
  requirementFields,
} from '../../../../../core/features/version-1/requirement-document.ts';
import { columnHash, keywordHash } from '../../../../../core/features/version-1/schema.ts';

const document: RequirementDocument = {
  version: 1,
  width: 32,
  columns: [{ type: 'number', name: 'Pressure', unit: 'bar', scale: 2, between: ['-1', '3.5'] }],
  minRows: 3,
  keywords: ['Pump', 'sensor'],
};
const ZERO = 1n << 31n;

function refusesDocument(change: Record<string, unknown>): void {
  expect(() => requirementFields(parseRequirementDocument({ ...document, ...change }))).toSatisfy((call) => {
    try {
      (call as () => unknown)();
      return false;
    } catch (error) {
      return isAppError(error, 'REQUIREMENT_INVALID');
    }
  });
}

describe('the JSON description of a requirement', () => {
  it('accepts numbers only in plain decimal notation', () => {
    const between = (low: string, high: string) => ({ columns: [{ ...document.columns[0], between: [low, high] }] });
    for (const text of ['+1', '.5', '5.', '1e1', '1E+1', ' 1', '', '-']) {
      refusesDocument(between(text, '9999'));
      refusesDocument(between('-9999', text));
    }
    const spelled = parseRequirementDocument({ ...document, ...between('-007.50', '3.50') });
    const fields = requirementFields(spelled);
    expect(readRequirementJson(JSON.stringify(spelled), fields)).toEqual(spelled);
    // Another program may publish the same values in a different notation.
    const hostile = { ...spelled, ...between('-7.5', '35e-1') };
    expect(readRequirementJson(JSON.stringify(hostile), fields)).toBeNull();
  });

  it('is converted to stored bounds, even if a bound is negative', () => {
    const fields = requirementFields(document);
    expect(fields.slots[0]).toEqual({
      colHash: columnHash({ name: 'Pressure', unit: 'bar', type: 'number', scale: 2, width: 32 }),
      lo: ZERO - 100n,
      hi: ZERO + 350n,
      meanLo: ZERO - 100n,
    });
    expect(fields.meanHi).toEqual([ZERO + 350n, 0n, 0n, 0n]);
    expect(fields.keywords.slice(0, 2)).toEqual(
      [keywordHash('pump'), keywordHash('sensor')].sort((left, right) => (left < right ? -1 : 1)),
    );
    expect(requirementProblems(fields)).toEqual([]);
  });

  it('rounds lower bounds up and upper bounds down, so every accepted cell meets the original bound', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -1e7, max: 1e7 }), fc.integer({ min: 0, max: 1e7 }), (from, length) => {
        const decimal = (thousandths: number): string =>
          `${thousandths < 0 ? '-' : ''}${Math.floor(Math.abs(thousandths) / 1000)}.${String(Math.abs(thousandths) % 1000).padStart(3, '0')}`;
        const low = from;
        const high = from + 10 + length;
        const [slot] = requirementFields({
          ...document,
          columns: [{ type: 'number', name: 'p', unit: '', scale: 2, between: [decimal(low), decimal(high)] }],
        }).slots;
        const lo = Number((slot?.lo as bigint) - ZERO);
        const hi = Number((slot?.hi as bigint) - ZERO);
        expect(lo * 10).toBeGreaterThanOrEqual(low);
        expect((lo - 1) * 10).toBeLessThan(low);
        expect(hi * 10).toBeLessThanOrEqual(high);
        expect((hi + 1) * 10).toBeGreaterThan(high);
      }),
    );
  });

  it('clamps a bound to the range of values that the bit width allows', () => {
    const [slot] = requirementFields({
      ...document,
      columns: [{ type: 'number', name: 'p', unit: '', scale: 0, between: ['-1e30', '1e30'] }],
    }).slots;
    expect(slot).toMatchObject({ lo: 2n, hi: (1n << 32n) - 1n });
  });

  it('refuses a lower bound above the largest value that the bit width allows', () => {
    const from = (low: string) => ({ columns: [{ ...document.columns[0], between: [low, '30000000'] }] });
    // With two decimals, the largest 32-bit value is (2^31 - 1) / 100.
    const [slot] = requirementFields(parseRequirementDocument({ ...document, ...from('21474836.47') })).slots;
    expect(slot?.lo).toBe((1n << 32n) - 1n);
    refusesDocument(from('21474836.48'));
  });

  it.each([
    ['a non-numeric bound', { columns: [{ ...document.columns[0], between: ['low', '3'] }] }],
    ['reversed bounds', { columns: [{ ...document.columns[0], between: ['3', '2'] }] }],
    ['no storable value between the bounds', { columns: [{ ...document.columns[0], between: ['1.001', '1.009'] }] }],
    ['a mean with more decimals than the column', { columns: [{ ...document.columns[0], mean: ['0', '1.005'] }] }],
    ['a mean outside the range', { columns: [{ ...document.columns[0], mean: ['5', '6'] }] }],
    ['one column twice', { columns: [document.columns[0], document.columns[0]] }],
    ['a category of 32 bits', { columns: [{ type: 'category', name: 'kind', equals: 'a' }] }],
    ['no rows', { minRows: 0 }],
    ['an invalid time', { time: { from: 'yesterday', to: '2020-01-01', minSpanMs: 0 } }],
    ['a minimum span longer than the period', { time: { from: '2020-01-01', to: '2020-01-02', minSpanMs: 86_400_001 } }],
    ['five keywords', { keywords: ['a', 'b', 'c', 'd', 'e'] }],
    ['an unknown field', { price: 5 }],
  ])('is refused with %s', (_, change) => refusesDocument(change));

  it('can contain conditions on a mean, a category and a time range', () => {
    const mean = requirementFields({
      ...document,
      columns: [{ type: 'number', name: 'p', unit: '', scale: 2, between: ['0', '10'], mean: ['-5', '7.25'] }],
    });
    expect([mean.slots[0]?.meanLo, mean.meanHi[0]]).toEqual([ZERO, ZERO + 725n]);
    const category = requirementFields({ ...document, width: 64, columns: [{ type: 'category', name: 'kind', equals: 'pump' }] });
    expect(category.slots[0]?.lo).toBe(category.slots[0]?.hi);
    const timed = requirementFields({ ...document, time: { from: '1970-01-01T00:00:01Z', to: '1970-01-01T00:00:02Z', minSpanMs: 1000 } });
    expect([timed.timeFrom - (1n << 63n), timed.timeTo - (1n << 63n), timed.minSpan]).toEqual([1000n, 2000n, 1000n]);
  });
});

describe('the stored form of a requirement', () => {
  const fields = requirementFields(document);

  it('survives a round trip through JSON', () => {
    expect(parseRequirementFields(JSON.parse(JSON.stringify(encodeRequirementFields(fields))))).toEqual(fields);
  });

  it.each<[string, (encoded: Record<string, unknown>) => Record<string, unknown>]>([
    ['a missing field', ({ minRows: _, ...rest }) => rest],
    ['an extra field', (encoded) => ({ ...encoded, more: 1 })],
    ['a number instead of a string', (encoded) => ({ ...encoded, minRows: 3 })],
    ['a minus sign', (encoded) => ({ ...encoded, minRows: '-3' })],
    ['leading zeros', (encoded) => ({ ...encoded, minRows: '03' })],
    ['a keyword list that is too short', (encoded) => ({ ...encoded, keywords: [] })],
    ['a minimum of zero rows', (encoded) => ({ ...encoded, minRows: '0' })],
  ])('is refused with %s', (_, change) => {
    expect(() => parseRequirementFields(change(encodeRequirementFields(fields)))).toThrow(/requirement cannot be used/);
  });

  it('is refused if it is not an object', () => {
    for (const value of [null, 5, 'x', []]) expect(() => parseRequirementFields(value)).toThrow(/requirement cannot be used/);
  });
});
