/** Tests which addresses a member's program calls. All servers run on the loopback, and the name lookup is replaced. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { TLSSocket } from 'node:tls';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { ChainNode } from '../../../../../core/platform/chain/connection/chain-node.ts';
import { addressGuards } from '../../../../../core/platform/http/connection/address-guard.ts';
import { type Destination, send } from '../../../../../core/platform/http/connection/outgoing.ts';
import { AddressRules, loadAddressRecord } from '../../../../../core/platform/network-file/address-rules.ts';
import { testAsMember } from '../../../../../core/platform/network-file/connection-test.ts';
import type { Documents } from '../../../../../core/platform/rules/documents/documents.ts';
import { isPrivateHost } from '../../../../../core/platform/rules/network/address-warning.ts';
import { addressRecordSchema, firstRecord } from '../../../../../core/platform/rules/network/network-addresses.ts';
import type { Network } from '../../../../../core/platform/rules/network/network-file.ts';
import { loopbackNames, recordingServer } from '../../../../kit/networks/name-lookup.ts';
import { paperNetwork, repeated } from '../../../../kit/networks/network-file.ts';

const outside = { url: 'https://outside.test' };
const needsConsent = { code: 'ADDRESS_NEEDS_CONSENT' };
beforeEach(() => void loopbackNames('device.test', 'inside.test'));
afterEach(() => addressGuards.clear());

function networkAt({ url, authority }: Destination, chainUrl = url): Network {
  const { pkg, chain } = paperNetwork;
  const addresses = { pkg: { ...pkg, url }, proxies: [], chain: { ...chain, rpcUrls: [chainUrl] } };
  return { ...paperNetwork, ...addresses, authority, serial: 1, firstBlock: 0, markets: [] };
}

function rulesFor(network: Network): AddressRules {
  const rules = new AddressRules(network, firstRecord(network));
  addressGuards.set('home', rules);
  return rules;
}

const getUnchecked = (destination: Destination) =>
  send({ ...destination, acceptsAnyCertificate: true }, { method: 'GET', signal: AbortSignal.timeout(30_000) });

async function startWebProxyTo(server: { readonly port: number }): Promise<void> {
  const proxy = createServer().on('connect', (_, socket) => {
    socket.on('error', () => socket.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(connect(server.port, '127.0.0.1').on('error', () => socket.destroy())).pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  vi.stubEnv('no_proxy', 'outside.test').stubEnv('https_proxy', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
}

test('recognises a private address in each spelling', () => {
  const ipv4 = ['10.1.2.3', '169.254.1.1', '100.64.0.1', '0.0.0.0', '0x7f.1', '2130706433', '224.0.0.1'];
  const ipv6 = ['::', '::1', '::ffff:10.0.0.1', '::10.0.0.1', '64:ff9b::a00:1', '2002:a00:1::', 'fd00::1', 'fe80::1', 'fec0::1'];
  expect([...ipv4, ...ipv6, 'plc', 'a.localhost.', 'plc.local'].filter((host) => !isPrivateHost(host))).toEqual([]);
  expect(['192.0.2.1', '::ffff:192.0.2.1', '64:ff9b::c000:201', '2001:db8::1', '10.example.com'].filter(isPrivateHost)).toEqual([]);
});

test.each(['https://outside.test/?', 'https://outside.test/stop#', 'https://a$(b).test'])('refuses the new address %s', async (url) => {
  await expect(rulesFor(networkAt(outside)).admit(networkAt({ url }))).rejects.toMatchObject({ code: 'NETWORK_ADDRESS_REFUSED' });
});

test('accepts a query only for an external chain, or in the present file', async () => {
  const withKey = networkAt(outside, 'https://chain.test/?key=1');
  const own = (network: Network) => ({ ...network, chain: { ...network.chain, genesisHash: repeated('01', 32) } });
  await rulesFor(networkAt(outside)).admit(withKey);
  await rulesFor(own(withKey)).admit(own(withKey));
  await expect(rulesFor(own(networkAt(outside))).admit(own(withKey))).rejects.toMatchObject({ code: 'NETWORK_ADDRESS_REFUSED' });
});

test.each(['127.0.0.1', 'inside.test'])('asks nothing in a private network at %s, until it moves to the internet', async (host) => {
  const rules = rulesFor(networkAt(await recordingServer(host)));
  const next = networkAt(await recordingServer('device.test'));
  await rules.admit(next);
  await rules.beforeStoring(networkAt(outside));
  await expect(rules.admit(next)).rejects.toMatchObject(needsConsent);
});

test.each(['at a public address', 'through a web proxy'])('a network stops being private when its name answers %s', async (way) => {
  const host = await recordingServer('inside.test', (_, response) => response.setHeader('connection', 'close').end());
  const rules = rulesFor(networkAt(host));
  const device = await recordingServer('127.0.0.1');
  await rules.admit(networkAt(device));

  if (way === 'through a web proxy') await startWebProxyTo(host);
  else {
    Object.defineProperty(TLSSocket.prototype, 'remoteAddress', { value: '2001:db8::1', configurable: true });
    onTestFinished(() => void Reflect.deleteProperty(TLSSocket.prototype, 'remoteAddress'));
  }
  await getUnchecked(host);
  await expect(rules.admit(networkAt(device))).rejects.toMatchObject(needsConsent);
  await expect(getUnchecked(device)).rejects.toMatchObject(needsConsent);
});

test('a host cannot make its network private by pointing its name at a device', async () => {
  const device = await recordingServer('device.test');
  const url = `https://inside.test:${device.port}`;
  const rules = rulesFor(networkAt({ url, authority: { ...device.authority, host: 'inside.test' } }));
  await expect(rules.admit(networkAt({ url: `${url}/stop` }))).rejects.toMatchObject(needsConsent);
  await rules.allow([`inside.test:${device.port}`]);
  await getUnchecked({ url });
  await expect(rules.admit(networkAt(device))).rejects.toMatchObject(needsConsent);
});

test.each(['no record', 'the record of 0.7.0'])('an old home with %s makes no unchecked connection to a device', async (kind) => {
  const device = await recordingServer('device.test');
  const network = networkAt({ url: device.url });
  const stored = kind === 'no record' ? undefined : addressRecordSchema.parse({ ...firstRecord(network), needsCertificate: false });
  const documents = { load: async () => stored } as unknown as Documents;
  addressGuards.set('home', new AddressRules(network, await loadAddressRecord(documents, network)));
  await expect(getUnchecked({ url: device.url })).rejects.toMatchObject(needsConsent);
  expect(device.seen.connections).toBe(0);
});

test('consent covers one port, and does not make the network private', async () => {
  const [allowed, other] = [await recordingServer('127.0.0.1'), await recordingServer('127.0.0.1')];
  const rules = rulesFor(networkAt(outside));
  await rules.allow([allowed.address]);
  await rules.admit(networkAt(allowed));
  await rules.beforeStoring(networkAt(allowed));
  await expect(rules.admit(networkAt(other))).rejects.toMatchObject(needsConsent);
  expect(rules.toAllow).toEqual([other.address]);
});

test.each(['http://127.0.0.1', 'https://[::ffff:127.0.0.1]', 'https://device.test'])(
  "a public network's invitation causes no unchecked connection to %s",
  async (origin) => {
    const device = await recordingServer('device.test');
    const url = `${origin}:${device.port}`;
    rulesFor(networkAt(outside, url));
    await expect(getUnchecked({ url })).rejects.toMatchObject(needsConsent);
    expect(device.seen.connections).toBe(0);
  },
);

test('the connection test before joining sends no request to a device, and passes for an internal server', async () => {
  const server = await recordingServer('device.test', (_, response) => response.setHeader('content-type', 'application/json').end());
  const problemAt = async (destination: Destination) => (await testAsMember({ ...networkAt(destination), threshold: 0 })).problem;
  expect(await problemAt({ url: server.url })).not.toBeNull();
  expect(server.seen.paths).toEqual([]);
  expect(await problemAt(server)).toBeNull();
});

test.each([
  { way: 'in a public network', first: outside, isAllowed: false },
  { way: 'with consent', first: outside, isAllowed: true },
  { way: 'in a private network', first: { url: 'https://127.0.0.1' }, isAllowed: false },
])('checks the certificate of a new address behind a web proxy, $way', async ({ first, isAllowed }) => {
  const server = await recordingServer('hidden.test');
  await startWebProxyTo(server);
  const rules = rulesFor(networkAt(first));
  if (isAllowed) await rules.allow([server.address]);
  await rules.admit(networkAt(server));
  await expect(getUnchecked({ url: server.url })).rejects.toThrow(/certificate/);
  await rules.beforeStoring(networkAt(server));
  await expect(getUnchecked({ url: server.url })).rejects.toThrow(/certificate/);
  expect(server.seen.paths).toEqual([]);
  expect((await getUnchecked(server)).statusCode).toBe(200);
});

test('follows no redirect of a chain node whose certificate is unchecked', async () => {
  const { url, seen } = await recordingServer('inside.test', (_, response) => response.writeHead(307, { location: '/stop?now' }).end());
  await expect(new ChainNode({ url, acceptsAnyCertificate: true }).height(30_000, new AbortController().signal)).rejects.toThrow();
  expect(seen.paths).toEqual(['/']);
});
