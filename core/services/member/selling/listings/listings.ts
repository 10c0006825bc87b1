/** The owner's side of listings: publishes them, and answers their requests while the program runs (docs/spec/listings.md). */

import { type AppError, isAppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { say, sentenceOf } from '../../../../base/sentence.ts';
import type { ListingBuyerView } from '../../../../operations/listings.ts';
import type { ErrorView } from '../../../../operations/shapes.ts';
import { needsNoAcceptance } from '../../../../sharing/listings/later-chart.ts';
import { linkOf } from '../../../../sharing/listings/link.ts';
import { chainPrice } from '../../../../sharing/listings/order.ts';
import { transientErrors } from '../../../../sharing/service-ports.ts';
import { depositOf } from '../../../../sharing/trade/market.ts';
import { viewOfError } from '../../../hosting/link.ts';
import { type NextRun, RECHECK_MS, type Task } from '../../../scheduler/task.ts';
import { type KeptListing, keptListings, newestOf } from '../../home/listing-records.ts';
import type { KnownListing } from '../../market/catalogue/read-listings.ts';
import type { Feature, OnFault } from '../../work/feature.ts';
import { type Member, whileOnline } from '../../work/member.ts';
import { Book, type Pages } from './book.ts';
import { buyersIn } from './buyers.ts';
import { depositLimit, limitReached } from './deposits.ts';
import { listingHandlers } from './handlers.ts';
import { noticeOfUnadmitted } from './notices.ts';
import {
  isSent,
  keptListing,
  knownOf,
  type ListingDraft,
  sendListing,
  storeApproval,
  storeDraft,
  storeEnd,
  storePartners,
  storeShareEnd,
} from './own-listings.ts';
import { type Findings, Responder } from './responder.ts';
import type { Stock } from './stock.ts';

export interface OwnListing extends KnownListing {
  readonly link: string;
  /** Why the listing is not published, or why a buyer gets no offer. */
  readonly obstacle: ErrorView | null;
}

const COINS_RECHECK_MS = 10_000;

export function openSelling(member: Member, onFault: OnFault): Selling {
  return new Selling(member, onFault);
}

export class Selling implements Feature<'listing.'> {
  readonly handlers: Feature<'listing.'>['handlers'];
  readonly #member: Member;
  readonly #onFault: OnFault;
  readonly #book: Book;
  readonly #responding: Responder;
  readonly #offering: Task;
  readonly #sending: Task;
  readonly #unsent = new Map<Hex, AppError>();
  /** The listings that were compared with the nodes since the program began. */
  readonly #compared = new Set<Hex>();
  /** What the user was told, so that each trouble causes one notice. */
  readonly #notified = new Set<string>();
  #findings: ReadonlyMap<Hex, Findings> = new Map();

  constructor(member: Member, onFault: OnFault) {
    this.#member = member;
    this.#onFault = onFault;
    this.#offering = member.scheduler.add({ name: 'offers for listings', run: () => this.#round() });
    this.#sending = member.scheduler.add({
      name: 'listings',
      // A home from a backup must learn of newer versions before it answers anybody.
      run: () => this.#sendAll().finally(() => this.#offering.resume()),
      topics: ['listings', 'shares', 'feeds'],
    });
    this.#book = new Book(member.participant, (isNews) => (isNews ? this.wake() : undefined));
    this.#responding = new Responder(member, this.#book, () => this.wake());
    this.handlers = listingHandlers(member, this);
  }

  begin(): void {
    this.#offering.wake();
    this.#sending.start();
  }

  async close(): Promise<void> {
    this.#book.close();
    await Promise.all([this.#offering.stop(), this.#sending.stop()]);
  }

  /**
   * Makes a listing or its next version. The same draft again changes nothing.
   * If the nodes do not take it, the result has a blocking error, and the running program tries again. @throws AppError `LISTING_INVALID`
   */
  async publish(draft: ListingDraft): Promise<OwnListing> {
    return this.#announce(await storeDraft(this.#member.participant, draft));
  }

  /** Ends a listing for good. The running program takes its open offers back. @throws AppError `LISTING_UNKNOWN` */
  async end(listingId: Hex): Promise<OwnListing> {
    return this.#announce(await storeEnd(this.#member.participant, listingId));
  }

  /** Ends a share, and takes its open offers back. The running program repeats what fails here. */
  async endShare(listingId: Hex, shareId: Hex): Promise<void> {
    const { participant, changed } = this.#member;
    const kept = await storeShareEnd(participant, listingId, shareId);
    const takeBack = async () => {
      this.#findings = await this.#responding.round(await keptListings(participant), () => false);
    };
    await Promise.all([this.#announce(kept), whileOnline(() => this.betweenRounds(takeBack), undefined)]);
    changed('shares', 'feeds');
  }

  /** Tells the partners of a listing who is confirmed. The running program repeats what fails here. */
  async announcePartners(listingId: Hex): Promise<void> {
    await this.#announce(await storePartners(this.#member.participant, listingId));
  }

  /** @throws AppError `LISTING_UNKNOWN` */
  async approve(listingId: Hex, buyer: Hex, approved: boolean): Promise<void> {
    const present = approved ? [] : (await this.buyersOf(listingId)).map((view) => view.buyer);
    await this.#announce(await storeApproval(this.#member.participant, listingId, buyer, approved, present));
    this.#member.changed('feeds');
  }

  async own(listingId: Hex): Promise<OwnListing | undefined> {
    const kept = await keptListing(this.#member.participant, listingId);
    return kept && this.#viewOf(kept);
  }

  /** Returns why the nodes did not take the listing at the last attempt. */
  unsent(listingId: Hex): AppError | undefined {
    return this.#unsent.get(listingId);
  }

  supply(listingId: Hex, stock: Stock): void {
    this.#responding.stocks.set(listingId, stock);
    this.wake();
  }

  /** Runs `work` while no offer is being drafted. */
  betweenRounds<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#offering.mutex(work);
  }

  /** Looks for offers to make. A round covers all listings, because they share the limits. */
  wake(_listingId?: Hex): void {
    this.#offering.wake();
  }

  /** Lists those who ask by the rules, have bought, or were approved or refused. Is empty while the chain was never read. */
  async buyersOf(listingId: Hex): Promise<ListingBuyerView[]> {
    const { participant } = this.#member;
    const kept = await keptListing(participant, listingId);
    const pages = await this.pages();
    if (kept === undefined || pages === undefined) return [];
    const now = BigInt(Math.max(participant.index.status().blockSeconds ?? 0, Math.floor(participant.clock.nowMs() / 1000)));
    const open = [...pages.running.values()].filter((offer) => offer.listingId === listingId && !offer.isSold);
    const newest = newestOf(kept);
    return (await buyersIn(participant, kept, pages, now))
      .filter(({ buyer, asks, account }) => asks !== undefined || account.bought.size > 0 || buyer in kept.buyers)
      .map(({ buyer, state, asks, account: { requests, paid, earned } }) => ({
        buyer,
        state,
        paid,
        earned: String(earned),
        isActive: asks !== undefined,
        version:
          asks && needsNoAcceptance(asks.listing, newest) ? newest.version : (asks?.listing.version ?? requests.at(-1)?.order.version ?? 1),
        openOffers: open.filter((offer) => offer.buyer === buyer).length,
      }));
  }

  /** Returns a function that counts the paid sales of a period. */
  async salesOf(listingId: Hex): Promise<(period: number) => number> {
    const accounts = [...((await this.pages())?.listings.get(listingId)?.accounts.values() ?? [])];
    return (period) => accounts.filter(({ paidFor }) => paidFor.has(period)).length;
  }

  /** Returns the deposits that the offers for all listings hold. */
  async locked(): Promise<bigint> {
    return [...((await this.pages())?.running.values() ?? [])].reduce((sum, { deposit }) => sum + deposit, 0n);
  }

  /** Returns undefined without listings, and while the chain was never read. */
  async pages(): Promise<Pages | undefined> {
    const { participant } = this.#member;
    const ids = (await keptListings(participant)).map((kept) => newestOf(kept).listingId);
    return ids.length === 0
      ? undefined
      : whileOnline(() => participant.index.reading(() => this.#book.read(ids), { orOld: true }), undefined);
  }

  async #viewOf(kept: KeptListing): Promise<OwnListing> {
    const { participant } = this.#member;
    const known = knownOf(participant, kept);
    const { listingId, price, ended } = known.listing;
    const isTooDear = !ended && depositOf({ price: chainPrice(price) }) > (await depositLimit(participant));
    const unsent = isSent(participant, kept) ? undefined : this.#unsent.get(listingId);
    const blockingError = unsent ?? (isTooDear ? limitReached() : this.#findings.get(listingId)?.obstacle);
    return { ...known, link: linkOf({ listingId, secret: known.secret }), obstacle: blockingError ? viewOfError(blockingError) : null };
  }

  async #announce(kept: KeptListing): Promise<OwnListing> {
    const { listingId } = newestOf(kept);
    const sent = isSent(this.#member.participant, kept) ? kept : await this.#send(listingId);
    if (sent === undefined) this.#sending.wake(RECHECK_MS);
    this.#member.changed('listings', 'shares', 'catalogue');
    this.wake();
    return this.#viewOf(sent ?? kept);
  }

  async #send(listingId: Hex): Promise<KeptListing | undefined> {
    try {
      const { participant } = this.#member;
      let kept = await sendListing(participant, listingId);
      // The confirmations differ from the listing after an update, a restore or a crash.
      if (newestOf(kept).partnersOnly && !isSent(participant, await storePartners(participant, listingId)))
        kept = await sendListing(participant, listingId);
      if (newestOf(kept).needsApproval) await participant.membership.noteShares();
      this.#unsent.delete(listingId);
      this.#compared.add(listingId);
      return kept;
    } catch (error) {
      if (!isAppError(error)) throw error;
      this.#unsent.set(listingId, error);
      return undefined;
    }
  }

  async #sendAll(): Promise<NextRun> {
    const { participant, closing, changed } = this.#member;
    let failure: AppError | undefined;
    for (const kept of await keptListings(participant)) {
      const { listingId, ended } = newestOf(kept);
      if (closing.aborted || (isSent(participant, kept) && (ended || this.#compared.has(listingId)))) continue;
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

  async #round(): Promise<NextRun> {
    const { participant, changed, host } = this.#member;
    const listings = await keptListings(participant);
    if (listings.length === 0) return 'recheck';
    const before = this.#findings;
    // S7: only the storage nodes can tell a copy of the home that a share has ended.
    const mayOffer = (kept: KeptListing) => !newestOf(kept).partnersOnly || this.#compared.has(newestOf(kept).listingId);
    this.#findings = await this.#responding.round(listings, mayOffer);
    for (const listing of listings.map(newestOf)) {
      const { listingId, title, datasetId } = listing;
      const { obstacle, unadmitted = [], state } = this.#findings.get(listingId) ?? {};
      if (state !== before.get(listingId)?.state || obstacle?.code !== before.get(listingId)?.obstacle?.code)
        changed('listings', 'shares', 'feeds');
      const about = { kind: datasetId === null ? 'listing' : 'dataset', id: datasetId ?? listingId, side: 'owner' } as const;
      const isNew = (name: string) => !this.#notified.has(`${listingId} ${name}`) && Boolean(this.#notified.add(`${listingId} ${name}`));
      const fresh = unadmitted.filter(({ buyer, claimed }) => isNew(`${buyer} ${claimed?.share.shareId}`));
      const notices = fresh.flatMap((buyer) => noticeOfUnadmitted(listing, buyer, about) ?? []);
      for (const notice of new Map(notices.map((each) => [each.about.id, each])).values()) host.notify('notice', notice);
      // The health of a feed announces its obstacle.
      if (datasetId === null || obstacle === undefined || transientErrors.includes(obstacle.code) || !isNew(obstacle.code)) continue;
      this.#onFault(obstacle);
      host.notify('notice', { about, title: say`A buyer of "${title}" gets no offer`, body: sentenceOf(obstacle.sentences.what) });
    }
    // Coins arrive without an event.
    const lacksCoins = [...this.#findings.values()].some(({ obstacle }) => obstacle?.code === 'CHAIN_INSUFFICIENT_FUNDS');
    return lacksCoins ? COINS_RECHECK_MS : 'recheck';
  }
}
