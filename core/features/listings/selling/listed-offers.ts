/**
 * The owner's policy (core/trade/owner/policy.ts) for the offers that answer a listing, which is data on sale at a fixed price.
 * sealed-offers.ts has the stricter policy of a sealed (end-to-end encrypted) listing.
 */

import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { ReadingHome } from '../../../platform/member/home/ports.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import { testsHash } from '../../../proofs/quality/promise.ts';
import { describeOffer, plainSale, type SalePolicy } from '../../../trade/owner/policy.ts';
import { requirePlainDataset } from '../../../trade/rules/datasets/dataset-record.ts';
import type { SaleKind, SaleWork } from '../../../trade/rules/sale-record.ts';
import { newestListing } from '../listing-records.ts';
import { requireOrderWithoutTests } from '../rules/without-tests.ts';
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
export function checksOf(listed: Listed): Pick<SalePolicy, 'checksName' | 'checksOverlaps' | 'notedUnder' | 'requireMaySend'> {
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
