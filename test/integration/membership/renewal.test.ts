/** Tests enrolments on a chain with fees, and renewals while the clocks of the member, the services and the chain move on. */
import { join } from 'node:path';
import { toBeHex } from 'ethers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { renewalSeconds } from '../../../core/platform/member/home/renewal-time.ts';
import { renewIfDue } from '../../../core/platform/member/membership/identity/renewal.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { listDataset, readCatalogue } from '../../../core/trade/market/catalogue/entries.ts';
import { STARTING_WEI, startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { shiftDate } from '../../kit/runner/shifted-clock.ts';

const DAY = 86_400;
let net: TradeNetwork;
let owner: OpenHome;
let provider: ChainProvider;
let program: MemberProgram;
const notices: Notice[] = [];

const addressOf = (index: number) => owner.keysOf(index).account.address;
const setCoins = (index: number, wei: bigint) => provider.send('anvil_setBalance', [addressOf(index), toBeHex(wei)]);
const dates = async () => (await owner.membership.terms()).map(({ expires }) => expires);
const identity = () => program.call('identity.get', {});

async function moveTo(seconds: number): Promise<void> {
  const step = Math.ceil(seconds - Date.now() / 1000);
  shiftDate(1000 * step);
  await net.wait(step);
}

beforeAll(async () => {
  net = await startTradeNetwork();
  ({ owner } = net);
  provider = new ChainProvider(net.network.chain.rpcUrls, net.network.chain.chainId);
  const notify = (event: string, value: unknown) => void (event === 'notice' && notices.push(value as Notice));
  program = await openProgram(owner, { notify, log: () => undefined, translate: english });
});
afterAll(async () => {
  provider.destroy();
  await program.close();
  await net.end();
});

test('an enrolment names all addresses that need coins at once, and succeeds when they have them', async () => {
  await setCoins(1, STARTING_WEI);
  await setCoins(3, STARTING_WEI);
  await expect(program.call('identity.enrol', { count: 4 })).rejects.toMatchObject({
    code: 'CHAIN_INSUFFICIENT_FUNDS',
    data: { accounts: `${addressOf(2)} ${addressOf(4)}`, left: 3 },
  });
  await Promise.all([2, 4].map((index) => setCoins(index, STARTING_WEI)));
  expect((await program.call('identity.enrol', { count: 3 })).pseudonyms.map(({ index }) => index)).toEqual([0, 1, 2, 3, 4]);
});

test('no renewal is requested or made before it is due', async () => {
  const entity = vi.spyOn(owner.chain, 'entity');
  await renewIfDue(program.member, 0);
  expect(entity).not.toHaveBeenCalled();
  entity.mockRestore();
  const before = await dates();
  expect((await program.call('identity.renew', {})).pseudonyms).toMatchObject(before.map((expires) => ({ expires, isRenewed: false })));
});

test('each pseudonym is renewed at a time of its own, and all get the same new date', async () => {
  const [expires = 0] = await dates();
  const times = owner.pseudonyms.map(({ index }) => renewalSeconds(owner.keysOf(index).account.privateKey, expires));
  for (const time of times) expect((expires - time) / DAY).toSatisfy((days: number) => days >= 45 && days <= 85);
  await moveTo(Math.min(...times));
  await renewIfDue(program.member, 0);
  expect((await dates()).map((date) => date > expires)).toEqual(times.map((time) => time <= Date.now() / 1000));
  await moveTo(expires - 45 * DAY);
  await renewIfDue(program.member, 0);
  const renewed = new Set(await dates());
  expect(renewed.size).toBe(1);
  expect(Math.min(...renewed)).toBeGreaterThan(expires + 360 * DAY);
});

test('a failed renewal is reported once with its date and fix, and a pseudonym without coins blocks no other', async () => {
  const [expires = 0] = await dates();
  await moveTo(expires - 44 * DAY);
  await net.stop(net.services.pkg);
  for (const _ of [1, 2]) await renewIfDue(program.member, 0);
  await net.start(net.services.pkg);
  expect(notices.map(({ body }) => english(body))).toEqual([expect.stringContaining(new Date(1000 * expires).toISOString().slice(0, 10))]);
  expect(await identity()).toMatchObject({ isRenewalDue: true, problem: { data: { reason: 'SERVICE_UNREACHABLE' } } });

  await Promise.all([1, 3].map((index) => setCoins(index, 0n)));
  await renewIfDue(program.member, 0);
  expect((await identity()).problem).toMatchObject({ code: 'IDENTITY_NOT_RENEWED', data: { accounts: `${addressOf(1)} ${addressOf(3)}` } });
  expect((await dates()).map((date) => date > expires)).toEqual([true, false, true, false, true]);

  await Promise.all([1, 3].map((index) => setCoins(index, STARTING_WEI)));
  await renewIfDue(program.member, 0);
  expect(await identity()).toMatchObject({ isRenewalDue: false, problem: null });
});

test('after 16 months, an action renews the pseudonyms, and the listing is back', async () => {
  const file = writeReadings(join(net.folder, 'readings.csv'), 20);
  const { datasetId } = await importTable(owner, file, { pseudonymIndex: 0, units: new Map() });
  await advanceTable(owner, datasetId);
  await listDataset(owner, datasetId, {});
  await moveTo(Date.now() / 1000 + 16 * 31 * DAY);
  expect(await readCatalogue(net.buyer)).toEqual([]);
  await program.call('terms.attach', { datasetId, text: null });
  expect(Math.min(...(await dates()))).toBeGreaterThan(Date.now() / 1000 + 360 * DAY);
  expect(await readCatalogue(net.buyer)).toMatchObject([{ datasetId }]);
});

test('a revoked member is not renewed', async () => {
  const { membership, applied } = net.buyer;
  const before = await membership.terms();
  await net.withOperator((operator) => operator.decide(applied.applicationId ?? '0x', 'revoke', 'unpaid'));
  await expect(membership.renew([0])).rejects.toMatchObject({ code: 'IDENTITY_NOT_RENEWED' });
  await expect(membership.requireLive(0, 'consumer')).rejects.toMatchObject({ code: 'IDENTITY_NOT_LIVE' });
  expect(await membership.terms()).toMatchObject(before.map(({ expires }) => ({ expires })));
  expect(await membership.due()).toEqual([]);
});

test('the background work renews an ended membership', async () => {
  await moveTo(Date.now() / 1000 + 16 * 31 * DAY);
  await program.begin();
  await expect.poll(async () => Math.min(...(await dates())), { timeout: 60_000 }).toBeGreaterThan(Date.now() / 1000);
});

test('renewals and new pseudonyms work on a chain that is two years ahead of all clocks', async () => {
  await net.wait(730 * DAY);
  await owner.index.catchUp();
  await renewIfDue(program.member, 0);
  await setCoins(5, STARTING_WEI);
  await program.call('identity.enrol', { count: 1 });
  expect((await dates()).filter((date) => date > Date.now() / 1000 + 1090 * DAY)).toHaveLength(6);
});
