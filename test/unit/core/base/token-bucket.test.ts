/** Tests the token bucket: bursts, refills, and debt (a negative number of tokens). */
import { expect, test } from 'vitest';
import { TokenBucket } from '../../../../core/base/token-bucket.ts';

const rate = { burst: 10, perSecond: 2 };

test('allows a burst, then returns the time to wait', () => {
  const bucket = new TokenBucket(rate);
  expect([bucket.take(8, 0), bucket.take(4, 0), bucket.take(4, 500), bucket.take(4, 1_000)]).toEqual([0, 1, 0.5, 0]);
  expect(bucket.secondsUntil(10, 1_000)).toBe(5);
  expect([bucket.take(10, 100_000), bucket.take(1, 100_000)]).toEqual([0, 0.5]);
});

test('goes into debt if the caller spends more tokens than the bucket has', () => {
  const bucket = new TokenBucket(rate);
  bucket.spend(14, 0);
  expect([bucket.secondsUntil(0, 0), bucket.secondsUntil(0, 2_000), bucket.take(1, 2_000)]).toEqual([2, 0, 0.5]);
});

test('does not refill when the clock is set back', () => {
  const bucket = new TokenBucket(rate);
  bucket.take(10, 60_000);
  expect(bucket.take(1, 0)).toBe(0.5);
  expect(bucket.take(1, 500)).toBe(0);
});
