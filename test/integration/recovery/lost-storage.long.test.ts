/** Replaces all storage nodes of a network, and switches the old ones off for good. Trades of every stage go on with the copies. */

import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { proxyClients } from '../../../core/platform/network-file/proxy-clients.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { describedHash } from '../../../core/platform/rules/market/messages.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { changeProxies } from '../../../core/program/operator/changes/proxies.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { restoreHome } from '../../../core/program/recovery/restore/restore.ts';
import { createProxy } from '../../../core/program/storage-node/node-home.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { noteOfferRead, saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { complain } from '../../kit/networks/judges.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { tableCsvOf } from '../../kit/tables/table-csv.ts';

const price = String(10n ** 18n);
const patience = { timeout: 120_000, interval: 500 };
const any: Requirement = { version: 2, slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [] }], keywords: [] };
const programs: MemberProgram[] = [];
const orders = new Map<string, string>();
let net: TradeNetwork;
let datasetId: Hex;
let listing: string;
let sold: bigint;
let open: bigint;
let phrases: { owner: string; buyer: string };

const at = (...names: string[]) => join(net.folder, ...names);
const offersTo = async (person: OpenHome) => (await person.index.offers({ buyers: [person.keysOf(0).account.address] })).items;

async function programOf(openHome: OpenHome): Promise<MemberProgram> {
  const program = await openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });
  programs.push(program);
  return program;
}

async function closePrograms(): Promise<void> {
  for (const program of programs.splice(0)) await program.close();
}

async function renewed(name: string): Promise<OpenHome> {
  const person = await net.reopen(name);
  await person.renewNetwork(true);
  await person.close();
  return net.reopen(name);
}

async function offered(): Promise<bigint> {
  const deadline = Number(await net.buyer.trade.timeSeconds()) + 86_400;
  const { requestId } = await saveRequestDraft(net.buyer, any, { price, deadline, exclusiveUntil: 0, everyReading: false }, 0);
  await publishRequest(net.buyer, requestId);
  const { offerId } = await draftSale(net.owner, requestId, datasetId);
  await advanceSale(net.owner, offerId);
  const { answer, words } = await net.buyer.trade.publishedOffer(BigInt(offerId));
  await noteOfferRead(net.buyer, offerId, describedHash(answer, words));
  return BigInt(offerId);
}

async function placeOrder(name: string): Promise<OpenHome> {
  const person = await net.person(name, entityRoles.consumer);
  const order = await (await programOf(person)).call('order.place', { listing, price, pseudonymIndex: 0, waitSeconds: 0 }, commandOptions);
  orders.set(name, order.requestId);
  return person;
}

async function restored(name: keyof typeof phrases): Promise<OpenHome> {
  const config = { home: at(`restored-${name}`), lock: net.lock, artifactFolder: at('fetched-keys') };
  const networkFile = (await networkIn(at('network'))).text;
  await (await createMemberHome({ ...config, networkFile, phrase: phrases[name] })).openHome.close();
  return (await restoreHome(config)).openHome;
}

async function replaceNodes(): Promise<void> {
  const networkFile = (await networkIn(at('network'))).text;
  const joining = [];
  for (const port of await freePorts(3)) {
    const home = at(`node-${port}`);
    joining.push(await createProxy({ home, lock: net.lock, networkFile, port }));
    rmSync(join(home, 'artifacts'), { recursive: true });
    await net.start(home);
  }
  const { network } = await changeProxies(at('network'), net.lock, { join: joining, retire: net.network.proxies.map(({ url }) => url) });
  for (const client of proxyClients(network, network.proxies))
    await vi.waitFor(async () => expect(await client.copyStatus()).toEqual({ serial: 2, missing: 0, damaged: 0, unread: [] }), patience);
  for (const proxy of net.services.proxies) await net.stop(proxy);
}

beforeAll(async () => {
  net = await startTradeNetwork();
  phrases = { owner: net.owner.phrase, buyer: net.buyer.phrase };
  const owner = await programOf(net.owner);
  const path = writeReadings(at('data.csv'), 50);
  datasetId = (await owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 })).datasetId as Hex;
  const listed = await owner.call(
    'listing.add',
    { datasetId, price, keywords: [], checkOnDelivery: true, admits: 'all', preview: 'chart' },
    commandOptions,
  );
  listing = listed.priced.link;
  await owner.begin();
  const answered = await placeOrder('answered');
  await vi.waitFor(async () => expect(await offersTo(answered)).toHaveLength(1), patience);
  sold = await offered();
  open = await offered();
  await advanceBuying(net.buyer, sold, { buy: true, confirm: false });
  await closePrograms();
  await placeOrder('unanswered');
  await closePrograms();
  await net.buyer.close();
  cpSync(at('answered'), at('backup'), { recursive: true });
  await replaceNodes();
}, 600_000);
afterAll(async () => {
  await closePrograms();
  await net.end();
});

test('the judge checks a sale of the old market', async () => {
  const buyer = await renewed('buyer');
  await complain(buyer, sold).finally(() => buyer.close());
  expect(await net.withOperator((operator) => operator.judge(sold, true))).toEqual({ ok: true });
});

test('a buyer does not pay for an offer whose key shares are gone, and still sees the listing', async () => {
  const buyer = await renewed('buyer');
  await expect(advanceBuying(buyer, open, { buy: true, confirm: true })).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  expect((await buyer.trade.offer(open))?.state).toBe('open');
  expect(await (await programOf(buyer)).call('listing.preview', { listing })).toMatchObject({ rows: 50 });
  await closePrograms();
});

test('a new computer gets the data that its buyer has paid for, and the proving keys', async () => {
  const buyer = await restored('buyer');
  try {
    expect(await advanceBuying(buyer, sold, { buy: false, confirm: true })).toMatchObject({ outcome: 'paid', received: true });
    await saveBought(buyer, String(sold), at('bought.csv'));
    expect(readFileSync(at('bought.csv'), 'utf8')).toBe(await tableCsvOf(at('data.csv')));
    const deadline = Number(await buyer.trade.timeSeconds()) + 86_400;
    const { requestId } = await saveRequestDraft(buyer, any, { price, deadline, exclusiveUntil: 0, everyReading: false }, 0);
    expect(await publishRequest(buyer, requestId)).toMatchObject({ state: 'published' });
  } finally {
    await buyer.close();
  }
});

test('an owner restores a dataset and its listing', async () => {
  const owner = await programOf(await restored('owner'));
  expect(await owner.member.openHome.documents.list('dataset-')).toHaveLength(1);
  expect((await owner.call('listing.mine', { datasetId }, commandOptions)).items).toHaveLength(1);
  await closePrograms();
});

test('orders move to the newest market and pay once, also if a backup orders again', async () => {
  await (await programOf(await renewed('owner'))).begin();
  for (const [name, requestId] of orders) {
    const buyer = await programOf(await renewed(name));
    await buyer.begin();
    await expect.poll(async () => (await buyer.call('order.list', {})).items, patience).toMatchObject([{ requestId, state: 'paid' }]);
    await expect
      .poll(async () => (await buyer.call('received.list', {})).items, patience)
      .toMatchObject([{ listingTitle: expect.any(String) }]);
  }
  const backup = await renewed('backup');
  const again = await (await programOf(backup)).call(
    'order.place',
    { listing, price, pseudonymIndex: 0, waitSeconds: 120 },
    commandOptions,
  );
  expect(again.state).toBe('paid');
  const [old, newest] = backup.network.markets.map(({ address }) => address);
  await expect
    .poll(() => offersTo(backup), patience)
    .toMatchObject([
      { market: newest, state: 'paid' },
      { market: old, state: 'unsold' },
    ]);
}, 600_000);
