/**
 * Translates an owner's promise for a feed into conditions that each period of readings must prove (docs/spec/feeds.md).
 * The owner can promise value ranges, a minimum of rows, a longest gap, and a coverage (the percentage of expected readings).
 * The conditions consist of slots, one per column, whose claims set bounds on statistics that the zero-knowledge circuits can prove.
 */

import { withNearestNames } from '../../../base/nearest-names.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { TIME_TITLE } from '../../../dataset/readings/table-of-readings.ts';
import { plain } from '../../../proofs/conditions/columns-asked.ts';
import { encodeSlots, UnusableClaim } from '../../../proofs/conditions/encoding.ts';
import { type Claim, type RequirementSlot, SLOTS_MAX } from '../../../proofs/conditions/requirement.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { rowInterval, shortestPeriodMs } from '../../periods/rules/periods.ts';
import type { FeedChoice } from '../operations/feeds.ts';
import { type FeedPromise, neededValues } from '../rules/coverage.ts';
import { isOrdered } from '../rules/template.ts';
import { invalidChoice } from './choice.ts';
import { testedColumns, withTests } from './period-tests.ts';
import { cellInterval, type Rate } from './rates.ts';
import type { FeedColumn, StoredFeed } from './records.ts';

/** The shape of a feed's table, with the sampling rate of each series. */
export interface Layout extends Pick<StoredFeed, 'columns' | 'cadence' | 'firstPeriod'> {
  readonly rates: readonly Rate[];
}

/** What an owner has chosen to promise, with the quality tests. */
export type TestedPromise = FeedPromise & Pick<FeedChoice, 'tests'>;
export type Conditions = Pick<Listing, 'conditions' | 'sampling' | 'moreSlots' | 'tests'>;

/** How many columns can have conditions, apart from the time column, which always uses one slot. */
export const SERIES_MAX = SLOTS_MAX - 1;

/** Returns the conditions for the feed's listing, and the sampling intervals if a coverage is promised. @throws AppError `FEED_INVALID` */
export function conditionsOf(promise: TestedPromise, layout: Layout): Conditions {
  const { between, minRows, coverage, maxGapSeconds, tests = [] } = promise;
  const { columns, cadence, rates } = layout;
  const rowsMax = cadence.every === null ? Infinity : (1000 * cadence.periodSeconds) / cadence.every.ms;
  if (minRows > rowsMax) throw invalidChoice(say`A period has at most ${rowsMax} rows, so no period could meet this promise.`);
  const ranges = rangesOf(between, columns);
  const gap = maxGapSeconds === null ? [] : gapClaims(maxGapSeconds, layout);

  const requirement = (rows: number, slots: RequirementSlot[]): Listing['conditions'] => ({
    version: 2,
    slots: [{ asks: TIME_TITLE, kind: 'time', claims: [countClaim(rows), ...gap] }, ...slots],
    keywords: [],
  });
  if (coverage === null) {
    const slots = [...ranges].map(([column, claims]) => slotOf(column, claims));
    return withTests(requirement(minRows, slots), tests, layout);
  }

  const unknown = unknownRateReason(promise, layout);
  if (unknown !== null) throw needsInterval(unknown);
  const intervalsMs = rates.map((rate, index) => (columns[index]?.series === null ? null : cellInterval(rate, cadence)));
  const lengthMs = shortestPeriodMs(layout);
  const needed = (intervalMs: number) => neededValues(coverage, lengthMs, intervalMs);
  const slots = countedColumns(promise, columns).map((column) => {
    const count = countClaim(needed(intervalsMs[columns.indexOf(column)] as number));
    return slotOf(column, [...(ranges.get(column) ?? []), count]);
  });
  const rows = Math.max(minRows, needed(rowInterval(intervalsMs) as number));
  return { ...withTests(requirement(rows, slots), tests, layout), sampling: { coverage, intervalsMs, minRows } };
}

/**
 * Returns the columns whose coverage is proved. Slots are limited, so columns with a range or a test come first.
 * Text columns are omitted, because proofs cannot count their values.
 */
export function countedColumns({ between, tests }: Pick<TestedPromise, 'between' | 'tests'>, columns: readonly FeedColumn[]): FeedColumn[] {
  const numbers = columns.filter(({ kind, series }) => kind === 'number' && series !== null);
  const ranged = between.flatMap(({ title }) => numbers.filter((column) => plain(column.title) === plain(title)));
  const tested = numbers.filter((column) => testedColumns(tests).includes(columns.indexOf(column)));
  const counted = [...new Set([...ranged, ...tested, ...numbers])].slice(0, SERIES_MAX);
  // Tests do not change the order, so adding one need not change the other conditions.
  return [...new Set([...ranged, ...numbers])].filter((column) => counted.includes(column));
}

/** Says why no coverage can be promised, or returns null. */
export function unknownRateReason(promise: Pick<FeedPromise, 'between'>, { columns, cadence, rates }: Layout): LocalizedText | null {
  const rateOf = (column: FeedColumn) => rates[columns.indexOf(column)] as Rate;
  const isUnknown = (column: FeedColumn) => cellInterval(rateOf(column), cadence) === null;
  const column = countedColumns(promise, columns).find(isUnknown) ?? (columns.every(isUnknown) ? columns[0] : undefined);
  if (column === undefined) return null;
  return rateOf(column).reportsChanges
    ? onlyChanges(column)
    : say`The readings of "${column.title}" are too few or too irregular to show a sampling rate.`;
}

export function onlyChanges({ title }: FeedColumn): LocalizedText {
  return say`"${title}" reports only changes of its value. You can promise that its readings are complete only if the feed has rows at a fixed interval, such as one row per minute.`;
}

function needsInterval(what: LocalizedText) {
  return invalidChoice(what, say`Leave this promise out, or start a feed with one row for each interval (--every).`);
}

/**
 * Returns the claims for a promised longest gap.
 * `longestGap` covers only the time between rows, so `span` also limits the total time missing at the period's start and end.
 */
function gapClaims(seconds: number, layout: Layout): Claim[] {
  const { columns, cadence, rates } = layout;
  const rowMs = rowInterval(rates.map((rate) => cellInterval(rate, cadence)));
  const changing = columns.find((_, index) => rates[index]?.reportsChanges);
  if (rowMs === null && changing !== undefined) throw needsInterval(onlyChanges(changing));
  if (rowMs !== null && 1000 * seconds < rowMs)
    throw invalidChoice(say`The rows are ${rowMs / 1000} s apart, so no period could meet this promise.`, say`Allow a longer gap.`);
  const span = shortestPeriodMs(layout) / 1000 - seconds;
  if (span <= 0) throw invalidChoice('The longest gap must be shorter than a period.');
  return [
    { fact: 'longestGap', atMost: String(seconds) },
    { fact: 'span', atLeast: String(span) },
  ];
}

function rangesOf(between: FeedPromise['between'], columns: readonly FeedColumn[]): Map<FeedColumn, Claim[]> {
  if (between.length > SERIES_MAX) throw invalidChoice(say`A feed can promise a range for at most ${SERIES_MAX} columns.`);
  const numbers = columns.filter(({ kind }) => kind === 'number');
  const titles = numbers.map(({ title }) => title);
  const ranges = new Map<FeedColumn, Claim[]>();
  for (const { title, low, high } of between) {
    const column = numbers.find((each) => plain(each.title) === plain(title));
    if (column === undefined)
      throw invalidChoice(withNearestNames(say`The feed has no column of numbers with the title "${title}".`, title, titles));
    if (column.series === null) throw invalidChoice(say`The column "${title}" has no series, so it cannot have a range.`);
    if (ranges.has(column)) throw invalidChoice(say`The column "${title}" has two ranges.`);

    const claims = [
      { fact: 'least', atLeast: low },
      { fact: 'greatest', atMost: high },
    ];
    if (!isOrdered(low, high) || !isProvable(slotOf(column, claims)))
      throw invalidChoice(say`The range of "${title}" needs two ordinary numbers, the lower one first.`);
    ranges.set(column, claims);
  }
  return ranges;
}

const countClaim = (count: number): Claim => ({ fact: 'values', atLeast: String(count) });
const slotOf = ({ title, unit }: FeedColumn, claims: Claim[]): RequirementSlot => ({ asks: title, kind: 'number', unit, claims });

function isProvable(slot: RequirementSlot): boolean {
  try {
    encodeSlots({ version: 2, slots: [slot], keywords: [] });
    return true;
  } catch (error) {
    if (error instanceof UnusableClaim) return false;
    throw error;
  }
}
