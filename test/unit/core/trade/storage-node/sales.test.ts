/**
 * Tests what the proxies and the PKG do in a sale, with real HTTP and real cryptography.
 * The proxies sign receipts, serve fragments and keep files for a required time. The PKG issues keys.
 * With a receipt, a proxy confirms that it stores the dataset's file and the proxy's share for an offer.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type Hex, toHex } from '../../../../../core/base/bytes.ts';
import { encodeSourceContext } from '../../../../../core/crypto/context.ts';
import { formatIdentity } from '../../../../../core/crypto/identity.ts';
import type { PublicParameters } from '../../../../../core/crypto/scheme-algebra.ts';
import { headerHash } from '../../../../../core/crypto/scheme-hashes.ts';
import type { ProxyClient } from '../../../../../core/platform/clients/proxy.ts';
import { confirmClock } from '../../../../../core/platform/hosting/clock-jumps.ts';
import { pseudonymSigner } from '../../../../../core/platform/http/request-signature.ts';
import { entityRoles } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import type { SaleState } from '../../../../../core/platform/rules/market/market.ts';
import { isReceiptOf } from '../../../../../core/platform/rules/market/messages.ts';
import { PREVIEW_BOX_BYTES_MAX } from '../../../../../core/platform/rules/market/preview-claim.ts';
import type { TradeMarket } from '../../../../../core/platform/rules/network/network-file.ts';
import { systemWorld } from '../../../../../core/platform/scheduler/service-scheduler.ts';
import { ClockWatch } from '../../../../../core/platform/system/clock-watch.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import type { ProxyConfig } from '../../../../../core/program/storage-node/start.ts';
import { tradeOfferId } from '../../../../../core/proofs/conditions/identifiers.ts';
import { manualWorld } from '../../../../kit/runner/manual-world.ts';
import { identityKeyAt } from '../../../../kit/services/identity-key.ts';
import { pkgNetwork } from '../../../../kit/services/pkg-network.ts';
import {
  type AskedRequest,
  askOnChain,
  DAY,
  MemoryTrade,
  makeGrant,
  marketOfOne,
  type RecordedDataset,
  recordDataset,
  setOffer,
} from '../../../../kit/services/sale-scene.ts';
import { codeOf, createWorld, freshPseudonym, network, type World } from '../../../../kit/services/services-scene.ts';

const receiverIn = ({ address: contract }: TradeMarket, pseudonym: Hex, offerId: bigint) =>
  formatIdentity({ kind: 'receive', chainId: network.chainId, contract, pseudonym, offerId });

let world: World;
let trade: MemoryTrade;
let market: TradeMarket;
beforeEach(async () => {
  world = await createWorld();
  trade = new MemoryTrade();
  market = marketOfOne();
});
afterEach(() => world.end());

describe('a proxy', () => {
  let service: Awaited<ReturnType<World['startProxy']>>;
  let account: Hex;
  let dataset: RecordedDataset;
  let asked: AskedRequest;
  let client: ProxyClient;

  const start = (limits: ProxyConfig['limits'] = {}, time = systemWorld) =>
    world.startProxy({ world: time, sales: { trade: trade.readerOf(market), index: { reading: async (work) => work() } }, limits });
  beforeEach(async () => {
    service = await start();
    const anybody = await world.proxyClient(service.url);
    const { signingKey, messageKey } = await anybody.info();
    account = await anybody.account();
    market.proxies.push({ index: 1, url: service.url, signingKey, messageKey, account });
    dataset = recordDataset(world, world.publicParameters);
    asked = askOnChain(world, trade);
    client = await world.proxyClient(service.url, dataset.owner);
  });

  async function uploadFiles({ record, encoded, file }: RecordedDataset = dataset): Promise<void> {
    await client.putHeader(record.headerHash, encoded.header, encoded.context);
    await client.uploadCiphertext(file);
  }
  const offerIdOf = () => tradeOfferId(asked.requestId, dataset.record.datasetId);
  const sign = async (change: Parameters<typeof makeGrant>[4] = {}) =>
    client.keepGrant(offerIdOf(), await makeGrant(world, market, dataset, asked, change));

  test('signs a receipt once it has the header and the complete file', async () => {
    expect(await codeOf(sign())).toBe('PROXY_HEADER_UNKNOWN');
    await client.putHeader(dataset.record.headerHash, dataset.encoded.header, dataset.encoded.context);
    expect(await codeOf(sign())).toBe('PROXY_FILE_MISSING');
    await client.uploadCiphertext(dataset.file);
    const made = await makeGrant(world, market, dataset, asked);
    const receipt = await client.keepGrant(offerIdOf(), made);
    const { grantHash } = await fragmentOfSold();
    expect(isReceiptOf(account, receipt, { chainId: network.chainId, market: market.address }, offerIdOf(), grantHash)).toBe(true);
  });

  async function fragmentOfSold() {
    setOffer(trade, dataset, asked, 'sold', trade.now + DAY);
    return (await world.proxyClient(service.url, asked.buyer)).saleFragment(offerIdOf());
  }

  describe('with a preview', () => {
    const hash = toHex(new Uint8Array(32).fill(1));
    const box = systemRandom.bytes(PREVIEW_BOX_BYTES_MAX);
    const fetched = async (reader = asked.buyer) => (await world.proxyClient(service.url, reader)).preview(offerIdOf());
    const offerWith = (named: Hex, state: SaleState = 'open') =>
      trade.words.set(
        setOffer(trade, dataset, asked, state, trade.now + DAY),
        JSON.stringify({ preview: { version: 1, level: 'rows', hash: named } }),
      );

    test('takes it only from the owner of a stored grant, and only within its limits', async () => {
      expect(await codeOf(client.putPreview(offerIdOf(), hash, box))).toBe('PROXY_GRANT_UNKNOWN');
      await uploadFiles();
      await sign();
      const other = await world.proxyClient(service.url, recordDataset(world, world.publicParameters).owner);
      expect(await codeOf(other.putPreview(offerIdOf(), hash, box))).toBe('PROXY_GRANT_REFUSED');
      expect(await codeOf(client.putPreview(offerIdOf(), hash, new Uint8Array(box.length + 1)))).toBe('REQUEST_MALFORMED');
      for (const limits of [{ ownerPreviewBytesMax: 150 }, { totalPreviewBytesMax: 150 }]) {
        await service.stop();
        service = await start(limits);
        client = await world.proxyClient(service.url, dataset.owner);
        const put = (bytes: number) => codeOf(client.putPreview(offerIdOf(), hash, new Uint8Array(bytes)));
        expect([await put(100), await put(150), await put(151)]).toEqual(['no error', 'no error', 'PROXY_QUOTA_EXCEEDED']);
      }
    });

    test('serves it only to the buyer, while the recorded offer names it, and deletes it with the share', async () => {
      await uploadFiles();
      await sign();
      await client.putPreview(offerIdOf(), hash, box);
      expect(await codeOf(fetched())).toBe('PROXY_PREVIEW_UNKNOWN');
      offerWith(toHex(new Uint8Array(32)));
      expect(await codeOf(fetched())).toBe('PROXY_PREVIEW_UNKNOWN');
      offerWith(hash);
      expect(toHex(await fetched())).toBe(toHex(box));
      expect(await codeOf(fetched(askOnChain(world, trade).buyer))).toBe('PROXY_PREVIEW_UNKNOWN');
      offerWith(hash, 'at-fault');
      await service.stop();
      service = await start();
      await expect.poll(() => codeOf(fetched())).toBe('PROXY_GRANT_UNKNOWN');
      await service.stop();
      using database = new DatabaseSync(join(world.folder, 'proxy', 'proxy.sqlite'));
      expect(database.prepare('SELECT name FROM preview').all()).toEqual([]);
    });
  });

  test('signs no receipt after it has lost the file, until the owner uploads the file again', async () => {
    await uploadFiles();
    await sign();
    rmSync(join(world.folder, 'proxy', 'ciphertexts', dataset.file.sha256.slice(2)));
    expect(await codeOf(sign())).toBe('PROXY_FILE_MISSING');
    await client.uploadCiphertext(dataset.file);
    expect(await codeOf(sign())).toBe('no error');
  });

  test('signs no receipt for a file that is shorter than its recorded length', async () => {
    const { context, record, header } = dataset;
    const longer = { ...context, plaintextLength: context.plaintextLength + 1n };
    const changed = { ...record, ciphertextSize: record.ciphertextSize + 1n, headerHash: toHex(headerHash(world.engine, longer, header)) };
    world.chain.records.set(record.datasetId, changed);
    dataset = { ...dataset, context: longer, record: changed, encoded: { ...dataset.encoded, context: encodeSourceContext(longer) } };
    await uploadFiles();
    expect(await codeOf(sign())).toBe('PROXY_FILE_MISSING');
  });

  test('signs no receipt for a grant that does not match the data on the chain', async () => {
    await uploadFiles();
    const stranger = freshPseudonym();
    const otherMarket = { ...market, address: network.sharingMarket };
    const other = recordDataset(world, world.publicParameters, { owner: dataset.owner });
    const refused: [string, Parameters<typeof makeGrant>[4]][] = [
      ['another buyer', { context: { receiverIdentity: receiverIn(market, stranger.account.address, offerIdOf()) } }],
      ['another dataset', { context: { ownerIdentity: other.context.ownerIdentity } }],
      ['another header', { context: { headerHash: other.record.headerHash } }],
      ['another threshold', { threshold: 2 }],
      ['other proxies', { signingKey: toHex(stranger.requestKey.publicKey) }],
    ];
    for (const [name, change] of refused) expect([name, await codeOf(sign(change))]).toEqual([name, 'PROXY_GRANT_REFUSED']);
    const elsewhere = {
      contract: otherMarket.address,
      receiverIdentity: receiverIn(otherMarket, asked.buyer.account.address, offerIdOf()),
    };
    expect(await codeOf(sign({ context: elsewhere }))).toBe('PROXY_MARKET_UNKNOWN');
    expect(await codeOf(sign({ share: 'other' }))).toBe('PROXY_SHARE_REFUSED');
    const made = await makeGrant(world, market, dataset, asked);
    expect(await codeOf(client.keepGrant(5n, made))).toBe('PROXY_GRANT_REFUSED');
    expect(await codeOf(client.keepGrant(offerIdOf(), { ...made, requestId: other.record.datasetId }))).toBe('PROXY_GRANT_REFUSED');
    world.enrolOnChain(stranger, entityRoles.owner);
    const another = await world.proxyClient(service.url, stranger);
    expect(await codeOf(another.keepGrant(offerIdOf(), made))).toBe('PROXY_GRANT_REFUSED');
    trade.now += 7n * DAY + 1n;
    expect(await codeOf(client.keepGrant(offerIdOf(), made))).toBe('PROXY_GRANT_REFUSED');
  });

  test("accepts a header only from the header's owner, and signs no receipt without the header", async () => {
    const { record, encoded } = recordDataset(world, world.publicParameters);
    dataset = { ...dataset, record: { ...dataset.record, headerHash: record.headerHash } };
    world.chain.records.set(dataset.record.datasetId, dataset.record);
    expect(await codeOf(client.putHeader(record.headerHash, encoded.header, encoded.context))).toBe('PROXY_HEADER_NOT_YOURS');
    expect(await codeOf(sign())).toBe('PROXY_HEADER_UNKNOWN');
  });

  test('serves only the buyer, from the sale until 30 days after the payment', async () => {
    await uploadFiles();
    await sign();
    const dueAt = trade.now;
    const buyer = await world.proxyClient(service.url, asked.buyer);
    const states: [SaleState, bigint, string][] = [
      ['open', 0n, 'PROXY_OFFER_NOT_SOLD'],
      ['unsold', 0n, 'PROXY_OFFER_NOT_SOLD'],
      ['at-fault', 0n, 'PROXY_OFFER_NOT_SOLD'],
      ['no-verdict', 0n, 'PROXY_OFFER_NOT_SOLD'],
      ['sold', 0n, 'no error'],
      ['paid', 30n * DAY, 'no error'],
      ['paid', 30n * DAY + 1n, 'PROXY_OFFER_NOT_SOLD'],
    ];
    for (const [state, later, code] of states) {
      trade.now = dueAt + later;
      setOffer(trade, dataset, asked, state, dueAt);
      expect([state, later, await codeOf(buyer.saleFragment(offerIdOf()))]).toEqual([state, later, code]);
      expect(await codeOf(client.saleFragment(offerIdOf()))).toBe('PROXY_NOT_THE_CONSUMER');
    }
    world.enrolOnChain(asked.buyer, entityRoles.consumer, { revoked: true });
    setOffer(trade, dataset, asked, 'sold', trade.now);
    expect(await codeOf(buyer.saleFragment(offerIdOf()))).toBe('no error');
  });

  test('keeps the share as long as its receipt requires, even across a restart', async () => {
    await uploadFiles();
    await sign();
    const now = trade.now;
    const bound: [SaleState | null, bigint][] = [
      [null, 0n],
      ['open', 7n * DAY],
      ['unsold', 7n * DAY],
      ['sold', 8n * DAY],
      ['paid', 30n * DAY],
    ];
    for (const [state, later] of bound) {
      trade.now = now + later;
      if (state !== null) setOffer(trade, dataset, asked, state, now);
      await service.stop();
      service = await start();
      client = await world.proxyClient(service.url, dataset.owner);
      expect([state, await codeOf(client.saleGrant(offerIdOf()))]).not.toEqual([state, 'PROXY_GRANT_UNKNOWN']);
    }
    trade.now += 1n;
    await service.stop();
    service = await start();
    const buyer = await world.proxyClient(service.url, asked.buyer);
    expect(await codeOf(buyer.saleGrant(offerIdOf()))).toBe('PROXY_GRANT_UNKNOWN');
  });

  test('deletes an expired share within a day, without a restart', async () => {
    const { root, endPauses } = manualWorld();
    await service.stop();
    service = await start({}, root.world);
    client = await world.proxyClient(service.url, dataset.owner);
    await uploadFiles();
    await sign();
    trade.now += 7n * DAY + 1n;
    await endPauses(Number(DAY) * 1000);
    await expect.poll(() => codeOf(client.saleGrant(offerIdOf()))).toBe('PROXY_GRANT_UNKNOWN');
  });

  test('limits how many expensive requests one client can make', async () => {
    await service.stop();
    service = await start({ heavyRate: { burst: 2, perSecond: 0.001 } });
    client = await world.proxyClient(service.url, dataset.owner);
    await uploadFiles();
    await sign();
    expect(await codeOf(fragmentOfSold())).toBe('no error');
    expect(await codeOf(fragmentOfSold())).toBe('no error');
    expect(await codeOf(fragmentOfSold())).toBe('REQUEST_RATE_LIMITED');
  });

  test('keeps a share if the offer is bought at the last moment, while the proxy is checking for expiry', async () => {
    await uploadFiles();
    await sign();
    setOffer(trade, dataset, asked, 'open', 0n);
    trade.now += 7n * DAY;
    trade.afterOffer = () => {
      setOffer(trade, dataset, asked, 'sold', trade.now + 7n * DAY);
      trade.now += 1n;
    };
    const deadline = trade.now;
    await service.stop();
    service = await start();
    await expect.poll(() => trade.now).toBeGreaterThan(deadline);
    trade.afterOffer = () => undefined;
    const buyer = await world.proxyClient(service.url, asked.buyer);
    expect(await codeOf(buyer.saleFragment(offerIdOf()))).toBe('no error');
  });

  test('keeps its promise while its clock and the chain have jumped, until the operator confirms the date', async () => {
    Object.assign(world.clock, { offsetMs: 1000 * Number(trade.now) - Date.now(), uptimeMs: () => 0 });
    await service.stop();
    const home = join(world.folder, 'proxy');
    await new ClockWatch(home, world.clock).save();
    service = await start();
    client = await world.proxyClient(service.url, dataset.owner);
    world.enrolOnChain(dataset.owner, entityRoles.owner);
    await uploadFiles();
    await sign();
    setOffer(trade, dataset, asked, 'paid', trade.now);
    trade.now += 365n * DAY;
    world.clock.offsetMs += 365_000 * Number(DAY);
    world.enrolOnChain(dataset.owner, entityRoles.owner);
    const { datasetId, headerHash, ciphertextHash } = dataset.record;
    const order = { headerHash, ciphertextHash, mark: toHex(systemRandom.bytes(64)) };
    expect(await client.deleteDataset(datasetId, order)).not.toBeNull();
    await confirmClock(home, world.clock);
    expect(await client.deleteDataset(datasetId, order)).toBeNull();
  });

  test('refuses to replace the grant of an open offer', async () => {
    await uploadFiles();
    await sign();
    expect(await codeOf(sign())).toBe('no error');
    setOffer(trade, dataset, asked, 'open', 0n);
    expect(await codeOf(sign())).toBe('PROXY_GRANT_REFUSED');
  });
});

describe('the PKG', () => {
  let url: string;
  let parameters: PublicParameters;
  let dataset: RecordedDataset;
  let asked: AskedRequest;

  beforeEach(async () => {
    const sales = {
      ...pkgNetwork(join(world.folder, 'pkg'), network, { pkg: world.pkg, markets: [market] }),
      trade: trade.readerOf(market),
    };
    ({ url } = await world.startPkg(sales));
    parameters = world.publicParameters;
    dataset = recordDataset(world, parameters);
    asked = askOnChain(world, trade);
  });

  /** Asks the PKG for the key of a sold dataset, and returns the outcome. */
  const opened = ({ context }: RecordedDataset, offerId: bigint, who = asked.buyer) =>
    codeOf(
      world.pkgClient(url, '0x').keyPart(pseudonymSigner(who), { version: 3, identity: context.ownerIdentity, offerId: String(offerId) }),
    );

  test('issues the keys of a sold offer only to its buyer', async () => {
    const states: [SaleState, bigint, string, string][] = [
      ['open', 0n, 'PKG_OFFER_NOT_YOURS', 'PKG_IDENTITY_NOT_OWNED'],
      ['unsold', 0n, 'PKG_OFFER_NOT_YOURS', 'PKG_IDENTITY_NOT_OWNED'],
      ['at-fault', 0n, 'PKG_OFFER_NOT_YOURS', 'PKG_IDENTITY_NOT_OWNED'],
      ['no-verdict', 0n, 'PKG_OFFER_NOT_YOURS', 'PKG_IDENTITY_NOT_OWNED'],
      ['sold', 0n, 'no error', 'no error'],
      ['paid', 30n * DAY, 'no error', 'no error'],
      ['paid', 30n * DAY + 1n, 'PKG_OFFER_NOT_YOURS', 'no error'],
    ];
    const client = world.pkgClient(url, '0x');
    const scheme = { engine: world.engine, parameters };
    for (const [state, ago, opening, key] of states) {
      const offerId = setOffer(trade, dataset, asked, state, trade.now - ago);
      expect([state, ago, await opened(dataset, offerId)]).toEqual([state, ago, opening]);
      expect(await opened(dataset, offerId, dataset.owner)).toBe('PKG_OFFER_NOT_YOURS');
      const identity = receiverIn(market, asked.buyer.account.address, offerId);
      expect([state, await codeOf(identityKeyAt(client, asked.buyer, identity, scheme))]).toEqual([state, key]);
      expect(await codeOf(identityKeyAt(client, dataset.owner, identity, scheme))).toBe('PKG_IDENTITY_NOT_YOURS');
    }
  });

  test('refuses an id that is out of range', async () => {
    expect(await opened(dataset, 2n ** 256n)).toBe('REQUEST_MALFORMED');
  });

  test("does not issue a dataset's key to the buyer of another owner's dataset that has the same header", async () => {
    const copy = recordDataset(world, parameters, { header: dataset.header });
    world.chain.records.set(copy.record.datasetId, { ...copy.record, headerHash: dataset.record.headerHash });
    const offerId = setOffer(trade, copy, asked, 'sold', trade.now + DAY);
    expect(await opened(copy, offerId)).toBe('no error');
    expect(await opened(dataset, offerId)).toBe('PKG_OFFER_NOT_YOURS');
  });
});
