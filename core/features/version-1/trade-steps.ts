/**
 * The steps outside the normal flow of a trade in the legacy protocol (version 1). These steps ensure that no offer can get stuck
 * (docs/spec/version-1.md, "The market"). Examples are revoking an offer, collecting money after a timeout, reporting a missing delivery,
 * and posting the re-encrypted key (the *delivery*) on the chain.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import type { FinalTransaction, MethodCall } from '../../platform/rules/chain/chain.ts';
import type { ChainGrant } from '../../platform/rules/chain/chain-reader.ts';
import { sideOfStep, type TradeStep } from '../../trade/operations/trade-steps.ts';
import { isPast } from '../../trade/rules/deadline.ts';
import type { FirstHome } from './home.ts';
import type { MarketOffer, PostedDelivery } from './market.ts';
import { deliveryToPost } from './offer-workflow.ts';
import { offeredDataset, offerNamed } from './offers.ts';

/** Performs the step and waits until it is final. The contract refuses a step in the wrong state or from the wrong party. */
export async function performTradeStep(home: FirstHome, step: TradeStep, offerId: string): Promise<FinalTransaction> {
  const { market, outbox } = home;
  const offer = await market.marketOffer(BigInt(offerId));
  if (offer === null)
    throw new AppError('OFFER_UNKNOWN', {
      what: say`There is no offer ${offerId} on the chain.`,
      consequence: 'Nothing was sent.',
      remedy: 'List the offers and use the id that is shown.',
    });
  const account = home.keysOf(pseudonymIndexFor(home, offer, step)).account;
  const called: MethodCall<'sharingMarket'> =
    step === 'post' ? { method: step, arguments: [offerId, await ownDelivery(home, offerId)] } : { method: step, arguments: [offerId] };
  const value = step === 'notDelivered' ? ((await market.requirement(offer.requestId))?.terms.bond ?? 0n) : 0n;
  try {
    const name = `${step.toLowerCase()}-${offerId}`;
    const call = { contract: 'sharingMarket', ...called, value } as const;
    // `post` is the only step that can be repeated. The owner repeats it to correct an earlier delivery.
    return await (step === 'post' ? outbox.performAgain(name, account, call) : outbox.perform(name, account, call));
  } catch (error) {
    throw readableError(error, step, offer);
  }
}

const stateLabels: Readonly<Record<MarketOffer['state'], Sentence>> = {
  none: say`none`,
  proving: say`proving`,
  verified: say`verified`,
  accepted: say`accepted`,
  granted: say`granted`,
  delivered: say`delivered`,
  disputed: say`disputed`,
  paid: say`paid`,
  refunded: say`refunded`,
  expired: say`expired`,
  revoked: say`revoked`,
};

/** Converts the contract's errors `WrongState` and `TooEarly` to messages for the user. */
function readableError(error: unknown, step: TradeStep, offer: MarketOffer): unknown {
  if (!isAppError(error, 'CHAIN_TRANSACTION_REJECTED')) return error;
  const reason = String(error.data.reason);
  const early = reason.startsWith('TooEarly');
  if (!early && !reason.startsWith('WrongState')) return error;
  const due = new Date(Number(offer.dueAt) * 1000);
  return new AppError(
    early ? 'OFFER_TOO_EARLY' : 'OFFER_WRONG_STATE',
    {
      what: early
        ? say`It is too early for this step. The other side still has time until ${due}.`
        : say`The offer is ${stateLabels[offer.state]}, so "${step}" is not possible.`,
      consequence: 'Nothing was sent. The offer and your money are unchanged.',
      remedy: early ? 'Repeat the step after that time.' : 'See the history and the next step with: vouchsafe activity OFFER.',
    },
    { data: { step, state: offer.state, reason }, cause: error },
  );
}

/** Returns the account that published the requirement. Throws if that account does not belong to this home. */
async function publisherOf(home: FirstHome, requestId: Hex): Promise<ChainAccount> {
  const requirement = await home.market.requirement(requestId);
  const pseudonym = home.pseudonyms.find(({ address }) => address === requirement?.publisher);
  if (pseudonym === undefined) throw notYours(say`requirement`);
  return home.keysOf(pseudonym.index).account;
}

/** Takes back the money that the buyer paid in for a requirement and did not spend. The requirement's deadline must have passed. */
export async function reclaimEscrow(home: FirstHome, requestId: Hex): Promise<FinalTransaction> {
  const account = await publisherOf(home, requestId);
  return home.outbox.perform(`reclaim-${requestId.slice(2)}`, account, {
    contract: 'sharingMarket',
    method: 'reclaim',
    arguments: [requestId],
  });
}

/** Returns the steps that the contract allows `side` to take (docs/spec/version-1.md, "The market"). `now` is in Unix seconds. */
export function possibleSteps(
  side: 'owner' | 'consumer',
  offer: Pick<MarketOffer, 'state' | 'dueAt' | 'consumerBond'>,
  grant: Pick<ChainGrant, 'revoked'> | null,
  now: bigint,
): TradeStep[] {
  const { state } = offer;
  const over = isPast(offer.dueAt, now);
  const granted = state === 'granted';
  if (side === 'consumer') {
    if (state === 'accepted' || granted) {
      if (over) return ['refund'];
      if (granted) return offer.consumerBond === 0n ? ['acknowledge', 'notDelivered'] : ['acknowledge'];
    }
    return [];
  }
  const steps: TradeStep[] = [];
  if ((granted && !over) || state === 'delivered') steps.push('post');
  if (state === 'delivered' && over) steps.push('claim');
  if ((state === 'proving' || state === 'verified') && over) steps.push('expire');
  const revocable = ['proving', 'verified', 'accepted', 'granted'].includes(state);
  if (revocable || ((state === 'delivered' || state === 'paid') && grant?.revoked === false)) steps.push('revoke');
  return steps;
}

/** Returns the index of the home's pseudonym that may take this step. */
function pseudonymIndexFor({ pseudonyms }: FirstHome, offer: MarketOffer, step: TradeStep): number {
  const own = pseudonyms.find(({ address }) => address === offer[sideOfStep(step)]);
  if (own === undefined) throw notYours(say`offer`);
  return own.index;
}

function notYours(kind: Sentence): AppError {
  return new AppError('OFFER_NOT_YOURS', {
    what: say`None of this home's accounts (pseudonyms) is a party to this ${kind}.`,
    consequence: 'Nothing was sent.',
    remedy: 'Use the home that made the offer or published the request.',
  });
}

/** Builds the delivery for an offer that this home has granted. */
async function ownDelivery(home: FirstHome, offerId: string): Promise<PostedDelivery> {
  const { engine, parameters, random } = home;
  const work = await offerNamed(home, offerId);
  if (work.state === 'granted' || work.state === 'grant-recorded')
    return deliveryToPost(engine, parameters, await offeredDataset(home, work), work, random);
  throw new AppError('OFFER_NOT_GRANTED', {
    what: 'The delivery cannot be posted on the chain, because you have not yet granted the buyer access to the data, or because the offer has ended.',
    consequence: 'Nothing was sent.',
    remedy: 'Continue the offer first.',
  });
}
