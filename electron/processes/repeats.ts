/** Repeats a check after an event, in case the check came too early. */

const FIRST_WAIT_MS = 5000;
const WAIT_MS_MAX = 10 * 60_000;

/**
 * Returns a function that runs `check` at once, and then again after each of a series of waits.
 * The first wait is 5 seconds, and each further wait is twice as long, up to 10 minutes.
 * Each call of the function starts again with the shortest wait. All checks end when `stopped` aborts.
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
