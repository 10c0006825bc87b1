/**
 * If the computer's clock jumps far ahead, old data could be deleted too early, so the skipped days do not count until the user confirms
 * the date. This module reports and confirms such jumps for all homes in a folder. The app and `vouchsafe clock` both use it.
 */
import { AppError } from '../../base/app-error.ts';
import { daysOf } from '../../base/clock-jump.ts';
import { say } from '../../base/sentence.ts';
import { ClockWatch, clockFile } from '../system/clock-watch.ts';
import { systemClock } from '../system/system-clock.ts';
import { homesWith } from './inner-homes.ts';

export const CLOCK_POLL_MS = 60_000;

/** Returns the longest unconfirmed jump in days, or 0. `onlySeen` ignores homes whose program has not run since the jump. */
export async function jumpedDaysIn(folder: string, { clock = systemClock, onlySeen = false } = {}): Promise<number> {
  const watches = (await homesWith(folder, clockFile)).map((home) => new ClockWatch(home, clock));
  const jumpedMs = Math.max(0, ...watches.filter(({ hasSavedJump }) => hasSavedJump || !onlySeen).map((watch) => watch.jumpedMs()));
  return jumpedMs === 0 ? 0 : daysOf(jumpedMs);
}

/**
 * Confirms for all homes in `folder` that the current date is right. Running programs notice the confirmation by themselves.
 * @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE`
 */
export async function confirmClock(folder: string, clock = systemClock): Promise<void> {
  for (const home of await homesWith(folder, clockFile)) await new ClockWatch(home, clock).confirm();
}

/**
 * Runs as a background task, and returns the delay until its next run. After a jump, it throws until the clock is corrected or confirmed.
 * @throws AppError `CLOCK_JUMPED`
 */
export async function checkClock(watch: ClockWatch): Promise<number> {
  await watch.save();
  const jumpedMs = watch.jumpedMs();
  if (jumpedMs === 0) return CLOCK_POLL_MS;
  throw new AppError('CLOCK_JUMPED', {
    what: say`The computer's clock has jumped ahead by about ${daysOf(jumpedMs)} days, or Vouchsafe was off for that long.`,
    consequence: 'Until you confirm the date, Vouchsafe ignores these days when it decides which data is old enough to delete.',
    remedy: "Correct the computer's date. If it is right, confirm it in the app, or with `vouchsafe clock confirm`.",
  });
}
