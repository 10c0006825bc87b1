/** Progress callbacks and cancellation for workflows. */
import type { TransferOptions } from './service-ports.ts';

export interface Watch {
  readonly signal?: AbortSignal;
  readonly onState?: (state: string) => void;
  /** Called with the number of a proxy, from 1, whose data was invalid and was skipped. */
  readonly onFaultyProxy?: ((index: number) => void) | undefined;
  /** Called after each proof. */
  readonly onProgress?: (progress: { readonly step: string; readonly done: number; readonly total: number }) => void;
  /** Called with the progress of the current step, in bytes. */
  readonly onTransfer?: TransferOptions['onProgress'];
}

/** Converts a watch to transfer options. */
export function transferOf({ transfer }: { readonly transfer: TransferOptions }, { signal, onTransfer }: Watch): TransferOptions {
  return { ...transfer, ...(signal ? { signal } : {}), ...(onTransfer ? { onProgress: onTransfer } : {}) };
}

/** Converts a watch to the options of `advance`. */
export function supervision({ signal, onState }: Watch): {
  signal?: AbortSignal;
  onState?: (work: { readonly state: string }) => void;
} {
  return { ...(signal ? { signal } : {}), ...(onState ? { onState: ({ state }) => onState(state) } : {}) };
}
