/** The lists and sums of a member's trades, read from the index of a real market. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { ChainIndex } from '../../../core/platform/chain/index/chain-index.ts';
import { indexedMarkets } from '../../../core/platform/chain/index/indexed-trade.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { MemberContext } from '../../../core/platform/member/work/member-context.ts';
import type { RequestOf } from '../../../core/platform/operations/table.ts';
import * as sellers from '../../../core/program/history/trades/large-sellers.ts';
import { listOffers } from '../../../core/program/history/trades/offer-list.ts';
import { listEarnings, listPayments } from '../../../core/program/history/trades/payments.ts';
import { monthOf } from '../../../core/trade/operations/offer-states.ts';
import { DAY, type MarketChain, startMarketChain } from '../../kit/ledger/market-chain.ts';
import { MemoryDocuments } from '../../kit/services/services-scene.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-offer-lists-'));
let chain: MarketChain;
let index: ChainIndex;
let [owner, buyer] = [] as unknown as [MemberContext, MemberContext];
let salt = 0;
/** The offers, oldest first. The price of each is 1005 wei plus its place in this list. */
const ids: string[] = [];
const months: string[] = [];

/** A member without records, as after a restore from the recovery phrase. */
function memberAt(position: number): MemberContext {
  const noRecords: never[] = [];
  const openHome = {
    index,
    trade: indexedMarkets(index),
    clock: { nowMs: Date.now },
    network: chain.network(),
    pseudonyms: [{ index: 0, address: chain.members[position] }],
    documents: new MemoryDocuments(),
    record: async () => undefined,
    records: async () => noRecords,
    home: folder,
    receivedFolder: (offerId: string) => join(folder, offerId),
  };
  return { openHome, agenda: { view: () => undefined } } as unknown as MemberContext;
}

async function trade(until: 'open' | 'sold' | 'paid', days = 200): Promise<string> {
  const market = chain.markets[0] as Hex;
  const from = chain.members[1] as Hex;
  const offerId = await chain.offer(0, market, await chain.publish(1, salt, { days }), await chain.record(0, salt++));
  if (until !== 'open') await chain.buy(from, market, offerId);
  if (until === 'paid') await chain.call(from, market, 'confirm', [offerId]);
  if (until === 'paid') months.push(monthOf(await chain.now()));
  ids.push(String(offerId));
  return String(offerId);
}

async function wait(days: number): Promise<void> {
  await chain.provider.send('evm_increaseTime', [days * DAY]);
  await chain.provider.send('evm_mine', []);
}

const list = (member: MemberContext, asked: RequestOf<'offer.list'>) => index.reading(() => listOffers(member, asked, commandOptions));
const placesIn = async (member: MemberContext, asked: RequestOf<'offer.list'>) =>
  (await list(member, asked)).items.map(({ offerId }) => ids.indexOf(offerId));

beforeAll(async () => {
  chain = await startMarketChain();
  index = new ChainIndex(chain.provider, { network: chain.network() }, folder);
  owner = memberAt(0);
  buyer = memberAt(1);
  for (const index of [0, 1]) await chain.enrol(index);
  for (const days of [40, 40, 1]) {
    await trade('paid');
    await trade('open', 1).then((offerId) => chain.call(chain.members[0] as Hex, chain.markets[0] as Hex, 'takeBack', [offerId]));
    await wait(days);
  }
  await trade('open', 1);
  await wait(2);
  await trade('open');
  await trade('sold');
  for (const index of [0, 2]) mkdirSync(join(folder, ids[index] as string));
});

afterAll(async () => {
  await index.close();
  await chain.stop();
  rmSync(folder, { recursive: true });
});

test('lists what waits for the member first, then running trades by deadline, then ended trades, newest first', async () => {
  expect(await placesIn(owner, { state: 'running' })).toEqual([6, 8, 7]);
  expect(await placesIn(owner, { state: 'my-turn' })).toEqual([6]);
  expect(await placesIn(owner, { state: 'paid' })).toEqual([4, 2, 0]);
  expect(await list(owner, { offset: 2, limit: 2 })).toMatchObject({ total: 9, items: [{ offerId: ids[7] }, { waitsFor: 'nobody' }] });
  expect(await placesIn(owner, { search: ids[3]?.slice(0, 20) })).toEqual([3]);
  expect(await placesIn(owner, { side: 'consumer' })).toEqual([]);
});

test('shows a buyer the data that is paid but missing, and leaves an expired offer to its owner', async () => {
  expect(await placesIn(buyer, { state: 'under-way' })).toEqual([4, 8, 7, 6]);
  expect(await placesIn(buyer, { state: 'standing' })).toEqual([8, 7]);
  expect(await list(buyer, { state: 'locked', limit: 0 })).toEqual({ items: [], total: 1, wei: '1013' });
});

test('sums every payment by month and year, also beyond the page', async () => {
  const sums = await listEarnings(owner, { side: 'owner', search: ids[2] });
  expect(sums.filter(({ period }) => period.length > 4)).toEqual([
    { period: months[2], count: 1, wei: '1009', isFound: false },
    { period: months[1], count: 1, wei: '1007', isFound: true },
    { period: months[0], count: 1, wei: '1005', isFound: false },
  ]);
  // Three months within a quarter lie in at most two years, so exactly one year has several of them.
  const [year, ...others] = sums.filter(({ period }) => period.length === 4);
  expect(others).toEqual([]);
  expect(await listPayments(owner, { period: year?.period, limit: 1 })).toMatchObject({ total: year?.count, wei: year?.wei, items: [{}] });
});

test('gives a large seller the same lists and sums from the index', async () => {
  const { datasetId, requestId, consumer: person } = (await list(owner, { state: 'paid' })).items[1] ?? expect.fail();
  const filters = [
    {},
    { state: 'paid' },
    { state: 'running' },
    { datasetId },
    { requestId },
    { person },
    { offerId: ids[2] },
    { search: ids[2] },
  ] as const;
  const pages = [{}, { limit: 0 }, { offset: 1, limit: 1 }, { offset: 4, limit: 3 }];
  const everything = (member: MemberContext) =>
    index.reading(() =>
      Promise.all([
        ...filters.flatMap((filter) => pages.map((page) => list(member, { ...filter, ...page }))),
        ...[undefined, months[1]].flatMap((period) => pages.map((page) => listPayments(member, { period, ...page }))),
        ...[undefined, ids[2]].map((search) => listEarnings(member, { side: 'owner', search })),
      ]),
    );
  const expected = await everything(owner);
  const large = vi.spyOn(sellers, 'largeSellers').mockReturnValue([chain.members[0] as Hex]);
  onTestFinished(() => large.mockRestore());
  // The first has its sales in memory already.
  for (const member of [owner, memberAt(0)]) expect(await everything(member)).toEqual(expected);
});

test('reads only the changed offer after a new block', async () => {
  await list(owner, {});
  const { trade: markets } = owner.openHome;
  const whole = vi.spyOn(index, 'offers');
  const single = vi.spyOn(markets, 'offer');
  await chain.publish(1, 100);
  await list(owner, { limit: 0 });
  await chain.call(chain.members[1] as Hex, chain.markets[0] as Hex, 'confirm', [ids[8]]);
  expect(await list(owner, { state: 'paid', limit: 0 })).toMatchObject({ total: 4, wei: String(1005 + 1007 + 1009 + 1013) });
  expect(single.mock.calls).toEqual([[BigInt(ids[8] as string)]]);
  expect(whole).not.toHaveBeenCalled();
});

test('forgets a sale when the chain is rolled back', async () => {
  const before = await chain.provider.send('evm_snapshot', []);
  const offerId = await trade('paid');
  expect((await list(owner, { offerId })).total).toBe(1);
  await chain.provider.send('evm_revert', [before]);
  await chain.provider.send('anvil_mine', [10]);
  expect((await list(owner, { offerId })).total).toBe(0);
});
