/** Tests a feed's plan, the refusal of bad choices, and the salts of its periods. */
import { expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { JournalReader } from '../../../../../../core/dataset/readings/readings.ts';
import type { FeedChoice } from '../../../../../../core/features/feeds/operations/feeds.ts';
import { periodOfSalt, periodSalt } from '../../../../../../core/features/feeds/rules/period-salt.ts';
import { periodTable } from '../../../../../../core/features/feeds/selling/period-table.ts';
import { fitsProvingBudget, planFeed } from '../../../../../../core/features/feeds/selling/plan.ts';

const HOUR_MS = 3_600_000;
/** Hours and values. The journal begins in the middle of hour 0, and hour 3 has no reading. */
const readings = [
  [0.5, 20],
  [1, 21.5],
  [1.5, 22],
  [2, 23],
  [2.5, 95.25],
  [4, 24],
] as const;
const journal: JournalReader = {
  series: async () => [{ name: 'oven', kind: 'number', unit: '°C', readings: 6, firstMs: HOUR_MS / 2, lastMs: 4 * HOUR_MS, last: '24' }],
  arrivals: async () => ({ cursor: 0, minutes: [] }),
  read: async (names, fromMs, toMs) =>
    names.map((name) => {
      const found = readings.filter(([hour]) => name === 'oven' && hour * HOUR_MS >= fromMs && hour * HOUR_MS < toMs);
      return { name, timesNs: BigInt64Array.from(found, ([hour]) => BigInt(hour * 3.6e12)), values: found.map(([, value]) => value) };
    }),
};
const range = (title: string, low: string, high: string) => ({ between: [{ title, low, high }] });
const plan = (changes: Partial<FeedChoice>) => {
  const choice = { name: 'oven', source: 'plant', price: '1', columns: [{ series: 'oven' }], periodSeconds: 3600, between: [] };
  return planFeed(journal, { ...choice, checkOnDelivery: false, admits: 'all', pseudonymIndex: 0, ...changes }, 5.5 * HOUR_MS);
};

test('tells which past periods would have sold, and why the others would not', async () => {
  const { view, columns, firstPeriod } = await plan({ ...range('oven', '0', '90'), minRows: 2 });
  expect([firstPeriod, columns[0]?.unit, view.proofs]).toEqual([1, 'Cel', 2]);
  expect(view.periods.map(({ state, reason }) => (reason === null ? state : english(reason)))).toEqual([
    'waiting',
    '"oven" rises to 95.25 at 1970-01-01T02:30:00.000Z, and the feed promises at most 90.',
    'no-data',
    'The number of rows is 1, and the feed promises at least 2. The longest gap lasts from 1970-01-01T04:00:00.000Z to 1970-01-01T05:00:00.000Z.',
  ]);
});

test('all past periods meet the suggested ranges', async () => {
  const { suggested } = (await plan({})).view;
  expect(suggested).toHaveLength(1);
  expect((await plan({ between: suggested })).view.periods.filter(({ state }) => state === 'outside')).toEqual([]);
});

test('a feed with a deadline starts at the current period, or at a chosen period whose deadline has not passed', async () => {
  const { firstPeriod, view } = await plan({ recordWithinSeconds: 71 * 60 });
  expect(firstPeriod).toBe(5);
  expect([...view.warnings, ...view.becomesPublic].map(english).join()).toMatch(/misses its deadline.*warranty.*Even without buyers/);
  expect((await plan({ recordWithinSeconds: 7200, fromMs: 3 * HOUR_MS })).firstPeriod).toBe(3);
});

test('says that the offers show when the machine ran, and mentions a chart only if the listing gets one', async () => {
  const revealed = async (chart?: boolean) => (await plan({ chart })).view.becomesPublic.map(english).join();
  expect(await revealed(true)).toMatch(/a chart.*show when the machine ran/);
  expect(await revealed()).not.toContain('chart');
});

test('counts the history that the feed would send', async () => {
  expect((await plan({})).historyPeriods).toBe(4);
  expect((await plan({ fromMs: 5 * HOUR_MS })).historyPeriods).toBe(0);
});

test('the proofs of a whole day must fit the budget', async () => {
  const { conditions } = (await plan(range('oven', '0', '90'))).promised;
  expect([3600, 86_400].map((periodSeconds) => fitsProvingBudget(conditions, 36_000, periodSeconds))).toEqual([false, true]);
  expect(fitsProvingBudget(conditions, 3600, 3600)).toBe(true);
});

test('a series without readings does not meet its promised range', async () => {
  const { view } = await plan({ columns: [{ series: 'oven' }, { series: 'fan', unit: '' }], ...range('fan', '0', '1') });
  expect(english(view.periods[0]?.reason ?? '')).toBe('"fan" has no readings in this period.');
});

test.each([
  [[21.53, 24.91, 0.37, 4_294_967_295], false],
  [[21.53, 4_294_967_295, 4_294_967_295, 4_294_967_295], false],
  [[0.1 + 0.2, 100, 1e-17], true],
  [[0, 0, 1], true],
])('the rounded readings %j are for sale: %s', async (values, isForSale) => {
  const timesNs = BigInt64Array.from(values, (_, row) => BigInt(row * 1e9));
  const holding: JournalReader = { ...journal, read: async () => [{ name: 'oven', timesNs, values }] };
  const planned = await plan(values[0] === 0 ? { every: { ms: 3000, take: 'mean' } } : {});
  const made = await periodTable(holding, planned, planned.promised, 0);
  expect([made?.table?.columns[1]?.rounded, made?.reason === null]).toEqual([true, isForSale]);
});

test('a period whose texts exceed the size of a delivery is not for sale', async () => {
  const values: string[] = Array(9000).fill('€'.repeat(10_000));
  const timesNs = BigInt64Array.from(values, (_, row) => BigInt(row * 1e8));
  const holding: JournalReader = { ...journal, read: async () => [{ name: 'oven', timesNs, values }] };
  const planned = await plan({});
  const columns = planned.columns.map((column) => ({ ...column, kind: 'text' as const, unit: '' }));
  const made = await periodTable(holding, { ...planned, columns }, planned.promised, 0);
  expect(english(made?.reason ?? '')).toContain('fit in a delivery');
});

test.each<[string, Partial<FeedChoice>]>([
  ['no series "ovn"', { columns: [{ series: 'ovn' }] }],
  ['two columns with the title', { columns: [{ series: 'oven', title: 'Time' }] }],
  ['chosen twice', { columns: [{ series: 'oven' }, { series: 'oven', title: 'again' }] }],
  ['invisible characters', { columns: [{ series: 'oven', title: 'a\u202eb' }] }],
  ['whole minutes', { periodSeconds: 1350 }],
  ['Only periods of a day', { zone: 'Europe/Berlin' }],
  ['several meanings', { periodSeconds: 86_400, zone: 'BST' }],
  ['must be a whole multiple of the interval', { every: { ms: 7000, take: 'mean' } }],
  ['no period could meet this promise', { every: { ms: 60_000, take: 'mean' }, minRows: 61 }],
  ['no column of numbers', range('fan', '0', '1')],
  ['the lower one first', range('oven', '2', '1')],
  ['the lower one first', range('oven', '0', '1e3')],
  ['between 1970', { fromMs: -1 }],
  ['at least 71min', { recordWithinSeconds: 71 * 60 - 1 }],
  ['at least 10min', { recordWithinSeconds: 0, graceSeconds: 0, waitSeconds: 0 }],
  ['at most 7 days', { recordWithinSeconds: 7 * 86_400 + 1 }],
  ['first period has passed', { recordWithinSeconds: 7200, fromMs: 2 * HOUR_MS }],
])('refuses invalid feed settings: %s', async (words, changes) => {
  await expect(plan(changes)).rejects.toThrow(words);
});

test("a period's salt identifies its feed and period, and differs each time", () => {
  const feed = `0x${'01'.repeat(32)}` as const;
  const other = `0x${'02'.repeat(32)}` as const;
  const salt = (fill: number) => periodSalt(feed, 499_000, { bytes: (length) => new Uint8Array(length).fill(fill) });
  expect(salt(1)).not.toBe(salt(2));
  expect([periodOfSalt(feed, salt(1)), periodOfSalt(feed, salt(2)), periodOfSalt(other, salt(1))]).toEqual([499_000, 499_000, null]);
});
