/**
 * Remembers which version of an offer the buyer has read. This is needed because an owner can replace an open offer under the same id.
 * The offer's hash is saved in the home, because the buyer may resume the purchase much later.
 */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { offerChanged } from '../rules/purchase-workflow.ts';

const readDocument = documentFamily('read-offer-', z.strictObject({ version: z.literal(1), described: hexOfLength(32) }));

/** Records that the user has seen an offer. `described` is the hash of the offer's description (see `describedHash`). */
export function noteOfferRead({ documents }: LocalHome, offerId: string, described: Hex): Promise<void> {
  return documents.save(readDocument(offerId), { version: 1, described });
}

/**
 * Checks that an offer has not changed since the user saw it.
 * If the offer was never shown to the user, the check succeeds, because a script may buy an offer by its id alone.
 * @throws AppError `OFFER_CHANGED`
 */
export async function requireOfferAsRead({ documents }: LocalHome, offerId: string, described: Hex): Promise<void> {
  const read = await documents.load(readDocument(offerId));
  if (read !== undefined && read.described !== described) throw offerChanged();
}
