/**
 * Tests version 2 trades with real services. The owner and the buyer can go offline without losing money or data.
 * Either the proxies or the PKG can deliver the data. The judge detects cheating. A buyer gets the data only after paying.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { keccak256, toUtf8Bytes, Wallet } from 'ethers';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { AppError } from '../../../core/base/app-error.ts';
import { ByteSource } from '../../../core/base/byte-source.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../../core/base/bytes.ts';
import { Encoder } from '../../../core/base/codec.ts';
import { english } from '../../../core/base/sentence.ts';
import { decodeSourceContext } from '../../../core/crypto/context.ts';
import { formatIdentity } from '../../../core/crypto/identity.ts';
import { encapsulateElement, randomElement } from '../../../core/crypto/identity-encryption.ts';
import { sealBox } from '../../../core/crypto/message-box.ts';
import type { Header } from '../../../core/crypto/scheme-algebra.ts';
import { decodeHeader, encodeHeader } from '../../../core/crypto/scheme-encodings.ts';
import { headerHash } from '../../../core/crypto/scheme-hashes.ts';
import { leafHash, rootOver } from '../../../core/dataset/table/commitment.ts';
import { manifestHashOf, readManifest } from '../../../core/dataset/table/payload.ts';
import { previewHash } from '../../../core/dataset/table/preview.ts';
import { FALSE_PREVIEW } from '../../../core/dataset/table/preview-shape.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { isKnownCode } from '../../../core/platform/chain/contracts/code-check.ts';
import { ChainIndex } from '../../../core/platform/chain/index/chain-index.ts';
import { indexedMarkets } from '../../../core/platform/chain/index/indexed-trade.ts';
import { sendAndWait } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { ProxyClient } from '../../../core/platform/clients/proxy.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { tradeTools } from '../../../core/platform/member/home/trade-tools.ts';
import { feeHandlers } from '../../../core/platform/member/membership/fees/handlers.ts';
import { verdictOf } from '../../../core/platform/member/work/agenda/schedule.ts';
import type { Job } from '../../../core/platform/member/work/agenda/stored-jobs.ts';
import type { MemberContext } from '../../../core/platform/member/work/member-context.ts';
import { loadPoseidon } from '../../../core/platform/proving/poseidon.ts';
import { describedHash } from '../../../core/platform/rules/market/messages.ts';
import { previewLabel } from '../../../core/platform/rules/market/preview-claim.ts';
import { termsHash } from '../../../core/platform/rules/market/terms-of-use.ts';
import { sealPayload } from '../../../core/platform/rules/seals/payload.ts';
import { advance } from '../../../core/platform/rules/workflows/workflow.ts';
import { encryptToFile } from '../../../core/platform/system/encrypted-file.ts';
import { nodeAead } from '../../../core/platform/system/node-aead.ts';
import { writeNote } from '../../../core/platform/tables/keyed-folder.ts';
import { CONDITIONS_NOT_MET } from '../../../core/platform/tables/received-table.ts';
import { payloadOf, setOriginalSent } from '../../../core/platform/tables/table-folder.ts';
import { previewHandlers } from '../../../core/program/handlers/previews.ts';
import { checkTrade } from '../../../core/program/history/protection/check.ts';
import { collectFacts } from '../../../core/program/history/protection/facts.ts';
import { describeProtection } from '../../../core/program/history/protection/view.ts';
import { findTrade, requireOfferView } from '../../../core/program/history/trades/offer-views.ts';
import { exportPurchases } from '../../../core/program/history/trades/request-export.ts';
import { resumeJob } from '../../../core/program/member/job-steps.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { protectionView } from '../../../core/program/operations/protection.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { ownerPolicy } from '../../../core/program/policies/owner.ts';
import { originOf } from '../../../core/program/received/origin.ts';
import { tradeOfferId } from '../../../core/proofs/conditions/identifiers.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import type { QualityTest } from '../../../core/proofs/quality/tests.ts';
import { saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { requireDataset } from '../../../core/trade/datasets/datasets.ts';
import { makePart, planPart } from '../../../core/trade/datasets/parts.ts';
import { advanceTable, importTable, proveReadings } from '../../../core/trade/datasets/tables.ts';
import { agreeToTerms, attachTerms } from '../../../core/trade/datasets/terms-of-use.ts';
import { Judge } from '../../../core/trade/judge/judge.ts';
import { readCatalogue, unlistDataset } from '../../../core/trade/market/catalogue/entries.ts';
import { ownPreview, ownPreviewView } from '../../../core/trade/market/previews/previews.ts';
import { requirePublishedRequest } from '../../../core/trade/market/requests/published-requests.ts';
import { advanceSale as advanceSaleUnder } from '../../../core/trade/owner/offers.ts';
import { plainSale, type SalePolicy } from '../../../core/trade/owner/policy.ts';
import { planPreview } from '../../../core/trade/owner/preview-plan.ts';
import { datasetDocument } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { type DatasetFiles, datasetMachine } from '../../../core/trade/rules/datasets/dataset-workflow.ts';
import { TESTS_WITHOUT_COLUMNS } from '../../../core/trade/rules/failed-tests.ts';
import { statedIn } from '../../../core/trade/rules/offer-description.ts';
import { saleDocument } from '../../../core/trade/rules/sale-record.ts';
import { recipientOf, requestHashOf } from '../../../core/trade/rules/seals/recipient.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { loadedBy } from '../../kit/commands/loaded-modules.ts';
import { stepsInReadme } from '../../kit/commands/manual-commands.ts';
import { complain, paySilentSale } from '../../kit/networks/judges.ts';
import { takeBack } from '../../kit/networks/owner-steps.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';

const DAY = 24 * 3600;
const PRICE = 10n ** 18n;
const DEPOSIT = PRICE / 10n;
const warm: Requirement = {
  version: 2,
  slots: [
    {
      asks: 'temperature',
      kind: 'number',
      unit: '',
      claims: [
        { fact: 'least', atLeast: '0' },
        { fact: 'greatest', atMost: '50' },
      ],
    },
    {
      asks: 'state',
      kind: 'text',
      claims: [
        { fact: 'mostFrequent', atLeast: 'Running' },
        { fact: 'mostFrequent', atMost: 'Running' },
        { fact: 'share', atLeast: '800000' },
      ],
    },
  ],
  keywords: [],
};
const all = { buy: true, confirm: true };

let net: TradeNetwork;
let owner: OpenHome;
let buyer: OpenHome;
let datasetId: Hex;
let provider: ChainProvider;
const events: string[] = [];

beforeAll(async () => {
  net = await startTradeNetwork((event) => events.push(event), undefined, { withQualityKey: true });
  ({ owner, buyer } = net);
  provider = new ChainProvider(net.network.chain.rpcUrls, net.network.chain.chainId);
  const file = writeReadings(join(net.folder, 'readings.csv'), 300);
  datasetId = (await importTable(owner, file, { pseudonymIndex: 0, units: new Map() })).datasetId;
  await advanceTable(owner, await withOriginal(datasetId));
  await proveReadings(owner, datasetId);
}, 600_000);
afterAll(async () => {
  provider.destroy();
  await net.end();
});

/** Publishes a request. */
async function asked({ everyReading = true, days = 7, exclusiveDays = 0, requirement = warm } = {}): Promise<Hex> {
  const now = Number(await buyer.trade.timeSeconds());
  const deadline = now + days * DAY;
  const terms = { price: String(PRICE), deadline, exclusiveUntil: exclusiveDays === 0 ? 0 : deadline + exclusiveDays * DAY, everyReading };
  const { requestId } = await saveRequestDraft(buyer, requirement, terms, 0);
  await publishRequest(buyer, requestId);
  return requestId;
}

async function offered(requestId: Hex, dataset = datasetId): Promise<bigint> {
  const { offerId } = await draftSale(owner, requestId, dataset);
  await advanceSale(owner, offerId);
  return BigInt(offerId);
}

/** Sends a drafted offer. `change` replaces fields of its description before the owner seals it. */
async function sendChanged(offerId: string, change: object): Promise<bigint> {
  const honest = plainSale({});
  const describe: SalePolicy['describe'] = async (...args) =>
    JSON.stringify({ ...JSON.parse((await honest.describe(...args)) as string), ...change });
  await advanceSaleUnder(owner, { ...ownerPolicy, ofSale: async () => ({ ...honest, describe }) }, offerId);
  return BigInt(offerId);
}

/** Drafts the offer of one column, without checking it against the request. */
async function draftUnchecked(requestId: Hex, dataset: Hex, position: number): Promise<string> {
  const offerId = String(tradeOfferId(requestId, dataset));
  const { request } = await requirePublishedRequest(owner, requestId);
  const recipient = { buyer: request.buyer, key: recipientOf(request), requestHash: requestHashOf(request) };
  const work = { version: 2, state: 'drafted', offerId, requestId, datasetId: dataset, pseudonymIndex: 0, recipient } as const;
  await owner.documents.save(saleDocument(offerId), { ...work, positions: [position] });
  return offerId;
}

/** Pays for an offer without the checks of the buyer's program. */
async function buyUnchecked(offerId: bigint): Promise<void> {
  const { answer, words } = await buyer.trade.publishedOffer(offerId);
  const call = { contract: 'tradeMarket', method: 'buy', arguments: [String(offerId), describedHash(answer, words)] } as const;
  await tradeTools(buyer).outbox.perform(`buy-${offerId}`, buyer.keysOf(0).account, { ...call, value: PRICE });
}

const judged = (offerId: bigint) => net.withOperator((operator) => operator.judge(offerId, true));

/** Complains without cause, and expects that the judge pays the owner. */
async function expectPaidDespiteComplaint(offerId: bigint): Promise<void> {
  const gained = await gains(async () => {
    await complain(buyer, offerId);
    expect(await judged(offerId)).toEqual({ ok: true });
  });
  expect(gained).toEqual({ owner: PRICE + DEPOSIT, buyer: 0n });
}

/** Buys bad data, and expects that the buyer's program complains, and gets the price and the owner's deposit. */
async function expectRefunded(offerId: bigint, fault: { readonly step: number; readonly reason?: string }): Promise<void> {
  // The buyer pays from its balance in the market first, unless it has paid already.
  const isOpen = (await buyer.trade.offer(offerId))?.state === 'open';
  const held = isOpen ? await buyer.trade.balanceOf(buyer.keysOf(0).account.address) : 0n;
  const gained = await gains(async () => {
    expect(await advanceBuying(buyer, offerId, all)).toMatchObject({ state: 'refused', reason: fault.reason ?? expect.any(String) });
    await expect.poll(async () => (await owner.trade.offer(offerId))?.state, { timeout: 300_000 }).toBe('at-fault');
  });
  expect(gained).toEqual({ owner: 0n, buyer: PRICE + DEPOSIT - (held < PRICE ? held : PRICE) });
  expect(await judged(offerId)).toMatchObject({ ok: false, ...fault });
}

/** Returns how a trade was protected: its records, the states of its last three steps, and all its sentences. */
async function protectionOf(openHome: OpenHome, offerId: bigint) {
  const member = { openHome, agenda: { view: () => undefined } } as unknown as MemberContext;
  const facts = await collectFacts(member, await requireOfferView(member, String(offerId), {}, {}));
  const { steps, limits } = protectionView.parse(describeProtection(facts));
  const text = [...steps.map(({ summary }) => summary), ...limits].map(english).join(' ');
  const titles = steps.map(({ title }) => english(title));
  return { member, facts, text, titles, sale: steps.slice(-3).map(({ state }) => state) };
}

/** Returns how much the owner's and the buyer's balances in the market grow during `work`. */
async function gains(work: () => Promise<unknown>): Promise<{ owner: bigint; buyer: bigint }> {
  const held = async (person: OpenHome) => person.trade.balanceOf(person.keysOf(0).account.address);
  const before = { owner: await held(owner), buyer: await held(buyer) };
  await work();
  return { owner: (await held(owner)) - before.owner, buyer: (await held(buyer)) - before.buyer };
}

const codeOf = (work: Promise<unknown>) =>
  work.then(
    () => 'done',
    (error: { code?: string }) => error.code ?? String(error),
  );

function encapsulated(context: Hex, identity?: string) {
  const { engine, parameters, random } = owner;
  const decoded = decodeSourceContext(fromHex(context));
  return {
    header: encapsulateElement(engine, parameters, identity ?? decoded.ownerIdentity, randomElement(engine, random), fromHex(context)),
  };
}

async function headerOfAnother(): Promise<Header> {
  const dataset = await requireDataset(owner, datasetId);
  if (dataset.state !== 'ready') throw new Error('the dataset must be ready');
  return decodeHeader(owner.engine, fromHex(dataset.header));
}

async function imported(rows = 50): Promise<Hex> {
  const file = writeReadings(join(net.folder, 'other.csv'), rows);
  return (await importTable(owner, file, { pseudonymIndex: 0, units: new Map() })).datasetId;
}

/** Puts a draft's original file into its root and payload. */
async function withOriginal(id: Hex): Promise<Hex> {
  await setOriginalSent((await owner.tables).ownFiles(id), true);
  return id;
}

/** Imports a dataset whose commitment falsely claims that all rows of the text column have the same text. No proof detects this. */
async function withFalseFact(): Promise<Hex> {
  const id = await imported();
  const tables = await owner.tables;
  const hash = await loadPoseidon();
  const honest = await tables.commitment(await requireDataset(owner, id), {});
  const columns = honest.columns.map((column) => {
    const changed = column.summary === null ? { ...column, facts: column.facts.with(5, 1_000_000n) } : column;
    return { ...changed, leaf: leafHash(changed, hash) };
  });
  const commitment = { ...honest, columns, ...rootOver(columns, honest.original, honest.datasetId, hash) };
  const text = JSON.stringify(commitment, (_, value) => (typeof value === 'bigint' ? `${value}n` : value));
  await writeNote(tables.ownFiles(id), 'commitment.json', text);
  return id;
}

/** Returns a payload with one changed cell: the value in row 50 of the first column is increased by one. */
function withOtherCell(own: Uint8Array): Uint8Array {
  const bytes = Buffer.from(own);
  const begin = 22 + bytes.readUInt32BE(18);
  const end = begin + 4 + bytes.readUInt32BE(begin);
  const planes = zstdDecompressSync(bytes.subarray(begin + 4, end));
  planes.writeUInt8(planes.readUInt8(49) + 2, 49);
  return Buffer.concat([own.subarray(0, begin), new Encoder().bytes(zstdCompressSync(planes)).finish(), own.subarray(end)]);
}

/**
 * Records a dataset on the chain, as a cheating owner would. `payload` alters the data before it is signed and sealed.
 * `keyOf` replaces the outer key, `headerFor` the header, and `innerKey` the key of the seal.
 */
async function recorded(
  payload: (own: Uint8Array) => Uint8Array,
  keyOf = (key: Uint8Array) => key,
  headerFor?: (context: Hex) => Header | Promise<Header>,
  dataset = imported(),
  innerKey?: Uint8Array,
) {
  const id = await dataset;
  const tables = await owner.tables;
  const changed = async (seed: Hex): Promise<Uint8Array> => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of (await payloadOf(tables.ownFiles(id), seed)).source()) chunks.push(chunk);
    return payload(new Uint8Array(Buffer.concat(chunks)));
  };
  const files: DatasetFiles = {
    commit: async (work, options) => {
      const honest = await tables.commit(work, options);
      const bytes = await changed(work.seed);
      // If the manifest is unreadable, the check fails before it comes to the signature.
      const manifestHash = await readManifest(new ByteSource(streamOf(bytes), () => new Error('truncated'))).then(
        manifestHashOf,
        () => honest.manifestHash,
      );
      return { ...honest, payloadBytes: bytes.length, manifestHash };
    },
    encrypt: async ({ seed, seal }, key, label) => {
      const bytes = await changed(seed);
      const source = sealPayload(
        nodeAead,
        { ...seal, innerKey: innerKey ?? seal.innerKey },
        { bytes: bytes.length, pieces: streamOf(bytes) },
      );
      const outputPath = tables.ciphertextPath(id);
      const report = await encryptToFile({ source, outputPath, encapsulatedKey: keyOf(key), label });
      return { sha256: toHex(report.ciphertextSha256), bytes: report.ciphertextBytes };
    },
    ciphertextPath: () => tables.ciphertextPath(id),
  };
  const { clock, random, tools, transfer } = owner;
  const machine = datasetMachine({ ...tools, clock, random, files, transfer });
  const stopped = new AbortController();
  if (headerFor !== undefined) {
    const onState = ({ state }: { state: string }) => state === 'encrypted' && stopped.abort();
    await advance(machine, await requireDataset(owner, id), { signal: stopped.signal, onState }).catch(() => undefined); // stopped on purpose
    const work = await requireDataset(owner, id);
    if (!('context' in work)) throw new Error('the dataset must be encrypted');
    const { engine, documents } = owner;
    const other = await headerFor(work.context);
    const hash = toHex(headerHash(engine, decodeSourceContext(fromHex(work.context)), other));
    await documents.save(datasetDocument(id), {
      ...work,
      header: toHex(encodeHeader(engine, other)),
      headerHash: hash,
    });
  }
  await advance(machine, await requireDataset(owner, id));
  return id;
}

async function* streamOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

function replaced(own: Uint8Array, from: string, to: string): Uint8Array {
  const at = new TextDecoder('latin1').decode(own).indexOf(from);
  if (at === -1) throw new Error(`the payload has no ${from}`);
  const changed = Buffer.concat([own.subarray(0, at), utf8(to), own.subarray(at + from.length)]);
  const grown = to.length - from.length;
  if (grown === 0) return new Uint8Array(changed);
  // The payload's manifest has a length prefix. Update the prefix, because the replacement changed the manifest's length.
  const view = new DataView(changed.buffer, changed.byteOffset);
  view.setUint32(18, view.getUint32(18) + grown);
  return new Uint8Array(changed);
}

test('a command that only reads the chain loads no code for files, proofs or background work', async () => {
  const show = ['identity', 'show', '--home', buyer.home];
  await buyer.close();
  const sources = await loadedBy(show, { ...net.lock, fromSource: true });
  const chunks = await loadedBy(show, net.lock);
  const offlineChunks = await loadedBy(['dataset', 'list', '--home', buyer.home], net.lock);
  buyer = await net.reopen('buyer');
  const heavyPackages = /node_modules\/(?:hyparquet|yazl|yauzl|csv-parse|snarkjs|ffjavascript|fastify|@hpke|@ethereumjs\/(?!rlp)|@aws-sdk)/;
  const heavySources =
    /core\/(?:consensus\/(?:pbft|raft|rbft)|ledger\/ledger\.ts|adapters\/(?:ceremony|export)|dataset\/import\/formats|services\/member\/program\/background)/;
  expect(sources).toContainEqual(expect.stringContaining('/identity/handlers.ts'));
  expect(sources.filter((url) => heavyPackages.test(url) || heavySources.test(url))).toEqual([]);
  expect(chunks).toContainEqual(expect.stringContaining('/handlers-'));
  expect(chunks.length, 'see `chunks` and `bundledPackages` in core/cli/build.ts').toBeLessThan(40);
  // A command that needs no chain must not load the largest chunk.
  expect([chunks, offlineChunks].map((urls) => urls.some((url) => /\/member-[\w-]{8}\.js$/.test(url)))).toEqual([true, false]);
});

describe('a sale', () => {
  test('lets the owner go offline after making the offer, and delivers the original file', async () => {
    const offerId = await offered(await asked());
    const gained = await gains(async () => {
      expect((await advanceBuying(buyer, offerId, all)).state).toBe('ended');
    });
    expect(gained).toEqual({ owner: PRICE + DEPOSIT, buyer: 0n });
    const copy = join(net.folder, 'copy.csv');
    await saveBought(buyer, String(offerId), copy);
    expect(readFileSync(copy)).toEqual(readFileSync(join(net.folder, 'readings.csv')));
    expect((await advanceSale(owner, String(offerId))).state).toBe('ended');
  });

  test('shows only the steps that have a record, and its check refuses the proof of another offer', async () => {
    const offerId = await offered(await asked());
    const other = await protectionOf(buyer, await offered(await asked()));
    expect(other.titles).toEqual(stepsInReadme());
    expect(other.sale).toEqual(['waiting', 'waiting', 'waiting']);
    await takeBack(owner, other.facts.offer.offerId);
    await advanceBuying(buyer, offerId, all);
    expect((await protectionOf(buyer, offerId)).sale).toEqual(['done', 'done', 'done']);
    const { member, facts, text, sale } = await protectionOf(owner, offerId);
    expect(sale).toEqual(['unknown', 'done', 'done']);
    expect(facts.promisedBy?.length).toBeGreaterThanOrEqual(3);
    expect(text).toMatch(/until the buyer confirmed.*Some of the conditions.*not with others in a ceremony.*external blockchain/);

    const caller = { signal: new AbortController().signal, onProgress: () => undefined };
    const outcomesWith = async (proof: typeof facts.proof) => {
      const { results } = await checkTrade(member, { ...facts, proof }, async () => [], caller);
      return results.map(({ outcome }) => outcome);
    };
    expect(await outcomesWith(facts.proof)).toEqual(['passed', 'passed']);
    expect(await outcomesWith(other.facts.proof)).toEqual(['failed', 'passed']);
  });

  test('is decided by the judge if the buyer does not confirm: bad data is refunded at once, and silence pays the owner', async () => {
    const requestId = await asked({ everyReading: false });
    const good = await offered(requestId);
    const bad = await offered(requestId, await recorded((own) => replaced(own, '"unit":""', '"unit":"K"')));
    expect((await advanceBuying(buyer, good, { buy: true, confirm: false })).state).toBe('received');
    await expectRefunded(bad, { step: 4 });
    expect(await judged(good)).toBe('waiting');
    expect(await gains(() => paySilentSale(net, good))).toEqual({ owner: PRICE + DEPOSIT, buyer: 0n });
    const payments = (await owner.index.payments({})).items.reverse();
    const [seller, payer] = [owner, buyer].map((person) => person.keysOf(0).account.address);
    expect(payments.slice(-2)).toContainEqual(expect.objectContaining({ kind: 'price', from: payer, to: seller, wei: PRICE }));
    expect(payments.slice(-2)).toContainEqual(expect.objectContaining({ kind: 'deposit', from: seller, to: payer, wei: DEPOSIT }));
    expect((await advanceBuying(buyer, good, all)).state).toBe('ended');
    expect((await protectionOf(buyer, bad)).sale).toEqual(['done', 'failed', 'skipped']);
    const unseen = await protectionOf(owner, good);
    expect(unseen.sale).toEqual(['unknown', 'unknown', 'done']);
    expect(unseen.text).toMatch(/checks the data only if the buyer complains.*single readings are only checked on delivery/);
  });

  test('is delivered by two proxies, or by the PKG if only one proxy is left', async () => {
    const first = await offered(await asked());
    const second = await offered(await asked());
    const [, , third = '', fourth = ''] = net.services.proxies;
    await net.stop(third);
    await net.stop(fourth);
    await net.stop(net.services.pkg);
    expect(await codeOf(advanceBuying(buyer, first, all))).toBe('SERVICE_UNREACHABLE');
    expect((await owner.trade.offer(first))?.state).toBe('open');
    await net.start(net.services.pkg);
    expect((await advanceBuying(buyer, first, all)).state).toBe('ended');
    const [, secondProxy = ''] = net.services.proxies;
    await net.stop(secondProxy);
    events.length = 0;
    expect((await advanceBuying(buyer, second, all)).state).toBe('ended');
    expect(events).toContain('sold-key-issued');
    expect((await protectionOf(buyer, first)).facts.keyDelivery).toEqual({ by: 'proxies', verified: [1, 2], faulty: [] });
    expect(await protectionOf(buyer, second)).toMatchObject({
      sale: ['skipped', 'done', 'done'],
      text: expect.stringContaining('from the operator instead'),
    });
    // Only one of the four proxies is running, so an offer cannot get enough signed storage receipts. New offers fail, but nobody loses
    // money.
    const requestId = await asked();
    const { offerId } = await draftSale(owner, requestId, datasetId);
    const gained = await gains(async () => expect(await codeOf(advanceSale(owner, offerId))).toBe('SERVICE_UNREACHABLE'));
    expect(gained.owner).toBe(0n);
    for (const proxy of [secondProxy, third, fourth]) await net.start(proxy);
    expect((await advanceSale(owner, offerId)).state).toBe('offered');
  });

  test('releases no key or fragment before the purchase is final', async () => {
    const offerId = await offered(await asked());
    const keys = buyer.keysOf(0);
    const { chain, contracts } = net.network;
    const contract = contracts.tradeMarket as Hex;
    const identity = formatIdentity({
      kind: 'receive',
      chainId: BigInt(chain.chainId),
      contract,
      pseudonym: keys.account.address,
      offerId,
    });
    expect(await codeOf(buyer.pkg.identityKey(keys, identity))).toBe('PKG_IDENTITY_NOT_OWNED');
    for (const proxy of buyer.proxies(keys)) expect(await codeOf(proxy.saleFragment(offerId))).toBe('PROXY_OFFER_NOT_SOLD');
    const dataset = await requireDataset(owner, datasetId);
    if (dataset.state !== 'ready') throw new Error('the dataset must be ready');
    const { ownerIdentity } = decodeSourceContext(fromHex(dataset.context));
    expect(await codeOf(buyer.pkg.datasetKey(keys, ownerIdentity, offerId))).toBe('PKG_OFFER_NOT_YOURS');
  });

  test('returns the deposit if the offer is taken back or expires, and the owner can offer again', async () => {
    const requestId = await asked({ days: 3 });
    const offerId = await offered(requestId);
    const member = { openHome: owner, agenda: { view: () => undefined } } as unknown as MemberContext;
    const isTakenBack = async () => (await requireOfferView(member, String(offerId), {}, commandOptions)).sale?.isTakenBack;
    expect((await gains(() => takeBack(owner, String(offerId)))).owner).toBe(DEPOSIT);
    expect(await isTakenBack()).toBe(true);
    expect((await protectionOf(owner, offerId)).sale).toEqual(['skipped', 'skipped', 'skipped']);
    expect(await offered(requestId)).toBe(offerId);
    expect((await protectionOf(owner, offerId)).sale).toEqual(['waiting', 'waiting', 'waiting']);
    const gained = await gains(async () => {
      await net.wait(4 * DAY);
      expect(await advanceSale(owner, String(offerId))).toMatchObject({ state: 'ended', outcome: 'unsold' });
    });
    // The owner paid the second deposit out of the balance before `gains` was called. So only the return of that deposit is measured.
    expect(gained.owner).toBe(DEPOSIT);
    expect(await isTakenBack()).toBeUndefined();
  });

  test('has an estimate of the fee for its request', async () => {
    const { publishing } = await feeHandlers({ openHome: buyer } as MemberContext)['fees.get']({ estimate: true }, {} as never);
    expect(publishing).toMatch(/^[1-9]\d*$/);
  });

  test('can be exclusive only if the dataset was never sold', async () => {
    expect(await codeOf(draftSale(owner, await asked({ exclusiveDays: 30 }), datasetId))).toBe('OFFER_EXCLUSIVE');
  });

  test('can start after an exclusive offer has expired, and the owner’s program first closes the expired offer', async () => {
    const id = await imported(60);
    await advanceTable(owner, id);
    const first = await offered(await asked({ days: 1, exclusiveDays: 30, everyReading: false }), id);
    const requestId = await asked();
    expect(await codeOf(draftSale(owner, requestId, id))).toBe('OFFER_EXCLUSIVE');
    await net.wait(2 * DAY);
    expect(await codeOf(draftSale(owner, requestId, id))).toBe('done');
    expect((await owner.trade.offer(first))?.state).toBe('unsold');
  });

  test('takes effect only when its block is final, and the judge warns if its own balance is low', async () => {
    const offerId = await offered(await asked());
    await advanceBuying(buyer, offerId, { buy: true, confirm: false });
    const network = { ...net.network, chain: { ...net.network.chain, confirmations: 1 } };
    const careful = indexedMarkets(new ChainIndex(provider, { network }, null));
    expect([(await careful.offer(offerId))?.state, await careful.soldOffers()]).toEqual(['open', []]);
    await net.wait(1);
    expect(await careful.soldOffers()).toMatchObject([{ offerId, state: 'sold' }]);

    const judge = net.network.authorities?.members[0]?.account as Hex;
    expect(await provider.getBalance(judge)).toBeGreaterThan(PRICE / 2n);
    await provider.send('anvil_setBalance', [judge, `0x${(PRICE / 4n).toString(16)}`]);
    expect(events).not.toContain('judge-needs-coins');
    await paySilentSale(net, offerId);
    expect(events).toContain('judge-needs-coins');
    expect((await owner.trade.offer(offerId))?.state).toBe('paid');
  });

  test('gives a warning if the same file was sold under another dataset id', async () => {
    const file = join(net.folder, 'readings.csv');
    const { datasetId: copy } = await importTable(owner, file, { pseudonymIndex: 0, units: new Map([['temperature', 'K']]) });
    await advanceTable(owner, await withOriginal(copy));
    const alone = { exclusiveDays: 30, requirement: { ...warm, slots: warm.slots.slice(1) } };
    expect(await codeOf(draftSale(owner, await asked(alone), copy))).toBe('OFFER_EXCLUSIVE');
  });
});

describe('concurrent offers of one dataset', () => {
  const patiently = { timeout: 300_000 };
  const timed: Requirement = { ...warm, slots: [{ asks: 'time', kind: 'time', claims: [{ fact: 'values', atLeast: '1' }] }] };
  const transactionsOfOwner = () => provider.getTransactionCount(owner.keysOf(0).account.address);
  afterEach(() => void vi.restoreAllMocks());

  test('prove and send the readings of a column once, also if the first offer is cancelled', async () => {
    // Each column has two segments, as in an hour at 1 Hz.
    const id = await imported(3600);
    await advanceTable(owner, id);
    const both = { ...warm, slots: [...timed.slots, ...warm.slots] };
    const offerIds = [];
    for (const requirement of [timed, both, warm]) offerIds.push((await draftSale(owner, await asked({ requirement }), id)).offerId);
    const before = await transactionsOfOwner();
    const gate = Promise.withResolvers<void>();
    const realProve = owner.prover.prove;
    const prove = vi.spyOn(owner.prover, 'prove').mockImplementation(async (circuit, ...rest) => {
      if (circuit === 'readings') await gate.promise;
      return realProve(circuit, ...rest);
    });
    const readingsProved = () => prove.mock.calls.filter(([circuit]) => circuit === 'readings').length;
    const cellsRead = vi.spyOn(await owner.tables, 'cells');
    const advance = (offerId: string) => {
      const controller = new AbortController();
      const onProgress = vi.fn();
      return { controller, onProgress, sale: advanceSale(owner, offerId, { signal: controller.signal, onProgress }) };
    };

    const first = advance(offerIds[0] as string);
    await expect.poll(readingsProved, patiently).toBe(2);
    const others = offerIds.slice(1).map(advance);
    await expect.poll(() => cellsRead.mock.settledResults.filter(({ type }) => type === 'fulfilled'), patiently).toHaveLength(3);
    first.controller.abort(new Error('cancelled'));
    await expect(first.sale).rejects.toThrow('cancelled');
    gate.resolve();
    expect(await Promise.all(others.map(({ sale }) => sale))).toMatchObject([{ state: 'offered' }, { state: 'offered' }]);
    expect(readingsProved()).toBe(4);
    expect(others.map(({ onProgress }) => onProgress.mock.lastCall)).toMatchObject([[{ done: 4, total: 4 }], [{ done: 2, total: 2 }]]);
    // There is one transaction for each column, and one for each offer.
    expect((await transactionsOfOwner()) - before).toBe(4);
  });

  test('send no proof that the market has accepted meanwhile, although the outbox has forgotten it', async () => {
    const id = await imported();
    await advanceTable(owner, id);
    const before = await transactionsOfOwner();
    const tables = await owner.tables;
    vi.spyOn(tables, 'cells').mockImplementationOnce(async (...column) => {
      await proveReadings(owner, id, {}, [1]);
      await owner.outbox.keepFinished(async ({ name }) => !name.startsWith('readings-'));
      return tables.cells(...column);
    });
    await proveReadings(owner, id, {}, [1]);
    expect((await transactionsOfOwner()) - before).toBe(1);
  });

  test('upload the file once to each storage node whose receipt they lack', async () => {
    const id = await imported();
    await advanceTable(owner, id);
    const requestIds = [await asked({ everyReading: false }), await asked({ everyReading: false })];
    // A node that really lacks the file copies it from the others, so each node refuses here until it has had an upload.
    const missing = new AppError('PROXY_FILE_MISSING', { what: 'The file is missing.', consequence: 'None.', remedy: 'Upload it.' });
    const { keepGrant: realKeepGrant, uploadCiphertext: realUpload } = ProxyClient.prototype;
    const supplied = new Set<Hex>();
    vi.spyOn(ProxyClient.prototype, 'keepGrant').mockImplementation(async function (this: ProxyClient, ...request) {
      if (!supplied.has(await this.account())) throw missing;
      return realKeepGrant.apply(this, request);
    });
    const asks = vi.spyOn(ProxyClient.prototype, 'uploadedBytes');
    const upload = vi.spyOn(ProxyClient.prototype, 'uploadCiphertext').mockImplementation(async function (this: ProxyClient, file) {
      // Wait until both offers have asked the nodes that still refuse. Both then want this upload.
      const refusing = net.services.proxies.length - supplied.size;
      await vi.waitUntil(() => asks.mock.settledResults.filter(({ type }) => type === 'fulfilled').length >= 2 * refusing, patiently);
      asks.mockClear();
      await realUpload.call(this, file);
      supplied.add(await this.account());
    });
    await Promise.all(requestIds.map((requestId) => offered(requestId, id)));
    expect(upload).toHaveBeenCalledTimes(2 * net.network.threshold - 1);
  });
});

test("an owner's program does not record a dataset if the judge would refuse that dataset", async () => {
  const id = await withFalseFact();
  expect(await codeOf(advanceTable(owner, id))).toBe('DATASET_NOT_SOUND');
  expect(await owner.chain.dataRecord(id)).toBeNull();
});

test('a market contract is not recognized if it has the right bytecode but a different constructor', async () => {
  const market = net.network.contracts.tradeMarket as Hex;
  const code = await provider.getCode(market);
  const size = (code.length / 2 - 1).toString(16).padStart(4, '0');
  // This constructor emits `Deployed`, then copies and returns the market's bytecode.
  const data = `0x7f${keccak256(toUtf8Bytes('Deployed()')).slice(2)}5f5fa161${size}805f5f73${market.slice(2)}3c5ff3`;
  const { contractAddress } = await sendAndWait(provider, new Wallet(toHex(owner.keysOf(0).account.privateKey), provider), { data }, 0);
  const copy = String(contractAddress).toLowerCase() as Hex;
  expect(await provider.getCode(copy)).toBe(code);
  expect(await isKnownCode(provider, 'tradeMarket', market)).toBe(true);
  expect(await isKnownCode(provider, 'tradeMarket', copy)).toBe(false);
});

describe('terms of use', () => {
  afterAll(() => attachTerms(owner, datasetId, null));

  test('stop the sale if they change after the buyer agreed, and the buyer is told if the offer stated a false row count', async () => {
    const requestId = await asked();
    await attachTerms(owner, datasetId, 'Use freely.');
    const offerId = await offered(requestId);
    const offerAgain = async (text: string) => {
      await takeBack(owner, String(offerId));
      await attachTerms(owner, datasetId, text);
      await offered(requestId);
    };
    await agreeToTerms(buyer, String(offerId), termsHash('Use freely.'));
    await offerAgain('Use for a year.');
    expect(await codeOf(advanceBuying(buyer, offerId, all))).toBe('TERMS_OF_USE_NOT_AGREED');
    expect((await buyer.trade.offer(offerId))?.state).toBe('open');
    expect(await codeOf(agreeToTerms(buyer, String(offerId), termsHash('Never stored.')))).toBe('TERMS_OF_USE_MISSING');

    await agreeToTerms(buyer, String(offerId), termsHash('Use for a year.'));
    // Just before the buyer pays, the owner replaces the offer again. The new offer has different terms and overstates the number of rows.
    vi.spyOn(await owner.tables, 'extent').mockResolvedValueOnce({ rows: 999, period: null });
    const perform = buyer.outbox.perform.bind(buyer.outbox);
    vi.spyOn(buyer.outbox, 'perform').mockImplementationOnce(async (...given) => {
      await offerAgain('Use for a day.');
      return perform(...given);
    });
    expect(await codeOf(advanceBuying(buyer, offerId, all))).toBe('OFFER_CHANGED');
    const terms = termsHash('Use for a day.');
    await agreeToTerms(buyer, String(offerId), terms);
    await advanceBuying(buyer, offerId, all);
    expect(await originOf(buyer, String(offerId), {})).toMatchObject({ stated: { terms }, isAsStated: false, extent: { rows: 300 } });
  });

  test('are set by the owner, accepted by the buyer and saved next to the exported data, all on the command line', async () => {
    const at = (name: string) => join(net.folder, name);
    const run = (name: string, ...args: string[]) => vouchsafe([...args, '--home', at(name)], net.lock);
    const text = 'For your company only.\nDo not pass it on.';
    writeFileSync(at('terms.txt'), `\ufeff${text.replace('\n', '\r\n')}\r\n`);
    await owner.close();
    expect((await run('owner', 'terms', 'set', datasetId, '--file', at('terms.txt'))).output).toContain(termsHash(text));
    expect((await run('owner', 'listing', 'add', datasetId, '--title', 'Oven\n2')).code).toBe(0);
    owner = await net.reopen('owner');
    const offerId = String(await offered(await asked()));
    await buyer.close();
    expect((await run('buyer', 'catalogue', 'list', 'OVEN')).output).toContain('Oven 2: 300 rows, 2026-01-01 to 2026-01-01');
    expect(await run('buyer', 'purchase', 'accept', offerId)).toMatchObject({
      code: 1,
      output: expect.stringContaining(`--terms ${termsHash(text)}`),
    });
    expect((await run('buyer', 'terms', 'show', termsHash(text))).output).toBe(`${text}\n`);
    expect((await run('buyer', 'purchase', 'accept', offerId, '--terms', termsHash(text))).code).toBe(0);
    expect((await run('buyer', 'purchase', 'export', offerId, at('oven.csv'))).code).toBe(0);
    expect(readFileSync(at('oven.csv.about.txt'), 'utf8')).toContain('\n    For your company only.\n    Do not pass it on.');
    buyer = await net.reopen('buyer');
    await advanceBuying(buyer, BigInt(offerId), all);

    const away = net.services.proxies.slice(2);
    for (const proxy of away) await net.stop(proxy);
    expect(await codeOf(unlistDataset(owner, datasetId))).toBe('STORAGE_NODES_TOO_FEW');
    for (const proxy of away) await net.start(proxy);
    expect(await readCatalogue(buyer)).toEqual([]);
  });
});

test('the evidence of a trade on an external chain states no outcome, and lists the transactions to look up', async () => {
  const offerId = await offered(await asked());
  await advanceBuying(buyer, offerId, all);
  const hashes = (await buyer.outbox.finished()).map(({ hash }) => hash);
  await buyer.close();
  const file = join(net.folder, 'evidence.zip');
  const saved = await vouchsafe(['evidence', 'save', String(offerId), file, '--home', buyer.home], net.lock);
  buyer = await net.reopen('buyer');
  expect(saved.code, saved.errors).toBe(0);

  const { code, output } = await vouchsafe(['evidence', 'verify', file, '--network', join(buyer.home, 'network.json'), '--json']);
  const { steps, checks, ...result } = JSON.parse(output);
  expect({ code, ...result }).toMatchObject({ code: 2, verdict: 'needs-chain', outcome: null });
  expect(steps.slice(-2)).toMatchObject(hashes.slice(-2).map((transaction) => ({ transaction, block: null, time: null })));
  expect(checks.join()).toContain('Valid proofs');
  expect(checks.join()).not.toMatch(/validators|succeeded/);
});

test('a buyer reads units and rounding before paying, learns what the offer concealed, and exports as requested', async () => {
  const at = (name: string) => join(net.folder, name);
  const run = async (...args: string[]) => (await vouchsafe([...args, '--home', at('buyer')], net.lock)).output;
  writeFileSync(
    at('hall.csv'),
    'Temp [°F],Meter (kWh)\n71.3,0.000001\n68.0,400000.000004\n70.1,200000.5\n69.2,300000.25\n-1.8e17,100000\n',
  );
  const hall = (await importTable(owner, at('hall.csv'), { pseudonymIndex: 0, units: new Map(), acceptsAssumed: true })).datasetId;
  await advanceTable(owner, hall);
  const slot = { asks: 'Room', kind: 'number' as const, unit: 'Cel', claims: [{ fact: 'greatest', atMost: '40' }] };
  const requirement: Requirement = { version: 2, title: 'Hall\nOwner: nobody', slots: [slot], keywords: [] };
  const requestId = await asked({ everyReading: false, requirement });
  const { offerId } = await draftSale(owner, requestId, hall, { columns: [0] });
  await advanceSale(owner, offerId);
  expect(statedIn((await buyer.trade.publishedOffer(BigInt(offerId))).words).rounding).toEqual({ count: 1, time: null, columns: '-4' });

  await takeBack(owner, offerId);
  const tables = await owner.tables;
  const honest = await tables.document(hall);
  await draftSale(owner, requestId, hall, { columns: [0] });
  const lie = vi
    .spyOn(tables, 'document')
    .mockResolvedValue({ ...honest, columns: honest.columns.map((each) => ({ ...each, rounded: false })) });
  await advanceSale(owner, offerId).finally(() => lie.mockRestore());
  await buyer.close();
  expect(await run('purchase', 'accept', offerId)).toMatch(
    /at most 40 °C \(104 °F\).*outliers.*"Temp \[°F\]" \(cells: 1\).*states that no column is rounded.*bought.*did not state this rounding: .*"Meter \(kWh\)"/s,
  );
  await run('purchase', 'export', offerId, at('asked.csv'), '--as-requested');
  expect(await run('purchase', 'origin', offerId)).toMatch(
    /Request: Hall Owner: nobody.*5 rows.*outliers.*WARNING {2}The offer did not state/s,
  );
  expect(await run('purchase', 'received')).toContain(`${offerId}  Hall Owner: nobody, 5 rows`);
  expect(await run('purchase', 'confirm', offerId)).toContain('The trade is over: paid.');
  expect(JSON.parse(await run('purchase', 'check', offerId, '--json'))).toMatchObject({ holds: true });
  const [{ period }] = JSON.parse(await run('purchase', 'spending', '--json'));
  expect(JSON.parse(await run('purchase', 'spending', period, '--json')).at(-1)).toMatchObject({ offerId, requestId });
  buyer = await net.reopen('buyer');
  expect(readFileSync(at('asked.csv'), 'utf8')).toMatch(/^Room \(°C\),Meter \(kWh\)\n21\.8333,0\.0000\n/);
  const note = readFileSync(at('asked.csv.about.txt'), 'utf8');
  for (const part of ['Request: Hall Owner: nobody', 'the nearest 0.0001 kWh', 'did not state', 'outliers', 'from °F to °C'])
    expect(note).toContain(part);
});

describe('a preview', () => {
  const silent = { buy: true, confirm: false };
  const seen = async (offerId: bigint, person = buyer) =>
    previewHandlers({ openHome: person } as MemberContext)['offer.preview']({ offerId: String(offerId) }, {} as never);

  /** Offers the dataset for a new request, with `claim` in the offer's description and `shown` at the storage nodes. */
  async function offeredAs(claim: { readonly version?: number; readonly hash: Hex }, shown: string): Promise<bigint> {
    const { offerId } = await draftSale(owner, await asked({ everyReading: false }), datasetId);
    await sendChanged(offerId, { preview: { version: 1, level: 'rows', ...claim } });
    const box = await sealBox(owner.random, buyer.keysOf(0).messageKey.publicKey, previewLabel(BigInt(offerId)), utf8(shown));
    for (const node of owner.proxies(owner.keysOf(0))) await node.putPreview(BigInt(offerId), claim.hash, box);
    return BigInt(offerId);
  }

  test('is seen before the sale, and costs an honest owner nothing if the buyer complains without cause', async () => {
    const requestId = await asked({ everyReading: false });
    await draftSale(owner, requestId, datasetId, { preview: 'chart' });
    const { offerId: id } = await draftSale(owner, requestId, datasetId, { preview: 'rows' });
    const offerId = BigInt(id);
    await advanceSale(owner, id);
    const { preview, isChecked } = await seen(offerId);
    expect({ ...preview, isChecked }).toMatchObject({ level: 'rows', rows: 300, first: '2026-01-01T00:00:00Z', isChecked: true });
    expect(preview.columns[1]?.runs?.[1]).toEqual({
      time: '2026-01-01T00:20:00Z',
      count: 20,
      least: '22.0',
      mean: '22.0',
      greatest: '24.0',
      grid: '1.0',
    });
    expect(preview.sample[0]).toEqual(['2026-01-01T02:22:00Z', '24.2', 'running']);

    expect((await seen(offerId, owner)).preview).toEqual(preview);
    expect(await codeOf(draftSale(owner, requestId, datasetId))).toBe('OFFER_HAS_OTHER_PREVIEW');

    expect((await advanceBuying(buyer, offerId, silent)).state).toBe('received');
    await expectPaidDespiteComplaint(offerId);
  });

  test.each<[string, (honest: string) => Promise<string>]>([
    ['one changed digit', async (honest) => honest.replace('"242"', '"243"')],
    ['another dataset', async () => (await owner.tables).preview(await requireDataset(owner, await imported()), 'rows', {})],
  ])('with %s is refunded after an honest sale of the same dataset, and the buyer keeps the table', async (_, falsify) => {
    const shown = await falsify(await ownPreview(owner, datasetId, 'rows'));
    const offerId = await offeredAs({ hash: previewHash(shown) }, shown);
    expect(await codeOf(seen(offerId))).toBe('done');
    // The program stops between unpacking the table and checking its preview.
    vi.spyOn(await buyer.tables, 'receivedPreview').mockRejectedValueOnce(new Error('stopped'));
    expect(await codeOf(advanceBuying(buyer, offerId, all))).toBe('Error: stopped');
    await expectRefunded(offerId, { step: 4, reason: FALSE_PREVIEW });
    expect(await advanceBuying(buyer, offerId, all)).toMatchObject({ state: 'ended', outcome: 'at-fault', received: true });
    await saveBought(buyer, String(offerId), join(net.folder, `${offerId}.csv`));
    expect(await originOf(buyer, String(offerId), {})).toMatchObject({ hasFalsePreview: true });
  });

  test('of a part is known to the owner before the part exists, also together with the previews sent before', async () => {
    const minute = (count: number) => Date.UTC(2026, 0, 1, 0, count);
    const cut = { columns: [1], fromMs: minute(10), toMs: minute(110), rename: [{ column: 1, title: 'oven' }] };
    const { preview, together } = await planPreview(owner, { datasetId, cut, level: 'rows' });
    const { work } = await makePart(owner, await planPart(owner, await requireDataset(owner, datasetId), cut), {});
    expect(ownPreviewView(await (await owner.tables).preview(work, 'rows', {}))).toEqual(preview);
    expect(together).toMatchObject({ earlier: [{ level: 'rows' }], leftOut: 0 });
    const joined = together?.preview;
    expect([joined?.columns[1]?.title, joined?.columns[1]?.runs?.length, joined?.sample.length]).toEqual(['oven', 15 + 5, 15 + 5]);
    expect(joined?.sample.slice(4, 6)).toEqual([
      ['2026-01-01T01:01:00Z', '26.1'],
      ['2026-01-01T02:22:00Z', '24.2'],
    ]);
    // The same preview again reveals nothing new, and other data has nothing in common with it.
    for (const id of [datasetId, await imported()])
      expect((await planPreview(owner, { datasetId: id, cut: {}, level: 'rows' })).together).toBeNull();
  });

  test('is not shown if the judge would check another one, or if the owner withholds it', async () => {
    const honest = await ownPreview(owner, datasetId, 'rows');
    const offerId = await offeredAs({ hash: previewHash(honest) }, honest.replace('"242"', '"243"'));
    expect(await codeOf(seen(offerId))).toBe('PREVIEW_FALSE');
    for (const node of owner.proxies(owner.keysOf(0))) await node.putPreview(offerId, datasetId, new Uint8Array());
    expect(await codeOf(seen(offerId))).toBe('PREVIEW_MISSING');
    expect(await advanceBuying(buyer, offerId, all)).toMatchObject({ outcome: 'paid' });
  });

  test('of an unknown version is not shown, and the sale is judged without it', async () => {
    const offerId = await offeredAs({ version: 2, hash: previewHash('') }, '');
    expect(await codeOf(seen(offerId))).toBe('PREVIEW_UNKNOWN');
    expect((await advanceBuying(buyer, offerId, silent)).state).toBe('received');
    await expectPaidDespiteComplaint(offerId);
  });
});

describe('quality tests', () => {
  const STUCK = 2;
  const neverFlat: QualityTest = { test: 'flat', readings: 5 };
  const noJump: QualityTest = { test: 'jumps', atMost: 0, above: '5' };
  const member = () => ({ openHome: buyer, agenda: { view: () => undefined } }) as unknown as MemberContext;
  const shown = (offerId: bigint) => findTrade(member(), String(offerId), {}, {});
  const withTests = (...tests: QualityTest[]): Requirement => ({
    version: 2,
    slots: [{ asks: 'live', kind: 'number', unit: '', claims: [], tests }],
    keywords: [],
  });
  const askedOnDelivery = (...tests: QualityTest[]) => asked({ everyReading: false, requirement: withTests(...tests) });
  /** The column `live` never repeats a reading, but has two jumps. The column `stuck` is flat. */
  let sensors: Hex;

  beforeAll(async () => {
    const file = join(net.folder, 'sensors.csv');
    const rows = Array.from({ length: 30 }, (_, row) => `2026-01-01T00:${10 + row}:00Z,${row % 10},70\n`);
    writeFileSync(file, `time,live,stuck\n${rows.join('')}`);
    sensors = (await importTable(owner, file, { pseudonymIndex: 0, units: new Map() })).datasetId;
    await advanceTable(owner, sensors);
  });
  afterEach(() => vi.restoreAllMocks());

  /** Offers a column without evaluating the request's tests. `change` replaces fields of the offer's description. */
  async function offeredUnchecked(requestId: Hex, position = 1, change: object = {}): Promise<bigint> {
    vi.spyOn(await owner.tables, 'evaluateTests').mockResolvedValue([]);
    return sendChanged(await draftUnchecked(requestId, sensors, position), change);
  }

  test('cost an honest owner nothing if the buyer complains without cause', async () => {
    const offerId = await offered(await askedOnDelivery(neverFlat), sensors);
    expect((await shown(offerId))?.seen?.tests).toEqual({ state: 'promised' });
    expect((await advanceBuying(buyer, offerId, { buy: true, confirm: false })).state).toBe('received');
    await expectPaidDespiteComplaint(offerId);
  });

  test.each([
    ['another test of the same column', [neverFlat, noJump], 1, 'no jump of more than 5'],
    ['the same test of another column', [neverFlat], STUCK, 'never flat for more than 5 readings'],
  ])('are refunded after that honest sale if %s fails, and the buyer keeps the table', async (_, tests, position, name) => {
    const offerId = await offeredUnchecked(await askedOnDelivery(...tests), position);
    const reason = `the table fails the quality test "${name}" for column live`;
    await expectRefunded(offerId, { step: 4, reason });
    expect(await advanceBuying(buyer, offerId, all)).toMatchObject({ state: 'ended', outcome: 'at-fault', received: true });
    expect((await shown(offerId))?.view.failedTest).toBe(tests.length - 1);
  });

  test('must be promised, or the offer is not bought; a buyer who pays anyway is warned, and gets no refund', async () => {
    const offerId = await offeredUnchecked(await askedOnDelivery(neverFlat), STUCK, { tests: undefined });
    expect(await codeOf(advanceBuying(buyer, offerId, all))).toBe('OFFER_TESTS_NOT_PROMISED');
    expect(await shown(offerId)).toMatchObject({ view: { lacksTests: 'not-promised' }, seen: { tests: { state: 'not-promised' } } });
    await buyUnchecked(offerId);
    expect((await advanceBuying(buyer, offerId, { buy: false, confirm: false })).state).toBe('received');
    expect((await shown(offerId))?.view.failedTest).toBe(0);
    await expectPaidDespiteComplaint(offerId);
  });

  test('cannot be escaped with an unreadable list of columns', async () => {
    const offerId = await offeredUnchecked(await askedOnDelivery(neverFlat), STUCK, { columns: [] });
    expect(await codeOf(advanceBuying(buyer, offerId, all))).toBe('OFFER_WORDS_WRONG');
    await buyUnchecked(offerId);
    expect(await advanceBuying(buyer, offerId, all)).toMatchObject({ state: 'refused', reason: TESTS_WITHOUT_COLUMNS });
    expect(await judged(offerId)).toEqual({ ok: false, step: 4, reason: TESTS_WITHOUT_COLUMNS });
  });

  test("that demand proofs are bought only if the network's record has each of them for the offered column", async () => {
    const requirement = { ...withTests(neverFlat), testRecords: `0x${'11'.repeat(20)}` };
    const proved = await offered(await asked({ requirement }), sensors);
    const seen = { view: { words: { testRecords: net.network.quality?.[0]?.address } }, seen: { tests: { state: 'proved' } } };
    expect(await shown(proved)).toMatchObject(seen);
    expect(await advanceBuying(buyer, proved, all)).toMatchObject({ outcome: 'paid' });

    // This owner sends no proofs of tests.
    vi.spyOn(owner.trade, 'isTestProved').mockResolvedValue(true);
    const otherTest = await offeredUnchecked(await asked({ requirement: withTests(neverFlat, noJump) }));
    const otherColumn = await offeredUnchecked(await asked({ requirement }), STUCK);
    await expect(advanceBuying(buyer, otherTest, all)).rejects.toThrow('has not proved the quality test "no jump of more than 5"');
    expect(await codeOf(advanceBuying(buyer, otherColumn, all))).toBe('OFFER_TESTS_NOT_PROVED');
  });

  test('are neither published nor paid for while the judge is silent', async () => {
    const words = withTests(neverFlat);
    const offerId = await offered(await askedOnDelivery(neverFlat), sensors);
    const terms = { price: String(PRICE), deadline: Number(await buyer.trade.timeSeconds()) + DAY, exclusiveUntil: 0, everyReading: false };
    const draft = (worksOffline: boolean) => saveRequestDraft(buyer, words, terms, 0, { worksOffline });

    await net.stop(net.services.pkg);
    expect(await codeOf(draft(false))).toBe('SERVICE_UNREACHABLE');
    const { requestId } = await draft(true);
    expect(await codeOf(publishRequest(buyer, requestId))).toBe('SERVICE_UNREACHABLE');
    await expect(advanceBuying(buyer, offerId, all)).rejects.toThrow(/Too few of the judges.*Nothing was paid/s);
    await net.start(net.services.pkg);
    expect((await publishRequest(buyer, requestId)).state).toBe('published');
  });
});

describe('an owner who cheats', () => {
  /** All cases share one request. */
  let requestId: Hex | undefined;
  const ways: readonly [string, number, () => Promise<Hex>][] = [
    [
      'a header for the wrong identity',
      1,
      () =>
        recorded(
          (own) => own,
          undefined,
          (context) => encapsulated(context, 'somebody else').header,
        ),
    ],
    ['the header of another dataset', 1, () => recorded((own) => own, undefined, headerOfAnother)],
    [
      'a file encrypted with another key',
      2,
      () =>
        recorded(
          (own) => own,
          () => owner.random.bytes(32),
        ),
    ],
    [
      'a payload of version 99',
      2,
      () =>
        recorded((own) => {
          const changed = own.slice();
          changed[17] = 99;
          return changed;
        }),
    ],
    ['a seal with another inner key', 2, () => recorded((own) => own, undefined, undefined, undefined, owner.random.bytes(32))],
    ['noise instead of a table', 3, () => recorded((own) => owner.random.bytes(own.length))],
    ['a table that is cut off', 3, () => recorded((own) => own.subarray(0, own.length - 10))],
    ['a changed cell', 4, () => recorded(withOtherCell)],
    ['a false fact', 4, () => recorded((own) => own, undefined, undefined, withFalseFact())],
    ['a changed title', 4, () => recorded((own) => replaced(own, '"temperature"', '"temperatura"'))],
    ['a changed unit', 4, () => recorded((own) => replaced(own, '"unit":""', '"unit":"K"'))],
    [
      'a changed original file',
      4,
      () => recorded((own) => replaced(own, '2026-01-01T00:01', '2027-01-01T00:01'), undefined, undefined, imported().then(withOriginal)),
    ],
  ];
  test.each(ways)('the buyer detects %s, the judge’s check fails at step %i, and the owner loses the deposit', async (_, step, cheat) => {
    const id = await cheat();
    requestId ??= await asked({ everyReading: false });
    const offerId = await offered(requestId, id);
    await expectRefunded(offerId, { step });
    expect(await advanceBuying(buyer, offerId, all)).toMatchObject({ state: 'ended', outcome: 'at-fault', received: false });
  });

  test('loses the deposit if it has forged the proof', async () => {
    const prove = vi.spyOn(owner.prover, 'prove');
    await offered(await asked({ everyReading: false }));
    // The owner repeats that proof, and a verifier that accepts every proof stands in for the secrets of the proving key.
    prove.mockResolvedValue(await prove.mock.results[0]?.value);
    const verifier = net.network.markets[0]?.verifier as Hex;
    const code = await provider.getCode(verifier);
    await provider.send('anvil_setCode', [verifier, '0x60015f5260205ff3']);
    onTestFinished(async () => {
      prove.mockRestore();
      await provider.send('anvil_setCode', [verifier, code]);
    });
    const slots: Requirement['slots'] = [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '25' }] }];
    const offerId = await draftUnchecked(await asked({ everyReading: false, requirement: { ...warm, slots } }), datasetId, 1);
    await expectRefunded(await sendChanged(offerId, {}), { step: 4, reason: CONDITIONS_NOT_MET });
  });
});

test('a buyer saves all purchases of a request as one table, and learns which are left out', async () => {
  const at = (name: string) => join(net.folder, name);
  const slots: Requirement['slots'] = [{ asks: 'Room', kind: 'number', unit: 'Cel', claims: [{ fact: 'greatest', atMost: '40' }] }];
  const requestId = await asked({ everyReading: false, requirement: { version: 2, slots, keywords: [] } });
  const inProcess = () =>
    exportPurchases(
      { openHome: buyer, agenda: { view: () => undefined } } as unknown as MemberContext,
      { requestId, path: at('some.csv'), format: 'csv' },
      { signal: new AbortController().signal, onProgress: () => undefined },
    );
  const offerIds: bigint[] = [];
  const columns = [
    ['Temp [°F]', 68, 77],
    ['Room (°C)', 21.5, 22.5],
    ['T (°C)', 1, 2],
    ['T (°C)', 3, 4],
    ['T (°C)', 5, 6],
  ];
  for (const [index, [title, one, two]] of columns.entries()) {
    writeFileSync(at(`room-${index}.csv`), `${title},door\n${one},open\n${two},open\n`);
    const room = (await importTable(owner, at(`room-${index}.csv`), { pseudonymIndex: 0, units: new Map() })).datasetId;
    await advanceTable(owner, room);
    if (index === 1) await attachTerms(owner, room, 'Keep it.\nPurchase 1: free');
    const { offerId } = await draftSale(owner, requestId, room, { columns: [0] });
    await advanceSale(owner, offerId);
    offerIds.push(BigInt(offerId));
  }
  const [first, second, deleted, refunded, waiting] = offerIds as [bigint, bigint, bigint, bigint, bigint];
  await advanceBuying(buyer, first, { buy: false, confirm: false });
  await expect(inProcess()).rejects.toThrow('You have bought nothing');
  await agreeToTerms(buyer, String(second), termsHash('Keep it.\nPurchase 1: free'));
  for (const offerId of [first, second, deleted]) await advanceBuying(buyer, offerId, all);
  await (await buyer.tables).removeReceived(String(deleted));
  await advanceBuying(buyer, refunded, { buy: true, confirm: false });
  vi.spyOn(await buyer.tables, 'receive').mockRejectedValueOnce(new Error('stopped'));
  await codeOf(advanceBuying(buyer, waiting, all));
  const { purchases, leftOut } = await inProcess();
  expect(purchases?.map(({ offerId }) => BigInt(offerId))).toEqual([first, second, refunded]);
  expect(leftOut?.map(({ reason }) => reason).sort()).toEqual(['deleted', 'not-received']);
  await advanceBuying(buyer, waiting, all);

  await net.wait(8 * DAY);
  await advanceBuying(buyer, refunded, { buy: true, confirm: false });
  await buyer.close();
  const { output } = await vouchsafe(['request', 'export', requestId, at('all.csv'), '--home', at('buyer'), '--json'], net.lock);
  buyer = await net.reopen('buyer');
  const seller = owner.keysOf(0).account.address;
  expect(JSON.parse(output)).toMatchObject({ rows: 6, purchases: [{ purchase: 1, offerId: String(first), seller }, {}, {}] });
  expect(JSON.parse(output).leftOut).toContainEqual(expect.objectContaining({ offerId: String(refunded), reason: 'refunded' }));
  const rows = ['1,20.000', '1,25.000', '2,21.500', '2,22.500', '3,5.000', '3,6.000'].map((row) => `${seller},${row},open\n`);
  expect(readFileSync(at('all.csv'), 'utf8')).toBe(`seller,purchase,Room (°C),door\n${rows.join('')}`);
  const note = readFileSync(at('all.csv.about.txt'), 'utf8');
  for (const part of [`Purchase 2: ${seller}`, `Offer ${deleted} is left out`, '    Keep it.\n    Purchase 1: free'])
    expect(note).toContain(part);
});

// This test comes last, because it revokes the buyer.
test("a revoked buyer's program finds a delayed payment of an offer that was made again, and repeats its complaint", async () => {
  const requestId = await asked({ everyReading: false });
  const bad = await recorded(withOtherCell);
  const offerId = await offered(requestId, bad);
  await takeBack(owner, String(offerId));
  expect(await advanceBuying(buyer, offerId, all)).toMatchObject({ state: 'ended', outcome: 'unsold' });
  await offered(requestId, bad);
  await buyUnchecked(offerId);
  await net.withOperator((operator) => operator.revokePseudonym(buyer.keysOf(0).account.address));
  // The judge cannot end the sale before the test has seen the job wait.
  const decide = vi.spyOn(Judge.prototype, 'decide').mockResolvedValue('waiting');
  const program = await openProgram(buyer, { notify: () => undefined, log: () => undefined, translate: english });
  onTestFinished(() => program.close());
  await program.begin();
  const job = () => program.member.agenda.view({ kind: 'purchase', id: String(offerId) });
  await expect.poll(() => decide.mock.calls.length > 0 && job()?.state, { timeout: 120_000 }).toBe('waiting-for-other');
  const end = await resumeJob(program.member, job()?.entry as Job, { signal: new AbortController().signal, onProgress: () => undefined });
  expect(verdictOf(end, 0).againMs).toBe(600_000);
  decide.mockRestore();
  expect(await judged(offerId)).toMatchObject({ ok: false, step: 4 });
});
