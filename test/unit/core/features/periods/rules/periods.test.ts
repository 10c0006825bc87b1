/** Tests the periods of feeds, also on days when the clocks change, and when they close. */
import { expect, test } from 'vitest';
import { cadenceSchema, closingTime, periodAt, periodRange } from '../../../../../../core/features/periods/rules/periods.ts';

const HOUR_MS = 3_600_000;
const days = (zone: string) => ({ periodSeconds: 86_400, zone });

test('a period includes its start time, but not its end time', () => {
  const hourly = { periodSeconds: 3600, zone: null };
  expect([HOUR_MS - 1, HOUR_MS, 2 * HOUR_MS - 1].map((ms) => periodAt(hourly, ms))).toEqual([0, 1, 1]);
  expect(periodRange(hourly, 1)).toEqual({ fromMs: HOUR_MS, toMs: 2 * HOUR_MS });
});

test.each([
  ['Europe/Berlin', '2026-03-29', '2026-03-28T23:00Z', 23],
  ['Europe/Berlin', '2026-10-25', '2026-10-24T22:00Z', 25],
  ['America/Havana', '2026-03-08', '2026-03-08T05:00Z', 23],
  ['America/Havana', '2026-11-01', '2026-11-01T04:00Z', 25],
  ['Australia/Lord_Howe', '2026-10-04', '2026-10-03T13:30Z', 23.5],
])('in %s, %s begins at %s and has %d hours', (zone, day, start, hours) => {
  const { fromMs, toMs } = periodRange(days(zone), Date.parse(day) / 86_400_000);
  expect([fromMs, (toMs - fromMs) / HOUR_MS]).toEqual([Date.parse(start), hours]);
});

test.each(['Europe/Berlin', 'America/Santiago', 'Pacific/Kiritimati', '-11:00'])('the days of a year in %s have no gap', (zone) => {
  for (let period = 20_454; period < 20_454 + 365; period++) {
    const { fromMs, toMs } = periodRange(days(zone), period);
    expect([fromMs - 1, fromMs, toMs - 1].map((ms) => periodAt(days(zone), ms))).toEqual([period - 1, period, period]);
  }
});

test('refuses an invalid period length, time zone or row interval', () => {
  const isValid = (changes: object) => cadenceSchema.safeParse({ periodSeconds: 3600, zone: null, every: null, ...changes }).success;
  const every = (ms: number) => ({ every: { ms, take: 'mean' } });
  expect([{}, every(10_000), days('Europe/Berlin')].map(isValid)).toEqual([true, true, true]);
  const invalid = [{ periodSeconds: 600 }, { periodSeconds: 7000 }, { zone: 'Europe/Berlin' }, days('Nowhere'), every(7000)];
  expect([...invalid, { ...days('Europe/Berlin'), ...every(2 * HOUR_MS) }].filter(isValid)).toEqual([]);
});

test('a period closes after its end and the grace time, and waits longer if no later reading has arrived', () => {
  const rule = { graceMs: 10, waitMs: 100 };
  expect(closingTime({ toMs: 1000, quietSinceMs: 500, hasLater: true }, rule)).toBe(1000);
  expect(closingTime({ toMs: 1000, quietSinceMs: 999, hasLater: true }, rule)).toBe(1009);
  expect(closingTime({ toMs: 1000, quietSinceMs: 999, hasLater: false }, rule)).toBe(1100);
  expect(closingTime({ toMs: 1000, quietSinceMs: 5000, hasLater: false }, rule)).toBe(5010);
});
