/**
 * Applies an owner's changes to a running feed, which sells a machine's readings period by period.
 * The functions compute the conditions, columns, working hours and skipped periods for the next version of the feed's listing, the
 * published description that buyers see. Settings that the owner does not mention keep their values.
 */
import { say } from '../../../base/sentence.ts';
import type { JournalReader } from '../../../dataset/readings/readings.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { plain } from '../../../proofs/conditions/columns-asked.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import type { FeedChoice } from '../operations/feeds.ts';
import { type FeedPromise, promiseOf } from '../rules/coverage.ts';
import { columnsOf, invalidChoice } from './choice.ts';
import { observeRoles, withRules } from './column-rules.ts';
import { type Conditions, conditionsOf, type Layout } from './conditions.ts';
import { chosenTests } from './period-tests.ts';
import { measureRates } from './rates.ts';
import type { FeedColumn, StoredFeed } from './records.ts';
import { templatedColumns, withAbsentColumns } from './template-plan.ts';

type Correction = Pick<RequestOf<'feed.change'>, keyof FeedPromise | 'dropRanges' | 'tests'>;

/** Returns the feed's conditions with the owner's changes applied. @throws AppError `FEED_INVALID` */
export async function revisedConditions(
  journal: JournalReader,
  feed: Omit<Layout, 'rates'> & Pick<StoredFeed, 'unpromised'>,
  before: Conditions & Pick<Listing, 'columns'>,
  change: Correction,
): Promise<Conditions> {
  const { conditions, sampling, moreSlots, tests } = before;
  const old = promiseOf(before);
  const { between = [], dropRanges = [], minRows = old.minRows, coverage = old.coverage, maxGapSeconds = old.maxGapSeconds } = change;
  if (
    [between[0], dropRanges[0], change.minRows, change.coverage, change.maxGapSeconds, change.tests].every((value) => value === undefined)
  )
    return { conditions, ...(sampling && { sampling }), ...(moreSlots && { moreSlots }), ...(tests && { tests }) };
  if (feed.unpromised)
    throw invalidChoice(say`This feed sends every period, so it cannot have conditions.`, say`To promise conditions, add a separate feed.`);

  const measured = await measureRates(journal, feed.columns, await journal.series());
  // Keep the promised sampling rate unless the owner changes the coverage (the promised percentage of readings), because the machine may be
  // slow today. Also keep it if no rate can be measured, for example because there are no readings after a restored backup.
  const rates = measured.map((rate, index) => {
    const intervalMs = sampling?.intervalsMs[index] ?? null;
    const keepsRate = intervalMs !== null && (change.coverage === undefined || rate.intervalMs === null);
    return keepsRate ? { ...rate, intervalMs, reportsChanges: false } : rate;
  });
  const promise = { between: revisedRanges(old.between, between, dropRanges), minRows, coverage, maxGapSeconds };
  return conditionsOf({ ...promise, tests: change.tests ?? chosenTests(before) }, { ...feed, rates });
}

/**
 * Adds, replaces and drops promised value ranges.
 * A replaced range keeps its position, so repeating an unchanged range creates no new version.
 */
function revisedRanges(old: FeedPromise['between'], given: FeedPromise['between'], dropped: readonly string[]): FeedPromise['between'] {
  const rangesFor = (ranges: FeedPromise['between'], title: string) => ranges.filter((range) => plain(range.title) === plain(title));
  const unknown = dropped.find((title) => rangesFor(old, title).length === 0);
  if (unknown !== undefined) throw invalidChoice(say`The feed promises no range for "${unknown}".`);
  const remaining = old.filter(({ title }) => !dropped.map(plain).includes(plain(title)));
  const replaced = remaining.flatMap((range) => (rangesFor(given, range.title).length > 0 ? rangesFor(given, range.title) : range));
  return [...replaced, ...given.filter((range) => !replaced.includes(range))];
}

/**
 * Returns the feed's columns with the chosen ones added. The owner sees no preview of this change, so each new column gets the suggested
 * rule for intervals, such as `last` for a counter. A column that was lost with a restored backup gets the rule from the listing again.
 * Each column that gets a series starts at `fromMs`.
 */
export async function revisedColumns(
  journal: JournalReader,
  feed: StoredFeed,
  before: Listing,
  chosen: FeedChoice['columns'],
  fromMs?: number,
): Promise<FeedColumn[]> {
  const {
    template,
    cadence: { every },
  } = feed;
  const known = await journal.series();
  const earlier = template ? withAbsentColumns(template, feed.columns) : feed.columns;
  const all = template ? templatedColumns(template, chosen, known, earlier) : columnsOf(chosen, known, earlier);
  const added = all.slice(earlier.length);
  const roles = await observeRoles(journal, added);
  const addedWithRules = withRules(added, every, roles).columns.map((column, index): FeedColumn => {
    const position = earlier.length + index;
    if (every !== null && position < before.columns.length - 1) return { ...column, take: before.feed?.takes?.[position] ?? every.take };
    const isSuggested = column.take === 'mean' && added[index]?.take === undefined && roles[index] !== 'measurement';
    return isSuggested ? { ...column, take: 'last' } : column;
  });
  return [...all.slice(0, earlier.length), ...addedWithRules].map((column, position) => {
    const isNew = column.series !== null && column.series !== earlier[position]?.series;
    return isNew && fromMs !== undefined ? { ...column, fromMs } : column;
  });
}

/**
 * Returns the first and last period that overlap a pause.
 * If the pause's start was not stored, the range begins after the newest closed period.
 */
export function pausedPeriods({ cadence, firstPeriod, pausedAtMs }: StoredFeed, newestClosed: number, nowMs: number): [number, number] {
  const current = periodAt(cadence, nowMs);
  const first = pausedAtMs === undefined ? Math.max(firstPeriod, newestClosed + 1) : periodAt(cadence, pausedAtMs);
  // The clock may have been set back since the pause began, so the two ends can be in either order.
  return [Math.min(first, current), Math.max(pausedAtMs === undefined ? 0 : first, current)];
}

/**
 * Returns the working hours for the next version.
 * A listing that never had working hours gets no field for them, so buyers need not read its earlier versions.
 */
export function revisedHours({ feed }: Listing, change: FeedChoice['hours']): FeedChoice['hours'] {
  return change === undefined || (change === null && feed?.hours === undefined) ? feed?.hours : change;
}
