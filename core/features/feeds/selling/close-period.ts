/**
 * Closes a period of a feed, such as one hour of a machine's readings.
 * Closing builds a table from the source's journal of readings, and stores it as a dataset that can be sold.
 * If readings arrive late, the period can close again with a new dataset (docs/spec/feeds.md#late-readings).
 * Invariant: a version that was sent, or whose upload has begun, never changes. Only a revision replaces it (see revise-period.ts).
 * A single write of the period's document switches it from the old dataset to the new one.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cursor, JournalReader } from '../../../dataset/readings/readings.ts';
import { type MadeTable, readableTable } from '../../../dataset/readings/table-of-readings.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { PeriodPromise } from '../rules/coverage.ts';
import { checkTemplate, resultOf } from '../rules/template-check.ts';
import { type ClosedPeriods, deletePeriodDataset, verdictKey, verdictOf } from './closed-periods.ts';
import { columnsAt, latestCorrection, needsCorrection } from './corrected-columns.ts';
import { type PeriodTable, periodTable } from './period-table.ts';
import { type ClosedPeriod, gapWaitEndMs, type StoredFeed } from './records.ts';

export interface ClosingContext {
  readonly member: MemberContext;
  readonly selling: Selling;
  readonly closed: ClosedPeriods;
  readonly journal: JournalReader;
  readonly feed: StoredFeed;
  readonly promised: PeriodPromise;
  /** A position in the journal. Only readings that arrived before it go into the table. */
  readonly cursor: Cursor;
}

/**
 * Closes a period, and returns its new table. Returns null if nothing changes, or `incomplete` if the period stays open to wait for missing
 * readings. An error may leave an unused dataset behind.
 */
export async function closePeriod(context: ClosingContext, period: number): Promise<PeriodTable | 'incomplete' | null> {
  const { member, closed, journal, feed, promised, cursor } = context;
  if (closed.has(period)) return closeAgain(context, period);
  const shape = { ...feed, columns: columnsAt(feed, period) };
  const built = await periodTable(journal, shape, promised, period, cursor);
  if (built?.table && (await awaitsReadings(shape, built.table, period, member.openHome.clock.nowMs()))) return 'incomplete';
  if (built !== null) await closed.save(await withDataset(context, period, built));
  return built;
}

/**
 * Whether a period should stay open to wait for missing readings. A buyer's template says which readings it expects.
 * The period waits if missing readings are its only flaw under that template, and the waiting time has not ended.
 * This applies only to feeds that promise no conditions.
 */
export async function awaitsReadings(
  feed: Pick<StoredFeed, 'columns' | 'cadence' | 'template' | 'unpromised'>,
  table: MadeTable,
  period: number,
  nowMs: number,
): Promise<boolean> {
  if (feed.template === undefined || nowMs >= gapWaitEndMs(feed, period)) return false;
  // Waiting cannot complete a column that starts after the period has begun.
  const startMs = periodRange(feed.cadence, period).fromMs;
  const excused = feed.columns.flatMap(({ title, series, fromMs = 0 }) => (series === null || fromMs > startMs ? title : []));
  return resultOf(await checkTemplate(readableTable(table), feed.template, period, excused)) === 'incomplete';
}

/** Rebuilds a closed period with its late readings. Returns null if the period must keep its present dataset. */
async function closeAgain(context: ClosingContext, period: number): Promise<PeriodTable | null> {
  const { member, selling, closed, journal, feed, promised, cursor } = context;
  const earlier = await closed.get(period);
  if (earlier === undefined || needsCorrection(feed, earlier) || !(await closed.takesLateReadings(feed, period))) return null;
  const shape = { ...feed, columns: columnsAt(feed, period) };
  const before = await periodTable(journal, shape, promised, period, earlier.tableCursor ?? earlier.cursor);
  const { columns } = await closed.check(period, promised);
  // Rebuild only if the journal still has all readings of the earlier table.
  // They may have expired, or been lost through the reset of a series or a restored backup.
  if (!before?.table || columns.some(({ values }, position) => values > (before.check.columns[position]?.values ?? 0))) return null;

  const built = await periodTable(journal, shape, promised, period, cursor);
  if (!built?.table || (earlier.late === 0 && isDeepStrictEqual(built.table, before.table))) return null;
  // Keep the time of the first closing, because it decides when the period is deleted.
  const next = { ...(await withDataset(context, period, built)), closedAtMs: earlier.closedAtMs };
  if (await selling.betweenRounds(() => closed.replace(next))) return built;
  if (next.datasetId !== null) await deletePeriodDataset(member, next.datasetId);
  return null;
}

/** Stores the table as a dataset, and returns the period's document without saving it. Null stands for a table without rows. */
export async function withDataset(context: ClosingContext, period: number, built: PeriodTable | null): Promise<ClosedPeriod> {
  const { table = null, check = null, reason = null } = built ?? {};
  const { member, closed, feed, promised, cursor } = context;
  return {
    version: 1,
    period,
    datasetId: table && (await closed.addDataset(feed, period, table)),
    closedAtMs: member.openHome.clock.nowMs(),
    rows: table?.rows ?? 0,
    series: feed.columns.length,
    reason,
    verdicts: check === null ? {} : { [verdictKey(promised)]: verdictOf(check) },
    late: 0,
    cursor,
    ...(feed.corrections && { builtAfter: latestCorrection(feed) }),
  };
}
