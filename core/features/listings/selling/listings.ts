/**
 * The owner's side of listings, which are datasets or feeds with a price (docs/spec/catalogue.md). `Selling` runs two background tasks. One
 * sends each version of a listing to the storage nodes, where buyers find it. The other works in rounds, and answers the buyers' requests
 * with offers. Shares, which give data to invited partners, are delivered through listings too.
 */

import { type AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say, sentenceOf } from '../../../base/sentence.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { Feature, OnFault } from '../../../platform/member/work/feature.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { transientErrors } from '../../../platform/rules/messages/service-ports.ts';
import { type NextRun, RECHECK_MS, type Task } from '../../../platform/scheduler/task.ts';
import { newestListing, type StoredListing, storedListings } from '../listing-records.ts';
import type { ListingBuyerView } from '../operations/listings.ts';
import { linkOf } from '../rules/link.ts';
import { needsNoAcceptance } from '../rules/listing.ts';
import { chainPrice } from '../rules/order.ts';
import { Book, type BookedRequest, type BookState, type RunningOffer } from './book.ts';
import { latestSeconds, listBuyers, unadmittedNotice } from './buyers.ts';
import { depositLimit, depositLimitError } from './deposits.ts';
import { listingHandlers } from './handlers.ts';
import {
  isSent,
  knownListing,
  type ListingDraft,
  loadListing,
  type OwnListing,
  sendListing,
  storeApproval,
  storeDraft,
  storeEnd,
  storePartners,
  storeShareEnd,
} from './own-listings.ts';
import type { ListingChannels, ShareRef, Stock } from './ports.ts';
import { type Findings, Responder } from './responder.ts';
import { suspensionError, suspensionOf } from './suspension.ts';

const COINS_RECHECK_MS = 10_000;

export class Selling implements Feature<'listing.'> {
  readonly handlers: Feature<'listing.'>['handlers'];
  readonly #member: MemberContext;
  readonly #channels: ListingChannels;
  readonly #onFault: OnFault;
  readonly #book: Book;
  readonly #responder: Responder;
  readonly #offerTask: Task;
  readonly #sendTask: Task;
  readonly #unsent = new Map<Hex, AppError>();
  /** The listings that were compared with the storage nodes' copies since the program started. */
  readonly #compared = new Set<Hex>();
  /** The problems of which the user was notified, so that each causes one notice. */
  readonly #notified = new Set<string>();
  /** Why a share's channel cannot send, by the share's id. */
  readonly #sendingErrors = new Map<Hex, AppError | undefined>();
  readonly #roundListeners: (() => void)[] = [];
  #findings: ReadonlyMap<Hex, Findings> = new Map();

  constructor(member: MemberContext, channels: ListingChannels, onFault: OnFault) {
    this.#member = member;
    this.#channels = channels;
    this.#onFault = onFault;
    this.#offerTask = member.scheduler.add({ name: 'offers for listings', run: () => this.#round().finally(() => this.#announceRound()) });
    this.#sendTask = member.scheduler.add({
      name: 'listings',
      // Offers start only after this task has run, because an owner who has restored a backup must first download the newer versions of its
      // listings.
      run: () => this.#sendAll().finally(() => this.#offerTask.resume()),
      topics: ['listings', 'shares', 'feeds'],
    });
    this.#book = new Book(member.openHome, (isRelevant) => (isRelevant ? this.wake() : undefined));
    this.#responder = new Responder(member, this.#book, channels, () => this.wake());
    this.handlers = listingHandlers(member, this);
  }

  begin(): void {
    this.#offerTask.wake();
    this.#sendTask.start();
  }

  async close(): Promise<void> {
    this.#book.close();
    await Promise.all([this.#offerTask.stop(), this.#sendTask.stop()]);
  }

  /**
   * Publishes a listing or its next version. Repeating the same draft changes nothing.
   * If the storage nodes do not accept it, the result carries the error, and the background task tries again.
   * @throws AppError `LISTING_INVALID`
   */
  async publish(draft: ListingDraft): Promise<OwnListing> {
    return this.#announce(await storeDraft(this.#member.openHome, draft));
  }

  /** Ends a listing permanently. The background task then withdraws its open offers. @throws AppError `LISTING_UNKNOWN` */
  async end(listingId: Hex): Promise<OwnListing> {
    const stored = await storeEnd(this.#member.openHome, listingId);
    const [ended] = await Promise.all([this.#announce(stored), this.#channels.recallEnded(stored)]);
    return ended;
  }

  /** Ends a share, and withdraws its open offers and waiting messages. If a step fails, the background tasks retry it. */
  async endShare(listingId: Hex, shareId: Hex): Promise<void> {
    const { openHome, changed } = this.#member;
    const stored = await storeShareEnd(openHome, listingId, shareId);
    const withdrawStaleOffers = async () => {
      this.#findings = await this.#responder.round(await storedListings(openHome), () => false);
    };
    await Promise.all([
      this.#announce(stored),
      this.#channels.recallEnded(stored),
      whileOnline(() => this.betweenRounds(withdrawStaleOffers), undefined),
    ]);
    changed('shares', 'feeds');
  }

  /** Publishes which partners of a listing are confirmed. If that fails, the background task retries it. */
  async announcePartners(listingId: Hex): Promise<void> {
    await this.#announce(await storePartners(this.#member.openHome, listingId));
  }

  /** Stores and publishes the owner's approval or refusal of a buyer. @throws AppError `LISTING_UNKNOWN` */
  async approve(listingId: Hex, buyer: Hex, approved: boolean): Promise<void> {
    const present = approved ? [] : (await this.buyersOf(listingId)).map((view) => view.buyer);
    await this.#announce(await storeApproval(this.#member.openHome, listingId, buyer, approved, present));
    this.#member.changed('feeds');
  }

  async own(listingId: Hex): Promise<OwnListing | undefined> {
    const stored = await loadListing(this.#member.openHome, listingId);
    return stored && this.#ownListing(stored);
  }

  /** Returns the error of the last attempt to send the listing to the storage nodes, if it failed. */
  unsent(listingId: Hex): AppError | undefined {
    return this.#unsent.get(listingId);
  }

  /** Whether the listing was compared with the storage nodes' copies since the program started (rule S7). */
  isCompared(listingId: Hex): boolean {
    return this.#compared.has(listingId);
  }

  sendingError(shareId: Hex): AppError | undefined {
    return this.#sendingErrors.get(shareId);
  }

  noteSendingError({ shareId }: ShareRef, error: AppError | undefined): void {
    const earlier = this.#sendingErrors.get(shareId);
    this.#sendingErrors.set(shareId, error);
    if (error?.code !== earlier?.code) this.#member.changed('shares', 'feeds');
  }

  /** Calls `listener` after each round of offers. A round follows every change of a listing, and of its requests and offers. */
  afterRound(listener: () => void): void {
    this.#roundListeners.push(listener);
  }

  supply(listingId: Hex, stock: Stock): void {
    this.#responder.stocks.set(listingId, stock);
    this.wake();
  }

  /** Runs `work` while no offer is being drafted. */
  betweenRounds<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#offerTask.mutex(work);
  }

  /** Starts a round of offers. A round covers all listings, because they share the owner's limits. */
  wake(): void {
    this.#offerTask.wake();
  }

  /** Lists the buyers who have a valid request, got a feed's offer, have bought, or were approved or refused. Is empty while the chain was never read. */
  async buyersOf(listingId: Hex): Promise<ListingBuyerView[]> {
    const { openHome } = this.#member;
    const stored = await loadListing(openHome, listingId);
    const book = await this.readBook();
    if (stored === undefined || book === undefined) return [];
    const now = latestSeconds(openHome);
    const newest = newestListing(stored);
    // An open offer of a channel's key does not count, because a feed records its periods in public while its buyers leave offers open.
    const holdsData = ({ period }: RunningOffer) => newest.feed === null || period !== null;
    const open = [...book.running.values()].filter((offer) => offer.listingId === listingId && !offer.isSold && holdsData(offer));

    const buyers = await listBuyers(openHome, stored, book, now);
    // A partner can have several accounts, and a channel's periods count for the latest.
    const sent = new Map<Hex | undefined, number>();
    for (const [shareId, periods] of await this.#channels.deliveredWithoutSale(stored, book)) {
      const latest = buyers.findLast(({ claimed, account }) => claimed?.share.shareId === shareId && account.bought.size > 0);
      sent.set(latest?.buyer, periods.size);
    }

    const ordersWithoutTests = (request: BookedRequest | undefined) => newest.tests !== undefined && request?.testedSlots === null;
    return buyers
      .filter(({ buyer, asks, account, isNoted }) => asks !== undefined || isNoted || account.bought.size > 0 || buyer in stored.buyers)
      .map(({ buyer, state, asks, account: { requests, paid, earned } }) => ({
        buyer,
        state,
        paid: paid + (sent.get(buyer) ?? 0),
        earned: String(earned),
        isActive: asks !== undefined,
        version:
          asks && needsNoAcceptance(asks.listing, newest) ? newest.version : (asks?.listing.version ?? requests.at(-1)?.order.version ?? 1),
        ...(ordersWithoutTests(asks?.request ?? (newest.feed ? undefined : requests.at(-1))) && { withoutTests: true as const }),
        openOffers: open.filter((offer) => offer.buyer === buyer).length,
      }));
  }

  /** Returns a function that counts the paid sales and other deliveries of a period, one time slice of a feed. */
  async salesOf(listingId: Hex): Promise<(period: number) => number> {
    const { openHome } = this.#member;
    const book = await this.readBook();
    const stored = await loadListing(openHome, listingId);
    const sent = stored === undefined ? [] : (await this.#channels.deliveredWithoutSale(stored, book)).values();
    const accounts = [...(book?.listings.get(listingId)?.accounts.values() ?? [])];
    const delivered = [...accounts.map(({ paidFor }) => paidFor), ...sent];
    return (period) => delivered.filter((periods) => periods.has(period)).length;
  }

  /** Returns the deposits that the offers for all listings hold. */
  async locked(): Promise<bigint> {
    return [...((await this.readBook())?.running.values() ?? [])].reduce((sum, { deposit }) => sum + deposit, 0n);
  }

  /** Returns the order book (see book.ts). Returns undefined if the owner has no listings, or if the chain has never been read. */
  async readBook(): Promise<BookState | undefined> {
    const { openHome } = this.#member;
    const listings = await storedListings(openHome);
    if (listings.length === 0) return undefined;
    return whileOnline(() => openHome.index.reading(() => this.#book.read(listings), { orOld: true }), undefined);
  }

  async #ownListing(stored: StoredListing): Promise<OwnListing> {
    const { openHome } = this.#member;
    const known = knownListing(openHome, stored);
    const { listingId, price, ended } = known.listing;
    const exceedsDepositLimit = !ended && depositOf({ price: chainPrice(price) }) > (await depositLimit(openHome));
    const unsent = isSent(openHome, stored) ? undefined : this.#unsent.get(listingId);
    const offerError = exceedsDepositLimit ? depositLimitError() : this.#findings.get(listingId)?.error;
    const suspended = await suspensionOf(openHome, stored);
    const blockingError = suspended ? suspensionError(suspended, known.listing) : (unsent ?? offerError);
    const obstacle = blockingError ? viewOfError(blockingError) : null;
    return { ...known, link: linkOf({ listingId, secret: known.secret }), obstacle, suspended };
  }

  async #announce(stored: StoredListing): Promise<OwnListing> {
    const { listingId } = newestListing(stored);
    const sent = isSent(this.#member.openHome, stored) ? stored : await this.#send(listingId);
    if (sent === undefined) this.#sendTask.wake(RECHECK_MS);
    this.#member.changed('listings', 'shares', 'catalogue');
    this.wake();
    return this.#ownListing(sent ?? stored);
  }

  async #send(listingId: Hex): Promise<StoredListing | undefined> {
    try {
      const { openHome } = this.#member;
      let stored = await sendListing(openHome, listingId);
      // After an update, a restore or a crash, the listing may not name the partners whom the owner has confirmed on this computer.
      // In that case, send a corrected version.
      if (newestListing(stored).partnersOnly && !isSent(openHome, await storePartners(openHome, listingId)))
        stored = await sendListing(openHome, listingId);
      this.#unsent.delete(listingId);
      this.#compared.add(listingId);
      return stored;
    } catch (error) {
      if (!isAppError(error)) throw error;
      this.#unsent.set(listingId, error);
      return undefined;
    }
  }

  async #sendAll(): Promise<NextRun> {
    const { openHome, closing, changed } = this.#member;
    let failure: AppError | undefined;
    for (const stored of await storedListings(openHome)) {
      const { listingId, ended } = newestListing(stored);
      if (closing.aborted || (isSent(openHome, stored) && (ended || this.#compared.has(listingId)))) continue;
      if ((await this.#send(listingId)) === undefined) {
        failure ??= this.#unsent.get(listingId);
        continue;
      }
      changed('listings', 'shares', 'feeds', 'catalogue');
      this.wake();
    }
    if (failure !== undefined) throw failure;
    return 'recheck';
  }

  #announceRound(): void {
    for (const listener of this.#roundListeners) listener();
  }

  async #round(): Promise<NextRun> {
    const { openHome, changed, host } = this.#member;
    const listings = await storedListings(openHome);
    if (listings.length === 0) return 'recheck';
    const before = this.#findings;
    // A share gets offers only after its listing was compared with the storage nodes (rule S7).
    // Otherwise a restored backup or a second computer could miss that the share has ended.
    const mayOffer = (stored: StoredListing) => !newestListing(stored).partnersOnly || this.#compared.has(newestListing(stored).listingId);
    this.#findings = await this.#responder.round(listings, mayOffer);

    for (const listing of listings.map(newestListing)) {
      const { listingId, title, datasetId } = listing;
      const { error, suspended, unadmitted = [], state } = this.#findings.get(listingId) ?? {};
      if (state !== before.get(listingId)?.state || error?.code !== before.get(listingId)?.error?.code)
        changed('listings', 'shares', 'feeds');
      const about = { kind: datasetId === null ? 'listing' : 'dataset', id: datasetId ?? listingId, side: 'owner' } as const;
      const isNew = (name: string) => !this.#notified.has(`${listingId} ${name}`) && Boolean(this.#notified.add(`${listingId} ${name}`));
      const fresh = unadmitted.filter(({ buyer, claimed }) => isNew(`${buyer} ${claimed?.share.shareId}`));
      const notices = fresh.flatMap((buyer) => unadmittedNotice(listing, buyer, about) ?? []);
      for (const notice of new Map(notices.map((each) => [each.about.id, each])).values()) host.notify('notice', notice);
      if (suspended && isNew(suspended)) {
        const body = sentenceOf(suspensionError(suspended, listing).sentences.what);
        const heading = listing.partnersOnly ? say`A share cannot go on` : say`A listing waits for your decision`;
        host.notify('notice', { about, title: heading, body });
      }
      // The health monitor already reports a feed's errors, so only the listing of a dataset needs a notice here.
      if (datasetId === null || error === undefined || transientErrors.includes(error.code) || !isNew(error.code)) continue;
      this.#onFault(error);
      host.notify('notice', { about, title: say`A buyer of "${title}" gets no offer`, body: sentenceOf(error.sentences.what) });
    }

    // Poll while coins are lacking, because the chain emits no event when coins arrive.
    const lacksCoins = [...this.#findings.values()].some(({ error }) => error?.code === 'CHAIN_INSUFFICIENT_FUNDS');
    return lacksCoins ? COINS_RECHECK_MS : 'recheck';
  }
}
