import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FeedBooks, type FeedRequest } from '../../../../../../core/features/subscriptions/rules/feed-books.ts';
import { PeriodMap } from '../../../../../../core/platform/rules/archive/period-map.ts';

const periods = Array.from({ length: 20 }, (_, period) => period);
const runs = fc.array(fc.record({ first: fc.nat(15), count: fc.integer({ min: 1, max: 4 }), revision: fc.nat(2) }));

test('a map of runs behaves like a plain array, and joins equal neighbours', async () => {
  const property = fc.property(runs, fc.nat(15), (changes, from) => {
    const map = new PeriodMap<{ revision: number }>();
    const plain = periods.map(() => 0);
    for (const { first, count, revision } of changes) {
      plain.fill(revision, first, first + count);
      if (revision === 0) map.delete(first, count);
      else map.set({ first, count, value: { revision } });
    }
    expect(periods.map((period) => map.get(period)?.revision ?? 0)).toEqual(plain);
    expect(map.runs.map(({ first }) => first)).toEqual(periods.filter((period) => plain[period] && plain[period] !== plain[period - 1]));
    const within = map.within(from, from + 4).flatMap(({ count, value }) => Array(count).fill(value.revision));
    expect(within).toEqual(plain.slice(from, from + 4).filter(Boolean));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('the books count each period once, list its newest revision, and charge only sales', async () => {
  const subscriptionId = '0x01';
  const property = fc.property(fc.subarray(periods), runs, (sold, sent) => {
    const books = new FeedBooks();
    books.noteArchived({ subscriptionId, price: 1n, version: 1 } as unknown as FeedRequest, sold, String);
    const newest = new Map<number, number | undefined>(sold.map((period) => [period, undefined]));
    for (const { first, count, revision } of sent) {
      const { changes } = books.sent;
      books.sent.set({ first, count, value: { subscriptionId, version: 1, revision, kind: 'rows' } });
      expect(books.revisedSince(changes)).toHaveLength(revision > 0 ? count : 0);
      for (const period of periods.slice(first, first + count)) newest.set(period, revision);
    }
    expect(
      books
        .payments()
        .map(({ period, revision }) => [period, revision])
        .sort(),
    ).toEqual([...newest].sort());
    expect([books.paidCount(subscriptionId), books.paidWei(subscriptionId)]).toEqual([newest.size, BigInt(sold.length)]);
    expect(books.lastDelivered).toBe(Math.max(-1, ...newest.keys()));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
