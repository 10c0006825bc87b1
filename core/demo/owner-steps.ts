/** The owner's steps of a trade with the policy of all features, for code that runs without a member's program. */

import { ownerPolicy } from '../program/policies/owner.ts';
import { advanceSale as advanceSaleUnder, draftSale as draftSaleUnder } from '../trade/owner/offers.ts';
import type { OwnerPolicy } from '../trade/owner/policy.ts';

function withPolicy<Home, Args extends unknown[], Result>(step: (openHome: Home, policy: OwnerPolicy, ...args: Args) => Result) {
  return (openHome: Home, ...args: Args) => step(openHome, ownerPolicy, ...args);
}

export const draftSale = withPolicy(draftSaleUnder);
export const advanceSale = withPolicy(advanceSaleUnder);
