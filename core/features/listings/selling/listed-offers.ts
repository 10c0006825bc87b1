/**
 * The owner's policy (core/trade/owner/policy.ts) for the offers that answer a listing, which is data on sale at a fixed price.
 * A sealed share has a stricter policy, because the network's operator must not read its data (docs/spec/shares.md#sealed-shares).
 */

import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { say } from '../../../base/sentence.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import type { TradeRequest } from '../../../platform/rules/market/market.ts';
import { isSealedFor } from '../../../platform/rules/market/sealed-payload.ts';
import { listingIdOf } from '../../../platform/rules/seals/derived.ts';
import { columnMappingOf } from '../../../proofs/conditions/column-mapping.ts';
import { serializeForPublishing } from '../../../proofs/conditions/requirement.ts';
import { testsHash } from '../../../proofs/quality/promise.ts';
import { type DraftedOffer, describeOffer, plainSale, type SalePolicy } from '../../../trade/owner/policy.ts';
import { type DatasetWork, requirePlainDataset } from '../../../trade/rules/datasets/dataset-record.ts';
import { statedPrice } from '../../../trade/rules/offer-description.ts';
import type { SaleKind, SaleWork } from '../../../trade/rules/sale-record.ts';
import { innerKeyOf, offerInnerKey } from '../../../trade/rules/seals/inner-key.ts';
import { newestListing } from '../listing-records.ts';
import { testedSlotsIn } from '../rules/order.ts';
import { isKeySalt, isKeySaltFor } from '../rules/seals/key-trade.ts';
import { loadListing } from './own-listings.ts';
import { breaksShare } from './partners.ts';
import { suspensionError, suspensionOf } from './suspension.ts';

export type Listed = NonNullable<SaleWork['listed']>;

/** Returns the rules for an offer that the owner makes by hand. They stop it from answering the request of a share. */
export function unlistedSale(sale: SaleKind): SalePolicy {
  return { ...plainSale(sale), requireMaySend: requireShareKept };
}

/** Returns the rules for an offer of an unsealed listing, also for the delivery of a feed's period. Throws for a sealed listing. */
export function listedSale(listed: Listed): SalePolicy {
  assert(listed.seal === undefined, 'a sealed offer needs the policy of seals');
  return {
    ...checksOf(listed),
    requireMayOffer(dataset, { words }) {
      requirePlainDataset(dataset);
      if (!listed.withTests) requireOrderWithoutTests(words);
    },
    describe(openHome, offer, options) {
      const tests = testsHash(offer.requirement, offer.request.words);
      return describeOffer(openHome, offer, { ...listed, tests }, options);
    },
    toolsFor: (openHome, { market }, watch) => tradeTools(openHome, watch, market),
  };
}

/**
 * Returns which checks apply to an offer for a listing. The owner's name is not checked, because the buyer has already chosen the owner,
 * and must not be able to cause an error on the listing.
 */
function checksOf(listed: Listed): Pick<SalePolicy, 'checksName' | 'checksOverlaps' | 'notedUnder' | 'requireMaySend'> {
  return {
    checksName: false,
    checksOverlaps: !listed.skipsOverlaps,
    notedUnder: listed.delivery || listed.isKeyTrade ? listed.listingId : undefined,
    async requireMaySend(openHome, work) {
      await requireShareKept(openHome, work);
      await requireStillListed(openHome, work, listed);
    },
  };
}

/**
 * Refuses an offer that was drafted before its listing was suspended, or changed to other data.
 * @throws AppError `LISTING_SUSPENDED`, `LISTING_CHANGED`
 */
async function requireStillListed(openHome: ReadingHome, work: SaleWork, { listingId }: Listed): Promise<void> {
  const stored = await loadListing(openHome, listingId);
  if (stored === undefined) return;
  const listing = newestListing(stored);
  const suspended = await suspensionOf(openHome, stored);
  if (suspended) throw suspensionError(suspended, listing);
  if (listing.datasetId === null || listing.datasetId === work.datasetId) return;
  throw new AppError('LISTING_CHANGED', {
    what: 'The listing of this offer now sells other data.',
    consequence: 'The offer was not sent.',
    remedy: 'You need not do anything.',
  });
}

/** Refuses an offer that would bypass the rules of a share. @throws AppError `SHARE_ENDED` */
async function requireShareKept(openHome: ReadingHome, work: SaleWork): Promise<void> {
  if (!(await breaksShare(openHome, work))) return;
  throw new AppError('SHARE_ENDED', {
    what: 'The share of this offer has ended, or needs a new confirmation.',
    consequence: 'The offer was not sent.',
    remedy: 'You need not do anything.',
  });
}

/**
 * A buyer never chooses the quality tests of a listing's offer (docs/spec/quality.md#tests-in-listings). Such offers are made without the
 * owner, so the buyer could find the readings by bisection. @throws AppError `LISTING_WITH_TESTS`
 */
function requireOrderWithoutTests(requestJson: string): void {
  if (testedSlotsIn(requestJson) === null) return;
  throw new AppError('LISTING_WITH_TESTS', {
    what: 'The buyer has added quality tests to its order, and a listing does not answer such an order.',
    consequence: 'Nothing was offered.',
    remedy: 'You need not do anything.',
  });
}

type SealedListed = Listed & Required<Pick<Listed, 'seal'>>;

/**
 * Returns the rules for an offer of a sealed listing. That includes a key trade, which sells the key of a feed's channel.
 * The offer's description carries the inner key, encrypted for the partner.
 */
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
