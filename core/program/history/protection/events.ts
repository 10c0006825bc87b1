/** Reads the contract event of each step of a trade from the local chain index. */

import type { Hex } from '../../../base/bytes.ts';
import type { StoredEvent } from '../../../platform/chain/index/final-events.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { OfferView } from '../../../trade/operations/offers.ts';

type EventName = StoredEvent['event'];
export type TradeEvents = ReturnType<typeof eventsOfSteps>;

/** @throws AppError `CHAIN_UNREACHABLE` */
export function readTimeline({ openHome: { index } }: MemberContext, offer: OfferView): Promise<readonly StoredEvent[]> {
  const ids = { offerId: BigInt(offer.offerId), requestId: offer.requestId as Hex, datasetId: offer.datasetId as Hex };
  return index.read((tables) => tables.timeline('tradeMarket', ids));
}

/** Picks the event of each step. An unsold offer can be made again under the same id, so only its last round counts. */
export function eventsOfSteps(timeline: readonly StoredEvent[]) {
  const start = timeline.findLastIndex(({ event }) => event === 'Offered');
  const round = start < 0 ? [] : timeline.slice(start);
  const earlier = start < 0 ? timeline : timeline.slice(0, start);
  return {
    published: lastOf(earlier, 'Published'),
    // A network can split its key service among several companies, and a dataset from before that change can then be recorded a second
    // time. Take the first record.
    recorded: lastOf(earlier.toReversed(), 'DataRecorded'),
    verified: lastOf(round, 'Offered'),
    bought: lastOf(round, 'Bought'),
    ended: lastOf(round, 'Ended'),
  };
}

function lastOf<Name extends EventName>(events: readonly StoredEvent[], name: Name) {
  return events.findLast((each): each is Extract<StoredEvent, { event: Name }> => each.event === name);
}
