/**
 * Builds what the app and the command line show about a buyer's published request for data: its conditions (the requirement), its price and
 * deadline, and its number of offers. These functions work for any member's request, and also offline.
 */
import { isAppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import type { RequirementView } from '../../../../operations/requests.ts';
import { isEarlierMarket } from '../../../../sharing/authorities/split.ts';
import { isPast } from '../../../../sharing/terms.ts';
import { depositOf } from '../../../../sharing/trade/market.ts';
import { orStoredIndex } from '../../home/stored-index.ts';
import { isOwn, type Member, secondsView, whileOnline } from '../../work/member.ts';
import { type CheckedRequest, type RequestWithWords, requirePublishedRequest } from './published-requests.ts';

/** Reads a request. Returns undefined if the request is unknown, or if its description does not match its recorded hash. */
export async function loadPublishedRequest({ participant }: Member, requestId: Hex): Promise<RequestWithWords | undefined> {
  try {
    return await requirePublishedRequest(participant, requestId);
  } catch (error) {
    if (isAppError(error, 'REQUIREMENT_UNKNOWN') || isAppError(error, 'REQUIREMENT_CONTRADICTS_CHAIN')) return undefined;
    throw error;
  }
}

/** Returns the chain's time or the local time, whichever is later. */
export async function timeNow({ participant }: Member): Promise<bigint> {
  const chainTime = await whileOnline(() => participant.trade.timeSeconds(), 0n);
  return BigInt(Math.max(Number(chainTime), Math.floor(participant.clock.nowMs() / 1000)));
}

export async function publishedRequestView(
  member: Member,
  { request, requirement }: CheckedRequest,
  now: bigint,
): Promise<RequirementView> {
  const { participant } = member;
  const { requestId, buyer, price, deadline, exclusiveUntil, requirementHash, market } = request;
  const isOver = isPast(deadline, now);
  return {
    requestId,
    state: isOver ? 'closed' : 'open',
    mine: isOwn(member, buyer),
    closable: !isOver && isOwn(member, buyer),
    marketClosed: isEarlierMarket(participant.network, market),
    publisher: buyer,
    words: requirement,
    terms: {
      price: String(price),
      deposit: String(depositOf({ price })),
      deadline: secondsView(deadline),
      exclusiveUntil: secondsView(exclusiveUntil),
      checkOnDelivery: !request.everyReading,
    },
    escrow: '0',
    requirementHash: String(requirementHash),
    publishedInBlock: null,
    offers: await whileOnline(() => orStoredIndex(participant, () => offerCount(member, requestId)), 0),
    obstacle: null,
  };
}

export async function offerCount({ participant }: Member, requestId: Hex): Promise<number> {
  return (await participant.index.offers({ requestId }, { limit: 0 })).total;
}
