/** Runs a check when an event occurs, and repeats the check later, because the first check may have run too early. */

const FIRST_WAIT_MS = 5000;
const WAIT_MS_MAX = 10 * 60_000;

/** Both methods set the interval back to 5 seconds. */
export interface Repeats {
  now(): void;
  /** Runs the check within 5 seconds. Frequent calls lead to one check every 5 seconds. */
  soon(): void;
}

/** Repeats `check` at intervals that double from 5 seconds to 10 minutes. No check runs after `stopped` has aborted. */
export function withRepeats(check: () => void, stopped: AbortSignal): Repeats {
  let timer: NodeJS.Timeout | undefined;
  let pendingMs = 0;
  const wait = (waitMs: number): void => {
    clearTimeout(timer);
    pendingMs = waitMs;
    timer = setTimeout(() => run(Math.min(2 * waitMs, WAIT_MS_MAX)), waitMs).unref();
  };
  const run = (waitMs: number): void => {
    if (stopped.aborted) return;
    wait(waitMs);
    check();
  };
  return { now: () => run(FIRST_WAIT_MS), soon: () => (pendingMs === FIRST_WAIT_MS ? undefined : wait(FIRST_WAIT_MS)) };
}
