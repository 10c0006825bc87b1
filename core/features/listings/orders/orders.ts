/**
 * Handles the operations that place, list and cancel orders. An order buys one listed dataset: it publishes a request, and automatically
 * buys the owner's offer for it. The owner may be offline for a while, so each order is stored and continues as a background task.
 */

import { isDeepStrictEqual } from 'node:util';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { matches, pageOf } from '../../../platform/operations/page.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { poll } from '../../../platform/system/polling.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import { loadPurchase, unarchivedPurchases } from '../../../trade/buyer/purchases.ts';
import { saveRequestDraft } from '../../../trade/buyer/requests/publish-request.ts';
import { type KnownListing, readListing, readListingPreview } from '../catalogue/read-listings.ts';
import type { OrderView } from '../operations/listings.ts';
import { claimFor } from '../partners/accepted-invitations.ts';
import { canReusePaidOrder, isPreviewAsListed } from '../rules/as-listed.ts';
import { buildOrderRequirement, ORDER_SECONDS, orderIn } from '../rules/order.ts';
import { agreeToListing, cannotBuy, checkedOrder, readAcceptedListing, termsFor } from './accepted-listing.ts';
import { failedCheckMessage, hasPassedCheck, isStillServed } from './automatic-purchase.ts';
import { Order } from './order.ts';
import { type OrderRecord, orderDocument, requestsOf } from './record.ts';

/** How often an order is polled while the user waits for it. */
const waitingPace = { everyMs: 250, mostMs: 2000 };

export async function openOrders(member: MemberContext): Promise<Orders> {
  return new Orders(member, await member.openHome.records(orderDocument));
}

export class Orders implements Feature<'order.'> {
  readonly #member: MemberContext;
  readonly #orders = new Map<string, Order>();
  readonly #mutex = createQueue();
  #hasBegun = false;

  constructor(member: MemberContext, records: readonly OrderRecord[]) {
    this.#member = member;
    for (const record of records) this.#add(record);
  }

  readonly handlers: Handlers<'order.'> = {
    'order.place': async (request, caller) => {
      const order = await this.#mutex(() => this.#findOrCreate(request, caller));
      this.#member.changed('orders');
      return placeOrder(order, request.waitSeconds, caller).finally(() => this.#hasBegun && order.task.start());
    },
    'order.list': async (query) => {
      const found = this.#ofListing(query.listingId)
        .filter(({ record }) => matches(query.search, record.listing.title, record.owner, record.requestId))
        .sort((left, right) => right.record.deadline - left.record.deadline);
      const { items, total } = pageOf(query.withoutData ? await withoutData(this.#member, found) : found, query);
      return { items: await Promise.all(items.map((order) => order.view())), total };
    },
    'order.cancel': async ({ requestId }, caller) => {
      const order = this.find(requestId);
      if (order === undefined)
        throw cannotBuy('ORDER_UNKNOWN', say`You have no such order.`, say`Look up the id in the list, and try again.`);
      await order.cancel();
      this.#member.changed('orders');
      await order.task.mutex(() => order.round(caller)).finally(() => order.task.wake());
      return order.view();
    },
  };

  begin(): void {
    this.#hasBegun = true;
    this.#member.openHome.index.onChange((changes) => {
      for (const order of this.#orders.values()) if (order.isAffectedBy(changes)) order.task.wake();
    });
    for (const { task } of this.#orders.values()) task.start();
  }

  find(requestId: string): Order | undefined {
    return this.#orders.get(requestId);
  }

  #ofListing(listingId: string | undefined): Order[] {
    return [...this.#orders.values()].filter(({ record }) => listingId === undefined || record.listing.listingId === listingId);
  }

  #add(record: OrderRecord): Order {
    const order = new Order(this.#member, record);
    this.#orders.set(record.requestId, order);
    return order;
  }

  /** Returns the listing's running or paid order, so that a repeated command does not pay twice. Otherwise stores a new one. */
  async #findOrCreate(request: RequestOf<'order.place'>, { signal }: Caller): Promise<Order> {
    const member = this.#member;
    const known = await readAcceptedListing(member, request, signal);
    const { listing } = known;
    if (listing.feed !== null) throw cannotBuy('LISTING_IS_FEED', say`This listing is a feed.`, say`Subscribe to it instead.`);

    const stored = this.#ofListing(listing.listingId);
    // A failed order can have left a signed request or payment. Send it first, because the order's state is read from the chain.
    if (stored.length > 0) await member.openHome.outbox.finish(signal);
    // A stored order may lack the tests of its version. Such an order is replaced.
    const isSameVersion = ({ record }: Order) =>
      record.listing.version === listing.version && isDeepStrictEqual(record.listing.tests, listing.tests);
    for (const order of stored) {
      const { state, offerId } = await order.view();
      if (state === 'buying' || (state === 'waiting' && isSameVersion(order))) return order;
      if (state === 'paid' && offerId !== null && (await canSupplyData(member, offerId))) return order;
      if (state !== 'waiting') continue;
      await order.cancel();
      order.task.wake();
    }

    const adopted = await adoptOrder(member, request.listing, known, stored);
    // An interrupted order comes last, because another order of this listing may have been placed or paid since.
    if (adopted === undefined) for (const order of stored.filter(isSameVersion)) if (await order.resumeIfInterrupted()) return order;

    const record = adopted ?? (await draftOrder(member, known, request.pseudonymIndex));
    await member.openHome.documents.save(orderDocument(record.requestId), record);
    return this.#add(record);
  }
}

/** Returns the orders whose data is not on this computer. */
async function withoutData({ openHome }: MemberContext, orders: readonly Order[]): Promise<Order[]> {
  const received = (await unarchivedPurchases(openHome)).filter(({ offerId }) => hasReceived(openHome, offerId));
  const requestIds = new Set(received.map(({ requestId }) => requestId));
  return orders.filter(({ record }) => !requestsOf(record).some((id) => requestIds.has(id)));
}

/** Saves the draft of a new order's request, and returns the order's record. */
async function draftOrder({ openHome }: MemberContext, known: KnownListing, pseudonymIndex: number): Promise<OrderRecord> {
  const { listing } = known;
  const preview = await readListingPreview(openHome, known);
  if (preview !== null && !isPreviewAsListed(preview, listing))
    throw cannotBuy(
      'LISTING_FALSE',
      say`The listing and its preview disagree about the rows, days or columns of the data.`,
      say`Look for other data in the catalogue.`,
    );

  const deadline = Number(await openHome.trade.timeSeconds()) + ORDER_SECONDS;
  const buyer = openHome.keysOf(pseudonymIndex).account;
  const description = buildOrderRequirement(known, buyer.address, undefined, await claimFor(openHome, listing, buyer));
  const order = await checkedOrder(openHome, listing, description);
  await agreeToListing(openHome, listing);
  const { requestId } = await saveRequestDraft(openHome, order, termsFor(listing, deadline), pseudonymIndex);
  return { version: 1, ...known, pseudonymIndex, requestId, deadline, isCancelled: false };
}

/**
 * Searches the chain for an already bought order of this listing that has no local record, for example after a restore from a backup.
 * Returns a record with the version of the listing that was bought.
 */
async function adoptOrder(
  member: MemberContext,
  link: string,
  newest: KnownListing,
  stored: readonly Order[],
): Promise<OrderRecord | undefined> {
  const { openHome } = member;
  const { index, pseudonyms } = openHome;
  const { listingId, datasetId } = newest.listing;
  for (const { index: pseudonymIndex, address } of pseudonyms)
    for (const { requestId, words, atSeconds } of (await index.requests({ buyers: [address] })).items) {
      const order = orderIn(words);
      if (order?.listing !== listingId || stored.some(({ record }) => requestsOf(record).includes(requestId))) continue;
      const bought = (await index.offers({ requestId, states: ['sold', 'paid'] })).items.at(-1);
      if (bought?.datasetId !== datasetId || !(await canSupplyData(member, String(bought.offerId)))) continue;
      const known = await readListing(openHome, link, order.version);
      // Orders are sorted by their deadlines. Compute the original deadline, because closing the request has shortened it on the chain.
      const deadline = atSeconds + ORDER_SECONDS;
      return { version: 1, ...known, pseudonymIndex, requestId, deadline, isCancelled: false };
    }
  return undefined;
}

/** Whether an earlier purchase can still supply the data, which makes a second payment needless. */
async function canSupplyData({ openHome }: MemberContext, offerId: string): Promise<boolean> {
  return canReusePaidOrder({
    hasData: hasReceived(openHome, offerId),
    wasReceived: hasPassedCheck(await loadPurchase(openHome, offerId)),
    isServed: await isStillServed(openHome, offerId),
  });
}

/** Publishes the order's request, and then advances the order until it ends or `waitSeconds` have passed. */
async function placeOrder(order: Order, waitSeconds: number, caller: Caller): Promise<OrderView> {
  const { task } = order;
  // A user who sees the order fail may buy elsewhere, so cancel it. An offer that is already bought still finishes.
  const giveUp = async (error: unknown): Promise<never> => {
    await order.cancel();
    throw error;
  };
  await task.mutex(() => order.publish(caller)).catch(giveUp);
  const attempt = async () => {
    const isOver = (await task.mutex(() => order.round(caller))) === null;
    return isOver || (await order.view()).reason === failedCheckMessage(order.record.listing) ? true : undefined;
  };
  const awaited = `the owner to offer and deliver the data, for up to ${waitSeconds} seconds`;
  if (waitSeconds > 0)
    await poll(attempt, { ...waitingPace, forMs: 1000 * waitSeconds, signal: caller.signal, awaited }).catch(async (error: unknown) => {
      // On the command line, an error cancels the order. In the app, the background task retries instead, and the order shows the error.
      if (caller.throwsEveryError) await giveUp(error);
    });
  return order.view();
}
