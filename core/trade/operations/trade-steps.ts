/**
 * Lists the exceptional steps that a user can take in a trade, such as revoking an offer or claiming a refund.
 * The app and the command line pass one of them to the call `offer.step`.
 */

/** The steps, grouped by the side that takes them. `consumer` is the buyer. */
export const tradeSteps = { owner: ['revoke', 'claim', 'expire'], consumer: ['refund'] } as const;
export type TradeStep = (typeof tradeSteps)['owner' | 'consumer'][number];

/** Returns the party that performs a step. */
export function sideOfStep(step: TradeStep): 'owner' | 'consumer' {
  return tradeSteps.owner.some((own) => own === step) ? 'owner' : 'consumer';
}
