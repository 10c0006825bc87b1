/** How an operation reports its progress. A window shows `step` and `fraction`, and a command prints the other fields. */
import type { ProgressView } from '../../../operations/shapes.ts';
import type { Watch } from '../../../sharing/watch.ts';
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
  /** Facts that a command prints before the operation ends. */
  readonly note?: Readonly<Record<string, unknown>>;
}

/** The window or command that waits for an operation. */
export interface Caller {
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
  /** A command fails if the network is down. A window waits, or shows old data. */
  readonly isCommand?: boolean;
  /** The owner agrees that readings of a sealed share leave without a seal. No job stores this, so it ends with the call. */
  readonly acceptUnsealed?: boolean | undefined;
}

/** Returns the part of `progress` that a window may get. */
export function describeProgress({ step, fraction, detail }: Progress): ProgressView {
  return { step, fraction, ...(detail === undefined ? {} : { detail }) };
}

/** A workflow's {@link Watch}. `begin` names the next step, if no saved state names it. */
export type CallerWatch = Required<Watch> & { readonly begin: (step: string, note?: Progress['note']) => void };

/** Returns a watch that reports to `caller`, starting with the step `first`. */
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
