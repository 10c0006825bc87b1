/** Tests that one member cannot take a storage node's room from the chain or from other members, and that room comes back. */

import { createHash, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { toHex } from '../../../../../core/base/bytes.ts';
import { DAY_MS } from '../../../../../core/base/durations.ts';
import { DiskBlobStore } from '../../../../../core/platform/blobs/blob-store.ts';
import type { ProxyClient } from '../../../../../core/platform/clients/proxy.ts';
import { entityRoles } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import { signEntry } from '../../../../../core/platform/rules/market/catalogue.ts';
import { readFootprints } from '../../../../../core/program/storage-node/footprints.ts';
import type { ProxyConfig } from '../../../../../core/program/storage-node/start.ts';
import { tradeOfferId } from '../../../../../core/proofs/conditions/identifiers.ts';
import { ProxyCleanup } from '../../../../../core/trade/storage-node/cleanup.ts';
import { orderFreeing } from '../../../../../core/trade/storage-node/state.ts';
import { toStorageFormat10 } from '../../../../kit/services/older-storage.ts';
import {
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

const GIB = 2 ** 30;
let world: World;
beforeEach(async () => {
  world = await createWorld();
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  return world.end();
});

/** Simulates a disk of 40 GiB, whose free space shrinks with the nodes' files. Returns a function that reads the free space. */
function simulateDisk(freeBytes: number): () => number {
  const files = () => fs.globSync('*/{ciphertexts,uploads}/*', { cwd: world.folder });
  const free = () => files().reduce((rest, name) => rest - fs.statSync(join(world.folder, name)).size, freeBytes);
  const disk = () => ({ bsize: 1, blocks: 40 * GIB, bavail: free() }) as fs.StatsFs;
  vi.spyOn(fs, 'statfsSync').mockImplementation(disk);
  vi.spyOn(fs.promises, 'statfs').mockImplementation(async () => disk());
  syncBuiltinESMExports();
  return free;
}

function newOwner() {
  const keys = freshPseudonym();
  world.enrolOnChain(keys, entityRoles.owner);
  return keys;
}

function newFile(bytes: number) {
  const content = randomBytes(bytes);
  const path = join(world.folder, 'source');
  fs.writeFileSync(path, content);
  return { path, bytes, sha256: toHex(createHash('sha256').update(content).digest()) };
}

const uploadBytes = (client: ProxyClient, bytes: number) => client.uploadCiphertext(newFile(bytes));

/** Lets 16 pseudonyms upload all that each node offers them. */
async function fill(urls: readonly string[]): Promise<void> {
  for (const keys of Array.from({ length: 16 }, newOwner))
    for (const url of urls) {
      const client = await world.proxyClient(url, keys);
      const offered = async () => (await client.limits())?.freeBytes ?? 0;
      for (let bytes = await offered(); bytes > 0; bytes = await offered()) await uploadBytes(client, bytes);
      await expect(uploadBytes(client, 5000)).rejects.toThrow(/storage node/);
    }
}

/** Starts a node with a market, and enrols one owner. */
async function marketNode(limits: ProxyConfig['limits'] = {}) {
  const trade = new MemoryTrade();
  const market = marketOfOne();
  const owner = newOwner();
  const asked = askOnChain(world, trade);
  const start = () => world.startProxy({ limits, sales: { trade: trade.readerOf(market), index: { reading: async (work) => work() } } });
  let service = await start();
  const client = await world.proxyClient(service.url, owner);
  const { signingKey, messageKey } = await client.info();
  market.proxies.push({ index: 1, url: service.url, signingKey, messageKey, account: await client.account() });
  const offerId = ({ record }: RecordedDataset) => tradeOfferId(asked.requestId, record.datasetId);
  return {
    trade,
    owner,
    asked,
    client,
    offerId,
    clientOf: (keys = newOwner()) => world.proxyClient(service.url, keys),
    storage: () => service.storage(),
    grant: async (dataset: RecordedDataset) => client.keepGrant(offerId(dataset), await makeGrant(world, market, dataset, asked)),
    withdraw: ({ record }: RecordedDataset) =>
      client.putEntry(signEntry(owner.account, network, { datasetId: record.datasetId, serial: 1, words: '' })),
    async upload(keys = owner) {
      const dataset = recordDataset(world, world.publicParameters, { owner: keys });
      const uploader = await this.clientOf(keys);
      await uploader.putHeader(dataset.record.headerHash, dataset.encoded.header, dataset.encoded.context);
      await uploader.uploadCiphertext(dataset.file);
      return dataset;
    },
    async restartAfter(days: number, sql = '') {
      await service.stop();
      const database = new DatabaseSync(join(world.folder, 'proxy', 'proxy.sqlite'));
      database.exec(sql);
      database.close();
      world.clock.offsetMs += days * DAY_MS;
      trade.now += BigInt(days) * DAY;
      service = await start();
    },
  };
}

test('a member with 16 pseudonyms leaves a part of the total quota to small and large accounts, also after a restart', async () => {
  const start = () => world.startProxy({ home: join(world.folder, 'proxy'), limits: { totalBytesMax: 1e6, overheadBytes: 0 } });
  const proxy = await start();
  const large = newOwner();
  await uploadBytes(await world.proxyClient(proxy.url, large), 100_000);
  await fill([proxy.url]);
  expect((await proxy.storage()).ciphertextBytes).toBeLessThanOrEqual(920_000);
  const { largestOwnerBytes, fairShareBytes } = await proxy.storage();
  expect(fairShareBytes).toBe(largestOwnerBytes);
  for (const other of [newOwner(), large]) await uploadBytes(await world.proxyClient(proxy.url, other), 10_000);

  await proxy.stop();
  const restarted = await world.proxyClient((await start()).url, large);
  expect(await codeOf(uploadBytes(restarted, 10))).toBe('PROXY_QUOTA_EXCEEDED');
});

test('a file counts against the total quota while it is being stored', async () => {
  const proxy = await world.startProxy({ limits: { totalBytesMax: 1e6, overheadBytes: 0 } });
  const client = await world.proxyClient(proxy.url, newOwner());
  vi.spyOn(DiskBlobStore.prototype, 'adopt').mockImplementationOnce(async function (this: DiskBlobStore, ...file) {
    await expect.soft(uploadBytes(client, 700_000)).rejects.toMatchObject({ code: 'PROXY_QUOTA_EXCEEDED' });
    await this.adopt(...file);
  });
  await uploadBytes(client, 700_000);
  expect(await proxy.storage()).toMatchObject({ ciphertextBytes: 700_000, fairShareBytes: 750_000 });
});

test('a member with 16 pseudonyms leaves a part of a small disk to the others, also if two nodes share it', async () => {
  const free = simulateDisk(GIB + 20e6);
  const limits = { overheadBytes: 0, freeBytesMin: GIB };
  const urls = [];
  for (const name of ['first', 'second']) urls.push((await world.startProxy({ home: join(world.folder, name), limits })).url);
  await fill(urls);
  expect(free() - GIB).toBeGreaterThan(0.08 * 20e6);
  const other = newOwner();
  for (const url of urls) await uploadBytes(await world.proxyClient(url, other), 100_000);
});

test.each(['total quota', 'disk'])('giving up a file that another pseudonym keeps earns no room in the %s', async (resource) => {
  if (resource === 'disk') simulateDisk(GIB + 10e6);
  const limits = { overheadBytes: 0, freeBytesMin: GIB, totalBytesMax: resource === 'disk' ? GIB : 10e6 };
  const { url } = await world.startProxy({ limits });
  const keys = newOwner();
  const [first, second] = [await world.proxyClient(url, newOwner()), await world.proxyClient(url, keys)];
  const file = newFile(((await first.limits())?.freeBytes ?? 0) - 40_000);
  for (const client of [first, second]) await client.uploadCiphertext(file);
  for (const client of [first, second]) await uploadBytes(client, 80_000);

  await second.deleteDataset(file.sha256, { headerHash: file.sha256, ciphertextHash: file.sha256, mark: toHex(randomBytes(64)) });
  expect(await codeOf(uploadBytes(second, 2e6))).toBe('PROXY_QUOTA_EXCEEDED');
  await uploadBytes(second, 10_000);
});

test("nothing that a member stores takes the chain's reserve", async () => {
  const node = await marketNode();
  const offered = await node.upload();
  const other = await node.upload();
  await node.grant(offered);
  simulateDisk(GIB);
  const steps = [
    () => uploadBytes(node.client, 10),
    () => node.upload(),
    () => node.grant(other),
    () => node.withdraw(other),
    () => node.client.putTerms('Only for research.'),
    () => node.client.putPreview(node.offerId(offered), node.asked.requestId, randomBytes(100)),
  ];
  for (const step of steps) expect(await codeOf(step())).toBe('PROXY_STORAGE_FULL');
});

test("what a pseudonym stores in the node's database counts towards its share of the disk", async () => {
  const node = await marketNode();
  simulateDisk(GIB + 60_000);
  const storeTerms = async () => {
    for (const letter of 'abcdefgh') await node.client.putTerms(letter.repeat(1500));
  };
  expect(await codeOf(storeTerms())).toBe('PROXY_QUOTA_EXCEEDED');
  await (await node.clientOf()).putTerms('Only for research.');
});

test('files and headers without a record expire after seven days, and the others stay', async () => {
  const node = await marketNode();
  const [recorded, late, never] = [await node.upload(), await node.upload(), await node.upload()];
  for (const { record } of [late, never]) world.chain.records.delete(record.datasetId);
  await uploadBytes(node.client, 10);
  await node.restartAfter(6);
  const recent = await node.upload();
  world.chain.records.delete(recent.record.datasetId);
  world.chain.records.set(late.record.datasetId, late.record);
  await node.restartAfter(2);
  await expect.poll(node.storage).toMatchObject({ ciphertexts: 3, headers: 3 });
  for (const { file } of [recorded, late, recent]) expect(await (await node.clientOf()).hasCiphertext(file.sha256)).toBe(true);
});

test("frees a revoked pseudonym's storage, but keeps sold data for its buyer, and all data of other pseudonyms", async () => {
  const node = await marketNode();
  const { trade, asked, owner } = node;
  const [sold, open, unrecorded] = [await node.upload(), await node.upload(), await node.upload()];
  const [live, notOrdered] = [await node.upload(newOwner()), await node.upload(newOwner())];
  for (const dataset of [sold, open]) await node.grant(dataset);
  await node.client.putPreview(node.offerId(open), asked.requestId, randomBytes(100));
  world.chain.records.delete(unrecorded.record.datasetId);
  setOffer(trade, sold, asked, 'paid', trade.now);
  setOffer(trade, open, asked, 'open', trade.now + 300n * DAY);
  for (const keys of [owner, notOrdered.owner]) world.enrolOnChain(keys, entityRoles.owner, { revoked: true });
  const home = join(world.folder, 'proxy');
  orderFreeing(home, [sold.record.owner, live.record.owner]);
  await node.restartAfter(0);
  await expect.poll(node.storage).toMatchObject({ ciphertexts: 3, headers: 3 });
  const buyer = await node.clientOf(asked.buyer);
  await buyer.saleFragment(node.offerId(sold));
  expect(await buyer.hasCiphertext(sold.file.sha256)).toBe(true);

  await node.restartAfter(31);
  await expect.poll(() => readFootprints(home).map((row) => row.owner)).toEqual([live.record.owner, notOrdered.record.owner].sort());
});

test('an upgrade gives old files seven days too, because the chain node may lack their records at that moment', async () => {
  const node = await marketNode();
  const { record, file } = await node.upload();
  world.chain.records.delete(record.datasetId);
  const cleanup = vi.spyOn(ProxyCleanup.prototype, 'deleteEnded');
  await node.restartAfter(0, `UPDATE ciphertext SET stored_ms = 1; ${toStorageFormat10}`);
  await expect.poll(() => cleanup).toHaveResolved();
  expect(await (await node.clientOf()).hasCiphertext(file.sha256)).toBe(true);
});

test('an upgrade from format 10 keeps recorded data, and charges key shares to their owners', async () => {
  const node = await marketNode();
  const [sold] = [await node.upload(), await node.upload()];
  await node.grant(sold);
  setOffer(node.trade, sold, node.asked, 'paid', node.trade.now);
  const usage = () => readFootprints(join(world.folder, 'proxy'));
  const before = usage();
  await uploadBytes(node.client, 10);
  await node.restartAfter(8, toStorageFormat10);
  await expect.poll(usage).toEqual(before);
});
