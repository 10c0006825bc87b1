/** Tests which sales count in a feed's track record. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { trackRecord } from '../../../../../core/sharing/listings/track-record.ts';
import type { SaleState } from '../../../../../core/sharing/trade/market.ts';

const listingId: Hex = `0x${'11'.repeat(32)}`;
const nowMs = Date.parse('2026-04-10T02:30Z');
const hour = Math.floor(nowMs / 3_600_000);
const hourly = { cadence: { periodSeconds: 3600, zone: null, every: null }, firstPeriod: 0, columns: listingId };
const sales = (state: SaleState, periods: number[], listing = listingId) => ({
  request: { words: JSON.stringify({ for: { listing, version: 1 } }) },
  state,
  periods,
});

test('counts each ended period of the feed once, and a fault before a payment', () => {
  const all = [
    sales('paid', [hour - 3, hour - 2, hour - 1, hour + 5]),
    sales('paid', [hour - 3, hour - 9]),
    sales('at-fault', [hour - 1]),
    sales('no-verdict', [hour - 4]),
    sales('paid', [hour - 5], `0x${'22'.repeat(32)}`),
  ];
  const { days, ...total } = trackRecord(listingId, { ...hourly, firstPeriod: hour - 6 }, all, nowMs);
  expect(total).toEqual({ periods: 6, delivered: 2, failed: 1, deliveredUntilMs: Date.parse('2026-04-10T01:00Z') });
  expect(days.slice(27)).toEqual([
    { day: '2026-04-08', periods: 0, delivered: 0, failed: 0 },
    { day: '2026-04-09', periods: 4, delivered: 1, failed: 0 },
    { day: '2026-04-10', periods: 2, delivered: 1, failed: 1 },
  ]);
});

test('a feed that stopped long ago keeps its last delivery', () => {
  const record = trackRecord(listingId, hourly, [sales('paid', [23])], nowMs);
  expect(record).toMatchObject({ periods: 29 * 24 + 2, delivered: 0, deliveredUntilMs: Date.parse('1970-01-02') });
});

test('a daily feed has one period on each past day, also when the clocks change', () => {
  const cadence = { periodSeconds: 86_400, zone: 'Europe/Berlin', every: null };
  const { days } = trackRecord(listingId, { ...hourly, cadence }, [], nowMs);
  expect(days.map(({ periods }) => periods)).toEqual([...Array(29).fill(1), 0]);
});
