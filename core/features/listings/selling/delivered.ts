/**
 * Stores which data an owner has delivered under each share, that is, to each invited partner.
 * For a feed, these are the numbers of its periods (time slices).
 * Entries are never removed, because a network that is restored from a backup forgets sales whose data the partner already has.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { saleDocument } from '../../../trade/rules/sale-record.ts';
import { PeriodSet, runShape } from '../../periods/rules/period-set.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import { listingDocument, newestListing } from '../listing-records.ts';
import { sharesOf } from './partners.ts';

/** The periods of each share of one listing, by the share's id. A delivered dataset has an entry without periods. */
const deliveredDocument = documentFamily(
  'delivered-',
  z.strictObject({ version: z.literal(1), shares: z.record(z.string(), z.array(runShape)) }),
);

/** Returns the periods that were delivered under a share, or undefined if nothing was delivered. */
export async function recordedDeliveries(home: LocalHome, listingId: Hex, shareId: Hex): Promise<PeriodSet | undefined> {
  const runs = (await home.record(deliveredDocument(listingId)))?.shares[shareId];
  return runs && new PeriodSet(runs);
}

/** Returns the periods that were delivered under a share, and those of the listing's offers that this home is still following. */
export async function offeredPeriods(home: LocalHome, listingId: Hex, shareId: Hex): Promise<PeriodSet> {
  // Read the offers first, because an offer's document is removed only after its sale is recorded.
  const offers = await home.records(saleDocument);
  const periods = (await recordedDeliveries(home, listingId, shareId)) ?? new PeriodSet();
  for (const { listed } of offers) if (listed?.listingId === listingId && listed.delivery) periods.add(listed.delivery.period);
  return periods;
}

/** Adds sales to the record. The chain can claim any sale, so only own shares and ended periods count. Calls must not overlap. */
export async function recordDeliveries(home: LocalHome, listingId: Hex, sold: ReadonlyMap<Hex, PeriodSet>): Promise<void> {
  const listing = await home.record(listingDocument(listingId));
  const known = (await home.record(deliveredDocument(listingId)))?.shares ?? {};
  const changed: typeof known = {};
  const feed = listing && newestListing(listing).feed;
  const lastEnded = feed ? periodAt(feed.cadence, home.clock.nowMs()) - 1 : Infinity;
  for (const { shareId } of listing === undefined ? [] : sharesOf(listing)) {
    const periods = new PeriodSet(known[shareId]);
    const added = sold.get(shareId)?.list([0, lastEnded], periods);
    if (added === undefined || (added.length === 0 && shareId in known)) continue;
    for (const period of added) periods.add(period);
    changed[shareId] = periods.runs;
  }
  if (Object.keys(changed).length > 0)
    await home.documents.save(deliveredDocument(listingId), { version: 1, shares: { ...known, ...changed } });
}
