/**
 * Builds a closed period of a feed again, with late readings or with corrected series and units (docs/spec/fleets.md).
 * A version that has not left the home is simply replaced. Otherwise it is kept, and the period gets a revision.
 * Invariant: a column that keeps its series never loses readings. A single write of the period's document switches to the new table.
 */

import { isDeepStrictEqual } from 'node:util';
import { say } from '../../../base/sentence.ts';
import { hasChannel, newestListing, type StoredListing } from '../../listings/listing-records.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import { sharesOf } from '../../listings/selling/partners.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { SettledJournal } from '../../sources/questions.ts';
import { REVISION_MAX } from '../rules/revisions.ts';
import { type ClosingContext, withDataset } from './close-period.ts';
import { type ClosedPeriods, deletePeriodDataset } from './closed-periods.ts';
import { columnsAt, latestCorrection, needsCorrection } from './corrected-columns.ts';
import { type PeriodTable, periodTable } from './period-table.ts';
import type { TakesRevisions } from './ports.ts';
import { type ClosedPeriod, type FeedColumn, revisionDatasets, type StoredFeed } from './records.ts';

export interface RevisingContext extends ClosingContext {
  readonly journal: SettledJournal;
  /** The versions of the feed's listing, oldest first. */
  readonly versions: readonly Listing[];
  /** Whether the maker takes revisions. */
  readonly isTaken: boolean;
}

/** `out-of-reach`: the journal lacks readings of the period. `not-taken`: the period needs a revision, and the maker takes none. */
export type RevisionOutcome = 'done' | 'out-of-reach' | 'not-taken';

export type Reach = (closed: ClosedPeriod) => Promise<boolean>;

/**
 * Finds out which periods can be built again. A journal that is younger than its feed has lost readings, because they have expired or
 * a backup was restored. The maker may then hold more of an earlier period than this home has ever seen.
 */
export async function readReach(journal: SettledJournal, { cadence, createdAtMs }: StoredFeed, closed: ClosedPeriods): Promise<Reach> {
  const arrivalMs = await journal.oldestArrivalMs();
  if (arrivalMs === null) return async () => false;
  const oldestMs = (await journal.series()).reduce((least, { firstMs }) => Math.min(least, firstMs), arrivalMs);
  const first = arrivalMs > createdAtMs ? periodAt(cadence, arrivalMs) + 1 : periodAt(cadence, oldestMs);
  // A first version replaces nothing at the maker, so an unsent one only has to come from this journal.
  return async ({ period, revision, closedAtMs }) => period >= first || (!revision && closedAtMs >= arrivalMs && closed.isUnsent(period));
}

/** Gives a period its late readings and its corrections. An error may leave an unused dataset behind. */
export async function revisePeriod(context: RevisingContext, earlier: ClosedPeriod): Promise<RevisionOutcome> {
  const { member, selling, closed, journal, feed, isTaken } = context;
  const { period, revision = 0, closedAtMs, series } = earlier;
  if (!(await closed.isIntact(earlier))) return 'done';
  const isInReach = await readReach(journal, feed, closed);
  if (revision >= REVISION_MAX || !(await isInReach(earlier))) return 'out-of-reach';
  if (!isTaken && !(await closed.isUnsent(period))) return 'not-taken';

  const built = await rebuild(context, earlier);
  if (built === 'out-of-reach') return built;
  if (built === 'unchanged') {
    if (needsCorrection(feed, earlier)) await closed.save({ ...earlier, builtAfter: latestCorrection(feed) });
    return 'done';
  }

  const next = { ...(await withDataset(context, period, built)), closedAtMs, series };
  if (await selling.betweenRounds(() => switchTo(context, earlier, next))) return 'done';
  if (next.datasetId !== null) await deletePeriodDataset(member, next.datasetId);
  return 'not-taken';
}

/** Builds the period's new table. Returns null if a correction leaves no rows. */
async function rebuild(context: RevisingContext, earlier: ClosedPeriod): Promise<PeriodTable | null | 'unchanged' | 'out-of-reach'> {
  const { closed, journal, feed, promised, cursor } = context;
  const { period, series, builtAfter = 0, tableCursor = earlier.cursor } = earlier;
  const counts = (await closed.check(period, promised)).columns.slice(1).map(({ values }) => values);
  if (earlier.datasetId !== null && counts.length === 0) return 'out-of-reach';
  const oldColumns = columnsAt(feed, period, builtAfter).slice(0, series);
  const newColumns = columnsAt(feed, period).slice(0, series);
  const keepsSeries = (position: number) => oldColumns[position]?.series === newColumns[position]?.series;
  const agreed = (column: FeedColumn, position: number) =>
    keepsSeries(position) && !counts[position] && wasFilledLater(context, column, period) ? { ...column, series: null } : column;

  const before = await periodTable(journal, { ...feed, columns: oldColumns.map(agreed) }, promised, period, tableCursor);
  const lacking = counts.flatMap((count, position) => (count > (before?.check?.columns[position + 1]?.values ?? 0) ? position : []));
  if (lacking.some(keepsSeries)) return 'out-of-reach';

  const built = await periodTable(journal, { ...feed, columns: newColumns.map(agreed) }, promised, period, cursor);
  if (built?.table === null) return 'out-of-reach';
  if (built === null && !needsCorrection(feed, earlier)) return 'unchanged';
  return lacking.length === 0 && isDeepStrictEqual(built?.table, before?.table) ? 'unchanged' : built;
}

/** Whether a column without a stored start got its series only after the period had begun. */
function wasFilledLater({ feed, versions }: RevisingContext, { title, fromMs }: FeedColumn, period: number): boolean {
  const lastAbsent = versions.findLastIndex(({ absent }) => absent?.includes(title));
  if (fromMs !== undefined || lastAbsent < 0) return false;
  return 1000 * (versions[lastAbsent + 1]?.sinceSeconds ?? Infinity) > periodRange(feed.cadence, period).fromMs;
}

/** Makes `next` the period's newest version. Returns false if that needs a revision, and the maker takes none. */
async function switchTo({ member, closed, feed, isTaken }: RevisingContext, earlier: ClosedPeriod, next: ClosedPeriod): Promise<boolean> {
  const isUnsent = await closed.isUnsent(earlier.period);
  const superseded = isUnsent ? (earlier.superseded ?? []) : revisionDatasets(earlier);
  const revision = superseded.length;
  const correction = needsCorrection(feed, earlier) ? revision : earlier.correction;
  const numbered = revision === 0 ? next : { ...next, revision, superseded, ...(correction && { correction }) };

  if (revision === 0 && next.datasetId === null) await closed.remove(earlier.period);
  else if (isUnsent) return closed.replace(numbered);
  else if (isTaken) await closed.save({ ...numbered, replacedAtMs: member.openHome.clock.nowMs() });
  return isUnsent || isTaken;
}

/** Decides whether a feed records periods on the chain, waits for missing readings, and revises periods. */
export interface ChannelUse {
  readonly hasChannel: boolean;
  /** Which of the feed's partners take revisions. A partner that buys each period never does. */
  readonly revisionsFor: 'none' | 'some' | 'all';
}

export async function readChannelUse(stored: StoredListing, takesRevisions: TakesRevisions): Promise<ChannelUse> {
  const listing = newestListing(stored);
  const running = sharesOf(stored).filter(({ shareId }) => !hasShareEnded(listing, shareId));
  const channels = running.filter(({ shareId }) => hasChannel(stored, shareId));
  let taking = 0;
  for (const { shareId } of channels) if (await takesRevisions({ listingId: listing.listingId, shareId })) taking++;
  return { hasChannel: channels.length > 0, revisionsFor: taking === 0 ? 'none' : taking < running.length ? 'some' : 'all' };
}

export const uncorrectedTexts = {
  due: (count: number) => say`Periods that wait for their correction: ${count}.`,
  'not-taken': (count: number) =>
    say`Periods that keep their old values until the maker's table accepts replaced periods: ${count}. Ask the maker to switch that on.`,
  'out-of-reach': (count: number) =>
    say`Periods that keep their old values, because the source does not have all their readings any more: ${count}.`,
};
