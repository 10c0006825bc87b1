/**
 * Replaces most of the operator's proxies with proxies of other companies. The change opens a new market.
 * At that moment, the old market has unfinished trades in different stages. Nobody may lose money or data.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { draftDespiteExclusive } from '../../../core/demo/sale.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { singleDocument } from '../../../core/platform/rules/documents/documents.ts';
import { describedHash } from '../../../core/platform/rules/market/messages.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { restoreHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { noteOfferRead, saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable, proveReadings } from '../../../core/trade/datasets/tables.ts';
import { listDataset, readCatalogue } from '../../../core/trade/market/catalogue/entries.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { complain, paySilentSale } from '../../kit/networks/judges.ts';
import { takeBack } from '../../kit/networks/owner-steps.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { tableCsvOf } from '../../kit/tables/table-csv.ts';

const DAY = 24 * 3600;
const PRICE = 10n ** 18n;
const DEPOSIT = PRICE / 10n;
const warm: Requirement = {
  version: 2,
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'least', atLeast: '0' }] }],
  keywords: [],
};
const all = { buy: true, confirm: true };
const paid = { state: 'ended', outcome: 'paid' };

let net: TradeNetwork;
let owner: OpenHome;
let buyer: OpenHome;
let firstFile: string;
let shared: Hex;
let reserved: Hex;
let before: { open: bigint; sold: bigint; exclusive: bigint; draft: Hex };
let newRequest: Hex;
const events: string[] = [];

const at = (...names: string[]) => join(net.folder, ...names);
const run = (...args: string[]) => vouchsafe(args, { passphrase: net.lock.passphrase });
const init = (name: string, ...args: string[]) =>
  run('storage-node', 'init', '--home', at(name), '--network', at('network', 'network.json'), ...args);
const upgrade = (...args: string[]) => run('network', 'upgrade', '--home', at('network'), ...args);

async function recorded(name: string, rows: number): Promise<Hex> {
  const { datasetId } = await importTable(owner, writeReadings(at(name), rows), { pseudonymIndex: 0, units: new Map() });
  await advanceTable(owner, datasetId);
  return datasetId;
}

async function drafted(isExclusive = false): Promise<Hex> {
  const deadline = Number(await buyer.trade.timeSeconds()) + 5 * DAY;
  const terms = { price: String(PRICE), deadline, exclusiveUntil: isExclusive ? deadline + DAY : 0, everyReading: true };
  return (await saveRequestDraft(buyer, warm, terms, 0)).requestId;
}

async function offered(requestId: Hex, datasetId: Hex, draft = draftSale): Promise<bigint> {
  await publishRequest(buyer, requestId);
  const { offerId } = await draft(owner, requestId, datasetId);
  await advanceSale(owner, offerId);
  return BigInt(offerId);
}

async function expectData(person: OpenHome, offerId: bigint): Promise<void> {
  const copy = `${person.home}-${offerId}.csv`;
  await saveBought(person, String(offerId), copy);
  expect(readFileSync(copy, 'utf8')).toBe(await tableCsvOf(at('shared.csv')));
}

beforeAll(async () => {
  net = await startTradeNetwork((event) => events.push(event), undefined, { withQualityKey: true });
  ({ owner, buyer } = net);
  firstFile = (await networkIn(at('network'))).text;
  shared = await recorded('shared.csv', 50);
  reserved = await recorded('reserved.csv', 40);
  before = {
    open: await offered(await drafted(), shared),
    sold: await offered(await drafted(), shared),
    exclusive: await offered(await drafted(true), reserved),
    draft: await drafted(),
  };
  await advanceBuying(buyer, before.sold, { buy: true, confirm: false });
  await listDataset(owner, shared, { title: 'Listed before' });
});
afterAll(() => net.end());

test('running services and members discover the new market automatically', async () => {
  const [first, second] = await freePorts(2);
  expect(await init('acme', '--port', String(first))).toMatchObject({ code: 0 });
  expect(await init('globex', '--port', String(second), '--host', '127.0.0.1')).toMatchObject({ code: 0 });
  expect((await init('acme', '--port', String(first))).errors).toContain('HOME_EXISTS');
  expect(readdirSync(at('acme', 'artifacts'))).toEqual(expect.arrayContaining(readdirSync(at('network', 'artifacts'))));
  const retired = net.network.proxies.slice(0, 3).map(({ url }) => url);
  const change = ['--storage-node', at('acme', 'proxy.json'), '--storage-node', at('globex', 'proxy.json'), '--retire', ...retired];
  expect((await upgrade(...change)).errors).toContain('SERVICE_UNREACHABLE');
  expect((await upgrade('--storage-node', at('acme', 'service.json'))).errors).toContain('is not a proxy.json');

  for (const name of ['acme', 'globex']) await net.start(at(name));
  expect(await upgrade(...change)).toMatchObject({ code: 0, output: expect.stringContaining('All services have the new file') });
  expect(JSON.parse((await upgrade(...change, '--json')).output)).toMatchObject({ upgraded: false, retired, behind: [] });
  for (const person of [owner, buyer]) {
    expect(await person.renewNetwork(true)).toBe(true);
    await person.close();
  }
  owner = await net.reopen('owner');
  buyer = await net.reopen('buyer');
  expect(owner.network.markets.map(({ proxies }) => proxies.length)).toEqual([4, 3]);
  expect((await networkIn(at('globex'))).network).toMatchObject({ serial: 2, quality: [net.network.quality?.[0]] });
});

test('an open offer on the old market can be bought, and the proxies of that market deliver the data', async () => {
  events.length = 0;
  const { answer, words } = await buyer.trade.publishedOffer(before.open);
  await noteOfferRead(buyer, String(before.open), describedHash(answer, words));
  expect(await advanceBuying(buyer, before.open, all)).toMatchObject(paid);
  expect(events.filter((event) => event === 'fragment-served').length).toBeGreaterThanOrEqual(2);
  await expectData(buyer, before.open);
  expect(await readCatalogue(buyer)).toMatchObject([{ title: 'Listed before' }]);
});

test('an existing dataset is sold on the new market without the retired proxies, and its readings are not proved again', async () => {
  const retired = net.services.proxies.slice(0, 3);
  for (const proxy of retired) await net.stop(proxy);
  const proved = vi.spyOn(await owner.tables, 'keepReadings');
  newRequest = await drafted();
  const offerId = await offered(newRequest, shared);
  expect(proved).not.toHaveBeenCalled();
  expect((await buyer.trade.offer(offerId))?.market).toBe(buyer.network.markets[1]?.address);
  await net.stop(net.services.proxies[3] as string);
  await advanceBuying(buyer, offerId, { buy: true, confirm: false });
  await net.stop(at('acme'));
  await complain(buyer, offerId);
  expect(await net.withOperator((operator) => operator.judge(offerId, true))).toEqual({ ok: true });
  await net.start(at('acme'));
  expect(await advanceBuying(buyer, offerId, all)).toMatchObject(paid);
  await expectData(buyer, offerId);
  for (const proxy of net.services.proxies) await net.start(proxy);
});

test('a dataset cannot be offered on the new market until its exclusive offer on the old market is taken back', async () => {
  await expect(offered(newRequest, reserved)).rejects.toMatchObject({ code: 'OFFER_EXCLUSIVE' });
  // The owner's program would refuse again before its proofs. With those made, the offer reaches the storage nodes.
  await proveReadings(owner, reserved);
  await expect(offered(newRequest, reserved, draftDespiteExclusive)).rejects.toThrow('on another market');
  await takeBack(owner, String(before.exclusive));
  await takeBack(owner, String(await offered(newRequest, reserved)));
});

test('the purchase fails if the owner replaced the offer after the buyer saw it in the list of offers', async () => {
  const offerId = await offered(newRequest, reserved);
  await buyer.close();
  expect((await run('request', 'offers', newRequest, '--home', at('buyer'))).output).toContain('40 rows');
  buyer = await net.reopen('buyer');
  await takeBack(owner, String(offerId));
  vi.spyOn(await owner.tables, 'extent').mockResolvedValueOnce({ rows: 4, period: null });
  await offered(newRequest, reserved);
  await expect(advanceBuying(buyer, offerId, all)).rejects.toMatchObject({ code: 'OFFER_CHANGED' });
  await takeBack(owner, String(offerId));
});

test('an owner makes no offer if a requested text has the same hash as a different text in the data', async () => {
  // The hash collision is mocked, because finding a real collision would require computing 2^63 hashes.
  const checked = vi.spyOn(await owner.tables, 'hasTextOfSameNumber').mockResolvedValueOnce(true);
  await expect(draftSale(owner, newRequest, reserved)).rejects.toThrow('cannot distinguish the two texts');
  expect(checked).toHaveBeenCalledWith(reserved, warm, [1], {});
});

test('on the old market, a drafted request can still be published, offers still expire and the judge still decides sales', async () => {
  const offerId = await offered(before.draft, shared);
  expect((await buyer.trade.offer(offerId))?.market).toBe(net.network.contracts.tradeMarket);
  await paySilentSale(net, before.sold);
  await net.wait(3 * DAY);
  expect(await advanceSale(owner, String(offerId))).toMatchObject({ state: 'ended', outcome: 'unsold' });
  expect(await advanceSale(owner, String(before.sold))).toMatchObject(paid);
});

test('a recovery phrase and the original network file are enough to restore the trades of both markets', async () => {
  const config = { home: at('restored'), lock: net.lock, artifactFolder: at('network', 'artifacts') };
  await (await createMemberHome({ ...config, networkFile: firstFile, phrase: buyer.phrase })).openHome.close();
  const { openHome } = await restoreHome(config);
  try {
    expect(await openHome.documents.list('request-')).toHaveLength(5);
    expect(await openHome.documents.list('bought-')).toHaveLength(3);
    await expectData(openHome, before.sold);
    const offer = await openHome.trade.offer(before.sold);
    const history = offer && (await openHome.trade.timeline(offer));
    expect(history?.map(({ event }) => event)).toEqual(['DataRecorded', 'Published', 'Offered', 'Bought', 'Ended']);
  } finally {
    await openHome.close();
  }
});

test('the balances of both markets are paid out', async () => {
  const { account } = owner.keysOf(0);
  const receiver: Hex = `0x${'77'.repeat(20)}`;
  // The owner's balance consists of three prices and four returned deposits.
  // The owner paid all other deposits out of this balance, so getting those deposits back does not increase the total.
  const earned = 3n * PRICE + 4n * DEPOSIT;
  expect(await owner.credit(account.address)).toBe(earned);
  await owner.withdraw(account, receiver);
  expect([await owner.credit(account.address), await owner.coins(receiver)]).toEqual([0n, earned]);
});

test('a deletion does not wait for retired proxies that have been off for 30 days, and lists them as away', async () => {
  const [first, second] = [await recorded('first.csv', 30), await recorded('second.csv', 31)];
  for (const proxy of net.services.proxies.slice(0, 3)) await net.stop(proxy);
  const faults: string[] = [];
  const program = await openProgram(owner, { notify: () => undefined, log: (line) => faults.push(line), translate: english });
  onTestFinished(() => program.close());
  const deleted = (datasetId: Hex) => program.call('dataset.delete', { datasetId }, commandOptions);
  expect(await deleted(first)).toMatchObject({ state: 'deleting' });

  // The proxies would refuse the requests of a clock that is ahead, so the record is aged instead.
  const schema = z.object({ version: z.literal(1), sinceMs: z.record(z.string(), z.int()) });
  const failing = singleDocument('failing-nodes', schema);
  const keys = Object.keys((await owner.documents.load(failing))?.sinceMs ?? {});
  const sinceMs = Object.fromEntries(keys.map((key) => [key, Date.now() - 30 * DAY * 1000]));
  await owner.documents.save(failing, { version: 1, sinceMs });
  const { state, nodes } = await deleted(second);
  expect([state, ...nodes.map((node) => node.state)]).toEqual(['deleted', 'deleted', 'deleted', 'deleted', 'away', 'away', 'away']);
  expect(faults).toEqual([]);
});
