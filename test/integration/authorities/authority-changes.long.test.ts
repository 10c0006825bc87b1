/** Changes the authorities of a running network. The tests build on each other, and one owner stays online throughout. */
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fromHex, type Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { requestKeyFrom } from '../../../core/crypto/request-key.ts';
import { authorityConnection } from '../../../core/platform/clients/authority.ts';
import { keySigner } from '../../../core/platform/http/request-signature.ts';
import { type AuthoritiesChange, changeAuthorities } from '../../../core/program/operator/changes/authorities.ts';
import { surveyAuthorities } from '../../../core/program/operator/inspection/authorities.ts';
import { openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { datasetIdentity } from '../../../core/trade/rules/datasets/dataset-workflow.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { type AuthoritiesNetwork, type Company, startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';
import { operatorKey } from '../../kit/networks/network-file.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { sharesIn } from '../../kit/services/stored-shares.ts';
import { patternsOf } from '../../secrets/encodings.ts';
import { Search } from '../../secrets/search.ts';

const patiently = { timeout: 180_000, interval: 500 };
const log: string[] = [];
const seenShares = new Set<Hex>();
let net: AuthoritiesNetwork;
let [a, b, c, d, e] = [] as unknown as [Company, Company, Company, Company, Company];
let identity: string;

const change = (company: Company, wanted: AuthoritiesChange) => changeAuthorities(company.home, net.lock, wanted);
const propose = (company: Company, wanted: AuthoritiesChange) =>
  expect(change(company, wanted)).rejects.toMatchObject({ code: 'AUTHORITIES_WAITING' });
const working = async () =>
  (await surveyAuthorities(a.home)).members.flatMap(({ name, hasShare }) => (hasShare ? name.at(-1) : [])).join('');
const expectKey = () => expect(net.owner.pkg.identityKey(net.owner.keysOf(0), identity)).resolves.toHaveProperty('a1');

async function openProposals({ home }: Company) {
  return (await (await openOwnAuthority(home, net.lock)).approvals()).filter(({ state }) => state === 'waiting' || state === 'approved');
}

/**
 * Returns a list of numbers for each company, with one number for each share that the company stores.
 * Every change of the authorities has a sequence number. The listed number tells which change created the share.
 */
async function stored(...companies: Company[]): Promise<number[][]> {
  const held = await Promise.all(companies.map(({ pkg }) => sharesIn(pkg, net.lock)));
  for (const { share } of held.flat()) seenShares.add(share);
  return held.map((shares) => shares.map(({ number }) => number));
}

beforeAll(async () => {
  net = await startAuthoritiesNetwork(3, (event, data) => log.push(JSON.stringify([event, data])));
  [a, b, c] = net.companies as [Company, Company, Company];
  d = await net.newCompany('Company D');
  e = await net.newCompany('Company E');
  const { datasetId } = await importTable(net.owner, writeReadings(join(net.folder, 'readings.csv'), 20), {
    pseudonymIndex: 0,
    units: new Map(),
  });
  await advanceTable(net.owner, datasetId);
  identity = datasetIdentity(net.network, { owner: net.owner.keysOf(0).account.address, datasetId });
  await net.stop(b.pkg);
  cpSync(b.pkg, join(net.folder, 'backup'), { recursive: true });
  await net.start(b.pkg);
});
afterAll(() => net.end());

test('refuses an unknown name, an empty list and a sender that is not an authority', async () => {
  await expect(change(a, { remove: ['Company X'] })).rejects.toThrow('No authority has the name');
  await expect(change(a, { remove: [a.name, b.name, c.name] })).rejects.toThrow('1 to 15');
  const request = { method: 'POST', value: {}, signer: keySigner(requestKeyFrom(operatorKey)) };
  const connection = authorityConnection(b.card);
  await expect(connection.sendJson({ ...request, path: '/v3/changes' })).rejects.toThrow('Only an authority');
  await expect(connection.sendJson({ ...request, path: '/v3/change-proposals' })).rejects.toMatchObject({ code: 'PKG_NOT_OPERATOR' });
});

test('distributes no share until a majority and every joining company have approved', async () => {
  const wanted = { add: [d.address, e.address] };
  await propose(a, wanted);
  await net.approveAll([d]);
  await propose(a, wanted);
  const [asked] = await openProposals(b);
  const [invitation] = await openProposals(e);
  expect(asked).toMatchObject({ id: invitation?.id, signed: [a.name, d.name], needed: 4 });
  expect(english(asked?.words ?? '')).toContain('Company A wants to add Company D');
  const operator = await openOwnAuthority(e.home, net.lock);
  await operator.decide(invitation?.id as Hex, 'refused');
  await expect(change(a, wanted)).rejects.toThrow('Company E refused the change.');
  await operator.decide(invitation?.id as Hex, 'approved');
  await propose(a, wanted);
  expect(await stored(a, b, c, d, e)).toEqual([[1], [1], [1], [], []]);
});

test('the last approval completes the change, even if the proposer has restarted', async () => {
  await net.stop(a.pkg);
  await net.start(a.pkg);
  await net.approveAll([b]);
  await expectKey();
  await expect.poll(working, patiently).toBe('ABCDE');
  await expectKey();
  expect(await stored(a, b, c, d, e)).toEqual([[2], [2], [2], [2], [2]]);
  expect(await change(a, { add: [d.address, e.address] })).toMatchObject({ isNew: false, unfunded: [d.card, e.card] });
});

test('if two proposals compete, one takes effect and the other is dropped', async () => {
  await net.stop(e.pkg);
  await Promise.all([propose(a, { remove: [e.name] }), propose(b, { remove: [e.name], name: 'Renamed B' })]);
  await net.approveAll([c, d]);
  await expect.poll(() => stored(a, b, c, d), patiently).toEqual([[3], [3], [3], [3]]);
  for (const company of [a, b, c, d]) await expect.poll(() => openProposals(company), patiently).toEqual([]);
  expect(await change(a, { remove: [e.name] })).toMatchObject({ isNew: false });
  await expectKey();
});

test('after a restore from an old backup, an authority deletes its outdated share, and gets a new share at the next renewal', async () => {
  await net.stop(b.pkg);
  rmSync(b.pkg, { recursive: true });
  cpSync(join(net.folder, 'backup'), b.pkg, { recursive: true });
  await net.start(b.pkg);
  expect((await vouchsafe(['authorities', 'list', '--home', a.home])).output).toMatch(
    /B +has no share.*3 of 4\. Further failures that the network can survive: none/s,
  );
  expect(await stored(b)).toEqual([[]]);
  await expectKey();
  await propose(a, { renew: true });
  await net.approveAll([c, d]);
  await expect.poll(working, patiently).toBe('ABCD');
  expect(await change(a, { renew: true })).toMatchObject({ isNew: false });
});

test('if an authority was offline during its removal and one later change, it deletes its share when it starts', async () => {
  expect(await stored(e)).toEqual([[2]]);
  await net.start(e.pkg);
  await expect.poll(() => stored(e), patiently).toEqual([[]]);
  await expect(change(e, { remove: [a.name] })).rejects.toThrow('Only an authority');
});

test('a company that lost its disk is replaced under the same name', async () => {
  await net.stop(c.pkg);
  rmSync(c.home, { recursive: true });
  c = await net.newCompany(c.name);
  await propose(a, { remove: [c.name], add: [c.address] });
  await net.approveAll([b, c, d]);
  const { output } = await vouchsafe(
    ['authorities', 'change', '--home', a.home, '--remove', c.name, '--add', c.address, '--json'],
    net.lock,
  );
  expect(JSON.parse(output)).toMatchObject({ threshold: 3, mayFail: 1, faulty: [] });
  await net.stop(a.pkg);
  await expectKey();
  expect(await stored(a, b, c, d)).toEqual([[5], [5], [5], [5]]);
});

test('the logs and files of the authorities contain no share in plaintext', async () => {
  const search = new Search(
    [...seenShares].flatMap((share) => patternsOf({ name: 'a share', bytes: fromHex(share).subarray(48), form: 'number' })),
  );
  const hits = search.bytes(Buffer.from(log.join('\n')), 'log');
  for (const { pkg } of [a, b, c, d, e]) {
    await net.stop(pkg);
    for (const entry of readdirSync(pkg, { recursive: true, withFileTypes: true }))
      if (entry.isFile()) hits.push(...(await search.file(join(entry.parentPath, entry.name))));
  }
  expect(seenShares.size).toBeGreaterThanOrEqual(16);
  expect(hits).toEqual([]);
  expect(log.filter((line) => line.includes('request-failed'))).toEqual([]);
});
