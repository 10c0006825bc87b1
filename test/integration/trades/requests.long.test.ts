import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { Notices } from '../../../core/program/member/trade-notices.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { Matcher } from '../../../core/trade/owner/matcher.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';

const DAY = 86_400;
const price = String(10n ** 18n);
const atMost = (title: string, bound: string): Requirement => ({
  version: 2,
  title,
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: bound }] }],
  keywords: [],
});
const programOf = (openHome: OpenHome) => openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });

let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
const ids = {} as Record<'cool' | 'hot' | 'frozen' | 'mild' | 'warm' | 'forged' | 'draft', Hex>;

async function drafted(words: Requirement, days: number): Promise<Hex> {
  const deadline = Number(await net.buyer.trade.timeSeconds()) + days * DAY;
  return (await saveRequestDraft(net.buyer, words, { price, deadline, exclusiveUntil: 0, everyReading: false }, 0)).requestId;
}
const published = async (words: Requirement, days: number) => (await publishRequest(net.buyer, await drafted(words, days))).requestId;

/** Advances the chain's clock, and lets both programs see the new block, as their polls would. */
async function pass(seconds: number): Promise<void> {
  await net.wait(seconds);
  await Promise.all([net.owner, net.buyer].map(({ index }) => index.catchUp()));
}

async function fitsOf(program: MemberProgram, asked: object = {}) {
  const { items } = await program.call('requirement.open', asked);
  return items.map(({ requirement, fit, best }) => [requirement.words?.title, fit, best?.datasetName]);
}

/** Returns a function that gives the titles of the notices since its last call. */
async function noticesOf({ member }: MemberProgram): Promise<() => Promise<string[]>> {
  const notified: Notice[] = [];
  const notices = new Notices((notice) => notified.push(notice));
  const poll = async () => {
    await member.openHome.index.catchUp();
    await notices.poll(member);
    return notified.splice(0).map(({ title }) => english(title));
  };
  expect(await poll()).toEqual([]);
  return poll;
}

async function cli(name: string, line: string, status = 0) {
  const args = [...line.split(' '), '--json', '--home', join(net.folder, name)];
  const { code, output, errors } = await vouchsafe(args, { passphrase: net.lock.passphrase });
  expect(code, `${line}: ${errors}`).toBe(status);
  return JSON.parse(output);
}

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await programOf(net.owner);
  buyer = await programOf(net.buyer);
  for (const [name, first] of [['cool', 20] as const, ['hot', 60] as const]) {
    const file = writeReadings(join(net.folder, `${name}.csv`), 20, first);
    ids[name] = (await importTable(net.owner, file, { name, pseudonymIndex: 0, units: new Map() })).datasetId;
  }
  await advanceTable(net.owner, ids.cool);
  ids.frozen = await published(atMost('Frozen', '0'), 1);
  ids.warm = await published(atMost('Warm', '100'), 9);
});
afterAll(() => net.end());

test('notifies an owner once of a new request that its data meets, but not of one with a forged description', async () => {
  const poll = await noticesOf(owner);
  ids.mild = await published(atMost('Mild', '30'), 5);
  const perform = net.buyer.outbox.perform.bind(net.buyer.outbox);
  vi.spyOn(net.buyer.outbox, 'perform').mockImplementationOnce((name, account, call, ...rest) => {
    const forged = [...('to' in call ? [] : call.arguments.slice(0, -1)), JSON.stringify(atMost('Forged', '99'))];
    return perform(name, account, { ...call, arguments: forged } as never, ...rest);
  });
  ids.forged = await published(atMost('Honest', '31'), 2);
  expect(await poll()).toEqual(['A new request matches your data']);
  expect(await poll()).toEqual([]);
});

test('ranks open requests by fit and deadline, and searches and filters all pages', async () => {
  const all = [
    ['Mild', 'fits', 'cool'],
    ['Warm', 'fits', 'cool'],
    ['Frozen', 'no', undefined],
  ];
  expect(await fitsOf(owner)).toEqual(all);
  expect(await fitsOf(owner, { offset: 1, limit: 1 })).toEqual([all[1]]);
  expect(await fitsOf(owner, { search: 'FROZ temp', limit: 1 })).toEqual([all[2]]);
  expect(await fitsOf(owner, { datasetId: ids.hot, filter: 'can-meet' })).toEqual([['Warm', 'fits', 'hot']]);
  expect(await owner.call('requirement.open', { filter: 'can-meet', limit: 0 })).toEqual({ items: [], total: 2, open: 3 });
  expect(await owner.call('requirement.wanted', { datasetIds: [ids.hot, ids.cool] })).toEqual([1, 2]);
  expect(await owner.call('requirement.matches', { requestId: ids.mild, offset: 1 })).toMatchObject({
    items: [{ datasetName: 'hot', verdict: 'fails' }],
    total: 2,
  });
});

test('does not match again while nothing changes', async () => {
  await fitsOf(owner);
  const matches = vi.spyOn(Matcher.of(owner.member), 'matches');
  await pass(1);
  await fitsOf(owner);
  expect(matches).not.toHaveBeenCalled();
});

test('suggests the next dataset after a sale, tells both sides, and knows its price', async () => {
  const ownerPoll = await noticesOf(owner);
  const buyerPoll = await noticesOf(buyer);
  const { offerId } = await draftSale(net.owner, ids.warm, ids.cool);
  await advanceSale(net.owner, offerId);
  expect(await buyerPoll()).toEqual(['An offer arrived']);
  expect(await fitsOf(owner, { filter: 'offered' })).toEqual([['Warm', 'fits', 'hot']]);
  expect(await fitsOf(owner, { filter: 'offered', datasetId: ids.cool })).toEqual([['Warm', 'offered', 'cool']]);
  expect(await buyer.call('market.prices', { words: atMost('', '5') })).toBeNull();
  await advanceBuying(net.buyer, BigInt(offerId), { buy: true, confirm: true });
  expect(await ownerPoll()).toEqual(['You were paid']);
  expect(await buyer.call('market.prices', { words: atMost('', '5') })).toEqual({ sales: 1, low: price, median: price, high: price });
});

test("lists a buyer's drafts first, and moves a request to the closed ones when its deadline passes", async () => {
  const statesOf = async (asked: object) =>
    (await buyer.call('requirement.mine', asked)).items.map(({ words, state }) => `${words?.title} ${state}`);
  ids.draft = await drafted(atMost('Draft', '1'), 3);
  expect(await statesOf({ filter: 'waiting' })).toEqual(['Draft drafted', 'Mild open', 'Honest open', 'Frozen open']);
  await pass(DAY + 60);
  expect(await statesOf({ offset: 3 })).toEqual(['Honest open', 'Frozen closed']);
  expect(await buyer.call('requirement.mine', { search: 'warm' })).toMatchObject({ items: [{ offers: 1 }], total: 1, all: 5, open: 3 });
  expect(await owner.call('requirement.open', { limit: 0 })).toMatchObject({ open: 2 });
});

test('shows requests offline, from the index', async () => {
  const { requestId } = (await net.owner.index.requests({})).items[1] ?? expect.fail();
  await owner.close();
  const home = join(net.folder, 'owner');
  const broken = createServer((_, response) => response.destroy());
  await new Promise<void>((listening) => broken.listen(0, '127.0.0.1', listening));
  onTestFinished(() => void broken.close());
  const program = await programOf(
    await unlockMemberHome({ home, lock: net.lock, rpcUrl: `http://127.0.0.1:${(broken.address() as AddressInfo).port}` }),
  );
  try {
    expect(await program.call('requirement.get', { requestId })).toMatchObject({ words: { title: 'Mild' } });
    expect((await fitsOf(program)).map(([title]) => title)).toContain('Warm');
  } finally {
    await program.close();
  }
});

test('`request browse` reports a forged description in place of its request', async () => {
  expect(await cli('owner', 'request browse', 1)).toMatchObject([
    { requestId: ids.warm, price: '1' },
    { requestId: ids.mild },
    { requestId: ids.forged, error: { code: 'REQUIREMENT_CONTRADICTS_CHAIN' } },
  ]);
});

test("has a command for each step of an owner's screens", async () => {
  const match = { datasetId: ids.cool, name: 'cool', verdict: 'meets', ready: true, columns: [2] };
  expect((await cli('owner', 'request browse --can-meet'))[0]).toMatchObject({ requestId: ids.mild, match });
  expect(await cli('owner', `request matches ${ids.mild}`)).toMatchObject([match, { verdict: 'fails' }]);
  expect(await cli('owner', `request wanted ${ids.cool}`)).toEqual([{ datasetId: ids.cool, requests: 1 }]);
  expect(await cli('owner', `catalogue show ${ids.cool}`)).toMatchObject({ title: 'cool', listed: false, terms: null });
  const { terms } = await cli('owner', `terms set ${ids.cool} --licence CC0-1.0`);
  expect(await cli('owner', `listing add ${ids.cool} --title Boiler`)).toMatchObject({ title: 'Boiler', rows: 20, terms });
  expect(await cli('owner', `catalogue show ${ids.cool}`)).toMatchObject({ title: 'Boiler', listed: true });
  expect(await buyer.call('catalogue.list', { search: 'boiler state' })).toMatchObject({ items: [{ datasetId: ids.cool }], total: 1 });
  expect(await buyer.call('catalogue.list', { datasetId: ids.hot })).toEqual({ items: [], total: 0 });
});

test("has a command for each step of a buyer's screens", async () => {
  await buyer.close();
  const refusal = async (line: string) => (await cli('buyer', line, 1)).error.code;
  const [{ owner: address }] = await cli('buyer', 'catalogue list');
  expect(await cli('buyer', `catalogue sales ${address}`)).toEqual({ owner: address, paid: 1, buyers: 1, atFault: 0 });
  expect(await cli('buyer', 'request past warm')).toMatchObject([{ requestId: ids.warm, price: '1', paid: 1 }]);
  expect(await cli('buyer', 'request prices --column temperature --between 0 5')).toMatchObject({ sales: 1, median: '1' });
  expect(await cli('buyer', 'request check --column level --between 0 5')).toMatchObject({ possible: true });
  expect(await cli('buyer', 'request check --column level --between 5 0', 1)).toMatchObject({ possible: false });
  const samples = ['cool.csv', 'hot.csv'].map((name) => join(net.folder, name)).join(' ');
  expect(await cli('buyer', `request check --column temperature --between 0 50 --sample ${samples}`, 1)).toMatchObject({
    samples: [{ holds: true }, { holds: false }],
  });
  const publish = 'request publish --column level --between 0 5 --price 1';
  expect(await refusal(`${publish} --exclusive-until 2020-01-01`)).toBe('ARGUMENT_INVALID');
  expect(await refusal(`${publish} --pseudonym 7`)).toBe('ARGUMENT_INVALID');
  expect(await refusal(`request discard ${ids.mild}`)).toBe('REQUIREMENT_NOT_A_DRAFT');
  expect(await refusal(`request close ${ids.draft}`)).toBe('REQUIREMENT_UNKNOWN');
  expect(await cli('buyer', `request discard ${ids.draft}`)).toEqual({ requestId: ids.draft, discarded: true });
  expect(await refusal(`request continue ${ids.draft}`)).toBe('REQUIREMENT_UNKNOWN');
  expect(await cli('buyer', `request close ${ids.mild}`)).toEqual({ requestId: ids.mild, closed: true });
  await net.wait(2);
  expect(await cli('buyer', `request show ${ids.mild}`)).toMatchObject({ state: 'closed', mine: true, offers: 0, deposit: '0.1' });
});
