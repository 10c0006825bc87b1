/** Runs a check when an event occurs, and repeats the check later, because the first check may have run too early. */

const FIRST_WAIT_MS = 5000;
const WAIT_MS_MAX = 10 * 60_000;

/**
 * Returns a function that runs `check` at once, and then keeps repeating `check` at growing intervals.
 * The first interval is 5 seconds. Each further interval is twice as long as the previous one, up to 10 minutes.
 * Calling the returned function again resets the interval to 5 seconds. No check runs after the signal `stopped` has fired.
 */
export function withRepeats(check: () => void, stopped: AbortSignal): () => void {
  let timer: NodeJS.Timeout | undefined;
  const run = (waitMs: number): void => {
    clearTimeout(timer);
    if (stopped.aborted) return;
    timer = setTimeout(() => run(Math.min(2 * waitMs, WAIT_MS_MAX)), waitMs).unref();
    check();
  };
  return () => run(FIRST_WAIT_MS);
}
