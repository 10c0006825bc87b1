/** Notifies the user when a service is slow to answer. Without these notices, the program would appear to hang. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Sentence } from '../../../base/sentence.ts';

const unattended = new AsyncLocalStorage<true>();
let listener: (notice: Sentence) => void = () => undefined;

/** Registers a listener that is called when a service is slow to answer. */
export function onSlowService(notify: (notice: Sentence) => void): void {
  listener = notify;
}

export function notifySlowService(notice: Sentence): void {
  if (unattended.getStore() === undefined) listener(notice);
}

/** Runs background work without these notices. Nobody waits for its repeated requests, and the notices would fill the log. */
export function runUnattended<Result>(work: () => Result): Result {
  return unattended.run(true, work);
}
