/** A subscriber accepts a corrected feed, exports a stretch, and goes on after restores. No period is paid twice. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { createDelegateHome, grantDelegate } from '../../../core/features/delegates/creation.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import { type CliMember, memberAt } from '../../kit/commands/cli-member.ts';
import { begin, type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const COIN = 10n ** 18n;
const firstHour = Math.floor(Date.now() / HOUR_MS) - 20;
const msOf = (hour: number) => (firstHour + hour) * HOUR_MS;
const at = (hour: number) => new Date(msOf(hour)).toISOString();
const patiently = { timeout: 200_000, interval: 1500 };
const host = { notify: () => undefined, log: () => undefined, translate: english };

let net: TradeNetwork;
let selling: Service;
let owner: CliMember;
let buyer: CliMember;
let source: InfluxSource;
let link: string;
let id: string;
let terms: Hex;

const memberNamed = (name: string) => memberAt(join(net.folder, name), net.lock);
const attempt = ({ home }: CliMember, ...args: string[]) => vouchsafe(['subscription', ...args, '--home', home], net.lock);
const refusal = async (member: CliMember, ...args: string[]) => JSON.parse((await attempt(member, ...args, '--json')).output).error?.code;
/** Sends a reading every ten minutes. The values have too many digits to stay exact. */
const send = (hour: number, heat: number) =>
  sendLines(source, [0, 1, 2, 3, 4, 5].map((step) => `press heat=${heat / 3 ** step} ${msOf(hour) / 1000 + 600 * step}`).join('\n'));

/** Runs a home until its newest subscription matches, and its log has a delivery that starts or ends at `hour`. */
async function runUntil(member: CliMember, hour: number, expected: object): Promise<void> {
  const service = begin(['run', '--home', member.home], net.lock);
  try {
    await service.says(at(hour));
    await expect.poll(async () => (await member.cli('subscription', 'list'))[0], patiently).toMatchObject(expected);
  } finally {
    await service.end('SIGTERM');
  }
}

/** Restores the buyer from its phrase alone. */
async function restored(name: string) {
  const networkFile = readFileSync(join(buyer.home, 'network.json'), 'utf8');
  const { openHome } = await createMemberHome({ home: join(net.folder, name), lock: net.lock, networkFile, phrase: net.buyer.phrase });
  const program = await openProgram(openHome, host);
  await program.call('identity.apply', { realName: 'buyer', contact: 'buyer', roles: ['consumer'] });
  return { program, report: await restoreMemberHome(openHome) };
}

async function newDelegate({ member }: MemberProgram, name: string): Promise<void> {
  await createDelegateHome({ home: join(net.folder, name), lock: net.lock }, await grantDelegate(member, { name, coins: 4n * COIN }));
}

beforeAll(async () => {
  net = await startTradeNetwork();
  await net.owner.close();
  await net.buyer.close();
  selling = await serve(['run', '--home', net.owner.home], 1, net.lock);
  owner = memberAt(net.owner.home, net.lock);
  buyer = memberAt(net.buyer.home, net.lock);
  const port = await freePortsInARow(1);
  source = { port, token: (await owner.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  const columns = ['--source', 'press', '--columns', 'press.heat=heat', '--between', 'heat=0..100'];
  const periods = ['--period', '1h', '--from', at(0), '--grace', '1s'];
  ({ link } = await owner.cli('feed', 'add', 'Press', ...columns, ...periods, '--price', '0.5', '--unlisted', '--check-on-delivery'));
});
afterAll(async () => {
  await selling.stop();
  await net.end();
});

test('a subscriber keeps its price and conditions, and sees the new version, coverage and rounding', async () => {
  const limits = ['--budget', '3', '--from', at(0), '--until', at(100)];
  id = (await buyer.cli('subscription', 'add', link, ...limits, '--into', join(net.folder, 'press'), '--compact')).subscriptionId;
  await owner.cli('feed', 'change', 'Press', '--price', '1', '--between', 'heat=0..200', '--licence', 'CC-BY-4.0');
  await send(0, 20.5);
  await send(1, 150);
  await send(2, 90);
  await runUntil(buyer, 3, { paid: 2, spent: '1', compact: true, newVersion: { price: '1', changes: ['price', 'terms', 'conditions'] } });
  expect((await buyer.cli('subscription', 'show', id, '--period', at(2.5))).periods).toMatchObject([
    { rows: 6, coverage: 100, rounding: [expect.stringContaining('heat')], columns: [{}, { title: 'heat', values: 6 }] },
  ]);
  expect((await attempt(buyer, 'show', id)).output).toContain(`subscription accept ${id} 2 --price 1 --terms 0x`);
});

test('accepting a new version needs its price and terms, keeps the amount spent, and also applies to an older backup', async () => {
  const backup = memberNamed('backup');
  cpSync(buyer.home, backup.home, { recursive: true });
  terms = (await buyer.cli('subscription', 'show', id)).newVersion.terms;
  expect(await refusal(buyer, 'accept', id, '2', '--terms', terms)).toBe('LISTING_CHANGED');
  expect(await refusal(buyer, 'accept', id, '2', '--price', '1')).toBe('TERMS_OF_USE_NOT_AGREED');
  const accept = () => buyer.cli('subscription', 'accept', id, '2', '--price', '1', '--terms', terms);
  const accepted = { version: 2, spent: '1', budget: '3', newVersion: null };
  expect([await accept(), await accept()]).toMatchObject([accepted, accepted]);
  await runUntil(backup, 1, { version: 2, paid: 3, spent: '2', notInTable: 0 });
});

test('an export can start and end inside a period, reports missing periods, and does not change the table', async () => {
  const into = join(net.folder, 'press');
  const file = join(net.folder, 'stretch.csv');
  expect(await buyer.cli('subscription', 'export', id, file, '--from', at(0.5), '--until', at(2.5))).toMatchObject({
    periods: 2,
    rows: 6,
    warnings: expect.arrayContaining([expect.stringContaining('lacks 1 of the delivered periods')]),
  });
  expect(await refusal(buyer, 'export', id, file)).toBe('FILE_EXISTS');
  expect(await refusal(buyer, 'export', id, join(into, 'all.parquet'))).toBe('EXPORT_NOT_POSSIBLE');
  expect(await buyer.cli('subscription', 'list')).toMatchObject([{ into }]);
});

test('a restore from the phrase continues the subscription with its version and budget', async () => {
  const { program, report } = await restored('second');
  await newDelegate(program, 'lost');
  await program.close();
  expect(report.restored).toContainEqual({ kind: 'subscription', id, state: 'found', known: false });
  const second = memberNamed('second');
  expect(await second.cli('subscription', 'found', '--link', link)).toMatchObject([{ title: 'Press', budgetLeft: '1', next: at(3) }]);
  expect(await refusal(second, 'continue', id)).toBe('LISTING_NEEDS_LINK');
  const table = join(net.folder, 'again.csv');
  await second.cli('subscription', 'continue', id.slice(0, 12), '--link', link, '--into', table);
  await send(3, 30);
  await send(4, 40);
  await runUntil(second, 4, { subscriptionId: id, state: 'used-up', paid: 4, spent: '3' });
  expect(readFileSync(table, 'utf8').trim().split('\n')).toHaveLength(1 + 4 * 6);
  await second.cli('subscription', 'stop', id);
});

test('after a restore, the member and a new delegate ask before paying again for periods that a lost delegate bought', async () => {
  const lost = memberNamed('lost');
  const adding = ['add', link, '--terms', terms, '--budget', '3', '--from', at(4), '--until', at(100)];
  await lost.cli('subscription', ...adding);
  await runUntil(lost, 4, { paid: 1 });
  // The member's own home knows this delegate as a working one.
  expect(await refusal(memberNamed('second'), ...adding)).toBe('PERIODS_BOUGHT_BEFORE');
  expect(await memberNamed('second').cli('delegate', 'deliveries', 'lost')).toMatchObject([{ side: 'consumer', price: '1' }]);
  const { program: vault } = await restored('third');
  await newDelegate(vault, 'new');
  await vault.call('delegate.end', { number: 0 });
  const found = { delegate: { number: 0, isEnded: true }, budgetLeft: String(2n * COIN), nextMs: msOf(5) };
  expect(await vault.call('subscription.found', { listing: link })).toMatchObject([found]);

  expect(await refusal(memberNamed('new'), ...adding)).toBe('PERIODS_BOUGHT_BEFORE');
  const delegate = await openProgram(await net.reopen('new'), host);
  const otherBuyers = await vault.call('subscription.buyers', { listing: link });
  const asked = { listing: link, terms, otherBuyers, pseudonymIndex: 0, budget: found.budgetLeft, untilMs: msOf(100) };
  for (const hour of [0, 4])
    await expect(delegate.call('subscription.add', { ...asked, fromMs: msOf(hour) })).rejects.toMatchObject({
      code: 'PERIODS_BOUGHT_BEFORE',
    });
  await delegate.call('subscription.add', { ...asked, fromMs: found.nextMs });
  // A window's query may miss the newest blocks of another home.
  await expect.poll(() => vault.call('subscription.found', {}), patiently).toEqual([]);
  await delegate.close();
  await vault.close();

  const third = memberNamed('third');
  expect(await refusal(third, ...adding)).toBe('PERIODS_BOUGHT_BEFORE');
  const earlier = await third.cli('subscription', ...adding, '--from', at(0), '--until', at(4));
  expect(await refusal(third, 'change', earlier.subscriptionId, '--until', at(9))).toBe('PERIODS_BOUGHT_BEFORE');
  expect(await third.cli('subscription', ...adding, '--pay-again')).toMatchObject({ state: 'running' });
});

test('a subscription that the user has stopped is not found once its delegate has ended', async () => {
  const third = memberNamed('third');
  const subscribeWith = async (name: string) => {
    const delegate = memberAt(join(net.folder, name), { passphrase: 'the passphrase of a delegate' });
    const creator = memberAt(third.home, { passphrase: `${net.lock.passphrase}\nthe passphrase of a delegate` });
    await creator.cli('delegate', 'create', delegate.home, '--coins', '2');
    const adding = ['subscription', 'add', link, '--terms', terms, '--budget', '1', '--from', at(4), '--until', at(100)];
    await expect(delegate.cli(...adding)).rejects.toThrow('--pay-again');
    const { subscriptionId } = await delegate.cli(...adding, '--pay-again');
    return () => delegate.cli('subscription', 'stop', subscriptionId);
  };
  const stopLate = await subscribeWith('late');
  await third.cli('delegate', 'end', 'late');
  await stopLate();
  expect(await third.cli('subscription', 'found')).toEqual([]);

  const stopEarly = await subscribeWith('early');
  await stopEarly();
  await third.cli('delegate', 'end', 'early');
  await (await restored('fourth')).program.close();
  expect(await memberNamed('fourth').cli('subscription', 'found')).toEqual([]);
});
