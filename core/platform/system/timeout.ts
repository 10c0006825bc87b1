/**
 * Timeouts for another party's response. They leave out the time in which this process was busy or suspended.
 * After such a stall, Node runs a plain timer before it reads the waiting response, and a healthy service would count as silent.
 * They also grow with the round trip of the link, and pause during a short cut (link.ts).
 */
import { isLinkCut, linkDelayMs } from './link.ts';

/** A timeout is counted in this many timer ticks, so a stall of any length uses up only one tick. */
const STEPS = 10;
/** A transfer below this speed, 16 kbit/s, counts as stalled. */
const BYTES_PER_MS_MIN = 2;
/** Progress and cuts stretch a timeout at most this many times, or a host could keep us busy for hours with a trickle. */
const STRETCH_MAX = 24;

/**
 * Works like `setTimeout`, and `clearTimeout` cancels it. Its `refresh()` does not restart it.
 * @param progress Returns the bytes transferred so far. With it, `ms` limits the silence instead of the whole time.
 */
export function setResponseTimeout(onTimeout: () => void, ms: number, progress = () => 0): NodeJS.Timeout {
  return startTimer(onTimeout, ms, progress, isLinkCut);
}

/**
 * Like {@link setResponseTimeout}, for a timer that fails nothing: it asks a further host, or stops waiting once enough have answered.
 * It does not pause, because one silent host looks like a cut until another one is asked.
 */
export function setFallbackTimeout(onTimeout: () => void, ms: number): NodeJS.Timeout {
  return startTimer(onTimeout, ms);
}

function startTimer(onTimeout: () => void, ms: number, progress = () => 0, isPaused = () => false): NodeJS.Timeout {
  const stepMs = Math.max(1, Math.ceil(ms / STEPS));
  let bytes = progress();
  let silentMs = 0;
  let totalMs = 0;
  const timer = setInterval(() => {
    const earnedMs = (progress() - bytes) / BYTES_PER_MS_MIN;
    bytes = progress();
    silentMs = Math.max(0, silentMs + (isPaused() ? 0 : stepMs) - earnedMs);
    totalMs += stepMs;
    const limitMs = ms + linkDelayMs();
    if (silentMs < limitMs && totalMs < STRETCH_MAX * limitMs) return;
    clearInterval(timer);
    onTimeout();
  }, stepMs);
  return timer;
}

/** Waits for `work`, and throws the error from `onTimeout` if that takes too long. */
export function withTimeout<Result>(work: Promise<Result>, ms: number, onTimeout: () => Error): Promise<Result> {
  const late = Promise.withResolvers<never>();
  const timer = setResponseTimeout(() => late.reject(onTimeout()), ms);
  return Promise.race([work, late.promise]).finally(() => clearTimeout(timer));
}

/** Works like `AbortSignal.timeout`. */
export function responseTimeout(ms: number, progress?: () => number): AbortSignal {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  setResponseTimeout(abort, ms, progress).unref();
  return controller.signal;
}

/** Returns the extra time for sending a request's body. The system buffers it, so we cannot see its progress. */
export function sendingMs(bodyBytes: number): number {
  // Our servers wait two minutes for a whole request.
  return Math.min(bodyBytes / BYTES_PER_MS_MIN, 120_000);
}
