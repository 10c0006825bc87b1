/** Tests how concurrent callers share a task, and what cancelling does. */
import { setImmediate as settle } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { createSharedTasks } from '../../../../core/base/shared-tasks.ts';

/** Makes callers whose work ends only when the test says so. */
function heldTasks() {
  const share = createSharedTasks<string>();
  const home = {};
  const runs: (PromiseWithResolvers<string> & { readonly signal: AbortSignal })[] = [];
  const work = (signal: AbortSignal) => {
    const run = { ...Promise.withResolvers<string>(), signal };
    runs.push(run);
    return run.promise;
  };
  const call = async (key = 'key', scope = home) => {
    const controller = new AbortController();
    const caller = { outcome: 'waits', cancel: (reason: string) => controller.abort(reason) };
    const note = (outcome: string) => {
      caller.outcome = outcome;
    };
    share(scope, key, controller.signal, work).then(note, note);
    await settle();
    return caller;
  };
  return { runs, call };
}

test.each(['resolve', 'reject'] as const)('gives all callers the outcome of one run, and then forgets it: %s', async (end) => {
  const { runs, call } = heldTasks();
  const callers = [await call(), await call()];
  expect(runs).toHaveLength(1);
  runs[0]?.[end]('outcome');
  await settle();
  expect(callers.map(({ outcome }) => outcome)).toEqual(['outcome', 'outcome']);
  await call();
  expect(runs).toHaveLength(2);
});

test('shares nothing between keys or scopes', async () => {
  const { runs, call } = heldTasks();
  await call();
  await call('other');
  await call('key', {});
  expect(runs).toHaveLength(3);
});

test('goes on for the others if the first caller cancels', async () => {
  const { runs, call } = heldTasks();
  const [first, second] = [await call(), await call()];
  first.cancel('cancelled');
  await settle();
  expect([first.outcome, second.outcome, runs[0]?.signal.aborted]).toEqual(['cancelled', 'waits', false]);
  runs[0]?.resolve('done');
  await settle();
  expect(second.outcome).toBe('done');
});

test('is cancelled when its last caller cancels; that caller and any new run wait until it has ended', async () => {
  const { runs, call } = heldTasks();
  const [first, last] = [await call(), await call()];
  first.cancel('first');
  last.cancel('last');
  const next = await call();
  expect(runs.map(({ signal }) => signal.reason)).toEqual(['last']);
  expect(last.outcome).toBe('waits');
  runs[0]?.reject('last');
  await settle();
  const joined = await call();
  runs[1]?.resolve('done');
  await settle();
  expect([first, last, next, joined].map(({ outcome }) => outcome)).toEqual(['first', 'last', 'done', 'done']);
  expect(runs).toHaveLength(2);
});

test('starts nothing for a caller who has cancelled', async () => {
  const { runs, call } = heldTasks();
  (await call()).cancel('first');
  const next = await call();
  next.cancel('next');
  runs[0]?.reject('first');
  await settle();
  expect([next.outcome, runs.length]).toEqual(['next', 1]);
  await expect(createSharedTasks()({}, 'key', AbortSignal.abort('early'), async () => 'done')).rejects.toBe('early');
});
