/** A buyer must get the data or a refund, even if the PKG is offline and proxies lie, hang or lose their data. It never complains about good data. */

import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../../../../core/base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../../../core/base/coins.ts';
import type { ErrorCode } from '../../../../../core/base/error-codes/index.ts';
import { encodeGrantContext, type GrantContext } from '../../../../../core/crypto/context.ts';
import { checkIdentityKey, decapsulate } from '../../../../../core/crypto/identity-encryption.ts';
import { createFragment, generateReEncryptionKey, shareReEncryptionKey } from '../../../../../core/crypto/re-encryption.ts';
import { decodeIdentityKey, encodeFragment, encodeGrant } from '../../../../../core/crypto/scheme-encodings.ts';
import { grantHash } from '../../../../../core/crypto/scheme-hashes.ts';
import { FALSE_PREVIEW } from '../../../../../core/dataset/table/preview-shape.ts';
import type { SaleState } from '../../../../../core/platform/rules/market/market.ts';
import { describedHash } from '../../../../../core/platform/rules/market/messages.ts';
import type { SaleProxy } from '../../../../../core/platform/rules/market/ports.ts';
import { receiverOf, type TradeTools } from '../../../../../core/platform/rules/market/tools.ts';
import type { Network } from '../../../../../core/platform/rules/network/network-file.ts';
import { advance } from '../../../../../core/platform/rules/workflows/workflow.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import {
  type BoughtPorts,
  type BoughtWork,
  boughtDocument,
  boughtMachine,
  isKept,
  needsProgram,
  restarted,
  type StoredSale,
} from '../../../../../core/trade/rules/purchase-workflow.ts';
import type { Complaint } from '../../../../../core/trade/rules/seals/complaint.ts';
import { type SaleFacts, saleFactsOf, saleFactsSchema, withSeal } from '../../../../../core/trade/rules/seals/sale-facts.ts';
import { generateIdentityKey } from '../../../../kit/released/first-identity-key.ts';
import { askOnChain, DAY, MemoryTrade, marketOfOne, recordDataset, setOffer } from '../../../../kit/services/sale-scene.ts';
import { createWorld, freshPseudonym, MemoryDocuments, network, type World } from '../../../../kit/services/services-scene.ts';

const failure = (code: ErrorCode, data = {}) => new AppError(code, { what: 'It failed.', consequence: 'None.', remedy: 'None.' }, { data });
const unreachable = () => failure('SERVICE_UNREACHABLE');

let world: World;
beforeEach(async () => {
  world = await createWorld();
});
afterEach(() => world.end());

type ProxyBehaviour = 'honest' | 'lies' | 'hangs' | 'lost its disk' | 'has deleted' | 'damages the file';

const stateAfter = { buy: 'sold', confirm: 'paid', settle: 'no-verdict' } as const;

/** Creates a sold offer in a market with a threshold of two proxies. The buyer has already downloaded the ciphertext. */
async function sold(behaviours: readonly ProxyBehaviour[]) {
  const { engine, publicParameters: parameters, masterSecret, chain } = world;
  const trade = Object.assign(new MemoryTrade(), { balanceOf: async () => 0n });
  const proxyKeys = behaviours.map(() => freshPseudonym().requestKey.publicKey);
  const market = { ...marketOfOne(), threshold: 2, proxies: behaviours.map(() => ({})) } as unknown as TradeTools['deployment']['market'];
  const deployment = { chainId: network.chainId, dataRecords: network.dataRecords, market };
  const dataset = recordDataset(world, parameters);
  const asked = askOnChain(world, trade);
  const offerId = setOffer(trade, dataset, asked, 'sold', trade.now + 7n * DAY);
  const context: GrantContext = {
    chainId: network.chainId,
    contract: market.address,
    offerId,
    ownerIdentity: dataset.context.ownerIdentity,
    receiverIdentity: receiverOf(deployment, asked.buyer.account.address, offerId),
    headerHash: dataset.record.headerHash,
  };
  const ownerKey = generateIdentityKey(engine, masterSecret, context.ownerIdentity, systemRandom);
  const key = generateReEncryptionKey(engine, parameters, ownerKey, context, systemRandom);
  const { grant, shares } = shareReEncryptionKey(engine, key, 2, proxyKeys, systemRandom);
  const hash = toHex(grantHash(engine, context, grant));
  const other = recordDataset(world, parameters);
  const pkgAsked: string[] = [];
  const pkg = { isOffline: false };
  const calls: string[] = [];
  const payments: unknown[] = [];

  const parametersHash = toHex(systemRandom.bytes(32));
  const networkFile = { chain: network, contracts: network, pkg: { parametersHash } } as unknown as Network;
  const request = { words: '{"title":"heat"}', requirementHash: 1n };
  const untagged = saleFactsOf(networkFile, dataset.record, request, { offerId, answer: 1n, words: '{"price":"1000"}' });
  const innerKey = toHex(systemRandom.bytes(32));
  const seal = async (facts: SaleFacts, key = innerKey, recipient = asked.buyer) => ({
    ...facts,
    offerText: await withSeal(systemRandom, toHex(recipient.messageKey.publicKey), fromHex(key), facts),
  });
  const facts = await seal(untagged);
  /** What the chain shows. */
  const published = { facts, market: market.address, price: '1000' };
  const sale: StoredSale = { ...published, innerKey };

  const proxies = behaviours.map((behaviour, position): SaleProxy => {
    const respond = async <Value>(value: () => Value): Promise<Value> => {
      if (behaviour === 'lost its disk') throw unreachable();
      if (behaviour === 'has deleted') throw failure('PROXY_GRANT_UNKNOWN');
      // Simulates the client's timeout.
      if (behaviour === 'hangs') await new Promise((resolve) => setTimeout(resolve, 50)).then(() => Promise.reject(unreachable()));
      return value();
    };
    const share = shares[position];
    if (share === undefined) throw new TypeError('every proxy must have a share');
    const header = behaviour === 'lies' ? other.header : dataset.header;
    const fragment = () => toHex(encodeFragment(engine, createFragment(engine, parameters, context, grant, share, header, systemRandom)));
    return {
      getHeader: () => respond(() => (behaviour === 'lies' ? other : dataset).encoded),
      downloadCiphertext: async () => {
        if (behaviour === 'damages the file') throw failure('DOWNLOAD_HASH_MISMATCH');
        calls.push(`download from ${position + 1}`);
      },
      saleFragment: () => respond(() => ({ fragment: fragment() })),
      saleGrant: () => respond(() => ({ grant: encodeGrant(engine, grant), context: encodeGrantContext(context) })),
    } as unknown as SaleProxy;
  });
  const documents = new MemoryDocuments();
  const stored = () => documents.load(boughtDocument(String(offerId)));
  const tools = {
    documents,
    deployment,
    engine,
    parameters,
    chain,
    trade: Object.assign(trade, { publishedOffer: async () => ({ grantHash: hash, answer: 0n, words: '' }) }),
    outbox: {
      perform: async (_: string, __: unknown, call: { method: keyof typeof stateAfter }) => {
        const { method } = call;
        calls.push(method);
        if (method === 'buy') payments.push({ call, stored: await stored() });
        setOffer(trade, dataset, asked, stateAfter[method], trade.now);
      },
    },
    pkg: {
      identityKey: async (_: unknown, identity: string) => {
        if (pkg.isOffline) throw unreachable();
        return generateIdentityKey(engine, masterSecret, identity, systemRandom);
      },
      datasetKey: async () => {
        pkgAsked.push('dataset key');
        return ownerKey;
      },
    },
    proxies: () => proxies,
    holders: () => proxies,
    keysOf: () => asked.buyer,
    random: systemRandom,
    transfer: {},
  } as unknown as TradeTools;
  const unpacked: Uint8Array[] = [];
  const faulty: number[] = [];
  const complaints: Complaint[] = [];
  const ports = {
    onFaultyProxy: (index: number) => faulty.push(index),
    decided: { buy: true, confirm: true },
    parametersHash,
    readSale: async () => published,
    requireAgreed: async () => undefined,
    requireAgreedSize: async () => undefined,
    lookUp: (read: () => Promise<unknown>) => read(),
    hasCiphertext: async () => true,
    // The data is good, so the check fails only if one of its inputs is false.
    unpack: async (checked: StoredSale, opened: Uint8Array) => {
      unpacked.push(opened);
      const isTrue = isDeepStrictEqual([checked.facts, checked.innerKey, opened], [facts, innerKey, expectedKey]);
      return isTrue ? null : { reason: 'an input is false', mayComplain: true };
    },
    complain: async (complaint: Complaint) => void complaints.push(complaint),
  } as unknown as BoughtPorts;
  const work: BoughtWork = {
    version: 2,
    state: 'bought',
    offerId: String(offerId),
    requestId: asked.requestId,
    datasetId: dataset.record.datasetId,
    pseudonymIndex: 0,
    header: toHex(dataset.encoded.header),
    context: toHex(dataset.encoded.context),
    sale,
  };
  const expectedKey = decapsulate(engine, parameters, ownerKey, dataset.header, dataset.context) as Uint8Array;
  /** A field of `change` that is undefined is removed, as in a stored document. */
  const run = (change: object = {}) =>
    advance(boughtMachine(tools, ports), JSON.parse(JSON.stringify({ ...work, ...change })) as BoughtWork);
  /** Starts from another step, with the offer in another state. */
  const runFrom = (state: BoughtWork['state'], offerState: SaleState, change: object = {}) => {
    setOffer(trade, dataset, asked, offerState, trade.now + DAY);
    const isPaid = state !== 'found' && state !== 'fetched';
    return run({ state, ...(state === 'opened' && { key: toHex(expectedKey) }), ...(!isPaid && { sale: undefined }), ...change });
  };
  const buy = () => runFrom('fetched', 'open');
  const restart = async () => advance(boughtMachine(tools, ports), (await stored()) as BoughtWork);
  const steps = { buy, run, runFrom, restart, stored, seal };
  const seen = { pkgAsked, calls, payments, unpacked, faulty, complaints };
  return { ...steps, ...seen, tools, ports, proxies, dataset, trade, pkg, expectedKey, published, untagged, sale };
}

const refusing = (reason: string) => async () => ({ reason, mayComplain: true });

test.each<[readonly ProxyBehaviour[], 'proxies' | 'PKG']>([
  [['honest', 'honest', 'honest', 'honest'], 'proxies'],
  [['lies', 'hangs', 'honest', 'honest'], 'proxies'],
  [['lies', 'honest', 'lies', 'honest'], 'proxies'],
  [['honest', 'lies', 'hangs', 'lost its disk'], 'PKG'],
  [['lost its disk', 'lost its disk', 'hangs', 'hangs'], 'PKG'],
])('if the proxies behave as %j, the buyer gets the key from the %s', async (behaviours, from) => {
  const { run, pkgAsked, unpacked, expectedKey, calls, faulty } = await sold(behaviours);
  const honest = behaviours.flatMap((behaviour, position) => (behaviour === 'honest' ? [position + 1] : []));
  const keyDelivery =
    from === 'PKG' ? { by: 'authorities', verified: [], faulty } : { by: 'proxies', verified: honest.slice(0, 2), faulty };
  expect(await run()).toMatchObject({ state: 'ended', outcome: 'paid', received: true, keyDelivery });
  expect(unpacked).toEqual([expectedKey]);
  expect(pkgAsked).toEqual(from === 'PKG' ? ['dataset key'] : []);
  expect(calls).toEqual(['confirm']);
  expect(faulty).toEqual(behaviours.flatMap((behaviour, position) => (behaviour === 'lies' ? [position + 1] : [])));
});

test.each<[readonly ProxyBehaviour[], string]>([
  [['has deleted', 'has deleted', 'has deleted', 'lies'], 'OFFER_DATA_GONE'],
  [['has deleted', 'has deleted', 'hangs', 'hangs'], 'SERVICE_UNREACHABLE'],
])('if the proxies behave as %j, the buyer does not pay', async (behaviours, code) => {
  const { buy, calls } = await sold(behaviours);
  await expect(buy()).rejects.toMatchObject({ code });
  expect(calls).toEqual([]);
});

test('the price is refunded after the deadline if the PKG stays offline', async () => {
  const { run, trade, pkg, calls } = await sold(['honest', 'honest', 'honest', 'honest']);
  pkg.isOffline = true;
  await expect(run()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  trade.now += 7n * DAY;
  await expect(run()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  expect(calls).toEqual([]);
  trade.now += 1n;
  expect(await run()).toMatchObject({ state: 'ended', outcome: 'no-verdict', received: false });
  expect(calls).toEqual(['settle']);
});

test.each([
  ['found', ['download from 1', 'read', 'buy', 'read', 'confirm']],
  ['fetched', ['buy', 'read', 'confirm']],
] as const)('from the state %s, reads the chain again only before a later step buys or confirms', async (state, expected) => {
  const { runFrom, ports, calls } = await sold(['honest', 'honest']);
  ports.lookUp = (read, isShared) => {
    if (!isShared) calls.push('read');
    return read();
  };
  await runFrom(state, 'open');
  expect(calls).toEqual(expected);
});

test('a sale resumes when the PKG is online again', async () => {
  const { run, pkg } = await sold(['honest', 'honest', 'honest', 'honest']);
  pkg.isOffline = true;
  await expect(run()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  pkg.isOffline = false;
  expect(await run()).toMatchObject({ state: 'ended', outcome: 'paid', received: true });
});

test('downloads from the first proxy with the recorded files, reports the others, and waits for the decision to buy', async () => {
  const { runFrom, ports, calls, faulty } = await sold(['lies', 'lost its disk', 'damages the file', 'honest']);
  Object.assign(ports.decided, { buy: false });
  expect(await runFrom('found', 'open')).toMatchObject({ state: 'fetched' });
  expect(calls).toEqual(['download from 4']);
  expect(faulty.toSorted()).toEqual([1, 3]);
});

test.each<[readonly ProxyBehaviour[], ErrorCode]>([
  [['lies', 'lies'], 'HEADER_NOT_RECORDED'],
  [['lies', 'lost its disk'], 'SERVICE_UNREACHABLE'],
])('if the proxies behave as %j, the download fails with %s', async (behaviours, code) => {
  const { runFrom } = await sold(behaviours);
  await expect(runFrom('found', 'open')).rejects.toMatchObject({ code });
});

test.each<[string, (other: SaleProxy) => Partial<SaleProxy>]>([
  ['the fragment of another proxy', ({ saleFragment }) => ({ saleFragment })],
  ['a malformed grant', () => ({ saleGrant: async () => ({ grant: Uint8Array.of(1), context: Uint8Array.of(1) }) })],
])('reports a proxy that sends %s, and uses the other proxies', async (_, change) => {
  const { run, proxies } = await sold(['honest', 'honest', 'honest']);
  Object.assign(proxies[0] as SaleProxy, change(proxies[1] as SaleProxy));
  expect(await run()).toMatchObject({ keyDelivery: { by: 'proxies', verified: [2, 3], faulty: [1] } });
});

test('reports the proxies whose grant differs from the one on the chain', async () => {
  const { run, tools } = await sold(['honest', 'honest', 'lost its disk']);
  Object.assign(tools.trade, { publishedOffer: async () => ({ grantHash: '0x00' }) });
  expect(await run()).toMatchObject({ keyDelivery: { by: 'authorities', faulty: [1, 2] } });
});

test('does not check fragments that are too few to give the key', async () => {
  const { run } = await sold(['lies', 'lost its disk']);
  expect(await run()).toMatchObject({ keyDelivery: { by: 'authorities', faulty: [] } });
});

test('does not report a node that only keeps copies', async () => {
  const { runFrom, tools, faulty } = await sold(['lies', 'lies', 'lies']);
  Object.assign(tools.deployment.market, { proxies: [{}, {}] });
  await expect(runFrom('found', 'open')).rejects.toMatchObject({ code: 'HEADER_NOT_RECORDED' });
  expect(faulty).toEqual([1, 2]);
});

test('blames the owner for a misleading header, even if a proxy is offline, and downloads only an agreed size', async () => {
  const { runFrom, ports, published, calls } = await sold(['lost its disk', 'honest']);
  published.facts = { ...published.facts, ciphertextSize: '1' };
  await expect(runFrom('found', 'open')).rejects.toMatchObject({ code: 'HEADER_MISLEADING' });
  ports.requireAgreedSize = () => {
    throw failure('OFFER_TOO_LARGE');
  };
  await expect(runFrom('found', 'open')).rejects.toMatchObject({ code: 'OFFER_TOO_LARGE' });
  expect(calls).toEqual([]);
});

test.each(['found', 'fetched', 'bought'] as const)('a purchase that is %s ends if the owner is not paid', async (state) => {
  const { runFrom, calls, unpacked } = await sold(['honest', 'honest']);
  expect(await runFrom(state, 'no-verdict')).toMatchObject({ state: 'ended', outcome: 'no-verdict', received: false });
  expect([calls, unpacked]).toEqual([[], []]);
});

test.each<[SaleState, string[]]>([
  ['open', ['buy', 'confirm']],
  ['sold', ['confirm']],
  ['paid', []],
])('if the offer is %s, the buyer sends only %j, and gets the data', async (offerState, expected) => {
  const { runFrom, calls } = await sold(['honest', 'honest']);
  expect(await runFrom('fetched', offerState)).toMatchObject({ state: 'ended', outcome: 'paid', received: true });
  expect(calls).toEqual(expected);
});

test('does not wait for further proxies once enough of them have the data', async () => {
  const { buy, proxies } = await sold(['honest', 'honest', 'honest']);
  const cancelled: unknown[] = [];
  const saleGrant = async (_: bigint, signal: AbortSignal) => {
    await setImmediate();
    cancelled.push(signal.aborted);
    throw unreachable();
  };
  Object.assign(proxies[2] as SaleProxy, { saleGrant });
  await buy();
  expect(cancelled).toEqual([true, true]);
});

test('lists the verified proxies in the order of their numbers, even if the first responds last', async () => {
  const { run, proxies } = await sold(['honest', 'honest']);
  const { saleGrant } = proxies[0] as SaleProxy;
  Object.assign(proxies[0] as SaleProxy, { saleGrant: (offerId: bigint) => setImmediate().then(() => saleGrant(offerId)) });
  expect(await run()).toMatchObject({ keyDelivery: { verified: [1, 2] } });
});

test('does not treat a bug during a download as a failure of the proxy', async () => {
  const { runFrom, proxies } = await sold(['honest', 'honest']);
  Object.assign(proxies[0] as SaleProxy, { downloadCiphertext: () => Promise.reject(new TypeError('a bug')) });
  await expect(runFrom('found', 'open')).rejects.toThrow('a bug');
});

test('pays if one proxy has the data and another may have it', async () => {
  const { buy, calls } = await sold(['honest', 'lost its disk', 'has deleted']);
  await buy();
  expect(calls).toEqual(['buy', 'confirm']);
});

test.each<[ErrorCode, string, ErrorCode]>([
  ['CHAIN_TRANSACTION_REJECTED', 'OfferChanged(1)', 'OFFER_CHANGED'],
  ['CHAIN_TRANSACTION_REJECTED', 'TooLate(1)', 'CHAIN_TRANSACTION_REJECTED'],
  ['CHAIN_UNREACHABLE', 'OfferChanged(1)', 'CHAIN_UNREACHABLE'],
])('reports a payment that fails with %s and the reason %s as %s', async (cause, reason, code) => {
  const { buy, tools } = await sold(['honest', 'honest']);
  tools.outbox.perform = () => Promise.reject(failure(cause, { reason }));
  await expect(buy()).rejects.toMatchObject({ code });
});

test('downloads a missing file again, and waits for the decision to confirm', async () => {
  const { runFrom, ports, calls } = await sold(['honest', 'honest']);
  ports.hasCiphertext = async () => false;
  Object.assign(ports.decided, { confirm: false });
  expect(await runFrom('opened', 'sold')).toMatchObject({ state: 'received' });
  expect(calls).toEqual(['download from 1']);
});

test.each([
  ['the root differs', false],
  [FALSE_PREVIEW, true],
  ['the table fails the quality test "flat"', true],
])('does not confirm if %s (the data is kept: %s)', async (reason, received) => {
  const { run, runFrom, ports, calls, trade } = await sold(['honest', 'honest']);
  ports.unpack = refusing(reason);
  const refused = await runFrom('opened', 'sold');
  expect(refused).toMatchObject({ state: 'refused', reason });
  trade.now += 2n * DAY;
  expect(await run(refused)).toMatchObject({ state: 'ended', outcome: 'no-verdict', received });
  expect(calls).toEqual(['settle']);
});

test('only a refused purchase counts as kept', () => {
  expect(isKept({ state: 'received' } as BoughtWork)).toBe(false);
});

test.each([
  ['the table fails the quality test "never flat" for column heat', true],
  ['the table does not have this column as it was offered: heat', true],
  ['the header cannot be decrypted', false],
])('whether the data is kept after the refusal "%s" is %s', (reason, expected) => {
  expect(isKept({ state: 'refused', reason } as BoughtWork)).toBe(expected);
});

test('complains about a header that does not open even with the checked key of the dataset', async () => {
  const { run, calls, complaints } = await sold(['lost its disk', 'lost its disk']);
  const header = toHex(recordDataset(world, world.publicParameters).encoded.header);
  expect(await run({ header })).toMatchObject({ state: 'refused', reason: 'the header cannot be decrypted', complaint: 'stored' });
  expect([calls.length, complaints.length]).toEqual([0, 1]);
});

test('stores the sale before it pays, pays for exactly that description, and drops the sale at the end', async () => {
  const { buy, payments, sale, pkgAsked } = await sold(['honest', 'honest']);
  expect(await buy()).not.toHaveProperty('sale');
  const call = { arguments: [sale.facts.offerId, describedHash(1n, sale.facts.offerText)], value: 1000n };
  expect(payments).toMatchObject([{ call, stored: { state: 'fetched', sale } }]);
  expect(pkgAsked).toEqual([]);
});

test.each([
  ['found', true, ['download from 1', 'buy', 'confirm']],
  ['fetched', true, ['hash', 'buy', 'confirm']],
  ['fetched', false, ['hash', 'download from 1', 'buy', 'confirm']],
] as const)('from the state %s, pays only with the tagged file (on disk: %s)', async (state, isOnDisk, expected) => {
  const { runFrom, ports, calls } = await sold(['honest', 'honest']);
  ports.hasCiphertext = async (sha256) => sha256 === undefined || (calls.push('hash') > 0 && isOnDisk);
  await runFrom(state, 'open');
  expect(calls).toEqual(expected);
});

test('replaces a header that was fetched for a forged record before it pays', async () => {
  const { runFrom } = await sold(['honest', 'honest']);
  const header = toHex(recordDataset(world, world.publicParameters).encoded.header);
  expect(await runFrom('fetched', 'open', { header })).toMatchObject({ state: 'ended', received: true });
});

test('never buys an offer whose box is for another key, or holds another key than that of the tag', async () => {
  const { buy, seal, published, untagged, calls } = await sold(['honest', 'honest']);
  const boxOf = ({ offerText }: SaleFacts): Hex => JSON.parse(offerText).seal.box;
  const { facts } = published;
  for (const other of [await seal(untagged, undefined, freshPseudonym()), await seal(untagged, toHex(systemRandom.bytes(32)))]) {
    published.facts = { ...facts, offerText: facts.offerText.replace(boxOf(facts), boxOf(other)) };
    await expect(buy()).rejects.toMatchObject({ code: 'OFFER_NOT_SEALED' });
  }
  expect(calls).toEqual([]);
});

test('keeps the inner key of a payment that may be on its way', async () => {
  const { runFrom, published, untagged, sale, calls } = await sold(['honest', 'honest']);
  published.facts = untagged;
  await expect(runFrom('fetched', 'open', { sale })).rejects.toMatchObject({ code: 'OFFER_NOT_SEALED' });
  expect(calls).toEqual([]);
});

test('buys an offer without a tag, and has no inner key for it', async () => {
  const { buy, published, untagged, complaints } = await sold(['honest', 'honest']);
  published.facts = untagged;
  await buy();
  expect(complaints).toMatchObject([{ innerKey: null }]);
});

test.each(saleFactsSchema.keyof().options)('a forged %s causes no payment and no complaint', async (name) => {
  const { buy, runFrom, published, sale, calls, complaints } = await sold(['honest', 'honest']);
  const lastDigitChanged = sale.facts[name].replace(/[0-9a-f](?=[^0-9a-f]*$)/, (digit) => (digit === '1' ? '2' : '1'));
  published.facts = { ...sale.facts, [name]: name === 'offerText' ? sale.facts.offerText.replace('1000', '1001') : lastDigitChanged };
  await expect(buy()).rejects.toMatchObject({ code: 'OFFER_NOT_SEALED' });
  await expect(runFrom('bought', 'sold', { sale: undefined })).rejects.toMatchObject({ code: 'OFFER_NOT_SEALED' });
  expect(calls).toEqual([]);
  for (const state of ['fetched', 'bought', 'opened'] as const)
    expect(await runFrom(state, 'sold', { sale })).toMatchObject({ state: 'ended', outcome: 'paid', received: true });
  expect(complaints).toEqual([]);
});

type Scene = Awaited<ReturnType<typeof sold>>;
const failing = (code: ErrorCode) => () => Promise.reject(failure(code));
const falseKey = async () => generateIdentityKey(world.engine, world.masterSecret, 'another dataset', systemRandom);

test.each<[string, ErrorCode, (scene: Scene) => unknown]>([
  ['withheld keys', 'SERVICE_UNREACHABLE', ({ pkg }) => Object.assign(pkg, { isOffline: true })],
  ['false keys', 'PKG_KEY_INVALID', ({ tools }) => Object.assign(tools.pkg, { identityKey: falseKey, datasetKey: falseKey })],
  ['other parameters', 'PKG_KEY_INVALID', ({ ports }) => Object.assign(ports, { parametersHash: '0x00' })],
  ['a full disk', 'DISK_FULL', ({ ports }) => Object.assign(ports, { unpack: failing('DISK_FULL') })],
  ['a lock', 'LOCKED', ({ ports }) => Object.assign(ports, { unpack: failing('LOCKED') })],
  [
    'a lost file that is served only damaged',
    'DOWNLOAD_HASH_MISMATCH',
    ({ ports, proxies }) => {
      ports.hasCiphertext = async () => false;
      for (const proxy of proxies) Object.assign(proxy, { downloadCiphertext: failing('DOWNLOAD_HASH_MISMATCH') });
    },
  ],
])('%s for a week cause no complaint, and do not block the refund', async (_, code, cause) => {
  const scene = await sold(['honest', 'honest']);
  const { run, trade, stored, complaints } = scene;
  cause(scene);
  for (const days of [4n, 4n]) {
    await expect(run(await stored())).rejects.toMatchObject({ code });
    trade.now += days * DAY;
  }
  expect(await run(await stored())).toMatchObject({ state: 'ended', outcome: 'no-verdict', received: false });
  expect(complaints).toEqual([]);
});

test('checks the data and complains while the chain does not answer', async () => {
  const { runFrom, ports, complaints } = await sold(['honest', 'honest']);
  Object.assign(ports, { lookUp: failing('CHAIN_UNREACHABLE'), readSale: failing('CHAIN_UNREACHABLE'), unpack: refusing('bad') });
  expect(await runFrom('opened', 'sold')).toMatchObject({ state: 'refused', complaint: 'stored' });
  expect(complaints).toHaveLength(1);
});

test('a complaint has both keys, fails until a majority has it, and is repeated after restarts and a revocation until the sale ends', async () => {
  const { run, restart, stored, tools, ports, trade, sale, complaints } = await sold(['honest', 'honest']);
  const { complain } = ports;
  Object.assign(ports, { unpack: refusing('bad'), complain: failing('SERVICE_UNREACHABLE') });
  await expect(run()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE', text: { what: expect.stringContaining('complaint') } });
  expect(needsProgram((await stored()) as BoughtWork)).toBe(true);

  tools.pkg.datasetKey = failing('PKG_OFFER_NOT_YOURS');
  ports.complain = complain;
  expect(needsProgram(await restart())).toBe(false);
  await restart();
  expect(complaints).toMatchObject([{ innerKey: sale.innerKey }, { innerKey: sale.innerKey }]);
  const key = decodeIdentityKey(world.engine, fromHex((complaints[0] as Complaint).datasetKey));
  expect(checkIdentityKey(world.engine, world.publicParameters, sale.facts.identity, key)).toBe(true);

  trade.now += 8n * DAY;
  expect(await restart()).toMatchObject({ state: 'ended' });
  expect(complaints).toHaveLength(2);
});

test('sends no complaint with a false key of the dataset', async () => {
  const { run, tools, ports, complaints } = await sold(['honest', 'honest']);
  ports.unpack = refusing('bad');
  tools.pkg.datasetKey = falseKey;
  await expect(run()).rejects.toMatchObject({ code: 'PKG_KEY_INVALID' });
  expect(complaints).toEqual([]);
});

test.each([
  ['at the least price', String(PRICE_MIN_WEI), true],
  ['for a reason that may be forged', '1000', false],
])('a purchase that is refused %s has no complaint', async (_, price, mayComplain) => {
  const { run, ports, sale, complaints } = await sold(['honest', 'honest']);
  ports.unpack = async () => ({ reason: 'bad', mayComplain });
  expect(needsProgram(await run({ sale: { ...sale, price } }))).toBe(false);
  expect(complaints).toEqual([]);
});

test('a purchase that an older release has refused complains, without an inner key', async () => {
  const { run, complaints } = await sold(['honest', 'honest']);
  expect(await run({ state: 'refused', reason: 'bad', sale: undefined })).toMatchObject({ reason: 'bad', complaint: 'stored' });
  expect(complaints).toMatchObject([{ innerKey: null }]);
});

test('a paid purchase that lacks its data keeps its sale, and fetches the data again for that sale', async () => {
  const { run, runFrom, ports, published, untagged } = await sold(['honest', 'honest']);
  const { unpack } = ports;
  ports.unpack = refusing('bad');
  const ended = await runFrom('opened', 'paid');
  ports.unpack = unpack;
  published.facts = untagged;
  expect(await run(restarted(ended))).toMatchObject({ state: 'ended', received: true });
});
