/** Decides when failed background work runs again, and when the user hears of it (docs/spec/background-work.md). */
import { isAppError } from '../../base/app-error.ts';
import { transientErrors } from '../../sharing/service-ports.ts';

/** The pause before work is repeated that is expensive and will probably fail again. */
export const SLOW_RETRY_MS = 10 * 60_000;

/** `failures` counts the runs that have failed in a row, and is at least 1. */
export function retryDelayMs(failures: number): number {
  return Math.min(1000 * 2 ** failures, 60_000);
}

/** Whether the error comes from a service or the chain that is away or busy. */
export function isTransient(error: unknown): boolean {
  return isAppError(error) && transientErrors.includes(error.code);
}

export function shouldNotify(error: unknown, failures: number): boolean {
  // A lost race with another computer fails once or twice, and a service may need minutes to restart.
  return failures >= (isTransient(error) ? 10 : 4);
}
