/** Tests which connections trust a network's own certificate authority. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { issueCertificate, makeAuthority } from '../../../../../core/adapters/http/certificates/certificate-authority.ts';
import type { CertificatePair } from '../../../../../core/adapters/http/certificates/service-certificate.ts';
import { type Destination, send } from '../../../../../core/adapters/http/connection/outgoing.ts';
import { requireReachable } from '../../../../../core/adapters/http/server/reachability.ts';
import { freePorts } from '../../../../../core/adapters/system/free-ports.ts';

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
