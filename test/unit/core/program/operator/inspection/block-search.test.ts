import { expect, test } from 'vitest';
import type { StoredEvent } from '../../../../../../core/platform/chain/index/final-events.ts';
import { IndexStore } from '../../../../../../core/platform/chain/index/index-store.ts';
import { subjectOf } from '../../../../../../core/platform/chain/index/row-codec.ts';
import { tradesOf } from '../../../../../../core/program/operator/inspection/block-list.ts';
import { offersStartingWith, pseudonymsShownAs, requestsTitled } from '../../../../../../core/program/operator/inspection/block-search.ts';
import { feedEvents, feedNetwork, feedOwner } from '../../../../../kit/feeds/feed-events.ts';

const slots = [{ asks: 'heat', kind: 'number', unit: '', claims: [{ fact: 'least', atLeast: '0' }] }];
const words = JSON.stringify({ version: 2, title: 'Boiler "Süd"', slots, keywords: [] });

/** Only the first request has a title. Each block holds three events. */
const events = [...feedEvents(2, 40)].flat().map((event, index) => {
  const number = 1 + Math.floor(index / 3);
  const args = index === 0 ? { ...event.args, words } : event.args;
  return { ...event, args, block: { ...event.block, number }, position: number * 2 ** 20 + (index % 3) } as StoredEvent;
});
const head = (events.at(-1) as StoredEvent).block;
const store = IndexStore.open(null, feedNetwork);
store.append(events, head, feedNetwork);

test("pages through a pseudonym's blocks without a gap or a repeat, although a block holds several events", () => {
  const pageBelow = (before: number) => store.tables.blocksAbout([feedOwner], before, 10);
  const pages: number[][] = [];
  for (let page = pageBelow(head.number + 1); page.length > 0; page = pageBelow(page.at(-1) as number)) pages.push(page);
  expect(pages.flat()).toEqual(Array.from({ length: head.number }, (_, index) => head.number - index));
  expect(pages.slice(0, -1).filter((page) => page.length < 10)).toEqual([]);
});

test('finds each offer by its whole number, and by the digits that a statement shows', () => {
  for (const { event, args } of events) {
    if (event !== 'Offered') continue;
    const digits = String(args.offerId);
    for (const typed of [digits, digits.slice(0, 12)]) expect(offersStartingWith(store.tables, typed)).toEqual([subjectOf(args.offerId)]);
  }
  for (const typed of ['0'.repeat(12), '9'.repeat(78), '1'.repeat(79)]) expect(offersStartingWith(store.tables, typed)).toEqual([]);
});

test('finds a pseudonym by the short forms that the app shows, in any case', () => {
  const code = feedOwner.slice(2, 6).toUpperCase();
  const short = `${feedOwner.slice(0, 8)}…${feedOwner.slice(-4)}`;
  for (const typed of [code, `Owner ${code}`, `Käufer ${code}`, short, short.toUpperCase(), short.replace('…', '...')])
    expect(pseudonymsShownAs(store.tables, typed)).toEqual([feedOwner]);
  for (const typed of [`${short}0`, code.slice(0, 3), 'Boiler']) expect(pseudonymsShownAs(store.tables, typed)).toEqual([]);
});

test('finds the blocks of a trade by words of its title, and names its parties', () => {
  const { requestId, buyer } = (events[0] as Extract<StoredEvent, { event: 'Published' }>).args;
  expect(requestsTitled(store.tables, 'SÜD boil')).toEqual([requestId]);
  expect(requestsTitled(store.tables, 'heat')).toEqual([]);
  const { items } = store.tables.events({ about: [requestId] });
  expect(store.tables.blocksAbout([requestId], head.number + 1, 1000)).toEqual([...new Set(items.map(({ block }) => block.number))]);

  const call = { kind: 'call', contract: 'tradeMarket', method: null, value: 0n, succeeded: true } as const;
  const offerId = store.tables.offers({ requestId }).items[0]?.offerId;
  const activities = [requestId, offerId, offerId, undefined].map((subject) => ({ ...call, subject }));
  expect(tradesOf(activities, store.tables)).toEqual([null, feedOwner].map((owner) => ({ title: 'Boiler "Süd"', owner, buyer })));
});
