/** The partner's side of a sealed offer (docs/spec/sealed-shares.md). The home decides what must be sealed, because the chain may be forged. */
import { readTableDocument } from '../../../../adapters/datasets/table-folder.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { deliveryIn } from '../../../../sharing/listings/delivery.ts';
import { orderIn } from '../../../../sharing/listings/order.ts';
import { openInnerKey, partnerKeyOf } from '../../../../sharing/seal/keys.ts';
import { isSealedFor, type SealedFor } from '../../../../sharing/seal/purpose.ts';
import type { BoughtWork } from '../../../../sharing/trade/purchase-workflow.ts';
import { requestDocument } from '../../../../sharing/trade/request-workflow.ts';
import { roundingOf } from '../../../../sharing/trade/stated-rounding.ts';
import type { Stated } from '../../../../sharing/trade/terms-of-use.ts';
import type { LocalHome } from '../../home/ports.ts';
import { subscriptionDocument } from '../subscriptions/record.ts';

/** Returns the sealed listing for which a request asks, or null. `published` are the request's words on the chain. */
export async function sealedListingOf(participant: LocalHome, requestId: Hex, published: string): Promise<Hex | null> {
  const order = orderIn((await participant.documents.load(requestDocument(requestId)))?.words ?? published);
  if (order === null || order.share?.seal !== undefined) return order?.listing ?? null;
  // A subscription takes every request that the chain shows for its listing.
  const subscriptions = await participant.records(subscriptionDocument);
  return subscriptions.some(({ listing }) => listing.listingId === order.listing && listing.sealedData) ? order.listing : null;
}

/** Returns an offer's inner key, and what its data must be sealed for. Returns null unless the offer has a box for this buyer. */
export async function openSeal({ keysOf }: LocalHome, { offerId, pseudonymIndex }: BoughtWork, listingId: Hex, words: string) {
  const innerKey = await openInnerKey(partnerKeyOf(keysOf(pseudonymIndex).account, listingId), BigInt(offerId), words);
  return innerKey && { innerKey, sealedFor: { listingId, period: deliveryIn(words)?.period ?? null } };
}

/** Whether the owner has signed received data for this listing and period. */
export async function isReceivedFor({ folders }: LocalHome, offerId: string, sealedFor: SealedFor): Promise<boolean> {
  return isSealedFor((await readTableDocument(folders.receivedFiles(offerId))).seal, sealedFor);
}

/** Returns what an ordinary offer states in public, from inside the seal. */
export async function statedInSeal(participant: LocalHome, offerId: string): Promise<Omit<Stated, 'terms'>> {
  const tables = await participant.tables;
  const { columns, seal } = await tables.received(offerId);
  return { extent: await tables.receivedExtent(offerId), rounding: roundingOf(columns), outliers: seal?.outliers };
}
