/** Chooses the buyer's policy (core/trade/buyer/policy.ts). This file lists every check that a feature adds to a purchase. */

import { sealedPurchase } from '../../features/listings/purchases/sealed-purchase.ts';
import { FALSE_DELIVERY } from '../../features/listings/rules/delivery.ts';
import { agreedSize, requireSize, sealedListingOf } from '../../features/subscriptions/purchases/agreed.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { deliveredPeriod, deliveryIn } from '../../platform/rules/market/delivery-claim.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import type { BuyerPolicy, ChooseBuyerPolicy, Purchase } from '../../trade/buyer/policy.ts';
import { advanceBoughtWork, type BuyingDecision } from '../../trade/buyer/purchases.ts';
import type { BoughtWork } from '../../trade/rules/purchase-workflow.ts';

export async function chooseBuyerPolicy(openHome: LocalHome, purchase: Purchase, options: TransferOptions = {}): Promise<BuyerPolicy> {
  const { work, requestDescription, offerDescription, isChosen } = purchase;
  const sealedListing = await sealedListingOf(openHome, work.requestId, requestDescription);
  const seal = sealedListing === null ? null : sealedPurchase(openHome, purchase, sealedListing, options);
  // An offer that the user has chosen to buy needs no bound.
  const bound = isChosen ? undefined : await agreedSize(openHome, work.requestId, requestDescription, offerDescription);
  return {
    bound,
    requireAgreedSize: (fileBytes) => requireSize(bound, fileBytes, offerDescription),
    requirePayable: async () => seal?.requirePayable(),
    async open(soldDescription, owner) {
      const opening = seal === null ? { key: {}, expected: {} } : await seal.open(soldDescription, owner);
      if ('reason' in opening) return opening;
      const delivery = deliveredPeriod.safeParse(deliveryIn(soldDescription)).data;
      return { key: opening.key, expected: opening.expected, origin: delivery ? { delivery } : {} };
    },
    async checkAfterDelivery(soldDescription, origin) {
      const reason = seal === null ? null : await seal.checkAfterDelivery(soldDescription, origin);
      return reason ?? ((await isAsDelivered(openHome, work.offerId, soldDescription, options)) ? null : FALSE_DELIVERY);
    },
  };
}

/** Whether received data has the period and the columns that its offer names. An offer without such a claim passes. */
async function isAsDelivered(openHome: LocalHome, offerId: string, description: string, options: TransferOptions): Promise<boolean> {
  const delivery = deliveryIn(description);
  return delivery === null || (await openHome.tables).matchesDelivery(offerId, delivery, options);
}

/** Runs {@link advanceBoughtWork} with the checks of all features. */
export function advanceBuying(openHome: TradingHome, offerId: bigint, decided: BuyingDecision, watch: Watch = {}): Promise<BoughtWork> {
  const choosePolicy: ChooseBuyerPolicy = (home, purchase) => chooseBuyerPolicy(home, purchase, transferOf(openHome, watch));
  return advanceBoughtWork(openHome, choosePolicy, offerId, decided, watch);
}
