/** The steps outside a trade's normal flow, which the operation `offer.step` takes. */

/** The steps, by the party that takes them. */
export const tradeSteps = { owner: ['revoke', 'claim', 'expire', 'post'], consumer: ['refund', 'acknowledge', 'notDelivered'] } as const;
export type TradeStep = (typeof tradeSteps)['owner' | 'consumer'][number];

/** Returns the party that performs a step. */
export function sideOfStep(step: TradeStep): 'owner' | 'consumer' {
  return tradeSteps.owner.some((own) => own === step) ? 'owner' : 'consumer';
}
