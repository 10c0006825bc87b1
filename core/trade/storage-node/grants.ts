/**
 * Delivers keys for trades of protocol version 1 at a storage node, or proxy (paper, section 6.8). For each offer, the owner sends the
 * proxy a secret *share* of a re-encryption key, with that key's public part, the *grant*. With its share, the proxy turns the dataset's
 * header (its encrypted key) into a *fragment*, and the buyer combines the fragments of several proxies.
 * Invariants: the proxy stores a share only if it matches a grant that is recorded in a final block.
 * The proxy makes a fragment only for the offer's buyer, only from the recorded header, and only while the grant is valid ("live").
 * After the grant ends, the proxy deletes the share and signs a receipt for the deletion.
 */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { decodeGrantContext, type GrantContext } from '../../crypto/context.ts';
import { formatIdentity } from '../../crypto/identity.ts';
import { signWithRequestKey } from '../../crypto/request-key.ts';
import { decodeGrant, type Grant } from '../../crypto/scheme-encodings.ts';
import { grantHash as hashOfGrant } from '../../crypto/scheme-hashes.ts';
import { bodyBytes, readJsonBody } from '../../platform/http/server/http-service.ts';
import { firstRecords } from '../../platform/rules/chain/chain.ts';
import type { ChainEntity, ChainGrant, ChainOffer, OfferState } from '../../platform/rules/chain/chain-reader.ts';
import {
  type DeletionReceipt,
  deletionReceiptSchema,
  deletionStatement,
  fragmentRequestSchema,
  grantRequestSchema,
  proxyMessagesVersion,
  type SignedFragment,
  type StoredGrant,
} from '../../platform/rules/messages/proxy-messages.ts';
import { decodeRequestField, headerNotRecorded, type ProxyHeaders } from './headers.ts';
import type { NodeBasics } from './node-basics.ts';
import { notTheBuyer, type ProxyShares } from './shares.ts';

interface GrantsOptions extends NodeBasics {
  readonly headers: ProxyHeaders;
  readonly shares: ProxyShares;
}

interface GrantRow {
  readonly offer_id: string;
  readonly owner: Hex;
  readonly grant_hash: Hex;
  readonly live_until: number;
  readonly encoded_grant: Uint8Array;
  readonly context: Uint8Array;
  readonly share_box: Uint8Array | null;
  readonly receipt: string | null;
}

/** The proxy's record of one offer. The proxy has a valid share (`live`), an expired share (`ended`), or only a receipt (`deleted`). */
interface GrantSummary {
  readonly offerId: string;
  readonly state: 'live' | 'ended' | 'deleted';
  /** Unix time in seconds. */
  readonly liveUntil: number;
}

/** A proxy's grants, and the number of headers that it stores. */
export interface GrantStorage {
  readonly headers: number;
  /** The newest grants, up to {@link listedGrantsMax}. */
  readonly grants: readonly GrantSummary[];
}

/** The maximum number of grants shown to the operator. */
const listedGrantsMax = 1000;

/** If an offer is in one of these states, its grant has ended permanently. */
const endedStates: readonly OfferState[] = ['refunded', 'expired', 'revoked'];

export class ProxyGrants {
  readonly #options: GrantsOptions;

  constructor(options: GrantsOptions) {
    this.#options = options;
  }

  addRoutes(app: FastifyInstance): void {
    type OfferRoute = { Params: { offerId: string } };
    app.put<OfferRoute>('/v1/grants/:offerId', { bodyLimit: 128 * 1024 }, async (request, reply) => {
      await this.#putGrant(request, request.params.offerId);
      return reply.code(204).send();
    });
    app.get<OfferRoute>('/v1/grants/:offerId', async (request): Promise<StoredGrant> => {
      await this.#options.authenticateParty(request);
      const row = this.#row(request.params.offerId);
      return { version: proxyMessagesVersion, grant: toHex(row.encoded_grant), context: toHex(row.context) };
    });
    app.delete<OfferRoute>('/v1/grants/:offerId', async (request) => this.#deleteGrant(request, request.params.offerId));
    app.post('/v1/fragments', async (request) => this.#fragment(request));
  }

  /**
   * Lists the stored grants without querying the chain.
   * A revoked grant therefore appears as `live` until the grant expires or the proxy deletes its share.
   */
  storage(): GrantStorage {
    const { database, clock } = this.#options;
    const nowSeconds = Math.floor(clock.nowMs() / 1000);
    const rows = database
      .prepare(
        'SELECT offer_id AS offerId, live_until AS liveUntil, share_box IS NULL AS gone FROM share_grant ORDER BY ROWID DESC LIMIT ?',
      )
      .all(listedGrantsMax) as { offerId: string; liveUntil: number; gone: number }[];
    const grants = rows.map(({ offerId, liveUntil, gone }): GrantSummary => {
      const kept = liveUntil < nowSeconds ? 'ended' : 'live';
      return { offerId, liveUntil, state: gone === 1 ? 'deleted' : kept };
    });
    return { headers: this.#options.headers.count, grants };
  }

  /** Deletes the shares of grants that have expired or ended on the chain. @throws AppError `CHAIN_UNREACHABLE` */
  async deleteEnded(): Promise<void> {
    const rows = this.#options.database.prepare('SELECT * FROM share_grant WHERE share_box IS NOT NULL').all() as unknown as GrantRow[];
    for (const row of rows) if ((await this.#chainStatus(row)).ended) this.#deleteShare(row);
  }

  /** Deletes the owner's ended shares for one header. Returns the expiry times of the grants that are still valid. */
  async release(owner: Hex, headerHash: Hex): Promise<bigint[]> {
    const rows = this.#options.database.prepare('SELECT * FROM share_grant WHERE owner = ? AND share_box IS NOT NULL').all(owner);
    const times: bigint[] = [];
    for (const row of (rows as unknown as GrantRow[]).filter(({ context }) => decodeGrantContext(context).headerHash === headerHash))
      if ((await this.#chainStatus(row)).ended) this.#deleteShare(row);
      else times.push(BigInt(row.live_until));
    return times;
  }

  /** Deletes expired shares, so they do not pile up in a long-running proxy. Uses the local clock and does not ask the chain. */
  #deleteExpired(): void {
    const nowSeconds = Math.floor(this.#options.watch.trustedMs() / 1000);
    const rows = this.#options.database
      .prepare('SELECT * FROM share_grant WHERE share_box IS NOT NULL AND live_until < ?')
      .all(nowSeconds) as unknown as GrantRow[];
    for (const row of rows) this.#deleteShare(row);
  }

  async #putGrant(request: FastifyRequest, offerIdText: string): Promise<void> {
    const { engine, database, log } = this.#options;
    const owner = await this.#options.authenticateParty(request);
    this.#deleteExpired();
    const body = readJsonBody(bodyBytes(request), grantRequestSchema);
    const context = decodeRequestField(say`key context`, () => decodeGrantContext(fromHex(body.context)));
    if (context.offerId.toString() !== offerIdText) throw grantRefused(say`its id differs from the id in the URL`);
    const offer = await this.#options.chain.offer(context.offerId);
    if (offer === null) throw grantRefused(say`the offer is not recorded`);
    await this.#requireContext(context, offer, owner);
    // Decode the grant only after checking that the signer owns the offer.
    // Decoding takes about 100 ms. Without that check, any member could overload the proxy by sending grants.
    const grant = decodeRequestField(say`re-encryption key`, () => decodeGrant(engine, fromHex(body.grant)));
    const recorded = await this.#requireRecorded(context, grant);
    if (this.#isEnded(offer, recorded) || !recorded.live) throw grantNotLive();
    await this.#options.shares.requireShare(context, grant, fromHex(body.shareBox));
    this.#options.disk.requireRoom(owner.pseudonym, bodyBytes(request).length);
    const stored = database
      .prepare(
        `INSERT INTO share_grant (offer_id, owner, grant_hash, live_until, encoded_grant, context, share_box) VALUES (?, ?, ?, ?, ?, ?, ?)
         ON CONFLICT (offer_id) DO UPDATE SET grant_hash = excluded.grant_hash, live_until = excluded.live_until,
           encoded_grant = excluded.encoded_grant, context = excluded.context, share_box = excluded.share_box WHERE receipt IS NULL`,
      )
      .run(
        offerIdText,
        owner.pseudonym,
        recorded.grantHash,
        // The grant's expiry time on the chain could overflow a SQLite integer, so limit the value.
        // The limit is so far in the future that it has no practical effect.
        Math.min(Number(recorded.liveUntil), Number.MAX_SAFE_INTEGER),
        fromHex(body.grant),
        fromHex(body.context),
        fromHex(body.shareBox),
      );
    if (stored.changes === 0)
      throw new AppError('PROXY_SHARE_DELETED', {
        what: 'The storage node has deleted its key share of this offer, and signed a receipt for that.',
        consequence: 'The storage node does not accept this key share a second time.',
        remedy: 'To share the data again, make a new offer.',
      });
    log({ event: 'share-kept', data: { offerId: offerIdText } });
  }

  /** Checks that the grant's context has the same owner, dataset, header and receiver as the records on the chain. */
  async #requireContext(context: GrantContext, offer: ChainOffer, owner: ChainEntity): Promise<void> {
    const { chain, network } = this.#options;
    const { chainId, sharingMarket } = network;
    if (context.chainId !== chainId || context.contract !== sharingMarket) throw grantRefused(say`it belongs to another network`);
    if (offer.owner !== owner.pseudonym) throw grantRefused(say`the offer belongs to another owner`);
    const { datasetId } = offer;
    const ownerIdentity = formatIdentity({ kind: 'dataset', chainId, contract: firstRecords(network), pseudonym: offer.owner, datasetId });
    if (context.ownerIdentity !== ownerIdentity) throw grantRefused(say`its key is not for this dataset`);
    const { offerId } = offer;
    const receiverIdentity = formatIdentity({ kind: 'receive', chainId, contract: sharingMarket, pseudonym: offer.consumer, offerId });
    if (context.receiverIdentity !== receiverIdentity) throw grantRefused(say`its receiver is not the buyer`);
    if ((await chain.dataRecord(datasetId))?.headerHash !== context.headerHash) throw headerNotRecorded();
  }

  async #requireRecorded(context: GrantContext, grant: Grant): Promise<ChainGrant> {
    const recorded = await this.#options.chain.grant(context.offerId);
    const hash = toHex(hashOfGrant(this.#options.engine, context, grant));
    if (
      recorded === null ||
      recorded.grantHash !== hash ||
      recorded.threshold !== grant.threshold ||
      recorded.proxies !== grant.proxies.length
    )
      throw new AppError('PROXY_GRANT_NOT_RECORDED', {
        what:
          recorded === null
            ? 'The network has no record that the owner permits the delivery of this offer.'
            : 'The delivery permission differs from the recorded one.',
        consequence: 'The storage node did not keep the key share.',
        remedy: 'Record the permission first, wait until it is final, and send it unchanged.',
      });
    return recorded;
  }

  #row(offerIdText: string): GrantRow {
    const row = this.#options.database.prepare('SELECT * FROM share_grant WHERE offer_id = ?').get(offerIdText);
    if (row === undefined)
      throw new AppError('PROXY_GRANT_UNKNOWN', {
        what: 'The storage node has no key share for this offer.',
        consequence: 'This storage node cannot deliver the data of the offer.',
        remedy: 'Wait until the owner has sent the key share to this storage node, or ask the other storage nodes.',
      });
    return row as unknown as GrantRow;
  }

  /** Reads the status of a stored grant from the chain. */
  async #chainStatus(row: GrantRow): Promise<{ offer: ChainOffer | null; live: boolean; ended: boolean }> {
    const offerId = BigInt(row.offer_id);
    const { chain } = this.#options;
    const offer = await chain.offer(offerId);
    const recorded = await chain.grant(offerId);
    const ended = this.#isEnded(offer, recorded) || this.#isPast(BigInt(row.live_until));
    // If the system clock jumps, `watch` distrusts the new time until the operator confirms it.
    // That postpones the share's deletion, but must not extend the buyer's permission, so use the system clock here.
    const isExpired = Math.floor(this.#options.clock.nowMs() / 1000) > row.live_until;
    return { offer, ended, live: !ended && !isExpired && recorded?.live === true && recorded.grantHash === row.grant_hash };
  }

  #isEnded(offer: ChainOffer | null, grant: ChainGrant | null): boolean {
    return (offer !== null && endedStates.includes(offer.state)) || (grant !== null && (grant.revoked || this.#isPast(grant.liveUntil)));
  }

  #isPast(unixSeconds: bigint): boolean {
    return BigInt(Math.floor(this.#options.watch.trustedMs() / 1000)) > unixSeconds;
  }

  async #fragment(request: FastifyRequest): Promise<SignedFragment> {
    const { chain, log } = this.#options;
    const caller = await this.#options.authenticateReceiver(request);
    const { offerId } = readJsonBody(bodyBytes(request), fragmentRequestSchema);
    const row = this.#row(offerId);
    const { offer, live, ended } = await this.#chainStatus(row);
    if (offer === null || offer.consumer !== caller.pseudonym) throw notTheBuyer();
    if (ended) this.#deleteShare(row);
    if (!live || row.share_box === null) throw grantNotLive();
    const context = decodeGrantContext(row.context);
    if ((await chain.dataRecord(offer.datasetId))?.headerHash !== context.headerHash) throw headerNotRecorded();
    const fragment = await this.#options.shares.fragment({ ...row, share_box: row.share_box });
    log({ event: 'fragment-served', data: { offerId } });
    return fragment;
  }

  async #deleteGrant(request: FastifyRequest, offerIdText: string): Promise<DeletionReceipt> {
    const caller = await this.#options.authenticateParty(request);
    const row = this.#row(offerIdText);
    if (row.owner !== caller.pseudonym)
      throw new AppError('PROXY_NOT_THE_OWNER', {
        what: 'Only the owner who made the offer may delete its key share.',
        consequence: 'Nothing was deleted.',
        remedy: "Sign the request with the owner's account (pseudonym).",
      });
    if (row.receipt !== null) return deletionReceiptSchema.parse(JSON.parse(row.receipt));
    if (!(await this.#chainStatus(row)).ended)
      throw new AppError('PROXY_GRANT_STILL_LIVE', {
        what: 'The delivery permission of this offer is still valid.',
        consequence: 'Nothing was deleted, because the buyer may still need this storage node to get the key.',
        remedy: 'Take the offer back first, wait until that is recorded, and ask again.',
      });
    return this.#deleteShare(row);
  }

  /** Deletes the share and signs a receipt. SQLite overwrites the deleted bytes on disk (`PRAGMA secure_delete`). */
  #deleteShare(row: GrantRow): DeletionReceipt {
    const { database, keys, clock, log } = this.#options;
    if (row.receipt !== null) return deletionReceiptSchema.parse(JSON.parse(row.receipt));
    const deletedAt = Math.floor(clock.nowMs() / 1000);
    const receipt: DeletionReceipt = {
      version: proxyMessagesVersion,
      grantHash: row.grant_hash,
      deletedAt,
      proxyKey: toHex(keys.signing.publicKey),
      signature: toHex(signWithRequestKey(keys.signing, deletionStatement(row.grant_hash, deletedAt))),
    };
    database.prepare('UPDATE share_grant SET share_box = NULL, receipt = ? WHERE offer_id = ?').run(JSON.stringify(receipt), row.offer_id);
    // Truncate the write-ahead log, because it still contains the deleted share.
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
    log({ event: 'share-deleted', data: { offerId: row.offer_id } });
    return receipt;
  }
}

function grantRefused(reason: Sentence): AppError {
  return new AppError('PROXY_GRANT_REFUSED', {
    what: say`The storage node refuses this offer: ${reason}.`,
    consequence: 'The storage node did not keep the key share.',
    remedy: 'Make new key shares for the recorded offer, and send them.',
  });
}

function grantNotLive(): AppError {
  return new AppError('PROXY_GRANT_NOT_LIVE', {
    what: 'This offer cannot be delivered: it has ended, was taken back, or is being refunded.',
    consequence: 'The storage node does not deliver the data of this offer.',
    remedy: 'Check the state of the offer. If you paid and received nothing, ask for a refund.',
  });
}
