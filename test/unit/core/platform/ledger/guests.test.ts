/** Tests the queue of a validator's remote clients. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { Guests } from '../../../../../core/platform/ledger/guests.ts';

test('refuses a request that waits too long and never runs it, while other addresses are served', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const guests = new Guests();
  const slow = Promise.withResolvers<void>();
  const handler = vi.fn(async () => undefined);
  const running = guests.serve('office', () => slow.promise);
  const queued = guests.serve('office', handler);
  expect(await guests.serve('elsewhere', async () => undefined)).toBe(true);
  await vi.runAllTimersAsync();
  expect(await queued).toBe(false);
  slow.resolve();
  expect([await running, await guests.serve('office', handler)]).toEqual([true, true]);
  expect(handler).toHaveBeenCalledOnce();
});

test('lets other requests run while one waits aside, and resumes that one in its turn', async () => {
  const guests = new Guests();
  const [block, second] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const steps: string[] = [];
  const waiter = guests.serve('office', async (guest) => {
    await guest.waitAside(block.promise);
    steps.push('the first resumes');
  });
  const other = guests.serve('office', async () => {
    block.resolve();
    await second.promise;
    steps.push('the second ends');
  });
  await block.promise;
  await guests.serve('elsewhere', async () => undefined);
  second.resolve();
  await Promise.all([waiter, other]);
  expect(steps).toEqual(['the second ends', 'the first resumes']);
});
