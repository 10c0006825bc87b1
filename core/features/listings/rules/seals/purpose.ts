/**
 * A sealed dataset is encrypted end to end for the partners of one listing.
 * Its purpose names that listing and, for a feed, the period, and the dataset is never offered for anything else.
 * The dataset's record stores the purpose. This file compares it with what a reader expects (docs/spec/shares.md#sealed-shares).
 */

import type { z } from 'zod';
import { checkedSealSchema } from '../../../../platform/rules/market/sealed-payload.ts';

export const sealedForSchema = checkedSealSchema.pick({ listingId: true, period: true });
export type SealedFor = z.infer<typeof sealedForSchema>;

/** Returns what the data of a listing must be sealed for, or null if the listing is not sealed. */
export function sealedForOf(
  listing: Pick<SealedFor, 'listingId'> & { readonly sealedData?: true },
  period: number | null,
): SealedFor | null {
  return listing.sealedData ? { listingId: listing.listingId, period } : null;
}
