/** Keeps one service of a node running. It restarts after a failure, and when its settings change. */
import type { ServiceLog } from '../../../adapters/http/server/http-service.ts';
import { repeatUntilAborted, retry } from '../../../adapters/system/polling.ts';
import { isAppError } from '../../../base/app-error.ts';
import { failureLog } from '../../node/failures.ts';

export const POLL_MS = 500;
const PAUSE_MAX_MS = 30_000;
/** The processes of a killed node need a moment to notice, and to release their homes. */
const HOME_WAIT_MS = 30_000;

export interface Stoppable {
  stop(): Promise<void>;
}

export interface ServicePlan<Service> {
  readonly name: string;
  readonly log: ServiceLog;
  /** Returns the settings whose change needs a restart, or undefined while the service should not run. */
  settings(): Promise<string | undefined>;
  start(onFailure: (error: unknown) => void): Promise<Service>;
  /** Throws the failure of the first start, instead of trying again. */
  readonly mustStart?: boolean;
}

/** Returns a function that gives the pause after a failure. The pauses double while the failures follow each other closely. */
function restartPauses(): () => number {
  let pauseMs = 0;
  let failedAtMs = Number.NEGATIVE_INFINITY;
  return () => {
    pauseMs = performance.now() - failedAtMs > 2 * PAUSE_MAX_MS ? POLL_MS : Math.min(2 * pauseMs, PAUSE_MAX_MS);
    failedAtMs = performance.now();
    return pauseMs;
  };
}

/** Resolves after the first attempt to start the service. */
export async function keepService<Service extends Stoppable>(plan: ServicePlan<Service>) {
  const logFailure = failureLog(plan.log, 'service-failed', { home: plan.name });
  const nextPause = restartPauses();
  let running: { readonly service: Service; readonly settings: string } | undefined;
  let hasFailed = false;
  let notBeforeMs = 0;

  const fail = (error: unknown) => {
    logFailure(error);
    hasFailed = true;
    notBeforeMs = performance.now() + nextPause();
  };
  const end = async () => {
    const ending = running;
    running = undefined;
    await ending?.service.stop();
  };
  const reconcile = async () => {
    const settings = await plan.settings();
    if (hasFailed || running?.settings !== settings) await end();
    if (running !== undefined || settings === undefined || performance.now() < notBeforeMs) return;
    hasFailed = false;
    running = { service: await plan.start(fail), settings };
  };
  // Unreadable settings are no reason to stop a service that works.
  const onError = (error: unknown) => (running === undefined ? fail(error) : logFailure(error));

  await retry(reconcile, (error) => isAppError(error, 'HOME_IN_USE'), { everyMs: POLL_MS, forMs: HOME_WAIT_MS }).catch((error: unknown) => {
    if (plan.mustStart) throw error;
    onError(error);
  });
  const stopping = new AbortController();
  const repeating = repeatUntilAborted(reconcile, onError, { everyMs: POLL_MS, signal: stopping.signal });
  return {
    current: () => running?.service,
    async stop() {
      stopping.abort();
      await repeating;
      await end();
    },
  };
}

/** Stops all, even if one fails. */
export async function stopAll(parts: readonly Stoppable[]): Promise<void> {
  for (const outcome of await Promise.allSettled(parts.map((part) => part.stop()))) if (outcome.status === 'rejected') throw outcome.reason;
}
