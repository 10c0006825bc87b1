/** Builds version 2 sales on an in-memory chain. A sale needs a dataset (a header and a file), a request, an offer and a grant. */

import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { encodeGrantContext, encodeSourceContext, type GrantContext, type SourceContext } from '../../../core/crypto/context.ts';
import { ciphertextLength } from '../../../core/crypto/file-stream.ts';
import { formatIdentity } from '../../../core/crypto/identity.ts';
import { encapsulateElement, randomElement } from '../../../core/crypto/identity-encryption.ts';
import type { PseudonymKeys } from '../../../core/crypto/key-derivation.ts';
import { sealBox } from '../../../core/crypto/message-box.ts';
import { generateReEncryptionKey, shareReEncryptionKey } from '../../../core/crypto/re-encryption.ts';
import type { Header, PublicParameters } from '../../../core/crypto/scheme-algebra.ts';
import { encodeGrant, encodeHeader, encodeIdentityKey, encodeProxyShare } from '../../../core/crypto/scheme-encodings.ts';
import { headerHash } from '../../../core/crypto/scheme-hashes.ts';
import { type ChainDataRecord, entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import type { SaleState, TradeOffer, TradeRequest } from '../../../core/platform/rules/market/market.ts';
import type { Markets } from '../../../core/platform/rules/market/markets.ts';
import { proxyShareLabel } from '../../../core/platform/rules/messages/proxy-messages.ts';
import type { TradeMarket } from '../../../core/platform/rules/network/network-file.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { tradeOfferId } from '../../../core/proofs/conditions/identifiers.ts';
import { generateIdentityKey } from '../released/first-identity-key.ts';
import { freshPseudonym, network, type World } from './services-scene.ts';

export const DAY = 24n * 3600n;
const CHUNK = 65_536;

/** An in-memory market with its own clock. */
export class MemoryTrade {
  readonly requests = new Map<Hex, TradeRequest>();
  readonly offers = new Map<bigint, TradeOffer>();
  now = 1_800_000_000n;
  /** The method `offer` calls this hook after it has read an offer. */
  afterOffer: () => void = () => undefined;

  request = async (requestId: Hex) => this.requests.get(requestId) ?? null;
  offer = async (offerId: bigint) => {
    const found = this.offers.get(offerId) ?? null;
    this.afterOffer();
    return found;
  };
  offerIds = async ({ datasetId }: { datasetId?: Hex }) =>
    [...this.offers.values()].filter((offer) => offer.datasetId === datasetId).map(({ offerId }) => offerId);
  readonly words = new Map<bigint, string>();
  publishedOffer = async (offerId: bigint) => ({ words: this.words.get(offerId) ?? '', answer: 0n });
  requestDescription = async () => '';
  soldOffers = async () => [];
  blockSeconds = async () => this.now;
  timeSeconds = this.blockSeconds;

  /** Returns a reader for a network that has only this market. */
  readerOf(market: TradeMarket): Markets {
    return Object.assign(Object.create(this), { markets: () => [market], at: () => this });
  }
}

/** Returns a market with a threshold of 1 and no proxies. The caller adds a proxy once that proxy's keys are known. */
export function marketOfOne(): TradeMarket {
  const address = (digits: string) => `0x${digits.repeat(20)}` as const;
  return { version: 2, address: address('44'), verifier: address('55'), circuits: {}, threshold: 1, proxies: [] };
}

/** Records a dataset on the chain. With the option `header`, the dataset gets that header instead of a correct one. */
export function recordDataset(
  world: World,
  parameters: PublicParameters,
  { owner = freshPseudonym(), header: other }: { readonly owner?: PseudonymKeys; readonly header?: Header } = {},
) {
  const { engine, chain } = world;
  const { chainId, dataRecords } = network;
  world.enrolOnChain(owner, entityRoles.owner);
  const datasetId = toHex(new Uint8Array([0, ...systemRandom.bytes(31)]));
  const ownerIdentity = formatIdentity({ kind: 'dataset', chainId, contract: dataRecords, pseudonym: owner.account.address, datasetId });
  const context: SourceContext = {
    chainId,
    contract: dataRecords,
    datasetId,
    owner: owner.account.address,
    ownerIdentity,
    datasetRoot: toHex(new Uint8Array(32).fill(7)),
    plaintextLength: 1000n,
    chunkSize: CHUNK,
  };
  const encoded = encodeSourceContext(context);
  const header = other ?? encapsulateElement(engine, parameters, ownerIdentity, randomElement(engine, systemRandom), encoded);
  const content = systemRandom.bytes(ciphertextLength(1000, CHUNK));
  const sha256: Hex = `0x${createHash('sha256').update(content).digest('hex')}`;
  const path = join(world.folder, `file-${sha256.slice(2, 12)}`);
  writeFileSync(path, content);
  const record: ChainDataRecord = {
    datasetId,
    owner: owner.account.address,
    datasetRoot: BigInt(context.datasetRoot),
    headerHash: toHex(headerHash(engine, context, header)),
    ciphertextHash: sha256,
    ciphertextSize: BigInt(content.length),
  };
  chain.records.set(datasetId, record);
  return {
    owner,
    context,
    header,
    record,
    encoded: { header: encodeHeader(engine, header), context: encoded },
    file: { path, sha256, bytes: content.length },
  };
}
export type RecordedDataset = ReturnType<typeof recordDataset>;

/** Returns the encoded key of a dataset's identity, as a complaint holds it. */
export function datasetKeyOf({ engine, masterSecret }: World, { context }: RecordedDataset): Hex {
  return toHex(encodeIdentityKey(engine, generateIdentityKey(engine, masterSecret, context.ownerIdentity, systemRandom)));
}

/** Publishes a request that stays open for a week. */
export function askOnChain(world: World, trade: MemoryTrade, buyer = freshPseudonym()) {
  world.enrolOnChain(buyer, entityRoles.consumer);
  const requestId = toHex(systemRandom.bytes(32));
  const terms = { price: 1000n, deadline: trade.now + 7n * DAY, exclusiveUntil: 0n, everyReading: false, requirementHash: 1n };
  trade.requests.set(requestId, { market: marketOfOne().address, requestId, buyer: buyer.account.address, ...terms });
  return { requestId, buyer };
}
export type AskedRequest = ReturnType<typeof askOnChain>;

/** Creates or replaces an offer, in the given state. `dueAt` is the deadline of that state, and may be in the past. */
export function setOffer(
  trade: MemoryTrade,
  { record }: RecordedDataset,
  { requestId, buyer }: AskedRequest,
  state: SaleState,
  dueAt: bigint,
) {
  const offerId = tradeOfferId(requestId, record.datasetId);
  const { datasetId, owner } = record;
  trade.offers.set(offerId, {
    market: marketOfOne().address,
    offerId,
    state,
    owner,
    buyer: buyer.account.address,
    dueAt,
    requestId,
    datasetId,
  });
  return offerId;
}

/** Creates the grant for a market's proxies. `change` lets a test make the grant invalid. */
export async function makeGrant(
  world: World,
  market: TradeMarket,
  { context: source, record }: RecordedDataset,
  { requestId, buyer }: AskedRequest,
  change: {
    readonly context?: Partial<GrantContext>;
    readonly threshold?: number;
    readonly signingKey?: Hex;
    readonly share?: 'other';
  } = {},
) {
  const { engine, publicParameters, masterSecret } = world;
  const offerId = tradeOfferId(requestId, record.datasetId);
  const { chainId } = network;
  const context: GrantContext = {
    chainId,
    contract: market.address,
    offerId,
    ownerIdentity: source.ownerIdentity,
    receiverIdentity: formatIdentity({
      kind: 'receive',
      chainId,
      contract: market.address,
      pseudonym: buyer.account.address,
      offerId,
    }),
    headerHash: record.headerHash,
    ...change.context,
  };
  const ownerKey = generateIdentityKey(engine, masterSecret, source.ownerIdentity, systemRandom);
  const key = generateReEncryptionKey(engine, publicParameters, ownerKey, context, systemRandom);
  const [proxy] = market.proxies;
  if (proxy === undefined) throw new TypeError('the market must have a proxy');
  const keys = [change.signingKey ?? proxy.signingKey, ...(change.threshold === 2 ? [toHex(systemRandom.bytes(32))] : [])];
  const sharesOf = (made: typeof key) => shareReEncryptionKey(engine, made, change.threshold ?? 1, keys.map(fromHex), systemRandom);
  const { grant, shares } = sharesOf(key);
  const other = generateReEncryptionKey(engine, publicParameters, ownerKey, context, systemRandom);
  const [share] = change.share === undefined ? shares : sharesOf(other).shares;
  if (share === undefined) throw new TypeError('the proxy must have a share');
  const messageKey = fromHex(proxy.messageKey);
  return {
    requestId,
    grant: toHex(encodeGrant(engine, grant)),
    context: toHex(encodeGrantContext(context)),
    shareBox: toHex(await sealBox(systemRandom, messageKey, proxyShareLabel(context), encodeProxyShare(engine, share))),
  };
}
