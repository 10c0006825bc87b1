/**
 * Handles offers of protocol version 2 at a storage node, or proxy (docs/spec/trade.md).
 * Before making an offer, the owner sends the encrypted file, its header (the encrypted key), and this proxy's share of a re-encryption
 * key, whose public part is the *grant*. The proxy responds with a *receipt*, its signed promise to deliver.
 * After the sale, it uses the share to make a *fragment* of the buyer's key.
 * Invariants: the proxy signs a receipt only when it has stored the file, the header and the share, and they match the records in the
 * chain's final blocks. It keeps all three until the receipt expires, measured by the chain's time. Only the owner can release it from that
 * promise (deletions.ts). The proxy makes fragments only for the buyer, and only after the sale is final.
 */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { decodeGrantContext, type GrantContext } from '../../crypto/context.ts';
import { formatIdentity, parseIdentity } from '../../crypto/identity.ts';
import { decodeGrant } from '../../crypto/scheme-encodings.ts';
import { grantHash as hashOfGrant } from '../../crypto/scheme-hashes.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import { bodyBytes, readJsonBody, takeFromRate } from '../../platform/http/server/http-service.ts';
import type { RateLimiter } from '../../platform/http/server/rate-limiter.ts';
import type { ChainDataRecord, ChainEntity } from '../../platform/rules/chain/chain-reader.ts';
import { isServed, KEPT_SECONDS, type TradeRequest } from '../../platform/rules/market/market.ts';
import type { Markets } from '../../platform/rules/market/markets.ts';
import { saleFragmentSchema, saleGrantSchema, signReceipt, tradeMessagesVersion } from '../../platform/rules/market/messages.ts';
import { bindingClaimIn, newPreviewSchema, PREVIEW_BOX_BYTES_MAX } from '../../platform/rules/market/preview-claim.ts';
import { proxyMessagesVersion, type SignedFragment, type StoredGrant } from '../../platform/rules/messages/proxy-messages.ts';
import type { TradeMarket } from '../../platform/rules/network/network-file.ts';
import { tradeOfferId } from '../../proofs/conditions/identifiers.ts';
import { requireFreeElsewhere } from '../rules/exclusivity.ts';
import { identityOfDataset, readHeader } from '../rules/header-check.ts';
import { decodeRequestField, type ProxyHeaders } from './headers.ts';
import type { NodeBasics } from './node-basics.ts';
import { type KeptShare, notTheBuyer, type ProxyShares } from './shares.ts';

export interface SaleMarket {
  readonly trade: Markets;
  readonly index: Pick<ChainIndex, 'reading'>;
}

interface SalesOptions extends SaleMarket, NodeBasics {
  readonly headers: ProxyHeaders;
  readonly shares: ProxyShares;
  /** Whether the proxy stores the dataset's complete encrypted file for the dataset's owner. The size must match the chain's record. */
  readonly hasFile: (record: ChainDataRecord) => Promise<boolean>;
  /** Tries to get the dataset from another proxy, if this one lacks it. */
  readonly copyNow: (record: ChainDataRecord) => Promise<void>;
  /** Limits how often each signer may send HTTP requests that need a lot of CPU time. */
  readonly heavyLimiter: RateLimiter;
}

/** The table added in version 2 of the proxy's database. */
export const saleSchema = `
CREATE TABLE sale_grant (
  offer_id TEXT PRIMARY KEY,
  request_id TEXT NOT NULL,
  ciphertext_hash TEXT NOT NULL,
  grant_hash TEXT NOT NULL,
  encoded_grant BLOB NOT NULL,
  context BLOB NOT NULL,
  share_box BLOB NOT NULL
) STRICT`;

/**
 * How many offers are checked before yielding to the event loop.
 * The chain index needs no asynchronous input or output, so members' requests are handled only between two pages.
 */
const PAGE_OFFERS = 100;

interface SaleIds {
  readonly offer_id: string;
  readonly request_id: Hex;
}

interface SaleRow extends SaleIds, KeptShare {
  readonly ciphertext_hash: Hex;
}

export class ProxySales {
  readonly #options: SalesOptions;

  constructor(options: SalesOptions) {
    this.#options = options;
  }

  addRoutes(app: FastifyInstance): void {
    type OfferRoute = { Params: { offerId: string } };
    app.put<OfferRoute>('/v2/grants/:offerId', { bodyLimit: 128 * 1024 }, async (request) => ({
      version: tradeMessagesVersion,
      receipt: await this.#keep(request, request.params.offerId),
    }));
    app.get<OfferRoute>('/v2/grants/:offerId', async (request): Promise<StoredGrant> => {
      await this.#options.authenticateParty(request);
      const row = await this.#keptRow(request.params.offerId);
      return { version: proxyMessagesVersion, grant: toHex(row.encoded_grant), context: toHex(row.context) };
    });
    app.post('/v2/fragments', async (request) => this.#fragment(request));
    app.put<OfferRoute>('/v2/previews/:offerId', { bodyLimit: 2 * PREVIEW_BOX_BYTES_MAX + 1024 }, async (request, reply) => {
      await this.#keepPreview(request, request.params.offerId);
      return reply.code(204).send();
    });
    app.get<OfferRoute>('/v2/previews/:offerId', async (request) => ({
      version: tradeMessagesVersion,
      box: toHex(await this.#preview(request, request.params.offerId)),
    }));
  }

  /** Deletes the shares and previews of offers that have ended. Asks the chain once for all offers. @throws AppError `CHAIN_UNREACHABLE` */
  async deleteEnded(signal: AbortSignal): Promise<void> {
    const { database, index, trade } = this.#options;
    const page = database.prepare('SELECT rowid, offer_id, request_id FROM sale_grant WHERE rowid > ? ORDER BY rowid LIMIT ?');
    await index.reading(async () => {
      await trade.blockSeconds(); // builds the index even without offers, so the first owner need not wait for it
      for (let after = 0; !signal.aborted;) {
        const rows = page.all(after, PAGE_OFFERS) as unknown as (SaleIds & { rowid: number })[];
        await this.#deleteEndedAmong(rows);
        const last = rows[PAGE_OFFERS - 1];
        if (last === undefined) return;
        after = last.rowid;
        await new Promise(setImmediate);
      }
    });
  }

  async #deleteEndedAmong(rows: readonly SaleIds[]): Promise<void> {
    const { database, previews, log } = this.#options;
    const ended: string[] = [];
    for (const row of rows) if ((await this.#boundUntil(row)) === null) ended.push(row.offer_id);
    if (ended.length === 0) return;
    previews.remove(ended);
    database.prepare('DELETE FROM sale_grant WHERE offer_id IN (SELECT value FROM json_each(?))').run(JSON.stringify(ended));
    // Truncate the write-ahead log, because it still contains the deleted shares.
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
    for (const offerId of ended) log({ event: 'share-deleted', data: { offerId } });
  }

  /**
   * Returns the chain time until which the proxy must keep an offer's data. A sale of the offer can extend this time.
   * Returns null if the proxy may delete the data. No later block can withdraw that permission, so it is safe to decide from an old block.
   */
  async #boundUntil({ offer_id, request_id }: SaleIds): Promise<bigint | null> {
    const { trade, watch } = this.#options;
    // Read the time first and the offer second.
    // In the opposite order, the offer could be sold between the two reads, just before the deadline.
    // The proxy would then see an unsold offer after its deadline, and would delete the data.
    const now = watch.trustedSeconds(await trade.blockSeconds());
    const offer = await trade.offer(BigInt(offer_id));
    if (offer?.state === 'sold') return offer.dueAt + KEPT_SECONDS;
    if (offer?.state === 'paid') return now <= offer.dueAt + KEPT_SECONDS ? offer.dueAt + KEPT_SECONDS : null;
    if (offer?.state === 'at-fault' || offer?.state === 'no-verdict') return null;
    // The buyer's request was final on the chain when the proxy signed the receipt.
    // If the chain does not return that request now, this proxy's network file or chain node is out of date. Keep the data in that case.
    const deadline = (await trade.request(request_id))?.deadline ?? now;
    return now <= deadline ? deadline : null;
  }

  async #keep(request: FastifyRequest, offerIdText: string): Promise<Hex> {
    const { database, engine, shares, keys, network, trade, log } = this.#options;
    const owner = await this.#options.authenticateOwner(request);
    takeFromRate(this.#options.heavyLimiter, owner.pseudonym, say`storage node`);
    const body = readJsonBody(bodyBytes(request), saleGrantSchema);
    const context = decodeRequestField(say`key context`, () => decodeGrantContext(fromHex(body.context)));
    if (context.offerId.toString() !== offerIdText) throw refused(say`its id differs from the id in the URL`);
    const market = this.#marketOf(context);
    const tradeRequest = await this.#openRequest(body.requestId);
    const record = await this.#recordOf(context, tradeRequest, owner);
    this.#options.orders.requireKept(record.datasetId);
    await requireFreeElsewhere(trade, tradeRequest, record.datasetId);
    // Decode the grant only after checking that the signer owns the dataset.
    // Decoding takes about 100 ms. Without that check, other members could overload the proxy by sending grants.
    const grant = decodeRequestField(say`re-encryption key`, () => decodeGrant(engine, fromHex(body.grant)));
    const marketProxyKeys = market.proxies.map(({ signingKey }) => signingKey).join();
    if (grant.threshold !== market.threshold || grant.proxies.map(toHex).join() !== marketProxyKeys)
      throw refused(say`it is not for the storage nodes of this market`);
    await this.#options.copyNow(record);
    await this.#requireFiles(record);
    const grantHash = toHex(hashOfGrant(engine, context, grant));
    await this.#requireReplaceable(offerIdText, grantHash);
    await shares.requireShare(context, grant, fromHex(body.shareBox));
    this.#options.orders.requireKept(record.datasetId);
    const isNew = database.prepare('SELECT 1 FROM sale_grant WHERE offer_id = ?').get(offerIdText) === undefined;
    if (isNew) this.#options.disk.requireRoom(owner.pseudonym, bodyBytes(request).length);
    database
      .prepare(
        `INSERT INTO sale_grant (offer_id, request_id, ciphertext_hash, grant_hash, encoded_grant, context, share_box, owner)
         VALUES (?, ?, ?, ?, ?, ?, ?, ?)
         ON CONFLICT (offer_id) DO UPDATE SET grant_hash = excluded.grant_hash, encoded_grant = excluded.encoded_grant,
           context = excluded.context, share_box = excluded.share_box`,
      )
      .run(
        offerIdText,
        body.requestId,
        record.ciphertextHash,
        grantHash,
        fromHex(body.grant),
        fromHex(body.context),
        fromHex(body.shareBox),
        owner.pseudonym,
      );
    // Check the files again, because the owner may have deleted the encrypted file before the grant was stored.
    await this.#requireFiles(record);
    this.#options.orders.requireKept(record.datasetId);
    log({ event: 'share-kept', data: { offerId: offerIdText } });
    return signReceipt(keys.account, { chainId: network.chainId, market: market.address }, context.offerId, grantHash);
  }

  #marketOf({ contract }: GrantContext): TradeMarket {
    const market = this.#options.trade.markets().find(({ address }) => address === contract);
    if (market !== undefined) return market;
    throw new AppError('PROXY_MARKET_UNKNOWN', {
      what: 'The storage node does not know the market of this offer yet.',
      consequence: 'The storage node signed nothing.',
      remedy: 'Try again later. If the problem persists, tell the operator of the network.',
    });
  }

  async #openRequest(requestId: Hex): Promise<TradeRequest> {
    const { trade } = this.#options;
    const tradeRequest = await trade.request(requestId);
    if (tradeRequest === null) throw refused(say`the request is not recorded`);
    if ((await trade.blockSeconds()) > tradeRequest.deadline) throw refused(say`the request's deadline has passed`);
    return tradeRequest;
  }

  /** Checks that the grant's context has the same owner, dataset and receiver as the chain. Returns the dataset's record. */
  async #recordOf(context: GrantContext, tradeRequest: TradeRequest, owner: ChainEntity): Promise<ChainDataRecord> {
    const { chain, network } = this.#options;
    const { chainId } = network;
    const { offerId } = context;
    if (context.chainId !== chainId || context.contract !== tradeRequest.market) throw refused(say`it belongs to another network`);
    const datasetIdentity = parseIdentity(context.ownerIdentity);
    if (datasetIdentity.kind !== 'dataset' || tradeOfferId(tradeRequest.requestId, datasetIdentity.datasetId) !== offerId)
      throw refused(say`its id does not match this dataset and request`);
    const record = await chain.dataRecord(datasetIdentity.datasetId);
    if (record?.owner !== owner.pseudonym) throw refused(say`the dataset is not recorded for the signer`);
    if (context.ownerIdentity !== identityOfDataset(network, record)) throw refused(say`its key is not for this dataset`);
    const receiver = formatIdentity({ kind: 'receive', chainId, contract: tradeRequest.market, pseudonym: tradeRequest.buyer, offerId });
    if (context.receiverIdentity !== receiver) throw refused(say`its receiver is not the buyer`);
    if (context.headerHash !== record.headerHash) throw refused(say`its header is not the recorded one`);
    return record;
  }

  /**
   * Checks that the header and the complete file are stored.
   * @throws AppError `PROXY_HEADER_UNKNOWN`, `PROXY_FILE_MISSING`, `PROXY_GRANT_REFUSED`
   */
  async #requireFiles(record: ChainDataRecord): Promise<void> {
    const { engine, network, headers, hasFile } = this.#options;
    const reading = readHeader(engine, network, record, headers.stored(record.headerHash));
    if (reading.kind !== 'recorded') throw refused(say`the header of the dataset is invalid: ${reading.reason}`);
    if (await hasFile(record)) return;
    throw new AppError('PROXY_FILE_MISSING', {
      what: 'The storage node does not have the encrypted file of this dataset.',
      consequence: 'The storage node signed nothing.',
      remedy: 'Upload the file to this storage node, and send the offer again.',
    });
  }

  /**
   * Refuses to replace the grant of a recorded offer, because the buyer needs exactly that grant.
   * As an exception, the grant may be replaced if the offer has ended unsold.
   */
  async #requireReplaceable(offerIdText: string, grantHash: Hex): Promise<void> {
    const known = this.#options.database.prepare('SELECT grant_hash FROM sale_grant WHERE offer_id = ?').get(offerIdText);
    if (known === undefined || known.grant_hash === grantHash) return;
    await this.#options.freshness?.newBlock();
    const state = (await this.#options.trade.offer(BigInt(offerIdText)))?.state;
    if (state === undefined || state === 'unsold') return;
    throw refused(say`it is already recorded with another key`);
  }

  /**
   * Returns an offer's stored grant, but first waits for any running deletion of the offer's file. That deletion may not have seen the
   * offer, and may remove the grant. The wait matters because a buyer who receives the grant assumes that the data will stay.
   */
  #keptRow(offerIdText: string): Promise<SaleRow> {
    const { context, ciphertext_hash } = this.#row(offerIdText);
    const owner = parseIdentity(decodeGrantContext(context).ownerIdentity).pseudonym;
    return this.#options.orders.exclusively(owner, ciphertext_hash, async () => this.#row(offerIdText));
  }

  #row(offerIdText: string): SaleRow {
    const row = this.#options.database.prepare('SELECT * FROM sale_grant WHERE offer_id = ?').get(offerIdText);
    if (row !== undefined) return row as unknown as SaleRow;
    throw new AppError('PROXY_GRANT_UNKNOWN', {
      what: 'The storage node has no key share for this offer.',
      consequence: 'This storage node cannot deliver the data of the offer.',
      remedy: 'Ask the other storage nodes.',
    });
  }

  /** Stores the preview of an offer. It is deleted together with the offer's key share. */
  async #keepPreview(request: FastifyRequest, offerIdText: string): Promise<void> {
    const { heavyLimiter } = this.#options;
    const { pseudonym: owner } = await this.#options.authenticateOwner(request);
    takeFromRate(heavyLimiter, owner, say`storage node`);
    const { hash, box } = readJsonBody(bodyBytes(request), newPreviewSchema);
    const datasetIdentity = parseIdentity(decodeGrantContext(this.#row(offerIdText).context).ownerIdentity);
    if (datasetIdentity.kind !== 'dataset' || datasetIdentity.pseudonym !== owner)
      throw refused(say`the dataset is not recorded for the signer`);
    this.#options.previews.store({ name: offerIdText, datasetId: datasetIdentity.datasetId, owner, hash, content: fromHex(box) });
  }

  /**
   * Serves a preview only to the buyer, and only if the offer's published description (`words`) contains the preview's hash.
   * The preview of an offer that was never published therefore stays hidden.
   */
  async #preview(request: FastifyRequest, offerIdText: string): Promise<Uint8Array> {
    const { previews, trade } = this.#options;
    const { pseudonym } = await this.#options.authenticateParty(request);
    const offer = await trade.offer(BigInt(this.#row(offerIdText).offer_id));
    const claim = offer?.buyer === pseudonym ? bindingClaimIn((await trade.publishedOffer(offer.offerId)).words) : null;
    const box = claim && previews.stored(offerIdText, claim.hash);
    if (box) return box;
    throw new AppError('PROXY_PREVIEW_UNKNOWN', {
      what: 'The storage node has no preview of this offer for you.',
      consequence: 'Nothing was changed.',
      remedy: 'Ask the other storage nodes.',
    });
  }

  async #fragment(request: FastifyRequest): Promise<SignedFragment> {
    const { trade, shares, heavyLimiter, log } = this.#options;
    const caller = await this.#options.authenticateReceiver(request);
    const { offerId } = readJsonBody(bodyBytes(request), saleFragmentSchema);
    const row = this.#row(offerId);
    const offer = await trade.offer(BigInt(offerId));
    if (offer?.buyer !== caller.pseudonym) throw notTheBuyer();
    if (!isServed(offer, await trade.blockSeconds()))
      throw new AppError('PROXY_OFFER_NOT_SOLD', {
        what: 'This offer is not recorded as sold, or it was paid more than 30 days ago.',
        consequence: 'The storage node does not deliver the data of this offer.',
        remedy: 'Buy the offer first, and wait until the network has recorded the sale.',
      });
    takeFromRate(heavyLimiter, caller.pseudonym, say`storage node`);
    const fragment = await shares.fragment(row);
    log({ event: 'fragment-served', data: { offerId } });
    return fragment;
  }
}

function refused(reason: Sentence): AppError {
  return new AppError('PROXY_GRANT_REFUSED', {
    what: say`The storage node refuses this offer: ${reason}.`,
    consequence: 'The storage node signed nothing.',
    remedy: 'Make the offer again from the recorded request and dataset.',
  });
}
