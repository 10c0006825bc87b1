/** One story of a network that is restored several times (docs/spec/recovery.md), with replays by buyers and owners. */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { lostPayments, saveLostPayment } from '../../../core/features/listings/purchases/lost-payments.ts';
import type { ShareChoice } from '../../../core/features/shares/operations/shares.ts';
import { indexFileName } from '../../../core/platform/chain/index/chain-index.ts';
import { tradeTools } from '../../../core/platform/member/home/trade-tools.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { deliveryIn } from '../../../core/platform/rules/market/delivery-claim.ts';
import { describedHash } from '../../../core/platform/rules/market/messages.ts';
import { receiverOf } from '../../../core/platform/rules/market/tools.ts';
import { changeProxies } from '../../../core/program/operator/changes/proxies.ts';
import { openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { publishDraft, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { datasetIdentity } from '../../../core/trade/rules/datasets/dataset-workflow.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { paySilentSale } from '../../kit/networks/judges.ts';
import {
  lock,
  type RestorableNetwork,
  type RunningMember,
  STARTING_WEI,
  startRestorableNetwork,
} from '../../kit/networks/restorable-network.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const PRICE = 10n ** 18n;
const firstMs = HOUR_MS * (Math.floor(Date.now() / HOUR_MS) - 12);
const startOf = (period: number) => firstMs + period * HOUR_MS;
const columns = [{ series: 'press.heat', title: 'heat', unit: 'Cel' }];
const terms = { price: String(PRICE), checkOnDelivery: true, admits: 'all' } as const;
const claims = [{ fact: 'values', atLeast: '1' }];
const anyTemperature = { version: 2 as const, keywords: [], slots: [{ asks: 'temperature', kind: 'number' as const, unit: '', claims }] };
const soon = <Value>(read: () => Promise<Value> | Value) => expect.poll(read, { timeout: 120_000, interval: 1000 });

let net: RestorableNetwork;
let owner: RunningMember;
let buyer: RunningMember;
let newcomer: RunningMember;
let source: InfluxSource;
let subscriptionId: string;
let table: string;

function send(...periods: number[]): Promise<void> {
  const times = periods.flatMap((period) => [0, 1, 2, 3].map((quarter) => startOf(period) / 1000 + 900 * quarter));
  return sendLines(source, times.map((seconds) => `press heat=${20 + (seconds % 7)}.5 ${seconds}\n`).join(''));
}

/** The periods of the offers in one state. A dataset counts as -1. */
async function periodsIn(wanted: string): Promise<number[]> {
  const offers = (await net.offers()).filter(({ state }) => state === wanted);
  return offers.map(({ words }) => ((deliveryIn(words)?.from ?? startOf(-1)) - firstMs) / HOUR_MS).sort();
}

const viewOf = (member: RunningMember) => member.call('reconciliation.get', {});
const unpaidStarts = async () => (await viewOf(buyer)).unpaid.map(({ startMs }) => startMs);
const rowsInTable = () => readFileSync(table, 'utf8').trim().split('\n').length - 1;
const newcomerTypes = (...words: string[]) => memberAt(newcomer.home, lock).cli(...words);

async function orderDataset(): Promise<string> {
  const { datasetId } = await owner.call('source.import', {
    name: 'press',
    fromMs: startOf(0),
    toMs: startOf(1),
    columns,
    pseudonymIndex: 0,
  });
  const { priced } = await owner.call('listing.add', { ...terms, datasetId, keywords: [] });
  const order = await buyer.call('order.place', { listing: priced.link, price: terms.price, pseudonymIndex: 0, waitSeconds: 120 });
  expect(order.state).toBe('paid');
  return order.offerId as string;
}

beforeAll(async () => {
  net = await startRestorableNetwork();
  table = join(net.folder, 'deliveries.csv');
  owner = await net.join('owner', entityRoles.owner);
  buyer = await net.join('buyer', entityRoles.consumer);
  await Promise.all([owner.start(), buyer.start()]);
  const { address, token } = await owner.call('source.add', { name: 'press', url: 'influx://127.0.0.1:0', keepDays: 15 });
  source = { port: Number(new URL(address).port), token: token as string };
  await send(0);
  const feed = {
    name: 'press',
    source: 'press',
    columns,
    between: [],
    periodSeconds: 3600,
    fromMs: firstMs,
    graceSeconds: 0,
    waitSeconds: 0,
  };
  const { link } = await owner.call('feed.add', { ...terms, ...feed, pseudonymIndex: 0 });
  const limits = { budget: String(8n * PRICE), fromMs: firstMs, untilMs: startOf(100) };
  ({ subscriptionId } = await buyer.call('subscription.add', { listing: link, ...limits, path: table, pseudonymIndex: 0 }));
});
afterEach(() => expect(net.faults.splice(0)).toEqual([]));
afterAll(() => net.end());

test('lost records, offers and purchases are repeated and paid once, and stops and deletions stay', async () => {
  await soon(() => periodsIn('paid')).toEqual([0]);
  const words = (await buyer.call('subscription.get', { subscriptionId })).conditions;
  const asking = { words, price: terms.price, days: 5, exclusiveDays: 0, checkOnDelivery: true, pseudonymIndex: 0 };
  const closed = await buyer.call('requirement.publish', asking);
  await buyer.stop();
  await send(1);
  await soon(() => periodsIn('open')).toEqual([1]);
  await net.backUp();

  await buyer.start();
  await send(2, 3);
  await soon(rowsInTable).toBe(16);
  const ordered = await orderDataset();
  const deleted = (await buyer.call('subscription.periods', { subscriptionId, atMs: startOf(3) })).items[0]?.offerId as string;
  await buyer.call('received.delete', { offerId: deleted });
  await buyer.call('requirement.close', { requestId: closed.requestId });
  const later = await buyer.call('requirement.publish', asking);
  const { number } = await owner.call('delegate.add', { name: 'gateway', workingBalance: terms.price });
  await owner.call('delegate.change', { number, workingBalance: terms.price });
  await owner.call('naming.request', { name: 'Press Works', pseudonyms: [0], delegates: [] });
  await (await openOwnAuthority(net.home, lock)).decideName({
    applicationId: owner.applicationId,
    name: 'Press Works',
    outcome: 'confirm',
    reason: '',
  });
  await soon(() => owner.call('naming.list', {})).toMatchObject([{ state: 'confirmed' }]);
  newcomer = await net.join('newcomer', entityRoles.consumer);
  await Promise.all([owner.stop(), buyer.stop()]);
  const lost = await net.restore();

  rmSync(join(buyer.home, indexFileName));
  await buyer.start();
  await soon(unpaidStarts).toEqual([null, startOf(2), startOf(3)]);
  await soon(() => viewOf(buyer)).toMatchObject({ state: 'done', lost: { purchase: 4, request: 1 } });
  expect(buyer.notices).toContain('The network was restored from a backup');
  expect(await buyer.call('market.origin', { offerId: ordered })).toMatchObject({ owner: owner.address, price: terms.price });
  expect((await buyer.call('received.list', { offerId: ordered })).items).toMatchObject([{ owner: owner.address }]);
  const replays = buyer.sentIn(lost);
  expect(replays.length).toBeGreaterThan(8);
  for (const { serialized } of replays) await expect(net.provider.send('eth_sendRawTransaction', [serialized])).rejects.toThrow(/nonce/);

  await owner.start();
  await soon(() => periodsIn('paid')).toEqual([-1, 0, 1, 2, 3]);
  await soon(unpaidStarts).toEqual([]);
  await soon(() => buyer.call('received.list', { offerId: deleted })).toMatchObject({ total: 0 });
  await soon(() => owner.call('delegate.list', {})).toMatchObject([{ expires: expect.any(Number), balance: terms.price }]);
  expect(await buyer.call('requirement.get', { requestId: closed.requestId })).toMatchObject({ state: 'closed', closable: false });
  expect(await buyer.call('requirement.get', { requestId: later.requestId })).toMatchObject({ state: 'open', closable: true });
  expect((await buyer.call('listing.search', {})).total).toBe(2);
  expect(await net.provider.getBalance(buyer.address)).toBe(STARTING_WEI - 5n * PRICE);
  expect(rowsInTable()).toBe(16);
});

test('a member who joined after the backup is enrolled again after a new approval', async () => {
  expect(await newcomerTypes('status')).toMatchObject({ reconciliation: 'repeating' });
  expect(await newcomerTypes('network', 'reconcile')).toMatchObject({ problem: expect.stringContaining('has lost your membership') });
  await net.admit(newcomer.address);
  expect(await newcomerTypes('network', 'reconcile')).toMatchObject({ state: 'done', problem: null });
  expect(await newcomerTypes('identity', 'renew')).toMatchObject({ pseudonyms: [{ address: newcomer.address, revoked: false }] });
  await newcomer.start();
  await soon(() => newcomer.call('person.confirmed', { refresh: true })).toMatchObject([{ name: 'Press Works' }]);
  await newcomer.stop();
});

test("running programs return from a market that the restore has lost only with the user's consent", async () => {
  await net.backUp();
  await changeProxies(net.home, lock, { join: [], retire: [], threshold: 1 });
  for (const member of [owner, buyer]) await soon(() => member.call('network.status', {})).toMatchObject({ threshold: 1 });
  expect(await newcomerTypes('status')).toMatchObject({ threshold: 1 });
  await orderDataset();
  await send(4);
  await soon(rowsInTable).toBe(20);
  const oldFile = ['network', 'reconcile', '--file', join(net.folder, 'backup/network.json')];
  await expect(buyer.call('reconciliation.useFile', { path: oldFile[3] as string })).rejects.toThrow('a market on which you have bought');
  await net.restore();

  for (const member of [owner, buyer]) {
    await soon(() => viewOf(member)).toMatchObject({ state: 'needs-consent', olderFile: { lostMarkets: 1 } });
    await expect(member.call('reconciliation.accept', { code: '0000' })).rejects.toThrow('code that you entered does not match');
    expect((await networkIn(member.home)).network.markets).toHaveLength(2);
    await member.call('reconciliation.accept', { code: (await viewOf(member)).olderFile?.code as string });
  }
  await soon(() => periodsIn('paid')).toEqual([-1, -1, 0, 1, 2, 3, 4]);
  await soon(() => viewOf(buyer)).toMatchObject({ state: 'done', unpaid: [] });
  expect(rowsInTable()).toBe(20);
  expect((await vouchsafe(['network', 'reconcile', '--home', newcomer.home], lock)).output).toMatch(/network reconcile --accept \w{4}-/);
  expect(await newcomerTypes(...oldFile)).toMatchObject({ state: 'done' });
});

test('homes that are restored with the network sell a period under a new key, and pay it once', async () => {
  const members = [owner, buyer];
  const paid = [-1, -1, 0, 1, 2, 3, 4, 5];
  const sellPeriod = async () => {
    for (const member of members) await member.start();
    await soon(() => send(5)).toBeUndefined();
    await soon(() => periodsIn('paid')).toEqual(paid);
    await soon(rowsInTable).toBe(24);
    return (await net.offers())[0]?.datasetId;
  };
  for (const member of members) await member.stop().then(member.backUp);
  await net.backUp();
  const lostId = await sellPeriod();
  for (const member of members) await member.stop().then(member.restore);
  await net.restore();
  // A dataset's key follows from its id.
  expect(await sellPeriod()).not.toBe(lostId);
  expect(await net.provider.getBalance(buyer.address)).toBe(STARTING_WEI - BigInt(paid.length) * PRICE);
});

test('transactions replayed before the members return pay nothing twice, and a stopped subscription buys nothing', async () => {
  await net.backUp();
  await send(6, 7);
  await soon(rowsInTable).toBe(32);
  await buyer.call('subscription.stop', { subscriptionId });
  await Promise.all([owner.stop(), buyer.stop()]);
  const lost = await net.restore();
  await net.replay([...owner.sentIn(lost), ...buyer.sentIn(lost).slice(0, 1)]);
  const [sold] = await periodsIn('sold');
  const [open = 0] = await periodsIn('open');
  expect([sold, open].sort()).toEqual([6, 7]);

  await owner.start();
  await soon(() => owner.call('reconciliation.get', {})).toMatchObject({ state: 'done', lost: { dataset: 0 }, obstacle: null });
  await buyer.start();
  await soon(() => periodsIn('paid')).toEqual([-1, -1, 0, 1, 2, 3, 4, 5, sold]);
  await soon(() => periodsIn('open')).toEqual([]);
  expect(await unpaidStarts()).toEqual([startOf(open)]);
  expect(await buyer.call('subscription.get', { subscriptionId })).toMatchObject({ state: 'stopped', paid: 7 });
  expect(await net.provider.getBalance(buyer.address)).toBe(STARTING_WEI - 9n * PRICE);
  expect(rowsInTable()).toBe(32);
  await buyer.stop();
  expect((await vouchsafe(['network', 'reconcile', '--home', buyer.home], lock)).output).toContain('Received but unpaid: 1');
});

test('a period that the retention has deleted is deleted again', async () => {
  const deletions = () => net.events.filter((event) => event === 'dataset-deleted').length;
  await net.backUp();
  await owner.call('feed.change', { name: 'press', keepDays: 1 });
  net.skip(48 * HOUR_MS);
  await net.admit(owner.address);
  // The storage nodes keep the paid periods for their buyer.
  await soon(deletions).toBe(3);
  await soon(async () => (await owner.call('outbox.list', {})).length).toBe(0);
  await net.restore();
  await soon(deletions).toBe(3);
  await owner.stop();
});

test('a buyer refuses other data under the id of an offer that it has received', async () => {
  await buyer.start();
  const { requestId } = await buyer.call('requirement.publish', {
    words: anyTemperature,
    price: terms.price,
    days: 5,
    exclusiveDays: 0,
    checkOnDelivery: true,
    pseudonymIndex: 0,
  });
  const cheat = await net.join('cheat', entityRoles.owner);
  const offer = async (first: number) => {
    const home = await cheat.open();
    const withFixedSalt = new Proxy(home, {
      get: (target, name) =>
        name === 'random' ? { bytes: (length: number) => new Uint8Array(length).fill(7) } : Reflect.get(target, name),
    });
    const { datasetId } = await importTable(withFixedSalt, writeReadings(join(net.folder, 'cheat.csv'), 10, first), {
      pseudonymIndex: 0,
      units: new Map(),
    });
    await advanceTable(home, datasetId);
    const { offerId } = await draftSale(home, requestId as Hex, datasetId);
    await advanceSale(home, offerId).finally(() => home.close());
    return offerId;
  };
  cheat.backUp();
  await net.backUp();
  const offerId = await offer(20);
  await buyer.call('purchase.accept', { offerId });
  await net.restore();
  await soon(async () => (await viewOf(buyer)).unpaid.map((unpaid) => unpaid.offerId)).toContain(offerId);
  cheat.restore();
  expect(await offer(50)).toBe(offerId);
  await expect(buyer.call('purchase.accept', { offerId })).rejects.toMatchObject({ code: 'OFFER_OTHER_DATA' });
  await buyer.stop();
});

test('a buyer who replays lost offers gets no key below their price, and no refund for a key', async () => {
  const seller = await net.join('seller', entityRoles.owner);
  const thief = await net.join('thief', entityRoles.consumer);
  thief.backUp();
  await net.backUp();
  const selling = await seller.open();
  const asking = await thief.open();
  const asked = { price: terms.price, deadline: Math.floor(Date.now() / 1000) + 86_400, exclusiveUntil: 0, everyReading: false };
  const getOffer = async (first: number) => {
    const draft = await saveRequestDraft(asking, anyTemperature, asked, 0);
    await publishDraft(asking, draft, {});
    const file = writeReadings(join(net.folder, 'seller.csv'), 10, first);
    const { datasetId } = await importTable(selling, file, { pseudonymIndex: 0, units: new Map() });
    await advanceTable(selling, datasetId);
    const { offerId } = await draftSale(selling, draft.requestId, datasetId);
    await advanceSale(selling, offerId);
    return { draft, offerId: BigInt(offerId), identity: datasetIdentity(selling.network, { owner: seller.address, datasetId }) };
  };
  const cheap = await getOffer(20);
  const full = await getOffer(50);
  await Promise.all([selling.close(), asking.close()]);
  const lost = await net.restore();

  thief.restore();
  const home = await thief.open();
  onTestFinished(() => home.close());
  const keys = home.keysOf(0);
  const buy = async (offerId: bigint, value: bigint) => {
    const { answer, words } = await home.trade.publishedOffer(offerId);
    const call = { contract: 'tradeMarket', method: 'buy', arguments: [offerId, describedHash(answer, words)], value } as const;
    await home.outbox.performAgain('buy', keys.account, call);
  };
  await publishDraft(home, { ...cheap.draft, terms: { ...asked, price: '10' } }, {});
  await publishDraft(home, full.draft, {});
  await net.replay(seller.sentIn(lost));
  await buy(cheap.offerId, 10n);
  await buy(full.offerId, PRICE);
  const refusal = { code: 'OFFER_OTHER_PRICE' };
  await expect(home.pkg.datasetKey(keys, cheap.identity, cheap.offerId)).rejects.toMatchObject(refusal);
  await expect(home.pkg.identityKey(keys, receiverOf(tradeTools(home).deployment, thief.address, cheap.offerId))).rejects.toMatchObject(
    refusal,
  );
  await expect(home.pkg.datasetKey(keys, cheap.identity, full.offerId)).rejects.toMatchObject({ code: 'PKG_OFFER_NOT_YOURS' });
  await expect(home.pkg.datasetKey(keys, full.identity, full.offerId)).resolves.toBeDefined();

  // The storage nodes have lost the files, which the buyer needs.
  expect(await memberAt(seller.home, lock).cli('network', 'reconcile')).toMatchObject({ state: 'done', problem: null });
  await paySilentSale(net, full.offerId);
  await expect(paySilentSale(net, cheap.offerId)).rejects.toMatchObject(refusal);
  expect(await home.trade.offer(full.offerId)).toMatchObject({ state: 'paid' });
});

test('the operator revokes a pseudonym that has replayed its lost enrolment', async () => {
  await net.backUp();
  const stranger = await net.join('stranger', entityRoles.consumer);
  await net.replay(await net.restore());
  const home = await stranger.open();
  onTestFinished(() => home.close());
  const entity = async () => (await home.index.tablesDespiteLoss()).tables.item('entity', stranger.address);
  const operatorTypes = (...words: string[]) => vouchsafe(['member', ...words, '--network-home', net.home], lock);
  expect(await entity()).toMatchObject({ revoked: false });
  expect((await operatorTypes('list')).output).not.toContain('stranger');
  expect(await operatorTypes('revoke-pseudonym', stranger.address)).toMatchObject({ output: `${stranger.address} is revoked\n` });
  expect(await entity()).toMatchObject({ revoked: true });
});

test('sealed shares are recorded again with the same files, and go on in a new market', async () => {
  await Promise.all([owner.stop(), buyer.stop()]);
  const plant = await net.join('plant', entityRoles.owner);
  const maker = await net.join('maker', entityRoles.consumer);
  const file = writeReadings(join(net.folder, 'shared.csv'), 10);
  const { datasetId } = await memberAt(plant.home, lock).cli('dataset', 'import', file);
  await net.backUp();
  await Promise.all([plant.start(), maker.start()]);

  const { address, token } = await plant.call('source.add', { name: 'press', url: 'influx://127.0.0.1:0', keepDays: 15 });
  source = { port: Number(new URL(address).port), token: token as string };
  await send(0);
  const tableOf = (name: string) => join(net.folder, `${name}.csv`);
  table = tableOf('feed');
  const share = async (data: { datasetId: string } | { source: string; fromMs: 0 }, name: string) => {
    const path = join(net.folder, `${name}.vouchsafe-share`);
    const { shareId, sealed } = await plant.call('share.add', { ...data, with: name, path });
    const { code } = await maker.call('invitation.accept', { invitation: readFileSync(path, 'utf8'), path: tableOf(name) });
    expect(sealed).toBe(true);
    return () => plant.call('share.confirm', { shareId, code: code as string });
  };
  for (const confirm of [await share({ datasetId }, 'first'), await share({ source: 'press', fromMs: 0 }, 'feed')]) await confirm();
  await plant.call('feed.change', { name: 'press', graceSeconds: 0, waitSeconds: 0 });
  const paid = async () => (await net.offers()).filter((offer) => offer.owner === plant.address && offer.state === 'paid');
  const files = async () => {
    const home = await maker.open();
    const records = Promise.all((await paid()).map((offer) => home.chain.dataRecord(offer.datasetId)));
    return (await records.finally(() => home.close())).map((record) => record?.ciphertextHash).sort();
  };
  await soon(paid).toHaveLength(2);
  await soon(rowsInTable).toBe(4);
  await maker.stop();
  const lostFiles = await files();

  await net.restore();
  await maker.start();
  await soon(paid).toHaveLength(2);
  await soon(() => viewOf(maker)).toMatchObject({ state: 'done', lost: { purchase: 2 }, unpaid: [] });
  await soon(() => viewOf(plant)).toMatchObject({ state: 'done', lost: { dataset: 2 } });
  await maker.stop();
  expect(await files()).toEqual(lostFiles);

  await maker.start();
  const confirmLater = await share({ datasetId }, 'second');
  const { network } = await changeProxies(net.home, lock, { join: [], retire: [], threshold: 1 });
  for (const member of [plant, maker]) await soon(() => member.call('network.status', {})).toMatchObject({ threshold: 1 });
  await confirmLater();
  await soon(() => send(1)).toBeUndefined();
  await soon(rowsInTable).toBe(8);
  await soon(() => readFileSync(tableOf('second'), 'utf8')).toBe(readFileSync(tableOf('first'), 'utf8'));
  const confirmNewest = await share({ datasetId }, 'third');
  await confirmNewest();
  await soon(async () => (await paid()).map(({ market }) => market)).toContain(network.contracts.tradeMarket);
});

test('ended shares keep their delivered data, and only shares with a price leave a debt', async () => {
  await Promise.all([owner.stop(), buyer.stop()]);
  const plant = await net.join('foundry', entityRoles.owner);
  const maker = await net.join('builder', entityRoles.consumer);
  const at = (name: string) => join(net.folder, `ended-${name}`);
  const { datasetId } = await memberAt(plant.home, lock).cli('dataset', 'import', writeReadings(at('readings.csv'), 10));
  await net.backUp();
  await Promise.all([plant.start(), maker.start()]);
  const { address, token } = await plant.call('source.add', { name: 'press', url: 'influx://127.0.0.1:0', keepDays: 15 });
  source = { port: Number(new URL(address).port), token: token as string };
  await send(0, 1);

  const share = async (name: string, data: ShareChoice, consent = {}) => {
    const { shareId, listingId, feed } = await plant.call('share.add', { ...data, with: name, path: at(name) });
    if (feed !== null) await plant.call('feed.change', { name: feed, graceSeconds: 0, waitSeconds: 0 });
    const accepted = { invitation: readFileSync(at(name), 'utf8'), path: at(`${name}.csv`), ...consent };
    const { code, subscriptionId } = await maker.call('invitation.accept', accepted);
    return { shareId, listingId, code: code as string, subscriptionId: subscriptionId as string };
  };
  const sealed = await share('sealed', { source: 'press', fromMs: 0 });
  const { price } = terms;
  const priced = await share('priced', { source: 'press', fromMs: 0, price }, { price, budget: String(9n * PRICE) });
  const dataset = await share('dataset', { datasetId });
  const shares = [sealed, priced, dataset];
  await maker.call('fleet.create', { name: 'presses', like: sealed.listingId, path: at('fleet') });
  await maker.call('fleet.add', { name: 'presses', machine: 'one', listing: sealed.listingId });

  // No unbought first offer holds up another share, and each share gets only one.
  await maker.stop();
  for (const { shareId, code } of shares) await plant.call('share.confirm', { shareId, code });
  const inOrder = <View extends { shareId: string }>(views: View[]) =>
    shares.map(({ shareId }) => views.find((view) => view.shareId === shareId));
  const given = async () => inOrder(await plant.call('share.list', {}));
  const received = async () => inOrder(await maker.call('invitation.list', {}));
  const offersIn = async (state: string) => (await net.offers()).filter((offer) => offer.owner === plant.address && offer.state === state);
  await soon(() => offersIn('open')).toHaveLength(3);
  expect(await given()).toMatchObject(shares.map(() => ({ openOffers: 1 })));

  await maker.start();
  const rows = async () => {
    const files = readdirSync(at('fleet')).filter((name) => name.endsWith('.parquet'));
    const read = async (name: string) => parquetReadObjects({ file: await asyncBufferFromFile(join(at('fleet'), name)) });
    return [(await Promise.all(files.sort().map(read))).flat(), readFileSync(at('priced.csv'), 'utf8').trim().split('\n').slice(1)];
  };
  await soon(() => offersIn('paid')).toHaveLength(5);
  await soon(async () => (await rows()).map(({ length }) => length)).toEqual([8, 8]);
  const rowsBefore = await rows();
  for (const { shareId } of shares) await plant.call('share.end', { shareId });
  await Promise.all([plant.stop(), maker.stop()]);
  await net.restore();
  // A fleet's machine reads its listing only every few minutes.
  net.skip(HOUR_MS);
  for (const name of ['fleet', 'priced.csv']) rmSync(at(name), { recursive: true });
  await plant.start();
  await soon(() => viewOf(plant)).toMatchObject({ state: 'done' });
  await maker.start();
  await soon(() => viewOf(maker)).toMatchObject({ state: 'done', lost: { purchase: 5 } });

  const ended = [2, 2, 1].map((delivered) => ({ state: 'ended', delivered }));
  await soon(given).toMatchObject(ended);
  await soon(received).toMatchObject(ended);
  await soon(rows).toEqual(rowsBefore);
  expect(await offersIn('paid')).toEqual([]);
  expect((await given())[0]?.stretches).toEqual([{ fromMs: startOf(0), untilMs: startOf(2) }]);
  expect((await viewOf(maker)).unpaid).toMatchObject([0, 1].map((hour) => ({ listingId: priced.listingId, startMs: startOf(hour) })));

  const exported = { format: 'csv', path: at('export.csv') } as const;
  const whole = { periods: 2, rows: 8 };
  expect(await maker.call('fleet.export', { name: 'presses', ...exported })).toMatchObject(whole);
  expect(await maker.call('subscription.export', { subscriptionId: priced.subscriptionId, ...exported })).toMatchObject(whole);
  const offerId = (await received())[2]?.offerId as string;
  expect(await maker.call('received.export', { offerId, ...exported })).toMatchObject({ path: exported.path });
  const subject = { kind: 'fleet', id: 'presses', machine: 'one' } as const;
  const { series } = await maker.call('viewer.read', { subject, series: ['1'], from: null, to: null, buckets: 10 });
  expect(series[0]?.statistics).toMatchObject({ count: 8 });
  expect((await maker.call('fleet.get', { name: 'presses' })).machines).toMatchObject([{ paid: 2, spent: '0', notInTable: 0 }]);
  const firstHour = async ({ subscriptionId }: typeof sealed) =>
    (await maker.call('subscription.periods', { subscriptionId, atMs: startOf(0) })).items;
  expect(await firstHour(sealed)).toMatchObject([{ state: 'paid', inTable: true, rows: 4, reason: null }]);
  expect(await firstHour(priced)).toMatchObject([{ state: 'missing', inTable: true }]);
  await plant.stop();

  // The owner has signed each hour as what it is, so it cannot stand in for another.
  await maker.stop();
  const home = await maker.open();
  const lost = (await lostPayments(home)).filter(({ listingId }) => listingId === sealed.listingId);
  for (const [index, payment] of lost.entries()) await saveLostPayment(home, { ...payment, delivery: lost[1 - index]?.delivery ?? null });
  await home.close();
  await maker.start();
  await expect(maker.call('fleet.export', { name: 'presses', ...exported })).rejects.toThrow('the owner has not sealed it');
});
