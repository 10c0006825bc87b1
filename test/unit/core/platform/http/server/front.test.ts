/** Tests the members' port of a node, with real services behind it. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { RpcMethod } from '../../../../../../core/ledger/json-rpc.ts';
import { ChainProvider } from '../../../../../../core/platform/chain/connection/ethers-provider.ts';
import { issueCertificate, makeAuthority } from '../../../../../../core/platform/http/certificates/certificate-authority.ts';
import { probeCertificate } from '../../../../../../core/platform/http/certificates/certificate-probe.ts';
import { pseudonymSigner } from '../../../../../../core/platform/http/request-signature.ts';
import { type FrontOptions, startFront } from '../../../../../../core/platform/http/server/front.ts';
import { type JsonRpcServer, startJsonRpcServer } from '../../../../../../core/platform/ledger/json-rpc-server.ts';
import { nodeUrls } from '../../../../../../core/platform/rules/nodes/urls.ts';
import { freePorts } from '../../../../../../core/platform/system/free-ports.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { repeated } from '../../../../../kit/networks/network-file.ts';
import { trustCertificate, writeCertificate } from '../../../../../kit/services/certificate.ts';
import { signedHeaders } from '../../../../../kit/services/protocol.ts';
import { createTrade, createWorld, MemoryDocuments, type World } from '../../../../../kit/services/services-scene.ts';

const host = '127.0.0.1';
const [port, closedPort] = (await freePorts(2)) as [number, number];
const origin = `https://${host}:${port}`;
const urls = nodeUrls(origin);
const behind = (...urls: string[]) => ({ host, port: 0, front: { urls } });
const call = (method: string) => JSON.stringify({ jsonrpc: '2.0', id: 1, method });
const release = Promise.withResolvers<null>();
const wait = vi.fn(() => release.promise);
let world: World;
let chain: JsonRpcServer;
let routes: FrontOptions['routes'];

beforeAll(async () => {
  trustCertificate();
  world = await createWorld();
  const methods = new Map<string, RpcMethod>([
    ['isGuest', (_, { guest }) => guest !== null],
    ['wait', wait],
  ]);
  chain = await startJsonRpcServer({ listen: behind(urls.chain), handler: { methods, pause: async () => undefined, onFailure: vi.fn() } });
  const authority = await world.startPkg({ listen: behind(urls.authority, 'https://birch.example/authority') });
  const first = await world.startProxy({ listen: behind(urls.storage(0)) });
  // The second storage node keeps a TLS port of its own, as after a take-over.
  const second = await world.startProxy({
    listen: { ...behind(urls.storage(1)), tls: writeCertificate(world.folder) },
    home: join(world.folder, 'second'),
    documents: new MemoryDocuments(),
  });
  routes = { authority: authority.url, storage: [first.url, second.url], chain: chain.url };
});

afterAll(async () => {
  await chain.close();
  await world.end();
});

async function start(change: Partial<FrontOptions> = {}): Promise<void> {
  const certificates = [{ host, tls: writeCertificate(world.folder) }];
  const card = async () => ({ name: 'Birch' });
  const front = await startFront({ host, port, certificates, card, routes, log: (event) => world.events.push(event), ...change });
  onTestFinished(() => front.stop());
}

async function ask(url: string, options: RequestOptions = {}, body?: string | Uint8Array) {
  const sent = request(url, { agent: false, servername: 'localhost', ...options }).end(body);
  const [[response]] = (await Promise.all([once(sent, 'response'), once(sent, 'finish')])) as [[IncomingMessage], unknown];
  return { status: response.statusCode, body: await text(response) };
}

function askRaw(message: string): Promise<string> {
  const socket = connect({ host, port });
  socket.write(message);
  return text(socket);
}

const newTrade = (ciphertextBytes: number) => createTrade(world, [{ signingKey: systemRandom.bytes(32) }], { ciphertextBytes });

function certified(name: string) {
  const root = makeAuthority();
  return { host: name, tls: issueCertificate(root, name), authority: { host: name, certificate: root.cert } };
}

describe('a front', () => {
  it('serves the card, and signed requests to the authority', async () => {
    await start();
    expect(await ask(`${origin}/node`)).toEqual({ status: 200, body: '{"name":"Birch"}' });
    expect(await world.pkgClient(urls.authority, world.pkg.enrolmentAddress).applications(world.operator)).toEqual([]);
  });

  it.each([0, 1])('carries an upload and a download of storage node %i', async (position) => {
    await start();
    const { owner, ciphertext } = await newTrade(5_000_000);
    const client = await world.proxyClient(urls.storage(position), owner);
    await client.uploadCiphertext(ciphertext);
    const destination = `${ciphertext.path}.copy`;
    await client.downloadCiphertext({ ...ciphertext, destination });
    expect(readFileSync(destination).equals(readFileSync(ciphertext.path))).toBe(true);
  });

  it("passes on a refusal that comes before the request's body", async () => {
    await start();
    const headers = { 'content-type': 'application/offset+octet-stream', connection: 'keep-alive' };
    const { body } = await ask(`${origin}/v1/uploads/1`, { method: 'PATCH', headers }, new Uint8Array(8_000_000));
    expect(body).toContain('REQUEST_UNSIGNED');
  });

  it('binds a signature to one role', async () => {
    await start();
    const { owner, headerHash } = await newTrade(1);
    const path = `/v1/headers/${headerHash}`;
    const unsigned = { method: 'GET', url: `${urls.storage(0)}${path}`, headers: {}, body: new Uint8Array() };
    const headers = await signedHeaders(unsigned, pseudonymSigner(owner), world.clock, systemRandom);
    expect((await ask(`${urls.storage(1)}${path}`, { headers })).body).toContain('REQUEST_SIGNATURE_INVALID');
    expect((await ask(unsigned.url, { headers })).status).toBe(404);
  });

  it("accepts only a role's public hosts", async () => {
    await start();
    const statusAs = async (name: string) => (await ask(`${urls.authority}/v1/info`, { headers: { host: name } })).status;
    expect(await statusAs('birch.example')).toBe(200);
    expect(await statusAs('cedar.example')).toBe(421);
    expect(await statusAs(new URL(routes.authority).host)).toBe(421);
  });

  it('treats no client as local at the chain endpoint', async () => {
    await start();
    const headers = { host: 'localhost', via: 'nothing', connection: 'via', 'content-type': 'application/json' };
    expect((await ask(urls.chain, { method: 'POST', headers }, call('isGuest'))).body).toContain('"result":true');
    expect((await ask(urls.chain, { headers: { connection: 'upgrade', upgrade: 'websocket' } })).status).toBe(405);
    expect(await (await fetch(chain.url, { method: 'POST', body: call('isGuest') })).json()).toMatchObject({ result: false });
  });

  it('forwards the body of a GET as a body', async () => {
    await start();
    await ask(urls.chain, { headers: { 'transfer-encoding': 'chunked' } }, rawCall('wait'));
    await ask(urls.chain);
    expect(wait).not.toHaveBeenCalled();
  });

  it("refuses so many headers that the front's own, or a body's length, would be dropped", async () => {
    await start();
    const padding = Array.from({ length: 1100 }, (_, index) => `x${index}:\r\n`).join('');
    const inner = rawCall('isGuest');
    const hidesVia = rawCall('isGuest', '/chain').replace('\r\n\r\n', `\r\n${padding}Connection: close\r\n\r\n`);
    const hidesLength = `GET /chain HTTP/1.1\r\nHost: localhost\r\n${padding}Connection: close\r\nContent-Length: ${inner.length}\r\n\r\n${inner}`;
    for (const message of [hidesVia, hidesLength]) expect(await askRaw(message)).toMatch(/^HTTP\/1.1 431 /);
  });

  it('closes a connection that sends many requests without waiting for the responses', async () => {
    await start();
    const socket = connect({ host, port }).on('error', () => socket.destroy());
    socket.resume().write(rawCall('wait', '/chain').repeat(5));
    await new Promise((resolve) => socket.once('close', resolve));
    release.resolve(null);
    expect((await ask(urls.chain)).status).toBe(405);
  });

  it.each([
    ['believes the reverse proxy', host, [200, 429, 200]],
    ['believes no other sender', '127.0.0.9', [200, 429, 429]],
  ])('%s about the address of a client', async (name, reverseProxy, expected) => {
    const strict = await world.startProxy({
      listen: behind(origin),
      home: join(world.folder, name),
      httpLimits: { addressRate: { burst: 1, perSecond: 0.001 } },
    });
    await start({ reverseProxy, routes: { ...routes, storage: [strict.url] } });
    const statuses = [];
    for (const clients of ['192.0.2.1', '192.0.2.7, 192.0.2.1', '192.0.2.2'])
      statuses.push((await ask(`${origin}/v1/info`, { headers: { 'x-forwarded-for': clients } })).status);
    expect(statuses).toEqual(expected);
  });

  it('notes a request from another machine, and none from this one', async () => {
    const onOutsideRequest = vi.fn();
    await start({ reverseProxy: host, onOutsideRequest });
    const own = Object.values(networkInterfaces()).flatMap((entries = []) => entries.map(({ address }) => address));
    await ask(`${origin}/node`);
    for (const client of [...own, '127.0.0.9', '::ffff:127.0.0.1', 'nobody'])
      await ask(`${origin}/node`, { headers: { 'x-forwarded-for': client } });
    expect(onOutsideRequest).not.toHaveBeenCalled();
    await ask(`${origin}/node`, { headers: { 'x-forwarded-for': '192.0.2.1', host: 'Birch.example:443' } });
    expect(onOutsideRequest.mock.calls).toEqual([['birch.example']]);
  });

  it('reports a stopped role as unreachable, and logs it once', async () => {
    await start({ routes: { ...routes, authority: `http://${host}:${closedPort}` } });
    const client = world.pkgClient(urls.authority, world.pkg.enrolmentAddress);
    for (const _ of [1, 2]) await expect(client.info()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
    expect(world.events.filter(({ event }) => event === 'role-unreachable')).toHaveLength(1);
  });

  it('presents the certificate of a former name', async () => {
    const certificates = [certified('localhost'), certified(host)];
    await start({ certificates });
    for (const { authority } of certificates)
      expect(await probeCertificate({ url: `https://${authority.host}:${port}/node`, authority })).toBe('trusted');
  });

  it('presents a renewed certificate after a move from an IP address to a name, and keeps it if the files break', async () => {
    const tls = { certificate: join(world.folder, 'renewed.pem'), privateKey: join(world.folder, 'renewed.key') };
    const renew = () => {
      const renewed = certified('localhost');
      writeFileSync(tls.certificate, renewed.tls.cert);
      writeFileSync(tls.privateKey, renewed.tls.key);
      return renewed;
    };
    const former = certified(host);
    renew();
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    await start({ certificates: [{ host: 'localhost', tls }, certified('localhost'), former] });
    const renewed = renew();
    vi.advanceTimersByTime(3_600_000);
    writeFileSync(tls.privateKey, 'half written');
    vi.advanceTimersByTime(3_600_000);
    for (const { authority } of [renewed, former])
      expect(await probeCertificate({ url: `https://${authority.host}:${port}/node`, authority })).toBe('trusted');
    expect(world.events.filter(({ event }) => event === 'certificate-unusable')).toHaveLength(1);
  });

  it('accepts both plain HTTP and TLS from a reverse proxy, and keeps its connections for over ten minutes', async () => {
    await start({ reverseProxy: '192.0.2.1,127.0.0.0/24' });
    const body = `${' '.repeat(200_000)}${call('isGuest')}`;
    const response = await fetch(`http://${host}:${port}/chain`, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    expect(await response.json()).toMatchObject({ result: true });
    expect(response.headers.get('keep-alive')).toBe('timeout=620');
    expect((await ask(`${origin}/node`)).status).toBe(200);
  });

  it('refuses plain HTTP from any other sender, and logs its address once', async () => {
    await start({ reverseProxy: '192.0.2.0/24' });
    for (const _ of [1, 2, 3]) await expect(fetch(`http://${host}:${port}/node`)).rejects.toThrow();
    expect(world.events.filter(({ event }) => event === 'reverse-proxy-not-listed')).toMatchObject([{ data: { address: host } }]);
  });

  it('refuses a taken port, and a public address without a certificate', async () => {
    await start();
    await expect(start()).rejects.toMatchObject({ code: 'SERVICE_PORT_TAKEN' });
    await expect(start({ host: '0.0.0.0', certificates: [] })).rejects.toMatchObject({ code: 'SERVICE_TLS_REQUIRED' });
  });
});

it("trusts a company's root only for that company's chain endpoint", async () => {
  const own = certified(host);
  await start({ certificates: [own] });
  const askWithPinFor = (url: string) => {
    const nodes = [{ name: 'Birch', account: repeated('01', 20), url, authority: own.authority, storage: [], validators: [] }];
    const provider = new ChainProvider([urls.chain], 1, { nodes });
    return provider.send('isGuest', []).finally(() => provider.destroy());
  };
  expect(await askWithPinFor(origin)).toBe(true);
  await expect(askWithPinFor(`https://${host}:${closedPort}`)).rejects.toThrow(/certificate/);
});

function rawCall(method: string, path = '/'): string {
  const body = call(method);
  return `POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}
