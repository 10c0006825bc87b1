/** A buyer has two subscriptions, a shared feed and a shared dataset on one account. A block wakes only those that it concerns. */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { Task } from '../../../core/platform/scheduler/task.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const COIN = 10n ** 18n;
const fromMs = (Math.floor(Date.now() / HOUR_MS) - 3) * HOUR_MS;
const patiently = { timeout: 300_000, interval: 250 };

const wake = vi.spyOn(Task.prototype, 'wake');
const faults: string[] = [];
const ids = { press: '', oven: '', shared: '', invitation: '', dataset: '', successor: '' };
const limits = { budget: String(9n * COIN), fromMs, untilMs: fromMs + 100 * HOUR_MS, pseudonymIndex: 0 };
let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let source: InfluxSource;

const open = (openHome: OpenHome) =>
  openProgram(openHome, {
    notify: () => undefined,
    log: (line) => void faults.push(line),
    logHealth: () => undefined,
    translate: english,
  });
const write = (machine: string, hour: number) => sendLines(source, `${machine} heat=20.5 ${(fromMs + hour * HOUR_MS) / 1000}`);
const shown = (subscriptionId: string) => buyer.call('subscription.get', { subscriptionId }, commandOptions);

/** Returns the names in {@link ids} whose tasks the buyer's running program has woken during this test. */
async function woken(): Promise<string[]> {
  await buyer.member.openHome.index.catchUp();
  await buyer.member.scheduler.idle();
  const tasks = (wake.mock.contexts as Task[]).filter(({ isActive }) => isActive).map(({ options }) => options.name);
  return Object.entries(ids).flatMap(([name, id]) =>
    tasks.includes(`subscription ${id}`) || tasks.includes(`invitation ${id}`) ? name : [],
  );
}

async function shareDataset(): Promise<string> {
  const file = writeReadings(join(net.folder, 'readings.csv'), 5);
  const { datasetId } = await owner.call('dataset.import', { path: file, columns: null, pseudonymIndex: 0 });
  const path = join(net.folder, 'dataset-invitation');
  const { shareId } = await owner.call('share.add', { datasetId, with: 'buyer', path });
  await buyer.call('invitation.accept', { invitation: readFileSync(path, 'utf8') });
  return shareId;
}

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await open(net.owner);
  buyer = await open(net.buyer);
  await owner.begin();
  const port = await freePortsInARow(1);
  source = { port, token: (await owner.call('source.add', { name: 'plant', url: `influx://127.0.0.1:${port}` })).token ?? '' };
  const periods = { periodSeconds: 3600, fromMs, graceSeconds: 1, waitSeconds: 86_400 };
  const terms = { price: String(COIN), admits: 'all', checkOnDelivery: true, pseudonymIndex: 0 } as const;
  for (const name of ['press', 'oven'] as const) {
    await write(name, 0);
    const columns = [{ series: `${name}.heat` }];
    const { link } = await owner.call('feed.add', { name, source: 'plant', columns, between: [], ...periods, ...terms });
    ids[name] = (await buyer.call('subscription.add', { listing: link, ...limits })).subscriptionId;
  }
  const path = join(net.folder, 'invitation');
  ids.invitation = (await owner.call('share.add', { feed: 'oven', fromMs: 0, with: 'buyer', path })).shareId;
  ids.shared = (await buyer.call('invitation.accept', { invitation: readFileSync(path, 'utf8') })).subscriptionId ?? '';
  ids.dataset = await shareDataset();
  await buyer.close();
  cpSync(join(net.folder, 'buyer'), join(net.folder, 'second'), { recursive: true });
  buyer = await open(await net.reopen('buyer'));
  await buyer.begin();
  await woken();
});
beforeEach(() => void wake.mockClear());
afterAll(async () => {
  await Promise.all([owner.close(), buyer.close()]);
  await net.end();
});

test('a delivery wakes only its own subscription', async () => {
  await write('press', 1);
  await expect.poll(() => shown(ids.press), patiently).toMatchObject({ paid: 1 });
  expect(await woken()).toEqual(['press']);
  expect(faults).toEqual([]);
});

test('the brief list of subscriptions shows the same period states as the full list', async () => {
  const states = async (brief: boolean) =>
    (await buyer.call('subscription.list', { brief })).map(({ recent }) =>
      recent.slice(0, 3).map(({ startMs, state }) => [startMs, state]),
    );
  expect(await states(true)).toEqual(await states(false));
});

test('a budget change and a stop on another computer wake only the affected subscriptions', async () => {
  const second = await open(await net.reopen('second'));
  await second.call('subscription.change', { subscriptionId: ids.oven, budget: String(2n * COIN) });
  await second.call('subscription.stop', { subscriptionId: ids.shared });
  await second.close();
  expect(await woken()).toEqual(['oven', 'shared', 'invitation']);
  expect(await shown(ids.oven)).toMatchObject({ budget: String(2n * COIN) });
  expect(await shown(ids.shared)).toMatchObject({ state: 'stopped' });
});

test("a stopped subscription sleeps through its successor's deliveries", async () => {
  await buyer.call('subscription.stop', { subscriptionId: ids.press });
  const { link } = await owner.call('feed.get', { name: 'press' });
  ids.successor = (await buyer.call('subscription.add', { listing: link, ...limits, fromMs: fromMs + HOUR_MS })).subscriptionId;
  await woken();
  wake.mockClear();
  await write('press', 2);
  await expect.poll(() => shown(ids.successor), patiently).toMatchObject({ paid: 1 });
  expect(await woken()).toEqual(['successor']);
});

test.each(['owner', 'buyer'] as const)('revoking the %s wakes all subscriptions', async (name) => {
  await net.withOperator((operator) => operator.decide(net[name].applied.applicationId as Hex, 'revoke', 'unpaid'));
  expect(await woken()).toEqual(['press', 'oven', 'shared', 'invitation', 'successor']);
  expect(await shown(ids.successor)).toMatchObject({ state: 'ended' });
});
