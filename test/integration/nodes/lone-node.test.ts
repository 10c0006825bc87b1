/** One company founds a network with `node up --found`. Its first name resolves nowhere. The tests build on each other. */
import { existsSync, globSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { withOperator } from '../../../core/cli/network/with-operator.ts';
import { foundedFile } from '../../../core/network/company/node-folder.ts';
import { readServiceDescription } from '../../../core/platform/hosting/service-description.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { draft, jsonCli, sell } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { enableQualityKey } from '../../kit/networks/quality-key.ts';
import { foundTestNode, nodePassphrase, type TestNode } from '../../kit/nodes/nodes.ts';
import { admitAtNodes } from '../../kit/released/released-nodes.ts';

enableQualityKey();

const patiently = { timeout: 120_000, interval: 500 };
const folder = mkdtempSync(join(tmpdir(), 'lone-node-'));
const run = { passphrase: nodePassphrase };
const cli = (...args: string[]) => jsonCli(run)(...args, '--home', maker.home);
let maker: TestNode;

afterAll(async () => {
  await maker?.stop();
  rmSync(folder, { recursive: true });
});

test('refuses a taken port and a bad name before it creates anything', async () => {
  const home = join(folder, 'refused');
  const [port] = (await freePorts(1)) as [number];
  const other = createServer().listen(port);
  onTestFinished(() => void other.close());
  const found = (...args: string[]) => vouchsafe(['node', 'up', '--found', '--host', 'maker.invalid', ...args, '--home', home], run);
  expect((await found('--name', 'Maker', '--port', `${port}`)).errors).toMatch(/Another program uses port.*--reverse-proxy/s);
  expect((await found('--name', 'two\nlines')).errors).toContain('one line');
  expect(existsSync(home)).toBe(false);
});

test('resumes after a failed write, lists every service at one port, keeps two ledgers, and binds the rest to loopback', async () => {
  const obstacle = join(folder, 'maker', foundedFile);
  mkdirSync(obstacle, { recursive: true });
  await expect(foundTestNode(folder, 'Maker')).rejects.toMatchObject({ data: { path: obstacle } });
  rmSync(obstacle, { recursive: true });
  // Even a start without `--found` finishes the founding, because the network would be open otherwise.
  expect(await vouchsafe(['node', 'up', '--no-start', '--home', join(folder, 'maker')], run)).toMatchObject({ code: 0 });
  expect((await networkIn(join(folder, 'maker'))).network.closed).toBe(true);
  maker = await foundTestNode(folder, 'Maker');
  const { pkg, proxies, chain, nodes } = (await networkIn(maker.home)).network;
  const urls = [pkg.url, ...proxies.map(({ url }) => url), ...chain.rpcUrls];
  expect(new Set(urls.map((url) => new URL(url).origin))).toEqual(new Set([maker.card.url]));
  expect(nodes).toMatchObject([{ name: 'Maker', url: maker.card.url }]);
  expect(globSync('{.,validators}/validator-*/ledger', { cwd: maker.home })).toHaveLength(2);

  const homes = globSync('{.,validators}/*/service.json', { cwd: maker.home }).map((file) => join(maker.home, file, '..'));
  const services = await Promise.all(homes.map(readServiceDescription));
  const hosts = services.flatMap((each) => [each.listen.host, ...(each.service === 'validator' ? [each.listenForPeers.host] : [])]);
  expect(services).toHaveLength(21);
  expect(new Set(hosts)).toEqual(new Set(['127.0.0.1']));
});

test('works although it cannot reach its own host name, and repeating the founding changes nothing', async () => {
  await expect.poll(() => cli('node', 'status'), patiently).toMatchObject({ membership: 'listed', trading: 'possible' });
  const before = (await networkIn(maker.home)).text;
  const { output } = await vouchsafe(['node', 'up', '--found', '--name', 'Maker', '--no-start', '--home', maker.home], run);
  expect(output).toContain(`Members must reach ${new URL(maker.card.url).host}.`);
  expect(output).toContain('node invite');
  expect((await networkIn(maker.home)).text).toBe(before);
});

test('moves to another name, pays starting coins by itself, and serves a trade with a proved quality test', async () => {
  const invite = () => vouchsafe(['node', 'invite', '--for', 'Early', '--out', join(folder, 'early'), '--home', maker.home], run);
  expect(await invite()).toMatchObject({ code: 0, errors: '' });
  await cli('node', 'move', '--host', '127.0.0.1');
  expect((await invite()).errors).toContain(`former address ${new URL(maker.card.url).host}`);
  const validators: { host: string }[] = await cli('network', 'validators', 'list');
  expect(validators.map(({ host }) => host)).toEqual(new Array(12).fill('127.0.0.1'));

  const company = { home: maker.home, program: run };
  const [owner, buyer] = [await admitAtNodes([company], 'Acme', run), await admitAtNodes([company], 'Bolt', run)];
  for (const member of [owner, buyer])
    await expect.poll(async () => Number((await member.cli('identity', 'show')).pseudonyms[0].coins), patiently).toBeCloseTo(20);
  await sell(owner, buyer, await draft(owner), { asking: ['--max-flat', '5'] });
  const record = (await networkIn(maker.home)).network.quality?.[0]?.address as string;
  const [{ requestId }] = await buyer.cli('request', 'list');
  expect(JSON.stringify(await buyer.cli('request', 'show', requestId))).toContain(record);
  const [{ address }] = (await buyer.cli('identity', 'show')).pseudonyms;
  const blocks: { trades: object[] }[] = await cli('network', 'blocks', `Buyer ${address.slice(2, 6).toUpperCase()}`);
  expect(blocks.flatMap(({ trades }) => trades)).toContainEqual(expect.objectContaining({ buyer: address, owner: expect.any(String) }));
});

test("shows its operator the members' coins, the trade in words, and who has signed", () =>
  withOperator({ home: maker.home, lock: { passphrase: nodePassphrase } }, async (call) => {
    const find = async (search: string) =>
      (await call('ownNetwork.blocks', { before: null, search })).flatMap(({ activities }) => activities);
    const [month] = await call('ownNetwork.settlement', {});
    const { lines } = await call('ownNetwork.statement', { month: month?.month ?? '' });
    const seller = lines.find(({ name }) => name === 'Acme') as (typeof lines)[number];
    const [{ offerId, wei, other: buyer }] = seller.entries as [(typeof seller.entries)[number]];
    expect(await find(`#${offerId.slice(0, 12)}`)).toMatchObject(['confirm', 'buy', 'offer'].map((method) => ({ method, wei })));

    const sent = 20n * 10n ** 18n;
    const coins = await call('ownNetwork.memberCoins', { applicationId: seller.applicationId });
    expect(coins).toMatchObject({ sent: String(sent), payments: [{ wei: String(sent) }] });
    expect(Number(coins.balance) / 1e18).toBeCloseTo(Number(sent + BigInt(wei)) / 1e18);
    const ofBuyer = await find(buyer);
    expect(ofBuyer).toContainEqual(expect.objectContaining({ method: 'pay', wei: String(sent) }));
    expect(ofBuyer).toContainEqual(expect.objectContaining({ method: 'publish', wei }));

    const validators = (await call('ownNetwork.validators', {})).groups.flat();
    expect(validators.map(({ company }) => company)).toEqual(new Array(12).fill('Maker'));
    const signed = await call('ownNetwork.lastSigned', {});
    expect(validators.filter(({ key }) => key in signed).length).toBeGreaterThanOrEqual(6);
  }));
