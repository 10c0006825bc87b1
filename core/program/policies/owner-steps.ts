/** The owner's steps of a trade with the policy of all features, for the program's handlers and jobs, the demo and the tests. */
import { beginDeletion as beginDeletionUnder } from '../../trade/owner/deletion/delete-dataset.ts';
import { advanceSale as advanceSaleUnder, draftSale as draftSaleUnder } from '../../trade/owner/offers.ts';
import type { OwnerPolicy } from '../../trade/owner/policy.ts';
import { ownerPolicy } from './owner.ts';

function withPolicy<Home, Args extends unknown[], Result>(step: (openHome: Home, policy: OwnerPolicy, ...args: Args) => Result) {
  return (openHome: Home, ...args: Args) => step(openHome, ownerPolicy, ...args);
}

export const draftSale = withPolicy(draftSaleUnder);
export const advanceSale = withPolicy(advanceSaleUnder);
export const beginDeletion = withPolicy(beginDeletionUnder);
