/** Tests which sales count in a feed's track record. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { trackRecord } from '../../../../../../core/features/listings/rules/track-record.ts';
import { calendarOf } from '../../../../../../core/features/periods/rules/calendar.ts';
import type { SaleState } from '../../../../../../core/platform/rules/market/market.ts';
import { typedHours } from '../../../../../kit/feeds/working-hours.ts';

const listingId: Hex = `0x${'11'.repeat(32)}`;
const nowMs = Date.parse('2026-04-10T02:30Z');
const hour = Math.floor(nowMs / 3_600_000);
const hourly = { cadence: { periodSeconds: 3600, zone: null, every: null }, firstPeriod: 0, columns: listingId };
const sales = (state: SaleState, periods: number[], listing = listingId) => ({
  request: { words: JSON.stringify({ for: { listing, version: 1 } }) },
  state,
  periods,
});

test('counts each ended period once, and as failed if it has both a faulty sale and a paid sale', () => {
  const all = [
    sales('paid', [hour - 3, hour - 2, hour - 1, hour + 5]),
    sales('paid', [hour - 3, hour - 9]),
    sales('at-fault', [hour - 1]),
    sales('no-verdict', [hour - 4]),
    sales('paid', [hour - 5], `0x${'22'.repeat(32)}`),
  ];
  const { days, ...total } = trackRecord(listingId, { ...hourly, firstPeriod: hour - 6 }, all, nowMs);
  expect(total).toEqual({ periods: 6, ordered: 3, delivered: 2, failed: 1, deliveredUntilMs: Date.parse('2026-04-10T01:00Z') });
  expect(days.slice(27)).toEqual([
    { day: '2026-04-08', periods: 0, ordered: 0, delivered: 0, failed: 0 },
    { day: '2026-04-09', periods: 4, ordered: 1, delivered: 1, failed: 0 },
    { day: '2026-04-10', periods: 2, ordered: 2, delivered: 1, failed: 1 },
  ]);
});

test('periods count as ordered until the subscriber stops or leaves an offer unbought', () => {
  const demand = { first: hour - 10, last: hour + 10, deadlineMs: nowMs + 1, unbought: [] as number[] };
  const orderedWith = (change: Partial<typeof demand>) =>
    trackRecord(listingId, hourly, [sales('paid', [hour - 10])], nowMs, [], [{ ...demand, ...change }]).ordered;
  expect(orderedWith({})).toBe(10);
  expect(orderedWith({ last: hour - 10 })).toBe(1);
  expect(orderedWith({ unbought: [hour - 8, hour - 9] })).toBe(1);
  expect(orderedWith({ deadlineMs: nowMs - 3 * 3_600_000 })).toBe(7);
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

test('ignores a period outside the working hours that applied at the time, unless it was sold', () => {
  const version = (number: number, since: string, shifts?: string) => ({
    version: number,
    sinceSeconds: Date.parse(since) / 1000,
    feed: { ...hourly, hours: shifts === undefined ? null : typedHours(shifts) },
  });
  // From Saturday to Friday night.
  const lastWeek = (...versions: ReturnType<typeof version>[]) => {
    const { days } = trackRecord(listingId, hourly, [sales('at-fault', [hour - 1])], nowMs, calendarOf(versions, nowMs));
    return days.slice(-7).map(({ periods }) => periods);
  };
  const first = version(1, '2026-04-07', 'Mon-Fri 07:30-16:15');
  expect(lastWeek(first)).toEqual([0, 0, 10, 10, 10, 10, 1]);
  expect(lastWeek(first, version(2, '2026-04-09', 'Sun 08-09'))).toEqual([0, 0, 10, 10, 10, 0, 1]);
  expect(lastWeek(first, version(2, '2026-04-09'))).toEqual([0, 0, 10, 10, 10, 24, 2]);
  expect(lastWeek(version(1, '2026-01-01'), version(2, '2026-04-09', 'Sun 08-09'))).toEqual([24, 24, 24, 24, 24, 0, 1]);
  // No version applies before the one that it follows.
  expect(lastWeek(first, version(2, '2020-01-01', 'Sun 08-09'))).toEqual([0, 0, 10, 0, 0, 0, 1]);
});
