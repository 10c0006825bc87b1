/** Lets an authority or a storage node say whether it can work now. The answer is public, so it holds no figures and no error texts. */
import { setTimeout as wait } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import type { Clock } from '../../base/ports.ts';
import { type Readiness, readinessPath, type ServiceBlocker } from '../../sharing/readiness.ts';

/** A service with less room counts as full, because the next few files would fill it. */
export const ROOM_BYTES_MIN = 2 ** 20;

/** A survey gives up on a service that answers a second later than the others. */
const PROBE_WAIT_MS = 500;
/** A member gives up after this time too. */
const PROBE_TIMEOUT_MS = 10_000;

/** Returns whether all is well. */
type Check = () => boolean | Promise<boolean>;

/** The first check that fails names the blocker. */
export function addReadinessRoute(app: FastifyInstance, clock: Clock, checks: Partial<Record<ServiceBlocker, Check>>): void {
  app.get(readinessPath, async (): Promise<Readiness & { version: 2 }> => {
    const passed = await Promise.all(Object.values(checks).map((check) => check()));
    const blocker = (Object.keys(checks) as ServiceBlocker[])[passed.indexOf(false)] ?? null;
    return { version: 2, nowMs: Math.round(clock.nowMs()), blocker };
  });
}

/**
 * Checks that a call to another machine succeeds. A result is kept for `keepMs`, because anybody may ask.
 * While a slow call runs, the earlier result counts.
 */
export function probe(call: () => Promise<unknown>, keepMs: number, clock: Clock): Check {
  let hasPassed = true;
  let begunMs = Number.NEGATIVE_INFINITY;
  let running: Promise<void> | undefined;
  const ageMs = () => Math.abs(clock.nowMs() - begunMs);
  const run = async () => {
    begunMs = clock.nowMs();
    const [outcome] = await Promise.allSettled([call()]);
    hasPassed = outcome.status === 'fulfilled';
    running = undefined;
  };
  return async () => {
    if (ageMs() >= keepMs) running ??= run();
    await Promise.race([running, wait(PROBE_WAIT_MS, undefined, { ref: false })]);
    return hasPassed && (running === undefined || ageMs() < PROBE_TIMEOUT_MS);
  };
}
