/** Tests the plan for an ordinary plant: counters, codes, meters and shifts. */
import { expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { JournalReader } from '../../../../../../core/dataset/readings/readings.ts';
import { type MadeTable, readableTable } from '../../../../../../core/dataset/readings/table-of-readings.ts';
import type { FeedChoice } from '../../../../../../core/features/feeds/operations/feeds.ts';
import { meanWarnings } from '../../../../../../core/features/feeds/selling/column-rules.ts';
import { periodTable } from '../../../../../../core/features/feeds/selling/period-table.ts';
import { planFeed } from '../../../../../../core/features/feeds/selling/plan.ts';
import { tableOfStretch } from '../../../../../../core/features/feeds/selling/source-import.ts';
import { suggestedConditions } from '../../../../../../core/features/listings/rules/suggestion.ts';
import { sampleColumns } from '../../../../../../core/proofs/conditions/sample-trial.ts';
import { typedHours } from '../../../../../kit/feeds/working-hours.ts';

const MONDAY_MS = Date.parse('2026-01-05');
const STEP_MS = 30_000;
const every = { ms: 60_000, take: 'mean' } as const;
/** Each series has two readings a minute. */
const machine: Record<string, (step: number) => number> = {
  temp: (step) => 70 + 2 * (step % 2),
  parts: (step) => (step === 0 ? 5182 : step - 1),
  code: (step) => (step === 1 ? 404 : 0),
  dbd4: (step) => 182_340 + step / 4,
  heat: (step) => 182_340 + step / 2,
  spare: () => 0,
};

function journalOf(fromHour: number, toHour: number): JournalReader {
  const steps = Array.from({ length: 120 * (toHour - fromHour) }, (_, step) => step);
  const msOf = (step: number) => MONDAY_MS + (120 * fromHour + step) * STEP_MS;
  const summary = {
    kind: 'number',
    unit: null,
    readings: steps.length,
    firstMs: msOf(0),
    lastMs: msOf(steps.length - 1),
    last: '',
  } as const;
  return {
    series: async () => Object.keys(machine).map((name) => ({ name, ...summary })),
    arrivals: async () => ({ cursor: 0, minutes: [] }),
    read: async (names, fromMs, toMs) => {
      const found = steps.filter((step) => msOf(step) >= fromMs && msOf(step) < toMs);
      const timesNs = BigInt64Array.from(found, (step) => BigInt(msOf(step)) * 1_000_000n);
      return names.map((name) => ({ name, timesNs, values: found.map(machine[name] ?? expect.unreachable()) }));
    },
  };
}

function plan(journal: JournalReader, changes: Partial<FeedChoice> = {}) {
  const columns = Object.keys(machine).map((series) => ({ series }));
  const choice = { name: 'press', source: 'plant', price: '1', columns, periodSeconds: 3600, between: [], checkOnDelivery: true };
  return planFeed(journal, { ...choice, coverage: 95, admits: 'all', pseudonymIndex: 0, ...changes }, MONDAY_MS + 86_400_000);
}

const firstRow = (table: MadeTable | null | undefined) => table?.cells.slice(1, 4).map(([cell]) => Number(cell));

test('counters and status codes are not averaged over an interval, in a feed or in a dataset', async () => {
  const journal = journalOf(0, 1);
  const { example, view } = await plan(journal, { every });
  expect(firstRow(example)).toEqual([71, 0, 404]);
  expect(view.warnings.map(english).join()).toMatch(/"parts" looks like a counter.*"code" looks like a code.*"dbd4".*never sent/);
  expect(view.suggestedTakes).toEqual([{ title: 'dbd4', take: 'last' }]);
  const stretch = { name: 'plant', fromMs: MONDAY_MS, toMs: MONDAY_MS + 60_000, every, pseudonymIndex: 0 };
  expect(firstRow((await tableOfStretch(journal, 'mqtt', stretch)).table)).toEqual([71, 0, 404]);
});

test("the owner's aggregation rule for a column overrides the default, and is refused without an interval", async () => {
  const columns: FeedChoice['columns'] = [
    { series: 'temp', take: 'max' },
    { series: 'code', take: 'mean' },
  ];
  const { example, view } = await plan(journalOf(0, 1), { every, columns });
  expect([firstRow(example), view.suggestedTakes]).toEqual([[72, 202], [{ title: 'code', take: 'last' }]]);
  await expect(plan(journalOf(0, 1), { columns })).rejects.toThrow('no interval to combine them over');
});

test('a code column from an earlier release is still averaged, with a warning', async () => {
  const journal = journalOf(0, 1);
  const { cadence, promised, firstPeriod } = await plan(journal, { every, columns: [{ series: 'code' }] });
  const columns = [{ series: 'code', title: 'code', unit: '', kind: 'number' as const }];
  expect(firstRow((await periodTable(journal, { columns, cadence }, promised, firstPeriod))?.table)).toEqual([202]);
  expect(meanWarnings(columns, every).map(english)).toEqual([expect.stringContaining('"code" looks like a code')]);
});

test('suggests no upper bound for a counter, and no range for a constant', async () => {
  const { view, example } = await plan(journalOf(0, 24));
  expect(view.suggested).toEqual([{ title: 'temp', low: '70', high: '72' }]);
  const { slots } = suggestedConditions(await sampleColumns(readableTable(example ?? expect.unreachable())));
  const facts = Object.fromEntries(slots.map(({ asks, claims }) => [asks, claims.map(({ fact }) => fact).join()]));
  expect(facts).toMatchObject({ temp: 'values,least,greatest', parts: 'values,least', spare: 'values' });
});

test('suggests a period length that lets a whole shift be sold, and says who can read the working hours', async () => {
  const journal = journalOf(6.5, 15.25);
  const choice = { hours: typedHours('Mon-Fri 07:30-16:15'), fromMs: MONDAY_MS };
  const { view } = await plan(journal, choice);
  expect(view.periods.filter(({ state }) => state === 'outside')).toHaveLength(2);
  expect([...view.warnings, ...view.becomesPublic].map(english).join()).toMatch(
    /first or last period.*Every member can read the working hours/,
  );
  expect(view.suggestedPeriodSeconds).toBe(900);
  const fitting = (await plan(journal, { ...choice, periodSeconds: 900 })).view;
  expect(fitting.periods.map(({ state }) => state)).toEqual([...Array(13).fill('off-hours'), ...Array(35).fill('waiting')]);
  expect(fitting.warnings).toEqual([]);
});

test.each<[string, Partial<FeedChoice>, number | null, number]>([
  ['Mon-Fri 07:00-19:00', { periodSeconds: 21_600 }, 3600, 1],
  ['Mon-Fri 22:30-06:00', { coverage: null, maxGapSeconds: 300 }, 1800, 1],
  ['Mon-Fri 07:07-16:11', {}, null, 1],
  ['Mon-Fri 07:30-16:30', { coverage: 50 }, null, 0],
])('for %s with %j, the period that fits all year is %s', async (shifts, changes, seconds, warnings) => {
  const { view } = await plan(journalOf(0, 1), { hours: typedHours(shifts), ...changes });
  expect([view.suggestedPeriodSeconds, view.warnings.length]).toEqual([seconds, warnings]);
});
