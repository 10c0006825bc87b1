/**
 * What an offer means to the one who asked for the data: whether it meets the requirement, whose turn it is, and which
 * actions there are now. The screen shows this and decides nothing itself.
 */

import { isPast } from '../../../core/sharing/terms.ts';
import { turnOf } from '../../../core/sharing/trade/turn.ts';
import type { OfferView } from '../../../electron/views.ts';

/** Everything that a buyer can do with an offer. */
export type BuyerAction = 'buy' | 'fetch' | 'accept' | 'receive' | 'confirm' | 'refund' | 'notDelivered' | 'acknowledge';

/** Key of a text (`turn.<key>`) that says where the trade stands. */
export type TurnKey =
  | 'open'
  | 'openLate'
  | 'sold'
  | 'refused'
  | 'soldLate'
  | 'at-fault'
  | 'no-verdict'
  | 'unsold'
  | 'unknown'
  | 'proving'
  | 'verified'
  | 'fetching'
  | 'checked'
  | 'accepted'
  | 'acceptedLate'
  | 'granted'
  | 'grantedLate'
  | 'opening'
  | 'received'
  | 'delivered'
  | 'disputed'
  | 'paid'
  | 'paidReceived'
  | 'refunded'
  | 'expired'
  | 'revoked';

export interface BuyerTurn {
  readonly turn: TurnKey;
  /** Whether something waits for this user now. */
  readonly mine: boolean;
  /** The one next action, and further ones that are possible. */
  readonly next: BuyerAction | null;
  readonly others: readonly BuyerAction[];
}

/** Whether the proofs show that the data meets the request. */
export function isProved({ chainState }: Pick<OfferView, 'chainState'>): boolean {
  return !['none', 'proving', 'expired', 'revoked'].includes(chainState);
}

/** Where an offer stands for its buyer at a time in Unix seconds. */
export function buyerTurn(offer: OfferView, nowSeconds: number): BuyerTurn {
  const { chainState, workState, dueAt, possibleSteps } = offer;
  const can = (step: 'refund' | 'notDelivered' | 'acknowledge'): BuyerAction[] => (possibleSteps.includes(step) ? [step] : []);
  const late = dueAt !== null && isPast(dueAt, nowSeconds);
  switch (chainState) {
    case 'none':
      // A purchase that has begun is on the chain: it only cannot be asked now.
      return waiting(workState === null ? 'proving' : 'unknown');
    case 'proving':
      return waiting('proving');
    case 'open':
    case 'sold':
      return saleTurn(offer, chainState, nowSeconds);
    case 'verified':
      if (late) return waiting('expired');
      if (workState === 'keyed') return mine('checked', 'accept', []);
      return mine(workState === 'fetched' ? 'fetching' : 'verified', 'fetch', ['accept']);
    case 'accepted':
      return possibleSteps.includes('refund') ? mine('acceptedLate', 'refund', []) : waiting('accepted');
    case 'granted':
      if (offer.received) return mine('received', 'confirm', can('refund'));
      if (possibleSteps.includes('refund')) return mine('grantedLate', 'receive', ['refund']);
      return mine(workState === 'opened' ? 'opening' : 'granted', 'receive', [...can('notDelivered'), ...can('acknowledge')]);
    case 'delivered':
      if (offer.received) return mine('received', 'confirm', []);
      return mine('delivered', 'receive', []);
    case 'disputed':
      return waiting('disputed');
    case 'paid':
      return offer.received ? over('paidReceived') : { turn: 'paid', mine: true, next: 'receive', others: [] };
    case 'refunded':
    case 'expired':
    case 'revoked':
    case 'at-fault':
    case 'no-verdict':
    case 'unsold':
      return over(chainState);
  }
}

/** Core says what can be done. This adds how far the purchase has come on this computer. */
function saleTurn({ workState, dueAt, received }: OfferView, state: 'open' | 'sold', nowSeconds: number): BuyerTurn {
  const now = Math.floor(nowSeconds);
  const { actions } = turnOf('buyer', { state, dueAt: BigInt(dueAt ?? now) }, BigInt(now));
  if (actions.includes('settle')) return waiting(state === 'open' ? 'openLate' : 'soldLate');
  // A purchase that was decided on goes on by itself.
  if (actions.includes('buy')) return workState === null || workState === 'fetched' ? mine('open', 'buy', []) : waiting('sold');
  if (workState === 'refused') return waiting('refused');
  return received ? mine('received', 'confirm', []) : mine('sold', 'receive', []);
}

/** The offer that gets the primary button. All offers cost the same and prove the same, so among open ones the oldest leads. */
export function leadingOffer(offers: readonly OfferView[], soughtId: string | null, nowSeconds: number): OfferView | undefined {
  const due = offers.filter((offer) => buyerTurn(offer, nowSeconds).mine);
  return (
    due.find(({ offerId }) => offerId === soughtId) ??
    due.find(({ chainState }) => chainState !== 'open') ??
    offers.find(({ received }) => received) ??
    due[0]
  );
}

function waiting(turn: TurnKey): BuyerTurn {
  return { turn, mine: false, next: null, others: [] };
}

function over(turn: TurnKey): BuyerTurn {
  return { turn, mine: false, next: null, others: [] };
}

function mine(turn: TurnKey, next: BuyerAction, others: readonly BuyerAction[]): BuyerTurn {
  return { turn, mine: true, next, others };
}

const reachedBy: Readonly<Record<'buy' | 'fetch' | 'accept' | 'receive' | 'confirm', readonly (string | null)[]>> = {
  buy: ['bought', 'opened', 'received', 'ended'],
  fetch: ['keyed', 'accepted', 'opened', 'received', 'ended'],
  accept: ['accepted', 'opened', 'received', 'ended'],
  receive: ['received', 'ended'],
  confirm: ['ended'],
};

/** Whether an action of the straight path has come to its end. One that waits, for the network or for somebody, ends without an error too. */
export function isDone(action: keyof typeof reachedBy, { workState }: Pick<OfferView, 'workState'>): boolean {
  return reachedBy[action].includes(workState);
}

/** Actions that move or lock money, or cannot be taken back: they are asked about first. */
export function isAskedFirst(action: BuyerAction): boolean {
  return action !== 'fetch' && action !== 'receive';
}
