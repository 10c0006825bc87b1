/**
 * Implements `offer revoke|expire|claim` and `purchase refund` for networks that use version 2 of the market.
 * Scripts rely on the exit status, so a command succeeds only if the offer ended in the way that the command asks for.
 * For example, `claim` fails unless the owner was paid.
 */
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { advanceBuying } from '../services/member/trade/buying.ts';
import { advanceSale, saleNamed, takeBack } from '../services/member/trade/selling.ts';
import type { SaleState, TradeOffer } from '../sharing/trade/market.ts';
import { turnOf } from '../sharing/trade/turn.ts';
import { offerIdArgument } from './arguments.ts';
import { offerView, purchaseView } from './json-views.ts';
import { addResult, formatSeconds, print } from './output.ts';
import { stateSentences } from './trade-words.ts';

type Step = 'revoke' | 'expire' | 'claim' | 'refund';

/**
 * For each command, `done` lists the offer states in which the command succeeds.
 * `early` is the state that the offer has until it times out. If the offer is in that state, the command tells the user to retry later.
 */
const steps: Record<Step, { readonly done: readonly SaleState[]; readonly early?: SaleState; readonly failure: string }> = {
  revoke: { done: ['unsold'], failure: 'The offer was not taken back.' },
  expire: { done: ['unsold'], early: 'open', failure: 'The offer did not expire.' },
  claim: { done: ['paid'], early: 'sold', failure: 'The price was not paid to you.' },
  refund: { done: ['at-fault', 'no-verdict'], early: 'sold', failure: 'Nothing was refunded.' },
};

/**
 * Runs `offer revoke`, `expire` or `claim`. If the offer has timed out, this function first ends the offer on the chain.
 * It does so even if the resulting state makes the command fail.
 */
export async function endSale(participant: Participant, step: Exclude<Step, 'refund'>, text: string): Promise<void> {
  const offerId = offerIdArgument(text);
  const work = await saleNamed(participant, String(offerId));
  const before = await recordedOffer(participant, offerId);
  // After an offer has ended unsold, the owner may have made a new draft with the same id.
  // Do not call `advanceSale` for such a draft, because the call would publish the draft.
  if (before.state !== 'unsold' || work.state === 'offered') await advanceSale(participant, work.offerId);
  if (step === 'revoke' && (await recordedOffer(participant, offerId)).state === 'open') await takeBack(participant, work.offerId);
  const offer = await recordedOffer(participant, offerId);
  addResult(offerView(offerId, offer));
  await printEnd(participant, step, offer);
  if (step === 'revoke') addResult({ revoked: true });
}

/** Takes the price back after a sale has timed out. */
export async function refund(participant: Participant, text: string): Promise<void> {
  const offerId = offerIdArgument(text);
  const before = await recordedOffer(participant, offerId);
  // Fail now if no refund is possible. Otherwise, if the sale is still in progress, `advanceBuying` would download the data.
  if (!turnOf('buyer', before, await participant.trade.timeSeconds()).actions.includes('settle')) requireDone('refund', before);
  addResult(purchaseView(await advanceBuying(participant, offerId, { buy: false, confirm: false })));
  await printEnd(participant, 'refund', await recordedOffer(participant, offerId));
}

/** @throws AppError `OFFER_TOO_EARLY`, `OFFER_WRONG_STATE` */
export function requireDone(step: Step, { state, dueAt }: Pick<TradeOffer, 'state' | 'dueAt'>): void {
  const { done, early, failure } = steps[step];
  if (done.includes(state)) return;
  if (state === early)
    throw new AppError('OFFER_TOO_EARLY', {
      what: `The trade does not time out until ${formatSeconds(dueAt)}.`,
      consequence: failure,
      remedy: 'Repeat the step after that time.',
    });
  throw new AppError('OFFER_WRONG_STATE', {
    what: stateSentences[state],
    consequence: failure,
    remedy: 'See the history and the next step with: vouchsafe activity OFFER.',
  });
}

async function printEnd({ trade }: Participant, step: Step, offer: TradeOffer): Promise<void> {
  requireDone(step, offer);
  const end = (await trade.timeline(offer)).findLast(({ event }) => event === 'Ended');
  assert(end !== undefined, 'an ended offer must have an Ended event');
  addResult({ block: end.blockNumber });
  print(`${step}: final in block ${end.blockNumber}`);
}

async function recordedOffer({ trade }: Participant, offerId: bigint): Promise<TradeOffer> {
  const offer = await trade.offer(offerId);
  if (offer !== null) return offer;
  throw new AppError('OFFER_UNKNOWN', {
    what: `There is no offer ${offerId} on the chain.`,
    consequence: 'Nothing was sent.',
    remedy: 'List the offers and use the id that is shown.',
  });
}
