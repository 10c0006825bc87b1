/**
 * Carries out a buyer's order of one listed dataset. The order publishes a request on the chain, waits for the owner's offer, buys it
 * automatically if it matches the listing, and then closes the request (docs/spec/subscriptions.md). The order's state is always read from
 * the chain, so a buyer whose local data was restored from a backup does not buy twice.
 */

import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { ChainChanges, IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { describedHash } from '../../../platform/rules/market/messages.ts';
import { sealedForOf } from '../../../platform/rules/market/sealed-payload.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { tradeOfferId } from '../../../proofs/conditions/identifiers.ts';
import { loadPurchase } from '../../../trade/buyer/purchases.ts';
import { closeRequest, publishRequest } from '../../../trade/buyer/requests/publish-request.ts';
import { requestDocument } from '../../../trade/rules/request-workflow.ts';
import type { OrderView } from '../operations/listings.ts';
import { confirmationFor } from '../partners/accepted-invitations.ts';
import { privateLabel } from '../partners/partner-names.ts';
import { isKept } from '../purchases/lost-payments.ts';
import { offerReplaced, refusalOfOrdered } from '../rules/as-listed.ts';
import { needsApproval } from '../rules/listing.ts';
import { chainPrice, hasPaidFor, orderIn } from '../rules/order.ts';
import { roomForOffers } from '../rules/owner-rules.ts';
import { awaitsApproval, lacksKey, otherPartner } from '../rules/share-rules.ts';
import {
  failedCheckMessage,
  fetchPaid,
  hasPassedCheck,
  ignoreRefusal,
  runPurchase,
  signingGuard,
  whyAbsent,
} from './automatic-purchase.ts';
import { type OrderRecord, orderDocument, requestsOf } from './record.ts';
import { draftSuccessor, hasRetiredNodes } from './successor.ts';

const POLL_MS = 10 * 60_000;
/** The codes with which a purchase fails if the storage nodes of its offer are gone. */
const meansLostOffer = (code: ErrorCode) => code === 'OFFER_DATA_GONE' || code === 'NOT_FOUND' || /^(SERVICE|PROXY)_/.test(code);

export class Order {
  record: OrderRecord;
  readonly task: Task;
  readonly #member: MemberContext;
  #isFetched = false;

  constructor(member: MemberContext, record: OrderRecord) {
    this.#member = member;
    this.record = record;
    this.task = member.scheduler.add({
      name: `order ${record.requestId}`,
      run: (signal) => this.round({ signal, onProgress: () => undefined }),
      topics: ['orders'],
      notice: { about: { kind: 'listing', id: record.listing.listingId, side: 'consumer' }, title: say`A purchase cannot go on` },
    });
  }

  isAffectedBy({ everything, requests }: ChainChanges): boolean {
    return everything || requestsOf(this.record).some((id) => requests.has(id));
  }

  async view(): Promise<OrderView> {
    const { requestId, listing, owner, deadline } = this.record;
    const { state, bought, open } = await this.#read();
    return {
      requestId,
      listingId: listing.listingId,
      title: listing.title,
      owner,
      price: listing.price,
      state,
      deadline,
      offerId: bought === undefined ? null : String(bought.offerId),
      reason: await this.#reason(state, bought, open),
      obstacle: this.task.blockingError,
    };
  }

  /**
   * Finds a purchase of this order whose data has arrived, but whose sale was lost when the network was restored from a backup.
   * `reason` says why that data cannot be used, or is null.
   */
  async kept(): Promise<{ readonly offerId: string; readonly reason: LocalizedText | null } | undefined> {
    const { openHome } = this.#member;
    const { listing } = this.record;
    if (listing.datasetId === null || (await this.#read()).bought !== undefined) return undefined;
    for (const requestId of requestsOf(this.record)) {
      const offerId = String(tradeOfferId(requestId, listing.datasetId));
      if (hasPassedCheck(await loadPurchase(openHome, offerId)) || (await isKept(openHome, offerId)))
        return { offerId, reason: await whyAbsent(openHome, offerId, sealedForOf(listing, null)) };
    }
    return undefined;
  }

  /** Returns why the order waits, or why its data is not on this computer. */
  async #reason(state: OrderView['state'], bought: IndexedOffer | undefined, open: IndexedOffer[]): Promise<LocalizedText | null> {
    const { openHome } = this.#member;
    const { listing } = this.record;
    if (bought?.state === 'paid') return whyAbsent(openHome, String(bought.offerId), sealedForOf(listing, null));
    if (bought?.state === 'sold')
      return (await loadPurchase(openHome, String(bought.offerId)))?.state === 'refused' ? failedCheckMessage(listing) : null;
    if (state !== 'waiting') return null;
    const refusals = open.filter(({ owner }) => owner === this.record.owner).map((offer) => refusalOfOrdered(offer, this.record));
    return refusals.find((message) => message !== null) ?? this.#whyWaiting();
  }

  async #announce(offerId: string): Promise<void> {
    const { openHome, host } = this.#member;
    const { listing, owner } = this.record;
    const name = await privateLabel(openHome, owner);
    host.notify('notice', {
      about: { kind: 'received', id: offerId, side: 'consumer' },
      title: name === null ? say`Your data has arrived` : say`Data from ${name} has arrived`,
      body: listing.price === '0' ? say`"${listing.title}" is checked.` : say`"${listing.title}" is checked and paid.`,
    });
  }

  async #whyWaiting(): Promise<LocalizedText> {
    const { index, keysOf } = this.#member.openHome;
    const { listing, owner, pseudonymIndex } = this.record;
    const buyers = [keysOf(pseudonymIndex).account.address];
    if ((await confirmationFor(this.#member.openHome, this.record.requestId)) === 'other') return otherPartner.why;
    if (listing.partnersOnly) return awaitsApproval;
    // An owner limits how many offers it keeps open for one buyer, unless that buyer is an invited partner.
    // A subscription's unbought offers count too, so they can block this order (rule O4).
    // A request's published JSON description, `words`, shows whether it belongs to a subscription.
    const hasRoom = await index.read((tables) => {
      const offers = tables.offers({ buyers, owners: [owner], states: ['open'] }).items;
      const open = offers.filter(({ requestId }) => orderIn(tables.request(requestId)?.words ?? '')?.subscription !== undefined);
      if (open.length === 0) return true;
      const prices = tables.dailyPayments({ from: buyers, to: [owner], kind: 'price' });
      const hasPaid = prices.some(({ wei }) => hasPaidFor(chainPrice(listing.price), wei));
      return roomForOffers(open.length, hasPaid) > 0;
    });
    if (!hasRoom)
      return say`The owner makes you no new offer until you buy the open deliveries of a subscription. If that subscription's budget is used up, raise the budget or stop the subscription.`;
    return needsApproval(listing) ? awaitsApproval : say`The owner must be online.`;
  }

  /**
   * Stores the cancellation without using the network, so buying stops even while the request cannot be closed.
   * The next round closes the request.
   */
  cancel(): Promise<void> {
    return this.#save({ isCancelled: true });
  }

  /**
   * Takes back the cancellation of an order that failed while it was published, if its request has reached the chain all the same.
   * Returns whether it did.
   */
  async resumeIfInterrupted(): Promise<boolean> {
    if (!this.record.isCancelled) return false;
    return this.task.mutex(async () => {
      const request = await this.#member.openHome.documents.load(requestDocument(this.#newestRequest));
      const { isOpen, bought } = await this.#read();
      if (request?.state !== 'proved' || !isOpen || bought !== undefined) return false;
      await this.#save({ isCancelled: false });
      return true;
    });
  }

  get #newestRequest(): Hex {
    return this.record.successors?.at(-1) ?? this.record.requestId;
  }

  async #save(change: Partial<OrderRecord>): Promise<void> {
    this.record = { ...this.record, ...change };
    await this.#member.openHome.documents.save(orderDocument(this.record.requestId), this.record);
  }

  /** Publishes the request, unless it is on the chain. */
  async publish({ signal, onProgress }: Caller): Promise<void> {
    const { openHome } = this.#member;
    const requestId = this.#newestRequest;
    const isOnChain = (await openHome.trade.request(requestId)) !== null;
    // Ask the chain and the outbox (the queue of this member's transactions) instead of the stored request, because a restored backup may
    // show a published request as a draft.
    if (isOnChain && !(await openHome.outbox.has(`publish-${requestId.slice(2)}`))) return;
    if (this.record.successors !== undefined) {
      // This request replaces earlier requests of the order.
      // Close those first, so that a restored backup which knows only them buys nothing.
      await this.#close((await this.#read()).openRequests.filter((id) => id !== requestId));
      if ((await this.#read()).bought !== undefined) return;
    }
    await publishRequest(openHome, requestId, { signal, onState: (step) => onProgress({ step, fraction: null }) });
  }

  /** Does the pending work. Returns the milliseconds until the next round, or null once the order has ended. */
  async round(caller: Caller): Promise<number | null> {
    const member = this.#member;
    const { openHome, agenda, changed } = member;
    const before = await this.#read();
    if (before.state === 'waiting' && !before.isOpen) await this.publish(caller);
    if (before.state === 'waiting') await this.#replaceRequest(caller);
    if (before.bought === undefined && before.wanted !== undefined)
      await this.#buy(before.wanted, caller).catch(async (error: unknown) => {
        const isLost = isAppError(error) && meansLostOffer(error.code);
        if (!isLost || !(await this.#replaceRequest(caller))) throw error;
      });
    const work = before.bought && (await loadPurchase(openHome, String(before.bought.offerId)));
    if (before.bought?.state === 'sold' && work?.state !== 'refused') await runPurchase(member, String(before.bought.offerId), caller);

    const { state, bought, openRequests } = await this.#read();
    if (bought?.state === 'paid' && !this.#isFetched) await fetchPaid(member, String(bought.offerId), caller);
    this.#isFetched = bought?.state === 'paid';
    if (state !== before.state) changed('orders', 'received');
    if (state === 'paid' && before.state !== 'paid' && bought && (await this.#reason(state, bought, [])) === null)
      await this.#announce(String(bought.offerId));

    const isRunning = state === 'waiting' || state === 'buying';
    agenda.expect(this.record.requestId, isRunning);
    if (isRunning) return POLL_MS;
    // An open request would keep getting offers, which lock their owners' deposits.
    await this.#close(openRequests);
    return null;
  }

  async #close(requestIds: readonly Hex[]): Promise<void> {
    const { openHome } = this.#member;
    for (const requestId of requestIds) {
      const request = await openHome.documents.load(requestDocument(requestId));
      if (request !== undefined) await closeRequest(openHome, request);
    }
  }

  /**
   * A network can have several market contracts, each with its own list of storage nodes.
   * If nodes of this order's market have been retired, or its request names no key, this publishes the request again on the newest market.
   * Returns whether it did.
   */
  async #replaceRequest(caller: Caller): Promise<boolean> {
    const { openHome } = this.#member;
    const { isOpen, bought, open, request } = await this.#read();
    if (!isOpen || bought !== undefined || request === undefined) return false;
    const isRetired = hasRetiredNodes(openHome.network, request.market);
    if (!isRetired && (open.length > 0 || !lacksKey(request))) return false;
    const moved = await draftSuccessor(openHome, this.record, isRetired ? 'successor' : 'successor-with-key');
    if (moved === null) return false;
    await this.#save(moved);
    await this.publish(caller);
    return true;
  }

  async #buy(offer: IndexedOffer, caller: Caller): Promise<void> {
    const refusal = async (described: Hex) => {
      const { bought, wanted } = await this.#read();
      if (bought !== undefined) return say`An offer for this order is bought already.`;
      return wanted?.offerId === offer.offerId && describedHash(wanted.answer, wanted.words) === described ? null : offerReplaced;
    };
    const rule = (described: Hex) => signingGuard(this.#member, offer.buyer, caller.signal, () => refusal(described))();
    await runPurchase(this.#member, String(offer.offerId), caller, rule).catch(ignoreRefusal);
  }

  /**
   * Reads the order's requests and offers from one block.
   * In the result, `wanted` is the open offer that matches the listing and should be bought.
   */
  #read() {
    const { index, clock } = this.#member.openHome;
    return index.read((tables, cursor) => {
      const { deadline, isCancelled } = this.record;
      const requestIds = requestsOf(this.record);
      const newest = this.#newestRequest;
      const offers = requestIds.flatMap((requestId) => tables.offers({ requestId }).items);
      const isClosed = (requestId: Hex) => tables.named('Closed', requestId).length > 0;
      const isPast = Math.max(cursor.seconds, clock.nowMs() / 1000) > deadline;
      const openRequests = requestIds.filter((id) => tables.request(id) !== undefined && !isClosed(id) && !isPast);
      const isOpen = openRequests.includes(newest);

      const bought = offers.findLast(({ state }) => state !== 'open' && state !== 'unsold');
      const open = isOpen && !isCancelled ? offers.filter(({ state, requestId }) => state === 'open' && requestId === newest) : [];
      const wanted = open.find((offer) => refusalOfOrdered(offer, this.record) === null);
      const unbought = isClosed(newest) || isCancelled ? 'cancelled' : isPast ? 'lapsed' : wanted === undefined ? 'waiting' : 'buying';
      const state: OrderView['state'] = bought === undefined ? unbought : (boughtStates[bought.state] ?? 'refunded');
      return { state, isOpen, openRequests, request: tables.request(newest), bought, open, wanted };
    });
  }
}

const boughtStates: Partial<Record<IndexedOffer['state'], OrderView['state']>> = { sold: 'buying', paid: 'paid' };
