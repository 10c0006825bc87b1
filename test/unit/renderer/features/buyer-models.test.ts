/** Tests the calculations behind the buyer's screens: prefilled drafts, similar prices, chart ranges, axis labels and payments. */
import { describe, expect, test } from 'vitest';
import { coverageOf } from '../../../../core/proofs/conditions/coverage.ts';
import type { FurtherCondition } from '../../../../core/proofs/conditions/further-conditions.ts';
import { serializeRequest } from '../../../../core/proofs/conditions/requirement.ts';
import type { QualityTest } from '../../../../core/proofs/quality/tests.ts';
import type { RequirementDescriptionView } from '../../../../core/trade/operations/requests.ts';
import { similarPrices } from '../../../../core/trade/rules/similar-prices.ts';
import type { ColumnTests } from '../../../../renderer/features/my-requests/column-tests.ts';
import { startFromFile, startFromListing, startFromRequest, withExample } from '../../../../renderer/features/my-requests/draft-sources.ts';
import { emptyDraft, emptyNumberColumn, type RequestDraft, readDraft } from '../../../../renderer/features/my-requests/request-draft.ts';
import { askedRange } from '../../../../renderer/features/received/asked-range.ts';
import type { Claim } from '../../../../renderer/model/requirement-sentence.ts';
import { timeLabels } from '../../../../renderer/ui/chart-times.ts';

const asking = (asks: string, unit: string, ...claims: Claim[]): RequirementDescriptionView => ({
  version: 2,
  slots: [{ asks, kind: 'number', unit, claims }],
  keywords: [],
});

describe('a draft', () => {
  test('keeps every field of the request that it was copied from, even if the decimal mark is a comma', () => {
    const conditions: FurtherCondition[] = [
      { kind: 'mean', values: { high: '0,5' } },
      { kind: 'empty', values: { percent: '2,5' } },
      { kind: 'flat', values: { count: '60', tolerance: '0,01' } },
      { kind: 'stuck', values: { count: '60', band: '0,05', duration: '4h' } },
      { kind: 'straight', values: { count: '20' } },
      { kind: 'hole', values: { duration: '10min' } },
      { kind: 'spikes', values: { jumps: '1', step: '0,5' } },
      { kind: 'counter', values: {} },
      { kind: 'episodes', values: { count: '5', low: '0,9', duration: '1min', apart: '10min' } },
      { kind: 'deviation', values: { low: '0,1' } },
      { kind: 'jumps', values: { jumps: '0', step: '0,2' } },
      { kind: 'inRange', values: { percent: '99,9', low: '0', high: '1' } },
      { kind: 'above', values: { count: '50', value: '0,9' } },
      { kind: 'below', values: { count: '5', value: '-0,9' } },
      { kind: 'median', values: { low: '0', high: '0,5' } },
      { kind: 'percentile', values: { percent: '0,1', low: '-1' } },
      { kind: 'percentile', values: { percent: '95', high: '1' } },
    ];
    const added = conditions.map((condition, key) => ({ ...condition, key }));
    const copiedTests = [{ test: 'range', above: '1', atMost: '3' }] as const;
    const sharpened: ColumnTests['sharpened'] = { test: { test: 'healthy', band: '0.01', without: ['frozen'] }, unit: 'Cel' };
    const running = { column: 0, above: '0,5', below: '', share: '2,5' };
    const draft: RequestDraft = {
      ...emptyDraft(),
      title: 'Oil',
      columns: [
        {
          ...emptyNumberColumn(0),
          name: 'Oil',
          unit: '°C',
          low: '-1,250',
          high: '1,125',
          gapsAllowed: true,
          added,
          copiedTests,
          isHealthy: true,
          sharpened,
          running,
        },
        { key: 1, type: 'text', name: 'State', equals: 'v1.2', share: '99,5' },
      ],
      minRows: '1000',
      timeUsed: true,
      from: '2026-01-01',
      to: '2026-02-01',
      minSpanDays: '1,5',
      longestGapMinutes: '0,25',
      keywords: 'press, oil',
      price: '1,125',
      exclusive: true,
      exclusiveDays: '2',
      checkOnDelivery: true,
    };
    const { sketch, price } = readDraft(draft, ',');
    const terms = { price: String(price), deadline: 5, exclusiveUntil: 5 + 2 * 86_400, checkOnDelivery: true };
    expect(startFromRequest(sketch, terms, ',')).toEqual({ draft, source: 'request', isWhole: true });
  });

  test('keeps tests that differ in their `while`, even if the time moves to another slot', () => {
    const gate = { slot: 2, above: '0' };
    const tests: QualityTest[] = [
      { test: 'flat', readings: 9, proved: true },
      { test: 'healthy', edition: 2, while: gate },
      { test: 'hole', seconds: 60, while: { slot: 1, from: '1' } },
    ];
    const words: RequirementDescriptionView = {
      version: 3,
      slots: [
        { asks: 'time', kind: 'time', claims: [{ fact: 'longestGap', atMost: '60' }] },
        { asks: 'Oil', kind: 'number', unit: '', claims: [], tests },
        { asks: 'Speed', kind: 'number', unit: '', claims: [] },
      ],
      keywords: [],
    };
    const { draft, isWhole } = startFromRequest(words, { price: '10' }, '.');
    expect(isWhole).toBe(true);
    expect(readDraft(draft, '.').words?.slots[0]?.tests?.map((test) => test.while?.slot)).toEqual([1, undefined, 0]);
  });

  test('keeps the demand for proofs beyond the budget', () => {
    const large = asking('Oil', '', { fact: 'values', atLeast: '5000000' });
    const copies = [false, true].map((checkOnDelivery) => startFromRequest(large, { price: '10', checkOnDelivery }, '.'));
    expect(copies.map(({ draft }) => draft.provesAll)).toEqual([true, undefined]);
  });

  test('made from a wide example has 32 columns, and as many thresholds as fit the request', () => {
    const names = Array.from({ length: 33 }, (_, index) => `Temperature of the main bearing ${index}`);
    const column = { unit: 'Cel', fileUnit: 'Cel', type: 'number', missing: 0, least: '1', greatest: '2', mean: null } as const;
    const columns = names.map((name) => ({ ...column, name, id: name, title: null, number: null, sketch: [] }));
    const file = { token: 'token001', name: 'plant.csv', path: '/plant.csv', bytes: 1 };
    const start = startFromFile({ file, rows: 5000, columns }, '.');
    const healthy = { test: 'healthy', band: '0.0123', spike: '12.3', rests: false } as const;
    const advice = names.map((asks, index) => ({ asks, healthy, unsuited: index === 1 ? ('counter' as const) : null }));
    const { sketch } = readDraft(withExample(start.draft, { rows: 5000, columns: advice }, '.'), '.');
    expect([start.isWhole, sketch.slots.length]).toEqual([false, 32]);
    expect([0, 1, 31].map((index) => sketch.slots[index]?.tests)).toEqual([[healthy], undefined, [{ test: 'healthy', edition: 2 }]]);
    expect(serializeRequest(sketch)).not.toBeNull();
  });

  test('is marked as incomplete if the form cannot express a condition of the copied request', () => {
    expect(startFromRequest(asking('Oil', '', { fact: 'high5', atMost: '3' }), { price: '10' }, '.').isWhole).toBe(false);
    expect(startFromRequest({ ...asking('Oil', ''), hasUnknownTests: true }, { price: '10' }, '.').isWhole).toBe(false);
  });

  test('made from an example file has bounds that include all values in that file', () => {
    const column = {
      name: 'Flow',
      unit: 'm3/h',
      type: 'number',
      missing: 6,
      least: '-0.01234',
      greatest: '1200.0000000000000001',
      mean: null,
    } as const;
    const file = { token: 'token001', name: 'flow.csv', path: '/flow.csv', bytes: 1 };
    expect(
      startFromFile(
        { file, rows: 2005, columns: [{ ...column, id: 'Flow', title: null, number: null, fileUnit: 'm3/h', sketch: [] }] },
        ',',
      ).draft,
    ).toMatchObject({
      title: 'flow',
      minRows: '1900',
      columns: [{ low: '-0,013', high: '1300', gapsAllowed: true }],
    });
  });

  test('made from a catalogue entry lacks only a price, and reserves one of its 32 columns for the time', () => {
    const columns = Array.from({ length: 32 }, (_, index) => ({ kind: 'number', title: `c${index}`, unit: 'Cel' }) as const);
    const { draft, isWhole } = startFromListing({
      title: 'Oven',
      columns,
      moreColumns: 0,
      rows: 9,
      period: ['2026-01-01', '2026-01-01'],
      keywords: [],
      terms: null,
    });
    const { problems, words } = readDraft(draft, '.');
    expect([[...problems.keys()], words?.slots.length, isWhole]).toEqual([['price'], 32, false]);
  });
});

test('similar prices come from paid requests with the same column name or physical quantity', () => {
  const past = [
    { words: asking('inlet', 'kPa'), price: '30', paid: 2 },
    { words: asking('PRESSURE', ''), price: '4', paid: 1 },
    { words: asking('pressure', 'bar'), price: '99', paid: 0 },
    { words: asking('oil', 'Cel'), price: '77', paid: 1 },
  ];
  expect(similarPrices(asking('Pressure', 'bar'), past)).toEqual([4n, 30n, 30n]);
  expect(similarPrices(asking('count', ''), past)).toEqual([]);
  const timed: RequirementDescriptionView = { version: 2, slots: [{ asks: 'time', kind: 'time', claims: [] }], keywords: [] };
  expect(similarPrices(timed, [{ words: timed, price: '5', paid: 1 }])).toEqual([]);
});

test('the requested range is converted to the unit of the offered column', () => {
  const offer = {
    words: asking('oil', 'Cel', { fact: 'greatest', atMost: '100' }),
    answer: [{ title: 'T1', unit: '[degF]', decimals: 0, rounded: false }],
  };
  expect(askedRange(offer, { name: 'T1', unit: '[degF]' })).toEqual([null, expect.closeTo(212)]);
  expect(askedRange(offer, { name: 'oil', unit: 'Cel' })).toBeUndefined();
});

test("a time axis has the user's date format, and labels each day once", () => {
  const ticks = [12, 18, 24].map((hour) => new Date(2026, 0, 31, hour).getTime() / 1000);
  expect(timeLabels(ticks, 6 * 3600, 'de-DE')).toEqual(['12:00\n31.01.2026', '18:00', '00:00\n01.02.2026']);
  expect(timeLabels(ticks.slice(1), 86_400, 'en-GB')).toEqual(['31 Jan\n2026', '1 Feb']);
});

test('conditions are split into "proved before payment" and "checked after delivery"', () => {
  const shown = { fact: 'greatest', atMost: '9' };
  const later = [
    { fact: 'greatest', atLeast: '5' },
    { fact: 'lowerMedian', atLeast: '1' },
  ];
  expect(coverageOf(asking('Oil', '', shown, ...later))).toEqual({
    proved: asking('Oil', '', shown),
    afterDelivery: asking('Oil', '', ...later),
  });
  const text: RequirementDescriptionView = {
    version: 2,
    slots: [{ asks: 'State', kind: 'text', claims: [{ fact: 'values', atLeast: '5' }] }],
    keywords: [],
  };
  expect(coverageOf(text)).toEqual({ proved: null, afterDelivery: text });
});
