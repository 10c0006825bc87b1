/**
 * Ends a trade on the user's request. An owner can take an offer back (`revoke`).
 * After a timeout, the owner can close an unsold offer (`expire`) or ask for the price (`claim`), and the buyer can ask for a `refund`.
 * Scripts rely on the exit status, so a step succeeds only if the trade has ended in the way that the step asks for.
 */

import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { ReadingHome, TradingHome } from '../../../platform/member/home/ports.ts';
import { secondsMax } from '../../../platform/operations/shapes.ts';
import type { SaleState, TradeOffer } from '../../../platform/rules/market/market.ts';
import { requireSale, takeBack } from '../../../trade/owner/offers.ts';
import { nextTurn, stateSentences } from '../../../trade/rules/turn.ts';

/** `done` lists the states in which a step succeeds. `early` is the state that the offer has until it times out. */
const steps = {
  revoke: { done: ['unsold'], early: null, failure: say`The offer was not taken back.` },
  expire: { done: ['unsold'], early: 'open', failure: say`The offer did not expire.` },
  claim: { done: ['paid'], early: 'sold', failure: say`The price was not paid to you.` },
  refund: { done: ['at-fault', 'no-verdict'], early: 'sold', failure: say`Nothing was refunded.` },
} satisfies Record<string, { done: SaleState[]; early: SaleState | null; failure: Sentence }>;
type EndingStep = keyof typeof steps;

/**
 * Tries to end the trade, and returns the offer's new state. A trade that has timed out is settled, even if that gives another outcome than
 * the step asks for. `resume` advances the member's own sale or purchase.
 */
export async function endTrade(openHome: TradingHome, step: EndingStep, offerId: string, resume: () => Promise<void>): Promise<TradeOffer> {
  const readOffer = () => recordedOffer(openHome, offerId);
  if (step === 'refund') {
    const before = await readOffer();
    // Fail now if no refund is possible. Otherwise `resume` would download the data of a running sale.
    if (!nextTurn('buyer', before, await openHome.trade.timeSeconds()).actions.includes('settle')) requireDone(step, before);
    await resume();
    return readOffer();
  }

  const work = await requireSale(openHome, offerId);
  // After an offer has ended unsold, the owner may have made a new draft with the same id.
  // Skip `resume` in that case, because it would publish the draft.
  if ((await readOffer()).state !== 'unsold' || work.state === 'offered') await resume();
  // Take the offer back only once the local record shows it as sent. Otherwise the sale's workflow would send it again.
  if (step === 'revoke' && (await readOffer()).state === 'open' && (await requireSale(openHome, offerId)).state === 'offered')
    await takeBack(openHome, offerId, resume);
  return readOffer();
}

/** Throws unless the offer is in a state in which the step has succeeded. @throws AppError `OFFER_TOO_EARLY`, `OFFER_WRONG_STATE` */
export function requireDone(step: EndingStep, { state, dueAt }: Pick<TradeOffer, 'state' | 'dueAt'>): void {
  const { done, early, failure } = steps[step];
  if (done.some((each) => each === state)) return;
  if (state === early)
    throw new AppError('OFFER_TOO_EARLY', {
      what: say`The trade does not time out until ${utcMinute(dueAt)}.`,
      consequence: failure,
      remedy: 'Repeat the step after that time.',
    });
  throw new AppError('OFFER_WRONG_STATE', {
    what: stateSentences[state],
    consequence: failure,
    remedy: 'See the history and the next step with: vouchsafe activity OFFER.',
  });
}

function utcMinute(seconds: bigint): string {
  return `${new Date(Math.min(Number(seconds), secondsMax) * 1000).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

export async function endingBlock({ trade }: ReadingHome, offer: TradeOffer): Promise<number> {
  const end = (await trade.timeline(offer)).findLast(({ event }) => event === 'Ended');
  assert(end !== undefined, 'an ended offer must have an Ended event');
  return end.blockNumber;
}

async function recordedOffer({ trade }: ReadingHome, offerId: string): Promise<TradeOffer> {
  const offer = await trade.offer(BigInt(offerId));
  if (offer !== null) return offer;
  throw new AppError('OFFER_UNKNOWN', {
    what: say`There is no offer ${offerId} on the chain.`,
    consequence: 'Nothing was sent.',
    remedy: 'List the offers and use the id that is shown.',
  });
}
