/** Builds the viewer of one machine. It has the columns of the fleet's template, and the data of the machine's deliveries. */
import type { Chunk, Series } from '../../../../adapters/viewer/subject.ts';
import { Viewer } from '../../../../adapters/viewer/viewer.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import type { Template } from '../../../../sharing/listings/template.ts';
import { promisedRange } from '../../data/viewer/periods.ts';
import type { ReadingHome } from '../../home/ports.ts';
import type { Viewed } from '../subscriptions/findings.ts';
import type { FleetRecord } from '../subscriptions/fleet-records.ts';
import { misfitIn } from '../subscriptions/fleet-rules.ts';
import { deliveredChunks } from '../subscriptions/viewer.ts';

/** `viewed` has the machine's subscriptions, newest first. As in an export, the oldest one that has a period supplies it. */
export function machineViewer(participant: ReadingHome, { template, tableId }: FleetRecord, viewed: readonly Viewed[]): Viewer {
  const { folders } = participant;
  const listings: Listing[] = [];
  const byPeriod = new Map<number, Chunk>();
  for (const { subscription, snapshot } of viewed) {
    const { listing, fleet } = subscription.record;
    if (fleet === undefined || misfitIn(fleet, listing) !== null) continue;
    listings.push(listing);
    const summaries = folders.periodSummaries('received', listing.listingId);
    // The table refuses a period that was bought under weaker conditions than the template's.
    const accepted = deliveredChunks(participant, snapshot).filter(({ number }) => !snapshot.gaps.get(number));
    for (const chunk of accepted) byPeriod.set(chunk.number, { ...chunk, summaries });
  }

  return new Viewer({
    axis: 'time',
    zone: template.cadence.zone,
    series: templateSeries(template, listings),
    chunks: [...byPeriod.values()].sort((left, right) => left.number - right.number),
    // Each chunk names the folder of its feed, so this one is never created.
    summaries: folders.periodSummaries('received', tableId),
  });
}

/** A series has no promised interval if the machine's feeds disagree about it. The viewer then measures the interval. */
function templateSeries({ columns, promise, cadence }: Template, listings: readonly Listing[]): Series[] {
  return columns.map(({ kind, title, unit, intervalMs }, place) => {
    const [interval, ...others] = new Set(listings.map(({ sampling }) => sampling?.intervalsMs[place] ?? intervalMs));
    return {
      id: String(place + 1),
      kind,
      title,
      unit,
      promised: promisedRange(promise.between, title),
      promisedInterval: others.length === 0 ? interval : null,
      rowInterval: cadence.every?.ms,
    };
  });
}
