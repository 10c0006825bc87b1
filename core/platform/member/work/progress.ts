/**
 * The types with which a long operation of a member's program reports progress to its caller, which is the app's window or a command.
 * A window shows `step` and `fraction`, and a command prints the other fields.
 * `watchFor` converts the callbacks of a trade's workflow into such reports.
 */

import type { Sentence } from '../../../base/sentence.ts';
import type { CallOptions } from '../../hosting/link.ts';
import { NOTICE_HOLDS_MS, watchTransfers } from '../../http/connection/transfer-notices.ts';
import type { ProgressView } from '../../operations/shapes.ts';
import type { Watch } from '../../rules/workflows/watch.ts';
import type { JobName } from './agenda/stored-jobs.ts';

export interface Progress extends ProgressView {
  /** The kind of job that reports. */
  readonly job?: JobName['kind'];
  /** The state that a workflow has just saved. */
  readonly state?: string;
  /** The number of finished proofs. */
  readonly count?: { readonly done: number; readonly total: number };
  /** The number of a storage node that sent invalid data. */
  readonly faultyProxy?: number;
  /** The size, the progress and the time left of a long upload or download. */
  readonly transfer?: Sentence;
  /** Facts that a command prints before the operation ends. */
  readonly note?: Readonly<Record<string, unknown>>;
}

/** The window or command that waits for an operation. */
export interface Caller extends CallOptions {
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
}

/** Returns the part of `progress` that a window may get. */
export function describeProgress({ step, fraction, transfer, detail = transfer }: Progress): ProgressView {
  return { step, fraction, ...(detail === undefined ? {} : { detail }) };
}

/**
 * Runs `work`, which reports its steps. Its long transfers are reported too, as part of the latest step.
 * During such a transfer, the step's bare fractions are left out, because a window would show them in place of the size and the time left.
 */
export async function withTransferProgress<Result>(
  onProgress: Caller['onProgress'],
  work: (onProgress: Caller['onProgress']) => Promise<Result>,
): Promise<Result> {
  let step = 'transfer';
  // Background work that `work` has started keeps the listener.
  let isRunning = true;
  let noticeEndsMs = 0;
  const onStep = (progress: Progress) => {
    const { step: next, fraction, ...facts } = progress;
    const isBare = next === step && fraction !== null && Object.keys(facts).length === 0;
    if (isBare && performance.now() < noticeEndsMs) return;
    step = next;
    onProgress(progress);
  };
  const onTransfer = (transfer: Sentence, fraction: number | null) => {
    noticeEndsMs = fraction === 1 ? 0 : performance.now() + NOTICE_HOLDS_MS;
    if (isRunning) onProgress({ step, fraction, transfer });
  };
  try {
    return await watchTransfers(onTransfer, () => work(onStep));
  } finally {
    isRunning = false;
  }
}

/**
 * The callbacks ({@link Watch}) through which a workflow reports progress.
 * `begin` announces a step that has no saved workflow state of its own.
 */
export type CallerWatch = Required<Watch> & { readonly begin: (step: string, note?: Progress['note']) => void };

/** Returns workflow callbacks that forward progress to `caller`, starting with the step named `first`. */
export function watchFor({ signal, onProgress }: Caller, first: string): CallerWatch {
  let step = first;
  const fractionOf = (done: number, total: number) => (total === 0 ? null : Math.min(1, done / total));
  return {
    signal,
    begin: (next, note) => {
      step = next;
      onProgress({ step, fraction: null, ...(note && { note }) });
    },
    onState: (state) => {
      step = state;
      onProgress({ step, fraction: null, state });
    },
    onTransfer: (done, total) => onProgress({ step, fraction: fractionOf(done, total) }),
    onProgress: ({ step: next, done, total }) => onProgress({ step: next, fraction: fractionOf(done, total), count: { done, total } }),
    onFaultyProxy: (faultyProxy) => onProgress({ step, fraction: null, faultyProxy }),
  };
}
