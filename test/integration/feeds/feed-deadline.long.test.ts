/** A feed with a deadline goes through an outage and a restore without subscribers. A buyer subscribes a week later. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { ClosedPeriods } from '../../../core/features/feeds/selling/closed-periods.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceTable } from '../../../core/trade/datasets/tables.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { HOUR_MS } from '../../kit/feeds/feed-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { movableClock } from '../../kit/runner/shifted-clock.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 120_000, interval: 500 };
const firstMs = Math.ceil(Date.now() / HOUR_MS) * HOUR_MS;
const msAt = (hour: number) => firstMs + hour * HOUR_MS;
const notices: string[] = [];

let net: TradeNetwork;
let moveClock: (byMs: number) => void;
let owner: MemberProgram;
let buyer: MemberProgram | undefined;
let source: InfluxSource;
let listingId: Hex;

async function start(home: string): Promise<MemberProgram> {
  const notify = (event: string, value: unknown) => void (event === 'notice' && notices.push(english((value as Notice).title)));
  const program = await openProgram(await net.reopen(home), { notify, log: () => undefined, translate: english });
  await program.begin();
  return program;
}

async function skipTo(hour: number): Promise<void> {
  const seconds = Math.ceil((msAt(hour) - Date.now()) / 1000);
  moveClock(1000 * seconds);
  await net.wait(seconds);
}

async function restartAt(hour: number, home = 'owner'): Promise<void> {
  await owner.close();
  await skipTo(hour);
  owner = await start(home);
}

const send = (hour: number, heat = 20) => sendLines(source, `press heat=${heat} ${msAt(hour) / 1000}`);
const health = async () => (await owner.call('feed.get', { name: 'Press' })).health;
const missedNotices = () => notices.filter((title) => title.includes('missed a deadline'));

async function states(count: number): Promise<string[]> {
  const { items } = await owner.call('feed.periods', { name: 'Press' });
  return items
    .map(({ state }) => state)
    .reverse()
    .slice(0, count);
}

function records(): Promise<number> {
  const { index, keysOf } = owner.member.openHome;
  return index.read((tables) => tables.named('DataRecorded', keysOf(0).account.address).length);
}

async function deliveries() {
  const page = await buyer?.call('subscription.list', {});
  return page?.[0]?.recent.map(({ state, reason }) => (reason === null ? state : `${state}: ${english(reason)}`));
}

beforeAll(async () => {
  net = await startTradeNetwork();
  await Promise.all([net.owner.close(), net.buyer.close()]);
  moveClock = movableClock(join(net.folder, 'clock'));
  await skipTo(0.5);
});
afterAll(async () => {
  await Promise.all([owner.close(), buyer?.close()]);
  await net.end();
});

test('the listing shows the deadline, also after a change', async () => {
  const { cli } = memberAt(net.owner.home, net.lock);
  const port = await freePortsInARow(1);
  source = { port, token: (await cli('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  const columns = ['--source', 'press', '--columns', 'press.heat=heat', '--between', 'heat=0..100', '--check-on-delivery'];
  const periods = ['--period', '1h', '--grace', '1s', '--wait', '1min', '--record-within', '1h'];
  ({ listingId } = await cli('feed', 'add', 'Press', ...columns, ...periods, '--price', '1'));
  expect(await cli('feed', 'change', 'Press', '--price', '0.5')).toMatchObject({ recordWithinSeconds: 3600 });
  expect(await cli('catalogue', 'show', listingId)).toMatchObject({ version: 2, recordWithinSeconds: 3600 });
});

test('an outage makes two periods overdue, with one notice, and the third is recorded without a subscriber', async () => {
  await skipTo(3.2);
  owner = await start('owner');
  for (const hour of [0, 1]) await send(hour);
  await expect.poll(() => states(2), patiently).toEqual(['overdue', 'overdue']);
  await expect.poll(health, patiently).toMatchObject({ state: 'late', cause: 'overdue' });
  await restartAt(3.4);
  await send(2);
  await expect.poll(records, patiently).toBe(1);
  await expect.poll(health, patiently).toMatchObject({ state: 'working' });
  expect(missedNotices()).toHaveLength(1);
});

test('a period outside the conditions is recorded once new conditions allow it', async () => {
  await restartAt(4.2);
  await send(3, 120);
  await expect.poll(() => states(4), patiently).toEqual(['overdue', 'overdue', 'waiting', 'outside']);
  expect(await records()).toBe(1);
  await owner.call('feed.change', { name: 'Press', between: [{ title: 'heat', low: '0', high: '150' }] });
  await expect.poll(records, patiently).toBe(2);
});

test('a record that waits for the storage nodes shows in the health, and survives a restart', async () => {
  await restartAt(5.2);
  for (const node of net.services.proxies) await net.stop(node);
  await send(4);
  await expect.poll(health, patiently).toMatchObject({ state: 'late', cause: 'offline' });
  await owner.close();
  cpSync(net.owner.home, join(net.folder, 'backup'), { recursive: true });
  for (const node of net.services.proxies) await net.start(node);
  owner = await start('owner');
  await expect.poll(records, patiently).toBe(3);
});

test('a buyer who subscribes a week later gets the periods that were recorded in time, also from a restored owner', async () => {
  await restartAt(7 * 24, 'backup');
  const times = ['--from', new Date(msAt(0)).toISOString(), '--until', new Date(msAt(5)).toISOString()];
  const subscribe = (within: string) =>
    memberAt(net.buyer.home, net.lock).cli('subscription', 'add', listingId, '--budget', '5', ...times, '--record-within', within);
  await expect(subscribe('59min')).rejects.toThrow('LISTING_RECORDS_LATER');
  expect(await subscribe('2h')).toMatchObject({ recordWithinSeconds: 3600 });
  buyer = await start('buyer');
  const missing = 'missing: The owner has not offered this period.';
  await expect.poll(deliveries, patiently).toEqual([missing, missing, 'paid', 'paid', 'paid']);
  expect([await records(), missedNotices().length]).toEqual([3, 1]);
});

test('the buyer refuses a late record, also one that states an early time', async () => {
  const closed = await new ClosedPeriods(owner.member, listingId).open();
  const clock = { nowMs: () => msAt(1) };
  const backdating = new Proxy(owner.member.openHome, { get: (home, name) => (name === 'clock' ? clock : Reflect.get(home, name)) });
  const work = await advanceTable(backdating, (await closed.get(firstMs / HOUR_MS))?.datasetId as Hex);
  expect(work).toMatchObject({ state: 'ready', recordedAt: msAt(1) / 1000 });
  await owner.close();
  // This owner ignores its deadline.
  vi.spyOn(ClosedPeriods.prototype, 'timings').mockResolvedValue(new Map());
  owner = await start('backup');
  const late = 'missing: This period was recorded after its deadline.';
  await expect.poll(deliveries, patiently).toEqual([late, late, 'paid', 'paid', 'paid']);
});
