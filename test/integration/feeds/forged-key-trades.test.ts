/** A stranger, the operator and the customer itself make bad key trades and sales. The tests build on each other. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { assert } from '../../../core/base/assert.ts';
import type { MadeTable } from '../../../core/dataset/readings/table-of-readings.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { addFeedDataset } from '../../../core/features/feeds/selling/closed-periods.ts';
import { storedListings } from '../../../core/features/listings/listing-records.ts';
import { deliveryOf } from '../../../core/features/listings/rules/delivery.ts';
import { orderIn } from '../../../core/features/listings/rules/order.ts';
import { buildKeyTable } from '../../../core/features/listings/rules/seals/key-trade.ts';
import { saltOf } from '../../../core/features/listings/selling/own-listings.ts';
import { periodRange } from '../../../core/features/periods/rules/periods.ts';
import type { IndexedOffer, IndexedRequest } from '../../../core/platform/rules/chain/chain-index.ts';
import { saleStates } from '../../../core/platform/rules/market/market.ts';
import { listingIdOf } from '../../../core/platform/rules/seals/derived.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { advanceTable, newDataset } from '../../../core/trade/datasets/tables.ts';
import { type ChannelFleet, presses, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { forgeEvents, readChain } from '../../kit/feeds/forging-operator.ts';
import { lock, type Person } from '../../kit/feeds/share-scene.ts';

const patiently = { timeout: 90_000, interval: 1000 };
let fleet: ChannelFleet;
let eve: Person;

const newestRequest = () => readChain(eve, (tables) => tables.requests({}).items[0] as IndexedRequest);
const offerOf = (offerId: bigint) => readChain(eve, (tables) => tables.offer(offerId) as IndexedOffer);
const warnings = async () => (await fleet.maker.cli('subscription', 'list'))[0].warnings;

async function expectDelivery(hour: number): Promise<void> {
  await fleet.send(hour, 20);
  await expect.poll(async () => (await fleet.rows()).map(([each]) => each), patiently).toContain(hour);
  await expect.poll(fleet.machine, patiently).toMatchObject({ unconfirmed: 0 });
}

/** Makes the maker publish a new request for a key. */
async function renewRequest(): Promise<void> {
  for (const option of ['--record-periods', '--no-record-periods']) {
    const { requestId } = await newestRequest();
    await fleet.maker.cli('fleet', 'change', 'presses', option);
    await vi.waitUntil(async () => (await newestRequest()).requestId !== requestId, patiently);
  }
}

/** Answers the newest request with a key of zeros, which is correctly encrypted for the maker. The seller's program must be stopped. */
async function offerKey(seller: Person, edit = (table: MadeTable) => table): Promise<IndexedOffer> {
  const { requestId, words, requirementHash, everyReading, atSeconds } = await newestRequest();
  const order = orderIn(words);
  assert(order?.share?.seal !== undefined, 'the request is for a sealed share');
  const partnerKey = order.share.seal.key;
  const request = { listingId: order.listing, shareId: order.share.id, requestId, partnerKey };

  const openHome = await unlockMemberHome({ home: seller.home, lock });
  try {
    const [stored] = await storedListings(openHome);
    const work = newDataset(openHome, 0, 'key');
    const listingSalt = stored === undefined ? work.salt : saltOf(stored);
    const table = edit(await buildKeyTable(openHome.random, request, atSeconds, new Uint8Array(32)));
    await advanceTable(openHome, await addFeedDataset(openHome, { ...work, sealed: { listingSalt, period: null } }, table));

    const seal = { partnerKey, requirementHash: String(requirementHash), everyReading };
    const listed = { listingId: listingIdOf(work.owner, listingSalt), terms: null, isKeyTrade: true, skipsOverlaps: true, seal } as const;
    const { offerId } = await draftSale(openHome, requestId, work.datasetId, { listed, columns: [0], acceptUnits: true });
    await advanceSale(openHome, offerId);
    return await openHome.index.read((tables) => tables.offer(BigInt(offerId)) as IndexedOffer);
  } finally {
    await openHome.close();
  }
}

function forgePaid({ offerId, requestId, owner, buyer, datasetId, grantHash, answer, words, dueAt }: IndexedOffer): Promise<void> {
  return forgeEvents(
    fleet.scene,
    ['Offered', offerId, requestId, owner, datasetId, grantHash, answer, Array(8).fill(0), words],
    ['Bought', offerId, buyer, dueAt],
    ['Ended', offerId, saleStates.indexOf('paid')],
  );
}

beforeAll(async () => {
  fleet = await startChannelFleet();
  eve = await fleet.scene.member('eve');
  await fleet.supply();
  await vi.waitUntil(async () => (await fleet.rows()).length > 0, { ...patiently, timeout: 200_000 });
});
afterAll(() => fleet.scene.end());

test('the true key stays in use if the chain shows a second paid key for its request', async () => {
  const genuine = await readChain(eve, (tables) => tables.offers({}).items[0] as IndexedOffer);
  await Promise.all([fleet.customer.stop(), fleet.maker.stop()]);
  await forgePaid({ ...genuine, offerId: genuine.offerId + 1n });
  await Promise.all([fleet.customer.start(), fleet.maker.start()]);
  await expectDelivery(1);
});

test('an hour arrives although the chain shows a sale of it, which the customer has never offered', async () => {
  const key = await readChain(eve, (tables) => tables.offers({}).items.at(-1) as IndexedOffer);
  const period = fleet.firstHour + 2;
  const order = orderIn((await newestRequest()).words);
  assert(order !== null, 'the request names its listing');
  const delivery = deliveryOf(order.listing, period, periodRange(presses.cadence, period), []);
  await forgePaid({ ...key, offerId: key.offerId + 2n, words: JSON.stringify({ ...JSON.parse(key.words), delivery }) });
  await expect.poll(warnings, patiently).toEqual([expect.stringContaining('Your table lacks 1 of the delivered periods')]);
  await fleet.customer.stop();
  await fleet.customer.start();

  await expectDelivery(2);
  await expect.poll(warnings, patiently).toEqual([]);
  const sent = await fleet.customer.cli('fleet', 'supplied', 'sent', 'presses');
  expect(sent).toMatchObject(Array(3).fill({ state: 'delivered', isRecorded: false }));
});

test("the maker buys neither a stranger's key nor a large one, and uses none that the customer has not signed", async () => {
  await fleet.customer.stop();
  await renewRequest();
  const foreign = await offerKey(eve);
  const rows = 100;
  const texts = Array.from({ length: rows }, () => randomBytes(4000).toString('hex'));
  const times = BigInt64Array.from(texts, (_, row) => BigInt(3600 * fleet.firstHour + row));
  const large = await offerKey(fleet.customer, (table) => ({ ...table, rows, cells: [times, texts] }));
  // The maker tries the older offers first, so it has seen both once it has bought this one.
  const small = await offerKey(fleet.customer);
  await expect.poll(() => offerOf(small.offerId), patiently).toMatchObject({ state: 'paid' });
  expect([await offerOf(foreign.offerId), await offerOf(large.offerId)]).toMatchObject([{ state: 'open' }, { state: 'open' }]);

  expect(await warnings()).toEqual([]);
  await fleet.maker.stop();
  await forgePaid({ ...foreign, owner: small.owner });
  await fleet.maker.start();
  await expect.poll(warnings, patiently).toContainEqual(expect.stringContaining('has not arrived intact'));
});
