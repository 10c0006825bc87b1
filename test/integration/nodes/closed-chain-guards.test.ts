/** The guards of a closed node against odd input, lost files and former readers (docs/spec/chain-access.md). */
import { generateKeyPairSync } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Wallet } from 'ethers';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { isAppError } from '../../../core/base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../../core/base/bytes.ts';
import { say } from '../../../core/base/sentence.ts';
import { applicantKey, pseudonymKeys, seedOfPhrase } from '../../../core/crypto/key-derivation.ts';
import { dutiesIn } from '../../../core/network/company/duties.ts';
import { endpointHome, ownNodeCard } from '../../../core/network/company/node-folder.ts';
import type { NodeCard } from '../../../core/network/rules/nodes/card.ts';
import { ChainGate } from '../../../core/network/validator/chain-gate.ts';
import { pollFor } from '../../../core/network/validator/ports/peer-progress.ts';
import { PeerTransport } from '../../../core/network/validator/ports/peer-transport.ts';
import { publicKeyName } from '../../../core/network/validator/ports/transport-certificate.ts';
import { ChainAccess } from '../../../core/platform/chain/connection/chain-access.ts';
import { ServiceConnection } from '../../../core/platform/http/connection/service-connection.ts';
import { keySigner, pseudonymSigner, type RequestSigner } from '../../../core/platform/http/request-signature.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { startService } from '../../../core/program/launch/service-home.ts';
import { type CliMember, jsonCli } from '../../kit/commands/cli-member.ts';
import { foundTestNode, nodePassphrase, type TestNode } from '../../kit/nodes/nodes.ts';
import { askNode, callChain, observe } from '../../kit/nodes/stranger.ts';
import { admitAtNodes } from '../../kit/released/released-nodes.ts';
import { movableClock } from '../../kit/runner/shifted-clock.ts';
import { accessHeaders } from '../../kit/services/protocol.ts';

const DAY_MS = 24 * 3600_000;
const patiently = { timeout: 120_000, interval: 500 };
const folder = mkdtempSync(join(tmpdir(), 'closed-chain-guards-'));
const run = { passphrase: nodePassphrase };
const passTime = movableClock(join(folder, 'clock'));
let maker: TestNode;
let card: NodeCard;
let acme: CliMember;

const cli = (...args: string[]) => jsonCli(run)(...args, '--home', maker.home);
const fetchToken = (signer: RequestSigner) => askNode(card, 'POST', '/authority/v3/chain-tokens', { signer });
const readHead = (token?: string) => callChain(card, 'vouchsafe_head', [], token);

async function signersOf(member: CliMember) {
  const seed = await seedOfPhrase((await member.cli('identity', 'phrase')).phrase);
  return { pseudonym: pseudonymSigner(pseudonymKeys(seed, 0)), applicant: keySigner(applicantKey(seed)) };
}

async function sendBytes(method: string, path: string, body: Uint8Array, headers: Record<string, string> = {}) {
  const ports = { clock: systemClock, random: systemRandom };
  const destination = { url: card.url, authority: card.authority.authority };
  const connection = new ServiceConnection({ ...destination, serviceName: say`node`, isJsonRpc: true, ...ports });
  const response = await connection.exchange({ method, path, body, headers });
  return { status: response.status, text: new TextDecoder().decode(response.body) };
}

beforeAll(async () => {
  maker = await foundTestNode(folder, 'Maker', '127.0.0.1');
  card = maker.card;
});

afterAll(async () => {
  await maker?.stop();
  rmSync(folder, { recursive: true });
});

test('a restricted RPC method cannot be reached by disguising it as a public call, or by another path or method', async () => {
  await expect.poll(() => cli('node', 'status'), patiently).toMatchObject({ trading: 'possible' });
  acme = await admitAtNodes([{ home: maker.home, program: run }], 'Acme', run);
  const json = { 'content-type': 'application/json' };
  const head = '{"id":1,"method":"vouchsafe_head"}';
  const bodies = [
    '{"id":1,"method":"eth_chainId","method":"vouchsafe_head"}',
    '{"id":1,"method":"eth_chainId","\\u006dethod":"vouchsafe_head"}',
    '{"id":1,"__proto__":{"method":"eth_chainId"},"method":"vouchsafe_head"}',
    `{"id":1,"method":"eth_chainId"}${head}`,
    `\ufeff${head}`,
    `[${head}]`,
  ];
  for (const body of bodies) expect((await sendBytes('POST', '/chain', utf8(body), json)).status, body).toBe(401);
  const lastWins = await sendBytes('POST', '/chain', utf8('{"id":1,"method":"vouchsafe_head","method":"eth_chainId"}'), json);
  expect(lastWins.text).toMatch(/"result":"0x[0-9a-f]+"/);

  const others = [
    await sendBytes('POST', '/chain', gzipSync(head), { ...json, 'content-encoding': 'gzip' }),
    await sendBytes('POST', '/chain', Buffer.from(head, 'utf16le'), { 'content-type': 'application/json; charset=utf-16le' }),
    await sendBytes('POST', '/chain', utf8(head), { ...json, via: 'nothing', connection: 'via', 'x-forwarded-for': '127.0.0.1' }),
  ];
  for (const path of ['/chain/', '/chain//', '/chain/?a', '/chain/;a', '/chain/%2f'])
    others.push(await sendBytes('POST', path, utf8(head), json));
  for (const method of ['PUT', 'PATCH', 'DELETE', 'OPTIONS']) others.push(await sendBytes(method, '/chain', utf8(head), json));
  expect(others.filter(({ status }) => status < 400)).toEqual([]);
});

test('the public status does not reveal how many bytes were sent or received', async () => {
  const { text } = await callChain(card, 'vouchsafe_status');
  expect(text).toContain('"height"');
  expect(/"(sent|received)Bytes":[1-9]/.test(text)).toBe(false);
});

test("the chain stays closed if the validators' duties file is lost", async () => {
  const gate = new ChainGate(systemClock);
  gate.update(await dutiesIn(join(maker.home, 'validators')));
  expect(gate.isClosed).toBe(true);
  gate.update(await dutiesIn(folder));
  expect(gate.isClosed).toBe(true);
});

test("the validators' port takes no transaction from a stranger", async () => {
  const { chain } = (await networkIn(maker.home)).network;
  const seed = await seedOfPhrase((await acme.cli('identity', 'phrase')).phrase);
  const keys = pseudonymKeys(seed, 0);
  const { address, privateKey: accountKey } = keys.account;
  const { token } = JSON.parse((await fetchToken(pseudonymSigner(keys))).text);
  const read = async (method: string, ...params: unknown[]) => JSON.parse((await callChain(card, method, params, token)).text).result;
  const nextNonce = async () => Number(await read('eth_getTransactionCount', address, 'pending'));
  const nonce = await nextNonce();
  const transfer = { type: 0, chainId: chain.chainId, to: address, nonce, gasLimit: 21_000, gasPrice: await read('eth_gasPrice') };
  const signed = (await new Wallet(toHex(accountKey)).signTransaction(transfer)) as Hex;

  const { privateKey } = generateKeyPairSync('ed25519');
  let answers = 0;
  const place = { genesisHash: chain.genesisHash as Hex, host: '127.0.0.1', port: 0, random: () => 1 };
  const transport = await PeerTransport.start({ ...place, name: publicKeyName(privateKey), privateKey, onEnvelope: () => answers++ });
  onTestFinished(() => transport.close());
  const { key, transportKey, port } = card.validators[0] as NodeCard['validators'][number];
  transport.setPeers([{ name: key as Hex, transportKey: transportKey as Hex, host: '127.0.0.1', port }], false);
  const offer = () => {
    transport.send(key as Hex, { epoch: 0, messages: [{ kind: 'transactions', transactions: [fromHex(signed)] }] });
    transport.send(key as Hex, pollFor(1, 0));
    return answers;
  };
  await expect.poll(offer, patiently).toBeGreaterThan(3);
  expect(await nextNonce()).toBe(nonce);
  // The transaction itself is valid.
  expect(await read('eth_sendRawTransaction', signed)).toMatch(/^0x/);
});

test("a node's validator that is started alone shows a stranger no block", async () => {
  const genesisHash = (await networkIn(maker.home)).network.chain.genesisHash as Hex;
  await maker.stop();
  onTestFinished(() => maker.start());
  // `vouchsafe validator --home` makes this call. A refusal keeps the chain closed too.
  const alone = await startService(join(maker.home, endpointHome), maker.lock, () => undefined).catch((error: unknown) => {
    if (!isAppError(error)) throw error;
  });
  const kinds = alone && (await observe(card, genesisHash).finally(() => alone.stop()));
  expect(kinds ?? []).not.toContain('blocks');
});

test('a token request that was signed for a time chosen by the node is invalid after the certificate changes', async () => {
  const { pseudonym } = await signersOf(acme);
  await expect.poll(async () => (await fetchToken(pseudonym)).status, patiently).toBe(200);
  // The holder of the old TLS key names a time in its challenge, and keeps the request.
  let kept: Record<string, string> = {};
  const keep = (message: unknown) => {
    const { url, headers } = (message as { request: IncomingMessage }).request;
    const { signature, 'signature-input': input } = headers;
    if (url === '/authority/v3/chain-tokens' && input?.includes(pseudonym.keyId))
      kept = { signature: String(signature), 'signature-input': String(input), ...accessHeaders };
  };
  const laterMs = Date.now() + 30 * DAY_MS;
  const access = new ChainAccess(() => [pseudonym]).at({ url: `${card.url}/chain`, authority: card.authority.authority });
  subscribe('http.server.request.start', keep);
  await expect(access?.renew(undefined, laterMs)).rejects.toThrow();
  unsubscribe('http.server.request.start', keep);

  await cli('node', 'move', '--host', '127.0.0.1', '--new-certificate');
  card = await ownNodeCard(maker.home);
  passTime(laterMs - Date.now());
  const { text } = await sendBytes('POST', '/authority/v3/chain-tokens', new Uint8Array(), kept);
  expect((await readHead(JSON.parse(text).token)).status).toBe(401);
});

test('a member that the operator refuses after its enrolment eventually loses read access', async () => {
  const { pseudonym, applicant } = await signersOf(acme);
  const [{ applicationId }] = await jsonCli(run)('member', 'list', '--network-home', maker.home);
  await jsonCli(run)('member', 'refuse', applicationId, '--network-home', maker.home);
  passTime(600 * DAY_MS);
  expect(await fetchToken(applicant)).toMatchObject({ code: 'CHAIN_ACCESS_REFUSED' });
  expect((await fetchToken(pseudonym)).status).toBe(403);
});
