/** Computes an offer's status for its owner: whose turn it is, the stage of the sale, and the texts for available actions. */

import { isFree } from '../../../core/base/coins.ts';
import { hasLapsed, isOver } from '../../../core/trade/operations/offer-states.ts';
import type { OfferView } from '../../../core/trade/operations/offers.ts';

/** The stages of a successful sale, in order. */
export const tradeStages = ['offered', 'sold', 'paid'] as const;
export type TradeStage = (typeof tradeStages)[number];

export interface StageView {
  readonly id: TradeStage;
  readonly state: 'done' | 'running' | 'waiting' | 'failed';
  /** The key of its UI text, which says that the stage has happened only if it is done. */
  readonly text: string;
}

type ChainState = OfferView['chainState'];
/** For each state, the index of the last completed stage in `tradeStages`, or -1 if there is none. */
const lastCompletedStage: Record<ChainState, number> = {
  none: -1,
  open: 0,
  sold: 1,
  paid: 2,
  'at-fault': 1,
  'no-verdict': 1,
  unsold: 0,
};

/**
 * Returns the state of each stage. The first unfinished stage is `failed` if the trade ended early, and `running` only while this program
 * works on it.
 */
export function stagesOf(offer: OfferView): readonly StageView[] {
  const reached = lastCompletedStage[offer.chainState];
  const hasEnded = isOver(offer) || hasLapsed(offer);
  const isWorking = offer.isInProgress && !offer.isQueued;
  const nextState = hasEnded ? 'failed' : isWorking ? 'running' : 'waiting';
  return tradeStages.map((id, index): StageView => {
    const text = `stage.${id === 'paid' && isFree(offer.price) ? 'delivered' : id}`;
    if (index <= reached) return { id, state: 'done', text };
    return { id, state: index === reached + 1 ? nextState : 'waiting', text: `${text}.${hasEnded ? 'missed' : 'awaited'}` };
  });
}

/** Returns the key of the UI text `turn.<key>`, which says whose turn it is. */
export function turnKey({ chainState, possibleSteps, sale, isInProgress, price }: OfferView): string {
  if (isInProgress) return 'in-progress';
  if (sale?.isTakenBack) return 'revoked.open';
  if (chainState === 'open' && possibleSteps.length === 0) return 'open.over';
  if ((chainState === 'sold' || chainState === 'paid') && isFree(price)) return `${chainState}-free`;
  return chainState;
}

/** Returns whether this computer has unfinished work for the offer, and the user can resume that work now. */
export function canContinue({ workState, chainState, waitsFor, isInProgress, isQueued }: OfferView): boolean {
  if (isInProgress || isQueued || workState === null || workState === 'ended') return false;
  if (isOver({ chainState })) return false;
  return waitsFor === 'me' || waitsFor === 'owner' || chainState === 'none';
}
