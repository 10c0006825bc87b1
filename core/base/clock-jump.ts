/**
 * Detects jumps of the computer's clock (docs/spec/clocks.md). A clock that jumps ahead could move the chain's time, or make data look old
 * enough to delete. The expected time is the last saved reading plus the uptime since then. Jumps add up until the clock is corrected or
 * the user confirms the date.
 */
import { DAY_MS } from './durations.ts';

/**
 * After a restart, only a gap longer than this counts as a jump, because the computer may simply have been off.
 * After any longer jump, a validator asks its operator to confirm the date.
 */
export const LONG_JUMP_MS = 60 * DAY_MS;
/** Changes up to this size count as ordinary corrections of the time or time zone, and not as jumps. */
export const SHORT_JUMP_MS = DAY_MS;
/** Some systems derive the uptime from the clock in whole seconds, so it can drop a little when the clock is set. */
const UPTIME_ERROR_MS = 2_000;

export interface ClockReading {
  readonly wallMs: number;
  readonly uptimeMs: number;
  readonly bootId: string;
}

/**
 * Returns the new total of unconfirmed jumps, given the previous total `jumpedMs` and two readings of the clock.
 * The total is negative if the clock was set back.
 */
export function jumpAfter(jumpedMs: number, last: ClockReading, now: ClockReading): number {
  const wallMs = now.wallMs - last.wallMs;
  const uptimeMs = now.uptimeMs - last.uptimeMs;
  const hasRestarted = uptimeMs < -UPTIME_ERROR_MS;
  const isSameBoot = now.bootId === last.bootId && !hasRestarted;
  // A home or container may have moved to a computer with a longer uptime, which must not look like a clock that was set back.
  const passedMs = isSameBoot ? uptimeMs : Math.min(hasRestarted ? now.uptimeMs : uptimeMs, Math.max(0, wallMs));
  const stepMs = wallMs - passedMs;
  // Treat the jump as corrected if this step undoes most of it.
  // The two need not cancel exactly, because a jump across a restart includes the time during which the computer was off.
  if (Math.abs(jumpedMs + stepMs) <= Math.min(LONG_JUMP_MS, Math.abs(jumpedMs) / 2)) return 0;
  if (stepMs < -SHORT_JUMP_MS) return jumpedMs + stepMs;
  return stepMs > (isSameBoot ? SHORT_JUMP_MS : LONG_JUMP_MS) ? Math.max(0, jumpedMs) + stepMs : jumpedMs;
}

/**
 * Converts a jump to days for a message. Every jump is longer than a day, so the result is at least 2, and messages need no singular form.
 */
export function daysOf(jumpedMs: number): number {
  return Math.max(2, Math.round(jumpedMs / DAY_MS));
}
