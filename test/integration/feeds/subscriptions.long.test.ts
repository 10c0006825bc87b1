/** Follows one buyer's order and subscription through two computers, a false delivery, an absence, a new market and a restored backup. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { columnsHash, deliveryOf } from '../../../core/features/listings/rules/delivery.ts';
import type { Selling } from '../../../core/features/listings/selling/listings.ts';
import type { ListingDraft } from '../../../core/features/listings/selling/own-listings.ts';
import { periodRange } from '../../../core/features/periods/rules/periods.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { openSelling } from '../../../core/program/member/open-selling.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { changeProxies, waitForServiceUpdates } from '../../../core/program/operator/changes/proxies.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { saveTerms } from '../../../core/trade/datasets/terms-of-use.ts';
import { wakeOnBlocks } from '../../kit/networks/block-wake.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { shiftDate } from '../../kit/runner/shifted-clock.ts';

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
const PRICE = 10n ** 17n;
const ROWS = 6;
const cadence = { periodSeconds: 3600, zone: null, every: null };
const FIRST = Math.floor(Date.now() / HOUR_MS) - 10;
const columns = [
  { kind: 'time', title: 'time', unit: 's' },
  { kind: 'number', title: 'temperature', unit: '' },
] as const;
const conditions = { version: 2 as const, slots: [{ asks: 'temperature', kind: 'number' as const, unit: '', claims: [] }], keywords: [] };
const patiently = { timeout: 600_000, interval: 500 };

let net: TradeNetwork;
let link = '';
let subscriptionId = '';
const programs = new Map<string, MemberProgram>();
let selling: Selling;
/** The datasets that the owner sells, by period. */
const stock = new Map<number, Hex>();
const notices: Notice[] = [];
const faults: string[] = [];

const home = (name: string) => programs.get(name) as MemberProgram;
const shown = (name: string) => home(name).call('subscription.get', { subscriptionId });
const table = (name: string) => join(net.folder, `${name}.csv`);
const rowsOf = (name: string) => readFileSync(table(name), 'utf8').trim().split('\n').slice(1);

async function open(name: string, openHome?: OpenHome): Promise<MemberProgram> {
  const notify = (event: string, value: unknown) => void (event === 'notice' && name === 'buyer' && notices.push(value as Notice));
  const host = { notify, log: (line: string) => void faults.push(`${name}: ${line}`), logHealth: () => undefined, translate: english };
  programs.set(name, await openProgram(openHome ?? (await net.reopen(name)), host));
  wakeOnBlocks(home(name).member, (error) => void faults.push(String(error)));
  return home(name);
}

const draft: ListingDraft = {
  salt: `0x${'01'.repeat(32)}`,
  pseudonymIndex: 0,
  title: 'Press',
  description: '',
  keywords: [],
  rows: ROWS,
  period: null,
  columns: [...columns],
  terms: null,
  price: String(PRICE),
  admits: 'link',
  everyReading: false,
  conditions,
  datasetId: null,
  feed: { cadence, firstPeriod: FIRST, columns: columnsHash(columns) },
};

/** The owner's program sells from `stock`, which lets it lie about a period. */
async function startOwner(openHome?: OpenHome): Promise<void> {
  const { member } = await open('owner', openHome);
  selling = await openSelling(member, (error) => void faults.push(String(error)));
  link = (await publishFeed(draft, stock)).link;
  member.agenda.begin();
  selling.begin();
}

async function publishFeed(feed: ListingDraft, periods: ReadonlyMap<number, Hex>) {
  const own = await selling.publish(feed);
  const { listingId } = own.listing;
  const item = ([period, datasetId]: [number, Hex]) => ({
    datasetId,
    delivery: deliveryOf(listingId, period, periodRange(cadence, period), columns),
  });
  selling.supply(listingId, {
    next: ({ isDue, count }) =>
      [...periods]
        .filter(([period]) => isDue(period))
        .slice(0, count)
        .map(item),
  });
  return own;
}

async function close(...names: string[]): Promise<void> {
  for (const name of names) {
    await Promise.all([home(name).close(), name === 'owner' && selling.close()]);
    programs.delete(name);
  }
}

async function recordHour(hour: number): Promise<Hex> {
  const path = join(net.folder, `hour-${hour}.csv`);
  const lines = Array.from(
    { length: ROWS },
    (_, row) => `${new Date((FIRST + hour) * HOUR_MS + row * 60_000).toISOString()},${hour}.${row + 1}`,
  );
  writeFileSync(path, `time,temperature\n${lines.join('\n')}\n`);
  const { openHome } = home('owner').member;
  const { datasetId } = await importTable(openHome, path, { pseudonymIndex: 0, units: new Map() });
  await advanceTable(openHome, datasetId);
  return datasetId;
}

async function closeHour(hour: number, dataOf = hour): Promise<void> {
  stock.set(FIRST + hour, await recordHour(dataOf));
  selling.wake();
}

async function paidOnChain(): Promise<number> {
  const { index, pseudonyms } = home('owner').member.openHome;
  return (await index.offers({ owners: pseudonyms.map(({ address }) => address), states: ['sold', 'paid'] })).total;
}

const restore = (name: string) => restoreBackup(join(net.folder, 'backup'), net.lock.passphrase, join(net.folder, name), net.lock);

beforeAll(async () => {
  net = await startTradeNetwork();
  await startOwner(net.owner);
  await open('buyer', net.buyer);
});
afterAll(async () => {
  await close(...programs.keys());
  await net.end();
});

test('two computers with one phrase pay each period once, and stop at the budget', async () => {
  const asked = { listing: link, pseudonymIndex: 0, fromMs: 0, untilMs: Date.now() + 200 * DAY_MS, path: table('buyer') };
  const add = (more: object) => home('buyer').call('subscription.add', { ...asked, budget: String(3n * PRICE), ...more });
  await expect(add({ budget: '1' })).rejects.toMatchObject({ code: 'SUBSCRIPTION_INVALID' });
  await expect(add({ price: '1' })).rejects.toMatchObject({ code: 'LISTING_CHANGED' });
  ({ subscriptionId } = await add({}));
  expect(await add({})).toMatchObject({ subscriptionId });
  await expect(add({ budget: String(PRICE) })).rejects.toMatchObject({ code: 'SUBSCRIPTION_EXISTS' });
  await saveBackup(await openForBackup(join(net.folder, 'buyer'), net.lock), join(net.folder, 'backup'), net.lock.passphrase, {
    cost: cheapCost,
  });
  await restore('second');
  await (await open('second')).call('subscription.into', { subscriptionId, path: table('second') });
  // The second computer knows only the higher budget.
  await home('buyer').call('subscription.change', { subscriptionId, budget: String(2n * PRICE) });
  for (const hour of [0, 1, 2]) await closeHour(hour);
  await Promise.all([home('buyer').begin(), home('second').begin()]);
  for (const name of ['buyer', 'second']) {
    await expect.poll(() => shown(name), patiently).toMatchObject({ state: 'used-up', paid: 2, spent: String(2n * PRICE), obstacle: null });
    await expect.poll(() => rowsOf(name), patiently).toHaveLength(2 * ROWS);
  }
  expect(await add({ budget: String(2n * PRICE) })).toMatchObject({ subscriptionId, state: 'used-up' });
  expect(await paidOnChain()).toBe(2);
  expect(rowsOf('second').toSorted()).toEqual(rowsOf('buyer').toSorted());
  expect(await home('buyer').call('requirement.mine', {})).toMatchObject({ total: 0 });
  await close('second');
});

test('raising the budget buys the remaining periods, and a deleted table is written again', async () => {
  rmSync(table('buyer'));
  await home('buyer').call('subscription.change', { subscriptionId, budget: String(100n * PRICE) });
  await expect.poll(() => shown('buyer'), patiently).toMatchObject({ state: 'running', paid: 3 });
  await expect.poll(() => rowsOf('buyer'), patiently).toHaveLength(3 * ROWS);
});

test('a false delivery costs nothing, and pauses the subscription until the buyer resumes it', async () => {
  await closeHour(3, 9);
  await expect.poll(() => shown('buyer'), patiently).toMatchObject({ state: 'paused' });
  await closeHour(4);
  await expect
    .poll(async () => (await shown('buyer')).recent.slice(3, 5).map(({ state }) => state), patiently)
    .toEqual(['refused', 'waiting']);
  const { offerId } = (await shown('buyer')).recent[3] ?? {};
  await net.withOperator((operator) => operator.judge(BigInt(offerId ?? 0), true));
  await expect.poll(paidOnChain, patiently).toBe(3);
  expect(await shown('buyer')).toMatchObject({ state: 'paused', paid: 3, health: { state: 'stopped', cause: 'failed-check' } });
  await expect.poll(() => notices.some(({ body }) => english(body).includes('failed its check')), patiently).toBe(true);
  await home('buyer').call('subscription.resume', { subscriptionId });
  await expect.poll(() => shown('buyer'), patiently).toMatchObject({ state: 'running', paid: 4, spent: String(4n * PRICE) });
  expect(notices.filter(({ body }) => english(body).includes('failed its check'))).toHaveLength(1);
  expect(notices.filter(({ about }) => about.kind !== 'subscription')).toEqual([]);
});

test('a buyer who was offline for two months publishes a new request', async () => {
  await close('buyer', 'owner');
  shiftDate(60 * DAY_MS);
  await net.wait((60 * DAY_MS) / 1000);
  await startOwner();
  await closeHour(5);
  await (await open('buyer')).begin();
  await expect.poll(() => shown('buyer'), patiently).toMatchObject({ state: 'running', paid: 5 });
});

test('the subscription moves to a new market', async () => {
  await close('buyer', 'owner');
  const { network } = await changeProxies(join(net.folder, 'network'), net.lock, { join: [], retire: [net.network.proxies[3]?.url ?? ''] });
  await waitForServiceUpdates(network);
  for (const name of ['owner', 'buyer']) {
    const openHome = await net.reopen(name);
    await openHome.renewNetwork(true);
    await openHome.close();
  }
  await startOwner();
  await (await open('buyer')).begin();
  const { index } = home('buyer').member.openHome;
  const markets = [network.contracts.tradeMarket as Hex];
  await expect.poll(async () => (await index.requests({ markets })).total, patiently).toBe(1);
  await closeHour(6);
  await expect.poll(() => shown('buyer'), patiently).toMatchObject({ paid: 6 });
  expect((await index.offers({ markets, states: ['paid'] })).total).toBe(1);
  await expect.poll(() => new Set(rowsOf('buyer')).size, patiently).toBe(6 * ROWS);
});

test('a restored backup does not revive a stopped subscription', async () => {
  expect(await home('buyer').call('subscription.stop', { subscriptionId })).toMatchObject({ state: 'stopped' });
  await close('buyer');
  await restore('restored');
  const openHome = await net.reopen('restored');
  await openHome.renewNetwork(true);
  await openHome.close();
  const { call, member, begin } = await open('restored');
  const requests = async () => (await member.openHome.index.requests({})).total;
  const before = await requests();
  await begin();
  // The storage nodes keep only the two periods that were paid in the last 30 days.
  const view = await call('subscription.into', { subscriptionId, path: table('restored') });
  expect(view).toMatchObject({ state: 'stopped', paid: 6, notInTable: 4, spent: String(6n * PRICE), budget: String(100n * PRICE) });
  expect([rowsOf('restored').length, await requests()]).toEqual([2 * ROWS, before]);
  await expect(call('subscription.change', { subscriptionId, budget: String(PRICE) })).rejects.toMatchObject({
    code: 'SUBSCRIPTION_STOPPED',
  });
});

test('an order waits for its owner, and a repeated order pays once', async () => {
  const dataset = { datasetId: await recordHour(8), keywords: [], price: String(PRICE), admits: 'all' as const, checkOnDelivery: true };
  const { priced } = await home('owner').call('listing.add', { ...dataset, preview: 'chart' });
  await close('owner');
  const { call } = home('restored');
  const place = (waitSeconds: number) => call('order.place', { listing: priced.link, price: priced.price, pseudonymIndex: 0, waitSeconds });
  const first = await place(0);
  expect(await call('order.cancel', { requestId: first.requestId })).toMatchObject({ state: 'cancelled' });
  const { requestId, state } = await place(1);
  expect([state, requestId === first.requestId]).toEqual(['waiting', false]);
  await startOwner();
  const paid = await place(600);
  expect(paid).toMatchObject({ requestId, state: 'paid' });
  expect(await place(600)).toEqual(paid);
  expect(await paidOnChain()).toBe(7);
  expect((await call('received.list', { offerId: paid.offerId ?? '' })).items).toMatchObject([{ rows: ROWS }]);
});

describe('a free feed with terms of use', () => {
  const periods = new Map<number, Hex>();
  let free: ListingDraft;
  let own: Awaited<ReturnType<typeof publishFeed>>;
  const asked = () => ({ listing: own.link, pseudonymIndex: 0, fromMs: 0, untilMs: Date.now() + 2000 * DAY_MS, path: table('free') });
  const deliver = async (hour: number) => {
    periods.set(FIRST + hour, await recordHour(hour));
    selling.wake();
    await expect.poll(() => shown('restored'), patiently).toMatchObject({ state: 'running', paid: periods.size, spent: '0' });
    await expect.poll(() => rowsOf('free'), patiently).toHaveLength(periods.size * ROWS);
  };

  test('needs agreement to its terms, and no budget', async () => {
    const terms = await saveTerms(home('owner').member.openHome, 'For research only.');
    free = { ...draft, salt: `0x${'02'.repeat(32)}`, price: '0', terms };
    own = await publishFeed(free, periods);
    const add = (more: object) => home('restored').call('subscription.add', { ...asked(), ...more });
    for (const agreed of [{}, { terms: free.salt }]) await expect(add(agreed)).rejects.toMatchObject({ code: 'TERMS_OF_USE_NOT_AGREED' });
    ({ subscriptionId } = await add({ terms }));
    await deliver(10);
    expect(await shown('restored')).toMatchObject({ budget: '0', terms: { hash: terms, licence: null } });
  });

  test('goes on after both memberships are renewed', async () => {
    const ends = () =>
      Promise.all(['owner', 'restored'].map(async (name) => (await home(name).member.openHome.membership.terms())[0]?.expires ?? 0));
    const before = await ends();
    await close('restored', 'owner');
    const seconds = Math.ceil(Math.max(...before) - (Date.now() + 40 * DAY_MS) / 1000);
    shiftDate(1000 * seconds);
    await net.wait(seconds);
    await startOwner();
    await home('owner').call('identity.renew', {});
    await publishFeed(free, periods);
    await (await open('restored')).begin();
    await deliver(11);
    expect(Math.min(...(await ends()))).toBeGreaterThan(Math.max(...before));
  });

  test('tells its subscriber when it has ended, and takes no new one', async () => {
    await close('restored');
    await selling.end(own.listing.listingId);
    const { begin, call } = await open('restored');
    await begin();
    await expect.poll(async () => (await shown('restored')).warnings.map(english), patiently).toContain('The owner has ended this feed.');
    await call('subscription.stop', { subscriptionId });
    await expect(call('subscription.add', asked())).rejects.toMatchObject({ code: 'LISTING_ENDED' });
  });
});

test('no program has logged a fault', () => {
  const expected = [
    /: The budget is/,
    /: subscription 0x\w+: (working|late|stopped) \((?!error)/,
    /: Your table lacks 4 of the delivered periods/,
    /^buyer: Deliveries have disappeared from/,
  ];
  expect(faults.filter((line) => !expected.some((pattern) => pattern.test(line)))).toEqual([]);
});
