/** Runs a server until the process is asked to stop, and then shuts the server down cleanly. `vouchsafe node up` and `node role` use it. */
import { exitIfStartLingers, stopSignals } from '../stop-signals.ts';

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
