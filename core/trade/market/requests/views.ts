/**
 * Builds what the app and the command line show about a buyer's published request for data: its conditions (the requirement), its price and
 * deadline, and its number of offers. These functions work for any member's request, and also offline.
 */

import type { Hex } from '../../../base/bytes.ts';
import { isPast } from '../../../base/durations.ts';
import { orStoredIndex } from '../../../platform/member/home/stored-index.ts';
import { isOwn, type MemberContext, secondsView, whileOnline } from '../../../platform/member/work/member-context.ts';
import { isEarlierMarket } from '../../../platform/rules/authorities/split.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import type { RequirementView } from '../../operations/requests.ts';
import type { CheckedRequest } from './published-requests.ts';

export async function publishedRequestView(
  member: MemberContext,
  { request, requirement }: CheckedRequest,
  now: bigint,
): Promise<RequirementView> {
  const { openHome } = member;
  const { requestId, buyer, price, deadline, exclusiveUntil, requirementHash, market } = request;
  const isOver = isPast(deadline, now);
  return {
    requestId,
    state: isOver ? 'closed' : 'open',
    mine: isOwn(member, buyer),
    closable: !isOver && isOwn(member, buyer),
    marketClosed: isEarlierMarket(openHome.network, market),
    publisher: buyer,
    words: requirement,
    terms: {
      price: String(price),
      deposit: String(depositOf({ price })),
      deadline: secondsView(deadline),
      exclusiveUntil: secondsView(exclusiveUntil),
      checkOnDelivery: !request.everyReading,
    },
    requirementHash: String(requirementHash),
    publishedInBlock: null,
    offers: await whileOnline(() => orStoredIndex(openHome, () => offerCount(member, requestId)), 0),
    obstacle: null,
  };
}

export async function offerCount({ openHome }: MemberContext, requestId: Hex): Promise<number> {
  return (await openHome.index.offers({ requestId }, { limit: 0 })).total;
}
