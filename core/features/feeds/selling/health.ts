/**
 * Collects the facts from which the health monitor decides whether a feed needs the owner's attention. A feed sells a machine's readings in
 * periods, such as hours. The facts include the state of its source, errors in offering, and why recent periods could not be sold. Only the
 * latest periods are read.
 */

import { DAY_MS } from '../../../base/durations.ts';
import { type LocalizedText, say, sentenceOf } from '../../../base/sentence.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { Finding } from '../../../platform/member/work/health/findings.ts';
import type { Subject } from '../../../platform/member/work/health/monitor.ts';
import { forkErrorOf } from '../../../platform/network-file/verification-view.ts';
import type { ErrorView } from '../../../platform/operations/shapes.ts';
import { isTransient } from '../../../platform/scheduler/retry-policy.ts';
import { saleDocument } from '../../../trade/rules/sale-record.ts';
import { newestListing } from '../../listings/listing-records.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import { requireListing } from '../../listings/selling/own-listings.ts';
import { loadEpoch, sharesOf } from '../../listings/selling/partners.ts';
import { isExpected } from '../../periods/rules/calendar.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import { hasLasted, type SeriesFlow } from '../../periods/rules/silence.ts';
import type { Demand } from '../../sources/health-rules.ts';
import { neededParts } from '../needed-parts.ts';
import { promiseOf } from '../rules/coverage.ts';
import type { Feed, FeedPorts } from './feed.ts';
import { type FeedFacts, feedHealth, idleFeed, UNSOLD_MAX, unconfirmedRestore } from './health-rules.ts';
import { lostColumnError } from './listing.ts';
import { seriesOf } from './records.ts';

/**
 * How many of the latest periods are searched. The number is large, because the search skips periods outside the working hours, and a
 * machine on standby can produce a whole weekend of them.
 */
const PERIODS_SEARCHED = 300;

/** Returns the entry through which the health monitor examines this feed. */
export function feedSubject(ports: FeedPorts, feed: Feed): Subject {
  const { listingId, name, state } = feed.stored;
  return {
    key: listingId,
    about: { kind: 'feed', id: name, side: 'owner' },
    name,
    examine: async (nowMs) => {
      if (state !== 'running') return idleFeed[state];
      if (await awaitsConfirmation(ports, feed)) return unconfirmedRestore;
      const finding = feedHealth(await healthFacts(ports, feed, nowMs), nowMs);
      const ofChannel = finding.state === 'working' ? await ports.examineChannel(feed, nowMs) : null;
      if (ofChannel !== null) return ofChannel;
      return (finding.cause === 'flowing' ? await withheldFinding(feed, nowMs) : null) ?? finding;
    },
    readMachineState: () => readMachineState(ports, feed),
  };
}

/** A quick first check: the feed of every invited machine has a template that it does not promise. */
const mayBeMachine = ({ stored }: Feed) => stored.unpromised !== undefined;

/** Returns null unless the feed sends a machine's readings to its maker. */
export async function readMachineState({ member }: FeedPorts, feed: Feed) {
  return mayBeMachine(feed) ? member.machines.suppliedState(feed.stored.listingId) : null;
}

/** Whether this is a machine's feed of which no share was confirmed since the home was restored. */
async function awaitsConfirmation({ member: { openHome }, suppliedMachines }: FeedPorts, feed: Feed): Promise<boolean> {
  if (!mayBeMachine(feed)) return false;
  const stored = await requireListing(openHome, feed.stored.listingId);
  const epochs = sharesOf(stored).flatMap(({ shareId, confirmed }) =>
    confirmed === null || hasShareEnded(newestListing(stored), shareId) ? [] : confirmed.epoch,
  );
  const epoch = await loadEpoch(openHome);
  if (epochs.length === 0 || epochs.some((each) => each === epoch)) return false;
  return (await suppliedMachines(openHome)).some(({ listingId }) => listingId === feed.stored.listingId);
}

/** Describes what a feed needs from its source: which series of readings, since when, and in which working hours. */
export function demandOf({ stored, calendar }: Feed): Demand {
  return { series: seriesOf(stored.columns), createdMs: stored.createdAtMs, calendar };
}

async function healthFacts(ports: FeedPorts, feed: Feed, nowMs: number): Promise<FeedFacts> {
  const source = await ports.sources.reportOf(feed.stored.source, nowMs);
  const demand = demandOf(feed);
  const flows = demand.series.flatMap((name) => source.facts.series.get(name) ?? []);
  const [newest] = flows.sort((left, right) => right.newestMs - left.newestMs);
  return {
    source,
    ...demand,
    connection: await neededParts(ports.member, 'feed'),
    isRestored: ports.member.openHome.memory.loss !== null,
    error: feed.task.blockingError ?? (await forkErrorOf(ports.member.openHome.index.provider)),
    offerError: await offerErrorOf(ports, feed),
    hasOldReadings: newest !== undefined && (await cameTooLate(feed, newest)),
    unsold: await unsoldReasons(feed),
    isOverdue: feed.stored.recording?.isOverdue ?? false,
  };
}

async function offerErrorOf({ member, selling }: FeedPorts, { stored, recorder }: Feed): Promise<ErrorView | null> {
  if (recorder?.error) return viewOfError(recorder.error);
  const ownListing = await selling.own(stored.listingId);
  if (ownListing?.obstacle) return ownListing.obstacle;
  const lostColumn = ownListing && lostColumnError(stored, ownListing.listing);
  if (lostColumn) return viewOfError(lostColumn);
  // Also search the running jobs, because the listing reports only offers that have failed, and not those that wait for a service.
  for (const { entry, error } of member.agenda.views()) {
    if (entry.kind !== 'offer' || !isTransient(error)) continue;
    const sale = await member.openHome.documents.load(saleDocument(entry.id));
    if (sale?.listed?.listingId === stored.listingId) return viewOfError(error);
  }
  return null;
}

/** Whether the newest reading arrived too late to be included in any period. */
async function cameTooLate({ stored, closed, open, revisions }: Feed, { newestMs, arrivedMs }: SeriesFlow): Promise<boolean> {
  const { cadence, firstPeriod, waitMs } = stored;
  const period = periodAt(cadence, newestMs);
  if (period < firstPeriod) return arrivedMs > periodRange(cadence, firstPeriod).toMs + waitMs;
  const { late = 0, closedAtMs = Infinity } = (await closed.get(period)) ?? {};
  return late > 0 && arrivedMs > closedAtMs && !open.has(period) && !revisions.hasLate(period);
}

/** Returns why each of the latest consecutive periods missed the feed's conditions, newest first. */
async function unsoldReasons(feed: Feed): Promise<LocalizedText[]> {
  const reasons: LocalizedText[] = [];
  const timetable = { calendar: feed.calendar, cadence: feed.stored.cadence, promise: promiseOf(feed.promised) };
  for (const period of feed.closed.numbers.slice(-PERIODS_SEARCHED).reverse()) {
    if (reasons.length === UNSOLD_MAX) break;
    if (!isExpected(timetable, period)) continue;
    const { reason } = await feed.closed.verdict(period, feed.promised);
    // The period in which the feed was added does not count, because a machine is usually connected in the middle of it.
    if (reason === null || period === periodAt(feed.stored.cadence, feed.stored.createdAtMs)) break;
    reasons.push(reason);
  }
  return reasons;
}

/**
 * Reports a period that was withheld because it missed the feed's conditions.
 * The report lasts for a working day, even if later periods are sold.
 */
export async function withheldFinding(
  feed: Pick<Feed, 'stored' | 'calendar' | 'promised' | 'closed'>,
  nowMs: number,
): Promise<Finding | null> {
  const { stored, calendar, promised, closed } = feed;
  const { cadence, createdAtMs } = stored;
  const timetable = { calendar, cadence, promise: promiseOf(promised) };
  for (const period of closed.numbers.slice(-PERIODS_SEARCHED).reverse()) {
    const { fromMs, toMs } = periodRange(cadence, period);
    if (fromMs <= createdAtMs || hasLasted(DAY_MS, toMs, nowMs, calendar)) break;
    const { reason } = await closed.verdict(period, promised);
    if (reason === null || !isExpected(timetable, period)) continue;
    return {
      state: 'late',
      cause: 'unsold',
      why: say`The period from ${new Date(fromMs)} was withheld from your subscribers. ${sentenceOf(reason)}`,
      remedy: say`Check the machine's readings. To deliver such periods, change the feed's conditions. This notice ends after a working day.`,
    };
  }
  return null;
}
