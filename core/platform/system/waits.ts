/**
 * Keeps the list of what this process is waiting for, so a command can say why it does not finish.
 * Code that waits for another party declares that with `beginWait`, or with the option `awaited` of `poll` and `retry`.
 */
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';

const TICK_MS = 1000;
/** We count timer ticks instead of reading the clock, so a stall of our own process is not blamed on the other party. */
const TICKS_UNTIL_NOTICE = 5;

const waits = new Set<{ readonly awaited: string; readonly context: AsyncResource }>();
const unattended = new AsyncLocalStorage<true>();

/** Runs background work without notices. Nobody waits for its repeated requests, and the notices would fill the log. */
export function runUnattended<Result>(work: () => Result): Result {
  return unattended.run(true, work);
}

export const isUnattended = (): boolean => unattended.getStore() === true;

/** Declares a wait until the result is disposed of. `awaited` completes the sentence "Waiting for …". */
export function beginWait(awaited: string): Disposable {
  const wait = { awaited, context: new AsyncResource('Wait') };
  if (!isUnattended()) waits.add(wait);
  return { [Symbol.dispose]: () => waits.delete(wait) };
}

/**
 * Notifies `listener` of each wait that lasts five seconds, until the result is disposed of.
 * `isRelevant` chooses the waits. It runs in the async context of the wait, so it can tell whose work is waiting.
 */
export function watchWaits(listener: (notice: string) => void, isRelevant: () => boolean): Disposable {
  const ticksByWait = new WeakMap<object, number>();
  const timer = setInterval(() => {
    for (const wait of waits) {
      if (!wait.context.runInAsyncScope(isRelevant)) continue;
      const ticks = (ticksByWait.get(wait) ?? 0) + 1;
      ticksByWait.set(wait, ticks);
      if (ticks === TICKS_UNTIL_NOTICE) listener(`Waiting for ${wait.awaited}.`);
    }
  }, TICK_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
