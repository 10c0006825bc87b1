/** Lists a profile's paid trades of versions 1 and 2, each with the time of its payment. */

import { assert } from '../../../base/assert.ts';
import type { OfferView, PaymentView } from '../../../operations/offers.ts';
import { type Member, secondsView } from '../member.ts';
import { tradesByVersion2 } from '../trade/tools.ts';
import { offerList } from '../version-1/trades.ts';
import { offerOnChain, saleList } from './offers.ts';

/**
 * If an offer's view was built while the chain was unreachable, its `chainState` is `none`, even if the offer is paid.
 * So `paymentList` asks the chain about each such offer again.
 * If the chain is still unreachable, `paymentList` throws. An account statement therefore never omits a payment.
 */
const mayBePaid = ({ chainState }: OfferView) => chainState === 'paid' || chainState === 'none';

/** Lists the payments, newest first. @throws AppError `CHAIN_UNREACHABLE` */
export async function paymentList(member: Member): Promise<PaymentView[]> {
  const { participant, chain } = member;
  const payments: PaymentView[] = [];
  for (const offer of (tradesByVersion2(participant) ? await saleList(member) : []).filter(mayBePaid)) {
    const held = await offerOnChain(member, offer.offerId);
    if (held?.state === 'paid') payments.push({ offer, atSeconds: secondsView(held.dueAt) });
  }
  for (const offer of (await offerList(member)).filter(mayBePaid)) {
    const held = await chain.offer(offer.offerId);
    if (held?.state !== 'paid') continue;
    // The payment is the last event whose name starts with `Offer`. Events with other names can follow, because the buyer's access can be
    // revoked later.
    const paid = (await chain.timelineOfOffer(held)).findLast(({ event }) => event.startsWith('Offer'));
    assert(paid !== undefined, 'a paid offer must have events');
    payments.push({ offer, atSeconds: await participant.blockClock.secondsOf(paid.blockNumber) });
  }
  return payments.sort((left, right) => right.atSeconds - left.atSeconds);
}
