/** Works out which readings a feed covers, so that they can be compared with those of a share or a dataset. */
import type { Footprint } from '../../../trade/rules/overlap.ts';
import { footprintOfSeries } from '../../../trade/rules/same-readings.ts';
import { newestListing, type StoredListing } from '../../listings/listing-records.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import { sharesOf } from '../../listings/selling/partners.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import { formerSeries } from './corrected-columns.ts';
import { type StoredFeed, seriesOf } from './records.ts';

/** Returns the readings that a feed has sent, or may send. A feed for partners sends only what its shares cover. */
export function footprintsOfFeed(feed: StoredFeed, stored: StoredListing, onlyShareId?: string): Footprint[] {
  const startMs = periodRange(feed.cadence, feed.firstPeriod).fromMs;
  const endMs = (hasEnded: (listing: Listing) => boolean) =>
    1000 * (stored.versions.find(({ listing }) => hasEnded(listing))?.listing.sinceSeconds ?? Infinity);
  const series = [...seriesOf(feed.columns), ...formerSeries(feed)];
  const between = (fromMs: number, untilMs: number) =>
    footprintOfSeries(feed.source, series, { fromMs, untilMs: untilMs === Infinity ? null : untilMs });

  // A feed with a deadline records its periods even without a subscriber.
  const sendsAll = !newestListing(stored).partnersOnly || feed.recordWithinSeconds !== undefined;
  const feedEndMs = endMs(({ ended }) => ended);
  if (sendsAll && onlyShareId === undefined) return [between(startMs, feedEndMs)];
  return sharesOf(stored).flatMap(({ shareId, fromMs, untilMs, confirmed }) => {
    if (onlyShareId === undefined ? confirmed === null : shareId !== onlyShareId) return [];
    const shareEndMs = endMs((listing) => hasShareEnded(listing, shareId));
    return between(fromMs ?? startMs, Math.min(untilMs ?? Infinity, shareEndMs));
  });
}
