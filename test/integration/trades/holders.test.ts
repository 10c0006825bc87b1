/** Tests "Who has this data?" with real services: sales, a share, versions, parts, the command, and a network that does not answer. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { licences } from '../../../core/base/licences.ts';
import { english } from '../../../core/base/sentence.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import { termsHash } from '../../../core/platform/rules/market/terms-of-use.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import type { ReaderGroup } from '../../../core/trade/operations/datasets.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { wakeOnBlocks } from '../../kit/networks/block-wake.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';

const host = { notify: () => undefined, log: () => undefined, translate: english };
const patiently = { timeout: 300_000, interval: 250 };
const hourMs = (hour: number) => Date.UTC(2026, 0, 1, hour);
const period = (first: number, last: number) => ({ firstMs: hourMs(first), lastMs: hourMs(last) });
const ids = { first: '', second: '', part: '', sold: '', share: '' };
const faults: unknown[] = [];
let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let buyerAddress: string;

const holders = (datasetId = ids.second) => owner.call('dataset.holders', { datasetId }, commandOptions);

function writeHours(name: string, first: number, count: number): string {
  const rows = Array.from({ length: count }, (_, row) => `${new Date(hourMs(first + row)).toISOString()},${first + row},${row % 9}\n`);
  const path = join(net.folder, name);
  writeFileSync(path, `time,flow,speed\n${rows.join('')}`);
  return path;
}

async function offerFlow(datasetId: string, title: string): Promise<string> {
  const slots = [{ asks: 'flow', kind: 'number' as const, unit: '', claims: [{ fact: 'values', atLeast: '5' }] }];
  const terms = { price: String(10n ** 18n), days: 7, exclusiveDays: 0, pseudonymIndex: 0, checkOnDelivery: true };
  const { requestId } = await buyer.call('requirement.publish', { ...terms, words: { version: 2, title, slots, keywords: [] } });
  return (await owner.call('offer.make', { requestId, datasetId, columns: null })).offerId;
}

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await openProgram(net.owner, host);
  buyer = await openProgram(net.buyer, host);
  buyerAddress = net.buyer.keysOf(0).account.address;
  const choice = { columns: null, pseudonymIndex: 0 };
  ids.first = (await owner.call('dataset.import', { ...choice, path: writeHours('boiler.csv', 0, 24) })).datasetId;
  ids.sold = await offerFlow(ids.first, 'Flow');
  const update = { datasetId: ids.first, mode: 'add' } as const;
  ids.second = (await owner.call('dataset.import', { ...choice, path: writeHours('next.csv', 24, 24), update })).datasetId;
});

afterAll(() => net.end());

test('an offer stays with its version, and its buyer gets only the part that was cut for it', async () => {
  const data = { offerId: ids.sold, datasetId: ids.first, version: 1, partName: null, member: buyerAddress, price: String(10n ** 18n) };
  const contents = { columns: ['flow'], hasOriginal: false, period: period(0, 23), terms: null };
  expect(await holders()).toMatchObject({ recipients: [], onOffer: [{ ...data, ...contents, state: 'open', title: 'Flow' }] });

  await advanceBuying(net.buyer, BigInt(ids.sold), { buy: true, confirm: true });
  const { items } = await owner.call('activity.list', { offerId: ids.sold }, commandOptions);
  const atMs = 1000 * (items.find(({ event }) => event === 'Bought')?.atSeconds ?? 0);
  expect(await holders()).toMatchObject({ recipients: [{ ...data, ...contents, state: 'paid', atMs }], onOffer: [] });
  expect(await holders(ids.first)).toEqual(await holders(ids.second));
});

test('covers the owner’s parts with their terms, and sets an offer aside that was taken back', async () => {
  await owner.call('terms.attach', { datasetId: ids.second, text: licences['CC-BY-4.0'] });
  const cut = { fromMs: hourMs(30), toMs: hourMs(40) };
  ids.part = (await owner.call('dataset.cut', { datasetId: ids.second, cut, name: 'Morning' })).datasetId;
  const offerId = await offerFlow(ids.part, 'More flow');
  await owner.call('offer.step', { offerId, step: 'revoke' });
  await owner.call('listing.add', {
    datasetId: ids.part,
    title: 'Boiler',
    price: '500',
    admits: 'all',
    keywords: [],
    checkOnDelivery: true,
  });

  const part = { datasetId: ids.part, version: 2, partName: 'Morning', period: period(30, 39), terms: { licence: 'CC-BY-4.0' } };
  expect(await holders()).toMatchObject({
    onOffer: [{ ...part, title: 'Boiler', member: null, columns: ['flow', 'speed'], price: '500' }],
    unsold: [{ ...part, offerId, state: 'unsold' }],
  });
  expect((await holders(ids.part)).recipients).toEqual([]);
});

test('names what every member sees, also after a removal, and the list filters by the same answer', async () => {
  await owner.call('catalogue.add', { datasetId: ids.part, title: 'Mornings' });
  // A home of 0.7.0 has no notes.
  for (const name of [`own-entry-${ids.part.slice(2)}`, 'entries-noted']) await net.owner.documents.remove({ name });
  expect((await holders(ids.part)).disclosed).toContainEqual(expect.objectContaining({ step: 'entry', title: 'Mornings', state: 'open' }));
  await owner.call('catalogue.remove', { datasetId: ids.part });
  const { disclosed } = await holders(ids.part);
  expect(Object.groupBy(disclosed, ({ step }) => step)).toMatchObject({
    listing: [{ title: 'Boiler', admits: 'all', state: 'open' }],
    entry: [{ title: 'Mornings', state: 'ended' }],
    offer: [{ columns: ['flow'] }],
  });

  const unsent = await owner.call('dataset.import', { columns: null, pseudonymIndex: 0, path: writeHours('other.csv', 100, 5) });
  const listed = async (readers: ReaderGroup) =>
    (await owner.call('dataset.list', { readers, withoutOfferParts: true })).items.map(({ datasetId }) => datasetId);
  expect(await listed('recipients')).toEqual([ids.second]);
  expect(await listed('members')).toEqual([ids.second, ids.part]);
  expect([await listed('nobody'), await listed('operator')]).toEqual([[unsent.datasetId], []]);
});

test('a share is on offer until its partner has the data, and the partner’s history names it', async () => {
  const path = join(net.folder, 'invitation');
  ({ shareId: ids.share } = await owner.call('share.add', { datasetId: ids.second, columns: [2], with: 'Lab', title: 'Speeds', path }));
  const share = { shareId: ids.share, version: 2, partName: null, columns: ['speed'], period: period(0, 47) };
  const shares = async () => (await holders()).onOffer.filter(({ shareId }) => shareId !== null);
  expect(await shares()).toMatchObject([{ ...share, title: 'Lab', member: null }]);

  await Promise.all([owner.begin(), buyer.begin()]);
  for (const { member } of [owner, buyer]) wakeOnBlocks(member, (error) => void faults.push(error));
  const { code } = await buyer.call('invitation.accept', {
    invitation: readFileSync(path, 'utf8'),
    terms: termsHash(licences['CC-BY-4.0']),
  });
  await expect.poll(() => owner.call('share.list', {}), patiently).toMatchObject([{ state: 'asking' }]);
  await owner.call('share.confirm', { shareId: ids.share, code: code ?? '' });
  const delivered = { ...share, member: buyerAddress, state: 'paid', terms: { licence: 'CC-BY-4.0' } };
  const closing = async () => (await buyer.call('activity.list', {})).items.find(({ event }) => event === 'Closed');
  await expect.poll(closing, patiently).toBeDefined();
  expect(await closing()).toMatchObject({ order: 'share', listingTitle: 'Speeds' });
  expect((await holders()).recipients).toMatchObject([delivered, { offerId: ids.sold }]);
  expect([await shares(), faults]).toEqual([[], []]);
});

test('the command prints the same, also for a deleted version and without the network', async () => {
  await owner.call('dataset.delete', { datasetId: ids.first, versions: 'only' });
  await Promise.all([owner.close(), buyer.close()]);
  await net.anvil.stop();
  const show = (...flags: string[]) => vouchsafe(['dataset', 'show', ids.second, '--home', net.owner.home, ...flags], net.lock);

  const { code, output, errors } = await show();
  expect([code, errors]).toEqual([0, expect.stringContaining('The chain does not answer')]);
  expect(output).toContain(`Who has this data:\n  share ${ids.share}\n    to: ${buyerAddress}, `);
  expect(output).toMatch(
    /\(paid\)\n.*\n {4}version: 1\n {4}columns: flow\n {4}period: 2026-01-01 00:00 UTC to 2026-01-01 23:00 UTC\n {4}date: /,
  );
  expect(output).toMatch(/On offer now:\n {2}listing 0x\w+\n {4}title: Boiler\n {4}version: 2, in "Morning"\n/);
  expect(output).toMatch(/ {2}entry \(ended\)\n {4}to: every member\n {4}title: Mornings\n/);
  const filtered = await vouchsafe(['dataset', 'list', '--readers', 'nobody', '--home', net.owner.home], net.lock);
  expect(filtered.output).toMatch(/^0x\w+ +imported +other\S*\s*$/);
  expect(JSON.parse((await show('--json')).output)).toMatchObject({
    recipients: [{ shareId: ids.share }, { offerId: ids.sold, version: 1, price: '1', period: { first: '2026-01-01T00:00:00.000Z' } }],
    onOffer: [{ title: 'Boiler', at: expect.any(String) }],
  });
});
