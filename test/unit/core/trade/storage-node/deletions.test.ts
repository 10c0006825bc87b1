/** Tests how a proxy deletes a dataset, with real HTTP and real cryptography. */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { fromHex, utf8 } from '../../../../../core/base/bytes.ts';
import type { ProxyClient } from '../../../../../core/platform/clients/proxy.ts';
import { pseudonymSigner } from '../../../../../core/platform/http/request-signature.ts';
import { entityRoles } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import { serializeEntryContent, signEntry } from '../../../../../core/platform/rules/market/catalogue.ts';
import { deletionMark } from '../../../../../core/platform/rules/market/deletion.ts';
import type { TradeMarket } from '../../../../../core/platform/rules/network/network-file.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { tradeOfferId } from '../../../../../core/proofs/conditions/identifiers.ts';
import { ProxyShares } from '../../../../../core/trade/storage-node/shares.ts';
import { signedHeaders } from '../../../../kit/services/protocol.ts';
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

let world: World;
let trade: MemoryTrade;
let market: TradeMarket;
let service: Awaited<ReturnType<World['startProxy']>>;
let dataset: RecordedDataset;
let asked: AskedRequest;
let client: ProxyClient;

/** The owner has room for one dataset. */
async function start(): Promise<void> {
  const limits = { overheadBytes: 100, ownerBytesMax: dataset.file.bytes + 200 };
  service = await world.startProxy({ sales: { trade: trade.readerOf(market), index: { reading: async (work) => work() } }, limits });
  client = await world.proxyClient(service.url, dataset.owner);
}

beforeEach(async () => {
  world = await createWorld();
  trade = new MemoryTrade();
  market = marketOfOne();
  dataset = recordDataset(world, world.publicParameters);
  asked = askOnChain(world, trade);
  await start();
  const { signingKey, messageKey } = await client.info();
  market.proxies.push({ index: 1, url: service.url, signingKey, messageKey, account: await client.account() });
  await upload(dataset);
});
afterEach(() => {
  vi.restoreAllMocks();
  return world.end();
});

async function upload({ record, encoded, file }: RecordedDataset): Promise<void> {
  await client.putHeader(record.headerHash, encoded.header, encoded.context);
  await client.uploadCiphertext(file);
}
const home = (...names: string[]) => join(world.folder, 'proxy', ...names);
const offerId = () => tradeOfferId(asked.requestId, dataset.record.datasetId);
const sign = async () => client.keepGrant(offerId(), await makeGrant(world, market, dataset, asked));
function order() {
  const { datasetId, headerHash, ciphertextHash } = dataset.record;
  return { headerHash, ciphertextHash, mark: deletionMark(dataset.owner, Number(network.chainId), datasetId) };
}
const remove = (by = client, datasetId = dataset.record.datasetId) => by.deleteDataset(datasetId, order());
const held = async () => {
  const { headers, ciphertexts } = await service.storage();
  return [headers, ciphertexts, readdirSync(home('ciphertexts')).length];
};
function list(serial: number): Promise<void> {
  const columns = [{ kind: 'text' as const, title: 'State', unit: '' }];
  const words = serializeEntryContent({ title: 'Secret pump', columns, moreColumns: 0, rows: 1, period: null, keywords: [], terms: null });
  return client.putEntry(signEntry(dataset.owner.account, network, { datasetId: dataset.record.datasetId, serial, words }));
}

test('leaves no byte of the file, the header, the shares, the previews and the entry on the disk, and gives the quota back', async () => {
  const grant = await makeGrant(world, market, dataset, asked);
  await client.keepGrant(offerId(), grant);
  await list(1);
  const preview = systemRandom.bytes(100);
  await client.putPreview(offerId(), asked.requestId, preview);
  const traces = [dataset.encoded.header, fromHex(grant.shareBox), preview, utf8('Secret pump')].map((bytes) =>
    Buffer.from(bytes.subarray(-40)),
  );
  const found = () => {
    const disk = Buffer.concat(readdirSync(home()).flatMap((name) => (name.includes('sqlite') ? readFileSync(home(name)) : [])));
    return traces.map((trace) => disk.includes(trace));
  };
  const next = recordDataset(world, world.publicParameters, { owner: dataset.owner });
  expect([found(), await codeOf(upload(next))]).toEqual([[true, true, true, true], 'PROXY_QUOTA_EXCEEDED']);
  expect([await remove(), await remove()]).toEqual([null, null]);
  expect([found(), await held()]).toEqual([
    [false, false, false, false],
    [0, 0, 0],
  ]);
  await upload(next);
});

test('accepts nothing for a deleted dataset, also after a restart, and shows the mark only to the owner', async () => {
  const { record, file } = dataset;
  expect(await client.deletionMark(record.datasetId)).toBeNull();
  await remove();
  await service.stop();
  await start();
  for (const step of [() => upload(dataset), () => client.uploadCiphertext(file), sign, () => list(2)])
    expect(await codeOf(step())).toBe('PROXY_DATASET_DELETED');
  expect(await client.deletionMark(record.datasetId)).toBe(order().mark);
  expect(await (await world.proxyClient(service.url, asked.buyer)).deletionMark(record.datasetId)).toBeNull();
});

test('keeps the data while a buyer may need it, delivers it, and deletes it by itself afterwards', async () => {
  await sign();
  const dueAt = trade.now + DAY;
  const responses = [];
  for (const state of ['open', 'sold', 'paid'] as const) {
    setOffer(trade, dataset, asked, state, dueAt);
    responses.push(await remove());
  }
  expect(responses).toEqual([dueAt, dueAt + 30n * DAY, dueAt + 30n * DAY].map(Number));
  await (await world.proxyClient(service.url, asked.buyer)).saleFragment(offerId());
  expect([await held(), await codeOf(sign())]).toEqual([[1, 1, 1], 'PROXY_DATASET_DELETED']);
  trade.now += 32n * DAY;
  await service.stop();
  await start();
  await expect.poll(held).toEqual([0, 0, 0]);
});

test('keeps the data for a sale that it has signed no receipt for', async () => {
  setOffer(trade, dataset, asked, 'sold', trade.now);
  expect([await remove(), await held()]).toEqual([Number(trade.now + 30n * DAY), [1, 1, 1]]);
});

test('signs no receipt and keeps no share if the order arrives while it checks the share', async () => {
  vi.spyOn(ProxyShares.prototype, 'requireShare').mockImplementation(async () => void (await remove()));
  expect([await codeOf(sign()), await codeOf(client.saleGrant(offerId()))]).toEqual(['PROXY_DATASET_DELETED', 'PROXY_GRANT_UNKNOWN']);
});

test('deletes nothing for another member, whatever dataset that member names', async () => {
  const other = freshPseudonym();
  const own = recordDataset(world, world.publicParameters, { owner: other }).record;
  world.chain.records.set(own.datasetId, { ...dataset.record, datasetId: own.datasetId, owner: own.owner });
  const stranger = await world.proxyClient(service.url, other);
  expect(await codeOf(remove(stranger))).toBe('PROXY_NOT_THE_OWNER');
  for (const datasetId of [own.datasetId, asked.requestId]) await remove(stranger, datasetId);
  expect(await held()).toEqual([1, 1, 1]);
  await upload(dataset);
  await sign();
});

test('does not let the owner take a sold file away under the id of another dataset', async () => {
  await sign();
  setOffer(trade, dataset, asked, 'sold', trade.now);
  expect([await remove(client, asked.requestId), await held()]).toEqual([Number(trade.now + 30n * DAY), [1, 1, 1]]);
});

test('deletes a dataset that was never recorded, also for an expired and revoked owner', async () => {
  world.chain.records.clear();
  world.enrolOnChain(dataset.owner, entityRoles.owner, { expiry: 1n, revoked: true });
  expect([await remove(), await held()]).toEqual([null, [0, 0, 0]]);
});

test('refuses a replayed order, an order without a signature, and a malformed id', async () => {
  const body = utf8(JSON.stringify({ version: 2, ...order() }));
  const url = `${service.url}/v2/deletions/${dataset.record.datasetId}`;
  const request = { method: 'PUT', url, headers: { 'content-type': 'application/json' }, body };
  const signed = await signedHeaders(request, pseudonymSigner(dataset.owner), world.clock, systemRandom);
  const send = async (headers: typeof signed) => (await fetch(url, { method: 'PUT', headers, body: Buffer.from(body) })).ok;
  expect([await send(request.headers), await held()]).toEqual([false, [1, 1, 1]]);
  expect([await send(signed), await send(signed), await codeOf(remove(client, '0x12'))]).toEqual([true, false, 'NOT_FOUND']);
});

test('does not confirm an order that it could not finish, and finishes it at its next start', async () => {
  const path = home('ciphertexts', dataset.file.sha256.slice(2));
  rmSync(path);
  mkdirSync(path);
  expect(await codeOf(remove())).toBe('SERVICE_FAILED');
  await service.stop();
  rmSync(path, { recursive: true });
  renameSync(dataset.file.path, path);
  await start();
  await expect.poll(held).toEqual([0, 0, 0]);
});

test('a node announces what an owner uses, also after a restart, and a deletion frees all of it', async () => {
  const quotaBytes = dataset.file.bytes + 200;
  const full = { version: 2, quotaBytes, usedBytes: quotaBytes, freeBytes: 0, datasetOverheadBytes: 200 };
  await upload(dataset);
  expect(await client.limits()).toMatchObject(full);
  const { record, encoded } = recordDataset(world, world.publicParameters, { owner: dataset.owner });
  expect(await codeOf(client.putHeader(record.headerHash, encoded.header, encoded.context))).toBe('PROXY_QUOTA_EXCEEDED');
  await service.stop();
  await start();
  expect(await client.limits()).toMatchObject(full);
  await remove();
  expect(await client.limits()).toMatchObject({ ...full, usedBytes: 0, freeBytes: quotaBytes });
});
