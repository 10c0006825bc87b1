/**
 * Deletes a dataset from a storage node (proxy) at its owner's order: the encrypted file, its header, the key shares of its offers, the
 * previews and the catalogue entry.
 * Invariants: the proxy stores the order first.
 * From then on, it accepts no upload for the dataset, and signs no receipt (a promise to deliver) for it.
 * It deletes nothing while a buyer may need the data. An order that has to wait, or that a crash interrupts, is finished later.
 */

import type { FastifyInstance } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { decodeGrantContext, decodeSourceContext } from '../../crypto/context.ts';
import { parseIdentity } from '../../crypto/identity.ts';
import { inTransaction } from '../../platform/home/service-database.ts';
import { bodyBytes, readJsonBody } from '../../platform/http/server/http-service.ts';
import { secondsView } from '../../platform/operations/shapes.ts';
import type { ChainDataRecord } from '../../platform/rules/chain/chain-reader.ts';
import { deletionOrderSchema } from '../../platform/rules/market/deletion.ts';
import { isServed, KEPT_SECONDS, type TradeReader } from '../../platform/rules/market/market.ts';
import type { DatasetOrder } from './deletion-orders.ts';
import type { Authenticate, NodeBasics } from './node-basics.ts';
import type { ProxyUploads } from './uploads.ts';

interface DeletionsOptions extends NodeBasics {
  /** Reads offers from the market contracts. Undefined until the network is upgraded. */
  readonly trade: TradeReader | undefined;
  readonly uploads: ProxyUploads;
  /** Authenticates the sender. Accepts expired and revoked pseudonyms (accounts) too, because they still own their data. */
  readonly authenticate: Authenticate;
}

/** `offerIds` are the offers whose key shares must be deleted. `times` has one deadline for each sale that still needs the data. */
interface Sales {
  readonly offerIds: string[];
  readonly times: bigint[];
}

type Dataset = Omit<DatasetOrder, 'mark'>;

export class ProxyDeletions {
  readonly #options: DeletionsOptions;

  constructor(options: DeletionsOptions) {
    this.#options = options;
  }

  addRoutes(app: FastifyInstance): void {
    const { authenticate, orders } = this.#options;
    type Route = { Params: { datasetId: Hex } };
    const url = '/v2/deletions/:datasetId(^0x[0-9a-f]{64}$)';
    app.put<Route>(url, async (request) => {
      const { pseudonym: owner } = await authenticate(request);
      const { version, ...requested } = readJsonBody(bodyBytes(request), deletionOrderSchema);
      const until = await this.#execute(await this.#accept({ ...requested, owner, datasetId: request.params.datasetId }));
      return { version, keptUntil: until === null ? null : secondsView(until) };
    });
    app.get<Route>(url, async (request) => ({
      version: 2,
      mark: orders.markOf(request.params.datasetId, (await authenticate(request)).pseudonym),
    }));
  }

  /** Carries out the orders that had to wait or were interrupted. @throws AppError `CHAIN_UNREACHABLE`, `PROXY_BUCKET_FAILED` */
  async deleteEnded(signal: AbortSignal): Promise<void> {
    for (const order of this.#options.orders.unfinished()) {
      if (signal.aborted) return;
      await this.#execute(order);
      // Yield to the event loop.
      // An order that must keep waiting needs no input or output, so many of them could block the members' requests.
      await new Promise(setImmediate);
    }
  }

  /** Accepts an order that another proxy has forwarded. The caller must have checked the owner's signature (`mark`). */
  async adopt(requested: DatasetOrder): Promise<void> {
    const { orders, uploads } = this.#options;
    const order = await this.#accept(requested);
    const { owner, ciphertextHash } = order;
    // A new proxy gets many orders for data that it never had. Finish those at once, without waiting for a new block.
    const hasData = await orders.exclusively(owner, ciphertextHash, async () => {
      if (this.#hasHeader(order) || uploads.holds(owner, ciphertextHash)) return true;
      orders.finish(order);
      return false;
    });
    if (hasData) await this.#execute(order);
  }

  /** Whether the proxy may store a copy of the dataset: it was neither deleted nor freed, or a sale still needs it. */
  async mayKeep(record: ChainDataRecord): Promise<boolean> {
    const { orders, usage } = this.#options;
    if (!orders.has(record.datasetId) && !usage.isFreed(record.owner)) return !orders.hasFile(record.owner, record.ciphertextHash);
    return (await this.#sales(record, 'timeSeconds')).times.length > 0;
  }

  /**
   * Checks the order's owner, and stores the order. If the dataset has no record on the chain, the order is not stored, because anybody
   * could fill the database with orders for invented datasets.
   */
  async #accept(requested: DatasetOrder): Promise<DatasetOrder> {
    const { chain, orders, database } = this.#options;
    const record = await chain.dataRecord(requested.datasetId);
    if (record === null) return requested;
    if (record.owner !== requested.owner)
      throw new AppError('PROXY_NOT_THE_OWNER', {
        what: 'Only the owner of a dataset may have it deleted.',
        consequence: 'Nothing was deleted.',
        remedy: "Sign the request with the owner's account (pseudonym).",
      });
    const order = { ...requested, headerHash: record.headerHash, ciphertextHash: record.ciphertextHash };
    inTransaction(database, () => {
      orders.add(order);
      // An entry with an empty description (`words`) withdraws the dataset from the catalogue.
      // Keep such an entry, because it overrules the old entry at proxies that missed the withdrawal.
      database.prepare("DELETE FROM catalogue WHERE dataset_id = ? AND words <> ''").run(order.datasetId);
    });
    return order;
  }

  /** Deletes the data and returns null. If a sale still needs the data, returns the time until which it must be kept instead. */
  #execute(order: DatasetOrder): Promise<bigint | null> {
    const { database, uploads, orders, log } = this.#options;
    const { datasetId, owner, ciphertextHash } = order;
    return orders.exclusively(owner, ciphertextHash, async () => {
      const { offerIds, times } = await this.#currentSales(order);
      const [until] = times.toSorted((left, right) => Number(right - left));
      if (until !== undefined) return until;
      await uploads.forget(owner, ciphertextHash);
      inTransaction(database, () => {
        this.#deleteRows(order, offerIds);
        orders.finish(order);
      });
      // Truncate the write-ahead log, because it still contains the deleted rows.
      database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
      log({ event: 'dataset-deleted', data: { datasetId } });
      return null;
    });
  }

  /**
   * Deletes the header, the key shares and the previews of a revoked owner's dataset, unless a sale needs them.
   * The caller waits for a new block first, and removes the file afterwards.
   */
  releaseFreed(dataset: Dataset): Promise<void> {
    const { database, orders } = this.#options;
    return orders.exclusively(dataset.owner, dataset.ciphertextHash, async () => {
      const { offerIds, times } = await this.#sales(dataset, 'blockSeconds');
      if (times.length === 0) inTransaction(database, () => this.#deleteRows(dataset, offerIds));
    });
  }

  #deleteRows(dataset: Dataset, offerIds: readonly string[]): void {
    const { database, previews } = this.#options;
    database.prepare('DELETE FROM sale_grant WHERE offer_id IN (SELECT value FROM json_each(?))').run(JSON.stringify(offerIds));
    if (this.#hasHeader(dataset)) database.prepare('DELETE FROM header WHERE header_hash = ?').run(dataset.headerHash);
    previews.removeOf(dataset.datasetId, dataset.owner);
  }

  /**
   * Returns the sales that still need the data. If there seem to be none, waits for a new block and checks again with that block's time,
   * because an outdated view of the chain can miss a sale.
   */
  async #currentSales(order: DatasetOrder): Promise<Sales> {
    const { freshness } = this.#options;
    const known = await this.#sales(order, 'timeSeconds');
    if (known.times.length > 0 || freshness === undefined) return known;
    await freshness.newBlock();
    return this.#sales(order, 'blockSeconds');
  }

  async #sales({ datasetId, owner, ciphertextHash }: Dataset, clock: 'timeSeconds' | 'blockSeconds'): Promise<Sales> {
    const { database, trade, usage, watch } = this.#options;
    if (trade === undefined) return { offerIds: [], times: [] };
    // Consider all of this owner's offers for the file, because the owner's other datasets may use it too.
    // Ignore other owners' offers: anybody can record the same hash, and must not be able to delay the deletion.
    const offerIds = database
      .prepare('SELECT offer_id, context FROM sale_grant WHERE ciphertext_hash = ?')
      .all(ciphertextHash)
      .filter(({ context }) => parseIdentity(decodeGrantContext(context as Uint8Array).ownerIdentity).pseudonym === owner)
      .map(({ offer_id }) => String(offer_id));
    const now = watch.trustedSeconds(await trade[clock]());
    const times: bigint[] = [];
    for (const offerId of new Set([...offerIds.map(BigInt), ...(await trade.offerIds({ datasetId }))])) {
      const offer = await trade.offer(offerId);
      // An open offer of a revoked owner needs no data, because the market refuses to sell it.
      if (offer?.state === 'open' && !usage.isFreed(owner)) times.push(offer.dueAt);
      else if (offer !== null && isServed(offer, now)) times.push(offer.dueAt + KEPT_SECONDS);
    }
    return { offerIds, times };
  }

  /**
   * Returns whether the order's header is stored here.
   * An order may name any hash, so the stored header must belong to the same dataset and owner.
   */
  #hasHeader({ datasetId, owner, headerHash }: Dataset): boolean {
    const row = this.#options.database.prepare('SELECT context FROM header WHERE header_hash = ? AND owner = ?').get(headerHash, owner);
    return row !== undefined && decodeSourceContext(row.context as Uint8Array).datasetId === datasetId;
  }
}
