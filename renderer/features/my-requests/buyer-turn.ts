/** Computes an offer's status for its buyer: whether the offer is proved, who acts next, and which actions are available. */

import { awaitsData } from '../../../core/trade/operations/offer-states.ts';
import type { OfferView, StatedView } from '../../../core/trade/operations/offers.ts';
import { nextTurn } from '../../../core/trade/rules/turn.ts';

/** An offer with what its owner states, where that is known. */
export type ComparedOffer = OfferView & {
  readonly stated?: StatedView | undefined;
  readonly sales?: { readonly paid: number; readonly atFault: number };
};

/** Everything that a buyer can do with an offer. */
export type BuyerAction = 'buy' | 'receive' | 'confirm';

/** Selects the UI text `turn.<key>`, which describes the status of the trade. */
export type TurnKey =
  | 'queued'
  | 'open'
  | 'openLate'
  | 'not-promised'
  | 'not-proved'
  | 'sold'
  | 'refused'
  | 'refusedSealed'
  | 'soldLate'
  | 'at-fault'
  | 'no-verdict'
  | 'unsold'
  | 'unknown'
  | 'proving'
  | 'received'
  | 'paid'
  | 'paidReceived'
  | 'revoked';

export interface BuyerTurn {
  readonly turn: TurnKey;
  /** True if it is the buyer's turn. */
  readonly mine: boolean;
  readonly next: BuyerAction | null;
}

/** Returns whether the offered data has been proved to meet the request. */
export function isProved({ chainState }: Pick<OfferView, 'chainState'>): boolean {
  return chainState !== 'none';
}

/** Returns the offer's status and the buyer's actions at the given Unix time. */
export function buyerTurn(offer: OfferView, nowSeconds: number): BuyerTurn {
  const { chainState, workState } = offer;
  if (offer.isQueued || (offer.isOnFirstMarket && offer.outcome === null)) return waiting('queued');
  switch (chainState) {
    case 'none':
      // If `workState` is set, a purchase has begun, so the offer must exist on the chain.
      // In that case, the state `none` means that the chain is unreachable.
      return waiting(workState === null ? 'proving' : 'unknown');
    case 'open':
    case 'sold':
      return saleTurn(offer, chainState, nowSeconds);
    case 'paid':
      return awaitsData(offer) ? myTurn('paid', 'receive') : over('paidReceived');
    case 'at-fault':
    case 'no-verdict':
    case 'unsold':
      return over(offer.sale?.isTakenBack ? 'revoked' : chainState);
  }
}

/**
 * Returns the buyer's status for an open or sold offer.
 * `nextTurn` says which actions the market allows. `workState` says how far the purchase has progressed on this computer.
 */
function saleTurn({ workState, dueAt, received, sealed, lacksTests }: OfferView, state: 'open' | 'sold', nowSeconds: number): BuyerTurn {
  const now = Math.floor(nowSeconds);
  const { actions } = nextTurn('buyer', { state, dueAt: BigInt(dueAt ?? now) }, BigInt(now));
  if (actions.includes('settle')) return waiting(state === 'open' ? 'openLate' : 'soldLate');
  if (lacksTests !== undefined) return waiting(lacksTests);
  // Once the buyer has decided to buy, the purchase continues automatically.
  if (actions.includes('buy')) return workState === null || workState === 'fetched' ? myTurn('open', 'buy') : waiting('sold');
  if (workState === 'refused') return waiting(sealed ? 'refusedSealed' : 'refused');
  return received ? myTurn('received', 'confirm') : myTurn('sold', 'receive');
}

/**
 * Each offer has a column on the screen, but only one column gets the primary button. Returns the offer of that column.
 * If several offers can be bought, none of them leads, because their price is equal, and only the buyer can say which data is better.
 */
export function leadingOffer(offers: readonly ComparedOffer[], soughtId: string | null, nowSeconds: number): ComparedOffer | undefined {
  const canBuy = (offer: ComparedOffer) => buyerTurn(offer, nowSeconds).next === 'buy';
  const hasChoice = offers.filter(canBuy).length > 1;
  const due = offers.filter((offer) => buyerTurn(offer, nowSeconds).mine && !(hasChoice && canBuy(offer)));
  return (
    due.find(({ offerId }) => offerId === soughtId) ??
    due.find(({ chainState }) => chainState !== 'open') ??
    offers.find(({ received }) => received) ??
    due[0]
  );
}

function waiting(turn: TurnKey): BuyerTurn {
  return { turn, mine: false, next: null };
}

function over(turn: TurnKey): BuyerTurn {
  return { turn, mine: false, next: null };
}

function myTurn(turn: TurnKey, next: BuyerAction): BuyerTurn {
  return { turn, mine: true, next };
}

/** For each action, the values of `workState` which show that the action has completed. */
const workStatesWhenDone: Readonly<Record<BuyerAction, readonly (string | null)[]>> = {
  buy: ['bought', 'opened', 'received', 'ended'],
  receive: ['received', 'ended'],
  confirm: ['ended'],
};

/**
 * Returns whether an action has completed. A successful call to the backend does not prove this.
 * The call also succeeds if the action is still waiting for the network or for another party.
 */
export function isDone(action: BuyerAction, { workState }: Pick<OfferView, 'workState'>): boolean {
  return workStatesWhenDone[action].includes(workState);
}

/** Returns whether the user must confirm an action in a dialog. This applies if the action moves money, locks money or cannot be undone. */
export function needsConfirmation(action: BuyerAction): boolean {
  return action !== 'receive';
}
