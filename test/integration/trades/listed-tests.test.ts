/** Sells a dataset and a feed whose listings promise quality tests, with real services. The tests build on each other. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { newestListing, type StoredListing } from '../../../core/features/listings/listing-records.ts';
import { type OrderRecord, orderDocument } from '../../../core/features/listings/orders/record.ts';
import { draftSuccessor } from '../../../core/features/listings/orders/successor.ts';
import { withColumnTests } from '../../../core/features/listings/rules/listed-tests.ts';
import { runningListing } from '../../../core/features/listings/selling/dataset-draft.ts';
import { saltOf, storeDraft } from '../../../core/features/listings/selling/own-listings.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { type Requirement, testsAsked } from '../../../core/proofs/conditions/requirement.ts';
import { HEALTHY, type QualityTest } from '../../../core/proofs/quality/tests.ts';
import { requirePublishedRequest } from '../../../core/trade/market/requests/published-requests.ts';
import { requestDocument } from '../../../core/trade/rules/request-workflow.ts';
import { HOUR_MS } from '../../kit/feeds/feed-scene.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const host = { notify: () => undefined, log: () => undefined, translate: english };
const SENSORS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'];
/** The position of the frozen column, which follows the time and the healthy sensors. */
const FROZEN = 10;

let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let datasetId: Hex;
let suggested: Requirement;

beforeAll(async () => {
  net = await startTradeNetwork(undefined, undefined, { withQualityKey: true });
  owner = await openProgram(net.owner, host);
  buyer = await openProgram(net.buyer, host);
  const rows = Array.from({ length: 400 }, (_, row) => {
    const reading = (sensor: number) => 60 + 9 * Math.sin(row / 20 + sensor) + Math.sin(row * row + sensor);
    const frozen = row > 100 && row < 200 ? 64 : reading(9);
    const readings = [...SENSORS.map((_, sensor) => reading(sensor)), frozen, 3 * row + Math.sin(row * row)];
    return [new Date(Date.UTC(2026, 0, 1, 0, row)).toISOString(), ...readings.map((value) => value.toFixed(2))];
  });
  const path = join(net.folder, 'plant.csv');
  writeFileSync(path, [['time', ...[...SENSORS, 'frozen'].map((name) => `${name} (°C)`), 'meter (kWh)'], ...rows].join('\n'));
  datasetId = (await owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 })).datasetId as Hex;
  await owner.begin();
}, 600_000);
afterAll(async () => {
  await owner.close();
  await buyer.close();
  await net.end();
});

const list = (conditions: Requirement, checkOnDelivery = true) =>
  owner.call(
    'listing.add',
    { datasetId, conditions, checkOnDelivery, keywords: [], price: String(10n ** 18n), admits: 'all' },
    commandOptions,
  );
const withTest = (title: string, added: QualityTest) => withColumnTests(suggested, [{ title, unit: 'Cel' }], () => [added]);
const order = (program: MemberProgram, listing: string) =>
  program.call('order.place', { listing, price: String(10n ** 18n), pseudonymIndex: 0, waitSeconds: 180 }, commandOptions);

test('suggests the measurements that are healthy, and lists no test that fails or is weakened', async () => {
  const { columns, conditions } = await owner.call('listing.suggestTests', { datasetId });
  suggested = conditions;
  const objections = columns.map(({ objection }) => objection && english(objection));
  expect(objections).toEqual([...SENSORS.map(() => null), expect.stringContaining('frozen'), expect.stringContaining('a counter')]);

  await expect(list(withTest('frozen', { test: 'healthy' }))).rejects.toThrow('"frozen" fails this quality test');
  await expect(list(withTest('frozen', { test: 'healthy', without: ['frozen'] }))).rejects.toMatchObject({ code: 'LISTING_INVALID' });
  await list((await owner.call('listing.suggest', { datasetId })).conditions);
  expect((await buyer.call('listing.search', { alive: true }, commandOptions)).items).toEqual([]);
});

test('a buyer finds the listing by its tests, and pays for their promise and their proof', async () => {
  const { listingId } = (await list(withTest('a', { test: 'flat', readings: 10 }), false)).priced;
  const { items } = await buyer.call('listing.search', { alive: true }, commandOptions);
  expect(items).toMatchObject([{ priced: { listingId, alive: { tested: 9, columns: 11 } } }]);

  const { state, offerId } = await order(buyer, listingId);
  expect(state).toBe('paid');
  expect(await buyer.call('market.stated', { offerId: offerId as string })).toMatchObject({ tests: 'partly-proved' });
}, 600_000);

test('an order that version 0.6.0 has stored without its tests gets them when it moves to another market', async () => {
  const [paid] = (await buyer.call('order.list', {})).items;
  const record = (await net.buyer.documents.load(orderDocument(paid?.requestId ?? ''))) as OrderRecord;
  const { tests: _, moreSlots: __, ...listing } = record.listing;
  const moved = await draftSuccessor(net.buyer, { ...record, listing }, 'successor');
  expect(moved?.listing).toEqual(record.listing);
  const draft = await net.buyer.documents.load(requestDocument(moved?.successors?.[0] ?? ''));
  expect(draft?.words).toContain('healthy');
});

test('a listing of the first edition keeps it in a change, and its order is answered', async () => {
  const stored = (await runningListing(net.owner, datasetId)) as StoredListing;
  const { tests = [], ...listing } = newestListing(stored);
  const ofHealth = tests.filter(({ test }) => test.test === 'healthy');
  expect(ofHealth.map(({ test }) => test)).toEqual(SENSORS.map(() => HEALTHY));
  const first = { test: 'healthy' } as const;
  const earlier = ofHealth.slice(0, -1).map(({ slot }) => ({ slot, test: first }));
  await storeDraft(net.owner, { ...listing, tests: earlier, salt: saltOf(stored), pseudonymIndex: 0, preview: null });

  // Only the last sensor's test is new.
  const { listingId } = (await list(suggested)).priced;
  const dora = await openProgram(await net.person('dora', entityRoles.consumer), host);
  onTestFinished(() => dora.close());
  const { state, requestId } = await order(dora, listingId);
  expect(state).toBe('paid');
  const { requirement } = await requirePublishedRequest(net.owner, requestId as Hex);
  expect(testsAsked(requirement).map(({ test }) => test)).toEqual([...earlier.map(() => first), HEALTHY]);
}, 600_000);

test('an owner who sells a frozen sensor as a healthy one must refund the price', async () => {
  // This owner tests another column in place of the frozen one.
  const tables = await net.owner.tables;
  const swap = (positions: readonly (number | null)[]) => positions.map((position) => (position === FROZEN ? 1 : position));
  const evaluateTests = tables.evaluateTests.bind(tables);
  const tryTests = tables.tryTests.bind(tables);
  vi.spyOn(tables, 'evaluateTests').mockImplementation((id, asked, chosen, ...rest) => evaluateTests(id, asked, swap(chosen), ...rest));
  vi.spyOn(tables, 'tryTests').mockImplementation((id, asked, chosen, ...rest) => tryTests(id, asked, swap(chosen), ...rest));
  const { listingId } = (await list(withTest('frozen', { test: 'healthy' }))).priced;

  const home = await net.person('carl', entityRoles.consumer);
  const carl = await openProgram(home, host);
  try {
    const sold = BigInt((await order(carl, listingId)).offerId as string);
    // Carl's program complains by itself, and the judge decides at once.
    await expect.poll(() => home.trade.offer(sold), { timeout: 120_000 }).toMatchObject({ state: 'at-fault' });
    expect(await advanceBuying(home, sold, { buy: true, confirm: true })).toMatchObject({ outcome: 'at-fault' });
    await expect.poll(async () => (await carl.call('order.list', {})).items).toMatchObject([{ state: 'refunded' }]);
  } finally {
    await carl.close();
  }
}, 600_000);

test('a feed proves its test for each period, and withholds the frozen one', async () => {
  const [port = 0] = await freePorts(1);
  const { token } = await owner.call('source.add', { name: 'press', url: `influx://127.0.0.1:${port}` });
  const fromMs = (Math.floor(Date.now() / HOUR_MS) - 3) * HOUR_MS;
  const lines = Array.from({ length: 120 }, (_, minute) => `press oil=${minute < 60 ? 70 : minute % 7} ${fromMs / 1000 + 60 * minute}`);
  await sendLines({ port, token: token as string }, lines.join('\n'));
  const periods = {
    source: 'press',
    columns: [{ series: 'press.oil', title: 'press.oil' }],
    periodSeconds: 3600,
    fromMs,
    graceSeconds: 1,
    waitSeconds: 0,
  };
  const tests = [{ column: 0, test: { test: 'flat', readings: 30 } as const }];
  const sale = { name: 'Press', price: '100', between: [], tests, checkOnDelivery: false, admits: 'all' as const, pseudonymIndex: 0 };
  expect(await owner.call('feed.plan', { ...periods, ...sale })).toMatchObject({ proofs: 3 });
  const { link } = await owner.call('feed.add', { ...periods, ...sale });

  const limits = { budget: '1000', fromMs, untilMs: fromMs + 9 * HOUR_MS };
  const { subscriptionId } = await buyer.call('subscription.add', { listing: link, pseudonymIndex: 0, ...limits }, commandOptions);
  await buyer.begin();
  const subscription = () => buyer.call('subscription.get', { subscriptionId });
  await expect.poll(subscription, { timeout: 300_000, interval: 500 }).toMatchObject({ paid: 1 });
  const [frozen, paid] = (await subscription()).recent;
  expect(english(frozen?.reason ?? '')).toContain('was flat');
  expect(await buyer.call('market.stated', { offerId: paid?.offerId as string })).toMatchObject({ tests: 'proved' });
}, 600_000);
