/**
 * An owner's order book: an in-memory summary of the buyers' requests, the running offers and the sales for each listing. A listing is a
 * dataset or feed with a price, and may also serve shares, which give it to invited partners. The book reads the local index of the chain
 * once, and then only the entries that new blocks change. So the work for one delivery does not grow with the number of earlier ones. The
 * field `words` is the published JSON description of a request or an offer.
 * Only the periods that were delivered under each share are also stored in the home.
 */

import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { IndexTables, SaleGroup } from '../../../platform/chain/index/index-tables.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import type { IndexedOffer, IndexedRequest } from '../../../platform/rules/chain/chain-index.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { deliveryIn } from '../../../platform/rules/market/delivery-claim.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { ifWritable } from '../../../platform/system/atomic-file.ts';
import { parsePublished } from '../../../proofs/conditions/requirement.ts';
import { saleDocument } from '../../../trade/rules/sale-record.ts';
import { requestHashOf } from '../../../trade/rules/seals/recipient.ts';
import { PeriodSet, runShape } from '../../periods/rules/period-set.ts';
import { periodAt } from '../../periods/rules/periods.ts';
import { listingDocument, newestListing, type StoredListing } from '../listing-records.ts';
import { type Order, orderIn, testedSlotsIn } from '../rules/order.ts';
import type { ListingRequest } from '../rules/owner-rules.ts';
import { sharesOf } from './partners.ts';

export interface BookedRequest extends ListingRequest, Pick<IndexedRequest, 'market' | 'blockNumber'> {
  /** The contract in which the buyer wants the proofs of its tests. */
  readonly testRecords: Hex | undefined;
  readonly requestHash: Hex;
}

/**
 * The items of a listing that a buyer has bought. For a feed, an item is the number of a period (one time slice).
 * For a dataset or a channel's key, it is the id of the request that bought it.
 */
class ItemSet {
  readonly #periods = new PeriodSet();
  readonly #requests = new Set<Hex>();

  get size(): number {
    return this.#periods.size + this.#requests.size;
  }

  has(item: number | Hex): boolean {
    return typeof item === 'number' ? this.#periods.has(item) : this.#requests.has(item);
  }

  add(item: number | Hex): void {
    if (typeof item === 'number') this.#periods.add(item);
    else this.#requests.add(item);
  }
}

/** One buyer's dealings with one listing. */
export interface BuyerAccount {
  /** Oldest first. Requests that have lapsed are dropped from the front. */
  requests: BookedRequest[];
  /** All requests, including expired ones, grouped by subscription and version of the listing. The key is {@link historyKey}. */
  readonly history: Map<string, Map<Hex, ListingRequest>>;
  readonly bought: ItemSet;
  readonly paidFor: ItemSet;
  paid: number;
  earned: bigint;
}

/** An offer for a listing that holds a deposit, or will hold one. */
export interface RunningOffer {
  readonly offerId: string;
  readonly listingId: Hex;
  readonly buyer: Hex;
  readonly requestId: Hex;
  /** The share under which the buyer has asked for the data, if any. */
  readonly shareId?: Hex | undefined;
  readonly datasetId: Hex;
  readonly period: number | null;
  readonly deposit: bigint;
  readonly isSold: boolean;
  /** The time of the offer's block. For an offer that is still a draft, the time at which the owner's program found the draft. */
  readonly atSeconds: number;
}

interface ListingState {
  readonly accounts: Map<Hex, BuyerAccount>;
  /** What was bought under each share, with the items of {@link ItemSet}. */
  readonly shared: Map<Hex, Set<number | Hex>>;
  /** The periods sold under each share that may not be saved to disk yet. */
  readonly unrecorded: Map<Hex, PeriodSet>;
}

export interface BookState {
  readonly listings: ReadonlyMap<Hex, ListingState>;
  readonly running: Map<string, RunningOffer>;
  /** For each share with a channel, the periods that this home has offered. Other sales are forged (K9 in docs/spec/channels.md). */
  readonly offered: ReadonlyMap<Hex, PeriodSet>;
  /** The highest price that each buyer has paid this owner, for anything. */
  readonly highestPaid: Map<Hex, bigint>;
  /** For each buyer and each {@link shareAccount}, the offers that ended unsold within the last day, and when. */
  readonly unsold: Map<string, Map<string, bigint>>;
  /** Whether this owner has an exclusive offer or sale. */
  hasExclusive: boolean;
}

const PAGE = 500;
export const DAY_SECONDS = 86_400n;

const idOf = (stored: StoredListing): Hex => newestListing(stored).listingId;
export const historyKey = ({ version, subscription }: Order): string => `${version} ${subscription?.id}`;

/**
 * Returns the key under which a share's unsold offers are counted.
 * It includes the listing's id, because a request for another listing could name the same share.
 */
export const shareAccount = (listingId: Hex, shareId: Hex): string => `${listingId} ${shareId}`;

export class Book {
  readonly #openHome: ReadingHome;
  readonly #requests = new Set<Hex>();
  readonly #offers = new Set<bigint>();
  readonly #offered = new Map<Hex, PeriodSet>();
  readonly #recording = createQueue();
  #cached: { readonly of: string; readonly book: BookState } | undefined;
  readonly close: () => void;

  /** `onChange` is called whenever the index of the chain has changed. `isRelevant` says whether the change may concern a listing. */
  constructor(openHome: ReadingHome, onChange: (isRelevant: boolean) => void) {
    this.#openHome = openHome;
    this.close = openHome.index.onChange(({ everything, requests, offers, accounts }) => {
      if (everything) this.#cached = undefined;
      const isOwn = openHome.pseudonyms.some(({ address }) => accounts.has(address));
      if (this.#cached !== undefined) {
        for (const requestId of requests) this.#requests.add(requestId);
        if (isOwn) for (const offerId of offers) this.#offers.add(offerId);
      }
      onChange(everything || isOwn || requests.size > 0);
    });
  }

  /**
   * Updates and returns the book, and saves the new deliveries of shares. `listings` must be all of the owner's listings.
   * @throws AppError `CHAIN_UNREACHABLE`
   */
  async read(listings: readonly StoredListing[]): Promise<BookState> {
    for (const stored of listings)
      for (const [shareId, state] of Object.entries(stored.channels ?? {}) as [Hex, 'on' | 'off'][])
        if (state === 'off') this.#offered.delete(shareId);
        else if (!this.#offered.has(shareId)) this.#offered.set(shareId, await offeredPeriods(this.#openHome, idOf(stored), shareId));
    const book = await this.#readIndex(listings.map(idOf));
    for (const [listingId, { unrecorded }] of book.listings) {
      if (unrecorded.size === 0) continue;
      const sold = new Map(unrecorded);
      unrecorded.clear();
      // If this write fails, the next start of the program finds these sales on the chain again.
      await this.#recording(() => ifWritable(() => recordDeliveries(this.#openHome, listingId, sold)));
    }
    return book;
  }

  #readIndex(listingIds: readonly Hex[]): Promise<BookState> {
    const owners = this.#openHome.pseudonyms.map(({ address }) => address);
    const of = [...owners, ...listingIds].join();
    return this.#openHome.index.read((tables, { seconds }) => {
      const cachedBook = this.#cached?.of === of ? this.#cached.book : undefined;
      const book = cachedBook ?? emptyBook(listingIds, this.#offered);
      // Drop the cache during the update, so the next call rebuilds the book if the code below fails.
      this.#cached = undefined;

      const requests = cachedBook ? [...this.#requests].map((id) => tables.request(id)) : allItems((page) => tables.requests({}, page));
      const notSummarised = { owners, states: ['open', 'sold', 'unsold'] } as const;
      const offers = cachedBook ? [...this.#offers].map((id) => tables.offer(id)) : allItems((page) => tables.offers(notSummarised, page));
      for (const request of requests) if (request !== undefined) noteRequest(book, request);
      for (const owner of cachedBook ? [] : owners) for (const sales of tables.endedSales(owner)) noteSales(book, sales);
      for (const offer of offers) if (offer !== undefined && owners.includes(offer.owner)) noteOffer(book, tables, offer);

      forgetOld(book, BigInt(seconds));
      this.#requests.clear();
      this.#offers.clear();
      this.#cached = { of, book };
      return book;
    });
  }
}

function emptyBook(listingIds: readonly Hex[], offered: BookState['offered']): BookState {
  const emptyListing = (): ListingState => ({ accounts: new Map(), shared: new Map(), unrecorded: new Map() });
  const listings = new Map(listingIds.map((listingId) => [listingId, emptyListing()]));
  return { listings, offered, running: new Map(), highestPaid: new Map(), unsold: new Map(), hasExclusive: false };
}

/** Yields all items, oldest first, with one page in memory. */
function* allItems<Item>(read: (page: { offset: number; limit: number }) => { items: Item[]; total: number }): Generator<Item> {
  for (let end = read({ offset: 0, limit: 0 }).total; end > 0; end -= PAGE)
    yield* read({ offset: Math.max(0, end - PAGE), limit: Math.min(end, PAGE) }).items.reverse();
}

export function ensureAccount({ listings }: BookState, listingId: Hex, buyer: Hex): BuyerAccount | undefined {
  const emptyAccount = () => ({ requests: [], history: new Map(), bought: new ItemSet(), paidFor: new ItemSet(), paid: 0, earned: 0n });
  return listings.get(listingId)?.accounts.getOrInsertComputed(buyer, emptyAccount);
}

function noteRequest(book: BookState, { words, ...request }: IndexedRequest): void {
  const order = orderIn(words);
  const account = order && ensureAccount(book, order.listing, request.buyer);
  if (!order || !account) return;
  const testedSlots = testedSlotsIn(words);
  const testRecords = testedSlots === null ? undefined : (parsePublished(words)?.testRecords as Hex | undefined);
  const booked = { ...request, order, testedSlots, testRecords, requestHash: requestHashOf({ ...request, words }) };
  const at = account.requests.findIndex(({ requestId }) => requestId === request.requestId);
  account.requests[at === -1 ? account.requests.length : at] = booked;
  account.requests.sort((left, right) => left.blockNumber - right.blockNumber);
  if (order.subscription === undefined) return;
  account.history.getOrInsert(historyKey(order), new Map()).set(request.requestId, booked);
}

function noteOffer(book: BookState, tables: IndexTables, offer: IndexedOffer): void {
  const { buyer, requestId, datasetId, state } = offer;
  const request = tables.request(requestId);
  if (request === undefined) return;
  const period = deliveryIn(offer.words)?.period ?? null;
  if (state === 'open') book.hasExclusive ||= request.exclusiveUntil !== 0n;
  else if (state !== 'unsold') noteSales(book, { request, state, periods: [period] });

  const { listing: listingId, share } = orderIn(request.words) ?? {};
  const account = listingId && ensureAccount(book, listingId, buyer);
  if (!listingId || !account) return;
  const offerId = String(offer.offerId);
  const isSold = state === 'sold';
  if (state === 'open' || isSold) {
    const item = { offerId, listingId, buyer, requestId, datasetId, period };
    book.running.set(offerId, { ...item, shareId: share?.id, deposit: depositOf(offer), isSold, atSeconds: offer.atSeconds });
  } else book.running.delete(offerId);
  if (state !== 'unsold') return;
  for (const key of share ? [buyer, shareAccount(listingId, share.id)] : [buyer])
    book.unsold.getOrInsert(key, new Map()).set(`${offerId} ${offer.dueAt}`, offer.dueAt);
}

function noteSales(book: BookState, { request, state, periods: claimed }: SaleGroup): void {
  const { buyer, requestId, price } = request;
  if (state === 'paid' && price > (book.highestPaid.get(buyer) ?? 0n)) book.highestPaid.set(buyer, price);
  book.hasExclusive ||= request.exclusiveUntil !== 0n;

  const { listing: listingId, share, subscription } = orderIn(request.words) ?? {};
  const account = listingId && ensureAccount(book, listingId, buyer);
  if (!listingId || !account) return;
  const { shared, unrecorded } = book.listings.get(listingId) as ListingState;
  const offered = share && book.offered.get(share.id);
  const periods = claimed.filter((period) => period === null || offered?.has(period) !== false);
  // An entry without periods stands for a delivered dataset, so a key trade must not make one.
  if (share && (subscription === undefined || periods.some((period) => period !== null))) {
    const sold = unrecorded.getOrInsertComputed(share.id, () => new PeriodSet());
    for (const period of periods) if (period !== null) sold.add(period);
  }
  for (const item of periods.map((period) => period ?? requestId)) {
    const isKeyTrade = share !== undefined && subscription !== undefined && item === requestId;
    if (share && !isKeyTrade) shared.getOrInsertComputed(share.id, () => new Set()).add(item);
    account.bought.add(item);
    if (state !== 'paid' || account.paidFor.has(item)) continue;
    account.paidFor.add(item);
    if (!isKeyTrade) account.paid++;
    account.earned += price;
  }
}

function forgetOld({ listings, unsold }: BookState, seconds: bigint): void {
  for (const { accounts } of listings.values())
    for (const { requests } of accounts.values()) while (requests.length > 1 && (requests[0]?.deadline ?? 0n) < seconds) requests.shift();
  for (const [key, offers] of unsold) {
    for (const [name, endedAt] of offers) if (endedAt + DAY_SECONDS < seconds) offers.delete(name);
    if (offers.size === 0) unsold.delete(key);
  }
}

/**
 * The periods that were delivered under each share of one listing, by the share's id. A delivered dataset has an entry without periods.
 * Entries are never removed, because a network that is restored from a backup forgets sales whose data the partner already has.
 */
const deliveredDocument = documentFamily(
  'delivered-',
  z.strictObject({ version: z.literal(1), shares: z.record(z.string(), z.array(runShape)) }),
);

/** Returns the periods that were delivered under a share, or undefined if nothing was delivered. */
export async function recordedDeliveries(home: LocalHome, listingId: Hex, shareId: Hex): Promise<PeriodSet | undefined> {
  const runs = (await home.record(deliveredDocument(listingId)))?.shares[shareId];
  return runs && new PeriodSet(runs);
}

/** Returns the periods that were delivered under a share, and those of the listing's offers that this home is still following. */
async function offeredPeriods(home: LocalHome, listingId: Hex, shareId: Hex): Promise<PeriodSet> {
  // Read the offers first, because an offer's document is removed only after its sale is recorded.
  const offers = await home.records(saleDocument);
  const periods = (await recordedDeliveries(home, listingId, shareId)) ?? new PeriodSet();
  for (const { listed } of offers) if (listed?.listingId === listingId && listed.delivery) periods.add(listed.delivery.period);
  return periods;
}

/** Adds sales to the record. The chain can claim any sale, so only own shares and ended periods count. Calls must not overlap. */
async function recordDeliveries(home: LocalHome, listingId: Hex, sold: ReadonlyMap<Hex, PeriodSet>): Promise<void> {
  const listing = await home.record(listingDocument(listingId));
  const known = (await home.record(deliveredDocument(listingId)))?.shares ?? {};
  const changed: typeof known = {};
  const feed = listing && newestListing(listing).feed;
  const lastEnded = feed ? periodAt(feed.cadence, home.clock.nowMs()) - 1 : Infinity;
  for (const { shareId } of listing === undefined ? [] : sharesOf(listing)) {
    const periods = new PeriodSet(known[shareId]);
    const added = sold.get(shareId)?.list([0, lastEnded], periods);
    if (added === undefined || (added.length === 0 && shareId in known)) continue;
    for (const period of added) periods.add(period);
    changed[shareId] = periods.runs;
  }
  if (Object.keys(changed).length > 0)
    await home.documents.save(deliveredDocument(listingId), { version: 1, shares: { ...known, ...changed } });
}
