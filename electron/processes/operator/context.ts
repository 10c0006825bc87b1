/** The state and functions that are common to all handlers of the operator's service. */
import { english } from '../../../core/base/sentence.ts';
import type { SharedResource } from '../../../core/base/shared-resource.ts';
import type { DocumentLock } from '../../../core/crypto/sealed-document.ts';
import { viewOfError } from '../../../core/services/hosting/link.ts';
import type { NetworkOperator } from '../../../core/services/operator/operator.ts';

const RETRY_MS = 15_000;

export interface Operating {
  readonly home: string;
  readonly lock: DocumentLock;
  readonly operator: SharedResource<NetworkOperator>;
  /** Tells windows to reload the operator's data. */
  readonly changed: () => void;
  readonly log: (line: string) => void;
  /** Aborts when the process stops. */
  readonly signal: AbortSignal;
}

/** Wraps background work. A failure is logged, and the work is retried until it succeeds or the process stops. */
export function retried({ log, signal }: Operating, name: string, work: () => Promise<void>): () => Promise<void> {
  let retry: NodeJS.Timeout | undefined;
  signal.addEventListener('abort', () => clearTimeout(retry));
  const attempt = async (): Promise<void> => {
    try {
      await work();
    } catch (error) {
      if (signal.aborted) return;
      log(`${name} failed, will retry: ${english(viewOfError(error).what)}`);
      clearTimeout(retry);
      retry = setTimeout(() => void attempt(), RETRY_MS);
    }
  };
  return attempt;
}
