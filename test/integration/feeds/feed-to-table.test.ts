/** An owner and a buyer leave `vouchsafe run` going. A machine's readings reach the buyer's Delta table, and an order buys a dataset. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { commitPath } from '../../../core/features/feeds/tables/delta-log.ts';
import { archiveFinished } from '../../../core/features/subscriptions/archiving.ts';
import { dropExpired } from '../../../core/features/subscriptions/retention.ts';
import type { Subscriptions } from '../../../core/features/subscriptions/subscriptions.ts';
import { archiveOf } from '../../../core/platform/home/archive.ts';
import { KEPT_SECONDS } from '../../../core/platform/rules/market/market.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { openSubscriptions } from '../../../core/program/member/subscriptions.ts';
import { restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import { type CliMember, draft, memberAt } from '../../kit/commands/cli-member.ts';
import { type Service, serve } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { startWebhookServer } from '../../kit/services/webhook-server.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const firstHour = Math.floor(Date.now() / HOUR_MS) - 10;
const startOf = (hour: number) => new Date((firstHour + hour) * HOUR_MS);
const patiently = { timeout: 300_000, interval: 250 };

const running: Service[] = [];
let net: TradeNetwork;
let owner: CliMember;
let buyer: CliMember;
let source: InfluxSource;
let subscriptionId: string;

beforeAll(async () => {
  net = await startTradeNetwork();
  for (const openHome of [net.owner, net.buyer]) {
    await openHome.close();
    running.push(await serve(['run', '--home', openHome.home], 1, net.lock));
  }
  owner = memberAt(net.owner.home, net.lock);
  buyer = memberAt(net.buyer.home, net.lock);
});
afterAll(async () => {
  await Promise.all(running.map((service) => service.stop()));
  await net.end();
});

/** Reads the files that a Delta table's log names, and returns their rows in the order of time. */
async function rowsOf(table: string) {
  const rows = [];
  const commits = readdirSync(join(table, '_delta_log')).filter((name) => name.endsWith('.json'));
  for (const version of commits.keys()) {
    const [name = ''] = /period-\d+\.parquet/.exec(readFileSync(commitPath(table, version), 'utf8')) ?? [];
    rows.push(...(await parquetReadObjects({ file: await asyncBufferFromFile(join(table, name)) })));
  }
  return rows.toSorted((left, right) => left.time - right.time);
}

test('a subscription buys each period of a feed once, and writes its readings into the table', async () => {
  const port = await freePortsInARow(1);
  const { token } = await owner.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`);
  source = { port, token };
  const from = ['--from', startOf(0).toISOString()];
  const columns = ['--source', 'press', '--columns', 'press.heat=heat', '--between', 'heat=0..100'];
  const { link } = await owner.cli('feed', 'add', 'Press', ...columns, '--period', '1h', ...from, '--grace', '1s', '--price', '0.5');
  const table = join(net.folder, 'press');
  const limits = ['--budget', '1', ...from, '--until', startOf(100).toISOString()];
  ({ subscriptionId } = await buyer.cli('subscription', 'add', link, ...limits, '--into', table));

  const readings = [20.5, 21.25].map((heat, hour) => ({ time: startOf(hour), heat }));
  await sendLines(source, readings.map(({ time, heat }) => `press heat=${heat} ${time.getTime() / 1000}`).join('\n'));

  await expect.poll(() => rowsOf(table), patiently).toEqual(readings);
  await expect
    .poll(() => buyer.cli('subscription', 'show', subscriptionId), patiently)
    .toMatchObject({ state: 'used-up', paid: 2, spent: '1' });
  await expect.poll(() => owner.cli('feed', 'show', 'Press'), patiently).toMatchObject({ earned: '1' });
  const trackRecord = { delivered: 2, failed: 0, deliveredUntilMs: startOf(2).getTime() };
  expect(await buyer.cli('catalogue', 'show', link)).toMatchObject({ trackRecord });
});

test('the source, the feed and the subscription show the same readings', async () => {
  const series = [{ count: 2, least: 20.5, mean: 20.875, greatest: 21.25 }];
  expect(await owner.cli('view', 'source', 'press')).toMatchObject({ series, periods: [] });
  const until = ['--until', startOf(3).toISOString()];
  const states = (...all: string[]) => all.map((state) => ({ state }));
  expect(await owner.cli('view', 'feed', 'Press', ...until)).toMatchObject({ series, periods: states('sold', 'sold', 'no-data') });
  const file = join(net.folder, 'view.parquet');
  const bought = await buyer.cli('view', 'subscription', subscriptionId, ...until, '--series', 'heat', '--rows', '1', '--out', file);
  expect(bought).toMatchObject({ series, periods: states('paid', 'paid', 'missing'), rows: [[expect.any(String), '20.5']], totalRows: 2 });
  expect(await parquetReadObjects({ file: await asyncBufferFromFile(file) })).toMatchObject([{ heat: 20.5 }, { heat: 21.25 }]);
});

test('status shows the same health as the source, the feed and the subscription', async () => {
  const { health } = await buyer.cli('subscription', 'show', subscriptionId);
  expect(health).toMatchObject({ state: 'stopped', cause: 'used-up', needsAttention: true });
  expect((await buyer.cli('status')).health).toEqual([{ kind: 'subscription', id: subscriptionId, name: 'Press', ...health }]);
  expect((await owner.cli('status')).health).toMatchObject([
    { ...(await owner.cli('source', 'show', 'press')).health, kind: 'source', state: 'working' },
    { ...(await owner.cli('feed', 'show', 'Press')).health, kind: 'feed', state: 'working' },
  ]);
});

test('a running member accepts a webhook, and shows only the host of its URL', async () => {
  const hook = await startWebhookServer();
  writeFileSync(join(net.folder, 'url'), hook.url);
  await owner.cli('webhook', 'set', '--url-file', join(net.folder, 'url'));
  expect(hook.changes()[0]).toMatchObject({ cause: 'test' });
  expect(await owner.cli('webhook', 'show')).toEqual({ host: hook.host, waiting: expect.any(Number), failure: null });
  expect(await owner.cli('webhook', 'remove')).toMatchObject({ host: null });
});

test('an order waits while a delivery beyond the budget is on offer, and buys its dataset once the subscription stops', async () => {
  await sendLines(source, `press heat=22 ${startOf(2).getTime() / 1000}`);
  await expect.poll(() => owner.cli('feed', 'show', 'Press'), patiently).toMatchObject({ subscribers: [{ openOffers: 1 }] });
  const { datasetId } = await draft(owner);
  const { link } = await owner.cli('listing', 'add', datasetId, '--price', '1');
  const buy = (seconds: string) => buyer.cli('catalogue', 'buy', link, '--price', '1', '--wait', seconds);
  expect(await buy('0')).toMatchObject({ order: 'waiting', reason: expect.stringContaining('open deliveries of a subscription') });

  expect(await buyer.cli('subscription', 'stop', subscriptionId)).toMatchObject({ paid: 2, spent: '1' });
  const { offerId, order } = await buy('300');
  expect(order).toBe('paid');
  expect(await buyer.cli('purchase', 'received')).toContainEqual(expect.objectContaining({ offerId, rows: 40 }));
  expect(await buyer.cli('view', 'purchase', offerId, '--rows', '40')).toEqual(
    await owner.cli('view', 'dataset', datasetId, '--rows', '40'),
  );
});

test('a feed shows its open period, and the reading that keeps a period off sale', async () => {
  const atMs = startOf(5).getTime() + 7000;
  await sendLines(source, `press heat=140 ${atMs / 1000}\npress heat=-3 ${Math.floor(Date.now() / 1000)}`);
  await expect
    .poll(() => owner.cli('view', 'feed', 'Press', '--period', startOf(5).toISOString()), patiently)
    .toMatchObject({
      periods: [{ state: 'outside' }],
      cause: { series: 'heat', from: new Date(atMs).toISOString(), value: 140, bound: 100 },
    });
  expect(await owner.cli('view', 'feed', 'Press')).toMatchObject({ series: [{ count: 5, least: -3 }] });
});

test("deleting a delivery deletes the subscription's summaries of it", async () => {
  const folder = join(net.buyer.home, readdirSync(net.buyer.home).find((name) => name.startsWith('summaries-')) as string);
  expect(readdirSync(folder)).not.toEqual([]);
  const { periods } = await buyer.cli('subscription', 'show', subscriptionId, '--period', startOf(0).toISOString());
  await buyer.cli('purchase', 'delete', periods[0].offerId);
  expect(readdirSync(folder)).toEqual([]);
  expect(await buyer.cli('view', 'subscription', subscriptionId)).toMatchObject({ series: [{ count: 1, least: 21.25 }] });
});

test('a feed gets its chart from the first full period that is for sale, only if its owner has agreed', async () => {
  const from = ['--from', startOf(4).toISOString()];
  const columns = ['--source', 'press', '--columns', 'fan.load=load', '--unit', 'load=kW', '--between', 'load=0..100'];
  const choice = [...columns, '--period', '1h', ...from, '--grace', '1s', '--price', '0.5', '--check-on-delivery'];
  await owner.cli('feed', 'add', 'Plain fan', ...choice);
  const { link } = await owner.cli('feed', 'add', 'Fan', ...choice, '--chart-later');
  const limits = ['--budget', '5', '--from', startOf(7).toISOString(), '--until', startOf(100).toISOString()];
  const added = await buyer.cli('subscription', 'add', link, ...limits);

  const lines = (hour: number, rows: number, stepSeconds: number, load: number) =>
    Array.from({ length: rows }, (_, row) => `fan load=${load} ${startOf(hour).getTime() / 1000 + row * stepSeconds}`);
  // The first period is mostly empty, and the second misses its range.
  await sendLines(source, [lines(4, 25, 1, 5), lines(5, 30, 120, 500), lines(6, 60, 60, 6), lines(7, 40, 90, 7)].flat().join('\n'));

  await expect.poll(() => buyer.cli('subscription', 'show', added.subscriptionId), patiently).toMatchObject({ paid: 1, newVersion: null });
  expect(await buyer.cli('catalogue', 'list', 'power')).toMatchObject([
    { title: 'Fan', version: 2, preview: 'chart', rows: 60, sampleMs: 60_000 },
    { title: 'Plain fan', version: 1, preview: null },
  ]);
  expect(await owner.cli('feed', 'show', 'Fan')).toMatchObject({ subscribers: [{ version: 2 }] });
});

test("a gateway's buffer puts three hours on sale, and nothing changes them once they are sold", async () => {
  const send = (fields: string, fromMinute: number, toMinute: number, second = 0) => {
    const line = (_: unknown, row: number) => `mill ${fields} ${startOf(0).getTime() / 1000 + 60 * (fromMinute + row) + second}`;
    return sendLines(source, Array.from({ length: toMinute - fromMinute }, line).join('\n'));
  };
  await send('temp=70,code=0', 0, 180);
  await send('temp=72,code=404', 0, 180, 30);
  await send('kw=5', 0, 20);
  const columns = ['--source', 'press', '--columns', 'mill.temp=temp', 'mill.code=code', 'mill.kw=kw', '--column-take', 'kw=max'];
  const rows = ['--every', '1min', '--take', 'mean', '--coverage', '95', '--period', '1h', '--check-on-delivery'];
  const { link } = await owner.cli('feed', 'add', 'Mill', ...columns, ...rows, '--price', '0.1');
  const changed = await owner.cli('feed', 'change', 'Mill', '--grace', '1s', '--wait', '2h');
  expect(changed).toMatchObject({ version: 1, graceSeconds: 1, waitSeconds: 7200, keepDays: 90 });
  const table = join(net.folder, 'mill');
  const limits = ['--budget', '1', '--from', startOf(0).toISOString(), '--until', startOf(100).toISOString()];
  const added = await buyer.cli('subscription', 'add', link, ...limits, '--into', table);
  expect(added.takes).toEqual([
    { title: 'code', take: 'last' },
    { title: 'kw', take: 'max' },
  ]);
  subscriptionId = added.subscriptionId;
  const hours = async () => (await owner.cli('feed', 'show', 'Mill')).periods.slice(0, 3);
  await expect.poll(hours, patiently).toMatchObject(Array(3).fill({ state: 'outside' }));

  await send('kw=5', 20, 180);
  await expect.poll(hours, patiently).toMatchObject(Array(3).fill({ state: 'sold', rows: 60, late: 0 }));
  await expect.poll(() => rowsOf(table), patiently).toMatchObject(Array(180).fill({ temp: 71, code: 404, kw: 5 }));

  await send('kw=9', 0, 2, 10);
  await expect.poll(hours, patiently).toMatchObject([{ late: 2 }, { late: 0 }, { late: 0 }]);
  expect(await owner.cli('view', 'feed', 'Mill', '--series', 'kw')).toMatchObject({ series: [{ greatest: 5 }] });
});

test('new days off apply to a subscriber without its acceptance, but not to past periods', async () => {
  const [from, to] = [-48, 48].map((hour) => startOf(hour).toISOString().slice(0, 10));
  const { link, subscribers } = await owner.cli('feed', 'change', 'Mill', '--days-off', `${from}..${to}`, '--zone', 'Europe/Berlin');
  expect(subscribers).toMatchObject([{ version: 2 }]);
  const shown = await buyer.cli('subscription', 'show', subscriptionId);
  expect(shown).toMatchObject({ newVersion: null, hours: { daysOff: [{ from, to }] }, health: { cause: 'off-hours' } });
  expect(shown.periods[5].state).toBe('missing');
  expect((await buyer.cli('catalogue', 'show', link)).trackRecord.periods).toBeGreaterThanOrEqual(10);
  const { hours } = await owner.cli('feed', 'change', 'Mill', '--hours', 'Mon-Fri', '22:00-06:00');
  expect(hours).toMatchObject({ zone: 'Europe/Berlin', shifts: [{ to: '06:00' }], daysOff: [{ from, to }] });
  expect(await owner.cli('feed', 'change', 'Mill', '--no-hours')).toMatchObject({ version: 4, hours: null });
});

/** Opens the stopped buyer's home. Its housekeeping would otherwise wait for hundreds of deliveries, and for days. */
async function inHome<Result>(work: (program: MemberProgram, all: Subscriptions) => Promise<Result>): Promise<Result> {
  const openHome = await unlockMemberHome({ home: buyer.home, lock: net.lock });
  const program = await openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });
  return work(program, await openSubscriptions(program.member)).finally(() => program.close());
}

test('archived deliveries show, export, repair and restore as before', async () => {
  await Promise.all(running.splice(0).map((service) => service.stop()));
  expect(readdirSync(join(buyer.home, 'ciphertexts')).filter((name) => name !== 'download.lock')).toEqual([]);
  const shown = async ({ call }: MemberProgram) => {
    const offers = await call('offer.list', {});
    const payments = await call('offer.payments', {});
    expect(await call('offer.list', { offset: 1, limit: 2 })).toEqual({ ...offers, items: offers.items.slice(1, 3) });
    expect(await call('offer.payments', { limit: 0 })).toEqual({ ...payments, items: [] });
    return [
      await call('offer.list', { side: 'consumer', records: 'alone' }),
      await call('offer.list', { side: 'consumer', records: 'with-chain' }),
      new Set((await call('received.list', { search: 'kw' })).items),
      new Set(offers.items),
      new Set(payments.items),
      new Set((await call('received.list', {})).items),
      (await call('received.list', { limit: 1 })).total,
      await call('offer.earnings', { side: 'consumer' }),
      await call('subscription.periods', { subscriptionId, atMs: startOf(1).getTime() }),
      (await call('subscription.list', {})).map(({ paid, spent, months, state }) => ({ paid, spent, months, state })),
    ];
  };
  const before = await inHome(async (program, { all }) => {
    const lists = await shown(program);
    await archiveFinished(program.member, all, program.member.closing, 1);
    expect(await shown(program)).toEqual(lists);
    expect(program.member.openHome.membership.identity.hasArchive).toBe(true);
    return lists;
  });
  // The ordered dataset keeps its files.
  expect(readdirSync(join(buyer.home, 'received'))).toHaveLength(1);
  expect(readdirSync(buyer.home).filter((name) => name.startsWith('bought-'))).toHaveLength(1);

  const file = join(net.folder, 'buyer.backup');
  const { summary } = await saveBackup(await openForBackup(buyer.home, net.lock), file, net.lock.passphrase);
  buyer = memberAt(join(net.folder, 'restored'), net.lock);
  expect(await restoreBackup(file, net.lock.passphrase, buyer.home, net.lock)).toEqual({
    ...summary,
    received: 6,
    cancelledInvitations: 0,
  });
  await makeOpeningCheap(buyer.home, net.lock.passphrase);
  expect(await inHome(shown)).toEqual(before);
  expect(await buyer.cli('subscription', 'export', subscriptionId, join(net.folder, 'mill.csv'))).toMatchObject({ rows: 180 });
  const table = join(net.folder, 'mill');
  rmSync(table, { recursive: true });
  expect(await buyer.cli('subscription', 'change', subscriptionId, '--into', table)).toMatchObject({ notInTable: 0 });
  expect(readdirSync(table).filter((name) => name.endsWith('.parquet'))).toHaveLength(3);
});

test('--keep-days drops only old periods that are in the table, and never fetches them again', async () => {
  const table = join(net.folder, 'mill');
  const change = (...options: string[]) => buyer.cli('subscription', 'change', subscriptionId, ...options);
  const rowsInHome = async () => (await buyer.cli('view', 'subscription', subscriptionId, '--series', 'kw')).series[0].count;
  const drop = () => inHome(({ member }, open) => dropExpired(open.find(subscriptionId), open.all, startOf(26).getTime(), member.closing));
  const { listingId } = await buyer.cli('subscription', 'stop', subscriptionId);
  const limits = ['--budget', '1', '--from', startOf(1).toISOString(), '--until', startOf(100).toISOString()];
  const later = await buyer.cli('subscription', 'add', listingId, ...limits);
  expect(await change('--keep-days', '1')).toMatchObject({ keepDays: 1 });
  rmSync(table, { recursive: true });
  await drop();
  expect(await rowsInHome()).toBe(180);

  expect(await change('--into', table)).toMatchObject({ keepDays: 1, notInTable: 0 });
  await drop();
  // A later subscription of the second hour needs the same copy.
  expect(await rowsInHome()).toBe(120);
  await buyer.cli('subscription', 'change', later.subscriptionId, '--into', join(net.folder, 'later.csv'), '--keep-days', '1');
  await inHome((_, open) => open.find(later.subscriptionId).save({ announced: open.find(subscriptionId).record.announced }));
  await drop();
  expect(await rowsInHome()).toBe(60);
  rmSync(table, { recursive: true });
  expect(await change('--no-keep-days')).toMatchObject({ keepDays: null, paid: 3, notInTable: 2 });

  const { periods } = await buyer.cli('subscription', 'show', subscriptionId, '--period', startOf(2).toISOString());
  expect(await buyer.cli('view', 'purchase', periods[0].offerId, '--rows', '1')).toMatchObject({ totalRows: 60 });
  await buyer.cli('purchase', 'delete', periods[0].offerId);
  expect(await buyer.cli('purchase', 'received')).toHaveLength(3);
});

test('a home from the recovery phrase archives the deliveries that are too old to decrypt, and drops their files', async () => {
  const { listingId } = await buyer.cli('subscription', 'show', subscriptionId);
  const { phrase } = await buyer.cli('identity', 'phrase');
  // The storage nodes still have the encrypted files, but nobody gives out their keys.
  await net.wait(Number(KEPT_SECONDS) + 1);
  buyer = memberAt(join(net.folder, 'from-phrase'), net.lock);
  const networkFile = readFileSync(join(owner.home, 'network.json'), 'utf8');
  const { openHome } = await createMemberHome({ home: buyer.home, lock: net.lock, networkFile, phrase });
  await restoreMemberHome(openHome).finally(() => openHome.close());
  const limits = ['--budget', '1', '--from', startOf(0).toISOString(), '--until', startOf(1000).toISOString()];
  await buyer.cli('subscription', 'add', listingId, ...limits);

  await inHome(async ({ member, call }, { all }) => {
    const ciphertexts = () => readdirSync(join(buyer.home, 'ciphertexts'));
    const downloaded = ciphertexts().length;
    const payments = new Set((await call('offer.payments', {})).items);
    await archiveFinished(member, all, member.closing, 1);
    expect(archiveOf(buyer.home).total({}).count).toBe(3);
    expect(ciphertexts()).toHaveLength(downloaded - 3);
    expect(new Set((await call('offer.payments', {})).items)).toEqual(payments);
  });
});

test('a home that has lost its archive neither opens nor replaces its backup', async () => {
  rmSync(join(buyer.home, 'archive.sqlite'));
  await expect(unlockMemberHome({ home: buyer.home, lock: net.lock })).rejects.toMatchObject({ code: 'HOME_UNREADABLE' });
  const saving = saveBackup(await openForBackup(buyer.home, net.lock), join(net.folder, 'buyer.backup'), net.lock.passphrase);
  await expect(saving).rejects.toMatchObject({ code: 'HOME_UNREADABLE' });
});
