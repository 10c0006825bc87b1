import { expect, test, vi } from 'vitest';
import type { StoredListing } from '../../../../../../core/features/listings/listing-records.ts';
import { Book } from '../../../../../../core/features/listings/selling/book.ts';
import type { ReadingHome } from '../../../../../../core/platform/member/home/ports.ts';

const id = `0x${'11'.repeat(32)}` as const;
const share = { id: `0x${'22'.repeat(8)}`, mac: id } as const;
const subscription = { id, first: 0, last: 99 };

interface Home {
  readonly channel?: 'on' | 'off';
  /** The periods in the record of deliveries, and those of the stored offers. */
  readonly recorded?: readonly number[];
  readonly offered?: readonly number[];
}

/** Reads a chain that shows these sales, during the period 10. */
async function readBook(order: object, periods: readonly (number | null)[], { channel, recorded, offered = [] }: Home = {}) {
  const words = JSON.stringify({ for: { listing: id, version: 1, share, ...order } });
  const sales = { request: { requestId: id, buyer: id, price: 1n, exclusiveUntil: 0n, words }, state: 'paid', periods };
  const none = () => ({ items: [], total: 0 });
  const tables = { requests: none, offers: none, endedSales: () => [sales] };
  const listing = { listingId: id, feed: { cadence: { periodSeconds: 3600, zone: null } } };
  const stored = { versions: [{ listing }], shares: [{ shareId: share.id }], channels: channel && { [share.id]: channel } };
  const delivered = recorded && { shares: { [share.id]: recorded.map((period) => [period, 1]) } };
  const save = vi.fn();
  const home = {
    index: { onChange: vi.fn(), read: async (read: (...given: object[]) => unknown) => read(tables, { seconds: 0 }) },
    record: async ({ name }: { name: string }) => (name.startsWith('delivered-') ? delivered : stored),
    records: async () => offered.map((period) => ({ listed: { listingId: id, delivery: { period } } })),
    documents: { save },
    clock: { nowMs: () => 10.5 * 3_600_000 },
    pseudonyms: [{ address: id }],
  };
  const book = await new Book(home as unknown as ReadingHome, vi.fn()).read([stored as unknown as StoredListing]);
  return { sold: [...(book.listings.get(id)?.shared.get(share.id) ?? [])], savedRuns: save.mock.lastCall?.[1].shares[share.id] };
}

test.each([
  ['a dataset', [], {}, null],
  ['a period', [[7, 1]], { subscription }, 7],
  ['a period that has not ended', [], { subscription }, 10],
  ["a channel's key", undefined, { subscription, channel: 1 }, null],
])('the sale of %s is recorded as %j', async (_, runs, order, period) => {
  expect((await readBook(order, [period])).savedRuns).toEqual(runs);
});

test.each<[string, Home, number[]]>([
  ['with a channel believes only the sales that it has recorded or offered', { channel: 'on', recorded: [3], offered: [4] }, [3, 4]],
  ['with a channel believes no sale if it has never offered a period', { channel: 'on' }, []],
  ['that has agreed to sales again believes the chain', { channel: 'off' }, [3, 4, 5]],
  ['that was restored from before its channel believes the chain', {}, [3, 4, 5]],
])('a home %s', async (_, home, believed) => {
  const runs = believed.length === 0 ? undefined : [[3, believed.length]];
  expect(await readBook({ subscription }, [3, 4, 5], home)).toEqual({ sold: believed, savedRuns: runs });
});
