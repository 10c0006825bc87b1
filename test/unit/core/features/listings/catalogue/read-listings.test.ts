/** Tests how real storage nodes keep listings, and how a member reads them from nodes that are behind. */
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Hex, toBigEndian, toHex } from '../../../../../../core/base/bytes.ts';
import { newestCopies, newestListings } from '../../../../../../core/features/listings/catalogue/read-listings.ts';
import {
  getListing,
  getListingPreview,
  getListingVersions,
  putListing,
  putListingPreview,
} from '../../../../../../core/features/listings/node-requests.ts';
import {
  type Listing,
  onlyAddsChart,
  openListing,
  PAGE_LISTINGS,
  secretOf,
  signListing,
} from '../../../../../../core/features/listings/rules/listing.ts';
import { entityRoles } from '../../../../../../core/platform/rules/chain/chain-reader.ts';
import type { CatalogueProxy } from '../../../../../../core/platform/rules/market/ports.ts';
import { listingIdOf } from '../../../../../../core/platform/rules/seals/derived.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import type { ProxyConfig } from '../../../../../../core/program/storage-node/start.ts';
import { codeOf, createWorld, freshPseudonym, MemoryDocuments, network, type World } from '../../../../../kit/services/services-scene.ts';

const owner = freshPseudonym();
const other = freshPseudonym();
const id = (number: number): Hex => toHex(toBigEndian(BigInt(number), 32));
const listingId = listingIdOf(owner.account.address, id(1));
const first: Listing = {
  listingId,
  version: 1,
  sinceSeconds: 0,
  ended: false,
  title: 'Pump',
  description: '',
  keywords: [],
  terms: null,
  columns: [{ kind: 'time', title: 'time', unit: '' }],
  moreColumns: 0,
  rows: 9,
  period: null,
  datasetId: id(9),
  feed: null,
  price: '50',
  admits: 'all',
  everyReading: true,
  preview: null,
  conditions: { version: 2, slots: [{ asks: 'time', kind: 'time', claims: [] }], keywords: [] },
};
const signed = (change: Partial<Listing> = {}, salt = 1) =>
  signListing(systemRandom, owner.account, network, id(salt), {
    ...first,
    listingId: listingIdOf(owner.account.address, id(salt)),
    ...change,
  });
const sourcesOf = (...proxies: CatalogueProxy[]) => ({ proxies, quorum: 1, deployment: network, documents: new MemoryDocuments() });

let world: World;
beforeEach(async () => {
  world = await createWorld();
  for (const keys of [owner, other]) world.enrolOnChain(keys, entityRoles.owner);
});
afterEach(() => world.end());

async function start(name = 'proxy', limits: ProxyConfig['limits'] = {}) {
  const { url } = await world.startProxy({ home: join(world.folder, name), limits });
  return { own: await world.proxyClient(url, owner), others: await world.proxyClient(url, other) };
}

test('a storage node never changes a stored version, and accepts no version after the listing has ended', async () => {
  const { own, others } = await start();
  for (const change of [{}, {}, { version: 2, price: '60' }]) await putListing(own, await signed(change));
  expect(await codeOf(putListing(own, await signed({ price: '1' })))).toBe('PROXY_ENTRY_OUTDATED');
  await putListingPreview(own, listingId, id(3), new Uint8Array([1]));
  expect(await codeOf(putListingPreview(others, listingId, id(3), new Uint8Array([2])))).toBe('PROXY_NOT_THE_OWNER');
  expect([...(await getListingPreview(others, listingId))]).toEqual([1]);
  await putListing(own, await signed({ version: 3, ended: true }));
  expect(await codeOf(putListing(own, await signed({ version: 4 })))).toBe('PROXY_ENTRY_OUTDATED');
  expect(await codeOf(getListingPreview(others, listingId))).toBe('PROXY_LISTING_UNKNOWN');
  expect(await getListing(others, listingId, 1)).toEqual(await signed());
  expect([(await getListing(others, listingId))?.version, await getListing(others, id(5))]).toEqual([3, null]);
});

test('a storage node returns the newest version numbers of 500 listings in one request', async () => {
  const { own, others } = await start();
  for (const version of [1, 2]) await putListing(own, await signed({ version }));
  const unknown = Array.from({ length: 499 }, (_, index) => id(index));
  expect(await getListingVersions(others, [listingId, ...unknown])).toEqual([2, ...unknown.map(() => 0)]);
});

test('a storage node accepts a listing only from the owner of the listing id', async () => {
  const { own, others } = await start();
  const tries = [
    putListing(others, await signed()),
    putListing(others, await signListing(systemRandom, other.account, network, id(1), first)),
    putListing(own, { ...(await signed()), version: 2 }),
    putListing(own, await signListing(systemRandom, owner.account, { ...network, chainId: network.chainId + 1n }, id(1), first)),
  ];
  expect(await Promise.all(tries.map(codeOf))).toEqual(tries.map(() => 'PROXY_NOT_THE_OWNER'));
});

test('a storage node reports and enforces its limits on listings and versions, but always lets a listing end', async () => {
  const { own } = await start('proxy', { ownerEntriesMax: 1 });
  expect(await own.limits()).toMatchObject({ freeListings: 1, freeListingVersions: 4 });
  for (const version of [1, 2, 3, 4]) {
    await putListing(own, await signed({ version }));
    expect(await own.limits()).toMatchObject({ freeListings: 0, freeListingVersions: 4 - version });
  }
  for (const more of [await signed({}, 2), await signed({ version: 5 })])
    expect(await codeOf(putListing(own, more))).toBe('PROXY_QUOTA_EXCEEDED');
  await putListing(own, await signed({ version: 5, ended: true }));
});

test('an ended listing gives its room back, and leaves the catalogue when a running one needs its place', async () => {
  const { own, others } = await start('proxy', { ownerEntriesMax: 1, totalEntriesMax: 2 });
  const otherId = listingIdOf(other.account.address, id(1));
  await putListing(others, await signListing(systemRandom, other.account, network, id(1), { ...first, listingId: otherId }));
  const shown = async () => (await newestListings(sourcesOf(own), 'all')).map(({ ended }) => ended).sort();
  await putListing(own, await signed());
  await putListing(own, await signed({ version: 2, ended: true }));
  expect(await own.limits()).toMatchObject({ freeListings: 1, freeListingVersions: 4 });
  expect(await shown()).toEqual([false, true]);

  await putListing(own, await signed({}, 2));
  expect(await shown()).toEqual([false, false]);
  expect(await newestCopies(sourcesOf(own), listingId)).toMatchObject([{ ended: true }]);
  // A restore must still be able to read all listings of the owner.
  await putListing(own, await signed({ version: 2, ended: true }, 2));
  expect(await codeOf(putListing(own, await signed({}, 3)))).toBe('PROXY_QUOTA_EXCEEDED');
});

test('an unlisted listing is in no catalogue, and opens only with its secret', async () => {
  const { own, others } = await start();
  const sealed = await signed({ admits: 'link' });
  await putListing(own, sealed);
  expect([await newestListings(sourcesOf(others), 'all'), await newestListings(sourcesOf(others), 'own')]).toEqual([[], []]);
  expect(await newestListings(sourcesOf(own), 'own')).toEqual([sealed]);
  expect([await openListing(sealed, null), await openListing(sealed, id(2))]).toEqual([null, null]);
  expect(await openListing(sealed, secretOf(owner.account, listingId))).toEqual({ ...first, admits: 'link' });
});

test('a reader gets all pages, and the newest version although a node is behind', async () => {
  const behind = await start('behind');
  const ahead = await start('ahead');
  await putListing(behind.own, await signed());
  for (let salt = 1; salt <= PAGE_LISTINGS + 1; salt++) await putListing(ahead.own, await signed({ version: 2 }, salt));
  const sources = sourcesOf(behind.others, ahead.others);
  expect((await newestListings(sources, 'all')).map(({ version }) => version)).toEqual(Array(PAGE_LISTINGS + 1).fill(2));
  expect(await newestCopies(sources, listingId)).toEqual([await signed({ version: 2 })]);
});

test("a version counts as a feed's added chart only if nothing else has changed", () => {
  const feed = { cadence: { periodSeconds: 3600, zone: null, every: null }, firstPeriod: 0, columns: id(2) };
  const before = { ...first, feed };
  const next: Listing = { ...before, version: 2, sinceSeconds: 9, rows: 60, preview: { version: 1, level: 'chart', hash: id(3) } };
  expect(onlyAddsChart(before, next)).toBe(true);
  const changes = [{ price: '51' }, { terms: id(4) }, { everyReading: false }, { ended: true }, { version: 3 }, { preview: null }];
  expect(changes.filter((change) => onlyAddsChart(before, { ...next, ...change }))).toEqual([]);
  expect(onlyAddsChart(first, { ...next, feed: null })).toBe(false);
});
