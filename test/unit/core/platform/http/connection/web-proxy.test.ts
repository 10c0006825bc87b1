/**
 * Tests clients in a company network that has a web proxy and its own certificate authority.
 * Only the web proxy can resolve the service's host name.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { say } from '../../../../../../core/base/sentence.ts';
import { chainFailure } from '../../../../../../core/platform/chain/connection/chain-failure.ts';
import { ChainProvider } from '../../../../../../core/platform/chain/connection/ethers-provider.ts';
import { issueCertificate, makeAuthority } from '../../../../../../core/platform/http/certificates/certificate-authority.ts';
import { ServiceConnection } from '../../../../../../core/platform/http/connection/service-connection.ts';
import { systems, webProxyFor } from '../../../../../../core/platform/http/connection/web-proxy-settings.ts';
import { freePorts } from '../../../../../../core/platform/system/free-ports.ts';
import { systemClock } from '../../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { withFolder } from '../../../../../kit/ledger/ledger-network.ts';
import { asService } from '../../../../../kit/services/protocol.ts';

const company = makeAuthority();
const portOf = (server: Server) => (server.address() as AddressInfo).port;
const service = createSecureServer(
  issueCertificate(company, 'service.test'),
  asService((_, response) => response.setHeader('connection', 'close').end('{"jsonrpc":"2.0","id":1,"result":"0x7"}')),
);
const refusals: Record<string, number> = { 'forbidden.test:443': 403, 'down.test:443': 502 };
const proxy = createServer().on('connect', ({ url = '', headers }, socket) => {
  const refusal = headers['proxy-authorization'] === `Basic ${btoa('ada:se@cret')}` ? refusals[url] : 407;
  socket.on('error', () => socket.destroy()).write(`HTTP/1.1 ${refusal ?? 200} Status\r\n\r\n`);
  if (refusal !== undefined) socket.end();
  else socket.pipe(connect(portOf(service), '127.0.0.1').on('error', () => socket.destroy())).pipe(socket);
});
const useProxy = (password = 'se%40cret', port = portOf(proxy)) => vi.stubEnv('https_proxy', `http://ada:${password}@127.0.0.1:${port}`);

beforeAll(() => Promise.all([service, proxy].map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))));
beforeEach(() => void useProxy().stubEnv('no_proxy', '.inside.test, 10.0.0.0/8,192.168.*,169.254/16,<local>'));
afterAll(() => void [service, proxy].map((server) => server.close()));

/** Sends one request with the service client and one with the chain client. Both results must match `expected`. */
async function expectOf(host: string, expected: RegExp, isTrusted = true): Promise<void> {
  const url = `https://${host}`;
  const authority = isTrusted ? { host, certificate: company.cert } : undefined;
  const connection = new ServiceConnection({ url, authority, serviceName: say`PKG`, clock: systemClock, random: systemRandom });
  const provider = new ChainProvider([url], 5, { authority });
  for (const ask of [() => connection.exchange({ method: 'GET', path: '/' }), () => provider.getBlockNumber()]) {
    const end = await ask().then(
      () => 'answered',
      (error) => (chainFailure(error) as Error).message,
    );
    expect(end).toMatch(expected);
    expect(end).not.toMatch(/cret|Node\.js/);
  }
  provider.destroy();
}

test('reaches services and chains through the web proxy', () => expectOf('service.test', /^answered$/));

test('reports which part of the connection failed, without revealing the password for the web proxy', async () => {
  await expectOf('forbidden.test', /web proxy 127\S+ forbids connections to forbidden.test:443.*NO_PROXY/);
  await expectOf('down.test', /web proxy 127\S+ cannot reach down.test:443/);
  await expectOf('other.test', /does not match certificate/);
  await expectOf('service.test', /does not trust the issuer/, false);
  useProxy('wrong-secret');
  await expectOf('service.test', /asks for a valid name and password/);
  useProxy('secret', (await freePorts(1))[0]);
  await expectOf('service.test', /web proxy 127\S+ does not answer \(ECONNREFUSED\)/);
  vi.stubEnv('https_proxy', 'socks5://ada:secret@127.0.0.1');
  await expectOf('service.test', /not of the form/);
});

test('trusts the certificate authority in SSL_CERT_FILE', () =>
  withFolder(async (folder) => {
    const SSL_CERT_FILE = join(folder, 'company.pem');
    writeFileSync(SSL_CERT_FILE, company.cert);
    const program = `const { send } = await import('./core/platform/http/connection/outgoing.ts');
      process.stdout.write(String((await send({ url: 'https://service.test' }, { method: 'GET' })).resume().statusCode))`;
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
      env: { ...process.env, SSL_CERT_FILE },
    });
    expect(stdout).toBe('200');
  }));

test('bypasses the web proxy for this machine and for hosts listed as exceptions', async () => {
  for (const host of ['127.0.0.2', 'localhost', 'a.inside.test', 'inside.test', '10.1.2.3', '192.168.0.9', '169.254.1.1', 'server'])
    expect(await webProxyFor(host), host).toBeNull();
  for (const host of ['not-inside.test', '11.1.2.3', '1.192.168.4']) expect(await webProxyFor(host), host).not.toBeNull();
});

test.each([
  [
    'win32',
    '0x1',
    '  ProxyEnable  REG_DWORD  0x1\r\n  ProxyServer  REG_SZ  http=a:1;https=gate:3128\r\n  ProxyOverride  REG_SZ  *.plant;10.*\r\n',
  ],
  [
    'darwin',
    'Enable : 1',
    '  ExceptionsList : <array> {\n    0 : *.plant\n    1 : 10.*\n  }\n  HTTPSEnable : 1\n  HTTPSPort : 3128\n  HTTPSProxy : gate\n',
  ],
  ['linux', 'manual', "proxy ignore-hosts ['*.plant', '10.*']\nproxy mode 'manual'\nproxy.https host 'gate'\nproxy.https port 3128\n"],
] as const)('reads the web proxy settings on %s', (platform, turnedOn, text) => {
  expect(systems[platform]?.read(text)).toEqual({ address: 'gate:3128', exceptions: ['*.plant', '10.*'] });
  expect(systems[platform]?.read(text.replace(turnedOn, '')).address).toBe('');
});
