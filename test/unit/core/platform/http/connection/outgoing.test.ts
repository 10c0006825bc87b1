/** Tests which connections trust a network's own certificate authority, and when a connection is checked again. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import { type AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { NewsClient } from '../../../../../../core/platform/clients/news.ts';
import { issueCertificate, makeAuthority } from '../../../../../../core/platform/http/certificates/certificate-authority.ts';
import type { CertificatePair } from '../../../../../../core/platform/http/certificates/service-certificate.ts';
import { type Destination, send } from '../../../../../../core/platform/http/connection/outgoing.ts';
import { requireReachable } from '../../../../../../core/platform/http/server/reachability.ts';
import { freePorts } from '../../../../../../core/platform/system/free-ports.ts';
import { asService } from '../../../../../kit/services/protocol.ts';

const ours = makeAuthority();
const authority = { host: '127.0.0.1', certificate: ours.cert };

async function serve(pair: CertificatePair, host = '127.0.0.1'): Promise<string> {
  const server = createServer(pair, (_, response) => response.end('hello'));
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return `https://${host}:${(server.address() as AddressInfo).port}/`;
}

const ask = (destination: Destination) => send(destination, { method: 'GET', signal: AbortSignal.timeout(30_000) }).then(text);

it.each(['127.0.0.1', 'localhost'])('trusts the certificate authority of a network at %s', async (host) => {
  const url = await serve(issueCertificate(ours, host), host);
  expect(await ask({ url, authority: { ...authority, host } })).toBe('hello');
});

it("does not trust a network's certificate authority for other networks or for other connections of the process", async () => {
  const url = await serve(issueCertificate(ours, '127.0.0.1'));
  expect(await ask({ url, authority })).toBe('hello');
  await expect(ask({ url })).rejects.toThrow(/certificate/);
  await expect(ask({ url, authority: { ...authority, certificate: makeAuthority().cert } })).rejects.toThrow(/certificate/);
  await expect(fetch(url)).rejects.toMatchObject({ cause: { message: expect.stringMatching(/certificate/) } });
});

it('does not trust the certificate authority for another host', async () => {
  const url = await serve(issueCertificate(ours, 'localhost'), 'localhost');
  await expect(ask({ url, authority })).rejects.toThrow(/certificate/);
});

it('refuses a certificate for another host name', async () => {
  const url = await serve(issueCertificate(ours, 'localhost'));
  await expect(ask({ url, authority })).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
});

it('checks that this machine is reachable, without needing certificate files', async () => {
  const [port] = await freePorts(1);
  await expect(requireReachable('127.0.0.1', port as number)).resolves.toBeUndefined();
});

/** `resumed` lists the connections, and says whether each has resumed a TLS session. */
async function listenToNews() {
  vi.useFakeTimers({ toFake: ['performance', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const news = { tag: 'tag', head: null, authority: true, storage: [] };
  const server = createServer(
    issueCertificate(ours, '127.0.0.1'),
    asService((_, response) => response.end(JSON.stringify(news))),
  );
  const resumed: boolean[] = [];
  server.on('secureConnection', (socket: TLSSocket) => resumed.push(socket.isSessionReused()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const node = { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, authority };
  const client = new NewsClient(node);
  const newsAfter = (minutes: number) => {
    vi.advanceTimersByTime(minutes * 60_000);
    return client.next([], undefined, new AbortController().signal);
  };
  await newsAfter(0);
  return { server, node, resumed, newsAfter };
}

it('probes a connection from its first request on, once in a wait of 25 seconds, and before a NAT forgets it after 20', async () => {
  const setKeepAlive = vi.spyOn(Socket.prototype, 'setKeepAlive');
  onTestFinished(() => setKeepAlive.mockRestore());
  const silencesMs = () => setKeepAlive.mock.calls.flatMap(([isOn, silenceMs = 0]) => (isOn ? silenceMs : []));
  const url = await serve(issueCertificate(ours, '127.0.0.1'));
  const response = await send({ url, authority }, { method: 'GET', signal: AbortSignal.timeout(30_000) });
  expect(silencesMs()).not.toEqual([]);
  await text(response);
  await ask({ url, authority });
  expect(silencesMs().filter((ms) => ms <= 25_000 / 2 || ms >= 20_000)).toEqual([]);
});

it('ends the news within six minutes if only new connections fail', async () => {
  const { server, newsAfter } = await listenToNews();
  server.on('connection', (socket) => socket.destroy());
  await newsAfter(5);
  await expect(newsAfter(0.5)).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
});

it('reconnects for news only if no other request has opened a connection', async () => {
  const { node, resumed, newsAfter } = await listenToNews();
  await newsAfter(5);
  await ask(node);
  await newsAfter(5);
  expect(resumed).toHaveLength(2);
  await newsAfter(1);
  await newsAfter(1);
  expect(resumed).toHaveLength(3);
});

it('resumes a TLS session only until its certificate expires', async () => {
  const { resumed, newsAfter } = await listenToNews();
  await newsAfter(6);
  vi.setSystemTime(Date.UTC(10_001));
  await newsAfter(6);
  expect(resumed).toEqual([false, true, false]);
});
