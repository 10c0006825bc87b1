/** Repeats a check after an event, in case the check came too early. */

const FIRST_WAIT_MS = 5000;
const WAIT_MS_MAX = 10 * 60_000;

/**
 * Returns a function that runs `check` at once, and then again after waits that double from 5 seconds to 10 minutes.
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
