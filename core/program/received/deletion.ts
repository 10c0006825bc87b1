/**
 * Deletes the data of ended purchases from a buyer's computer: the decrypted table, the encrypted download, and the summaries that were
 * cached for charts. The record of the purchase itself is kept.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { emptiedByCorrection } from '../../features/listings/orders/automatic-purchase.ts';
import { removeData } from '../../features/listings/purchases/lost-payments.ts';
import { findMessage } from '../../features/subscriptions/purchases/stored-messages.ts';
import { archiveOf } from '../../platform/home/archive.ts';
import type { ArchivedMessage } from '../../platform/home/archive-messages.ts';
import type { LocalHome, ReadingHome } from '../../platform/member/home/ports.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { deliveryIn } from '../../platform/rules/market/delivery-claim.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import { deleteSummaries } from '../../platform/tables/viewer/summaries.ts';
import { dropCiphertexts, loadPurchase } from '../../trade/buyer/purchases.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import { labelDocument, nothingReceived } from './labels.ts';

/** Deletes all data of an ended purchase. Safe to repeat. @throws AppError `PURCHASE_NOT_ENDED`, `PURCHASE_NOT_RECEIVED` */
export async function deleteReceived(
  openHome: ReadingHome,
  { offerId, side, workState, ...offer }: Pick<OfferView, 'offerId' | 'side' | 'workState' | 'datasetId'>,
): Promise<void> {
  const datasetId = offer.datasetId as Hex;
  if (side !== 'consumer' || (workState !== 'ended' && !hasReceived(openHome, offerId))) throw nothingReceived(say`Nothing was deleted.`);
  if (workState !== 'ended')
    throw new AppError('PURCHASE_NOT_ENDED', {
      what: 'This purchase has not ended yet.',
      consequence: 'Nothing was deleted, because you need the data until the purchase has ended.',
      remedy: 'Confirm the purchase, or wait until it has been checked. Then delete the data.',
    });

  await dropCiphertexts(openHome, [{ offerId, datasetId }]);
  await removeData(openHome, [offerId]);
  await openHome.documents.remove(labelDocument(offerId));
  await deletePeriodSummaries(openHome, offerId);
}

/** Deletes the data of a data message, and of the earlier messages that it has replaced. The period is not sent again. */
export async function deleteMessage(openHome: LocalHome, message: ArchivedMessage): Promise<void> {
  const { listingId, period, revision } = message;
  const revisions = archiveOf(openHome.home).messages.revisions(message, period);
  const offerIds = revisions.filter((each) => each.revision <= revision).map(({ offerId }) => offerId);
  await removeData(openHome, offerIds);
  for (const offerId of offerIds) await openHome.documents.remove(labelDocument(offerId));
  deleteSummaries(openHome.folders.periodSummaries('received', listingId), period, period);
}

/**
 * Deletes the chart summaries that include this delivery of a feed.
 * They span several deliveries, so they are stored outside the delivery's own folder.
 */
async function deletePeriodSummaries({ index, folders }: ReadingHome, offerId: string): Promise<void> {
  const read = () => index.read((tables) => tables.offer(BigInt(offerId))?.words ?? '');
  const delivery = deliveryIn(await whileOnline(() => index.reading(read, { orOld: true, freshMs: Infinity }), ''));
  if (delivery !== null) deleteSummaries(folders.periodSummaries('received', delivery.listing), delivery.period, delivery.period);
}

/**
 * Throws if the purchase's data was deleted.
 * This case has its own message, because the usual advice to receive the data does not work for it.
 * @throws AppError `PURCHASE_NOT_RECEIVED`
 */
export async function requireNotDeleted(openHome: LocalHome, offerId: string): Promise<void> {
  const work = await loadPurchase(openHome, offerId);
  const message = findMessage(openHome, offerId);
  const wasReceived = message !== undefined || (work?.state === 'ended' && work.received);
  if (!wasReceived || hasReceived(openHome, offerId)) return;
  throw new AppError('PURCHASE_NOT_RECEIVED', {
    what: message?.datasetId === null ? emptiedByCorrection : say`The data of this purchase is deleted from this computer.`,
    consequence: 'Nothing was copied or changed.',
    remedy: 'Use a file that you have saved, or restore a backup.',
  });
}
