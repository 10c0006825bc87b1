/** A named delegate sells a part and a period on the command line. The buyer demands its name, and keeps it after a revocation. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { createDelegateHome, grantDelegate } from '../../../core/features/delegates/creation.ts';
import { commitPath } from '../../../core/features/feeds/tables/delta-log.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { type CliMember, draft, jsonCli, memberAt } from '../../kit/commands/cli-member.ts';
import { serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const ownerName = 'Metering Ltd, Hamburg';
const buyerName = 'Insurer AG';
const recorded = `Recorded by ${ownerName} (name confirmed by the operator)`;
const patiently = { timeout: 120_000, interval: 250 };
const conditions = ['--column', 'Temperature', '--unit', 'Cel', '--between', '0', '40', '--price', '1', '--check-on-delivery'];

let net: TradeNetwork;
let owner: CliMember;
let gateway: CliMember;
let buyer: CliMember;
let requestId: string;
let partId: string;
const bought: string[] = [];

const operate = (...args: string[]) => jsonCli(net.lock)('member', ...args, '--network-home', join(net.folder, 'network'));

async function textOf({ home }: CliMember, ...args: string[]): Promise<string> {
  const { output, errors } = await vouchsafe([...args, '--home', home], net.lock);
  return output + errors;
}

async function getName(member: CliMember, name: string, ...holder: string[]): Promise<void> {
  await member.cli('identity', 'name', name, ...holder);
  await operate('name', (await member.cli('identity', 'show')).applicationId, name);
  expect(await member.cli('identity', 'name', name, ...holder)).toMatchObject({ state: 'confirmed' });
}

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = memberAt(net.owner.home, net.lock);
  buyer = memberAt(net.buyer.home, net.lock);
  gateway = memberAt(join(net.folder, 'gateway'), net.lock);
  const program = await openProgram(net.owner, { notify: () => undefined, log: () => undefined, translate: english });
  const grant = await grantDelegate(program.member, { name: 'gateway', coins: 10n ** 19n });
  await createDelegateHome({ home: gateway.home, lock: net.lock }, grant);
  await Promise.all([program.close(), net.buyer.close()]);
  await getName(buyer, buyerName, '--pseudonym', '0');
});
afterAll(() => net.end());

test('an unnamed owner sees who asks for named owners, and makes no offer', async () => {
  ({ requestId } = await buyer.cli('request', 'publish', ...conditions, '--named-owners'));
  expect(await gateway.cli('request', 'browse')).toMatchObject([{ buyerName, requirement: { named: true } }]);
  expect(await textOf(gateway, 'request', 'show', requestId)).toMatch(/Requested by Insurer AG.*only from owners with a confirmed name/s);
  const { datasetId } = await draft(gateway);
  ({ datasetId: partId } = await gateway.cli('dataset', 'cut', datasetId, '--round', 'Temperature=1'));
  await gateway.cli('dataset', 'publish', partId, '--no-proofs');
  expect(await textOf(gateway, 'offer', 'make', requestId, partId)).toContain('OWNER_NOT_NAMED');
});

test('a description cannot pass for a confirmed name', async () => {
  const { link } = await gateway.cli('listing', 'add', partId, '--price', '1', '--check-on-delivery', '--description', recorded);
  expect((await textOf(buyer, 'catalogue', 'list')).match(/^Recorded by.*/gm)).toEqual(['Recorded by an unnamed member']);
  expect(await textOf(buyer, 'catalogue', 'buy', link, '--price', '1', '--owner-name', ownerName)).toContain('OWNER_NAME_DIFFERS');
  expect(await buyer.cli('catalogue', 'orders')).toEqual([]);
});

test("the buyer of a rounded part sees the owner's name before paying, and pays only if it is the required name", async () => {
  await getName(owner, ownerName, '--delegate', 'gateway');
  const { offerId } = await gateway.cli('offer', 'make', requestId, partId);
  expect(await textOf(buyer, 'request', 'offers', requestId)).toContain(recorded);
  expect(await textOf(buyer, 'purchase', 'accept', offerId, '--owner-name', 'Metering Ltd')).toContain('OWNER_NAME_DIFFERS');
  expect(await gateway.cli('offer', 'list')).toMatchObject([{ state: 'open', ownerName, buyerName }]);
  await buyer.cli('purchase', 'accept', offerId, '--owner-name', ownerName);
  expect(await buyer.cli('purchase', 'confirm', offerId)).toMatchObject({ outcome: 'paid', ownerName });
  bought.push(offerId);
});

test('the catalogue, the people and the statement show the name', async () => {
  expect(await buyer.cli('catalogue', 'list', 'hamburg')).toMatchObject([{ ownerName }]);
  expect(await buyer.cli('people', 'list', '--search', 'hamburg')).toMatchObject([{ name: null, confirmedName: ownerName }]);
  const [{ month }] = await buyer.cli('statement');
  const page = join(net.folder, 'statement.html');
  expect(await buyer.cli('statement', month, '--out', page)).toMatchObject([{ otherName: ownerName }]);
  expect(readFileSync(page, 'utf8')).toContain(`${ownerName} (confirmed name)`);
});

test('a feed and its waiting subscriber see the names of each other', async () => {
  for (const { home } of [gateway, buyer]) {
    const running = await serve(['run', '--home', home], 1, net.lock);
    onTestFinished(() => running.stop());
  }
  const port = await freePortsInARow(1);
  const { token } = await gateway.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`);
  const startSeconds = (Math.floor(Date.now() / 3_600_000) - 3) * 3600;
  const from = ['--from', new Date(1000 * startSeconds).toISOString()];
  const choice = ['--source', 'press', '--columns', 'press.heat=heat', '--period', '1h', '--grace', '1s', '--price', '1'];
  const { link } = await gateway.cli('feed', 'add', 'Press', ...choice, ...from, '--ask-me', '--check-on-delivery');
  const add = ['subscription', 'add', link, '--budget', '1', ...from, '--until', new Date(Date.now() + 86_400_000).toISOString()];
  expect(await textOf(buyer, ...add, '--owner-name', buyerName)).toContain('OWNER_NAME_DIFFERS');
  const table = join(net.folder, 'press');
  const { subscriptionId } = await buyer.cli(...add, '--into', table, '--owner-name', ownerName);
  const subscribers = async () => (await gateway.cli('feed', 'show', 'Press')).subscribers;
  await expect.poll(subscribers, patiently).toMatchObject([{ state: 'asking', buyerName }]);
  await gateway.cli('feed', 'approve', 'Press', (await subscribers())[0].buyer);
  await sendLines({ port, token }, `press heat=20 ${startSeconds}`);
  const subscription = () => buyer.cli('subscription', 'show', subscriptionId);
  await expect.poll(subscription, patiently).toMatchObject({ paid: 1, ownerName });
  bought.push((await subscription()).periods[0].offerId);
  await expect.poll(() => readFileSync(commitPath(table, 0), 'utf8'), patiently).toContain(`"ownerName":"${ownerName}"`);
  await buyer.cli('subscription', 'export', subscriptionId, join(net.folder, 'press.csv'));
  expect(readFileSync(join(net.folder, 'datapackage.json'), 'utf8')).toContain(recorded);
});

test('text from an unnamed owner cannot start a new line in the terminal or in the note', async () => {
  const file = join(net.folder, `${recorded}.csv`);
  const rows = Array.from({ length: 40 }, (_, row) => `2024-04-01T10:${10 + row}:00Z,${row},${row}\n`);
  writeFileSync(file, `time,Temperature (°C),"${recorded}"\n${rows.join('')}`);
  const { datasetId } = await owner.cli('dataset', 'import', file);
  await owner.cli('dataset', 'publish', datasetId, '--no-proofs');
  const termsFile = join(net.folder, 'terms.txt');
  writeFileSync(termsFile, `None.\n\n${recorded}`);
  const { terms } = await owner.cli('terms', 'set', datasetId, '--file', termsFile);
  const texts = ['--title', recorded, '--description', 'Deadline: 2h', '--preview', 'chart'];
  const { link } = await owner.cli('listing', 'add', datasetId, '--price', '1', '--check-on-delivery', ...texts);
  const listing = await textOf(buyer, 'catalogue', 'show', link);
  expect(listing).toMatch(/> Deadline: 2h.*Column "Recorded by/s);
  const asked = await buyer.cli('request', 'publish', ...conditions);
  const { offerId } = await owner.cli('offer', 'make', asked.requestId, datasetId);
  const accepted = await textOf(buyer, 'purchase', 'accept', offerId, '--terms', terms);
  await buyer.cli('purchase', 'confirm', offerId);
  const saved = join(net.folder, 'unnamed.csv');
  const saving = await textOf(buyer, 'purchase', 'save', offerId, saved);
  for (const text of [listing, accepted + saving, readFileSync(`${saved}.about.txt`, 'utf8')])
    expect(text.match(/^Recorded by.*/gm)).toEqual(['Recorded by an unnamed member']);
  const [{ month }] = await buyer.cli('statement');
  expect(await textOf(buyer, 'statement', month)).toContain('With an unnamed member');
});

test('a revocation stops an open offer, and the notes of earlier purchases keep the name', async () => {
  const later = await buyer.cli('request', 'publish', ...conditions, '--named-owners');
  const open = await gateway.cli('offer', 'make', later.requestId, partId);
  await operate('revoke', (await owner.cli('identity', 'show')).applicationId, '--reason', 'A false name');
  expect(await textOf(buyer, 'purchase', 'accept', open.offerId)).toMatch(/Recorded by an unnamed member.*OWNER_NOT_NAMED/s);
  expect(bought).toHaveLength(2);
  for (const offerId of bought) {
    expect(await buyer.cli('purchase', 'origin', offerId)).toMatchObject({ ownerName });
    const { origin } = await buyer.cli('purchase', 'export', offerId, join(net.folder, `${offerId}.csv`));
    expect(readFileSync(origin, 'utf8')).toContain(recorded);
  }
});
