/** Follows delegates from their creation to their end, with one authority and with three (docs/spec/delegates.md). */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { createDelegateHome, grantDelegate, keepOnly } from '../../../core/features/delegates/creation.ts';
import { topUp } from '../../../core/features/delegates/maintenance.ts';
import { payOutEarnings } from '../../../core/features/delegates/own-work.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { requireDelegate } from '../../../core/platform/member/membership/delegate-records.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { shiftDate } from '../../kit/runner/shifted-clock.ts';
import { readProjectFile } from '../../tidy/project.ts';

const COIN = 10n ** 18n;
const DAY = 86_400;
const elsewhere: Hex = `0x${'77'.repeat(20)}`;
const warm: Requirement = { version: 2, slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [] }], keywords: [] };
const { signal } = new AbortController();
const programOf = (home: OpenHome) => openProgram(home, { notify: () => undefined, log: () => undefined, translate: english });
const inCoins = (wei: bigint | string) => Number(wei) / 1e18;
const networkFileOf = ({ home }: OpenHome) => readFileSync(join(home, 'network.json'), 'utf8');

describe('with one authority', () => {
  let net: TradeNetwork;
  let ada: MemberProgram;
  let page = '';
  beforeAll(async () => {
    net = await startTradeNetwork();
    ada = await programOf(net.owner);
  });
  afterAll(async () => {
    await ada.close();
    await net.end();
  });

  async function newDelegate(name: string, coins: bigint) {
    const grant = await grantDelegate(ada.member, { name, coins });
    await createDelegateHome({ home: join(net.folder, name), lock: net.lock }, grant);
    const view = async () => (await ada.call('delegate.list', {}, commandOptions)).find(({ number }) => number === grant.number);
    return { grant, view, number: grant.number, home: await net.reopen(name) };
  }

  test("creating a delegate is safe to repeat, and gives it none of the member's keys", async () => {
    const { grant, view, home } = await newDelegate('first', 2n * COIN);
    expect(await grantDelegate(ada.member, { name: 'first', coins: 2n * COIN })).toEqual(grant);
    expect(await view()).toMatchObject({ state: 'working', balance: String(2n * COIN), toppedUp: String(2n * COIN) });
    expect(JSON.stringify(grant)).not.toContain(net.owner.applied.applicationId);
    expect(home.membership.identity.phrase).toBeNull();
    const { call, member } = await programOf(home);
    for (const refused of [
      () => call('identity.enrol', { count: 1 }),
      () => call('identity.renew', {}),
      () => call('identity.apply', { realName: 'Eve', contact: 'none', roles: ['owner'] }),
      () => call('delegate.add', { name: 'nested', workingBalance: '0' }),
    ])
      await expect(refused()).rejects.toMatchObject({ code: 'DELEGATE_CANNOT' });
    await expect(grantDelegate(ada.member, { name: 'rich', coins: 1000n * COIN })).rejects.toMatchObject({
      code: 'CHAIN_INSUFFICIENT_FUNDS',
    });
    await keepOnly(member, COIN);
    expect(inCoins(await home.coins(grant.address))).toBeCloseTo(1, 2);
  });

  test('a delegate that keeps losing its coins is topped up by one working balance, and then its member must decide', async () => {
    const { number, view, home } = await newDelegate('leaky', 4n * COIN);
    const { account } = home.keysOf(0);
    const poll = async () => topUp(net.owner, await requireDelegate(net.owner.documents, number), 'if-low', signal);
    // The first top-up is interrupted after it is final, and before it is counted.
    const perform = net.owner.outbox.perform.bind(net.owner.outbox);
    vi.spyOn(net.owner.outbox, 'perform').mockImplementationOnce((...call) =>
      perform(...call).then(() => Promise.reject(new Error('cut'))),
    );
    const outcomes = [];
    for (let round = 0; round < 4; round++) {
      const value = ((await home.coins(account.address)) * 9n) / 10n;
      await home.outbox.performAgain('spend', account, { method: 'transfer', to: elsewhere, value });
      outcomes.push(await poll().catch(String));
    }
    expect(outcomes).toEqual(['Error: cut', true, false, false]);
    await grantDelegate(ada.member, { name: 'leaky', coins: 4n * COIN });
    expect(await view()).toMatchObject({ toppedUp: String(8n * COIN), topUpsLeft: '0', obstacle: { code: 'DELEGATE_TOP_UPS_USED' } });
    expect(await net.owner.coins(elsewhere)).toBeLessThan(8n * COIN);
    const changed = await ada.call('delegate.change', { number, workingBalance: String(COIN) });
    expect(changed).toMatchObject({ balance: String(COIN), topUpsLeft: String(COIN), obstacle: null });
  });

  test('a delegate sells and passes on its earnings, and a home restored from the phrase ends it', async () => {
    const { grant, number, view, home } = await newDelegate('gateway', 5n * COIN);
    const file = writeReadings(join(net.folder, 'readings.csv'), 20);
    const { datasetId } = await importTable(home, file, { pseudonymIndex: 0, units: new Map() });
    await advanceTable(home, datasetId);
    const offered = async () => {
      const terms = { price: String(10n * COIN), deadline: Math.floor(Date.now() / 1000) + DAY, exclusiveUntil: 0, everyReading: false };
      const { requestId } = await saveRequestDraft(net.buyer, warm, terms, 0);
      await publishRequest(net.buyer, requestId);
      const { offerId } = await draftSale(home, requestId, datasetId);
      await advanceSale(home, offerId);
      return offerId;
    };
    const offerId = await offered();
    await advanceBuying(net.buyer, BigInt(offerId), { buy: true, confirm: true });
    const payout = () => net.owner.coins(grant.payout);
    const before = await payout();
    expect([await payOutEarnings(home, signal), await payOutEarnings(home, signal)]).toEqual([true, false]);
    expect(inCoins((await payout()) - before)).toBeCloseTo(10, 1);
    expect(await view()).toMatchObject({ sales: 1, earned: String(10n * COIN) });
    expect(await ada.call('offer.earnings', { side: 'owner' })).toMatchObject([{ count: 1, wei: String(10n * COIN) }]);
    const month = (await ada.call('offer.earnings', { side: 'owner' }))[0]?.period;
    for (const asked of [{}, { period: month }, { period: month?.slice(0, 4) }, { period: '2020' }, { side: 'consumer' as const }])
      expect(await ada.call('offer.payments', { ...asked, limit: 0 })).toEqual({ ...(await ada.call('offer.payments', asked)), items: [] });
    const { items } = await ada.call('activity.list', { kind: 'money' });
    expect(items).toContainEqual(expect.objectContaining({ offerId, moved: { how: 'earned', wei: String(10n * COIN) } }));

    const open = await offered();
    await home.close();
    const joining = { home: join(net.folder, 'restored'), lock: net.lock, networkFile: networkFileOf(net.owner), phrase: net.owner.phrase };
    const restored = await programOf((await createMemberHome(joining)).openHome);
    try {
      await restored.call('identity.apply', { realName: 'owner', contact: 'owner', roles: ['owner'] });
      await restoreMemberHome(restored.member.openHome);
      expect(await restored.call('delegate.list', {})).toMatchObject([0, 1, 2].map((number) => ({ number, topUpsLeft: '0' })));
      const held = await payout();
      expect(await restored.call('delegate.end', { number })).toMatchObject({ state: 'ended', expires: null });
      expect(inCoins((await payout()) - held)).toBeCloseTo(5, 1);
    } finally {
      await restored.close();
    }
    expect((await net.buyer.trade.offer(BigInt(open)))?.state).toBe('unsold');
    expect((await net.buyer.chain.entity(grant.address))?.revoked).toBe(true);
    expect((await ada.call('identity.get', {})).state).toBe('enrolled');
    await expect(ada.call('delegate.change', { number, workingBalance: '1' })).rejects.toMatchObject({ code: 'DELEGATE_ENDED' });
  });

  test('the PKG revokes a pseudonym only for its own member', async () => {
    const keys = net.owner.delegateKeys(0);
    const asked = net.buyer.pkg.revocation(net.buyer.membership.applicationId(), keys);
    await expect(asked).rejects.toMatchObject({ code: 'PKG_PSEUDONYM_NOT_YOURS' });
  });

  test('the commands create and end a delegate beside `run`, which serves the metrics that the alerts and docs mention', async () => {
    await (await net.person('typist', 1)).close();
    const home = join(net.folder, 'typist');
    const folder = join(net.folder, 'press');
    const own = 'the passphrase of the press';
    const { passphrase } = net.lock;
    const create = (second: string, into = folder) =>
      vouchsafe(['delegate', 'create', into, '--home', home, '--coins', '3', '--json'], { passphrase: `${passphrase}\n${second}` });
    expect((await create(passphrase)).errors).toContain('must differ from yours');
    expect((await create('')).errors).toContain('needs a passphrase of its own');
    expect(JSON.parse((await create(own)).output)).toMatchObject({ name: 'press', state: 'working', balance: '3', topUpsLeft: '3' });
    const running = begin(['run', '--home', home, '--metrics', '0'], { passphrase });
    try {
      await running.says('ready: ');
      expect(JSON.parse((await create(own)).output)).toMatchObject({ toppedUp: '3' });
      expect((await create(own, join(net.folder, 'twin', 'press'))).errors).toContain('exists with another folder');
      page = await (await fetch(/metrics at (\S+)/.exec(running.transcript())?.[1] ?? '')).text();
      const mentioned = ['resources/prometheus/alerts.yml', 'docs/operate/monitor.md'].map(readProjectFile).join();
      for (const [name] of mentioned.matchAll(/vouchsafe_member_\w+/g)) expect(page).toContain(`# TYPE ${name} `);
      expect(page).toContain('vouchsafe_member_delegate_balance_coins{home="typist",delegate="0"} 3');
      expect(page).not.toMatch(/member_unreadable\{.*\} 1/);
      const ended = await vouchsafe(['delegate', 'end', 'press', '--home', home, '--json'], { passphrase });
      expect(JSON.parse(ended.output)).toMatchObject({ state: 'ended' });
    } finally {
      await running.end('SIGTERM');
    }
    expect((await vouchsafe(['identity', 'phrase', '--home', folder], { passphrase: own })).errors).toContain('This home is a delegate');
    expect((await vouchsafe(['identity', 'show', '--home', folder], { passphrase: own })).output).toContain('ended by its member');
  });

  test('promtool accepts the metrics page', () => {
    const { error, status, stderr } = spawnSync('promtool', ['check', 'metrics'], { input: page, encoding: 'utf8' });
    expect(error, 'This test needs promtool. On Debian: apt-get install prometheus').toBeUndefined();
    expect(page).toContain('# TYPE');
    expect(status, stderr).toBe(0);
  });

  test("a delegate warns before its enrolment ends, and its member's program renews it", async () => {
    const { view, home } = await newDelegate('old', COIN);
    const expires = (await view())?.expires ?? 0;
    const step = Math.ceil(expires - 59 * DAY - Date.now() / 1000);
    shiftDate(1000 * step);
    await net.wait(step);
    const { call } = await programOf(home);
    const problem = async () => (await call('identity.get', {}, commandOptions)).problem?.code;
    expect(await problem()).toBe('DELEGATE_EXPIRING');
    await ada.begin();
    await expect.poll(problem, { timeout: 120_000 }).toBeUndefined();
    expect((await view())?.expires).toBeGreaterThan(expires);
    shiftDate(-1000 * step);
  });
});

test('with three authorities, one that missed the enrolment helps to revoke', async () => {
  const net = await startAuthoritiesNetwork(3);
  const ada = await programOf(net.owner);
  try {
    const [, second, third] = net.companies.map(({ pkg }) => pkg) as [string, string, string];
    await net.stop(third);
    const { number, address } = await grantDelegate(ada.member, { name: 'gateway', coins: COIN });
    await net.stop(second);
    // Without a majority, the coins come back, and the revocation waits.
    await expect(ada.call('delegate.end', { number })).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
    expect(inCoins(await net.owner.coins(address))).toBeCloseTo(0, 1);
    await net.start(third);
    expect(await ada.call('delegate.end', { number })).toMatchObject({ state: 'ended' });
    expect((await net.buyer.chain.entity(address))?.revoked).toBe(true);
    expect((await net.owner.membership.application()).state).toBe('approved');
  } finally {
    await ada.close();
    await net.end();
  }
});
