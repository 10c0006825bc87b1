/** Tests `withRepeats`, which determines when the app's vault process looks for a new network file. */
import { afterEach, expect, test, vi } from 'vitest';
import { withRepeats } from '../../../../../core/services/member/repeats.ts';

afterEach(() => void vi.useRealTimers());

test('a check repeats at growing intervals, returns to the shortest interval after an event, and ends when stopped', () => {
  vi.useFakeTimers({ now: 0 });
  const [seconds, stop] = [[] as number[], new AbortController()];
  const onEvent = withRepeats(() => seconds.push(Date.now() / 1000), stop.signal);
  onEvent();
  vi.advanceTimersByTime(1_900_000);
  expect(seconds.splice(0)).toEqual([0, 5, 15, 35, 75, 155, 315, 635, 1235, 1835]);
  onEvent();
  vi.advanceTimersByTime(6000);
  stop.abort();
  vi.advanceTimersByTime(3_600_000);
  expect(seconds).toEqual([1900, 1905]);
});
