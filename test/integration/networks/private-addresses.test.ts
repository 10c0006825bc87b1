/** A later network file leads to a device in the member's plant. The member's program calls it only with consent. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { hostAndPort } from '../../../core/base/hosts.ts';
import { createPhrase } from '../../../core/crypto/key-derivation.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { HOME_FORMAT } from '../../../core/platform/member/home/home-format.ts';
import { initializeHome } from '../../../core/platform/member/home/person-home.ts';
import { addressesDocument, endpointOf, firstRecord, urlsOf } from '../../../core/platform/rules/network/network-addresses.ts';
import { readNetworkFile, signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { runMember } from '../../../core/program/member/run/server.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { type FirewalledNetwork, startFirewalledNetwork } from '../../kit/networks/firewalled-network.ts';
import { loopbackNames, recordingServer } from '../../kit/networks/name-lookup.ts';
import { operatorKey } from '../../kit/networks/network-file.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

const folder = mkdtempSync(join(tmpdir(), 'private-addresses-'));
const run = { passphrase: 'a passphrase of a test' };
const lock = { ...run, cost: cheapCost };
let net: FirewalledNetwork;

beforeAll(async () => {
  net = await startFirewalledNetwork(join(folder, 'network'), lock);
});
afterAll(async () => {
  await net.end();
  rmSync(folder, { recursive: true });
});

/** One storage node has a public name, so the network is not private. */
function fileWith(serial: number, { storage = 'https://storage.test', chain = '', authority = {} }): string {
  const { network } = JSON.parse(net.networkFile);
  network.contracts.markets[0].proxies[2].url = storage;
  Object.assign(network.authorities.members[0], authority);
  if (chain !== '') network.chain.rpcUrls = [chain];
  return signNetworkFile({ ...network, serial }, operatorKey);
}

function saved(text: string): string {
  const path = join(folder, 'given.json');
  writeFileSync(path, text);
  return path;
}

/** Makes a home that has allowed the test network's real services, because they use plain HTTP on this computer. */
async function homeWith(file: string): Promise<string> {
  const store = await HomeStore.openOrCreate(mkdtempSync(join(folder, 'member-')), lock);
  const identity = { phrase: createPhrase(systemRandom), networkSigner: readNetworkFile(file).signer };
  await initializeHome(store, file, { ...identity, version: HOME_FORMAT, applicationId: null, roles: 0, pseudonyms: [] });
  const allowed = urlsOf(readNetworkFile(net.networkFile).network).map((url) => hostAndPort(endpointOf(url)));
  await homeDocuments(store).save(addressesDocument, { ...firstRecord(readNetworkFile(file).network), allowed });
  await store.close();
  return store.folder;
}

test('a file from the user is not verified at a private address', async () => {
  loopbackNames('device.test');
  const device = await recordingServer('device.test');
  const file = saved(fileWith(11, { chain: `${device.url}/stop` }));
  const { errors } = await vouchsafe(['network', 'use', file, '--home', await homeWith(fileWith(10, {}))], run);
  expect(device.seen).toEqual({ connections: 0, paths: [] });
  expect(errors).toContain(`network allow ${device.address}`);
});

test('a file from the host waits for the consent that `status` asks for', async () => {
  loopbackNames('device.test', 'host.test');
  const device = await recordingServer('device.test');
  const file = fileWith(11, { storage: device.url });
  const { url, authority } = await recordingServer('host.test', (_, response) => response.end(JSON.stringify({ version: 2, file })));
  const home = await homeWith(fileWith(10, { authority: { url, authority } }));
  const { output } = await vouchsafe(['status', '--home', home], run);
  expect(device.seen).toEqual({ connections: 0, paths: [] });
  expect(output).toContain(`network allow ${device.address}`);

  const { cli } = memberAt(home, run);
  await cli('network', 'allow', device.address);
  expect(await cli('status')).toMatchObject({ addressesToAllow: [], proxies: [{}, {}, { url: device.url }] });
});

test('`vouchsafe run` does not follow a name that turns private later, until the member allows it', async () => {
  const names = loopbackNames();
  const device = await recordingServer('device.test');
  const home = await homeWith(fileWith(10, {}));
  const { cli } = memberAt(home, run);
  await cli('network', 'use', saved(fileWith(11, { storage: device.url })));
  names.add('device.test');
  const running = await runMember({ home, lock }, vi.fn(), vi.fn());
  onTestFinished(() => running.stop());
  const status = await cli('status');
  expect(device.seen).toEqual({ connections: 0, paths: [] });
  expect(status).toMatchObject({ addressesToAllow: [device.address] });

  await cli('network', 'allow', device.address);
  expect(await cli('status')).toMatchObject({ addressesToAllow: [] });
  expect(device.seen.connections).toBeGreaterThan(0);
});
