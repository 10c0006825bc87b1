/** Works out which times a feed covers. The check of consent compares these times with those of the owner's sealed shares. */
import type { Hex } from '../../../base/bytes.ts';
import { newestListing, type StoredListing } from '../../listings/listing-records.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import type { Span } from '../../listings/rules/seals/exposure.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import { sharesOf } from '../../listings/selling/partners.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { StoredFeed } from './records.ts';

/** Returns the times whose readings a feed has sent, or may send. A feed for partners sends only what its shares cover. */
export function spansOf(feed: StoredFeed, stored: StoredListing): (Span & { readonly id: Hex })[] {
  const startMs = periodRange(feed.cadence, feed.firstPeriod).fromMs;
  const endMs = (hasEnded: (listing: Listing) => boolean) =>
    1000 * (stored.versions.find(({ listing }) => hasEnded(listing))?.listing.sinceSeconds ?? Infinity);
  const spanOf = (id: Hex, fromMs: number, untilMs: number) => ({ id, fromMs, untilMs: untilMs === Infinity ? null : untilMs });

  // A feed with a deadline records its periods even without a subscriber.
  const sendsAll = !newestListing(stored).partnersOnly || (feed.recordWithinSeconds !== undefined && !feed.sealedData);
  const feedEndMs = endMs(({ ended }) => ended);
  if (sendsAll) return [spanOf(feed.listingId, startMs, feedEndMs)];
  return sharesOf(stored).map(({ shareId, fromMs, untilMs, confirmed }) => {
    const shareEndMs = endMs((listing) => hasShareEnded(listing, shareId));
    const hasSentNothing = shareEndMs < Infinity && confirmed === null && !feed.sealedData;
    return spanOf(shareId, fromMs ?? startMs, hasSentNothing ? 0 : Math.min(untilMs ?? Infinity, shareEndMs));
  });
}
