/**
 * Decides which listings and shares of datasets are suspended (docs/spec/catalogue.md#suspended-listings). A suspended listing stays in the
 * catalogue, but answers no order until its owner has decided how it continues.
 */

import { AppError, ignoreAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { corrects, correctsPeriod } from '../../../dataset/table/changes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { copiedDatasets, saveCopied } from '../../../trade/datasets/copy-records.ts';
import { requireDataset } from '../../../trade/datasets/datasets.ts';
import { lineageOf, lineages } from '../../../trade/datasets/lineage.ts';
import { originalOf, planPart } from '../../../trade/datasets/parts.ts';
import type { PendingVersion } from '../../../trade/datasets/versions.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { overlapOf } from '../../../trade/rules/overlap.ts';
import { newestListing, type StoredListing, storedListings } from '../listing-records.ts';
import type { Suspension } from '../operations/listings.ts';
import type { Listing } from '../rules/listing.ts';
import { recordedDeliveries } from './book.ts';
import { storeCorrected } from './own-listings.ts';
import { firstShareOf } from './partners.ts';

/** Returns the dataset that a running listing sells or shares. Returns null for an ended listing and for a feed. */
function datasetOnSale(stored: StoredListing): Hex | null {
  const { ended, datasetId } = newestListing(stored);
  return ended ? null : datasetId;
}

/** The datasets that send no more than their table. They are cached, because every round of offers asks for them. */
const harmlessDatasets = new WeakMap<LocalHome, Set<Hex>>();

/** Returns why a listing is suspended, or undefined if it is not. Works offline. */
export async function suspensionOf(openHome: LocalHome, stored: StoredListing): Promise<Suspension | undefined> {
  const datasetId = datasetOnSale(stored);
  if (datasetId === null) return undefined;
  const listing = newestListing(stored);
  if (listing.partnersOnly) return stored.isCorrected && !(await isDelivered(openHome, listing)) ? 'corrected' : undefined;
  if (stored.isRestored) return 'restored';
  if (stored.isCorrected) return 'corrected';
  if (stored.hasChosenOriginal) return undefined;
  const harmless = harmlessDatasets.get(openHome) ?? new Set();
  if (harmless.has(datasetId)) return undefined;
  // A dataset that cannot be read cannot be offered either, and its offers report that error.
  const lineage = await lineageOf(openHome, datasetId).catch(ignoreAppError);
  if (lineage === undefined) return undefined;
  if (lineage.hasOriginal && (await beyondTable(openHome, datasetId).catch(ignoreAppError))?.length !== 0) return 'original';
  harmlessDatasets.set(openHome, harmless.add(datasetId));
  return undefined;
}

async function isDelivered(openHome: LocalHome, share: Listing): Promise<boolean> {
  return (await recordedDeliveries(openHome, share.listingId, firstShareOf(share).shareId)) !== undefined;
}

/** Lists what a dataset's original file holds, or may hold, beyond its table. */
async function beyondTable(openHome: LocalHome, datasetId: Hex) {
  const planned = await planPart(openHome, await requireDataset(openHome, datasetId), {}, true);
  return (await originalOf(openHome, planned))?.beyond;
}

export function suspensionError(suspension: Suspension, { title, partnersOnly }: Listing): AppError {
  if (partnersOnly)
    return new AppError('LISTING_SUSPENDED', {
      what: 'This share is suspended, because you have corrected its readings.',
      consequence: 'Your partner does not get the earlier readings.',
      remedy: 'End this share, and share the new version.',
    });
  const { what, remedy } = {
    corrected: {
      what: say`The listing "${title}" is suspended, because you have corrected its readings.`,
      remedy: say`End this sale and sell the new version, or change the sale to keep selling the uncorrected readings.`,
    },
    original: {
      what: say`The listing "${title}" is suspended, because its buyers would also get the original file, which may hold more than the table.`,
      remedy: say`Change the sale, and choose whether buyers get the original file or only the table.`,
    },
    restored: {
      what: say`The listing "${title}" is suspended, because a restore can forget that you have corrected its readings or refused a buyer.`,
      remedy: say`Check its readings and buyers. Then change the sale to continue it, or end it.`,
    },
  }[suspension];
  return new AppError('LISTING_SUSPENDED', { what, consequence: 'It answers no orders until you decide.', remedy });
}

/** Suspends the listings and shares of these datasets because of a correction. Returns their offers, which the caller must take back. */
export async function suspendListings({ openHome, changed }: MemberContext, isCorrected: (datasetId: Hex) => boolean): Promise<string[]> {
  const suspendedIds = new Set<Hex>();
  for (const stored of await storedListings(openHome)) {
    const { listingId } = newestListing(stored);
    const datasetId = datasetOnSale(stored);
    if (datasetId === null || !isCorrected(datasetId)) continue;
    if (await suspensionOf(openHome, await storeCorrected(openHome, listingId))) suspendedIds.add(listingId);
    changed('listings', 'shares');
  }
  const unended = (await sales(openHome)).filter(({ state, listed }) => state !== 'ended' && listed && suspendedIds.has(listed.listingId));
  return unended.map(({ offerId }) => offerId);
}

/**
 * Calls {@link suspendListings} for the readings that the next version changes or removes, also in older versions, parts and copies.
 * A dataset that the app's delegate sells is marked, and the app passes the mark on. Works offline.
 */
export async function suspendCorrectedListings(member: MemberContext, { earlierId, changes }: PendingVersion): Promise<string[]> {
  const { openHome } = member;
  if (!corrects(changes)) return [];
  const earlier = await lineageOf(openHome, earlierId);
  const known = await lineages(openHome);

  const isCorrected = (soldId: Hex) => {
    const sold = known.get(soldId);
    return sold !== undefined && overlapOf(sold, earlier, () => []) === 'yes' && correctsPeriod(changes, sold.period);
  };
  for (const copied of await copiedDatasets(openHome))
    if (copied.isOnSale && isCorrected(copied.datasetId)) await saveCopied(openHome, { ...copied, isCorrected: true });
  return suspendListings(member, isCorrected);
}
