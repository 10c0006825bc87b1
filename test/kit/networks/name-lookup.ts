/** Replaces the name lookup for one test, and starts servers that stand for devices in a plant. */
import dns from 'node:dns';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, isIP, type LookupFunction } from 'node:net';
import { onTestFinished, vi } from 'vitest';
import { issueCertificate, makeAuthority } from '../../../core/platform/http/certificates/certificate-authority.ts';
import { asService } from '../services/protocol.ts';

/** The names in the returned set lead to 127.0.0.1. All other names are unknown, and no web proxy is used. */
export function loopbackNames(...first: string[]): Set<string> {
  const names = new Set(first);
  const lookup: LookupFunction = (name, options, done) => {
    const address = names.has(name) ? '127.0.0.1' : name;
    const family = isIP(address);
    if (family === 0) setImmediate(() => done(Object.assign(new Error(name), { code: 'ENOTFOUND' }), []));
    else setImmediate(() => done(null, options.all ? [{ address, family }] : address, family));
  };
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  vi.stubEnv('no_proxy', '*');
  onTestFinished(() => {
    spy.mockRestore();
    vi.unstubAllEnvs();
  });
  return names;
}

/** Starts a server on 127.0.0.1 with a certificate for `host`, and records what reaches it. */
export async function recordingServer(host: string, answer: RequestListener = (_, response) => response.end()) {
  const issuer = makeAuthority();
  const seen = { connections: 0, paths: [] as unknown[] };
  const server = createServer(issueCertificate(issuer, host), asService(answer));
  server.on('connection', () => seen.connections++).on('request', ({ url }) => seen.paths.push(url));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { seen, port, address: `${host}:${port}`, url: `https://${host}:${port}`, authority: { host, certificate: issuer.cert } };
}
