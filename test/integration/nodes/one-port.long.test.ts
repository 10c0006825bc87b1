/** A sole operator moves its network from many ports to one, and its member follows. The tests build on each other. */
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { probeCertificate } from '../../../core/platform/http/certificates/certificate-probe.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { admit, type CliMember, draft, sell } from '../../kit/commands/cli-member.ts';
import { begin, type Run, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { freePortsInARow, storyServices } from '../../kit/networks/story-network.ts';
import { nodePassphrase as passphrase } from '../../kit/nodes/nodes.ts';
import { admitAtNodes, type Company, cli } from '../../kit/released/released-nodes.ts';

const patiently = { timeout: 300_000, interval: 1000 };
const folder = mkdtempSync(join(tmpdir(), 'one-port-'));
const home = join(folder, 'net');
const current: Run = { passphrase };
const operator: Company = { home, program: current };
const firstPort = await freePortsInARow(31);
const origin = `https://127.0.0.1:${firstPort + 29}`;
let node: ReturnType<typeof begin> | undefined;
let before: Network;
let rita: CliMember;

const refusal = async (...args: string[]) => (await vouchsafe([...args, '--home', home], current)).errors;

afterEach(({ task }) => {
  if (task.result?.state === 'fail') process.stderr.write(`${node?.transcript().slice(-6000)}\n`);
});
afterAll(async () => {
  await node?.end('SIGTERM');
  rmSync(folder, { recursive: true, force: true });
});

test('`node up --found` refuses a running network, and converts a stopped one', async () => {
  await cli(operator, 'network', 'create', '--host', '127.0.0.1', '--open', '--first-port', `${firstPort}`);
  const network = await serve(['network', 'start', '--home', home], storyServices, current);
  const found = ['node', 'up', '--found', '--name', 'Maker', '--port', `${firstPort + 29}`, '--validator-port', `${firstPort + 30}`];
  try {
    rita = await admit(home, current, 'Rita', current);
    expect(await refusal(...found)).toContain('HOME_IN_USE');
  } finally {
    await network.stop();
  }
  before = (await networkIn(home)).network;

  node = begin([...found, '--home', home], current);
  await node.says('--hand-over');
  await expect.poll(() => cli(operator, 'node', 'status'), patiently).toMatchObject({ membership: 'unlisted', trading: 'possible' });
  expect(await refusal('node', 'close-old-ports')).toContain('has not moved to one port');
});

test('the hand-over lists the one port first, and the old ports still serve', async () => {
  const { address } = await cli(operator, 'node', 'status');
  expect(await refusal('node', 'add', address)).toContain('HAND_OVER_NEEDS_CONFIRMATION');
  await cli(operator, 'node', 'add', address, '--hand-over');
  await expect
    .poll(async () => (await networkIn(home)).network.chain.rpcUrls, patiently)
    .toEqual([`${origin}/chain`, ...before.chain.rpcUrls]);
  await expect.poll(() => globSync('{.,validators}/validator-*/ledger', { cwd: home }), patiently).toHaveLength(2);

  // A command gives the renewal three seconds, which a busy computer can miss.
  const knownAuthority = async () => {
    await rita.cli('status');
    return (await networkIn(rita.home)).network.pkg.url;
  };
  await expect.poll(knownAuthority, patiently).toBe(`${origin}/authority`);
});

test('after the old ports are closed, an earlier member sells to a new one', async () => {
  await cli(operator, 'node', 'close-old-ports');
  expect((await networkIn(home)).network.chain.rpcUrls).toEqual([`${origin}/chain`]);
  for (const url of [before.pkg.url, ...before.proxies.map((proxy) => proxy.url), ...before.chain.rpcUrls])
    await expect.poll(() => probeCertificate({ url, authority: before.authority }), patiently).not.toBe('trusted');

  await expect.poll(() => cli(operator, 'node', 'status'), patiently).toMatchObject({ membership: 'listed', trading: 'possible' });
  const nina = await admitAtNodes([operator], 'Nina', current);
  await expect.poll(async () => Number((await nina.cli('identity', 'show')).pseudonyms[0].coins), patiently).toBeCloseTo(20);
  await sell(rita, nina, await draft(rita));
});
