/** Handles the operations on orders of listed datasets, and keeps the orders going. */

import { hasReceived } from '../../../../adapters/datasets/received-files.ts';
import { poll } from '../../../../adapters/system/polling.ts';
import { say } from '../../../../base/sentence.ts';
import { createQueue } from '../../../../base/task-queue.ts';
import type { OrderView } from '../../../../operations/listings.ts';
import { matches, pageOf } from '../../../../operations/page.ts';
import type { RequestOf } from '../../../../operations/table.ts';
import { isPreviewAsListed } from '../../../../sharing/listings/as-listed.ts';
import { offersAgain, requestTimes } from '../../../../sharing/listings/buyer-rules.ts';
import { orderIn, orderWords } from '../../../../sharing/listings/order.ts';
import { agreeToTerms } from '../../data/terms-of-use.ts';
import { type KnownListing, readListing, readListingPreview } from '../../market/catalogue/read-listings.ts';
import { claimFor } from '../../market/shares/accepted-invitations.ts';
import type { Feature } from '../../work/feature.ts';
import type { Member } from '../../work/member.ts';
import type { Caller } from '../../work/progress.ts';
import { askFor, boughtNamed, unarchivedPurchases } from '../purchases/purchases.ts';
import { cannotBuy, readAccepted, termsFor } from './accepted-listing.ts';
import { hasPassed, isStillServed } from './automatic-purchase.ts';
import { failedCheck, Order } from './order.ts';
import { type OrderRecord, orderDocument, requestsOf } from './record.ts';

/** While a user waits, the chain is asked at this pace. */
const waitingPace = { everyMs: 250, mostMs: 2000 };

export interface OpenOrders extends Feature<'order.'> {
  find(requestId: string): Order | undefined;
}

export async function openOrders(member: Member): Promise<OpenOrders> {
  const { participant } = member;
  const orders = new Map<string, Order>();
  const placing = createQueue();
  let hasBegun = false;
  const take = (record: OrderRecord) => {
    const order = new Order(member, record);
    orders.set(record.requestId, order);
    return order;
  };
  for (const record of await participant.records(orderDocument)) take(record);
  return {
    find: (requestId) => orders.get(requestId),
    handlers: {
      'order.place': async (asked, caller) => {
        const order = await placing(() => orderFor(member, asked, [...orders.values()], take, caller));
        member.changed('orders');
        return place(order, asked.waitSeconds, caller).finally(() => hasBegun && order.task.start());
      },
      'order.list': async (asked) => {
        const found = [...orders.values()]
          .filter(({ record: { listing } }) => listing.listingId === (asked.listingId ?? listing.listingId))
          .filter(({ record }) => matches(asked.search, record.listing.title, record.owner, record.requestId))
          .sort((left, right) => right.record.deadline - left.record.deadline);
        const { items, total } = pageOf(asked.withoutData ? await withoutData(member, found) : found, asked);
        return { items: await Promise.all(items.map((order) => order.view())), total };
      },
      'order.cancel': async ({ requestId }, caller) => {
        const order = orders.get(requestId);
        if (order === undefined)
          throw cannotBuy('ORDER_UNKNOWN', say`You have no such order.`, say`Look up the id in the list, and try again.`);
        await order.cancel();
        member.changed('orders');
        await order.task.mutex(() => order.round(caller)).finally(() => order.task.wake());
        return order.view();
      },
    },
    begin() {
      hasBegun = true;
      participant.index.onChange(({ everything, requests }) => {
        for (const { record, task } of orders.values()) if (everything || requestsOf(record).some((id) => requests.has(id))) task.wake();
      });
      for (const order of orders.values()) order.task.start();
    },
  };
}

async function withoutData({ participant }: Member, orders: readonly Order[]): Promise<Order[]> {
  const received = (await unarchivedPurchases(participant)).filter(({ offerId }) => hasReceived(participant, offerId));
  const requestIds = new Set(received.map(({ requestId }) => requestId));
  return orders.filter(({ record }) => !requestsOf(record).some((id) => requestIds.has(id)));
}

/** Returns the order that runs or is paid, so that a repeated command does not pay twice. Otherwise stores a new one. */
async function orderFor(
  member: Member,
  asked: RequestOf<'order.place'>,
  orders: readonly Order[],
  take: (record: OrderRecord) => Order,
  { signal }: Caller,
): Promise<Order> {
  const { participant } = member;
  const known = await readAccepted(member, asked, signal);
  const { listing } = known;
  if (listing.feed !== null) throw cannotBuy('LISTING_IS_FEED', say`This listing is a feed.`, say`Subscribe to it instead.`);
  const stored = orders.filter(({ record }) => record.listing.listingId === listing.listingId);
  for (const order of stored) {
    const { state, offerId } = await order.view();
    const isSame = order.record.listing.version === listing.version;
    if (state === 'buying' || (state === 'waiting' && isSame)) return order;
    if (state === 'paid' && offerId !== null && (await isStillGood(member, offerId))) return order;
    if (state !== 'waiting') continue;
    await order.cancel();
    order.task.wake();
  }
  const adopted = await adoptOrder(member, asked.listing, known, stored);
  if (adopted !== undefined) return take(adopted);
  const preview = await readListingPreview(participant, known);
  if (preview !== null && !isPreviewAsListed(preview, listing))
    throw cannotBuy(
      'LISTING_FALSE',
      say`The listing names other rows, days or columns than its preview has.`,
      say`Look for other data in the catalogue.`,
    );
  const { pseudonymIndex } = asked;
  const deadline = Number(await participant.trade.timeSeconds()) + requestTimes.life;
  const buyer = participant.keysOf(pseudonymIndex).account.address;
  const words = orderWords(known, buyer, undefined, await claimFor(participant, listing, buyer));
  if (listing.terms !== null) await agreeToTerms(participant, listing.listingId.slice(2), listing.terms);
  const { requestId } = await askFor(participant, words, termsFor(listing, deadline), pseudonymIndex);
  const record = { version: 1, ...known, pseudonymIndex, requestId, deadline, isCancelled: false } as const;
  await participant.documents.save(orderDocument(requestId), record);
  return take(record);
}

/** Finds a bought order that only the chain knows, as after a restore. Stores it with the version under which it was bought. */
async function adoptOrder(member: Member, link: string, newest: KnownListing, stored: readonly Order[]): Promise<OrderRecord | undefined> {
  const { participant } = member;
  const { index, pseudonyms, documents } = participant;
  const { listingId, datasetId } = newest.listing;
  for (const { index: pseudonymIndex, address } of pseudonyms)
    for (const { requestId, words, atSeconds } of (await index.requests({ buyers: [address] })).items) {
      const order = orderIn(words);
      if (order?.listing !== listingId || stored.some(({ record }) => requestsOf(record).includes(requestId))) continue;
      const bought = (await index.offers({ requestId, states: ['sold', 'paid'] })).items.at(-1);
      if (bought?.datasetId !== datasetId || !(await isStillGood(member, String(bought.offerId)))) continue;
      const known = await readListing(participant, link, order.version);
      // Orders are sorted by their deadlines, and closing has shortened the one on the chain.
      const deadline = atSeconds + requestTimes.life;
      const record = { version: 1, ...known, pseudonymIndex, requestId, deadline, isCancelled: false } as const;
      await documents.save(orderDocument(requestId), record);
      return record;
    }
  return undefined;
}

async function isStillGood({ participant }: Member, offerId: string): Promise<boolean> {
  return offersAgain({
    hasData: hasReceived(participant, offerId),
    wasReceived: hasPassed(await boughtNamed(participant, offerId)),
    isServed: await isStillServed(participant, offerId),
  });
}

/** Publishes the order, and takes its steps while the user waits. */
async function place(order: Order, waitSeconds: number, caller: Caller): Promise<OrderView> {
  const { task } = order;
  // A user who sees the order fail may buy elsewhere. A purchase that is bought already still finishes.
  const giveUp = async (error: unknown): Promise<never> => {
    await order.cancel();
    throw error;
  };
  await task.mutex(() => order.publish(caller)).catch(giveUp);
  const attempt = async () => {
    const isOver = (await task.mutex(() => order.round(caller))) === null;
    return isOver || (await order.view()).reason === failedCheck ? true : undefined;
  };
  if (waitSeconds > 0)
    await poll(attempt, { ...waitingPace, forMs: 1000 * waitSeconds, signal: caller.signal }).catch(async (error: unknown) => {
      // For a window, the background work tries again, and the order shows the blocking error.
      if (caller.isCommand) await giveUp(error);
    });
  return order.view();
}
