/**
 * Stops a member from paying twice for the same periods of a feed. A member can buy through several accounts: its pseudonyms, its delegates
 * (separate homes on unattended computers), and a delegate's predecessors. The purchase rules see only the subscribing account (rule B3 in
 * docs/spec/subscriptions.md), so this file checks the others when a subscription is added or extended.
 */
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { ownAddresses, predecessorsIn } from '../../platform/member/membership/delegate-records.ts';
import { deliveryIn } from '../../platform/rules/market/delivery-claim.ts';
import { cannotBuy } from '../listings/orders/accepted-listing.ts';
import { orderIn } from '../listings/rules/order.ts';
import { periodRange } from '../periods/rules/periods.ts';
import { type SubscriptionRecord, subscribedIn } from './record.ts';

/** Returns every request that these accounts have published for a subscription, newest first. */
export async function subscriptionRequests({ index }: OpenHome, buyers: readonly Hex[]) {
  return (await index.requests({ buyers })).items.flatMap(({ requestId, buyer, words }) => {
    const order = orderIn(words);
    return order?.subscription === undefined ? [] : [{ requestId, buyer, listingId: order.listing, ...order.subscription }];
  });
}

/** Returns the member's pseudonyms and delegates that have ever subscribed to a feed. */
export async function buyersOf(openHome: OpenHome, listingId: Hex | undefined): Promise<Hex[]> {
  const requests = await subscriptionRequests(openHome, await ownAddresses(openHome));
  return [...new Set(requests.filter((request) => request.listingId === listingId).map(({ buyer }) => buyer))];
}

/** Returns the periods of a feed that these accounts have bought, oldest first. A sale that has not ended counts too. */
export async function periodsBought(openHome: OpenHome, buyers: readonly Hex[], listingId: Hex): Promise<number[]> {
  const periods = new Set<number>();
  for (const request of await subscriptionRequests(openHome, buyers)) {
    if (request.listingId !== listingId) continue;
    const { items } = await openHome.index.offers({ requestId: request.requestId, states: ['sold', 'paid'] });
    for (const { period } of items.flatMap(({ words }) => deliveryIn(words) ?? [])) periods.add(period);
  }
  return [...periods].sort((left, right) => left - right);
}

/**
 * Refuses a subscription that includes periods which another of the member's accounts has bought, unless the user chose to pay again.
 * The subscription could not simply skip those periods, because the owner offers the oldest period first and waits until it is bought.
 * @throws AppError `PERIODS_BOUGHT_BEFORE`
 */
export async function requireNotBoughtBefore(openHome: OpenHome, record: SubscriptionRecord): Promise<void> {
  if (record.paysAgain) return;
  const { listingId, cadence, first, limits } = subscribedIn(record);

  const subscriber = openHome.keysOf(record.pseudonymIndex).account.address;
  const boughtBySubscriber = new Set(await periodsBought(openHome, [subscriber], listingId));
  const accounts = [...(await ownAddresses(openHome)), ...(await predecessorsIn(openHome.documents)), ...(record.otherBuyers ?? [])];
  const bought = await periodsBought(openHome, [...new Set(accounts)], listingId);

  const repeated = bought.filter((period) => period >= first && period <= limits.last && !boughtBySubscriber.has(period));
  const latest = repeated.at(-1);
  if (latest === undefined) return;
  throw cannotBuy(
    'PERIODS_BOUGHT_BEFORE',
    say`You have bought ${repeated.length} of these periods before, on another computer, with another account (pseudonym) or before a restore.`,
    say`Subscribe from ${new Date(periodRange(cadence, latest).toMs)} or later, or choose to pay for them again.`,
  );
}
