/**
 * Maintains a subscriber's *books* for one feed: an in-memory record of the requests, offers and payments of one buyer account.
 * A feed is a machine's readings, delivered one period (such as an hour) at a time. A subscription decides from its books what to buy next.
 * The books are built from the index, the local database of blockchain events.
 * After the first full read, only the requests and offers that new blocks have changed are read again.
 */

import type { Hex } from '../../base/bytes.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import type { IndexTables } from '../../platform/chain/index/index-tables.ts';
import { type Archive, archiveOf } from '../../platform/home/archive.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import type { ChainChanges, IndexedOffer, IndexedRequest } from '../../platform/rules/chain/chain-index.ts';
import { deliveryIn } from '../../platform/rules/market/delivery-claim.ts';
import { describedHash } from '../../platform/rules/market/messages.ts';
import { statedIn } from '../../trade/rules/offer-description.ts';
import { provedIn } from '../listings/rules/as-listed.ts';
import { orderIn, testedSlotsIn } from '../listings/rules/order.ts';
import { lacksKey } from '../listings/rules/share-rules.ts';
import { splitOffers } from './purchases/archived-offers.ts';
import { keptPeriods } from './purchases/kept-deliveries.ts';
import { sentPeriodsOf } from './purchases/stored-messages.ts';
import { laterSubscriptions } from './rules/buyer-rules.ts';
import { FeedBooks, type FeedOffer, type FeedRequest, type KeptPeriod } from './rules/feed-books.ts';
import { limitsIn } from './rules/limits.ts';

/**
 * Converts an indexed offer into an entry of the books.
 * The offer's `words` is its published JSON description, and `answer` is the hash of its offered columns.
 */
export function feedOffer(tables: IndexTables, offer: IndexedOffer, subscriptionId: Hex): FeedOffer {
  const { offerId, market, state, owner, price, dueAt, answer, words } = offer;
  return {
    offerId: String(offerId),
    requestId: offer.requestId,
    subscriptionId,
    market,
    state,
    owner,
    price,
    dueAt: Number(dueAt),
    described: describedHash(answer, words),
    terms: statedIn(words).terms,
    delivery: deliveryIn(words),
    proved: provedIn(words),
    recordedSeconds: tables.recordedSeconds(offer.datasetId),
  };
}

export class Bookkeeper {
  /** Stops following the index. */
  readonly close: () => void;
  readonly #openHome: ReadingHome;
  readonly #archive: Archive;
  readonly #account: ChainAccount;
  readonly #listingId: Hex;
  readonly #changed = { requests: new Set<Hex>(), offers: new Set<bigint>() };
  /** Undefined if everything must be read again. */
  #books: FeedBooks | undefined;
  /**
   * The periods whose data has arrived, but whose sale was lost in a restore of the network.
   * Only the recovery from such a restore adds to this list, and that recovery reopens the program, so reading the list once is enough.
   */
  #kept: KeptPeriod[] | undefined;

  constructor(openHome: ReadingHome, account: ChainAccount, listingId: Hex) {
    const { home, index } = openHome;
    this.#openHome = openHome;
    this.#archive = archiveOf(home);
    this.#account = account;
    this.#listingId = listingId;
    this.close = index.onChange((changes) => {
      if (changes.everything) this.#books = undefined;
      for (const requestId of this.#requestsIn(changes)) {
        this.#changed.requests.add(requestId);
        for (const offerId of changes.offersByRequest.get(requestId) ?? []) this.#changed.offers.add(offerId);
      }
    });
  }

  /** Whether new blocks may concern a subscription. The account's trades in other feeds do not, nor do those of its successors. */
  isAffectedBy(changes: ChainChanges, subscriptionId: Hex): boolean {
    const books = this.#books;
    if (changes.everything) return true;
    if (books === undefined) return changes.accounts.has(this.#account.address);
    return this.#requestsIn(changes).some((requestId) => {
      const request = books.requests.get(requestId);
      return request === undefined || !laterSubscriptions(books, subscriptionId).has(request.subscriptionId);
    });
  }

  /** Returns the books at the newest final block. @throws AppError `CHAIN_UNREACHABLE` */
  async read(): Promise<{ readonly books: FeedBooks; readonly blockSeconds: number }> {
    this.#kept ??= await keptPeriods(this.#openHome, this.#account.address, this.#listingId);
    return this.#openHome.index.read((tables, { seconds, hash }) => {
      const known = this.#books;
      // Drop the cached books until this update has succeeded, so that a failure cannot leave them with half of a block applied.
      this.#books = undefined;
      const books = known ?? new FeedBooks(sentPeriodsOf(this.#openHome, { buyer: this.#account.address, listingId: this.#listingId }));
      const { requests, offers } = this.#changed;
      if (known === undefined) {
        for (const requestId of requestsByListing(tables, hash, this.#account.address).get(this.#listingId) ?? [])
          this.#noteRequest(books, tables, tables.request(requestId));
        const others = [...books.requests.values()].flatMap((request) => this.#noteArchived(books, tables, request));
        for (const offer of others) noteOffer(books, tables, offer);
        for (const kept of this.#kept ?? []) books.noteKept(kept);
      } else {
        for (const requestId of requests) this.#noteRequest(books, tables, tables.request(requestId));
        for (const offerId of offers) noteOffer(books, tables, tables.offer(offerId));
      }
      requests.clear();
      offers.clear();
      this.#books = books;
      return { books, blockSeconds: seconds };
    });
  }

  /** Makes the next `read` rebuild the books, which frees the memory of newly archived deliveries. */
  reset(): void {
    this.#books = undefined;
  }

  /**
   * Returns the changed requests that belong to this feed: those in the books, those not yet read, and those just published.
   * None may be missed, because the check before signing a purchase relies on complete books.
   */
  #requestsIn(changes: ChainChanges): Hex[] {
    if (!changes.accounts.has(this.#account.address)) return [];
    const published = listingsOrderedIn(changes);
    const isKnown = (requestId: Hex) => this.#books?.requests.has(requestId) || this.#changed.requests.has(requestId);
    return [...changes.requests].filter((requestId) => isKnown(requestId) || published.get(requestId) === this.#listingId);
  }

  /** Adds a request's archived periods to the books, and returns its unarchived offers. */
  #noteArchived(books: FeedBooks, tables: IndexTables, request: FeedRequest): IndexedOffer[] {
    const { periods, offers } = splitOffers(tables, this.#archive, request.requestId);
    books.noteArchived(request, periods, (period) => this.#archive.offerOf(request.requestId, period));
    return offers;
  }

  #noteRequest(books: FeedBooks, tables: IndexTables, request: IndexedRequest | undefined): void {
    const order = request?.buyer === this.#account.address ? orderIn(request.words) : null;
    if (request === undefined || order?.listing !== this.#listingId || order.subscription === undefined) return;
    const { requestId, market, words, atSeconds, deadline } = request;
    books.noteRequest({
      requestId,
      subscriptionId: order.subscription.id,
      market,
      version: order.version,
      hasTests: testedSlotsIn(words) !== null,
      lacksKey: lacksKey(request),
      price: request.price,
      publishedAt: atSeconds,
      deadline: Number(deadline),
      isClosed: tables.named('Closed', requestId).length > 0,
      limits: limitsIn(words, this.#account.privateKey, order.subscription.last),
      channel: order.channel && order.share && { shareId: order.share.id },
    });
  }
}

type ListingIds = ReadonlyMap<string | undefined, Hex | undefined>;
const orderedListings = new WeakMap<ChainChanges, ListingIds>();

/** Returns the listing that each new request names. The result is cached, so all subscriptions share one parsing. */
function listingsOrderedIn(changes: ChainChanges): ListingIds {
  return orderedListings.getOrInsertComputed(changes, () => {
    const published = changes.events.filter(({ event }) => event === 'Published');
    return new Map(published.map(({ fields }) => [fields.requestId, orderIn(fields.words ?? '')?.listing]));
  });
}

type RequestIds = ReadonlyMap<Hex | undefined, readonly Hex[]>;
const lastRequests = new WeakMap<IndexTables, { readonly stamp: string; readonly ids: RequestIds }>();

/** Returns a buyer's requests by listing, oldest first. The result is cached, because all subscriptions start at the same block. */
function requestsByListing(tables: IndexTables, block: Hex, buyer: Hex): RequestIds {
  const stamp = `${block} ${buyer} ${tables.revisionOf(buyer)}`;
  const last = lastRequests.get(tables);
  if (last?.stamp === stamp) return last.ids;
  const groups = Map.groupBy(tables.requests({ buyers: [buyer] }).items.reverse(), ({ words }) => orderIn(words)?.listing);
  const ids = new Map([...groups].map(([listingId, requests]) => [listingId, requests.map(({ requestId }) => requestId)]));
  lastRequests.set(tables, { stamp, ids });
  return ids;
}

function noteOffer(books: FeedBooks, tables: IndexTables, offer: IndexedOffer | undefined): void {
  const request = offer && books.requests.get(offer.requestId);
  if (offer !== undefined && request !== undefined) books.noteOffer(feedOffer(tables, offer, request.subscriptionId));
}
