/**
 * Implements `vouchsafe clock show|confirm`. If this computer's date jumps far ahead, Vouchsafe does not trust it at once, because a wrong
 * date could make it delete data too early. These commands show such a jump, and let the user confirm that the date is right.
 */
import { join } from 'node:path';
import { HomeStore } from '../../platform/home/home-store.ts';
import { confirmClock, jumpedDaysIn } from '../../platform/hosting/clock-jumps.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print } from '../output/output.ts';

interface ClockOptions {
  readonly home: string;
}

export async function show({ home }: ClockOptions): Promise<void> {
  const { time, jumpedDays } = await readClock(home);
  addResult('clock show', { time, jumpedDays });
  print(`This computer's time is ${time}.`);
  if (jumpedDays === 0) return print('The clock has made no jump that you need to confirm.');
  print(`The clock has jumped ahead by about ${jumpedDays} days, or Vouchsafe was off for that long.`);
  print(`If the date is wrong, correct it. If it is right, run: ${command('clock confirm', home)}`);
}

export async function confirm({ home }: ClockOptions): Promise<void> {
  const { time, jumpedDays } = await readClock(home);
  await confirmClock(home);
  addResult('clock confirm', { time, jumpedDays });
  print(`The time ${time} is confirmed. Nothing needs a restart.`);
}

async function readClock(home: string) {
  await requireHomeOrNetwork(home);
  return { time: new Date(systemClock.nowMs()).toISOString(), jumpedDays: await jumpedDaysIn(home) };
}

/** Checks the `--home` of a command that needs no passphrase. */
export async function requireHomeOrNetwork(home: string): Promise<void> {
  if (!(await HomeStore.exists(home)) && !(await HomeStore.exists(join(home, 'operator'))))
    throw argumentInvalid(`--home must be a home, or the folder of a node or a network, but ${home} is neither`);
}
