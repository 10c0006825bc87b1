/** Tests how the dates in HTTP headers are read. */
import { afterEach, expect, test, vi } from 'vitest';
import { parseRetryAfter } from '../../../../../../core/platform/http/connection/time-headers.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

test.each([
  ['90', 90_000],
  ['Fri, 06 Nov 2026 08:01:30 GMT', 90_000],
  ['Friday, 06-Nov-26 08:01:30 GMT', 90_000],
  ['Fri Nov  6 08:01:30 2026', 90_000],
  ['Fri Nov  6 07:00:00 2026', 0],
  ['soon', 0],
])('"Retry-After: %s" means the same pause in every time zone', (header, pauseMs) => {
  vi.setSystemTime('2026-11-06T08:00:00Z');
  for (const zone of ['America/New_York', 'Asia/Tokyo']) {
    vi.stubEnv('TZ', zone);
    expect(parseRetryAfter(header), zone).toBe(pauseMs);
  }
});
