/** Prints the progress of the set-up. */

const heartbeatMs = 15_000;

/**
 * Prints `text`, runs `work` and prints the duration. If `work` returns false, the step is reported as failed.
 * `silent` means that `work` prints nothing itself. In that case, `step` regularly prints the elapsed time to show progress.
 */
export async function step(text, work, { silent = true } = {}) {
  const started = performance.now();
  const seconds = () => `${((performance.now() - started) / 1000).toFixed(1)} s`;
  console.log(`set-up: ${text} ...`);
  const heartbeat = silent ? setInterval(() => console.log(`set-up: ${text}, ${seconds()} so far`), heartbeatMs) : undefined;
  try {
    const result = await work();
    console.log(`set-up: ${text}: ${result === false ? 'failed after' : 'done in'} ${seconds()}`);
    return result;
  } finally {
    clearInterval(heartbeat);
  }
}
