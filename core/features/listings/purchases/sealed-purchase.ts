/**
 * The buyer's checks for an offer of a sealed share. Sealed data is signed by its owner and has a second layer of encryption, whose
 * *inner key* only the owner and its partners know (docs/spec/shares.md#sealed-shares).
 */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import { isSealedFor, NOT_SEALED, type SealedFor } from '../../../platform/rules/market/sealed-payload.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { readTableDocument } from '../../../platform/tables/table-folder.ts';
import { saveOrigin } from '../../../trade/buyer/origin.ts';
import type { BuyerPolicy, Purchase } from '../../../trade/buyer/policy.ts';
import { roundingOf, type Stated } from '../../../trade/rules/offer-description.ts';
import { openInnerKey } from '../../../trade/rules/seals/inner-key.ts';
import { partnerKeyOf } from '../rules/share-rules.ts';

/** Returns the part of the buyer's policy for a purchase that must be sealed for `listingId`. */
export function sealedPurchase(
  openHome: LocalHome,
  { work, offerDescription }: Purchase,
  listingId: Hex,
  options: TransferOptions,
): Omit<BuyerPolicy, 'requireAgreedSize'> {
  const { offerId, pseudonymIndex } = work;
  const innerKeyIn = (description: string) =>
    openInnerKey(partnerKeyOf(openHome.keysOf(pseudonymIndex).account, listingId), BigInt(offerId), description);
  const sealedForIn = (description: string): SealedFor => ({ listingId, period: deliveryIn(description)?.period ?? null });
  return {
    async requirePayable() {
      if ((await innerKeyIn(offerDescription)) === null) throw offerNotSealed();
    },
    async open(soldDescription, owner) {
      const innerKey = await innerKeyIn(soldDescription);
      if (innerKey === null) return { reason: NOT_SEALED };
      return { key: { innerKey }, expected: { origin: { owner, sealedFor: sealedForIn(soldDescription) } }, origin: {} };
    },
    async checkAfterDelivery(soldDescription, origin) {
      if (!(await isReceivedFor(openHome, offerId, sealedForIn(soldDescription)))) return NOT_SEALED;
      const stated = { ...origin.stated, ...(await statedInSeal(openHome, offerId, options)) };
      await saveOrigin(openHome, offerId, { ...origin, stated });
      return null;
    },
  };
}

function offerNotSealed(): AppError {
  return new AppError('OFFER_NOT_SEALED', {
    what: 'This offer is not sealed for you, although its share is sealed.',
    consequence: 'Nothing was paid.',
    remedy: 'Do not accept this offer. Ask the owner whether the offer really comes from them.',
  });
}

/** Whether the owner has signed received data for this listing and period. */
export async function isReceivedFor({ folders }: LocalHome, offerId: string, sealedFor: SealedFor): Promise<boolean> {
  return isSealedFor((await readTableDocument(folders.receivedFiles(offerId))).seal, sealedFor);
}

/**
 * Returns the extent, rounding and outliers of received sealed data.
 * An ordinary offer states these publicly, but here they are read from the decrypted table.
 */
export async function statedInSeal(openHome: LocalHome, offerId: string, options: TransferOptions): Promise<Omit<Stated, 'terms'>> {
  const tables = await openHome.tables;
  const { columns, seal } = await tables.received(offerId);
  return { extent: await tables.receivedExtent(offerId, options), rounding: roundingOf(columns), outliers: seal?.outliers };
}
