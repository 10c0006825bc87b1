/** A member gets a name from five authorities, and keeps it through crashes, restores and changes. The tests build on each other. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { id as hashOf } from 'ethers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { createDelegateHome, grantOf } from '../../../core/features/delegates/grant.ts';
import { hasJoined } from '../../../core/network/authority/home.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { nameDigest } from '../../../core/platform/rules/membership/confirmed-name.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import { jsonCli, memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { type AuthoritiesNetwork, type Company, startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';

const NAME = 'Quokka Metering Ltd';
const patiently = { timeout: 90_000, interval: 500 };
const logs: string[] = [];
const notices: string[] = [];
let net: AuthoritiesNetwork;
let a: Company, b: Company, c: Company, d: Company, e: Company, f: Company;
let applicationId: Hex;

const cli = (home: string, ...args: string[]) => memberAt(join(net.folder, home), net.lock).cli(...args);
const request = (name = NAME, ...args: string[]) => cli('owner', 'identity', 'name', name, '--pseudonym', '0', ...args);
const refusal = async (home: string, name: string) =>
  (await vouchsafe(['identity', 'name', name, '--pseudonym', '0', '--home', join(net.folder, home)], net.lock)).errors;
const operate = ({ home }: Company, ...args: string[]) => jsonCli(net.lock)('member', ...args, '--network-home', home);
const listedAt = async (company: Company) => (await operate(company, 'list')).find(({ name }: { name: string }) => name === 'owner');
/** Returns the number of valid signatures of each name that the buyer sees. */
const seen = () =>
  withProgram('buyer', async ({ call }) => (await call('person.confirmed', { refresh: true })).map(({ confirmedBy }) => confirmedBy));

async function withProgram<Result>(home: string, work: (program: MemberProgram) => Promise<Result>): Promise<Result> {
  const earlier = await net.reopen(home);
  await earlier.renewNetwork(true);
  await earlier.close();
  const notify = (event: string, value: unknown) => {
    logs.push(JSON.stringify(value));
    if (event === 'notice') notices.push(`${home}: ${english((value as Notice).title)}`);
  };
  const program = await openProgram(await net.reopen(home), { notify, log: (line) => logs.push(line), translate: english });
  return work(program).finally(() => program.close());
}

/** Runs the background work until the names have been looked after. */
function runOnce(home: string): Promise<void> {
  return withProgram(home, async ({ begin, member }) => {
    await begin();
    await expect.poll(() => member.scheduler.statuses().find(({ name }) => name === 'own names')?.lastSuccessMs, patiently).toBeTruthy();
  });
}

/** Returns the text of the proposal. */
async function replace(leaving: Company[], joining: Company[], approving: Company[]): Promise<string> {
  const change = ['--remove', ...leaving.map(({ name }) => name), '--add', ...joining.map(({ address }) => address)];
  await vouchsafe(['authorities', 'change', ...change, '--home', a.home], net.lock);
  const { output } = await vouchsafe(['authorities', 'approve', '--home', b.home], net.lock);
  await net.approveAll([...approving, ...joining]);
  await expect.poll(() => joining.every(({ home }) => hasJoined(home)), patiently).toBe(true);
  // Members fetch the next network file from the companies that they know, which may learn of it later.
  const known = () => withProgram('buyer', async ({ member }) => member.openHome.network.authorities?.members.at(-1)?.name);
  await expect.poll(known, patiently).toBe(joining.at(-1)?.name);
  for (const company of leaving) await net.stop(company.pkg);
  return output;
}

beforeAll(async () => {
  net = await startAuthoritiesNetwork(5, (event, data) => logs.push(`${event} ${JSON.stringify(data)}`));
  [a, b, c, d, e] = net.companies as [Company, Company, Company, Company, Company];
  applicationId = net.owner.membership.applicationId();
  await net.owner.close();
  await net.buyer.close();
  cpSync(net.owner.home, join(net.folder, 'old-copy'), { recursive: true });
});
afterAll(() => net?.end());

test('a dry run says what becomes public, and asks nobody', async () => {
  expect((await request(NAME, '--dry-run')).becomesPublic).toEqual([expect.stringContaining('All past and future trades')]);
  expect(await listedAt(a)).toMatchObject({ publicName: null, publicNameState: null });
  expect(await refusal('owner', 'x'.repeat(5000))).toContain('at most 200');
});

test('a majority refuses a name that one company has confirmed', async () => {
  await request('Quokka');
  await operate(a, 'name', applicationId, 'Quokka');
  for (const company of [b, c, d]) await operate(company, 'name', applicationId, 'Quokka', '--refuse', '--reason', 'Too short');
  expect(await request('Quokka')).toMatchObject({ state: 'refused', reason: 'Too short' });
});

test('three companies confirm the corrected name while two are offline, although each write fails once', async () => {
  for (const company of [d, e]) await net.stop(company.pkg);
  expect(await request()).toMatchObject({ state: 'pending', needed: 3 });
  for (const company of [a, b, c]) await operate(company, 'name', applicationId, NAME);
  // The writes store the decisions, the signatures and the publication. Each attempt gets one write further.
  for (let writesLeft of [0, 1, 1])
    await withProgram('owner', async ({ call, member: { openHome } }) => {
      const save = openHome.documents.save.bind(openHome.documents);
      vi.spyOn(openHome.documents, 'save').mockImplementation((document, ...rest) =>
        document.name === 'own-names' && writesLeft-- === 0 ? Promise.reject(new Error('power lost')) : save(document, ...rest),
      );
      await expect(call('naming.request', { name: NAME, pseudonyms: [0], delegates: [] })).rejects.toThrow('power lost');
    });
  expect(await request()).toMatchObject({ state: 'confirmed' });
  expect(await seen()).toEqual([3]);
  expect(await refusal('buyer', 'Qu\u043ekka Metering Ltd.')).toContain('confirmed for another member');
});

test('a delegate gets the name without another decision', async () => {
  await withProgram('owner', async ({ call, member }) => {
    const workingBalance = String(10n ** 18n);
    await call('delegate.add', { name: 'gateway', workingBalance });
    await call('delegate.change', { number: 0, workingBalance });
    await createDelegateHome({ home: join(net.folder, 'gateway'), lock: net.lock }, await grantOf(member.openHome, 0));
  });
  const named = await cli('owner', 'identity', 'name', NAME, '--delegate', 'gateway');
  expect(named).toMatchObject({ state: 'confirmed', becomesPublic: [expect.any(String), expect.stringContaining('payout address')] });
  expect(await refusal('gateway', NAME)).toContain('This home is a delegate');
});

test('an old copy of the home and a restore from the phrase find the name, and cannot change it', async () => {
  expect(await refusal('old-copy', 'Other Ltd')).toContain('already has another name');
  const networkFile = (await networkIn(a.home)).text;
  const { openHome } = await createMemberHome({
    home: join(net.folder, 'restored'),
    lock: net.lock,
    networkFile,
    phrase: net.owner.phrase,
  });
  await restoreMemberHome(openHome).finally(() => openHome.close());
  expect((await cli('restored', 'identity', 'show')).names).toMatchObject(Array(2).fill({ name: NAME, state: 'confirmed' }));
});

test('the background work collects a spare signature', async () => {
  for (const company of [d, e]) await net.start(company.pkg);
  await expect.poll(() => listedAt(d), patiently).toMatchObject({ publicName: NAME, publicNameState: 'pending' });
  await operate(d, 'name', applicationId, NAME);
  await runOnce('restored');
  expect(await seen()).toEqual([4, 4]);
});

test('the name stays confirmed after one company is replaced, without a new decision', async () => {
  f = await net.newCompany('Company F');
  expect(await replace([c], [f], [b, d])).not.toContain('appear unnamed');
  expect(await seen()).toEqual([3, 3]);
  await expect.poll(() => listedAt(f), patiently).toMatchObject({ publicNameState: 'confirmed' });
  await runOnce('owner');
  expect(await seen()).toEqual([4, 4]);
  expect(notices).toEqual([]);
});

test('after three replaced companies, everybody is told once, and one confirmation brings the name back', async () => {
  const g = await net.newCompany('Company G');
  const joining = [g, await net.newCompany('Company H'), await net.newCompany('Company I')];
  expect(await replace([d, e, f], joining, [b, d])).toContain('appear unnamed');
  expect(await seen()).toEqual([]);
  for (const home of ['owner', 'owner', 'gateway', 'gateway']) await runOnce(home);
  expect(notices.splice(0)).toEqual(['owner: Your name needs new confirmations', 'gateway: Your name needs new confirmations']);
  await expect.poll(() => net.approveAll([g]).then(() => listedAt(g)), patiently).toMatchObject({ publicNameState: 'pending' });
  await runOnce('owner');
  await operate(g, 'name', applicationId, NAME);
  await runOnce('owner');
  expect(await seen()).toEqual([3, 3]);
  expect(notices).toEqual(['owner: Your name is confirmed']);
});

test('neither the name nor its hash is in a block or a log', async () => {
  const provider = new ChainProvider(net.network.chain.rpcUrls, net.network.chain.chainId);
  const texts = [...logs];
  for (let number = await provider.getBlockNumber(); number > 0; number--)
    texts.push(JSON.stringify(await provider.send('eth_getBlockByNumber', [`0x${number.toString(16)}`, true])));
  provider.destroy();
  const digest = nameDigest(net.network, { pseudonym: net.owner.keysOf(0).account.address, name: NAME });
  for (const planted of ['Quokka', Buffer.from('Quokka').toString('hex'), hashOf(NAME).slice(2), digest.slice(2)])
    expect(texts.filter((text) => text.includes(planted))).toEqual([]);
});
