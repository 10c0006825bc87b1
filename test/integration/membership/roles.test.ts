/** Members add a role on the day they joined, with three authorities (docs/spec/membership.md). The tests build on each other. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { createDelegateHome, grantDelegate } from '../../../core/features/delegates/creation.ts';
import { Payments } from '../../../core/features/delegates/payments.ts';
import { ownAddresses } from '../../../core/platform/member/membership/delegate-records.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { maintainRoles } from '../../../core/program/identity/roles.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { jsonCli, memberAt } from '../../kit/commands/cli-member.ts';
import { type AuthoritiesNetwork, type Company, startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';

const patiently = { timeout: 120_000, interval: 500 };
const notify = vi.fn();
let net: AuthoritiesNetwork;
let a: Company, b: Company, c: Company;
let ada: MemberProgram;
let adaId: Hex;

const cli = (home: string, ...args: string[]) => memberAt(join(net.folder, home), net.lock).cli('identity', ...args);
const operate = ({ home }: Company, ...args: string[]) => jsonCli(net.lock)('member', ...args, '--network-home', home);
const ask = (again = false) => ada.call('identity.addRole', { role: 'consumer', again });
const rolesOnChain = async () =>
  Promise.all((await ownAddresses(net.owner)).map(async (address) => (await net.owner.chain.entity(address))?.roles));

async function enrolPseudonym(): Promise<void> {
  const { address } = net.owner.keysOf(net.owner.pseudonyms.length).account;
  await new Payments(net.owner, 'fees').pay(net.owner.keysOf(0).account, address, 10n ** 18n, ada.member.closing);
  await ada.call('identity.enrol', { count: 1 });
}

beforeAll(async () => {
  net = await startAuthoritiesNetwork(3);
  [a, b, c] = net.companies as [Company, Company, Company];
  ada = await openProgram(net.owner, { notify, log: () => undefined, translate: english });
  adaId = net.owner.membership.applicationId();
  // Company C misses these enrolments, and must still sign the same later date as company A.
  await net.stop(c.pkg);
  await enrolPseudonym();
  await createDelegateHome(
    { home: join(net.folder, 'gateway'), lock: net.lock },
    await grantDelegate(ada.member, { name: 'gateway', coins: 1n }),
  );
  await net.start(c.pkg);
});
afterEach(() => vi.restoreAllMocks());
afterAll(async () => {
  await ada.close();
  await net.end();
});

test('one approval is not enough, and a refusal leaves the present role', async () => {
  await expect(net.owner.membership.requireLive(0, 'consumer')).rejects.toThrow('identity add-role');
  await expect(operate(a, 'role', adaId, 'buyer')).rejects.toThrow('has not asked');
  expect(await ask()).toMatchObject({ state: 'pending', undecided: [a.name, b.name, c.name] });
  expect((await operate(a, 'list'))[0]).toMatchObject({ state: 'approved', roles: ['owner'], requestedRoleState: 'pending' });
  await operate(a, 'role', adaId, 'buyer');
  await expect(operate(a, 'role', adaId, 'buyer', '--refuse')).rejects.toThrow('already approved');
  await operate(b, 'role', adaId, 'buyer', '--refuse');
  expect(await ask()).toMatchObject({ state: 'pending', undecided: [c.name] });
  await operate(c, 'role', adaId, 'buyer', '--refuse', '--reason', 'Call us first.');
  expect(await ask()).toMatchObject({ state: 'refused', reason: 'Call us first.' });
  expect(await ada.call('identity.addRole', { role: 'owner' })).toMatchObject({ state: 'added' });
  await enrolPseudonym();
  expect(await rolesOnChain()).toEqual([1, 1, 1, 1]);
  expect(await ada.call('identity.get', {})).toMatchObject({ state: 'enrolled', roles: ['owner'], roleRequest: { state: 'refused' } });
});

test('a restore does not take over a role that only a minority has approved', async () => {
  const networkFile = readFileSync(join(net.owner.home, 'network.json'), 'utf8');
  const { openHome } = await createMemberHome({
    home: join(net.folder, 'restored'),
    lock: net.lock,
    networkFile,
    phrase: net.owner.phrase,
  });
  await openHome.membership.add([...net.owner.pseudonyms]);
  expect(await openHome.membership.resume().finally(() => openHome.close())).toMatchObject({ roles: 1 });
});

test('after a majority has approved, the background work gives the role to all pseudonyms and delegates', async () => {
  expect(await ask(true)).toMatchObject({ state: 'pending', undecided: [b.name, c.name] });
  maintainRoles(ada.member);
  await operate(c, 'role', adaId, 'buyer');
  await expect.poll(() => notify.mock.calls.map(([event]) => event), patiently).toContain('notice');
  expect(notify).toHaveBeenCalledWith('roles', ['owner', 'consumer']);
  await ada.call('identity.renew', {});
  await enrolPseudonym();
  expect(await rolesOnChain()).toEqual([3, 3, 3, 3, 3]);
  expect(await cli('gateway', 'show')).toMatchObject({ roles: ['owner', 'consumer'] });
  await expect(cli('gateway', 'add-role', 'buyer')).rejects.toThrow('delegate');
  expect(await cli('restored', 'add-role', 'buyer')).toMatchObject({ state: 'added' });
});

test('a revoked member gains nothing, even with an approved role', async () => {
  const id = net.buyer.membership.applicationId();
  const { address } = net.buyer.keysOf(0).account;
  await net.buyer.close();
  expect(await cli('buyer', 'add-role', 'owner')).toMatchObject({ role: 'owner', state: 'pending', reason: null });
  for (const company of [a, b]) await operate(company, 'role', id, 'owner');
  await expect(net.withOperator((operator) => operator.decide(id, 'revoke', ''))).rejects.toMatchObject({ code: 'AUTHORITIES_WAITING' });
  expect(await cli('buyer', 'add-role', 'owner', '--again')).toMatchObject({ state: 'pending', undecided: [c.name] });
  await expect(operate(a, 'role', id, 'owner')).rejects.toThrow('Only an approved member');
  await net.approveAll();
  await expect.poll(() => net.owner.chain.entity(address), patiently).toMatchObject({ revoked: true, roles: 2 });
  await expect(cli('buyer', 'add-role', 'owner')).rejects.toThrow('revoked');
});
