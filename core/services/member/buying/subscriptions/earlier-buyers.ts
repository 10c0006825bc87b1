/** Rule B3 knows the purchases of one pseudonym. This file keeps a member from paying again for what its other accounts have bought. */
import type { Hex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { deliveryIn } from '../../../../sharing/listings/delivery.ts';
import { orderIn } from '../../../../sharing/listings/order.ts';
import { periodRange } from '../../../../sharing/listings/periods.ts';
import type { Participant } from '../../home/participant.ts';
import { ownAddresses, predecessorsIn } from '../../membership/delegates/records.ts';
import { cannotBuy } from '../orders/accepted-listing.ts';
import { type SubscriptionRecord, subscribedIn } from './record.ts';

/** Returns the requests of the accounts' subscriptions, newest first. */
export async function subscriptionRequests({ index }: Participant, buyers: readonly Hex[]) {
  return (await index.requests({ buyers })).items.flatMap(({ requestId, buyer, words }) => {
    const order = orderIn(words);
    return order?.subscription === undefined ? [] : [{ requestId, buyer, listingId: order.listing, ...order.subscription }];
  });
}

/** Returns the member's pseudonyms and delegates that have ever subscribed to a feed. */
export async function buyersOf(participant: Participant, listingId: Hex | undefined): Promise<Hex[]> {
  const requests = await subscriptionRequests(participant, await ownAddresses(participant));
  return [...new Set(requests.filter((request) => request.listingId === listingId).map(({ buyer }) => buyer))];
}

/** Returns the periods of a feed that are sold to the accounts or paid by them, oldest first. */
export async function periodsBought(participant: Participant, buyers: readonly Hex[], listingId: Hex): Promise<number[]> {
  const periods = new Set<number>();
  for (const request of await subscriptionRequests(participant, buyers)) {
    if (request.listingId !== listingId) continue;
    const { items } = await participant.index.offers({ requestId: request.requestId, states: ['sold', 'paid'] });
    for (const { period } of items.flatMap(({ words }) => deliveryIn(words) ?? [])) periods.add(period);
  }
  return [...periods].sort((left, right) => left - right);
}

/** Skipping such periods would not work: the owner offers the oldest first, and waits until it is bought. */
export async function requireUnbought(participant: Participant, record: SubscriptionRecord): Promise<void> {
  if (record.paysAgain) return;
  const { listingId, cadence, first, limits } = subscribedIn(record);
  const own = new Set(await periodsBought(participant, [participant.keysOf(record.pseudonymIndex).account.address], listingId));
  const accounts = new Set([
    ...(await ownAddresses(participant)),
    ...(await predecessorsIn(participant.documents)),
    ...(record.otherBuyers ?? []),
  ]);
  const bought = await periodsBought(participant, [...accounts], listingId);
  const again = bought.filter((period) => period >= first && period <= limits.last && !own.has(period));
  const latest = again.at(-1);
  if (latest === undefined) return;
  throw cannotBuy(
    'PERIODS_BOUGHT_BEFORE',
    say`You have bought ${again.length} of these periods before, on another computer, with another pseudonym or before a restore.`,
    say`Subscribe from ${new Date(periodRange(cadence, latest).toMs)} or later, or choose to pay for them again.`,
  );
}
