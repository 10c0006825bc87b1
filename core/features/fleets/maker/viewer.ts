/**
 * Builds the `Viewer` that supplies the app's chart for one machine of a fleet. The series come from the fleet's template, which lists the
 * columns that all its machines share. The data comes from the periods that the machine's subscriptions have received.
 */

import type { ReadingHome } from '../../../platform/member/home/ports.ts';
import type { Chunk, Series } from '../../../platform/tables/viewer/subject.ts';
import { Viewer } from '../../../platform/tables/viewer/viewer.ts';
import { promisedRange } from '../../feeds/chart-periods.ts';
import type { Template } from '../../feeds/rules/template.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import type { SubscriptionWithSnapshot } from '../../subscriptions/findings.ts';
import type { FleetRecord } from '../../subscriptions/fleet-records.ts';
import { misfitIn } from '../../subscriptions/fleet-rules.ts';
import { deliveredChunks } from '../../subscriptions/viewer.ts';

/**
 * `viewed` holds the machine's subscriptions, newest first.
 * If several have received the same period, the oldest subscription supplies it, as in an export.
 */
export function machineViewer(
  openHome: ReadingHome,
  { template, tableId }: FleetRecord,
  viewed: readonly SubscriptionWithSnapshot[],
): Viewer {
  const { folders } = openHome;
  const listings: Listing[] = [];
  const byPeriod = new Map<number, Chunk>();
  for (const { subscription, snapshot } of viewed) {
    const { listing, fleet } = subscription.record;
    if (fleet === undefined || misfitIn(fleet, listing) !== null) continue;
    listings.push(listing);
    const summaries = folders.periodSummaries('received', listing.listingId);
    // Omit the periods that the fleet's table refuses, such as those bought under weaker conditions than the template's.
    const accepted = deliveredChunks(openHome, { subscription, snapshot }).filter(({ number }) => !snapshot.gaps.get(number));
    for (const chunk of accepted) byPeriod.set(chunk.number, { ...chunk, summaries });
  }

  return new Viewer({
    axis: 'time',
    zone: template.cadence.zone,
    series: templateSeries(template, listings),
    chunks: [...byPeriod.values()].sort((left, right) => left.number - right.number),
    // This default folder is never created, because each chunk names the summary folder of its own feed.
    summaries: folders.periodSummaries('received', tableId),
  });
}

/**
 * Returns one series for each column of the template.
 * If the machine's feeds promise different intervals between readings, the series has no promised interval, and the viewer measures it.
 */
function templateSeries({ columns, promise, cadence }: Template, listings: readonly Listing[]): Series[] {
  return columns.map(({ kind, title, unit, intervalMs }, index) => {
    const [interval, ...others] = new Set(listings.map(({ sampling }) => sampling?.intervalsMs[index] ?? intervalMs));
    return {
      id: String(index + 1),
      kind,
      title,
      unit,
      promised: promisedRange(promise.between, title),
      promisedInterval: others.length === 0 ? interval : null,
      rowInterval: cadence.every?.ms,
    };
  });
}
