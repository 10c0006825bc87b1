/**
 * Detects jumps of the computer's clock (docs/spec/background-work.md). A clock that jumps ahead could move the chain's time, or make data look old
 * enough to delete. The expected time is the last saved reading plus the uptime since then. Jumps add up until the clock is corrected or
 * the user confirms the date.
 */
import { DAY_MS } from './durations.ts';
import type { BootDate } from './ports.ts';

/**
 * After a restart, only a gap longer than this counts as a jump, because the computer may simply have been off.
 * After any longer jump, a validator asks its operator to confirm the date.
 */
export const LONG_JUMP_MS = 60 * DAY_MS;
/** Changes up to this size count as ordinary corrections of the time or time zone, and not as jumps. */
export const SHORT_JUMP_MS = DAY_MS;
/** Some systems derive the uptime from the clock in whole seconds, so it can drop a little when the clock is set. */
export const UPTIME_ERROR_MS = 2_000;
/** Without a date, a program waits for one until this uptime. After a power cut, a router needs a few minutes before NTP works. */
export const DATE_WAIT_MS = 5 * 60_000;
/** A running computer's clock may differ this much from the network's too. */
export const HARMLESS_STEP_MS = 5 * 60_000;

export interface ClockReading {
  readonly wallMs: number;
  readonly uptimeMs: number;
  readonly bootId: string;
}

export interface ClockVerdict {
  readonly reading: ClockReading;
  /** The total of unconfirmed jumps. It is negative if the clock was set back. */
  readonly jumpedMs: number;
  /** Whether the computer has booted without the date, and the step that sets it is still to come. */
  readonly isDateUnset: boolean;
}

/** Judges a new reading of the clock. `bootDate` must be read before `now`, or a step between the two would count as a jump. */
export function judgeClock(before: ClockVerdict, now: ClockReading, bootDate: BootDate): ClockVerdict {
  const last = before.reading;
  const wallMs = now.wallMs - last.wallMs;
  const uptimeMs = now.uptimeMs - last.uptimeMs;
  const hasRestarted = uptimeMs < -UPTIME_ERROR_MS;
  const isSameBoot = now.bootId === last.bootId && !hasRestarted;
  // A home or container may have moved to a computer with a longer uptime, which must not look like a clock that was set back.
  const passedMs = isSameBoot ? uptimeMs : Math.min(hasRestarted ? now.uptimeMs : uptimeMs, Math.max(0, wallMs));
  const stepMs = wallMs - passedMs;
  const expectsStep = before.isDateUnset && !hasRestarted;
  const setsDate = expectsStep && stepMs > UPTIME_ERROR_MS;
  // The first step after such a boot makes up for a clock that started too early, and for the time that the computer was off.
  const isTimeOff = setsDate && stepMs + Math.min(0, before.jumpedMs) <= LONG_JUMP_MS;
  const jumpedMs = isTimeOff
    ? Math.min(before.jumpedMs + stepMs, Math.max(0, before.jumpedMs))
    : addStep(before.jumpedMs, stepMs, isSameBoot);
  // An empty battery shows on every system, as a clock that starts long before its last reading.
  const hasLostDate = !isSameBoot && (bootDate === 'unset' || (stepMs < -SHORT_JUMP_MS && jumpedMs < 0));
  return { reading: now, jumpedMs, isDateUnset: bootDate !== 'set' && (hasLostDate || (expectsStep && !setsDate)) };
}

function addStep(jumpedMs: number, stepMs: number, isSameBoot: boolean): number {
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
