/**
 * Builds the views that the app and the command line show of an owner's feed. A feed sells a machine's readings in periods, such as hours.
 * The feed's view has its settings, subscribers, earnings and health. A period's view says whether it was sold, and if not, why.
 */

import { type Sentence, say } from '../../../base/sentence.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { Page } from '../../../platform/operations/page.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { licenceOf } from '../../../platform/rules/market/terms-of-use.ts';
import { unsealedUploadsDocument } from '../../../trade/datasets/unsealed-uploads.ts';
import { footprintOfSeries, haveSameReadings } from '../../../trade/rules/same-readings.ts';
import { describeTests, rulesAndHours, unknownListing } from '../../listings/catalogue/read-listings.ts';
import { newPublicConditions } from '../../listings/partners/public-conditions.ts';
import { columnNotes } from '../../listings/rules/column-notes.ts';
import { needsApproval } from '../../listings/rules/listing.ts';
import { isSealedShare } from '../../listings/rules/seals/audience.ts';
import { isOff } from '../../periods/rules/calendar.ts';
import { deadlineMs, periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { FeedPeriodView, FeedView } from '../operations/feeds.ts';
import { promiseOf } from '../rules/coverage.ts';
import type { Timing } from './closed-periods.ts';
import { meanWarnings } from './column-rules.ts';
import type { Feed, FeedPorts } from './feed.ts';
import { feedSubject, readMachineState } from './health.ts';
import { lostColumnError } from './listing.ts';
import { chosenTests } from './period-tests.ts';
import { PERIODS_SHOWN } from './plan.ts';
import { gapWaitEndMs, periodsInRetention, seriesOf, settingsOf } from './records.ts';
import { shiftAdvice } from './shift-advice.ts';
import { misfitWarnings } from './template-plan.ts';

const skippedText = say`The feed was paused during this period, and you chose not to send it.`;

export async function feedView(ports: FeedPorts, feed: Feed): Promise<FeedView> {
  const recent = (await periodViews(ports, feed, { limit: PERIODS_SHOWN })).items.toReversed();
  const { name, source, state, listingId, cadence, firstPeriod, columns, template } = feed.stored;
  const ownListing = await ports.selling.own(listingId);
  if (ownListing === undefined) throw unknownListing();
  const { version, price, admits, everyReading, description, terms, conditions } = ownListing.listing;
  const subscribers = await ports.selling.buyersOf(listingId);
  const lostColumn = state === 'ended' ? null : lostColumnError(feed.stored, ownListing.listing);
  const promise = promiseOf(ownListing.listing);
  const { testedConditions } = describeTests(ports.member.openHome, ownListing.listing);
  const shifts = shiftAdvice(ownListing.listing.feed?.hours, cadence, promise, ports.member.openHome.clock.nowMs());
  const firstMs = periodRange(cadence, firstPeriod).fromMs;
  const footprint = footprintOfSeries(source, seriesOf(columns), { fromMs: firstMs, untilMs: null });
  const unsealed = await ports.member.openHome.record(unsealedUploadsDocument);

  return {
    name,
    source,
    state,
    listingId,
    link: ownListing.link,
    version,
    price,
    admits,
    needsApproval: needsApproval(ownListing.listing),
    partnersOnly: ownListing.listing.partnersOnly === true,
    sealed: isSealedShare(ownListing.listing),
    ...(unsealed?.footprints.some((other) => haveSameReadings(footprint, other)) && { readableByOperator: true }),
    ...(ownListing.listing.sealedData && { hidesColumns: true }),
    needsConsent: newPublicConditions(conditions),
    template: template?.name ?? null,
    everyReading,
    description,
    conditions,
    ...(testedConditions && { testedConditions, tests: chosenTests(ownListing.listing) }),
    promise,
    columns: columns.map(({ fromMs: _, ...column }) => column),
    columnNotes: columnNotes(ownListing.listing),
    ...settingsOf(feed.stored),
    gapWaitSeconds: feed.stored.unpromised?.gapWaitSeconds ?? null,
    terms: terms && { hash: terms, licence: licenceOf(terms) },
    cadence: { ...cadence, ...rulesAndHours(ownListing.listing), firstMs },
    recordWithinSeconds: feed.stored.recordWithinSeconds ?? null,
    subscribers,
    earned: String(subscribers.reduce((sum, { earned }) => sum + BigInt(earned), 0n)),
    late: feed.closed.late,
    recent,
    isKeptGoing: feed.task.isActive,
    health: await ports.member.health.of(feedSubject(ports, feed)),
    machineState: await readMachineState(ports, feed),
    warnings:
      state === 'ended'
        ? []
        : [...misfitWarnings(feed.stored, ownListing.listing), ...meanWarnings(columns, cadence.every), ...shifts.warnings],
    obstacle: feed.task.blockingError ?? ownListing.obstacle ?? (lostColumn && viewOfError(lostColumn)),
  };
}

export async function periodViews(
  { member, selling }: FeedPorts,
  feed: Feed,
  page: Omit<RequestOf<'feed.periods'>, 'name'>,
): Promise<Page<FeedPeriodView>> {
  await feed.refresh();
  const { stored, closed, promised } = feed;
  const { cadence } = stored;
  const nowMs = member.openHome.clock.nowMs();
  const only = page.atMs === undefined ? undefined : periodAt(cadence, page.atMs);
  const all = retainedPeriods(feed, nowMs).filter((period) => only === undefined || period === only);
  const { offset = 0, limit = all.length } = page;
  const sold = await selling.salesOf(stored.listingId);
  const shown = all.slice(offset, offset + limit);
  const timings = await closed.timings(stored, shown);

  const items = await mapConcurrently(shown, 1, async (period): Promise<FeedPeriodView> => {
    const { fromMs: startMs, toMs: endMs } = periodRange(cadence, period);
    const closedPeriod = await closed.get(period);
    const sales = sold(period);
    const { rows, late } = closedPeriod ?? { rows: 0, late: 0 };
    const { reason: miss, coverage, longestGapMs } = await closed.verdict(period, promised);
    const columns = page.withColumns ? (await closed.check(period, promised)).columns : [];
    const facts = { sales, isClosed: closedPeriod !== undefined, isOutside: miss !== null, timing: timings.get(period) };
    const state = periodState(feed, period, nowMs, facts);
    const why =
      state === 'overdue' ? say`This period was not recorded by ${new Date(deadlineMs(stored, period))}, so it is not sent.` : miss;
    const reason = state === 'open' ? awaitedText(feed, period) : state === 'no-data' && feed.isSkipped(period) ? skippedText : why;
    return { startMs, endMs, state, rows, sales, late, reason, coverage, longestGapMs, ...(columns.length > 0 && { columns }) };
  });
  return { items, total: all.length };
}

function awaitedText({ stored, open }: Feed, period: number): Sentence | null {
  if (!open.isAwaiting(period) || stored.state !== 'running') return null;
  return say`Some readings of this period are missing. Vouchsafe waits for them until ${new Date(gapWaitEndMs(stored, period))}, and then sends the period.`;
}

/**
 * Lists the periods to show, newest first: every period within the feed's retention time, followed by older ones that still have readings.
 */
export function retainedPeriods({ stored, closed, open }: Feed, nowMs: number): number[] {
  const { cadence, firstPeriod, goneBefore, state: feedState } = stored;
  const current = periodAt(cadence, nowMs);
  const newest = feedState === 'ended' ? (closed.numbers.at(-1) ?? -1) : current;
  const oldest = Math.max(firstPeriod, goneBefore, newest - periodsInRetention(stored));
  const recent = Array.from({ length: Math.max(0, newest - oldest + 1) }, (_, index) => newest - index);
  const older = [...closed.numbers, ...open.numbers()].filter((period) => period < oldest);
  return [...recent, ...new Set(older.sort((left, right) => right - left))];
}

interface PeriodFacts {
  readonly sales: number;
  readonly isClosed: boolean;
  readonly isOutside: boolean;
  readonly timing: Timing | undefined;
}

/**
 * Classifies a period. `open` still collects readings, `outside` misses the feed's conditions, `overdue` was not recorded by its deadline,
 * and `waiting` is for sale but not yet paid for.
 */
export function periodState(
  feed: Feed,
  period: number,
  nowMs: number,
  { sales, isClosed, isOutside, timing }: PeriodFacts,
): FeedPeriodView['state'] {
  const { stored, open, calendar } = feed;
  if (sales > 0) return 'sold';
  if (feed.isSkipped(period)) return 'no-data';
  if (open.has(period) && stored.state !== 'ended') return 'open';
  if (isOutside) return 'outside';
  if (isClosed) return timing === 'overdue' ? 'overdue' : 'waiting';
  if (open.has(period) || period >= periodAt(stored.cadence, nowMs)) return 'open';
  return isOff(calendar, periodRange(stored.cadence, period)) ? 'off-hours' : 'no-data';
}
