/** The owner's record of what has left under each share. It only grows, because a restored network forgets sales whose data has arrived. */
import { z } from 'zod';
import { runShape } from '../../../../adapters/export/growing/shapes.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { documentFamily } from '../../../../sharing/documents.ts';
import { PeriodSet } from '../../../../sharing/listings/period-set.ts';
import { listingDocument } from '../../home/listing-records.ts';
import type { LocalHome } from '../../home/ports.ts';
import { sharesOf } from './partners.ts';

/** The periods of each share of one listing, by the share's id. A delivered dataset has an entry without periods. */
const deliveredDocument = documentFamily(
  'delivered-',
  z.strictObject({ version: z.literal(1), shares: z.record(z.string(), z.array(runShape)) }),
);

/** Returns undefined if nothing has left under this share. */
export async function recordedDeliveries(home: LocalHome, listingId: Hex, shareId: Hex): Promise<PeriodSet | undefined> {
  const runs = (await home.record(deliveredDocument(listingId)))?.shares[shareId];
  return runs && new PeriodSet(runs);
}

/** Adds sales to the record. A request can claim any share, so only the listing's own shares count. Calls must not overlap. */
export async function recordDeliveries(home: LocalHome, listingId: Hex, sold: ReadonlyMap<Hex, PeriodSet>): Promise<void> {
  const listing = await home.record(listingDocument(listingId));
  const known = (await home.record(deliveredDocument(listingId)))?.shares ?? {};
  const changed: typeof known = {};
  for (const { shareId } of listing === undefined ? [] : sharesOf(listing)) {
    const periods = new PeriodSet(known[shareId]);
    const added = sold.get(shareId)?.list(undefined, periods);
    if (added === undefined || (added.length === 0 && shareId in known)) continue;
    for (const period of added) periods.add(period);
    changed[shareId] = periods.runs;
  }
  if (Object.keys(changed).length > 0)
    await home.documents.save(deliveredDocument(listingId), { version: 1, shares: { ...known, ...changed } });
}
