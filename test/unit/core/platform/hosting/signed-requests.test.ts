/** Tests signed requests and the HTTP server that all services share, including the error code of each refusal. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { utf8 } from '../../../../../core/base/bytes.ts';
import { say } from '../../../../../core/base/sentence.ts';
import { ServiceConnection } from '../../../../../core/platform/http/connection/service-connection.ts';
import { pseudonymSigner, type RequestSigner } from '../../../../../core/platform/http/request-signature.ts';
import { networkOf, RateLimiter } from '../../../../../core/platform/http/server/rate-limiter.ts';
import { entityRoles } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import { systemClock } from '../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { signedHeaders } from '../../../../kit/services/protocol.ts';
import { MemoryTrade, marketOfOne } from '../../../../kit/services/sale-scene.ts';
import { codeOf, createWorld, freshPseudonym, type World } from '../../../../kit/services/services-scene.ts';

interface Sent {
  method: string;
  path: string;
  headers: Record<string, string>;
  body: string;
}

/** Starts a storage node on a market without offers. */
function startProxy(world: World, change: Parameters<World['startProxy']>[0] = {}) {
  const trade = new MemoryTrade().readerOf(marketOfOne());
  return world.startProxy({ sales: { trade, index: { reading: async (work) => work() } }, ...change });
}

describe('signed requests', () => {
  let world: World;
  let signer: RequestSigner;
  let service: Awaited<ReturnType<World['startProxy']>>;
  let url: string;
  beforeEach(async () => {
    world = await createWorld();
    const keys = freshPseudonym();
    world.enrolOnChain(keys, entityRoles.consumer);
    signer = pseudonymSigner(keys);
    service = await startProxy(world);
    url = service.url;
  });
  afterEach(async () => {
    await world.end();
  });

  const body = JSON.stringify({ version: 2, offerId: '5' });

  /** Builds a signed request for a fragment. */
  async function signed(change: Partial<Sent> = {}, by = signer): Promise<Sent> {
    const request = { method: 'POST', path: '/v2/fragments', headers: { 'content-type': 'application/json' }, body, ...change };
    const headers = await signedHeaders(
      { ...request, url: `${url}${request.path}`, body: utf8(request.body) },
      by,
      world.clock,
      systemRandom,
    );
    return { ...request, headers };
  }

  async function send(request: Sent, to = url): Promise<{ status: number; code: string; headers: Headers }> {
    const { method, headers, path } = request;
    const response = await fetch(`${to}${path}`, { method, headers, ...(request.body === '' ? {} : { body: request.body }) });
    const { error } = (await response.json()) as { error: { code: string } };
    return { status: response.status, code: error.code, headers: response.headers };
  }

  /** This response shows that authentication succeeded. It is a 404, because the requested grant does not exist. */
  const authenticated = { status: 404, code: 'PROXY_GRANT_UNKNOWN' };

  it('are accepted once, and a replay is refused even after a restart', async () => {
    const request = await signed();
    expect(await send(request)).toMatchObject(authenticated);
    expect(await send(request)).toMatchObject({ status: 409, code: 'REQUEST_REPLAYED' });
    await service.stop();
    const port = Number(new URL(url).port);
    await startProxy(world, { listen: { host: '127.0.0.1', port } });
    expect(await send(request)).toMatchObject({ code: 'REQUEST_REPLAYED' });
  });

  it('are accepted only once if several copies arrive together', async () => {
    const request = await signed();
    const codes = (await Promise.all([send(request), send(request), send(request)])).map(({ code }) => code);
    expect(codes.sort()).toEqual(['PROXY_GRANT_UNKNOWN', 'REQUEST_REPLAYED', 'REQUEST_REPLAYED']);
  });

  it('are valid for five minutes before and after their timestamp', async () => {
    const request = await signed();
    world.clock.offsetMs = 5 * 60_000 + 2_000;
    expect(await send(request)).toMatchObject({ status: 401, code: 'REQUEST_STALE' });
    world.clock.offsetMs = -5 * 60_000 - 2_000;
    expect(await send(request)).toMatchObject({ status: 401, code: 'REQUEST_STALE' });
    world.clock.offsetMs = 4 * 60_000;
    expect(await send(request)).toMatchObject(authenticated);
  });

  it('are refused if the body, the path, the method or the service was changed after signing', async () => {
    expect(await send({ ...(await signed()), body: body.replace('5', '6') })).toMatchObject({ code: 'REQUEST_DIGEST_MISMATCH' });
    expect(await send({ ...(await signed()), body: '' })).toMatchObject({ code: 'REQUEST_DIGEST_MISMATCH' });
    const header = await signed({ method: 'GET', path: `/v1/headers/0x${'00'.repeat(32)}`, headers: {}, body: '' });
    expect(await send(header)).toMatchObject({ code: 'PROXY_HEADER_UNKNOWN' });
    const other = await signed({ method: 'GET', path: `/v1/headers/0x${'00'.repeat(32)}`, headers: {}, body: '' });
    expect(await send({ ...other, path: `/v1/headers/0x${'11'.repeat(32)}` })).toMatchObject({
      status: 401,
      code: 'REQUEST_SIGNATURE_INVALID',
    });
    const storing = await signed({ method: 'PUT', path: '/v2/grants/5', headers: {}, body: '' });
    expect(await send({ ...storing, method: 'GET' })).toMatchObject({ code: 'REQUEST_SIGNATURE_INVALID' });
    const second = await startProxy(world, { home: `${world.folder}/second` });
    expect(await send(await signed(), second.url)).toMatchObject({ code: 'REQUEST_SIGNATURE_INVALID' });
  });

  it('are refused if the upload offset or the byte range was changed after signing', async () => {
    const fields = { 'upload-offset': '5', 'content-type': 'application/offset+octet-stream', 'tus-resumable': '1.0.0' };
    const request = await signed({ method: 'PATCH', path: '/v1/uploads/x', headers: fields });
    expect(await send({ ...request, headers: { ...request.headers, 'upload-offset': '6' } })).toMatchObject({
      code: 'REQUEST_SIGNATURE_INVALID',
    });
    const { 'upload-offset': _, ...without } = request.headers;
    expect(await send({ ...request, headers: without })).toMatchObject({ code: 'REQUEST_SIGNATURE_MALFORMED' });
    const download = await signed({ method: 'GET', path: `/v1/ciphertexts/${'00'.repeat(32)}`, headers: {}, body: '' });
    expect(await send({ ...download, headers: { ...download.headers, range: 'bytes=0-1' } })).toMatchObject({
      code: 'REQUEST_SIGNATURE_MALFORMED',
    });
  });

  it('are refused without a signature, from an unknown signer, or with a key that is not enrolled', async () => {
    expect(await send({ ...(await signed()), headers: { 'content-type': 'application/json' } })).toMatchObject({
      status: 401,
      code: 'REQUEST_UNSIGNED',
    });
    expect(await send(await signed({}, pseudonymSigner(freshPseudonym())))).toMatchObject({ status: 401, code: 'REQUEST_KEY_UNKNOWN' });
    const { key } = pseudonymSigner(freshPseudonym());
    expect(await send(await signed({}, { keyId: signer.keyId, key }))).toMatchObject({ status: 401, code: 'REQUEST_SIGNATURE_INVALID' });
  });

  it('do not use up their nonce if the signature is invalid', async () => {
    const request = await signed();
    const forged = { ...request, headers: { ...request.headers } };
    const field = Object.keys(forged.headers).find((name) => name.toLowerCase() === 'signature') ?? '';
    forged.headers[field] = `vouchsafe=:${Buffer.alloc(64, 1).toString('base64')}:`;
    expect(await send(forged)).toMatchObject({ code: 'REQUEST_SIGNATURE_INVALID' });
    expect(await send(request)).toMatchObject(authenticated);
  });

  it.each([
    ['nonsense', 'nonsense;;;'],
    ['two signatures', 'vouchsafe=("@method");created=1, b=("@method");created=1'],
    ['too few components', 'vouchsafe=("@method");created=1;nonce="00";keyid="0x";tag="vouchsafe"'],
    ['a component of the response', 'vouchsafe=("@method";req);created=1;nonce="00";keyid="0x";tag="vouchsafe"'],
    ['another label', 'sig=("@method");created=1'],
    ['a single item instead of a list', 'vouchsafe="@method"'],
  ])('are refused when the signature input is %s', async (_name, input) => {
    const request = await signed();
    const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => name.toLowerCase() !== 'signature-input'));
    expect(await send({ ...request, headers: { ...headers, 'signature-input': input } })).toMatchObject({
      status: 400,
      code: 'REQUEST_SIGNATURE_MALFORMED',
    });
  });

  it.each([
    ['another tag', 'tag="vouchsafe"', 'tag="other"'],
    ['an extra parameter', ';tag=', ';alg="ed25519";tag='],
    ['a non-numeric time', /created=\d+/, 'created="now"'],
    ['a short nonce', /nonce="[0-9a-f]+"/, 'nonce="00"'],
    ['a malformed key id', /keyid="0x[0-9a-f]+"/, 'keyid="alice"'],
  ])('are refused with %s', async (_name, part, replacement) => {
    const request = await signed();
    const field = Object.keys(request.headers).find((name) => name.toLowerCase() === 'signature-input') ?? '';
    const input = request.headers[field]?.replace(part, replacement) ?? '';
    expect(await send({ ...request, headers: { ...request.headers, [field]: input } })).toMatchObject({
      status: 400,
      code: 'REQUEST_SIGNATURE_MALFORMED',
    });
  });

  it('are rate-limited per signer', async () => {
    const { url: limited } = await startProxy(world, {
      home: `${world.folder}/limited`,
      limits: { signerRate: { burst: 2, perSecond: 0.001 } },
    });
    const path = '/v2/fragments';
    const codes: string[] = [];
    for (let count = 0; count < 3; count++) {
      const request = { method: 'POST', path, headers: { 'content-type': 'application/json' }, body };
      const headers = await signedHeaders({ ...request, url: `${limited}${path}`, body: utf8(body) }, signer, world.clock, systemRandom);
      const response = await send({ ...request, headers }, limited);
      codes.push(response.code);
      if (response.status === 429) expect(Number(response.headers.get('retry-after'))).toBeGreaterThan(0);
    }
    expect(codes).toEqual(['PROXY_GRANT_UNKNOWN', 'PROXY_GRANT_UNKNOWN', 'REQUEST_RATE_LIMITED']);
  });
});

describe('the HTTP service', () => {
  let world: World;
  beforeEach(async () => {
    world = await createWorld();
  });
  afterEach(async () => {
    await world.end();
  });

  it('refuses requests that come from a web page, use another host name or have a query string, and allows no CORS', async () => {
    const { url } = await startProxy(world);
    const code = async (headers: Record<string, string>, path = '/v1/info') => {
      const response = await fetch(`${url}${path}`, { headers });
      expect(response.headers.get('access-control-allow-origin')).toBeNull();
      return ((await response.json()) as { error?: { code: string } }).error?.code;
    };
    expect(await code({})).toBeUndefined();
    expect(await code({ origin: 'http://127.0.0.1:3000' })).toBe('REQUEST_ORIGIN_REFUSED');
    expect(await code({}, '/v1/info?x=1')).toBe('REQUEST_MALFORMED');
    expect(await code({}, '/v3/info')).toBe('NOT_FOUND');
    expect(await rawStatus(url, 'GET /v1/info HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n')).toBe(421);
    expect(await rawStatus(url, 'OPTIONS /v1/uploads HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n')).toBe(421);
  });

  /** Sends raw bytes and returns the status of the response. */
  async function rawStatus(url: string, text: string): Promise<number> {
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    socket.write(text);
    let response = '';
    socket.setEncoding('utf8').on('data', (part: string) => {
      response += part;
    });
    await once(socket, 'close');
    return Number(/^HTTP\/1\.1 (\d{3})/.exec(response)?.[1]);
  }

  it('disconnects a client that does not finish sending its HTTP headers', async () => {
    const { url } = await startProxy(world, { httpLimits: { headersTimeoutMs: 50, requestTimeoutMs: 100 } });
    expect(await rawStatus(url, 'GET /v1/info HTTP/1.1\r\nHost: 127')).toBe(408);
  });

  it('refuses an oversized body and a wrong content type', async () => {
    const { url } = await startProxy(world);
    const post = async (body: string, type = 'application/json') => {
      const response = await fetch(`${url}/v2/fragments`, { method: 'POST', body, headers: { 'content-type': type } });
      return { status: response.status, code: ((await response.json()) as { error: { code: string } }).error.code };
    };
    expect(await post('x'.repeat(70_000))).toEqual({ status: 413, code: 'REQUEST_TOO_LARGE' });
    expect(await post('x', 'text/plain')).toEqual({ status: 400, code: 'REQUEST_MALFORMED' });
  });

  it('reports that it is busy when it reaches its concurrency limit', async () => {
    const { url } = await startProxy(world, { httpLimits: { requestsInFlightMax: 0 } });
    const response = await fetch(`${url}/v1/info`);
    expect([response.status, response.headers.get('retry-after')]).toEqual([503, '1']);
  });

  it('serves other clients while one sends its body slowly', async () => {
    const { url } = await startProxy(world, { httpLimits: { requestsInFlightMax: 1, addressInFlightMax: 1 } });
    const { host, port } = new URL(url);
    const slow = connect(Number(port), '127.0.0.1');
    const head = `POST /v2/fragments HTTP/1.1\r\nHost: ${host}\r\nContent-Type: application/json\r\nContent-Length: 99\r\nExpect: 100-continue\r\n\r\n`;
    slow.write(head);
    await once(slow, 'data'); // "100 Continue": the service waits for the body
    slow.write('{');
    expect((await fetch(`${url}/v1/info`)).status).toBe(200);
    slow.destroy();
  });

  it('limits the connections per network address', async () => {
    const { url } = await startProxy(world, { httpLimits: { addressConnectionsMax: 2 } });
    const { host, port } = new URL(url);
    const opened = async () => {
      const socket = connect(Number(port), '127.0.0.1');
      socket.write(`GET /v1/info HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
      const outcome = await Promise.race([once(socket, 'data').then(() => 'answer'), once(socket, 'close').then(() => 'closed')]);
      return { socket, outcome };
    };
    const first = await opened();
    const second = await opened();
    const third = await opened();
    expect([first.outcome, second.outcome, third.outcome]).toEqual(['answer', 'answer', 'closed']);
    first.socket.end();
    await once(first.socket, 'close');
    let next = await opened();
    while (next.outcome === 'closed') next = await opened(); // Retries until the service notices the closed connection.
    for (const { socket } of [second, next]) socket.destroy();
  });

  it.each([
    ['192.0.2.7', '192.0.2.7'],
    ['::ffff:192.0.2.7', '192.0.2.7'],
    ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2'],
    ['2001:db8:1:2::9', '2001:db8:1:2'],
    ['2001:db8::9', '2001:db8:0:0'],
    ['1:2:3:4:5::8', '1:2:3:4'],
    ['fe80::1%eth0', 'fe80:0:0:0'],
    ['::1', '0:0:0:0'],
  ])('counts the IP address %s towards the limits of the subnet %s', (address, network) => {
    expect(networkOf(address)).toBe(network);
  });

  it('fails to start if its port is in use', async () => {
    const { url } = await startProxy(world);
    const listen = { host: '127.0.0.1', port: Number(new URL(url).port) };
    expect(await codeOf(startProxy(world, { listen, home: `${world.folder}/other` }))).toBe('SERVICE_PORT_TAKEN');
  });

  it('allows plain HTTP only on loopback, in both server and client', async () => {
    expect(await codeOf(startProxy(world, { listen: { host: '0.0.0.0', port: 0 } }))).toBe('SERVICE_TLS_REQUIRED');
    const open = (url: string) => () => new ServiceConnection({ url, serviceName: say`PKG`, clock: systemClock, random: systemRandom });
    expect(open('http://pkg.example')).toThrow(/not https/);
    expect(open('http://user@127.0.0.1')).toThrow(/not https/);
    expect(open('https://pkg.example')).not.toThrow();
  });

  it('logs an internal error without showing it to the client', async () => {
    const { url } = await startProxy(world);
    const keys = freshPseudonym();
    world.enrolOnChain(keys, entityRoles.owner);
    world.chain.failure = new TypeError('a fault of ours');
    const client = await world.proxyClient(url, keys);
    await expect(client.getHeader(`0x${'00'.repeat(32)}`)).rejects.toMatchObject({ code: 'SERVICE_FAILED' });
    expect(world.events).toContainEqual({ event: 'request-failed', data: { service: 'proxy', reason: 'TypeError: a fault of ours' } });
  });
});

describe('the rate limiter', () => {
  it('allows each client a burst and then a steady rate', () => {
    let nowMs = 0;
    const limiter = new RateLimiter({ burst: 2, perSecond: 0.5 }, { nowMs: () => nowMs });
    expect([limiter.take('a'), limiter.take('a'), limiter.take('a'), limiter.take('b')]).toEqual([0, 0, 2, 0]);
    nowMs = 1_999;
    expect(limiter.take('a')).toBe(1);
    nowMs = 2_001;
    expect([limiter.take('a'), limiter.take('a')]).toEqual([0, 2]);
    nowMs = 0;
    expect(limiter.take('a')).toBeGreaterThan(0);
  });
});
