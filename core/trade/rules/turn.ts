/**
 * Determines who acts next in a trade, which actions are possible, and the deadline.
 * The command line, the services and the app's window all use these rules.
 */

import { isPast } from '../../base/durations.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { MarketOutcome, SaleState } from '../../platform/rules/market/market.ts';

export type TradeSide = 'owner' | 'buyer';
export type TradeAction = 'buy' | 'take-back' | 'receive' | 'settle';

/** The next step of an offer, from one side's point of view. */
export interface Turn {
  readonly waitsFor: TradeSide | 'judge' | 'nobody';
  readonly actions: readonly TradeAction[];
  /** The last second to act. Null once the deadline has passed or the offer has ended. */
  readonly until: bigint | null;
  /** The outcome if nobody acts, not even the judges, who pay the owner of a sale without a complaint. Null once the offer has ended. */
  readonly silence: MarketOutcome | null;
}

const over: Turn = { waitsFor: 'nobody', actions: [], until: null, silence: null };

/** Returns the next step of an offer. `now` is in Unix seconds. */
export function nextTurn(side: TradeSide, { state, dueAt }: { readonly state: SaleState; readonly dueAt: bigint }, now: bigint): Turn {
  if (state !== 'open' && state !== 'sold') return over;
  const silence = state === 'open' ? 'unsold' : 'no-verdict';
  if (isPast(dueAt, now)) return { waitsFor: side, actions: ['settle'], until: null, silence };
  const actions: readonly TradeAction[] = state === 'open' ? [side === 'buyer' ? 'buy' : 'take-back'] : side === 'buyer' ? ['receive'] : [];
  return { waitsFor: 'buyer', actions, until: dueAt, silence };
}

export const stateSentences: Readonly<Record<SaleState, Sentence>> = {
  none: say`The offer is not recorded yet.`,
  open: say`The offer has not been bought.`,
  sold: say`The offer has been bought.`,
  paid: say`The owner has received the price.`,
  'at-fault': say`The data did not match what the owner recorded, so the buyer got the price and the deposit.`,
  'no-verdict': say`Nobody confirmed or decided the sale in time. The buyer got the price back, and the owner got the deposit back.`,
  unsold: say`The offer was taken back or not bought in time. The owner got the deposit back.`,
};
