/**
 * Decides which listings of datasets are suspended (docs/spec/catalogue.md#suspended-listings). A suspended listing stays in the catalogue,
 * but answers no order until its owner has decided how it continues.
 */

import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { type Changes, corrects, correctsPeriod } from '../../../dataset/table/changes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { copiedDatasets, saveCopied } from '../../../trade/datasets/copy-records.ts';
import { requireDataset } from '../../../trade/datasets/datasets.ts';
import { lineageOf, lineages } from '../../../trade/datasets/lineage.ts';
import { planPart } from '../../../trade/datasets/parts.ts';
import { histories } from '../../../trade/datasets/versions.ts';
import { originalOf } from '../../../trade/owner/contents.ts';
import { overlapOf } from '../../../trade/rules/overlap.ts';
import { newestListing, type StoredListing, storedListings } from '../listing-records.ts';
import type { Suspension } from '../operations/listings.ts';
import { storeCorrected } from './own-listings.ts';

/** Returns the dataset that a running listing sells. Returns null for an ended listing, a feed and a share. */
function datasetOnSale(stored: StoredListing): Hex | null {
  const { ended, partnersOnly, datasetId } = newestListing(stored);
  return ended || partnersOnly ? null : datasetId;
}

/** The datasets that send no more than their table. They are cached, because every round of offers asks for them. */
const harmlessDatasets = new WeakMap<LocalHome, Set<Hex>>();

/** Returns why a listing is suspended, or undefined if it is not. Works offline. */
export async function suspensionOf(openHome: LocalHome, stored: StoredListing): Promise<Suspension | undefined> {
  const datasetId = datasetOnSale(stored);
  if (datasetId === null) return undefined;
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

function ignoreAppError(error: unknown): undefined {
  if (!isAppError(error)) throw error;
}

/** Lists what a dataset's original file holds, or may hold, beyond its table. */
async function beyondTable(openHome: LocalHome, datasetId: Hex) {
  const planned = await planPart(openHome, await requireDataset(openHome, datasetId), {}, true);
  return (await originalOf(openHome, planned))?.beyond;
}

export function suspensionError(suspension: Suspension, title: string): AppError {
  const isCorrected = suspension === 'corrected';
  return new AppError('LISTING_SUSPENDED', {
    what: isCorrected
      ? say`The listing "${title}" is suspended, because you have corrected its readings.`
      : say`The listing "${title}" is suspended, because its buyers would also get the original file, which may hold more than the table.`,
    consequence: 'It answers no orders until you decide.',
    remedy: isCorrected
      ? say`End this sale and sell the new version, or change the sale to keep selling the uncorrected readings.`
      : say`Change the sale, and choose whether buyers get the original file or only the table.`,
  });
}

/** Suspends the listings of these datasets because of a correction. */
export async function suspendListings({ openHome, changed }: MemberContext, isCorrected: (datasetId: Hex) => boolean): Promise<void> {
  for (const stored of await storedListings(openHome)) {
    const datasetId = datasetOnSale(stored);
    if (datasetId === null || !isCorrected(datasetId)) continue;
    await storeCorrected(openHome, newestListing(stored).listingId);
    changed('listings');
  }
}

/**
 * Suspends the listings that hold readings which the new version `datasetId` has changed or removed. That includes the listings of older
 * versions, parts and copies. A dataset that the app's delegate sells is marked, and the app passes the mark on. Works offline.
 */
export async function suspendCorrectedListings(member: MemberContext, datasetId: Hex, changes: Changes): Promise<void> {
  const { openHome } = member;
  const earlierId = (await histories(openHome))(datasetId).existing.at(-2)?.datasetId;
  if (!corrects(changes) || earlierId === undefined) return;
  const earlier = await lineageOf(openHome, earlierId);
  const known = await lineages(openHome);

  const isCorrected = (soldId: Hex) => {
    const sold = known.get(soldId);
    return sold !== undefined && overlapOf(sold, earlier, () => []) === 'yes' && correctsPeriod(changes, sold.period);
  };
  await suspendListings(member, isCorrected);
  for (const copied of await copiedDatasets(openHome))
    if (copied.isOnSale && isCorrected(copied.datasetId)) await saveCopied(openHome, { ...copied, isCorrected: true });
}
