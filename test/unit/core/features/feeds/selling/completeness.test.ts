/** Tests the promise of coverage and gaps, its correction, and the advice on tidy rows. */
import { expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { JournalReader } from '../../../../../../core/dataset/readings/readings.ts';
import type { FeedChoice } from '../../../../../../core/features/feeds/operations/feeds.ts';
import { promiseOf } from '../../../../../../core/features/feeds/rules/coverage.ts';
import { periodTable } from '../../../../../../core/features/feeds/selling/period-table.ts';
import { type Plan, planFeed } from '../../../../../../core/features/feeds/selling/plan.ts';
import { revisedConditions } from '../../../../../../core/features/feeds/selling/revision.ts';
import { coverageOf } from '../../../../../../core/proofs/conditions/coverage.ts';

const START_MS = Date.parse('2026-01-05T00:00Z');
/** The milliseconds since the start at which each series has a reading. A series named `held` reports only changes. */
type Machine = Record<string, number[]>;

const cycles = (count: number, intervalMs = 2000) => Array.from({ length: count }, (_, cycle) => cycle * intervalMs);
const without = (times: number[], fromSeconds: number, toSeconds: number) =>
  times.filter((ms) => ms < 1000 * fromSeconds || ms >= 1000 * toSeconds);
const ns = (ms: number) => BigInt(ms) * 1_000_000n;

function journalOf(machine: Machine): JournalReader {
  return {
    series: async () =>
      Object.entries(machine).map(([name, times]) => {
        const lastMs = START_MS + (times.at(-1) ?? 0);
        return { name, kind: 'number', unit: null, readings: times.length, firstMs: START_MS, lastMs, last: '1' };
      }),
    arrivals: async () => ({ cursor: 0, minutes: [] }),
    read: async (names, fromMs, toMs) =>
      names.map((name) => {
        const times = (machine[name] ?? []).map((ms) => START_MS + ms).filter((ms) => ms >= fromMs && ms < toMs);
        const held = [{ fromNs: ns(fromMs), toNs: ns(toMs), value: 1 }];
        return { name, timesNs: BigInt64Array.from(times, ns), values: times.map(() => 1), ...(name === 'held' && { held }) };
      }),
  };
}

function plan(machine: Machine, changes: Partial<FeedChoice> = {}, hours = 2): Promise<Plan> {
  const columns = Object.keys(machine).map((series) => ({ series }));
  const choice = { name: 'press', source: 'plant', price: '1', columns, periodSeconds: 900, between: [], checkOnDelivery: false };
  return planFeed(journalOf(machine), { ...choice, admits: 'all', pseudonymIndex: 0, ...changes }, START_MS + hours * 3_600_000);
}

async function firstCoverage(machine: Machine, changes: Partial<FeedChoice>) {
  const planned = await plan(machine, changes);
  return (await periodTable(journalOf(machine), planned, planned.promised, planned.firstPeriod))?.check?.columns ?? [];
}

const reasons = ({ view }: Plan) => view.periods.map(({ reason }) => reason && english(reason).replaceAll(/2026-01-05T|\.000Z/g, ''));
const warnings = ({ view }: Plan) => view.warnings.map((warning) => english(warning)).join(' ');
const hour = cycles(1800);
const complete = { coverage: 95, maxGapSeconds: 300 };

test('promises a number of values for each column from its own rate, and all conditions are proved before payment', async () => {
  const { promised, view } = await plan({ heat: hour, level: cycles(60, 60_000) }, complete);
  expect(promised.conditions.slots.map(({ claims }) => claims)).toEqual([
    [
      { fact: 'values', atLeast: '428' },
      { fact: 'longestGap', atMost: '300' },
      { fact: 'span', atLeast: '600' },
    ],
    [{ fact: 'values', atLeast: '428' }],
    [{ fact: 'values', atLeast: '15' }],
  ]);
  expect(coverageOf(promised.conditions).afterDelivery).toBeNull();
  expect(promiseOf(promised)).toEqual({ ...complete, between: [], minRows: 1 });
  expect(view).toMatchObject({ warnings: [], suggestedEvery: null });
});

test.each<[string, Machine, Partial<FeedChoice>]>([
  ['is 269, and the feed promises at least 428. The longest gap lasts from 00:01:38 to 00:07:42', { a: without(hour, 100, 462) }, complete],
  ['values of "b" is 427', { a: hour, b: without(hour, 100, 146) }, complete],
  ['no row from 00:01:38 to 00:06:40', { a: without(hour, 100, 400) }, { maxGapSeconds: 300 }],
  ['only from 00:00:00 to 00:09:58', { a: without(hour, 600, 900) }, { maxGapSeconds: 300 }],
  ['only from 00:05:00 to 00:14:58', { a: without(hour, 0, 300) }, { maxGapSeconds: 300 }],
])('does not sell an incomplete period: %s', async (words, machine, promise) => {
  expect(reasons(await plan(machine, promise))).toEqual([expect.stringContaining(words), null, null, null]);
});

test('warns if a feed promises no completeness, and suggests a promise that periods without an outage meet', async () => {
  const planned = await plan({ a: without(hour, 100, 462) });
  expect(warnings(planned)).toContain('no completeness');
  expect(warnings(await plan({ a: hour }, { price: '0' }))).not.toContain('full price');
  expect(planned.view.suggestedPromise).toEqual({ coverage: 95, maxGapSeconds: 60 });
  expect(planned.view.periods[0]).toMatchObject({ state: 'waiting', coverage: 59.7, longestGapMs: 364_000 });
  const lossy = { a: hour.filter((_, cycle) => cycle % 7 !== 3) };
  const { suggestedPromise } = (await plan(lossy)).view;
  expect(suggestedPromise.coverage).toBe(80);
  expect(reasons(await plan(lossy, suggestedPromise))).toEqual([null, null, null, null]);
  expect((await plan({ a: cycles(10) }, {}, 0)).view).toMatchObject({ periods: [], suggestedPromise: { coverage: 95 } });
});

test('measures every column, and says which promises are proved', async () => {
  const machine = { ...Object.fromEntries([...'abcdefg'].map((name) => [name, hour])), h: without(hour, 100, 462) };
  const choice = { ...complete, between: [{ title: 'h', low: '0', high: '1' }] };
  const columns = await firstCoverage(machine, choice);
  expect(columns.filter(({ coverageProof }) => coverageProof !== 'proved')).toMatchObject([{ title: 'g', coverage: 100, gaps: 0 }]);
  expect(columns.filter(({ gapProof }) => gapProof !== 'none')).toMatchObject([{ title: 'time', gapProof: 'proved' }]);
  expect(columns[8]).toMatchObject({ values: 269, expected: 450, gaps: 1, longestGapFromMs: START_MS + 98_000 });
  expect(warnings(await plan(machine, choice))).toContain('For "g", it is shown but not promised');
  expect((await firstCoverage({ a: hour }, { ...complete, checkOnDelivery: true }))[1]?.coverageProof).toBe('on-delivery');
  expect((await firstCoverage({ a: hour }, {}))[0]).toMatchObject({ coverageProof: 'none', gapProof: 'none' });
});

test.each<[string, Machine, Partial<FeedChoice>]>([
  ['reports only changes', { a: hour, held: hour }, { coverage: 95 }],
  ['reports only changes', { held: hour }, { maxGapSeconds: 60 }],
  ['too few', { a: cycles(2) }, complete],
  ['too irregular', { bursts: cycles(100, 10_000).flatMap((ms) => [ms, ms + 1, ms + 2, ms + 3]) }, complete],
  ['2 s apart', { a: hour }, { maxGapSeconds: 1 }],
  ['shorter than a period', { a: hour }, { maxGapSeconds: 900 }],
])('refuses a promise: %s', async (words, machine, promise) => {
  await expect(plan(machine, promise)).rejects.toThrow(words);
});

test('the completeness promise of a daily feed allows for the shortest day in its time zone', async () => {
  const daily = (zone: string) => plan({ a: cycles(60, 60_000) }, { coverage: 100, periodSeconds: 86_400, zone });
  const berlin = await daily('Europe/Berlin');
  expect(berlin.view.conditions.slots[0]?.claims).toEqual([{ fact: 'values', atLeast: '1380' }]);
  expect(warnings(berlin)).toContain('shorter day');
  expect(warnings(await daily('Asia/Tokyo'))).toBe('');
});

test.each<[string, Machine, NonNullable<FeedChoice['every']>]>([
  ['a millisecond apart', { a: hour, b: hour.map((ms, cycle) => ms + (cycle % 2)) }, { ms: 2000, take: 'last' }],
  ['around the borders', { a: hour.map((ms, cycle) => ms - (cycle % 2)), b: hour.map((ms) => ms + 1) }, { ms: 3000, take: 'mean' }],
  ['only at changes', { held: [0, 3_599_000] }, { ms: 1000, take: 'last' }],
])('suggests an interval that fills all cells of series that arrive %s', async (_, machine, every) => {
  expect((await plan(machine)).view.suggestedEvery).toMatchObject(every);
  const joined = await plan(machine, { every, coverage: 100 });
  expect([joined.view.suggestedEvery, ...reasons(joined)]).toEqual([null, null, null, null, null]);
});

test('suggests an interval if there are too many cells, and a shorter period if there are too many readings', async () => {
  const slow = Object.fromEntries([...'bcdefghijk'].map((name) => [name, cycles(10)]));
  const wide = await plan({ a: cycles(1000, 20), ...slow }, { periodSeconds: 86_400, minRows: 2 });
  expect(wide.view).toMatchObject({ suggestedEvery: { ms: 100, take: 'mean' }, warnings: [] });
  expect(warnings(await plan({ a: cycles(1000, 5) }, { periodSeconds: 86_400 }))).toContain('shorter period');
});

test('changing a promise keeps the other conditions, and measures the rate again only if a coverage is given', async () => {
  const between = ['a', 'b'].map((title) => ({ title, low: '0', high: '1' }));
  const planned = await plan({ a: hour, b: hour }, { ...complete, between, minRows: 5 });
  const slower = { a: cycles(100, 4000), b: cycles(100, 4000) };
  const revise = (asked: Parameters<typeof revisedConditions>[3], machine: Machine = slower) =>
    revisedConditions(journalOf(machine), planned, planned.promised, asked);
  expect(planned.promised).toMatchObject(await revise({ between: between.slice(0, 1) }));
  expect((await revise({ coverage: 90 })).sampling?.intervalsMs).toEqual([4000, 4000]);
  expect((await revise({ coverage: 90 }, {})).sampling?.intervalsMs).toEqual([2000, 2000]);
  const reduced = promiseOf(await revise({ coverage: null, dropRanges: ['A'] }));
  expect(reduced).toEqual({ between: between.slice(1), minRows: 5, coverage: null, maxGapSeconds: 300 });
  await expect(revise({ dropRanges: ['c'] })).rejects.toThrow('no range for "c"');
});

test.each(['heat', 'held'])('a column of the series %s has no value from before its start, in any period', async (series) => {
  const machine = { level: hour, [series]: hour };
  const planned = await plan(machine, { every: { ms: 60_000, take: 'mean' } });
  const columns = planned.columns.map((column) => (column.series === series ? { ...column, fromMs: START_MS + 20 * 60_000 } : column));
  const counts = [];
  for (const offset of [0, 1, 2]) {
    const built = await periodTable(journalOf(machine), { ...planned, columns }, planned.promised, planned.firstPeriod + offset);
    counts.push(
      built?.check?.columns
        .slice(-2)
        .map(({ values }) => values)
        .join(),
    );
  }
  expect(counts).toEqual(['15,0', '15,10', '15,15']);
});
