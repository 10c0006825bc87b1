import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import type { StoredEvent } from '../../../../../../core/adapters/chain/index/final-events.ts';
import { IndexFile } from '../../../../../../core/adapters/chain/index/index-file.ts';
import { IndexStore } from '../../../../../../core/adapters/chain/index/index-store.ts';
import { decodeRow, encodeRow } from '../../../../../../core/adapters/chain/index/row-codec.ts';
import { SharedTexts, sharedTextsSchema } from '../../../../../../core/adapters/chain/index/shared-texts.ts';
import { toHex } from '../../../../../../core/base/bytes.ts';
import { monthlyStatements, spanOfMonth, type TradePayment } from '../../../../../../core/sharing/settlement.ts';
import { feedEvents, feedNetwork, feedOwner } from '../../../../../kit/feed-events.ts';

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

it('does not keep what a single node said once several must agree', () => {
  expect([1, 2].map((agreement) => store.isOf({ ...feedNetwork, agreement }))).toEqual([true, false]);
});

it('stays usable after a batch that it could not store', () => {
  const other = IndexStore.open(null, feedNetwork);
  expect(() => other.append(events.slice(1, 5), cursor, feedNetwork)).toThrow('an earlier event');
  other.append(events.slice(0, 5), cursor, feedNetwork);
  expect(other.tables.events({ about: [feedOwner] }).items.reverse()).toEqual(events.slice(0, 5));
});

it('decodes any row as it was', () => {
  const texts = new SharedTexts(new IndexFile(null, 1, sharedTextsSchema));
  const leaf = fc.oneof(
    fc.constantFrom(null, true, false, '', '0x', '0xAB', '0x1', '\ufeff\0'),
    fc.maxSafeNat(),
    fc.bigInt(0n, 2n ** 256n - 1n),
    fc.string({ unit: 'binary' }),
    fc.uint8Array().map(toHex),
  );
  const row = fc.record({ offerId: leaf, grantHash: leaf, words: leaf, list: fc.array(fc.array(leaf)) }, { requiredKeys: [] });
  fc.assert(
    fc.property(row, (value) => {
      const bytes = encodeRow(value, texts);
      texts.clearCache();
      expect(decodeRow(bytes, texts)).toEqual(value);
    }),
  );
});
