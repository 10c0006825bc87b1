/** Tests the check of a bucket or a chain. */
import { expect, test, vi } from 'vitest';
import { probe } from '../../../../../core/services/health/readiness.ts';
import { readinessSchema } from '../../../../../core/sharing/readiness.ts';

test('a probe keeps its result for a while, and fails if its call hangs', async () => {
  let nowMs = 0;
  const call = vi.fn(() => new Promise(() => undefined));
  call.mockRejectedValueOnce(new Error('refused')).mockResolvedValueOnce(null);
  const check = probe(call, 1000, { nowMs: () => nowMs });
  const results = [];
  for (nowMs of [0, 999, 1000, 2000, 12_000]) results.push(await check());
  expect(results).toEqual([false, false, true, true, false]);
  expect(call).toHaveBeenCalledTimes(3);
});

test('the reason of a later release still counts as a blocker', () => {
  expect(readinessSchema.parse({ nowMs: 1, blocker: 'memory', more: 1 })).toEqual({ nowMs: 1, blocker: 'other' });
});
