/**
 * The retry policy for a member's background jobs, such as offers and purchases.
 * From the result or the error of one run, it decides the job's next state, and when the job runs again.
 */

import { isAppError, isCancelled } from '../../../../base/app-error.ts';
import type { ErrorCode } from '../../../../base/error-codes/index.ts';
import { isTransient, retryDelayMs } from '../../../scheduler/retry-policy.ts';
import { retryAfterMs } from '../../../system/polling.ts';

/** A job that waits without a known deadline runs again after this time. */
const POLL_MS = 30_000;
/** A job that waits for an event or a deadline runs again after this time, in case a lagging node has hidden a change. */
const POLL_LATE_MS = 6 * 3_600_000;
/** A job whose helper process crashed is retried at most this many times. */
const REPETITIONS_MAX = 3;
/** These errors mean that a helper process crashed. The process restarts automatically, so a retry can succeed. */
const processErrors: readonly ErrorCode[] = ['SERVICE_ENDED', 'PROOF_PROVER_CRASHED'];
/** Errors that can go away without the user, such as high fees. The job shows the error, and keeps trying. */
const changingErrors: readonly ErrorCode[] = ['CHAIN_FEE_TOO_HIGH', 'CHAIN_ACCOUNT_IN_USE', 'CHAIN_OUTCOME_UNKNOWN'];

/** A failed job runs again when the user retries it or the program restarts. If money is locked, the agenda retries it too. */
export type JobState = 'running' | 'waiting-for-network' | 'waiting-for-other' | 'failed' | 'paused';

/**
 * The result of a successful run. `dueAt` is in seconds of the chain's time.
 * `done`: no automatic step is left.
 * `waits`: another party must act before `dueAt`, which is null if it is unknown or past. `againMs` asks for an earlier run.
 * `sleeps`: nothing can be done before `dueAt`.
 */
export type Outcome =
  | { readonly kind: 'done' }
  | { readonly kind: 'waits'; readonly dueAt: number | null; readonly againMs?: number }
  | { readonly kind: 'sleeps'; readonly dueAt: number };
export type RunEnd = Outcome | { readonly kind: 'error'; readonly error: unknown };

/** `gone` means that the job is finished. `againMs` is the time until the next run, or null if no timer starts one. */
interface Verdict {
  readonly state: JobState | 'gone';
  readonly againMs: number | null;
}

/**
 * Returns a job's next state, and the delay until its next run. `tries` is the number of consecutive runs that failed just before this one.
 */
export function verdictOf(end: RunEnd, tries: number): Verdict {
  if (end.kind === 'done') return { state: 'gone', againMs: null };
  if (end.kind === 'waits') return { state: 'waiting-for-other', againMs: end.dueAt === null ? POLL_MS : (end.againMs ?? POLL_LATE_MS) };
  if (end.kind === 'sleeps') return { state: 'waiting-for-other', againMs: null };
  if (isCancelled(end.error)) return { state: 'paused', againMs: null };
  const againMs = Math.max(retryAfterMs(end.error), retryDelayMs(tries + 1));
  // Without a retry, an offer could miss its deadline, and the owner would lose the deposit.
  if (isTransient(end.error)) return { state: 'waiting-for-network', againMs };
  const code = isAppError(end.error) ? end.error.code : null;
  if (isAppError(end.error) && end.error.data.lacksOnlyFees === true) return { state: 'failed', againMs };
  const isRepeated = code !== null && (changingErrors.includes(code) || (processErrors.includes(code) && tries < REPETITIONS_MAX));
  return { state: 'failed', againMs: isRepeated ? againMs : null };
}
