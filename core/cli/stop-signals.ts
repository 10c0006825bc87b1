/** Ends a command cleanly when a signal asks it to stop. */

/** SIGHUP arrives when the terminal is closed. */
export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Stops this process as SIGTERM does. On Windows, a real signal would skip the handlers that clean up. */
export function stopProcess(): void {
  if (process.platform === 'win32' && process.emit('SIGTERM', 'SIGTERM')) return;
  process.kill(process.pid, 'SIGTERM');
}

/** Runs `work`. A stop signal aborts it, and ends the process only after `work` has cleaned up. */
export async function abortingOnStop<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
  const stopping = new AbortController();
  let received: NodeJS.Signals | undefined;
  const stop = (signal: NodeJS.Signals) => {
    received = signal;
    stopping.abort();
  };
  for (const signal of stopSignals) process.on(signal, stop);
  try {
    return await work(stopping.signal);
  } finally {
    for (const signal of stopSignals) process.off(signal, stop);
    if (received !== undefined) process.kill(process.pid, received);
  }
}

const START_GRACE_MS = 20_000;

/**
 * Waits for a server's start. If a stop is requested and the start is still running after `START_GRACE_MS`, ends the process.
 * Only the upgrade of a ledger takes that long, and it resumes at the next start.
 */
export function exitIfStartLingers<Started>(starting: Promise<Started>, stopped: Promise<unknown>): Promise<Started> {
  const watch = async (): Promise<void> => {
    const [{ status }] = await Promise.allSettled([stopped]);
    // A rejection means that the server has failed, which the caller reports.
    if (status === 'rejected') return;
    const timer = setTimeout(() => process.exit(), START_GRACE_MS);
    await Promise.allSettled([starting]);
    clearTimeout(timer);
  };
  void watch();
  return starting;
}

/** Calls `start`, and stops the result when a signal arrives, or when the IPC channel to the parent process closes. */
export async function runUntilStopped(start: () => Promise<{ stop(): Promise<void> }>): Promise<void> {
  const stopped = Promise.withResolvers<void>();
  const stop = () => stopped.resolve();
  const events = [...stopSignals, 'disconnect'];
  for (const event of events) process.on(event, stop);
  if (process.connected === false) stop();
  try {
    const running = await exitIfStartLingers(start(), stopped.promise);
    await stopped.promise;
    await running.stop();
  } finally {
    for (const event of events) process.off(event, stop);
  }
}
