/**
 * Tells the user the size, the progress and the time left of long transfers.
 * An operation has one progress bar, so transfers that run side by side are reported as one.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type Sentence, say } from '../../../base/sentence.ts';

/** `fraction` is null while the end cannot be estimated. */
type TransferListener = (notice: Sentence, fraction: number | null) => void;

interface TransferState {
  readonly direction: 'upload' | 'download';
  readonly doneBytes: number;
  readonly totalBytes: number;
  readonly leftMs: number;
}

/** A transfer reports after each piece, about every five seconds. After this silence, it counts as given up. */
export const NOTICE_HOLDS_MS = 15_000;

const watcher = new AsyncLocalStorage<{ notify: TransferListener; transfers: Map<object, TransferState & { atMs: number }> }>();

/** Runs `work`, and tells `notify` how its long transfers progress, however deep inside they are started. */
export function watchTransfers<Result>(notify: TransferListener, work: () => Result): Result {
  return watcher.run({ notify, transfers: new Map() }, work);
}

export function notifyTransfer(notice: Sentence, fraction: number | null): void {
  watcher.getStore()?.notify(notice, fraction);
}

/** Reports a transfer together with those that have run beside it since `begunMs`. */
export function reportTransfer(transfer: object, begunMs: number, state: TransferState): void {
  const nowMs = performance.now();
  const transfers = watcher.getStore()?.transfers.set(transfer, { ...state, atMs: nowMs });
  if (transfers === undefined) return;
  const beside = [...transfers.values()].filter(({ atMs, leftMs }) => atMs >= begunMs && (leftMs === 0 || nowMs - atMs < NOTICE_HOLDS_MS));
  const doneBytes = beside.reduce((sum, each) => sum + each.doneBytes, 0);
  const totalBytes = beside.reduce((sum, each) => sum + each.totalBytes, 0);
  const leftMs = Math.max(...beside.map((each) => each.leftMs));
  const amount = amountOf(beside, megabytes(doneBytes), megabytes(totalBytes));
  notifyTransfer(leftMs === 0 ? amount : say`${amount}, ${timeLeft(leftMs / 1000)}`, doneBytes / totalBytes);
}

function amountOf(transfers: readonly TransferState[], done: number, total: number): Sentence {
  if (transfers.every(({ direction }) => direction === 'upload')) return say`Uploaded ${done} of ${total} MB`;
  if (transfers.every(({ direction }) => direction === 'download')) return say`Downloaded ${done} of ${total} MB`;
  return say`Uploaded and downloaded ${done} of ${total} MB`;
}

function megabytes(bytes: number): number {
  return Math.round(bytes / 1e5) / 10;
}

export function timeLeft(seconds: number): Sentence {
  if (seconds < 90) return say`about ${10 * Math.ceil(seconds / 10)} seconds left`;
  return say`about ${Math.round(seconds / 60)} minutes left`;
}
