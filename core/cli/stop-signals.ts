/** Ends a command cleanly when a signal asks it to stop. */

/** SIGHUP arrives when the terminal is closed. */
export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Calls `stop` at each stop signal, and at the `further` events of the process, until the result is disposed of.
 * The same signal may arrive twice, from the terminal and from npm, and the second one must not cut the stop short.
 */
export function onStop(stop: (signal: NodeJS.Signals) => void, ...further: readonly string[]): Disposable {
  const listeners = new DisposableStack();
  for (const event of [...stopSignals, ...further]) {
    process.on(event, stop);
    listeners.defer(() => process.off(event, stop));
  }
  return listeners;
}

/** Stops this process as SIGTERM does. On Windows, a real signal would skip the handlers that clean up. */
export function stopProcess(): void {
  if (process.platform === 'win32' && process.emit('SIGTERM', 'SIGTERM')) return;
  process.kill(process.pid, 'SIGTERM');
}

/** Runs `work`. A stop signal aborts it, and ends the process only after `work` has cleaned up. */
export async function abortingOnStop<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
  const stopping = new AbortController();
  let received: NodeJS.Signals | undefined;
  try {
    using _ = onStop((signal) => {
      received = signal;
      stopping.abort();
    });
    return await work(stopping.signal);
  } finally {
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
  using _ = onStop(() => stopped.resolve(), 'disconnect');
  if (process.connected === false) stopped.resolve();
  const running = await exitIfStartLingers(start(), stopped.promise);
  await stopped.promise;
  await running.stop();
}
