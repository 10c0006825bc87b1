/**
 * Automatically makes offers to the buyers who have ordered an owner's listings, that is, its datasets and feeds with a price
 * (docs/spec/catalogue.md). Each round goes through all buyers, withdraws stale offers, and drafts new ones within the owner's limits.
 * Each offer then runs as an ordinary background job. A round stores no progress of its own.
 * It compares the order book (book.ts) and the stored offers with the rules, so it is safe to repeat.
 * Each offer locks a deposit, the owner's guarantee. A feed is offered one period (time slice) at a time.
 * A share gives a listing's data to one invited partner.
 */

import { type AppError, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import { adoptNews } from '../../../platform/member/home/node-news.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { SLOW_RETRY_MS } from '../../../platform/scheduler/retry-policy.ts';
import { requireVersion2Dataset } from '../../../trade/datasets/terms-of-use.ts';
import { requirePublishedRequest } from '../../../trade/market/requests/published-requests.ts';
import { draftSale, sales } from '../../../trade/owner/offers.ts';
import { withdrawSale } from '../../../trade/owner/withdrawal.ts';
import { isDraft, notMetError, type SaleWork, saleDocument } from '../../../trade/rules/sale-record.ts';
import { newestListing, type StoredListing } from '../listing-records.ts';
import type { Suspension } from '../operations/listings.ts';
import { fundShare } from '../partners/coins.ts';
import { nameDelegate } from '../partners/partner-names.ts';
import { hasPaidFor, orderIn } from '../rules/order.ts';
import {
  countedOffers,
  displacedOffers,
  isPeriodDue,
  ownerLimits,
  promisedColumns,
  roomForDeposits,
  roomForOffers,
  roomForShare,
  staleOffers,
} from '../rules/owner-rules.ts';
import { sharedPeriods } from '../rules/share-rules.ts';
import { type Book, type BookState, DAY_SECONDS, type RunningOffer, shareAccount } from './book.ts';
import { type Buyer, isLive, listBuyers } from './buyers.ts';
import { depositLimit, depositLimitError } from './deposits.ts';
import type { ListingChannels, Stock, StockItem } from './ports.ts';
import { suspensionOf } from './suspension.ts';

/** What one round has found out about a listing. */
export interface Findings {
  /** The first error that kept a buyer from getting an offer. */
  error: AppError | undefined;
  readonly suspended: Suspension | undefined;
  /** The buyers who have an open request, but whom the owner has not admitted. */
  readonly unadmitted: Buyer[];
  /** A fingerprint of the listing's buyers. When it changes, the views must be refreshed. */
  state: string;
}

interface Round {
  readonly listings: readonly StoredListing[];
  /** The buyers whose offers this round has withdrawn to free their deposits. The order book does not show that yet. */
  readonly displaced: Set<Hex>;
  readonly book: BookState;
  /** The offers on the chain, and those that are being made. */
  readonly running: Map<string, RunningOffer>;
  /** The stored offers, by id. */
  readonly storedSales: ReadonlyMap<string, SaleWork>;
  readonly limit: bigint;
  readonly now: bigint;
}

const jobOf = (id: string) => ({ kind: 'offer', id }) as const;
const isAutomaticIn = ({ storedSales }: Round, { offerId }: RunningOffer) =>
  !storedSales.has(offerId) || storedSales.get(offerId)?.listed !== undefined;
const lockedDeposits = ({ running }: Round) => [...running.values()].reduce((sum, { deposit }) => sum + deposit, 0n);
const hasPaidIn = ({ book }: Round, { buyer, asks }: Buyer) =>
  asks !== undefined && hasPaidFor(asks.request.price, book.highestPaid.get(buyer));
const unsoldToday = ({ book, now }: Round, key: string) =>
  [...(book.unsold.get(key)?.values() ?? [])].filter((at) => at + DAY_SECONDS >= now).length;

function shareRoom(round: Round, listingId: Hex, shareId: Hex): number {
  const open = [...round.running.values()].filter((offer) => offer.listingId === listingId && offer.shareId === shareId && !offer.isSold);
  return roomForShare(open.length, unsoldToday(round, shareAccount(listingId, shareId)));
}

export class Responder {
  readonly stocks = new Map<Hex, Stock>();
  readonly #member: MemberContext;
  readonly #book: Book;
  readonly #channels: ListingChannels;
  readonly #requestRound: () => void;
  /** The recent failures, by request and period. */
  readonly #failed = new Map<string, { readonly atMs: number; readonly error: unknown }>();

  constructor(member: MemberContext, book: Book, channels: ListingChannels, requestRound: () => void) {
    this.#member = member;
    this.#book = book;
    this.#channels = channels;
    this.#requestRound = requestRound;
  }

  /**
   * Runs one round over all listings. If `mayOffer` is false for a listing, its stale offers are withdrawn, but no new ones are made.
   * @throws AppError `CHAIN_UNREACHABLE`
   */
  async round(listings: readonly StoredListing[], mayOffer: (stored: StoredListing) => boolean): Promise<Map<Hex, Findings>> {
    const { openHome, closing, agenda } = this.#member;
    // Most rounds only repeat the last one. A block that the news has not told of yet starts another round.
    const isResting = !agenda.hasWork && adoptNews(openHome);
    const round = await openHome.index.reading(() => this.#readRound(listings), isResting ? { freshMs: Infinity } : {});
    const all = new Map<Hex, Findings>();
    for (const stored of listings) {
      const suspended = await suspensionOf(openHome, stored);
      const findings: Findings = { error: undefined, suspended, unadmitted: [], state: '' };
      all.set(newestListing(stored).listingId, findings);
      const buyers = await listBuyers(openHome, stored, round.book, round.now);
      // Buyers who have paid before are served first, in case the limit of deposits does not allow offers to all.
      for (const buyer of buyers.sort((left, right) => Number(hasPaidIn(round, right)) - Number(hasPaidIn(round, left)))) {
        closing.throwIfAborted();
        const open = [...round.book.running.values()].filter((offer) => offer.buyer === buyer.buyer && !offer.isSold);
        findings.state += `${buyer.asks?.request.requestId} ${buyer.account.paid} ${open.length} `;
        if (buyer.state !== 'admitted' && buyer.asks !== undefined) findings.unadmitted.push(buyer);
        if (await nameDelegate(openHome, buyer.buyer, buyer.claimed)) this.#member.changed('people');
        // An order of an earlier version can be for other data, such as the dataset with its original file. Without an order to answer,
        // the buyer's open offers are withdrawn.
        const isAnswered = !suspended && buyer.asks?.listing.datasetId === newestListing(stored).datasetId;
        // Trouble with one buyer must not keep the others waiting.
        await this.#serve(round, stored, isAnswered ? buyer : { ...buyer, asks: undefined }, mayOffer(stored)).catch((error: unknown) => {
          if (!isAppError(error) || error.code === 'CHAIN_UNREACHABLE') throw error;
          findings.error ??= error;
        });
      }
    }
    await this.#channels.keys.deleteExpired(listings);
    return all;
  }

  async #readRound(listings: readonly StoredListing[]): Promise<Round> {
    const { openHome, agenda } = this.#member;
    const nowMs = openHome.clock.nowMs();
    for (const [name, { atMs }] of this.#failed) if (Math.abs(nowMs - atMs) >= 2 * SLOW_RETRY_MS) this.#failed.delete(name);

    // Read the stored offers before the book. If an offer reaches the chain in between, the book then includes it.
    const storedSales = new Map((await sales(openHome)).map((work) => [work.offerId, work]));
    const book = await this.#book.read(listings);
    const running = new Map(book.running);
    const now = await openHome.trade.timeSeconds();

    for (const work of storedSales.values()) {
      const { offerId, requestId, datasetId, listed } = work;
      if (listed === undefined) continue;
      if (work.state === 'ended' && agenda.view(jobOf(offerId)) === undefined) await this.#removeEndedSale(work);
      if (!isDraft(work) || running.has(offerId)) continue;
      const { request } = await requirePublishedRequest(openHome, requestId);
      const made = { offerId, requestId, datasetId, listingId: listed.listingId, period: listed.delivery?.period ?? null };
      const shareId = orderIn(request.words)?.share?.id;
      running.set(offerId, { ...made, buyer: request.buyer, shareId, deposit: depositOf(request), isSold: false, atSeconds: Number(now) });
    }
    return { listings, displaced: new Set(), book, running, storedSales, limit: await depositLimit(openHome), now };
  }

  /** Removes the document of a delivery, a key trade or an unsold offer, because the chain has its history. A sold dataset keeps its document. */
  async #removeEndedSale(work: SaleWork): Promise<void> {
    const isUnsold = work.state === 'ended' && work.outcome === 'unsold';
    if (isUnsold || work.listed?.delivery || work.listed?.isKeyTrade)
      await this.#member.openHome.documents.remove(saleDocument(work.offerId));
  }

  async #serve(round: Round, stored: StoredListing, buyer: Buyer, mayOffer: boolean): Promise<void> {
    if (round.displaced.has(buyer.buyer)) return;
    const { listingId, partnersOnly } = newestListing(stored);
    const asks = buyer.state === 'admitted' ? buyer.asks : undefined;
    // An offer that was restored from the recovery phrase looks manual, but all offers of a share are automatic.
    const isAutomatic = (offer: RunningOffer) => partnersOnly || isAutomaticIn(round, offer);
    const open = () => [...round.running.values()].filter((offer) => offer.buyer === buyer.buyer && !offer.isSold);
    const listingOffers = () => open().filter((offer) => offer.listingId === listingId);
    const usesChannel = asks !== undefined && (await this.#channels.keys.reconcile(stored, buyer));
    const automatic = listingOffers().filter(isAutomatic);
    const unwantedPeriods = automatic.filter(({ period }) => usesChannel && period !== null);
    const stale = [...new Set([...staleOffers(automatic, asks?.request.requestId), ...unwantedPeriods])];
    for (const offer of stale) await this.#takeBack(round, stored, offer);
    // After withdrawing an offer, wait for the next round, which will know whether the buyer bought it at the last moment.
    if (stale.length > 0 || asks === undefined || !mayOffer) return;

    const errors: unknown[] = await Array.fromAsync(listingOffers().filter(isAutomatic), (offer) => this.#resumeJob(round, offer));
    const counted = asks.listing.feed === null ? open().length : countedOffers(open().length, listingOffers().length);
    const buyerRoom = roomForOffers(counted, hasPaidIn(round, buyer), ownerLimits, unsoldToday(round, buyer.buyer));
    const room = buyerRoom === 0 && partnersOnly && buyer.claimed ? shareRoom(round, listingId, buyer.claimed.share.shareId) : buyerRoom;
    const deposit = depositOf(asks.request);

    const failureKeyOf = (period: number | null) => `${asks.request.requestId} ${period}`;
    const isPaused = (period: number | null) => {
      const failure = this.#recentFailure(failureKeyOf(period));
      errors.push(failure?.error);
      return failure !== undefined;
    };
    const dueItems = async () => {
      if (!usesChannel) return this.#dueItems(asks, buyer, listingOffers(), room, isPaused);
      return listingOffers().length > 0 || isPaused(null) ? [] : this.#channels.keys.dueItems(stored, buyer);
    };
    const items = room === 0 ? [] : await dueItems();
    for (const item of items.length > 0 && (await isLive(this.#member.openHome, buyer, round.now)) ? items : []) {
      await this.#makeRoom(round, buyer, deposit);
      if (partnersOnly && item === items[0]) await fundShare(this.#member.openHome, stored, buyer.buyer, asks.listing.price);
      await this.#offer(round, asks, buyer.claimed, item).catch((error: unknown) => {
        if (!isAppError(error) || error.code === 'CHAIN_UNREACHABLE') throw error;
        this.#failed.set(failureKeyOf(item.delivery?.period ?? null), { atMs: this.#member.openHome.clock.nowMs(), error });
        errors.push(error);
      });
    }

    // The owner can do nothing about a request without a key, or about a feed that deletes an expired dataset while its offer is being made.
    const unreported = ['REQUEST_WITHOUT_KEY', ...(asks.listing.feed === null ? [] : ['DATASET_DELETED'])];
    const error = errors.find((each) => isAppError(each) && !unreported.includes(each.code));
    if (error !== undefined) throw error;
  }

  /**
   * Withdraws old offers to other buyers, if the new deposit would otherwise exceed the owner's limit.
   * @throws AppError `LISTING_DEPOSIT_LIMIT`
   */
  async #makeRoom(round: Round, buyer: Buyer, deposit: bigint): Promise<void> {
    const fits = () => roomForDeposits(deposit, lockedDeposits(round), round.limit) > 0;
    if (fits()) return;
    const open = [...round.running.values()].filter(({ isSold }) => !isSold);
    const unsoldAt = [...(round.book.unsold.get(buyer.buyer)?.values() ?? [])].map(Number);
    const waiting = {
      open: open.filter((offer) => offer.buyer === buyer.buyer).length,
      hasPaid: hasPaidIn(round, buyer),
      lastUnsoldAtSeconds: unsoldAt.length === 0 ? null : Math.max(...unsoldAt),
    };

    const automatic = open.filter((offer) => isAutomaticIn(round, offer));
    for (const offer of displacedOffers(automatic, lockedDeposits(round) + deposit - round.limit, waiting, Number(round.now))) {
      round.displaced.add(offer.buyer);
      await this.#takeBack(
        round,
        round.listings.find((stored) => newestListing(stored).listingId === offer.listingId) as StoredListing,
        offer,
      );
    }
    if (!fits()) throw depositLimitError();
  }

  #recentFailure(name: string): { readonly error: unknown } | undefined {
    const failure = this.#failed.get(name);
    return failure && Math.abs(this.#member.openHome.clock.nowMs() - failure.atMs) < SLOW_RETRY_MS ? failure : undefined;
  }

  async #dueItems(
    { request, listing }: NonNullable<Buyer['asks']>,
    { account, claimed }: Buyer,
    open: readonly RunningOffer[],
    count: number,
    isPaused: (period: number | null) => boolean,
  ): Promise<readonly StockItem[]> {
    const { subscription } = request.order;
    if (listing.datasetId !== null) return open.length > 0 || isPaused(null) ? [] : [{ datasetId: listing.datasetId, delivery: null }];
    if (subscription === undefined || listing.feed === null) return [];
    const { first, last } = claimed ? sharedPeriods(listing.feed.cadence, claimed.share, subscription) : subscription;
    const offered = new Set(open.map(({ period }) => period));
    // Selling a period that has arrived through a channel would only publish that the machine ran.
    const share = claimed && { listingId: listing.listingId, shareId: claimed.share.shareId };
    const sent = share && (await this.#channels.acknowledged(share));
    const isDue = (period: number) =>
      isPeriodDue(period, { first, last }, offered, account.bought) && sent?.get(period) === undefined && !isPaused(period);
    const wanted = { listing, first, last, bought: account.bought, isDue, count };
    const items = (await this.stocks.get(listing.listingId)?.next(wanted)) ?? [];
    return items.filter(({ delivery }) => delivery !== null && isDue(delivery.period)).slice(0, count);
  }

  async #offer(
    round: Round,
    asks: NonNullable<Buyer['asks']>,
    claimed: Buyer['claimed'],
    { datasetId, delivery, withheld }: StockItem,
  ): Promise<void> {
    const { request, listing } = asks;
    const { openHome, agenda } = this.#member;
    const { listingId, terms } = listing;
    const { requestId, buyer } = request;
    const partnerKey = claimed?.partnerKey;
    const seal = partnerKey && { partnerKey, requirementHash: String(request.requirementHash), everyReading: listing.everyReading };
    assert((seal !== undefined) === (listing.sealedData === true), 'the admitted partner of a sealed share has signed a key');
    const ofFeed = delivery ? { delivery, skipsOverlaps: !round.book.hasExclusive } : ({ isKeyTrade: true, skipsOverlaps: true } as const);
    const withTests = request.testedSlots !== null;
    const ofTests = withTests && { withTests, ...(withheld && { withheld }) };
    const listed = { listingId, terms, ...(listing.feed && ofFeed), ...(seal && { seal }), ...ofTests };
    await requireVersion2Dataset(openHome, datasetId);
    const columns = promisedColumns(listing, (await (await openHome.tables).document(datasetId)).columns, withTests);
    if (columns === null) throw notMetError();

    // The owner has promised these conditions, so their units are not in doubt.
    const preview = delivery === null ? listing.preview?.level : undefined;
    const choices = { listed, columns, acceptUnits: true, preview, requestHash: request.requestHash };
    const { offerId } = await draftSale(openHome, this.#member.ownerPolicy, requestId, datasetId, choices, {
      signal: this.#member.closing,
    });
    const period = delivery?.period ?? null;
    const made = { offerId, listingId, buyer, requestId, datasetId, period, shareId: claimed?.share.shareId };
    round.running.set(offerId, { ...made, deposit: depositOf(request), isSold: false, atSeconds: Number(round.now) });
    await agenda.add(jobOf(offerId));
  }

  /** Gives an offer a job if a crash has left it without one, and retries a job that has failed. Returns the job's error. */
  async #resumeJob({ storedSales }: Round, { offerId }: RunningOffer): Promise<unknown> {
    const { agenda, openHome } = this.#member;
    const work = storedSales.get(offerId);
    const job = agenda.view(jobOf(offerId));
    if (work === undefined || (job !== undefined && job.state !== 'failed' && job.state !== 'paused')) return undefined;
    if (Math.abs(openHome.clock.nowMs() - (job?.restingSinceMs ?? 0)) >= SLOW_RETRY_MS) await agenda.add(jobOf(offerId));
    return job?.error;
  }

  async #takeBack(round: Round, { pseudonymIndex }: StoredListing, offer: RunningOffer): Promise<void> {
    const { offerId, requestId, datasetId, listingId } = offer;
    const { openHome, agenda, closing, changed } = this.#member;
    const load = () => openHome.documents.load(saleDocument(offerId));
    await agenda.remove(jobOf(offerId));
    // After a restored backup, the offer may have no local document, so we build a minimal one.
    const baseFields = { offerId, requestId, datasetId, pseudonymIndex, positions: [0], listed: { listingId, terms: null } };
    const work: SaleWork = (await load()) ?? { version: 2, state: 'offered', ...baseFields };
    try {
      if (await withdrawSale(openHome, work, closing)) round.running.delete(offerId);
    } finally {
      const left = await load();
      if (left?.state === 'ended') await this.#removeEndedSale({ ...left, ...(work.listed && { listed: work.listed }) });
      else if (left?.state === 'offered') await agenda.add(jobOf(offerId));
    }
    changed('offers');
    this.#requestRound();
  }
}
