/** Shows and confirms the clock's jumps, for all homes in a folder. The app and `vouchsafe clock` share it. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '../../adapters/system/atomic-file.ts';
import { ClockWatch, clockFile } from '../../adapters/system/clock-watch.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { AppError } from '../../base/app-error.ts';
import { daysOf } from '../../base/clock-jump.ts';
import { say } from '../../base/sentence.ts';

export const CLOCK_POLL_MS = 60_000;

/** The folders inside a profile, a network or a node that hold a home with a reading. */
const innerHome = /^(?:delegate|validators|(?:validator|proxy)-[\d-]+)$/;

async function watchedHomes(folder: string): Promise<string[]> {
  const homes = existsSync(join(folder, clockFile)) ? [folder] : [];
  for (const entry of (await readdir(folder, { withFileTypes: true }).catch(unlessMissing)) ?? [])
    if (!entry.isFile() && innerHome.test(entry.name)) homes.push(...(await watchedHomes(join(folder, entry.name))));
  return homes;
}

/** Returns the longest unconfirmed jump in days, or 0. `onlySeen` leaves out homes that have not run since. */
export async function jumpedDaysIn(folder: string, { clock = systemClock, onlySeen = false } = {}): Promise<number> {
  const watches = (await watchedHomes(folder)).map((home) => new ClockWatch(home, clock));
  const jumpedMs = Math.max(0, ...watches.filter(({ hasSavedJump }) => hasSavedJump || !onlySeen).map((watch) => watch.jumpedMs()));
  return jumpedMs === 0 ? 0 : daysOf(jumpedMs);
}

/** Running programs notice it by themselves. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function confirmClock(folder: string, clock = systemClock): Promise<void> {
  for (const home of await watchedHomes(folder)) await new ClockWatch(home, clock).confirm();
}

/** The step of a background task, which stays blocked until the clock is corrected or confirmed. @throws AppError `CLOCK_JUMPED` */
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
