/** Three companies admit and fund members, comment on proposals, and keep the members when a company leaves. The tests build on each other. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { formatCoins } from '../../../core/base/coins.ts';
import { readJoiningFile } from '../../../core/features/fleets/rules/joining-file.ts';
import { hasJoined } from '../../../core/network/authority/home.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { authorityConnection } from '../../../core/platform/clients/authority.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { memberListSchema } from '../../../core/platform/rules/authorities/member-lists.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import type { Admission } from '../../../core/platform/rules/membership/admission.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { type AuthoritiesNetwork, type Company, startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';
import { repeated } from '../../kit/networks/network-file.ts';
import { codeOf, freshKeySigner } from '../../kit/services/services-scene.ts';

const patiently = { timeout: 60_000, interval: 500 };
const timeout = 240_000;
const people: OpenHome[] = [];
let net: AuthoritiesNetwork;
let provider: ChainProvider;
let a: Company, b: Company, c: Company, d: Company;
let mia: OpenHome, max: OpenHome;

const run = ({ home }: Company, ...args: string[]) => vouchsafe([...args, args[0] === 'pkg' ? '--network-home' : '--home', home], net.lock);
const approve = (company: Company, ...args: string[]) => run(company, 'authorities', 'approve', ...args);
const decide = (company: Company, outcome: string, { membership }: OpenHome, ...args: string[]) =>
  run(company, 'member', outcome, membership.applicationId(), ...args);
const accountOf = (person: OpenHome) => person.keysOf(0).account.address;
const coinsOf = async (person: OpenHome) => formatCoins(await provider.getBalance(accountOf(person)));
/** Gets the majority's signatures, as an enrolment or a renewal does. It pays no fee. */
const getEnrolment = (person: OpenHome) => person.pkg.enrol(person.membership.applicationId(), [person.keysOf(0)]);

async function apply(name: string, admission?: Admission): Promise<OpenHome> {
  const { openHome } = await createMemberHome({
    home: join(net.folder, name),
    lock: net.lock,
    networkFile: (await networkIn(a.home)).text,
  });
  people.push(openHome);
  await openHome.membership.apply({ name, contact: 'phone', roles: entityRoles.owner }, undefined, admission);
  return openHome;
}

/** Runs a command that needs further approvals, and returns the id that it prints. */
async function propose(company: Company, ...args: string[]): Promise<string> {
  const { errors } = await run(company, ...args);
  const printed = /authorities approve (0x\w{64})/;
  expect(errors).toMatch(printed);
  return printed.exec(errors)?.[1] as string;
}

/** Returns the latest proposal whose id or description contains `text`. */
async function proposal(company: Company, text: string) {
  const all: { id: string; words: string }[] = JSON.parse((await approve(company, '--json')).output);
  return all.findLast(({ id, words }) => id === text || words.includes(text));
}

async function statesAt(company: Company) {
  const applications = await net.withOperator((operator) => operator.applications(), company);
  return Object.fromEntries(applications.map(({ name, state }) => [name, state]));
}

beforeAll(async () => {
  net = await startAuthoritiesNetwork(3);
  [a, b, c] = net.companies as [Company, Company, Company];
  provider = new ChainProvider(net.network.chain.rpcUrls, net.network.chain.chainId);
}, timeout);

afterAll(async () => {
  for (const person of people) await person.close();
  provider?.destroy();
  await net?.end();
});

test('one command of each company admits and funds a member, also after a restart', { timeout }, async () => {
  mia = await apply('Mia');
  expect((await decide(a, 'approve', mia, '--coins', 'many')).code).not.toBe(0);
  expect(await statesAt(a)).toMatchObject({ Mia: 'pending' });
  for (const company of [a, b]) expect((await decide(company, 'approve', mia, '--coins', '40')).output).toContain('Starting coins: 40.');
  await net.stop(b.pkg);
  await net.start(b.pkg);
  expect(await mia.pkg.startingCoins()).toEqual({ wei: String(40n * 10n ** 18n), isAgreed: true });
  await getEnrolment(mia);
  await expect.poll(() => coinsOf(mia), patiently).toBe('40');
  expect(JSON.parse((await decide(a, 'approve', mia, '--coins', '50', '--json')).output)).toMatchObject({
    coins: '40',
    needsRepeat: false,
  });
});

test("an invitation counts as one company's approval and starting coins, even if that company was down at first", { timeout }, async () => {
  const file = join(net.folder, 'ida.vouchsafe-invitation');
  expect((await run(a, 'node', 'invite', '--for', 'Ida Ltd', '--coins', '7', '--out', file)).code).toBe(0);
  await net.stop(a.pkg);
  const ida = await apply('Ida', readJoiningFile(readFileSync(file, 'utf8')).admission);
  await net.start(a.pkg);
  const companies = [{ state: 'approved' }, { state: 'pending' }, { state: 'pending' }];
  expect(await ida.membership.application()).toMatchObject({ state: 'pending', companies });
  expect((await run(b, 'member', 'list')).output).not.toContain('Ida Ltd');
  for (const company of [b, c]) await decide(company, 'approve', ida, '--coins', '7');
  await getEnrolment(ida);
  await expect.poll(() => coinsOf(ida), patiently).toBe('7');
  // A later company keeps only members who are on the chain.
  await ida.membership.enrol(1);

  // B and C are a majority, so they must have the invitation's limit too.
  const enrolMany = () =>
    ida.pkg.enrol(
      ida.membership.applicationId(),
      Array.from({ length: 17 }, (_, index) => ida.keysOf(index)),
    );
  expect(await codeOf(enrolMany())).toBe('PKG_PSEUDONYMS_FULL');
  for (const { home } of [b, c])
    await vouchsafe(['member', 'limit', ida.membership.applicationId(), '--pseudonyms', '17', '--network-home', home, '--json'], net.lock);
  expect(await enrolMany()).toHaveLength(17);
});

test('different amounts wait for a decision, and only one of them is paid', { timeout }, async () => {
  max = await apply('Max');
  await decide(a, 'approve', max, '--coins', '11');
  await decide(b, 'approve', max, '--coins', '12');
  expect(await max.pkg.startingCoins()).toMatchObject({ isAgreed: false });
  await getEnrolment(max);
  const remarks = ['According to Company A, the account belongs to "Max".'];
  await expect.poll(() => proposal(c, 'Pay 11 '), patiently).toMatchObject({ state: 'waiting', remarks, waitsFor: ['Company B'] });
  await expect.poll(() => proposal(c, 'Pay 12 '), patiently).toBeDefined();
  await approve(c, (await proposal(c, 'Pay 11 '))?.id as string);
  // A background round can drop the other amount between the signature and the payment.
  const refusal = /has already (received|signed other) starting coins/;
  expect((await approve(c, (await proposal(c, 'Pay 12 '))?.id as string)).errors).toMatch(refusal);
  await expect.poll(() => proposal(b, 'Pay 12 '), patiently).toMatchObject({ state: 'dropped' });
  expect([await coinsOf(mia), await coinsOf(max)]).toEqual(['40', '11']);
});

test('a proposal shows its reason, who refused it, and that the others carried it out', { timeout }, async () => {
  const payment = ['network', 'fund', repeated('a1', 20), '3', '--reason'];
  expect((await run(a, ...payment, 'two\nlines')).errors).toContain('--reason must be one line');
  const id = await propose(a, ...payment, 'Invoice 17');
  await expect.poll(() => proposal(b, id), patiently).toMatchObject({ remarks: ['Reason given by Company A: "Invoice 17"'] });
  expect((await approve(b)).output).toContain('Waiting for: you, Company C.');
  await approve(b, id.slice(0, 10), '--refuse', '--reason', 'Not due');
  await expect
    .poll(async () => (await approve(a)).output, patiently)
    .toContain('  Company B refused.\n  Reason given by Company B: "Not due"');
  await approve(c, id.slice(0, 34));
  await expect.poll(() => proposal(b, id), patiently).toMatchObject({ state: 'done', waitsFor: [] });
});

test('only authorities get the list of members or may comment', async () => {
  const requests = [
    { method: 'GET', path: '/v3/members' },
    { method: 'GET', path: '/v3/pseudonym-limits' },
    { method: 'POST', path: '/v3/comments', value: { version: 3, comments: [] } },
  ];
  for (const request of requests)
    expect(await codeOf(authorityConnection(b.card).requestJson({ ...request, signer: freshKeySigner() }, memberListSchema))).toBe(
      'CALL_REFUSED',
    );
});

test('a change of the authorities supersedes another proposal, which shows that reason', { timeout }, async () => {
  await decide(b, 'approve', await apply('Stranger'));
  for (const person of [mia, max]) {
    await decide(c, 'refuse', person);
    await person.membership.enrol(1);
  }
  const overtaken = await propose(a, 'network', 'upgrade', '--retire', net.network.proxies[3]?.url as string);
  await net.stop(a.pkg);
  d = await net.newCompany('Company D');
  const id = await propose(b, 'authorities', 'change', '--remove', a.name, '--add', d.address);
  for (const company of [c, d]) await approve(company, id);
  await expect.poll(() => hasJoined(d.home), patiently).toBe(true);
  await expect.poll(() => proposal(c, overtaken), patiently).toMatchObject({ state: 'dropped' });
  expect((await approve(c, overtaken)).errors).toContain('another change took effect first');
});

test('a new company adopts the members that a majority has approved, and is asked once about all others', { timeout }, async () => {
  await expect.poll(() => proposal(d, 'Keep the following members'), patiently).toMatchObject({ state: 'waiting' });
  expect(await statesAt(d)).toEqual({ owner: 'approved', buyer: 'approved', Ida: 'approved' });
  const asked = await proposal(d, 'Keep the following members');
  expect(asked?.words.split('\n').slice(1).sort()).toEqual(
    ['Max', 'Mia'].map((name) => `"${name} <phone>" (owner) is a member according to Company B.`),
  );
  expect(await codeOf(getEnrolment(mia))).toBe('PKG_NOT_APPROVED');
  await approve(d, asked?.id as string);
  await expect.poll(() => proposal(d, 'Keep the following members'), patiently).toMatchObject({ state: 'done' });
  expect(await getEnrolment(mia)).toHaveLength(1);
  expect(await statesAt(c)).toMatchObject({ Mia: 'refused', Max: 'refused', Stranger: 'pending' });
});

test('a revocation also ends the approval of a company that knows none of the pseudonyms', { timeout }, async () => {
  const id = await propose(b, 'member', 'revoke', max.membership.applicationId(), '--reason', 'Left');
  const remarks = ['According to Company B, the account belongs to "Max".', 'Reason given by Company B: "Left"'];
  await expect.poll(() => proposal(d, id), patiently).toMatchObject({ remarks });
  await approve(d, id);
  await expect.poll(() => statesAt(d), patiently).toMatchObject({ Mia: 'approved', Max: 'pending' });
});
