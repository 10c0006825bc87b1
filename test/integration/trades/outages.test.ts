/** Cuts the chain off while a transaction is sent, repeats the step as its error advises, and checks that it takes effect only once. */

import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { type OrderRecord, orderDocument } from '../../../core/features/listings/orders/record.ts';
import { columnsHash } from '../../../core/features/listings/rules/delivery.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { openSelling } from '../../../core/program/member/open-selling.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';

const host = { notify: () => undefined, log: () => undefined, translate: english };
const patience = { timeout: 60_000, interval: 200 };
const programs: MemberProgram[] = [];
let net: TradeNetwork;
let chainUrl: string;

/** What the outage loses first: the next transaction, or only the answer to it. */
type Loss = 'transaction' | 'answer';
let outage: Loss | 'begun' | undefined;
const relay = createServer((request, response) => forwardOrDrop(request, response).catch((error: Error) => response.destroy(error)));

async function forwardOrDrop(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const body = await text(request);
  const forward = async () => (await fetch(chainUrl, { method: 'POST', body, headers: { 'content-type': 'application/json' } })).text();
  if (outage !== undefined && body.includes('eth_sendRawTransaction')) {
    if (outage === 'answer') await forward();
    outage = 'begun';
  }
  if (outage === 'begun') response.destroy();
  else response.end(await forward());
}

async function duringOutage<Result>(loss: Loss, work: () => Promise<Result>): Promise<Result> {
  outage = loss;
  return work().finally(() => {
    outage = undefined;
  });
}

async function open(name: string): Promise<MemberProgram> {
  const program = await openProgram(await net.reopen(name), host);
  programs.push(program);
  return program;
}

/** Runs a command with `--json`. */
async function run(home: string, line: string) {
  const { output, errors } = await vouchsafe([...line.split(' '), '--home', home, '--json'], net.lock);
  return { ...JSON.parse(output), errors };
}

async function requestsOnChain(address: Hex): Promise<string[]> {
  return (await net.buyer.index.requests({ buyers: [address] })).items.map(({ requestId }) => requestId);
}

/** Adds a buyer whose home is closed. */
async function addBuyer(name: string) {
  const openHome = await net.person(name, entityRoles.consumer);
  await openHome.close();
  return { home: openHome.home, address: openHome.keysOf(0).account.address };
}

beforeAll(async () => {
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  net = await startTradeNetwork(undefined, (url) => {
    chainUrl = url;
    return `http://127.0.0.1:${(relay.address() as AddressInfo).port}`;
  });
  await net.owner.close();
});

afterEach(async () => {
  for (const program of programs.splice(0)) await program.close();
});

afterAll(async () => {
  await net.end();
  relay.close();
});

const publishing = 'request publish --column temperature --between 0 100 --price 1';

test('a failed `request publish` names `request continue`, and its repetition publishes no second request', async () => {
  const { home, address } = await addBuyer('carl');
  const { requestId, error } = await duringOutage('transaction', () => run(home, publishing));
  expect(error).toMatchObject({
    code: 'CHAIN_UNREACHABLE',
    consequence: expect.stringContaining('may still be published'),
    remedy: expect.stringContaining(`vouchsafe request continue ${requestId} --home`),
  });

  // The user does not know that the background work has published the request meanwhile.
  const running = await open('carl');
  await running.begin();
  await expect.poll(() => requestsOnChain(address), patience).toEqual([requestId]);
  await programs.pop()?.close();

  expect(await run(home, publishing)).toMatchObject({
    requestId,
    state: 'published',
    errors: expect.stringContaining('interrupted earlier'),
  });
  expect(await requestsOnChain(address)).toEqual([requestId]);
  await run(home, publishing);
  expect(await requestsOnChain(address)).toHaveLength(2);
});

test('after `request continue`, or with another price, `request publish` makes a new request', async () => {
  const { home, address } = await addBuyer('dora');
  const { requestId } = await duringOutage('answer', () => run(home, publishing));
  expect((await run(home, `${publishing}0`)).requestId).not.toBe(requestId);
  expect(await run(home, `request continue ${requestId}`)).toMatchObject({ requestId, state: 'published' });
  await run(home, publishing);
  expect(await requestsOnChain(address)).toHaveLength(3);
});

test('in the app, a failed request names its button, which then finishes that request', async () => {
  const { address } = await addBuyer('emil');
  const { call } = await open('emil');
  const slots = [{ asks: 'temperature', kind: 'number' as const, unit: '', claims: [{ fact: 'values', atLeast: '10' }] }];
  const terms = { price: '1000', days: 7, exclusiveDays: 0, pseudonymIndex: 0 };
  const publish = () => call('requirement.publish', { ...terms, words: { version: 2, slots, keywords: [] } });
  await call('fees.setLimit', { limit: '1' });
  await expect(publish()).rejects.toMatchObject({ code: 'CHAIN_FEE_TOO_HIGH', text: { remedy: expect.stringContaining('"Publish"') } });
  await call('fees.setLimit', { limit: String(10n ** 18n) });
  const { requestId, isResumed } = await publish();
  expect(isResumed).toBe(true);
  expect((await call('requirement.mine', {})).items).toMatchObject([{ requestId }]);
  expect(await requestsOnChain(address)).toEqual([requestId]);
});

test.each([
  ['transaction', `0x${'a1'.repeat(20)}`],
  ['answer', `0x${'a2'.repeat(20)}`],
] as const)('a payment whose %s is lost says how to finish it, and pays once', async (loss, payee) => {
  const pay = () => run(dirname(net.services.pkg), `network fund ${payee} 3`);
  expect((await duringOutage(loss, pay)).error).toMatchObject({
    consequence: 'The payment may have been made, or may still be made.',
    remedy: expect.stringContaining('send the same amount to the same account again'),
  });
  expect(await pay()).toMatchObject({ coins: '3' });
  expect(await net.buyer.coins(payee)).toBe(3n * 10n ** 18n);
});

test('an order that is repeated after a lost request and a lost payment publishes once and pays once', async () => {
  const { address } = await addBuyer('fred');
  const owner = await open('owner');
  const path = writeReadings(join(net.folder, 'boiler.csv'), 40);
  const { datasetId } = await owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 });
  const listing = { datasetId, keywords: [], price: '1000', admits: 'all' as const, checkOnDelivery: true };
  const { priced } = await owner.call('listing.add', listing, commandOptions);
  const buyer = await open('fred');
  const order = (waitSeconds: number) =>
    buyer.call('order.place', { listing: priced.link, price: priced.price, pseudonymIndex: 0, waitSeconds }, commandOptions);
  const offers = async () => (await net.buyer.index.offers({ buyers: [address] })).items.map(({ state }) => state);
  const mayHaveHappened = { code: 'CHAIN_UNREACHABLE', text: { consequence: expect.stringContaining('may have taken effect') } };

  await expect(duringOutage('transaction', () => order(0))).rejects.toMatchObject(mayHaveHappened);
  const { requestId } = await order(0);
  expect(await requestsOnChain(address)).toEqual([requestId]);
  await owner.begin();
  await expect.poll(async () => (await owner.call('offer.list', {})).items, patience).toMatchObject([{ chainState: 'open' }]);

  await expect(duringOutage('transaction', () => order(60))).rejects.toMatchObject(mayHaveHappened);
  expect(await order(60)).toMatchObject({ requestId, state: 'paid' });
  expect(await offers()).toEqual(['paid']);
});

test('an interrupted order stays cancelled if another order of its listing is paid', async () => {
  const { address } = await addBuyer('hans');
  const owner = await open('owner');
  const path = writeReadings(join(net.folder, 'kiln.csv'), 30);
  const { datasetId } = await owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 });
  const listing = { datasetId, keywords: [], price: '1000', admits: 'all' as const, checkOnDelivery: true };
  const { priced } = await owner.call('listing.add', listing, commandOptions);
  /** Runs like a single command, which has no background work. */
  async function inBuyer<Result>(work: (buyer: MemberProgram) => Promise<Result>): Promise<Result> {
    const buyer = await openProgram(await net.reopen('hans'), host);
    return work(buyer).finally(() => buyer.close());
  }
  const order = (buyer: MemberProgram) =>
    buyer.call('order.place', { listing: priced.link, price: priced.price, pseudonymIndex: 0, waitSeconds: 60 }, commandOptions);

  // Version 0.6.0 placed a second order beside the interrupted one. Hiding that one leads to the same state.
  const interrupted = await inBuyer(async (buyer) => {
    await expect(duringOutage('transaction', () => order(buyer))).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
    const [record] = (await buyer.member.openHome.records(orderDocument)) as [OrderRecord];
    await buyer.member.openHome.documents.remove(orderDocument(record.requestId));
    return record;
  });
  await owner.begin();
  const { requestId } = await inBuyer(order);
  await inBuyer(({ member }) => member.openHome.documents.save(orderDocument(interrupted.requestId), interrupted));

  expect(await inBuyer(order)).toMatchObject({ requestId, state: 'paid' });
  expect((await net.buyer.index.offers({ buyers: [address], states: ['sold', 'paid'] })).items).toHaveLength(1);
});

test('a subscription whose request is lost says that it buys nothing, and its repetition is the only one that runs', async () => {
  await addBuyer('gina');
  const selling = await openSelling((await open('owner')).member, (error) => expect.fail(String(error)));
  const columns = [
    { kind: 'time', title: 'time', unit: 's' },
    { kind: 'number', title: 'temperature', unit: '' },
  ] as const;
  const { link } = await selling.publish({
    salt: `0x${'01'.repeat(32)}`,
    pseudonymIndex: 0,
    title: 'Press',
    description: '',
    keywords: [],
    rows: 6,
    period: null,
    columns: [...columns],
    terms: null,
    price: '1000',
    admits: 'link',
    everyReading: false,
    conditions: { version: 2, slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [] }], keywords: [] },
    datasetId: null,
    feed: { cadence: { periodSeconds: 3600, zone: null, every: null }, firstPeriod: 0, columns: columnsHash(columns) },
  });
  await selling.close();
  const { call } = await open('gina');
  const choices = { listing: link, pseudonymIndex: 0, untilMs: Date.now() + 86_400_000, budget: '5000' };
  const subscribe = () => call('subscription.add', choices, commandOptions);

  await expect(duringOutage('transaction', subscribe)).rejects.toMatchObject({
    text: { consequence: expect.stringContaining('not saved, and buys nothing') },
  });
  const { subscriptionId, state } = await subscribe();
  expect(state).not.toBe('stopped');
  expect(await call('subscription.list', {})).toMatchObject([{ subscriptionId }]);
  expect(await call('subscription.found', {})).toEqual([]);
});
