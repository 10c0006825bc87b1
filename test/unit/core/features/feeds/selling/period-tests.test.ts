/** Tests a feed's quality tests: their conditions, their suggestions, and what the owner and the subscriber learn of a withheld period. */
import { expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { JournalReader } from '../../../../../../core/dataset/readings/readings.ts';
import type { FeedChoice, FeedTest } from '../../../../../../core/features/feeds/operations/feeds.ts';
import { verdictKey } from '../../../../../../core/features/feeds/selling/closed-periods.ts';
import { chosenTests } from '../../../../../../core/features/feeds/selling/period-tests.ts';
import { planFeed } from '../../../../../../core/features/feeds/selling/plan.ts';
import { revisedConditions } from '../../../../../../core/features/feeds/selling/revision.ts';
import { withheldFor } from '../../../../../../core/platform/rules/market/withheld.ts';
import { describedOffer, roundingOf } from '../../../../../../core/trade/rules/offer-description.ts';

const HOUR_MS = 3_600_000;
const wave = (minute: number) => Number((60 + 9 * Math.sin(minute / 7) + Math.sin(minute * minute)).toFixed(2));
/** The machine idles in the first eight hours of each day. */
const isIdle = (minute: number) => minute % 1440 < 480;
type Machine = Record<string, (minute: number) => number>;
const machine: Machine = {
  heat: wave,
  pressure: (minute) => (isIdle(minute) ? 1.5 : wave(minute)),
  parts: (minute) => minute,
  speed: (minute) => (isIdle(minute) ? 0 : wave(minute)),
};

function journalOf(series: Machine, hours: number): JournalReader {
  const summary = { kind: 'number', unit: null, readings: 60 * hours, firstMs: 0, lastMs: hours * HOUR_MS - 60_000, last: '1' } as const;
  return {
    series: async () => Object.keys(series).map((name) => ({ name, ...summary })),
    arrivals: async () => ({ cursor: 0, minutes: [] }),
    read: async (names, fromMs, toMs) => {
      const first = Math.max(0, Math.ceil(fromMs / 60_000));
      const minutes = Array.from({ length: Math.min(60 * hours, Math.ceil(toMs / 60_000)) - first }, (_, index) => first + index);
      const timesNs = BigInt64Array.from(minutes, (minute) => BigInt(minute * 6e10));
      return names.map((name) => ({ name, timesNs, values: minutes.map(series[name] ?? wave) }));
    },
  };
}

function plan(changes: Partial<FeedChoice>, hours = 9, series = machine) {
  const columns = Object.keys(series).map((name) => ({ series: name }));
  const choice = { name: 'press', source: 'plant', price: '1', columns, periodSeconds: 3600, between: [], checkOnDelivery: true };
  return planFeed(journalOf(series, hours), { ...choice, admits: 'all', pseudonymIndex: 0, ...changes }, hours * HOUR_MS);
}
const flat = (column: number, readings = 30): FeedTest => ({ column, test: { test: 'flat', readings } });
const whileRunning: FeedTest = { column: 1, test: { test: 'flat', readings: 30, while: { slot: 3, above: '0' } } };
const wide: Machine = Object.fromEntries(Array.from({ length: 9 }, (_, index) => [`heat ${index}`, wave]));

test('suggests a test for each measurement, and counts the periods of a week that it would have withheld', async () => {
  const { view } = await plan({ tests: [whileRunning, flat(3)] }, 200);
  expect(view.periods).toHaveLength(48);
  expect(view.testTrial).toEqual({
    periods: 168,
    chosen: [
      { column: 1, withheld: 0 },
      { column: 3, withheld: 56 },
    ],
    suggested: [
      { column: 0, readings: 30, withheld: 0, isSafe: true },
      { column: 1, readings: 30, withheld: 56, isSafe: false },
      { column: 3, readings: 30, withheld: 56, isSafe: false },
    ],
  });
});

test('a suggestion is safe only after a day, far from its limit, and for seven columns', async () => {
  const safe = async (hours: number, series: Machine) =>
    (await plan({}, hours, series)).view.testTrial?.suggested.map(({ isSafe }) => isSafe);
  const pausing = (length: number) => (minute: number) => (minute < length ? 1.5 : wave(minute));
  expect(await safe(23, { heat: wave })).toEqual([false]);
  expect(await safe(24, { heat: pausing(15), pressure: pausing(16) })).toEqual([true, false]);
  expect((await safe(24, wide))?.filter(Boolean)).toHaveLength(7);
});

test('withholds a frozen period with its column, value and times, and passes an idle one under "while"', async () => {
  const reasons = async (tests: FeedTest[]) =>
    (await plan({ tests })).view.periods.slice(-2).map(({ reason }) => reason && english(reason));
  expect(await reasons([flat(1)])).toEqual([
    '"pressure" fails a quality test: flat for 60 readings. The feed promises: never flat for more than 30 readings. From 1970-01-01T07:00:00.000Z to 1970-01-01T07:59:00.000Z, it has 1.5.',
    null,
  ]);
  expect(await reasons([whileRunning])).toEqual([null, null]);
});

test('a frozen period does not pass by having too few readings', async () => {
  const { view } = await plan({ tests: [flat(1, 60)] });
  expect(english(view.periods[0]?.reason ?? '')).toContain('is 60, and the feed promises at least 61');
});

test('a tested column gets one of the seven counts of values', async () => {
  const { promised } = await plan({ tests: [flat(8)], coverage: 95 }, 2, wide);
  expect(promised.conditions.slots.at(-1)).toMatchObject({ asks: 'heat 8', claims: [{ fact: 'values', atLeast: '57' }] });
});

test('tests stay with their columns when a new range moves the slots, and only tests change the key of a verdict', async () => {
  const planned = await plan({ tests: [whileRunning] });
  const { promised } = planned;
  const revise = (change: Parameters<typeof revisedConditions>[3]) => revisedConditions(journalOf(machine, 9), planned, promised, change);
  const ranged = await revise({ between: [{ title: 'heat', low: '0', high: '99' }] });
  expect(ranged).toMatchObject({ moreSlots: [{ asks: 'speed' }], tests: [{ slot: 2, test: { while: { slot: 3, share: '0%' } } }] });
  expect(chosenTests({ ...ranged, columns: promised.columns })).toMatchObject([whileRunning]);
  expect(await revise({})).toMatchObject({ tests: promised.tests, moreSlots: promised.moreSlots });
  expect(await revise({ tests: [] })).toEqual({ conditions: (await plan({})).promised.conditions });
  const { tests: _, moreSlots: __, ...untested } = promised;
  expect(verdictKey(untested)).not.toBe(verdictKey(promised));
});

test.each<[string, Partial<FeedChoice>]>([
  ['too short', { tests: [{ column: 0, test: { test: 'healthy' } }] }],
  ['columns of numbers', { tests: [flat(9)] }],
  ['at most half a period', { tests: [{ column: 0, test: { test: 'stuck', readings: 5, seconds: 1801 } }] }],
  ['fewer equal readings', { tests: [flat(0, 60)], every: { ms: 60_000, take: 'last' } }],
  [
    'an idle period must pass',
    { tests: [{ column: 0, test: { test: 'hole', seconds: 60, while: { slot: 1, above: '0', share: '1%' } } }] },
  ],
  ['at most 7 columns', { tests: Array.from({ length: 8 }, (_, column) => flat(column)) }],
])('refuses a test that does not suit a period: %s', async (message, changes) => {
  await expect(plan(changes, 2, wide)).rejects.toThrow(message);
});

test('an offer names the withheld periods, unless it lacks the room', () => {
  const stated = { terms: null, extent: null, rounding: roundingOf([]), outliers: undefined };
  const column = { position: 1, unit: '', decimals: 0, rounded: false };
  const describe = (title: string) => describedOffer({ version: 2, columns: [{ ...column, title }] }, { ...stated, withheld: [[5, 7, 1]] });
  expect([4, 5, 7, 8].map((period) => withheldFor(describe('') ?? '', period))).toEqual([undefined, 1, 1, undefined]);
  let length = 3000;
  while (describe('a'.repeat(length))?.includes('withheld')) length++;
  expect(describe('a'.repeat(length))).toContain('rounding');
});
