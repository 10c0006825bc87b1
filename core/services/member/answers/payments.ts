/** Lists a profile's paid trades, each with the time of its payment. */

import type { OfferView, PaymentView } from '../../../operations/offers.ts';
import { type Member, secondsView } from '../member.ts';
import { offerOnChain, saleList } from './offers.ts';

/**
 * If an offer's view was built while the chain was unreachable, its `chainState` is `none`, even if the offer is paid.
 * So `paymentList` asks the chain about each such offer again.
 * If the chain is still unreachable, `paymentList` throws. An account statement therefore never omits a payment.
 */
const mayBePaid = ({ chainState }: OfferView) => chainState === 'paid' || chainState === 'none';

/** Lists the payments, newest first. @throws AppError `CHAIN_UNREACHABLE` */
export async function paymentList(member: Member): Promise<PaymentView[]> {
  const payments: PaymentView[] = [];
  for (const offer of (await saleList(member)).filter(mayBePaid)) {
    const held = await offerOnChain(member, offer.offerId);
    if (held?.state === 'paid') payments.push({ offer, atSeconds: secondsView(held.dueAt) });
  }
  return payments.sort((left, right) => right.atSeconds - left.atSeconds);
}
