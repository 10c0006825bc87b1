/** Tests what an offer says about rounding, and what the buyer learns after delivery. */

import { expect, test } from 'vitest';
import { utf8 } from '../../../../../core/base/bytes.ts';
import { english } from '../../../../../core/base/sentence.ts';
import type { Column } from '../../../../../core/dataset/table/table.ts';
import { termsHash } from '../../../../../core/platform/rules/market/terms-of-use.ts';
import { columnMappingOf } from '../../../../../core/proofs/conditions/column-mapping.ts';
import { PUBLISHED_JSON_BYTES_MAX, type Requirement } from '../../../../../core/proofs/conditions/requirement.ts';
import { sealedRounding } from '../../../../../core/trade/buyer/described-offer.ts';
import {
  concealedIn,
  describedOffer,
  listedIn,
  roundingOf,
  SEAL_BYTES,
  statedIn,
  statedPrice,
} from '../../../../../core/trade/rules/offer-description.ts';
import { offerNotes } from '../../../../../core/trade/rules/offer-notes.ts';

const number = (title: string, decimals: number, rounded: boolean, unit = 'bar'): Column => ({
  kind: 'number',
  title,
  unit,
  decimals,
  rounded,
});
const time: Column = { kind: 'time', title: 'Secret clock', unit: 's', decimals: 3, rounded: true };
const columns = [time, number('Pressure', 2, true), number('Secret A', -6, true), number('Secret B', 1, false)];
const asking = (count: number, unit = 'bar'): Requirement => ({
  version: 2,
  slots: Array.from({ length: count }, () => ({ asks: 'Pressure', kind: 'number', unit, claims: [] })),
  keywords: [],
});
const extent = { rows: 100_000_000, period: ['2026-01-01', '2026-01-02'] as [string, string] };

function offerOf(all: readonly Column[], positions: readonly number[]) {
  const mapping = columnMappingOf(all, positions);
  const price = statedPrice({ price: 2n ** 128n - 1n, exclusiveUntil: 2n ** 64n - 1n });
  const words = describedOffer(mapping, { ...price, terms: termsHash('Terms'), extent, rounding: roundingOf(all) }) as string;
  const { rounding } = statedIn(words);
  return { words, rounding, lines: offerNotes(asking(positions.length), mapping, rounding).rounding.map(english) };
}

test('an offer states the rounding of every column, and names only the requested ones', () => {
  const { words, rounding, lines } = offerOf(columns, [1]);
  expect(JSON.parse(words).rounding).toEqual({ count: 3, time: { position: 0, decimals: 3 }, columns: '32f' });
  expect(words).not.toContain('Secret');
  expect(lines).toEqual([
    expect.stringMatching(/"Pressure" were rounded to the nearest 0\.01 bar/),
    'The proof is about the rounded values.',
    'The owner states that the times are rounded to the nearest 0.001 s.',
    'The owner states that column 3, which you did not request, is rounded to the nearest 1000000.',
  ]);
  expect(concealedIn(rounding, [1], columns)).toEqual([]);
});

test.each([
  [5, '10 µs'],
  [6, '1 µs'],
  [7, '100 ns'],
])('rounding to %i decimal places is stated without a row of zeros', (decimals, step) => {
  const fine = columns.map((column) => ({ ...column, decimals }));
  expect(offerOf(fine, [1]).lines).toEqual([
    expect.stringContaining(`were rounded to ${decimals} decimal places.`),
    'The proof is about the rounded values.',
    `The owner states that the times are rounded to the nearest ${step}.`,
    `The owner states that column 3, which you did not request, is rounded to ${decimals} decimal places.`,
  ]);
});

test('every possible rounding step is encoded as a different character', () => {
  const all = Array.from({ length: 39 }, (_, index) => number('x', index - 11, true));
  expect([...listedIn(roundingOf(all)).values()]).toEqual(all.map(({ decimals }) => decimals));
});

test('an offer says that nothing is rounded only if the owner states it', () => {
  const exact = [number('Pressure', 2, false)];
  expect(offerOf(exact, [0]).lines).toEqual(['The owner states that no column is rounded.']);
  const { rounding } = statedIn(JSON.stringify(columnMappingOf(exact, [0])));
  expect(offerNotes(asking(1), columnMappingOf(exact, [0]), rounding).rounding.map(english)).toEqual([
    expect.stringContaining('does not say'),
  ]);
});

test('an offer that lists only some rounded columns counts the others, and no exact column', () => {
  const stated = { count: 2, time: null, columns: '' };
  const { rounding, isRounded } = offerNotes(asking(2), columnMappingOf(columns, [1, 3]), stated);
  expect(rounding.map(english).at(-1)).toContain('more columns are rounded (1)');
  expect(isRounded).toBe(true);
});

test.each<[string, boolean, Column, Column, object[]]>([
  ['no rounding', false, number('', 0, false), number('', 0, false), []],
  ['a requested column with five decimal places', true, number('', 5, true), number('', 0, false), []],
  ['another column with five decimal places', true, number('', 0, false), number('', 5, true), []],
  ['six decimal places', false, number('', 6, true), number('', 6, true), [{ atMost: '1' }, { atLeast: '0.001' }]],
  ['six decimal places and no bound', false, number('', 6, true), number('', 0, false), [{ fact: 'empty' }]],
  ['six decimal places and a tiny upper bound', true, number('', 6, true), number('', 0, false), [{ atMost: '0.0001' }]],
  ['six decimal places and a tiny lower bound', true, number('', 6, true), number('', 0, false), [{ atLeast: '0.0001' }]],
])('checks whether an offer with %s is coarse: %s', (_, isCoarse, requested, other, claims) => {
  const requirement = { ...asking(1), slots: asking(1).slots.map((slot) => ({ ...slot, claims })) } as Requirement;
  const all = [requested, other];
  expect(offerNotes(requirement, columnMappingOf(all, [0]), roundingOf(all))).toMatchObject({
    isCoarse,
    isRounded: requested.rounded || other.rounded,
  });
});

test('an offer of 1,024 rounded columns fits into the market, even with long titles and units, and leaves room for its seal', () => {
  const wide = (title: string, unit: string) => Array.from({ length: 1024 }, () => number(title, -11, true, unit));
  const last = Array.from({ length: 8 }, (_, index) => 1016 + index);
  expect(offerOf(wide('Pressure', 'bar'), last).lines.at(-1)).toContain('the columns 1–1016, which');
  const longest = wide('t'.repeat(265), 'u'.repeat(98));
  const { words, rounding, lines } = offerOf(longest, last);
  expect(utf8(words).length).toBe(PUBLISHED_JSON_BYTES_MAX - SEAL_BYTES);
  expect(lines.at(-1)).toContain(`more columns are rounded (${1016 - (rounding?.columns.length ?? 0)})`);
  expect(concealedIn(rounding, last, longest)).toEqual([]);
});

test("an offer's description never omits the price", () => {
  const wordsWith = (titleLength: number, price: { price?: string }) => {
    const all = [number('t'.repeat(titleLength), 2, false)];
    return describedOffer(columnMappingOf(all, [0]), { ...price, terms: null, extent, rounding: roundingOf(all) }, 0) as string;
  };
  const room = PUBLISHED_JSON_BYTES_MAX - wordsWith(0, {}).length;
  expect(JSON.parse(wordsWith(room - '"price":"500",'.length, { price: '500' })).price).toBe('500');
  expect(wordsWith(room, {})).toHaveLength(PUBLISHED_JSON_BYTES_MAX);
  expect(wordsWith(room, { price: '500' })).toBeNull();
});

test('the buyer detects rounding that the offer omitted or understated', () => {
  const titles = (claimed: readonly Column[] | null) => concealedIn(claimed && roundingOf(claimed), [1], columns).map(({ title }) => title);
  expect(titles(null)).toEqual(['Secret clock', 'Secret A']);
  expect(titles(columns.with(0, { ...time, rounded: false }))).toEqual(['Secret clock']);
  expect(titles(columns.with(2, number('', -6, false)))).toEqual(['Secret A']);
  expect(titles(columns.with(2, number('', 4, true)))).toEqual(['Secret A']);
  expect(titles(columns.with(2, number('', -6, false)).with(3, number('', 1, true)))).toEqual(['Secret A']);
});

test('an offer of a column in ppm gets a warning if the request has no unit', () => {
  const { doubts } = offerNotes(asking(1, ''), columnMappingOf([number('CO2', 0, false, '[ppm]')], [0]), null);
  expect(doubts.map(english)).toEqual([expect.stringContaining('ppm')]);
});

test('a sealed offer says that its rounding arrives with the data', () => {
  const { rounding } = offerNotes(asking(1), columnMappingOf(columns, [3]), sealedRounding);
  expect(rounding.map(english)).toEqual(['The offer is sealed. Its rows, time range and rounding arrive with the data.']);
});
