/**
 * Helpers for waiting and retrying, with optional backoff, time limit and cancellation.
 * `poll` repeats a step until it returns a result, and `retry` repeats a step until it stops throwing.
 */
import { isAppError } from '../../base/app-error.ts';
import type { Timers } from '../../base/ports.ts';
import { systemTimers } from './system-clock.ts';
import { beginWait } from './waits.ts';

export interface Pace {
  /** The first pause. */
  readonly everyMs: number;
  /** If set, each pause is twice as long as the last one, up to this length. */
  readonly mostMs?: number;
  /** Returns the shortest length of the next pause. */
  readonly leastMs?: () => number;
  /** The time limit, counted from the first attempt. No further pause begins after it. */
  readonly forMs?: number;
  /** Cancels the polling, even during a pause. The call then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  readonly timers?: Timers | undefined;
  /** A command prints "Waiting for …" with this text if the polling lasts (waits.ts). */
  readonly awaited?: string;
}

/** Resolves after `ms`, or as soon as the signal aborts. */
export function sleep(ms: number, { signal, timers = systemTimers }: Pick<Pace, 'signal' | 'timers'>): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const cancel = timers.after(ms, end);
    signal?.addEventListener('abort', end);
    if (signal?.aborted) end();
  });
}

/** Waits for work that cannot be cancelled. If the signal aborts first, throws its reason and leaves the work running. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const aborted = Promise.withResolvers<never>();
  const abort = () => aborted.reject(signal.reason);
  signal.addEventListener('abort', abort);
  if (signal.aborted) abort();
  return Promise.race([work, aborted.promise]).finally(() => signal.removeEventListener('abort', abort));
}

/** Calls `attempt` until it returns something other than undefined. Returns undefined if `forMs` passes first. */
export function poll<Found>(attempt: () => Promise<Found | undefined>, pace: Pace & { readonly forMs?: never }): Promise<Found>;
export function poll<Found>(attempt: () => Promise<Found | undefined>, pace: Pace): Promise<Found | undefined>;
export async function poll<Found>(attempt: () => Promise<Found | undefined>, pace: Pace): Promise<Found | undefined> {
  const { everyMs, mostMs = everyMs, forMs = Number.POSITIVE_INFINITY, signal, awaited } = pace;
  using _wait = awaited === undefined ? undefined : beginWait(awaited);
  const untilMs = performance.now() + forMs;
  for (let pauseMs = everyMs; ; pauseMs = Math.min(2 * pauseMs, mostMs)) {
    signal?.throwIfAborted();
    const found = await attempt();
    if (found !== undefined || performance.now() >= untilMs) return found;
    await sleep(Math.max(pauseMs, pace.leastMs?.() ?? 0), pace);
  }
}

/** Returns the pause that a service has asked for with the header `Retry-After` when it caused this error, or 0. */
export function retryAfterMs(error: unknown): number {
  return isAppError(error) ? Number(error.data.pauseMs ?? 0) : 0;
}

/** Calls `step` until it succeeds. Throws its error if `isTransient` does not accept the error, or if `forMs` has passed. */
export async function retry<Result>(step: () => Promise<Result>, isTransient: (error: unknown) => boolean, pace: Pace): Promise<Result> {
  let failure: unknown;
  const attempt = async () => {
    try {
      return { result: await step() };
    } catch (error) {
      if (!isTransient(error)) throw error;
      failure = error;
      return undefined;
    }
  };
  const outcome = await poll(attempt, { ...pace, leastMs: () => retryAfterMs(failure) });
  if (outcome === undefined) throw failure;
  return outcome.result;
}
