/** Tests `withRepeats`, which determines when a member's program looks for a new network file. */
import { afterEach, expect, test, vi } from 'vitest';
import { withRepeats } from '../../../../../core/services/member/repeats.ts';

afterEach(() => void vi.useRealTimers());

test('a check repeats at growing intervals, returns to the shortest interval after an event, and ends when stopped', () => {
  vi.useFakeTimers({ now: 0 });
  const [seconds, stop] = [[] as number[], new AbortController()];
  const repeats = withRepeats(() => seconds.push(Date.now() / 1000), stop.signal);
  repeats.now();
  vi.advanceTimersByTime(1_900_000);
  expect(seconds.splice(0)).toEqual([0, 5, 15, 35, 75, 155, 315, 635, 1235, 1835]);
  for (let second = 0; second < 10; second++) {
    repeats.soon();
    vi.advanceTimersByTime(1000);
  }
  repeats.now();
  vi.advanceTimersByTime(6000);
  stop.abort();
  vi.advanceTimersByTime(3_600_000);
  expect(seconds).toEqual([1905, 1910, 1910, 1915]);
});
