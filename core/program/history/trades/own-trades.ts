/**
 * Keeps an in-memory list of the member's trades, from which the lists of offers and payments are built. Each trade joins an offer on the
 * chain with the home's record of the sale or purchase (`work`). After the first read, only the offers that new blocks have changed are
 * read again. The home is the folder with this member's keys and data. A subscription's finished purchases, called deliveries, are moved
 * into an archive there, and are loaded only on demand.
 */

import { setImmediate } from 'node:timers/promises';
import type { Hex } from '../../../base/bytes.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { splitOffers } from '../../../features/subscriptions/purchases/archived-offers.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import { type Archive, archiveOf } from '../../../platform/home/archive.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import type { RoleName } from '../../../platform/operations/shapes.ts';
import type { IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { saleStates, type TradeOffer } from '../../../platform/rules/market/market.ts';
import { unarchivedPurchases } from '../../../trade/buyer/purchases.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { type BoughtWork, boughtDocument } from '../../../trade/rules/purchase-workflow.ts';
import type { SaleWork } from '../../../trade/rules/sale-record.ts';
import { largeSellers } from './large-sellers.ts';

interface PricedOffer extends TradeOffer {
  readonly price: bigint;
}

/** One side of a trade. A member who buys its own offer has two of them. */
export interface OwnTrade {
  readonly offerId: string;
  readonly side: RoleName;
  readonly requestId: Hex;
  readonly datasetId: Hex;
  /** Null if the offer is not on the chain, or if the chain was not read. */
  readonly offer: PricedOffer | null;
  readonly work: SaleWork | BoughtWork | undefined;
}

export async function pricedOffer({ trade }: ReadingHome, offerId: bigint): Promise<PricedOffer | null> {
  const offer = await trade.offer(offerId);
  const request = offer && (await trade.request(offer.requestId));
  return offer && request && { ...offer, price: request.price };
}

export function sidesIn({ pseudonyms }: LocalHome, { owner, buyer }: TradeOffer): RoleName[] {
  const has = (party: Hex) => pseudonyms.some(({ address }) => address === party);
  return [...(has(owner) ? ['owner' as const] : []), ...(has(buyer) ? ['consumer' as const] : [])];
}

/** The cache is rebuilt after this many changes, so that finished trades do not pile up in a program that runs for months. */
const CHANGES_MAX = 10_000;

class TradeCache {
  readonly #openHome: ReadingHome;
  readonly #mutex = createQueue();
  /**
   * The cached offers. `#pseudonyms` says how many of the member's accounts they cover, so setting it to 0 forces a full read.
   * A change replaces the map.
   */
  #offers: ReadonlyMap<string, PricedOffer> = new Map();
  #pseudonyms = 0;
  #archiveRevision = 0;
  #changes = 0;
  readonly #changed = new Set<bigint>();
  #joined: { readonly from: readonly unknown[]; readonly trades: readonly OwnTrade[] } | undefined;

  constructor(openHome: ReadingHome) {
    this.#openHome = openHome;
    openHome.index.onChange(({ everything, accounts, offers }) => {
      if (everything) this.#pseudonyms = 0;
      if (!openHome.pseudonyms.some(({ address }) => accounts.has(address))) return;
      for (const offerId of offers) this.#changed.add(offerId);
      this.#changes += offers.size;
      if (this.#changes < CHANGES_MAX) return;
      this.#changes = 0;
      this.#pseudonyms = 0;
      this.#changed.clear();
    });
  }

  async trades(readsChain: boolean): Promise<readonly OwnTrade[]> {
    // This read makes the index catch up, which reports the changed offers.
    if (readsChain) await this.#openHome.trade.blockSeconds();
    const offers = readsChain ? await this.#mutex(() => this.#readOffers()) : undefined;
    const sold = await sales(this.#openHome);
    const bought = await unarchivedPurchases(this.#openHome);
    const archive = archiveOf(this.#openHome.home);

    const from = [offers, sold, bought, archive.revision];
    if (this.#joined === undefined || this.#joined.from.some((part, index) => part !== from[index])) {
      // A delivery that was archived and then reopened may still have its record only in the archive.
      const names = archive.reopenedOffers().map((offerId) => boughtDocument(offerId).name);
      const reopened = await this.#openHome.records(boughtDocument, names);
      const purchases = this.#join('consumer', [...bought, ...reopened], offers).filter(({ offerId }) => !archive.has(offerId));
      this.#joined = { from, trades: [...this.#join('owner', sold, offers), ...purchases] };
    }
    return this.#joined.trades;
  }

  async #readOffers(): Promise<ReadonlyMap<string, PricedOffer>> {
    const { pseudonyms, index } = this.#openHome;
    const archive = archiveOf(this.#openHome.home);
    if (this.#archiveRevision !== archive.revision) this.#followArchive(archive);
    const isCacheComplete = this.#pseudonyms === pseudonyms.length;
    const changed = [...this.#changed];
    if (isCacheComplete && changed.length === 0) return this.#offers;

    // Reset first, because a block can arrive during the reads below.
    this.#changed.clear();
    this.#pseudonyms = pseudonyms.length;
    try {
      const offers = new Map(isCacheComplete ? this.#offers : []);
      if (isCacheComplete)
        for (const offerId of changed) {
          const offer = await pricedOffer(this.#openHome, offerId);
          if (offer !== null && sidesIn(this.#openHome, offer).length > 0) offers.set(String(offerId), offer);
        }
      else {
        const sold = await sales(this.#openHome);
        for (const { words: _, ...offer } of await index.read((tables) => offersOf(this.#openHome, tables, sold)))
          offers.set(String(offer.offerId), offer);
      }
      this.#offers = offers;
      return offers;
    } catch (error) {
      this.#pseudonyms = 0;
      throw error;
    }
  }

  #followArchive(archive: Archive): void {
    const isOwnSale = (offer: PricedOffer) => sidesIn(this.#openHome, offer).includes('owner');
    this.#offers = new Map([...this.#offers].filter(([offerId, offer]) => isOwnSale(offer) || !archive.has(offerId)));
    for (const offerId of archive.reopenedOffers()) this.#changed.add(BigInt(offerId));
    this.#archiveRevision = archive.revision;
  }

  #join(side: RoleName, works: readonly (SaleWork | BoughtWork)[], offers: ReadonlyMap<string, PricedOffer> = new Map()): OwnTrade[] {
    const trades = new Map<string, OwnTrade>();
    for (const work of works) {
      const { offerId, requestId, datasetId } = work;
      trades.set(offerId, { offerId, side, requestId, datasetId, offer: offers.get(offerId) ?? null, work });
    }
    for (const [offerId, offer] of offers)
      if (!trades.has(offerId) && sidesIn(this.#openHome, offer).includes(side))
        trades.set(offerId, { offerId, side, requestId: offer.requestId, datasetId: offer.datasetId, offer, work: undefined });
    return [...trades.values()];
  }
}

/**
 * Reads the member's offers from the index.
 * An account with very many sales is a "large seller", and a paid sale of such an account is included only if the home has its record.
 */
function offersOf(openHome: LocalHome, tables: IndexTables, sold: readonly SaleWork[]): IndexedOffer[] {
  const archive = archiveOf(openHome.home);
  const parties = openHome.pseudonyms.map(({ address }) => address);
  const large = largeSellers(openHome, tables);
  if (!archive.exists && large.length === 0) return tables.offers({ parties }).items;
  return [
    ...tables.offers({ owners: parties.filter((address) => !large.includes(address)) }).items,
    ...tables.offers({ owners: large, states: saleStates.filter((state) => state !== 'paid') }).items,
    ...sold.flatMap(({ offerId }) => tables.offer(BigInt(offerId)) ?? []),
    ...tables.requests({ buyers: parties }).items.flatMap(({ requestId }) => splitOffers(tables, archive, requestId).offers),
  ];
}

/** Loads archived deliveries. An unreadable record is only reported. @throws AppError `CHAIN_UNREACHABLE` if `readsChain` is set */
export async function archivedTrades(
  openHome: ReadingHome,
  deliveries: readonly { readonly offerId: string }[],
  readsChain: boolean,
): Promise<OwnTrade[]> {
  const trades: OwnTrade[] = [];
  for (const [index, { offerId }] of deliveries.entries()) {
    if (index % 1000 === 999) await setImmediate(); // lets other work run during a long list
    const work = await openHome.record(boughtDocument(offerId));
    const offer = readsChain ? await pricedOffer(openHome, BigInt(offerId)) : null;
    const subject = work ?? offer;
    if (subject !== null)
      trades.push({ offerId, side: 'consumer', requestId: subject.requestId, datasetId: subject.datasetId, offer, work });
  }
  return trades;
}

const caches = new WeakMap<LocalHome, TradeCache>();

/**
 * Lists the member's trades, apart from {@link archivedTrades}: first those with a record in the home, in the order of their ids.
 * It may lack paid sales of {@link largeSellers}.
 * Returns the same array until a trade changes. @throws AppError `CHAIN_UNREACHABLE` if `readsChain` is set
 */
export function ownTrades(openHome: ReadingHome, readsChain = true): Promise<readonly OwnTrade[]> {
  const cache = caches.getOrInsertComputed(openHome, () => new TradeCache(openHome));
  return cache.trades(readsChain && openHome.network.markets.length > 0);
}
