/**
 * Keeps the list of what this process is waiting for, so a command can say why it does not finish.
 * Code that waits for another party declares that with `beginWait`, or with the option `awaited` of `poll` and `retry`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

const TICK_MS = 1000;
/** We count timer ticks instead of reading the clock, so a stall of our own process is not blamed on the other party. */
const TICKS_UNTIL_NOTICE = 5;

type Listener = (notice: string) => void;

const listeners = new AsyncLocalStorage<Listener>();
const waits = new Set<{ readonly awaited: string; readonly listener: Listener | undefined }>();
const unattended = new AsyncLocalStorage<true>();

/** Runs background work without notices. Nobody waits for its repeated requests, and the notices would fill the log. */
export function runUnattended<Result>(work: () => Result): Result {
  return unattended.run(true, work);
}

export const isUnattended = (): boolean => unattended.getStore() === true;

/** Declares a wait until the result is disposed of. `awaited` completes the sentence "Waiting for …". */
export function beginWait(awaited: string): Disposable {
  const wait = { awaited, listener: listeners.getStore() };
  if (!isUnattended()) waits.add(wait);
  return { [Symbol.dispose]: () => waits.delete(wait) };
}

/**
 * Runs `work`, and notifies `listener` of each of its waits that lasts five seconds.
 * While `mayBeQueued` returns true, the waits of other work in this process count too, because `work` may be queued behind it.
 */
export async function watchWaits<Result>(listener: Listener, work: () => Promise<Result>, mayBeQueued = () => false): Promise<Result> {
  const ticksByWait = new WeakMap<object, number>();
  const timer = setInterval(() => {
    for (const wait of waits) {
      if (wait.listener !== listener && !mayBeQueued()) continue;
      const ticks = (ticksByWait.get(wait) ?? 0) + 1;
      ticksByWait.set(wait, ticks);
      if (ticks === TICKS_UNTIL_NOTICE) listener(`Waiting for ${wait.awaited}.`);
    }
  }, TICK_MS).unref();
  try {
    return await listeners.run(listener, work);
  } finally {
    clearInterval(timer);
  }
}
