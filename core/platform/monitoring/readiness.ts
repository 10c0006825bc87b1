/**
 * Serves the readiness route, through which an authority or a storage node reports whether it can work now, and provides the probes behind
 * it. The route is public, so its response contains no usage figures and no error texts.
 */
import type { FastifyInstance } from 'fastify';
import type { Clock } from '../../base/ports.ts';
import type { ServiceLog } from '../http/server/http-service.ts';
import { hasLasted } from '../operations/blocked-task.ts';
import { type Readiness, readinessPath, type ServiceBlocker } from '../rules/messages/readiness.ts';
import type { ServiceScheduler, ServiceWorld } from '../scheduler/service-scheduler.ts';
import { DISK_PROBE_MS, DiskProbe } from '../system/disk-probe.ts';
import { setResponseTimeout } from '../system/timeout.ts';

/** A disk with less free space counts as full, because the next few files would fill it. */
export const ROOM_BYTES_MIN = 2 ** 20;

/** The timeout of a probe. It is shorter than the five seconds for which a health survey waits for the response. */
export const PROBE_TIMEOUT_MS = 3000;

/** Returns whether all is well. */
export type Check = () => boolean | Promise<boolean>;

/** The route's dependencies. `world.parent` is the scheduler that knows all background tasks of the service. */
export interface Reporter {
  readonly clock: Clock;
  readonly world?: ServiceWorld | undefined;
}

/** Adds the readiness route. It runs all `checks`, and reports the name of the first one that fails as the blocker. */
export function addReadinessRoute(app: FastifyInstance, { clock, world }: Reporter, checks: Partial<Record<ServiceBlocker, Check>>): void {
  app.get(readinessPath, async (): Promise<Readiness & { version: 2 }> => {
    const outcomes = await Promise.allSettled(Object.values(checks).map(async (check) => check()));
    const failed = outcomes.findIndex((outcome) => outcome.status === 'fulfilled' && !outcome.value);
    // Rethrow a check's error only if no blocker was found.
    // For example, a dead disk also makes the check of free space throw, but the blocker is more informative.
    for (const outcome of outcomes) if (failed < 0 && outcome.status === 'rejected') throw outcome.reason;
    const blocker = (Object.keys(checks) as ServiceBlocker[])[failed] ?? null;
    const nowMs = Math.round(clock.nowMs());
    const hasBlockedTask = world?.parent?.blockedTasks().some((task) => hasLasted(task, nowMs)) ?? false;
    return { version: 2, nowMs, blocker, hasBlockedTask };
  });
}

/**
 * Returns a check that a synced write to `home` succeeds.
 * The probe also runs periodically in the background, so its result is always recent.
 */
export function probeDisk(home: string, scheduler: ServiceScheduler, log: ServiceLog): Check {
  const disk = new DiskProbe(home, scheduler.world.clock, (reason) => log({ event: 'disk-not-writable', data: { folder: home, reason } }));
  scheduler.repeat('disk-not-probed', DISK_PROBE_MS, async () => void (await disk.check()));
  return () => disk.check();
}

/**
 * Returns a check that a call to another machine succeeds in time.
 * Anybody can trigger the check, so only one call runs at a time, and its result is reused for `keepMs`.
 */
export function probe(call: () => Promise<unknown>, keepMs: number, clock: Clock): Check {
  let result: ReturnType<Check> = false;
  let begunMs = Number.NEGATIVE_INFINITY;
  let isRunning = false;
  const run = async (resolve: (hasPassed: boolean) => void) => {
    isRunning = true;
    begunMs = clock.nowMs();
    const timer = setResponseTimeout(() => resolve(false), PROBE_TIMEOUT_MS).unref();
    const [outcome] = await Promise.allSettled([call()]);
    clearTimeout(timer);
    isRunning = false;
    result = outcome.status === 'fulfilled';
    resolve(result);
  };
  return () => {
    if (!isRunning && Math.abs(clock.nowMs() - begunMs) >= keepMs) result = new Promise((resolve, reject) => run(resolve).catch(reject));
    return result;
  };
}
