import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { toHex } from '../../../../../../core/base/bytes.ts';
import { monthlyStatements, spanOfMonth } from '../../../../../../core/network/rules/settlement.ts';
import type { StoredEvent } from '../../../../../../core/platform/chain/index/final-events.ts';
import { IndexFile } from '../../../../../../core/platform/chain/index/index-file.ts';
import { IndexStore } from '../../../../../../core/platform/chain/index/index-store.ts';
import { decodeRow, encodeRow } from '../../../../../../core/platform/chain/index/row-codec.ts';
import { SharedTexts, sharedTextsSchema } from '../../../../../../core/platform/chain/index/shared-texts.ts';
import type { TradePayment } from '../../../../../../core/platform/rules/chain/chain-index.ts';
import { feedEvents, feedNetwork, feedOwner } from '../../../../../kit/feeds/feed-events.ts';

/** All hours of January, and two days of February. */
const SALES = 33 * 24;
const events = [...feedEvents(1, SALES)].flat();
const cursor = (events.at(-1) as StoredEvent).block;
const store = IndexStore.open(null, feedNetwork);
store.append(events, cursor, feedNetwork);
const { tables } = store;

it('stores a sale in at most 2.5 kB, and returns its events unchanged', () => {
  const [size] = tables.file.rows('SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size');
  expect(Number(size?.bytes) / SALES).toBeLessThan(2500);
  expect(tables.events({ about: [feedOwner] }).items.reverse()).toEqual(events);
});

it.each([{}, { to: [feedOwner] }, { from: [feedOwner] }])('finds the payments of a month without passing the others: %j', (side) => {
  const rows = vi.spyOn(tables.file, 'rows');
  expect(tables.payments({ ...side, ...spanOfMonth('2026-02') }).total).toBe('from' in side ? 0 : 48);
  const [sql, ...values] = rows.mock.calls.find(([sql]) => sql.includes('FROM payment')) ?? [];
  rows.mockRestore();
  expect(JSON.stringify(tables.file.rows(`EXPLAIN QUERY PLAN ${sql}`, ...values))).toContain('seconds>? AND seconds<?');
});

it('gets the same totals from the daily payments as from each payment, also with rounding', () => {
  const history = [
    { from: '2026-01-01', value: '1.25' },
    { from: '2026-01-17', value: '0.333' },
  ];
  const totals = (payments: readonly TradePayment[]) =>
    monthlyStatements(payments, [], [], 0, { currency: 'EUR', digits: 2, history }).map(({ lines }) =>
      lines.map(({ entries: _, ...line }) => line),
    );
  expect(tables.dailyPayments({})).toHaveLength(33);
  expect(totals(tables.dailyPayments({}))).toEqual(totals(tables.payments({}).items));
});

it('does not reuse an index built from one node once several nodes must agree', () => {
  expect([1, 2].map((agreement) => store.isOf({ ...feedNetwork, agreement }))).toEqual([true, false]);
});

it('stays usable after a batch that it could not store', () => {
  const other = IndexStore.open(null, feedNetwork);
  expect(() => other.append(events.slice(1, 5), cursor, feedNetwork)).toThrow('an earlier event');
  other.append(events.slice(0, 5), cursor, feedNetwork);
  expect(other.tables.events({ about: [feedOwner] }).items.reverse()).toEqual(events.slice(0, 5));
});

it('decodes any row as it was', async () => {
  const texts = new SharedTexts(new IndexFile(null, 1, sharedTextsSchema));
  const leaf = fc.oneof(
    fc.constantFrom(null, true, false, '', '0x', '0xAB', '0x1', '\ufeff\0'),
    fc.maxSafeNat(),
    fc.bigInt(0n, 2n ** 256n - 1n),
    fc.string({ unit: 'binary' }),
    fc.uint8Array().map(toHex),
  );
  const summaries = fc.array(fc.oneof(fc.constant(0n), fc.bigInt(0n, 2n ** 256n - 1n)));
  const row = fc.record(
    { offerId: leaf, answer: leaf, summaries, grantHash: leaf, words: leaf, list: fc.array(fc.array(leaf)) },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(row, (value) => {
      const bytes = encodeRow(value, texts);
      texts.clearCache();
      expect(decodeRow(bytes, texts)).toEqual(value);
    }),
  );
});

it('pages and counts the events of several accounts while new ones arrive', () => {
  const growing = IndexStore.open(null, feedNetwork);
  const about = [feedOwner, ...tables.tradingPairs([feedOwner]).map(({ buyer }) => buyer)];
  for (const event of events.slice(0, 30)) {
    growing.append([event], event.block, feedNetwork);
    for (const filter of [{ about }, { about: about.slice(1) }, { about, except: ['Bought'] }, { about, names: ['Offered'] }]) {
      const { items } = growing.tables.events(filter);
      expect(growing.tables.events(filter, { offset: 1, limit: 2 })).toEqual({ items: items.slice(1, 3), total: items.length });
    }
  }
  expect(growing.tables.events({ about }).items.reverse()).toEqual(events.slice(0, 30));
});

it('sums and pages the prices of any span like the single payments', async () => {
  const seconds = fc.integer({ min: -800, max: 30 }).map((hours) => cursor.seconds + 3600 * hours);
  const isRight = (sinceSeconds: number, beforeSeconds: number) => {
    const within = [sinceSeconds, beforeSeconds] as const;
    const { items, total } = tables.payments({ to: [feedOwner], sinceSeconds, beforeSeconds }, { limit: 2 });
    expect(tables.prices('to', feedOwner, within)).toEqual({ count: total, wei: BigInt(total) * 10n ** 17n });
    expect(tables.newestPaid('to', feedOwner, 2, within)).toMatchObject(items.map(({ offerId }) => ({ offerId })));
  };
  await fc.assert(fc.property(seconds, seconds, isRight), { seed: 1 });
});

it('counts offers by partner and prices by request, also after the chain went back', () => {
  const other = IndexStore.open(null, feedNetwork);
  other.append(events.slice(0, 13), cursor, feedNetwork);
  other.rewind((events[8] as StoredEvent).block);
  expect(other.tables.tradingPairs([feedOwner])).toMatchObject([{ owner: feedOwner, offers: 2 }]);
  expect(other.tables.pricesByRequest('to', feedOwner)).toMatchObject([{ count: 2, wei: 10n ** 17n }]);
  expect(other.tables.pricesByRequest('from', feedOwner)).toEqual([]);
});

it('holds the same state after one batch as after single events', () => {
  const some = events.slice(0, 20);
  const [whole, single] = [[some], some.map((event) => [event])].map((batches) => {
    const other = IndexStore.open(null, feedNetwork);
    for (const batch of batches) other.append(batch, cursor, feedNetwork);
    const built = other.tables;
    const uses = built.offers({}).items.map(({ datasetId, market }) => built.item('use', datasetId, market));
    return [built.offerCounts({}), built.offers({}), uses, built.dailyPayments({}), built.prices('to', feedOwner)];
  });
  expect(whole).toEqual(single);
  expect(whole?.[0]).toEqual({ paid: 4, sold: 1 });
});

it("finds the events of a dataset's and a request's offers", () => {
  const [{ datasetId, requestId } = expect.fail()] = tables.offers({}, { limit: 1 }).items;
  expect(tables.events({ about: [datasetId] }).items.reverse()).toEqual([events[0], ...events.slice(-4)]);
  expect(tables.events({ about: [requestId] }, { limit: 3 })).toEqual({ items: events.slice(-3).reverse(), total: 1 + 3 * SALES });
});

it('continues a list of events below a position', () => {
  const page = tables.events({ about: [feedOwner] }, { limit: 5 }, events[3]?.position);
  expect(page).toEqual({ items: events.slice(0, 3).reverse(), total: events.length });
});

it('upgrades format 4 in place', () => {
  const folder = mkdtempSync(join(tmpdir(), 'index-store-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const open = () => IndexStore.open(join(folder, 'index'), feedNetwork);
  const contentOf = ({ tables: own, progress }: IndexStore) => [
    progress,
    own.tradingPairs([feedOwner]),
    own.pricesByRequest('to', feedOwner),
  ];
  const older = open();
  older.append(events.slice(0, 120), cursor, feedNetwork);
  const before = contentOf(older);
  const toFormat4 = [
    'INSERT INTO concern SELECT request, name, concern.seq FROM offer JOIN concern ON subject = id',
    'DROP TABLE pair',
    'DROP TABLE paid',
    'PRAGMA user_version = 4',
  ];
  for (const sql of toFormat4) older.tables.file.rows(sql);
  older.tables.file.close();
  const upgraded = open();
  const after = contentOf(upgraded);
  upgraded.tables.file.close();
  expect(after).toEqual(before);
});
