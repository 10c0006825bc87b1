/** Renews memberships that have ended, on the command line. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type CliMember, draft, jsonCli, memberAt, sell } from '../../kit/commands/cli-member.ts';
import { begin, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';
import { storyServices } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { setClock } from '../../kit/runner/shifted-clock.ts';

const passphrase = 'a passphrase of a test';
const MONTHS_16_MS = 16 * 31 * 86_400_000;

async function isLive({ cli }: CliMember): Promise<boolean> {
  return Date.parse((await cli('identity', 'show')).expires) > Date.now();
}

test('two of three authorities renew a member, by command and in the background of `run`', async () => {
  const net = await startAuthoritiesNetwork(3);
  onTestFinished(() => net.end());
  const owner = memberAt(net.owner.home, { passphrase });
  const buyer = memberAt(net.buyer.home, { passphrase });
  await Promise.all([net.owner.close(), net.buyer.close(), ...net.companies.map(({ pkg }) => net.stop(pkg))]);
  setClock(Date.now() + MONTHS_16_MS);
  await net.wait(MONTHS_16_MS / 1000);

  const refused = await vouchsafe(['identity', 'renew', '--home', owner.home], { passphrase });
  expect(refused).toMatchObject({ code: 1, errors: expect.stringMatching(/IDENTITY_NOT_RENEWED.*It ended on/s) });
  for (const { pkg } of net.companies.slice(1)) onTestFinished((await serve(['pkg', '--home', pkg], 1, { passphrase })).stop);
  expect(await isLive(owner)).toBe(false);
  expect(await owner.cli('identity', 'renew')).toMatchObject({ pseudonyms: [{ renewed: true }] });
  expect(await isLive(owner)).toBe(true);

  const running = begin(['run', '--home', buyer.home], { passphrase });
  onTestFinished(() => running.end('SIGTERM'));
  await running.says('ready');
  await expect.poll(() => isLive(buyer), { timeout: 120_000 }).toBe(true);
});

test('after 16 months, trading renews both members, and an old dataset is sold', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'renewal-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const home = join(folder, 'network');
  await jsonCli({ passphrase })('network', 'create', '--home', home, '--first-port', '0');
  let services = await serve(['network', 'start', '--home', home], storyServices, { passphrase });
  onTestFinished(() => services.stop());
  const admit = async (name: string) => {
    const member = memberAt(join(folder, name), { passphrase });
    const { applicationId } = await member.cli('join', '--network', join(home, 'network.json'), '--name', name);
    await makeOpeningCheap(member.home, passphrase);
    await jsonCli({ passphrase })('member', 'approve', applicationId, '--network-home', home);
    const { pseudonyms } = await member.cli('identity', 'enrol', '--count', '2');
    await jsonCli({ passphrase })('network', 'fund', pseudonyms[0].address, '20', '--home', home);
    return member;
  };
  const ada = await admit('Ada');
  const carl = await admit('Carl');
  const dataset = await draft(ada);
  await ada.cli('dataset', 'publish', dataset.datasetId);
  await ada.cli('listing', 'add', dataset.datasetId, '--title', 'Cooling');

  await services.stop();
  setClock(Date.now() + MONTHS_16_MS);
  services = await serve(['network', 'start', '--home', home], storyServices, { passphrase });
  expect(await isLive(ada)).toBe(false);
  expect(await carl.cli('catalogue', 'list')).toEqual([]);
  await sell(ada, carl, dataset);
  expect(await Promise.all([ada, carl].map(isLive))).toEqual([true, true]);
});
