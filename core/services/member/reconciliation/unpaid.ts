/** Follows the lost payments: the chain says which of them have been made again. */

import type { UnpaidView } from '../../../operations/reconciliation.ts';
import type { IndexedOffer } from '../../../sharing/chain-index.ts';
import { deliveryIn } from '../../../sharing/listings/delivery.ts';
import { whileOnline } from '../../../sharing/while-online.ts';
import type { ReadingHome } from '../home/ports.ts';
import { remembered, revisionsOf } from '../remembered.ts';
import { boughtNamed } from '../trade/buying.ts';
import { type LostPayment, lostPaymentDocument, lostPayments } from '../trade/lost-payments.ts';
import { deleteReceived } from '../trade/received-deletion.ts';

const lastRepayments = remembered<(IndexedOffer | undefined)[]>();

/** Windows ask often, and the search reads all paid offers. */
async function repayments(participant: ReadingHome, lost: readonly LostPayment[]): Promise<(IndexedOffer | undefined)[]> {
  if (lost.length === 0) return [];
  await participant.trade.blockSeconds();
  return lastRepayments(participant, [lost, revisionsOf(participant).own], () => findRepayments(participant, lost));
}

/** Returns the paid offer that makes up for each lost payment. An owner that was restored too sells the period as another dataset. */
async function findRepayments({ index, pseudonyms }: ReadingHome, lost: readonly LostPayment[]): Promise<(IndexedOffer | undefined)[]> {
  const paid = new Map<string, IndexedOffer>();
  const keyOf = (owner: string | null, delivery: LostPayment['delivery']) => `${owner} ${delivery?.listing} ${delivery?.period}`;
  for (const offer of (await index.offers({ buyers: pseudonyms.map(({ address }) => address), states: ['paid'] })).items.reverse()) {
    const delivery = deliveryIn(offer.words);
    paid.set(offer.datasetId, offer);
    if (delivery !== null) paid.set(keyOf(offer.owner, delivery), offer);
  }
  return lost.map(({ datasetId, owner, delivery }) => paid.get(delivery === null ? datasetId : keyOf(owner, delivery)));
}

/** Oldest period first. Offline, this is what the home last knew. */
export async function unpaidViews(participant: ReadingHome): Promise<UnpaidView[]> {
  const lost = await lostPayments(participant);
  const repaid = await whileOnline(() => participant.index.reading(() => repayments(participant, lost), { orOld: true }), []);
  const views = new Map<string, UnpaidView>();
  // After two restores, one dataset can have two lost payments.
  for (const { offerId, datasetId, listingId, title, owner, price, delivery } of lost.filter((_, place) => repaid[place] === undefined))
    views.set(datasetId, {
      offerId,
      datasetId,
      listingId,
      title,
      owner,
      price,
      startMs: delivery?.from ?? null,
      endMs: delivery?.to ?? null,
    });
  return [...views.values()].sort((left, right) => (left.startMs ?? 0) - (right.startMs ?? 0));
}

/** Forgets the payments that were made again. A deleted period has arrived with its payment, and is deleted again. Returns how many are left. */
export async function clearRepaid(participant: ReadingHome): Promise<number> {
  const lost = await lostPayments(participant);
  const repaid = await repayments(participant, lost);
  for (const [place, payment] of lost.entries()) {
    const offer = repaid[place];
    const work = offer && (await boughtNamed(participant, String(offer.offerId)));
    if (work?.state !== 'ended') continue;
    if (payment.isDeleted && payment.delivery !== null)
      await deleteReceived(participant, { offerId: work.offerId, datasetId: work.datasetId, side: 'consumer', workState: work.state });
    await participant.documents.remove(lostPaymentDocument(payment.offerId));
  }
  return (await lostPayments(participant)).length;
}
