/** Notifies the user when a service is slow to answer, or a transfer takes long. Without these notices, the program would appear to hang. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Sentence } from '../../../base/sentence.ts';

/** `fraction` is null while the end cannot be estimated. */
type TransferListener = (notice: Sentence, fraction: number | null) => void;

const transferListener = new AsyncLocalStorage<TransferListener>();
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

/** Runs `work`, and tells `notify` how each of its long transfers progresses, however deep inside the transfer is started. */
export function watchTransfers<Result>(notify: TransferListener, work: () => Result): Result {
  return transferListener.run(notify, work);
}

export function notifyTransfer(notice: Sentence, fraction: number | null): void {
  transferListener.getStore()?.(notice, fraction);
}
