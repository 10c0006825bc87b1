/** A buyer keeps what it has paid for while the owner changes the listing: after a stop, and after a restore from the recovery phrase. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { columnsHash, deliveryOf } from '../../../core/features/listings/rules/delivery.ts';
import type { Selling } from '../../../core/features/listings/selling/listings.ts';
import type { ListingDraft } from '../../../core/features/listings/selling/own-listings.ts';
import { periodRange } from '../../../core/features/periods/rules/periods.ts';
import type { SubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { openSelling } from '../../../core/program/member/open-selling.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { HOUR_MS } from '../../kit/feeds/feed-scene.ts';
import { wakeOnBlocks } from '../../kit/networks/block-wake.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { shiftDate } from '../../kit/runner/shifted-clock.ts';

const DAY_MS = 24 * HOUR_MS;
const PRICE = 10n ** 17n;
const FIRST = Math.floor(Date.now() / HOUR_MS) - 10;
const cadence = { periodSeconds: 3600, zone: null, every: null };
const patiently = { timeout: 300_000, interval: 500 };

type Column = ListingDraft['columns'][number];
const time: Column = { kind: 'time', title: 'time', unit: 's' };
const heat: Column = { kind: 'number', title: 'heat', unit: 'Cel' };
const force: Column = { kind: 'number', title: 'force', unit: 'N' };
const heatInKelvin: Column = { ...heat, unit: 'K' };

let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let selling: Selling;
let link = '';
let subscriptionId = '';
const notices: string[] = [];
const faults: unknown[] = [];

const table = (name: string) => join(net.folder, `${name}.csv`);
const shown = () => buyer.call('subscription.get', { subscriptionId });
const paidIn = ({ recent }: SubscriptionView) => recent.filter(({ state }) => state === 'paid');
const writeInto = (name: string) => buyer.call('subscription.into', { subscriptionId, path: table(name) });

/** Returns the lines of a table without their times. */
function linesOf(name: string): string[] {
  const lines = readFileSync(table(name), 'utf8').trim().split('\n');
  return lines.map((line) => line.slice(line.indexOf(',') + 1));
}

async function open(openHome: OpenHome): Promise<MemberProgram> {
  const notify = (event: string, value: unknown) => void (event === 'notice' && notices.push(english((value as Notice).body)));
  const program = await openProgram(openHome, { notify, log: () => undefined, translate: english });
  wakeOnBlocks(program.member, (error) => void faults.push(error));
  return program;
}

/** Records one row, whose values are the number of its hour. */
async function record(hour: number, series: readonly Column[]): Promise<Hex> {
  const path = table(`hour-${hour}`);
  const row = [new Date((FIRST + hour) * HOUR_MS).toISOString(), ...series.map(() => hour)];
  writeFileSync(path, `time,${series.map(({ title }) => title)}\n${row}\n`);
  const units = new Map(series.map(({ title, unit }) => [title, unit]));
  const { datasetId } = await importTable(net.owner, path, { pseudonymIndex: 0, units });
  await advanceTable(net.owner, datasetId);
  return datasetId;
}

/**
 * Publishes a version with a new price and a new range for its last column, and puts one hour on sale.
 * `feed change` only adds columns, but the format of listings allows any change. `delivered` are the columns of the offer and its data.
 */
async function sellHour(hour: number, series: readonly Column[], delivered = series): Promise<void> {
  const columns = [time, ...series];
  const { title, unit } = series.at(-1) as Column;
  const own = await selling.publish({
    salt: `0x${'01'.repeat(32)}`,
    pseudonymIndex: 0,
    title: 'Press',
    description: '',
    keywords: [],
    rows: 1,
    period: null,
    columns,
    terms: null,
    price: String(BigInt(hour) * PRICE),
    admits: 'link',
    everyReading: false,
    conditions: {
      version: 2,
      slots: [{ asks: title, kind: 'number', unit, claims: [{ fact: 'least', atLeast: `${hour}` }] }],
      keywords: [],
    },
    datasetId: null,
    feed: { cadence, firstPeriod: FIRST, columns: columnsHash(columns) },
  });
  link = own.link;
  const { listingId, version } = own.listing;
  const period = FIRST + hour;
  const item = {
    datasetId: await record(hour, delivered),
    delivery: deliveryOf(listingId, period, periodRange(cadence, period), delivered),
  };
  selling.supply(listingId, { next: ({ listing, isDue }) => (listing.version === version && isDue(period) ? [item] : []) });
}

async function subscribe(into: string): Promise<SubscriptionView> {
  const limits = { fromMs: 0, untilMs: Date.now() + DAY_MS, budget: String(100n * PRICE) };
  const view = await buyer.call('subscription.add', { listing: link, pseudonymIndex: 0, ...limits, path: table(into) });
  subscriptionId = view.subscriptionId;
  return view;
}

async function buyOneAndStop(into: string): Promise<void> {
  await subscribe(into);
  await expect.poll(shown, patiently).toMatchObject({ paid: 1 });
  await buyer.call('subscription.stop', { subscriptionId });
}

/** Replaces the buyer by a new home. Its background work has not begun, as in a single command. */
async function restoreFromPhrase(name: string): Promise<void> {
  const { phrase } = buyer.member.openHome;
  await buyer.close();
  const { openHome } = await createMemberHome({
    home: join(net.folder, name),
    lock: net.lock,
    artifactFolder: join(net.folder, 'network', 'artifacts'),
    networkFile: readFileSync(join(net.folder, 'network', 'network.json'), 'utf8'),
    phrase,
  });
  await restoreMemberHome(openHome);
  buyer = await open(openHome);
}

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await open(net.owner);
  const { member } = owner;
  const onFault = (error: unknown) => void (member.closing.aborted || faults.push(error));
  selling = await openSelling(member, onFault);
  member.agenda.begin();
  selling.begin();
  buyer = await open(net.buyer);
  await buyer.begin();
});
afterAll(async () => {
  await Promise.all([buyer.close(), owner.close(), selling.close()]);
  await net.end();
  expect(faults).toEqual([]);
});

const threeHours = ['heat (K),heat (Cel),force (N)', ',1,', ',2,2', '3,,'];

test('a new subscription gets the periods that were paid before a column was added', async () => {
  await sellHour(1, [heat]);
  await buyOneAndStop('first');
  await sellHour(2, [heat, force]);
  await buyOneAndStop('second');
  expect(linesOf('second')).toEqual(['heat (Cel),force (N)', '1,', '2,2']);
});

test('a removed column keeps its values in the table, and a changed unit gets a new column', async () => {
  await sellHour(3, [heatInKelvin]);
  await buyOneAndStop('third');
  expect(linesOf('third')).toEqual(threeHours);
});

test('a stopped subscription writes the periods of earlier subscriptions, and marks those that a later one bought', async () => {
  await buyer.close();
  buyer = await open(await net.reopen('buyer'));
  subscriptionId = (await buyer.call('subscription.list', {}))[1]?.subscriptionId ?? '';
  const view = await writeInto('second-again');
  expect(linesOf('second-again')).toEqual(linesOf('second'));
  expect(view.warnings).toEqual([]);
  expect(paidIn(view).map(({ reason }) => reason && english(reason))).toEqual([
    null,
    null,
    'A later subscription has received this period.',
  ]);
});

test('a home restored from the recovery phrase gets the periods of all listing versions without paying again', async () => {
  await restoreFromPhrase('restored');
  const view = await subscribe('restored');
  expect(view.notInTable).toBe(3);
  expect(view.warnings.map(english)).toEqual(['Deliveries arrive only while "vouchsafe run" is running.']);
  await buyer.begin();
  await expect.poll(() => linesOf('restored'), patiently).toEqual(threeHours);
  await expect.poll(shown, patiently).toMatchObject({ spent: '0', notInTable: 0, warnings: [] });
  await buyer.call('subscription.stop', { subscriptionId });
});

test('a manually bought offer that contradicts its listing version stays out of the table, with a warning and a notice', async () => {
  await sellHour(4, [heat, force], [heatInKelvin, force]);
  await subscribe('restored');
  const offered = async () => (await shown()).recent[4]?.offerId ?? '';
  await expect.poll(offered, patiently).not.toBe('');
  await buyer.call('purchase.accept', { offerId: await offered() });
  const warning = 'Your table lacks 1 of the delivered periods. The offer names other times or columns than this period of the feed has.';
  await expect.poll(async () => (await shown()).warnings.map(english), patiently).toEqual([warning]);
  await expect.poll(() => notices.filter((notice) => notice === warning), patiently).toHaveLength(1);
  expect(linesOf('restored')).toEqual(threeHours);
});

let datasetLink = '';
async function order() {
  const { price } = (await buyer.call('listing.get', { listing: datasetLink })).priced;
  return buyer.call('order.place', { listing: datasetLink, price, pseudonymIndex: 0, waitSeconds: 300 });
}

test('a home restored from the recovery phrase finds its paid order, and does not pay again at the new price', async () => {
  const dataset = { datasetId: await record(5, [heat]), keywords: [], admits: 'all' as const, checkOnDelivery: true };
  datasetLink = (await owner.call('listing.add', { ...dataset, price: String(PRICE) })).priced.link;
  const paid = await order();
  expect(paid).toMatchObject({ state: 'paid', reason: null });
  await owner.call('listing.add', { ...dataset, price: String(2n * PRICE) });
  await restoreFromPhrase('ordering');
  expect(await order()).toEqual({ ...paid, deadline: expect.any(Number) });
});

test('a paid order says that its data is deleted', async () => {
  await buyer.call('received.delete', { offerId: (await order()).offerId ?? '' });
  const { items } = await buyer.call('order.list', {});
  expect(items.map(({ reason }) => reason && english(reason))).toEqual(['The data of this purchase is deleted from this computer.']);
});

test('periods that the storage nodes have dropped are reported, unless the table has them', async () => {
  shiftDate(60 * DAY_MS);
  await net.wait((60 * DAY_MS) / 1000);
  await restoreFromPhrase('late');
  const reason = 'The data is not on this computer, and the storage nodes keep it for only 30 days. A backup may still have it.';
  expect((await subscribe('late')).warnings.map(english)).toContain(`Your table lacks 4 of the delivered periods. ${reason}`);
  expect((await writeInto('restored')).warnings.map(english)).toContain(`Your table lacks 1 of the delivered periods. ${reason}`);
});
