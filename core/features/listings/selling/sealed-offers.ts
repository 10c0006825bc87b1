/**
 * The owner's policy (core/trade/owner/policy.ts) for the datasets and offers of sealed shares (docs/spec/shares.md#sealed-shares).
 * A sealed share has an inner layer of encryption, so only the owner and its partner can read the data, and the network's operator cannot.
 * A sealed dataset may be offered only under the listing for which it was sealed.
 * The offer's description carries the inner key, encrypted for the partner.
 */

import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import type { TradeRequest } from '../../../platform/rules/market/market.ts';
import { isSealedFor } from '../../../platform/rules/market/sealed-payload.ts';
import { listingIdOf } from '../../../platform/rules/seals/derived.ts';
import { columnMappingOf } from '../../../proofs/conditions/column-mapping.ts';
import { serializeForPublishing } from '../../../proofs/conditions/requirement.ts';
import type { DraftedOffer, SalePolicy } from '../../../trade/owner/policy.ts';
import type { DatasetWork } from '../../../trade/rules/datasets/dataset-record.ts';
import { statedPrice } from '../../../trade/rules/offer-description.ts';
import { innerKeyOf, offerInnerKey } from '../../../trade/rules/seals/inner-key.ts';
import { isKeySalt, isKeySaltFor } from '../rules/seals/key-trade.ts';
import { requireOrderWithoutTests } from '../rules/without-tests.ts';
import { checksOf, type Listed } from './listed-offers.ts';

type SealedListed = Listed & Required<Pick<Listed, 'seal'>>;

/** Returns the rules for an offer of a sealed listing. That includes a key trade, which sells the key of a feed's channel. */
export function sealedSale(listed: SealedListed): SalePolicy {
  return {
    ...checksOf(listed),
    requireMayOffer(dataset, request) {
      requireSealKept(dataset, request, listed);
      requireOrderWithoutTests(request.words);
    },
    describe: (openHome, offer) => describeSealedOffer(openHome, offer, listed),
    toolsFor: (openHome, { market, price }, watch) => tradeTools(openHome, watch, market, { isSealed: true, price }),
  };
}

/**
 * Refuses an offer unless its dataset was sealed for this listing.
 * The dataset of a channel's key must also have been made for this request and this partner.
 * A forged chain can change a request at any time, so the caller must use this same `request` object for the proof.
 * @throws AppError `OFFER_NOT_SEALED`
 */
function requireSealKept(dataset: DatasetWork, request: TradeRequest, listed: SealedListed): void {
  const { sealed, owner, salt } = dataset;
  const purpose = sealed && { listingId: listingIdOf(owner, sealed.listingSalt), period: sealed.period };
  const { listingId } = listed;
  const keyRequest = { listingId, requestId: request.requestId, partnerKey: listed.seal.partnerKey };
  const isForOtherRequest = isKeySalt(listingId, salt) && !isKeySaltFor(keyRequest, salt);
  if (isForOtherRequest || !isSealedFor(purpose, { listingId, period: listed.delivery?.period ?? null }))
    throw notSealed(say`The dataset "${dataset.name}" was not sealed for this share.`);
  // Prove only the agreed conditions. By varying them, the operator could find a statistic of a column by bisection.
  if (String(request.requirementHash) !== listed.seal.requirementHash || request.everyReading !== listed.seal.everyReading)
    throw notSealed(say`The network shows your partner's request with conditions that differ from those agreed for this share.`);
}

function notSealed(what: ReturnType<typeof say>): AppError {
  return new AppError('OFFER_NOT_SEALED', {
    what,
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'End the share, and share the data again. If this happens again, do not trust the operator of the network.',
  });
}

/**
 * Returns the public description of a sealed offer, or null if it is too long for the market.
 * It omits the table's extent, rounding and outliers, which only the partner may see.
 */
async function describeSealedOffer(
  { keysOf, random }: LocalHome,
  { work, request, columns }: DraftedOffer,
  listed: SealedListed,
): Promise<string | null> {
  const { offerId, datasetId, pseudonymIndex, positions } = work;
  const { terms, delivery } = listed;
  const innerKey = innerKeyOf(keysOf(pseudonymIndex).account, datasetId);
  const seal = await offerInnerKey(random, listed.seal.partnerKey, BigInt(offerId), innerKey);
  return serializeForPublishing({
    ...columnMappingOf(columns, positions),
    ...statedPrice(request),
    terms,
    ...(delivery && { delivery }),
    seal,
  });
}
