/** Finds jumps of a clock, by comparing it with its last reading plus the uptime since then (docs/spec/clocks.md). */

const DAY_MS = 86_400_000;
/** A computer may have been off for this long without a question. A validator asks after any longer jump. */
export const LONG_JUMP_MS = 60 * DAY_MS;
/** Smaller steps are corrections of the time or its zone. */
export const SHORT_JUMP_MS = DAY_MS;
/** Some systems derive the uptime from the clock in whole seconds, so it can drop a little when the clock is set. */
const UPTIME_ERROR_MS = 2_000;

export interface ClockReading {
  readonly wallMs: number;
  readonly uptimeMs: number;
  readonly bootId: string;
}

/** Returns the sum of the unconfirmed jumps after the reading `now`. It is negative if the clock was set back. */
export function jumpAfter(jumpedMs: number, last: ClockReading, now: ClockReading): number {
  const wallMs = now.wallMs - last.wallMs;
  const uptimeMs = now.uptimeMs - last.uptimeMs;
  const hasRestarted = uptimeMs < -UPTIME_ERROR_MS;
  const isSameBoot = now.bootId === last.bootId && !hasRestarted;
  // A home or container may have moved to a computer with a longer uptime, which must not look like a clock that was set back.
  const passedMs = isSameBoot ? uptimeMs : Math.min(hasRestarted ? now.uptimeMs : uptimeMs, Math.max(0, wallMs));
  const stepMs = wallMs - passedMs;
  // A jump across a restart includes the time that the computer was off, so its correction leaves a rest.
  if (Math.abs(jumpedMs + stepMs) <= Math.min(LONG_JUMP_MS, Math.abs(jumpedMs) / 2)) return 0;
  if (stepMs < -SHORT_JUMP_MS) return jumpedMs + stepMs;
  return stepMs > (isSameBoot ? SHORT_JUMP_MS : LONG_JUMP_MS) ? Math.max(0, jumpedMs) + stepMs : jumpedMs;
}

/** Every jump is longer than a day, so a sentence needs no singular. */
export function daysOf(jumpedMs: number): number {
  return Math.max(2, Math.round(jumpedMs / DAY_MS));
}
