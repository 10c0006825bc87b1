/** Tests when background work runs, and what the user hears of its failures. */
import { AsyncLocalStorage } from 'node:async_hooks';
import * as fc from 'fast-check';
import { beforeEach, expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import type { ErrorCode } from '../../../../../core/base/error-codes/index.ts';
import { english } from '../../../../../core/base/sentence.ts';
import type { NextRun, TaskOptions } from '../../../../../core/platform/scheduler/task.ts';
import { testScheduler } from '../../../../kit/runner/scheduler.ts';

const failing = (code: ErrorCode) => () =>
  Promise.reject(new AppError(code, { what: 'It broke.', consequence: 'Nothing.', remedy: 'Mend it.' }));
const shown = { topics: ['feeds'], notice: { about: { kind: 'feed', id: 'press', side: 'owner' }, title: 'Held up' } } as const;
const pass = (seconds: number) => vi.advanceTimersByTimeAsync(1000 * seconds);

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  return () => vi.useRealTimers();
});

function started(step: TaskOptions['run'], options: Partial<TaskOptions> = {}) {
  const ports = { onFault: vi.fn(), notify: vi.fn(), changed: vi.fn() };
  const scheduler = testScheduler(ports);
  const seconds: number[] = [];
  const run = vi.fn(step);
  const timed = (signal: AbortSignal) => {
    seconds.push(Date.now() / 1000);
    return run(signal);
  };
  return { ...ports, scheduler, seconds, run, task: scheduler.add({ name: 'work', run: timed, ...options }).start() };
}

test('backs off to a minute, and knows the last success and what blocks the task', async () => {
  const { scheduler, seconds, run, changed } = started(failing('CHAIN_UNREACHABLE'), shown);
  run.mockResolvedValueOnce(10_000);
  await pass(200);
  expect(seconds).toEqual([0, 10, 12, 16, 24, 40, 72, 132, 192]);
  expect(scheduler.statuses()).toMatchObject([
    { state: 'blocked', lastSuccessMs: 0, blockingError: { code: 'CHAIN_UNREACHABLE' }, nextRunMs: 252_000 },
  ]);
  run.mockResolvedValue(null);
  scheduler.retryTransient();
  await scheduler.idle();
  expect(scheduler.statuses()).toEqual([{ name: 'work', state: 'waiting', lastSuccessMs: 200_000, blockingError: null, nextRunMs: null }]);
  expect(changed.mock.calls).toEqual([['feeds'], ['feeds']]);
});

test.each([
  ['DISK_FULL', 14],
  ['SERVICE_UNREACHABLE', 302],
] as const)('logs %s once, and notifies after %i seconds', async (code, after) => {
  const { notify, onFault, run } = started(failing(code), shown);
  await pass(after - 1);
  expect(notify).not.toHaveBeenCalled();
  await pass(1);
  expect(english(notify.mock.lastCall?.[0].body)).toBe('It broke. Mend it.');
  await pass(3600);
  expect(notify).toHaveBeenCalledOnce();
  expect(onFault).toHaveBeenCalledOnce();
  run.mockResolvedValueOnce(1000);
  await pass(3600);
  expect(notify).toHaveBeenCalledTimes(2);
});

test('is quiet while offline, and logs a fault or an error that no view shows', async () => {
  const offline = started(failing('CHAIN_UNREACHABLE'), shown);
  const others = [started(failing('DISK_FULL')), started(() => Promise.reject(new TypeError('a fault')), shown)];
  await pass(3600);
  expect([offline, ...others].map(({ onFault }) => onFault.mock.calls.length)).toEqual([0, 1, 1]);
  expect(offline.notify).not.toHaveBeenCalled();
});

test('logs a single failure, and does not count the time offline towards a notification', async () => {
  const { run, notify, onFault } = started(failing('CHAIN_UNREACHABLE'), shown);
  await pass(3600);
  run.mockImplementationOnce(failing('SERVICE_UNREACHABLE')).mockResolvedValue(null);
  await pass(3600);
  expect(onFault).toHaveBeenCalledOnce();
  expect(notify).not.toHaveBeenCalled();
});

test('rechecks at growing intervals, and frequent wakes do not postpone a run', async () => {
  const { task, seconds } = started(async () => 'recheck');
  await pass(1900);
  expect(seconds.splice(0)).toEqual([0, 5, 15, 35, 75, 155, 315, 635, 1235, 1835]);
  for (let second = 0; second < 10; second++) {
    task.wake(5000);
    await pass(1);
  }
  expect(seconds).toEqual([1905, 1910]);
});

test.each([
  [-1, 2],
  [1000, 1],
  [3_600_000, 2],
])('follows a clock that is set by %i ms', async (nowMs, runs) => {
  const { scheduler, run } = started(async () => 3_600_000);
  await scheduler.idle();
  vi.setSystemTime(nowMs);
  scheduler.checkClock();
  await scheduler.idle();
  expect(run).toHaveBeenCalledTimes(runs);
});

test.each([false, true])('closing waits for a run unless it is interruptible (%s), and leaves no timer', async (isInterruptible) => {
  const running = Promise.withResolvers<NextRun>();
  const { scheduler, task, run } = started(() => running.promise, { isInterruptible });
  await pass(0);
  const closed = vi.fn();
  const closing = scheduler.close().then(closed);
  await pass(1);
  expect(closed).toHaveBeenCalledTimes(Number(isInterruptible));
  task.start();
  running.resolve(1000);
  await Promise.all([closing, scheduler.idle()]);
  expect(run).toHaveBeenCalledOnce();
  expect(vi.getTimerCount()).toBe(0);
});

test('a run does not inherit the context of the code that wakes it', async () => {
  const context = new AsyncLocalStorage<number>();
  const { scheduler, task, run } = started(async () => context.getStore() ?? null);
  await scheduler.idle();
  context.run(5, () => task.wake());
  await scheduler.idle();
  expect(run).toHaveNthResolvedWith(2, null);
});

test('never overlaps two runs, and loses no wake', async () => {
  const steps = fc.array(fc.constantFrom('wake', 'pause', 'resume', 'runNow', 'pass'), { size: 'medium' });
  await fc.assert(
    fc.property(steps, async (names) => {
      let active = 0;
      let mostActive = 0;
      let isOwed = true;
      const work = async () => {
        isOwed = false;
        mostActive = Math.max(mostActive, ++active);
        await new Promise((resolve) => setTimeout(resolve, 1500));
        active--;
        return null;
      };
      const { task } = started(work);
      for (const name of names) {
        isOwed ||= name === 'wake';
        if (name === 'pass') await pass(1);
        else if (name === 'runNow') void task.runNow(work);
        else task[name]();
      }
      task.resume();
      await pass(1000);
      expect({ mostActive, isOwed }).toEqual({ mostActive: 1, isOwed: false });
    }),
  );
});
