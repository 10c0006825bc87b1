/** Who can read the chain of a founded node (docs/spec/chain-access.md). The tests build on each other. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Wallet, ZeroAddress } from 'ethers';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { applicantKey, pseudonymKeys, seedOfPhrase } from '../../../core/crypto/key-derivation.ts';
import { requestKeyFrom } from '../../../core/crypto/request-key.ts';
import { ownNodeCard } from '../../../core/network/company/node-folder.ts';
import type { NodeCard } from '../../../core/network/rules/nodes/card.ts';
import { movedContent } from '../../../core/network/rules/nodes/move.ts';
import { keySigner, pseudonymSigner, type RequestSigner } from '../../../core/platform/http/request-signature.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { chainToken, servedNetwork, TOKEN_MS_MAX } from '../../../core/platform/rules/chain/chain-access.ts';
import { signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { type CliMember, jsonCli, memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe, vouchsafeProcess } from '../../kit/commands/command-line.ts';
import { foundTestNode, nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { askNode, callChain, observe, watchRoutes } from '../../kit/nodes/stranger.ts';
import { admitAtNodes } from '../../kit/released/released-nodes.ts';
import { movableClock } from '../../kit/runner/shifted-clock.ts';
import { certificate, writeCertificate } from '../../kit/services/certificate.ts';
import { asService } from '../../kit/services/protocol.ts';

const DAY_MS = 24 * 3600_000;
const patiently = { timeout: 120_000, interval: 500 };
const folder = mkdtempSync(join(tmpdir(), 'closed-chain-'));
const run = { passphrase: nodePassphrase };
const passTime = movableClock(join(folder, 'clock'));
const routes = watchRoutes();
const strangersKey = requestKeyFrom(systemRandom.bytes(32));
const backup = [join(folder, 'maker.backup'), '--backup-passphrase-file', join(folder, 'secret')];
writeFileSync(join(folder, 'secret'), 'the passphrase of a backup', { mode: 0o600 });
let maker: TestNode;
let card: NodeCard;
let acme: CliMember;
let bolt: CliMember;

const cli = (...args: string[]) => jsonCli(run)(...args, '--home', maker.home);
const decide = async (decision: string, member: CliMember) =>
  jsonCli(run)('member', decision, await applicationOf(member), '--network-home', maker.home);
const admit = (name: string) => admitAtNodes([{ home: maker.home, program: run }], name, run);
const browse = ({ home }: CliMember) => vouchsafe(['request', 'browse', '--home', home], run);
const fetchToken = (signer: RequestSigner) => askNode(card, 'POST', '/authority/v3/chain-tokens', { signer });
const readHead = (token?: string) => callChain(card, 'vouchsafe_head', [], token);
const untilTrading = () => expect.poll(() => cli('node', 'status'), patiently).toMatchObject({ trading: 'possible' });

async function applicationOf({ home }: CliMember): Promise<string> {
  const applications: { applicationId: string; name: string }[] = await jsonCli(run)('member', 'list', '--network-home', maker.home);
  return applications.find(({ name }) => home.endsWith(name))?.applicationId ?? '';
}

async function signersOf(member: CliMember) {
  const seed = await seedOfPhrase((await member.cli('identity', 'phrase')).phrase);
  return { pseudonym: pseudonymSigner(pseudonymKeys(seed, 0)), applicant: keySigner(applicantKey(seed)) };
}

async function tokenOf(signer: RequestSigner): Promise<string> {
  return JSON.parse((await fetchToken(signer)).text).token;
}

function verify(...args: string[]) {
  return vouchsafe(['verify', '--block', '1', '--genesis', join(maker.home, 'genesis.json'), '--node', `${card.url}/chain`, ...args]);
}

beforeAll(async () => {
  maker = await foundTestNode(folder, 'Maker', '127.0.0.1');
  card = maker.card;
});

afterAll(async () => {
  await maker?.stop();
  rmSync(folder, { recursive: true });
});

const publicRoutes = [
  ...['/v1/info', '/v2/info', '/v3/info', '/v2/network', '/v3/network', '/v1/keys/:sha256'].map((path) => `GET ${path}`),
  'HEAD /v1/keys/:sha256',
  'GET /v2/compact-keys/:sha256',
  'POST /v3/admission-checks',
  ...['/v3/ceremony', '/v3/ceremony/files/:sha256'].map((path) => `GET ${path}`),
  ...['/v2/readiness', '/v2/copies', '/v3/share', '/v3/reach/:account'].map((path) => `GET ${path}`),
];
/** Any key may sign these. Each concerns only the signer's own application. */
const applicantsRoutes = [
  ...['/v1/applications/:id', '/v3/applicant', '/v3/granted-coins'].map((path) => `GET ${path}`),
  ...['/v1/applications', '/v1/enrolments', '/v3/own-revocations', '/v3/admission-uses', '/v3/roles', '/v3/names'].map(
    (path) => `POST ${path}`,
  ),
];
/** These check the form of the request first. They only store what an enrolled owner, or the buyer of a sale, has signed. */
const storingRoutes = ['PUT /v2/catalogue', 'PUT /v2/listings', 'POST /v3/complaints'];
/** This route exists only for the node's own front. */
const markersRoute = 'GET /v2/news-markers/:state';

function refusesSigner({ status, text }: { status: number; text: string }): boolean {
  return status === 401 || status === 403 || text.includes('Only an authority of this network');
}

/** Returns the routes that do not refuse the request for its signer. */
async function routesOpenTo(signer: RequestSigner | undefined): Promise<string[]> {
  const open: string[] = [];
  // The chain endpoint has the path `/`, and a test of its own.
  for (const route of [...routes].filter((each) => !each.endsWith(' /') && each !== markersRoute)) {
    const [method = '', pattern = ''] = route.split(' ');
    const path = pattern.replace(/:\w+(\([^/]*\))?/g, (parameter) => (parameter.includes('0x') ? `0x${'1'.repeat(64)}` : '1'));
    const responses = [await askNode(card, method, path, { signer }), await askNode(card, method, `/authority${path}`, { signer })];
    if (!responses.some(refusesSigner) || responses.some(({ status }) => status < 400)) open.push(route);
  }
  return open.sort();
}

test("a stranger can reach only the expected routes of the node's services", async () => {
  await untilTrading();
  expect(await cli('node', 'status')).toMatchObject({ chain: 'closed' });
  expect(routes.size).toBeGreaterThan(80);
  expect(await askNode(card, 'GET', '/v2/news-markers/1', {})).toMatchObject({ status: 404 });
  expect(await routesOpenTo(undefined)).toEqual([...publicRoutes, ...storingRoutes].sort());
  expect(await routesOpenTo(keySigner(strangersKey))).toEqual([...publicRoutes, ...storingRoutes, ...applicantsRoutes].sort());
});

test('the chain endpoint gives a stranger only public information about the validators', async () => {
  acme = await admit('Acme');
  const { pseudonym } = await signersOf(acme);
  const token = await tokenOf(pseudonym);
  const closed = [
    'vouchsafe_head',
    'vouchsafe_pace',
    'vouchsafe_receipts',
    'vouchsafe_provenCall',
    'eth_getLogs',
    'eth_sendRawTransaction',
  ];
  for (const method of [...closed, 'a_future_method']) {
    expect(await callChain(card, method)).toMatchObject({ status: 401, code: 'CHAIN_TOKEN_NEEDED' });
    expect(await callChain(card, method, [], token)).toMatchObject({ status: 200 });
  }
  for (const method of ['vouchsafe_genesis', 'vouchsafe_validators', 'vouchsafe_status', 'eth_blockNumber'])
    expect((await callChain(card, method)).text).toContain('"result"');
  const batch = ['eth_chainId', 'vouchsafe_head'].map((method, id) => ({ jsonrpc: '2.0', id, method }));
  expect(await askNode(card, 'POST', '/chain', { value: batch })).toMatchObject({ status: 401 });

  const prolonged = token.replace(/^\d+/, (expiry) => String(Number(expiry) - 1));
  for (const wrong of [chainToken(strangersKey, Date.now()), prolonged, `${token}00`, 'x'])
    expect((await readHead(wrong)).status).toBe(401);
  expect(await fetchToken(keySigner(strangersKey))).toMatchObject({ status: 401 });
  expect(await fetchToken({ keyId: pseudonym.keyId, key: strangersKey })).toMatchObject({ code: 'REQUEST_SIGNATURE_INVALID' });
});

test("a member's token buys fresh keys only a small share of the chain", async () => {
  const token = await tokenOf((await signersOf(acme)).pseudonym);
  const { chainId } = (await networkIn(maker.home)).network.chain;
  const sendJunk = async () => {
    const raw = await Wallet.createRandom().signTransaction({ chainId, to: ZeroAddress, data: `0x${'00'.repeat(130_000)}`, gasLimit: 2e6 });
    return (await callChain(card, 'eth_sendRawTransaction', [raw], token)).text;
  };
  expect(await sendJunk()).toContain('"result"');
  expect(await sendJunk()).toContain('used up their share of the chain');
});

test("the validators' port shows a stranger only the height, also if it copies the node's card", async () => {
  const genesisHash = (await networkIn(maker.home)).network.chain.genesisHash as Hex;
  expect(await observe(card, genesisHash)).toEqual(['poll']);
  expect(await observe(card, genesisHash, card)).toEqual(['poll']);
  const outsider = ['validator', 'init', '--network', join(maker.home, 'network.json'), '--host', '127.0.0.1', '--port', '0'];
  expect((await vouchsafe([...outsider, '--home', join(folder, 'outsider')], run)).errors).toContain('only to the validators of its nodes');
});

test('an auditor verifies blocks until the operator takes the access back', async () => {
  const network = ['--network', join(maker.home, 'network.json')];
  expect((await verify(...network)).errors).toContain("ask the operator for an auditor's access file");
  const file = join(folder, 'first.vouchsafe-access');
  const { auditorId } = await cli('node', 'auditor', 'add', '--for', 'Audit Ltd', '--out', file);
  expect(await cli('node', 'auditor', 'list')).toMatchObject([{ auditorId, name: 'Audit Ltd' }]);
  expect(await verify('--access', file)).toMatchObject({ code: 0, output: expect.stringContaining('which is a quorum') });
  expect(await vouchsafe(['network', 'misbehaviour', ...network, '--access', file])).toMatchObject({ code: 0 });

  // The backup has this auditor, and lacks every later member.
  await cli('backup', 'save', ...backup);
  await cli('node', 'auditor', 'remove', auditorId);
  expect(await cli('node', 'auditor', 'list')).toEqual([]);
  expect((await verify('--access', file)).errors).toContain('does not know you');
});

test('an applicant can read the chain once approved, and is not shown as offline while it waits', async () => {
  bolt = memberAt(join(folder, 'Bolt'), run);
  await bolt.cli('join', '--network', join(maker.home, 'network.json'), '--name', 'Bolt');
  expect((await browse(bolt)).errors).toContain('your application waits for approval');
  expect(await bolt.cli('status')).toMatchObject({ connection: { state: 'working' } });
  await decide('refuse', bolt);
  expect((await browse(bolt)).errors).toContain('your application was refused');
  await decide('approve', bolt);
  expect(await browse(bolt)).toMatchObject({ code: 0 });
  await bolt.cli('identity', 'enrol', '--count', '1');
});

test('all readers get the same token, which survives a restart, expires in ten minutes, and is never logged', async () => {
  const signers = [(await signersOf(acme)).pseudonym, (await signersOf(bolt)).applicant];
  await expect.poll(async () => new Set(await Promise.all(signers.map(tokenOf))).size, patiently).toBe(1);
  const token = await tokenOf(signers[0] as RequestSigner);
  await maker.stop();
  await maker.start();
  expect((await readHead()).status).toBe(401);
  await expect.poll(async () => (await readHead(token)).status, patiently).toBe(200);
  passTime(TOKEN_MS_MAX);
  expect((await readHead(token)).status).toBe(401);
  expect(JSON.stringify(maker.events)).not.toContain(token.slice(-64));
});

test('a delegate, a home restored from the recovery phrase and a home with a wrong clock can all read the chain', async () => {
  const gateway = memberAt(join(folder, 'gateway'), { passphrase: 'the passphrase of a backup' });
  const secret = ['--delegate-passphrase-file', join(folder, 'secret')];
  await acme.cli('delegate', 'create', gateway.home, '--coins', '1', ...secret);
  expect(await gateway.cli('request', 'browse')).toEqual([]);

  const { phrase } = await acme.cli('identity', 'phrase');
  const again = memberAt(join(folder, 'again'), run);
  await jsonCli({ ...run, phrase })('join', '--restore', '--network', join(maker.home, 'network.json'), '--home', again.home);
  await again.cli('identity', 'restore');
  expect((await again.cli('identity', 'show')).pseudonyms).toHaveLength(1);

  const yesterday = `--import=data:text/javascript,const%20now=Date.now;Date.now=()=>now()-${DAY_MS}`;
  const environment = { NODE_OPTIONS: `${process.env.NODE_OPTIONS} ${yesterday}` };
  expect(await jsonCli({ ...run, environment })('request', 'browse', '--home', acme.home)).toEqual([]);
});

test('a member that is missing from a restored network reapplies automatically, and reconciles after the approval', async () => {
  await maker.stop();
  const home = join(folder, 'restored');
  await jsonCli(run)('backup', 'restore', ...backup, '--home', home);
  maker = await startTestNode(folder, 'Maker', { home });
  await untilTrading();
  expect(await cli('node', 'auditor', 'list')).toEqual([]);
  expect(await applicationOf(bolt)).toBe('');

  expect((await browse(bolt)).errors).toContain('the network was restored from a backup');
  await decide('approve', bolt);
  await expect.poll(async () => (await bolt.cli('network', 'reconcile')).state, patiently).toBe('done');
  expect(await fetchToken((await signersOf(bolt)).pseudonym)).toMatchObject({ status: 200 });
});

test('a host in a forged network file gets no signed request, even if its certificate matches that file', async () => {
  const requests: string[] = [];
  const files = writeCertificate(folder);
  const impostor = createServer(
    { cert: readFileSync(files.certificate), key: readFileSync(files.privateKey) },
    asService((request, response) => {
      requests.push(`${request.method} ${request.url} ${request.headers.signature} ${request.headers.authorization}`);
      if (request.method === 'GET') response.end(JSON.stringify(servedNetwork(strangersKey, forged)));
      else response.writeHead(401, { 'www-authenticate': `Bearer now="${Date.now()}"` }).end();
    }),
  );
  await once(impostor.listen(0, 'localhost'), 'listening');
  onTestFinished(() => void impostor.close());
  const { network } = JSON.parse((await networkIn(maker.home)).text);
  const place = { url: `https://localhost:${(impostor.address() as AddressInfo).port}`, authority: { host: 'localhost', certificate } };
  const moved = movedContent(network, { ...network.nodes[0], ...place });
  const forged = signNetworkFile({ ...moved, serial: network.serial + 1, closed: undefined }, strangersKey.privateKey);
  writeFileSync(join(folder, 'forged.json'), forged);

  const { errors } = await vouchsafe(['network', 'use', join(folder, 'forged.json'), '--home', bolt.home], run);
  expect(errors).toContain('NETWORK_FILE_UNCONFIRMED');
  expect(requests).toEqual(['GET /authority/v3/network undefined undefined']);
});

test('members switch to a new certificate, automatically or with the new network file', async () => {
  await browse(acme);
  await cli('node', 'move', '--host', '127.0.0.1', '--new-certificate');
  card = await ownNodeCard(maker.home);
  const { text } = await networkIn(maker.home);
  // A process of its own has no route to the node's local port, and so meets the certificate.
  const alone = (member: CliMember, ...args: string[]) => vouchsafeProcess([...args, '--home', member.home], run);
  expect(await alone(bolt, 'request', 'browse')).toMatchObject({ code: 0 });
  expect(await alone(acme, 'network', 'use', join(maker.home, 'network.json'))).toMatchObject({ code: 0 });
  for (const { home } of [bolt, acme]) expect((await networkIn(home)).text).toBe(text);
});

test('a revoked member can read the chain for 37 days, and an expired member for longer', async () => {
  const { pseudonym, applicant } = await signersOf(bolt);
  const listings = () => askNode(card, 'GET', '/v2/catalogue/0', { signer: pseudonym });
  await decide('revoke', bolt);
  passTime(36.9 * DAY_MS);
  expect(await browse(bolt)).toMatchObject({ code: 0 });
  expect(await listings()).toMatchObject({ status: 200 });

  passTime(0.2 * DAY_MS);
  expect((await browse(bolt)).errors).toContain('your access to this network has ended');
  for (const refused of [await listings(), await fetchToken(pseudonym), await fetchToken(applicant)])
    expect(refused).toMatchObject({ status: 403, code: 'CHAIN_ACCESS_REFUSED' });

  passTime(500 * DAY_MS);
  const expired = (await signersOf(acme)).pseudonym;
  expect(await askNode(card, 'POST', '/authority/v3/ceremony/turn', { signer: expired })).toMatchObject({
    code: 'REQUEST_ENROLMENT_EXPIRED',
  });
  expect((await readHead(await tokenOf(expired))).status).toBe(200);
});
