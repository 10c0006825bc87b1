/**
 * Supplies an owner's feed to the app's data viewer. A feed sells a machine's readings in periods, such as hours.
 * Finished (closed) periods are read from their datasets, exactly as they are sold, and the others from the source's journal of readings.
 * The viewer can also ask for each period's state, and why it was not sold.
 */

import { say } from '../../../base/sentence.ts';
import { intervalUnits } from '../../../dataset/table/intervals.ts';
import type { ResponseOf } from '../../../platform/operations/table.ts';
import { whileOnline } from '../../../platform/rules/chain/while-online.ts';
import { type Chunk, overlaps, type Range, type Series } from '../../../platform/tables/viewer/subject.ts';
import { periodBlocks } from '../../../platform/tables/viewer/tables.ts';
import { Viewer } from '../../../platform/tables/viewer/viewer.ts';
import type { PeriodDetails } from '../../listings/operations/listings.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import { type JournalReading, journalChunks } from '../../sources/journals.ts';
import { joinPeriods, listedSeries, timeOfPeriod } from '../chart-periods.ts';
import type { FeedPeriodView } from '../operations/feeds.ts';
import { verdictKey } from './closed-periods.ts';
import type { Feed, FeedPorts } from './feed.ts';
import { periodState, periodViews, retainedPeriods } from './views.ts';

export async function feedViewer({ member, sources }: FeedPorts, feed: Feed): Promise<Viewer> {
  await feed.refresh();
  const { folders } = member.openHome;
  const { cadence, columns, source, state, listingId } = feed.stored;
  // The owner may have removed the source (the connection to the machine) after the feed ended.
  const journal = state === 'ended' ? null : await sources.journalOf(source);
  const nameOf = ({ id }: Series) => columns[Number(id) - 1]?.series ?? '';
  const ruleOf = ({ id }: Series) => {
    const { take, converted } = columns[Number(id) - 1] ?? {};
    return { take, converted };
  };
  const skipsUnfit = feed.stored.unpromised !== undefined;
  const reading = journal && { ...cadence, skipsUnfit, journal, layout: await journal.layout(), nameOf, ruleOf };

  const chunks: Chunk[] = [];
  for (const number of [...new Set([...feed.closed.numbers, ...feed.open.numbers()])].sort((left, right) => left - right)) {
    const time = timeOfPeriod(cadence, number);
    const datasetId = (await feed.closed.get(number))?.datasetId;
    if (datasetId)
      chunks.push({ number, ...time, stamp: datasetId, blocks: (...query) => periodBlocks(folders.ownFiles(datasetId), ...query) });
    else if (reading !== null) chunks.push(...openChunks(reading, number, time));
  }
  const summaries = folders.periodSummaries('own', listingId);
  return new Viewer({ axis: 'time', zone: cadence.zone, series: listedSeries(feed.promised), chunks, summaries });
}

/** Splits a period that is read from the journal into chunks of about an hour, so a new reading changes only the last chunk. */
function openChunks(reading: JournalReading, period: number, { from, to }: Range): Chunk[] {
  const rowMs = reading.every?.ms ?? 1;
  const lengthMs = Math.ceil(intervalUnits.h / rowMs) * rowMs;
  const chunks: Chunk[] = [];
  for (let start = from; start < to; start += lengthMs)
    chunks.push(...journalChunks(reading, period + (start - from) / (to - from), { from: start, to: Math.min(start + lengthMs, to) }));
  return chunks.map((chunk) => ({ ...chunk, isTransient: true }));
}

/**
 * Returns the state of each period in `range`. After a change of the conditions, each unsold period's table must be checked once.
 * Periods that are still unchecked after `timeoutMs` are omitted.
 */
export async function feedPeriods(ports: FeedPorts, feed: Feed, range: Range, timeoutMs: number): Promise<ResponseOf<'viewer.periods'>> {
  await feed.refresh();
  const { stored, closed, promised } = feed;
  const nowMs = ports.member.openHome.clock.nowMs();
  const sold = await ports.selling.salesOf(stored.listingId);
  const key = verdictKey(promised);
  const within = retainedPeriods(feed, nowMs).filter((period) => overlaps(timeOfPeriod(stored.cadence, period), range));
  const unsold = within.filter((period) => sold(period) === 0);
  const timings = await closed.timings(stored, unsold);

  const periods = [];
  let deadlineMs: number | undefined;
  for (const period of within) {
    const closedPeriod = await closed.get(period);
    const sales = sold(period);
    let reason = closedPeriod?.reason ?? closedPeriod?.verdicts?.[key]?.reason;
    if (closedPeriod !== undefined && reason === undefined && sales === 0) {
      deadlineMs ??= performance.now() + timeoutMs;
      if (performance.now() > deadlineMs) continue;
      reason = (await closed.verdict(period, promised)).reason;
    }
    const facts = { sales, isClosed: closedPeriod !== undefined, isOutside: Boolean(reason), timing: timings.get(period) };
    periods.push({ period, state: periodState(feed, period, nowMs, facts) });
  }
  return { items: joinPeriods(stored.cadence, periods.reverse()), isComplete: periods.length === within.length };
}

/** Describes the period at `atMs`, with its offers and the reason why it was not sold. */
export async function feedPeriod(ports: FeedPorts, feed: Feed, atMs: number): Promise<PeriodDetails<FeedPeriodView['state']> | null> {
  const [view] = (await periodViews(ports, feed, { atMs })).items;
  if (view === undefined) return null;
  const { startMs, endMs, state } = view;
  const reasons = {
    open:
      feed.stored.state === 'paused'
        ? say`The feed is paused, so this period stays open.`
        : (view.reason ?? say`This period has not closed yet.`),
    'no-data': view.reason ?? say`The source has sent no readings for this period.`,
    'off-hours': say`This period lies outside the feed's working hours.`,
    waiting: say`This period meets the conditions, but no subscriber has received it.`,
    outside: view.reason,
    overdue: view.reason,
    sold: null,
  };
  const period = periodAt(feed.stored.cadence, atMs);
  const offerIds = await offersOf(ports, feed, period);
  const found = state === 'outside' ? (await feed.closed.check(period, feed.promised)).cause : undefined;
  if (found === undefined) return { startMs, endMs, state, reason: reasons[state], offerIds, cause: null };
  const { position, ...cause } = found;
  return { startMs, endMs, state, reason: view.reason, offerIds, cause: { ...cause, series: position === 0 ? null : String(position) } };
}

async function offersOf({ member }: FeedPorts, feed: Feed, period: number): Promise<string[]> {
  const datasetId = (await feed.closed.get(period))?.datasetId;
  const offerIds = datasetId ? await whileOnline(() => member.openHome.trade.offerIds({ datasetId }), []) : [];
  return offerIds.map(String);
}
