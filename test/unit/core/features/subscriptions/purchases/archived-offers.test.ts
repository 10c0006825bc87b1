import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { monthlyCosts } from '../../../../../../core/features/subscriptions/monthly-costs.ts';
import { splitOffers } from '../../../../../../core/features/subscriptions/purchases/archived-offers.ts';
import { FeedBooks, type FeedOffer, type FeedRequest } from '../../../../../../core/features/subscriptions/rules/feed-books.ts';
import type { IndexTables } from '../../../../../../core/platform/chain/index/index-tables.ts';
import { archiveOf } from '../../../../../../core/platform/home/archive.ts';
import type { OfferFilter } from '../../../../../../core/platform/rules/chain/chain-index.ts';

const facts = { requestId: '0x01', subscriptionId: '0x04', owner: '0x02', buyer: '0x03', price: 5n } as const;

test.each([
  { name: 'reads only the newest payments', paid: [2, 3, 4, 5], periods: [2, 3, 4], others: [5n], reads: 1 },
  { name: 'finds an old payment outside the archive', paid: [1, 2, 3, 4], periods: [2, 3, 4], others: [1n], reads: 4 },
  { name: 'ignores an archive with a payment that the chain lacks', paid: [2, 3, 5], periods: [], others: [2n, 3n, 5n], reads: 3 },
])('$name', async ({ paid, name: _, ...expected }) => {
  const home = mkdtempSync(join(tmpdir(), 'vouchsafe-archive-'));
  const archive = archiveOf(home);
  onTestFinished(() => {
    archive.close();
    rmSync(home, { recursive: true });
  });
  await archive.create();
  const deliveries = [4, 2, 3].map((period) => ({ ...facts, offerId: String(period), period, seconds: 0, hasData: true }));
  archive.add(deliveries, []);
  let reads = 0;
  const tables = {
    paidPeriods: () => paid,
    offerCounts: () => ({ paid: paid.length }),
    offers({ states = ['paid'] }: OfferFilter, { offset = 0, limit = paid.length } = {}) {
      const page = states.includes('paid') ? paid.toReversed().slice(offset, offset + limit) : [];
      reads += page.length;
      return { items: page.map((period) => ({ offerId: BigInt(period) })) };
    },
  };
  const { periods, offers } = splitOffers(tables as unknown as IndexTables, archive, facts.requestId);
  expect({ periods, others: offers.map(({ offerId }) => offerId), reads }).toEqual(expected);
});

test('an archived offer is charged once, and a second paid offer for the same period is charged too', () => {
  const books = new FeedBooks();
  const request = { ...facts, version: 1 } as unknown as FeedRequest;
  const pay = (offerId: string, period: number) =>
    books.noteOffer({ ...facts, offerId, state: 'paid', delivery: { period } } as unknown as FeedOffer);
  books.noteRequest(request);
  books.noteArchived(request, [2, 3], String);
  pay('2', 2);
  pay('30', 3);
  pay('5', 5);
  expect([books.paidWei(facts.subscriptionId), books.paidCount(), books.paidCount('0x05')]).toEqual([20n, 3, 0]);
  expect(books.payments().map(({ offerId }) => offerId)).toEqual(['2', '3', '5']);
  expect([1, 2, 3, 4, 5].filter((period) => books.isCharged(period))).toEqual([2, 3, 5]);
  // An old payment outside the archive must not pass for the latest delivery.
  pay('1', 1);
  expect(books.lastPayments(0).map(({ period }) => period)).toEqual([3, 1]);
});

test('monthly costs split consecutive paid periods at the end of each month', () => {
  const first = Date.UTC(2027, 11, 31, 22) / 3_600_000;
  const runs = [
    { first: Number.MAX_SAFE_INTEGER, count: 1, price: 1n },
    { first, count: 747, price: 2n },
    { first: first - 5, count: 1, price: 3n },
  ];
  expect(monthlyCosts(runs, 3600)).toEqual([
    { month: '2027-12', paid: 3, cost: '7' },
    { month: '2028-01', paid: 744, cost: '1488' },
    { month: '2028-02', paid: 1, cost: '2' },
    { month: '9999-01', paid: 1, cost: '1' },
  ]);
});
