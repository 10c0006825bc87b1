/**
 * Asks the system whether its date can be relied on after a boot (docs/spec/background-work.md). A computer without a clock battery starts with the
 * time of its shutdown, or an earlier one, until NTP or a person sets the date.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS } from '../../base/durations.ts';
import type { BootDate } from '../../base/ports.ts';

/** The variable `VOUCHSAFE_BOOT_DATE` replaces the detection, for example in a container, which cannot see its host's time service. */
export function systemBootDate(): BootDate {
  const given = process.env.VOUCHSAFE_BOOT_DATE;
  if (given === 'set' || given === 'unset') return given;
  return process.platform === 'linux' ? linuxBootDate('/', Date.now()) : 'unknown';
}

export function linuxBootDate(root: string, nowMs: number): BootDate {
  if (existsSync(join(root, 'run/systemd/timesync/synchronized'))) return 'set';
  const hardwareMs = readHardwareClock(root);
  if (hardwareMs === undefined) return hasHostClock(root) ? 'unknown' : 'unset';
  // A hardware clock without a battery starts years ago, and the system then takes a date from its disk.
  // One with a battery differs by less than a day, even if it keeps local time.
  return Math.abs(nowMs - hardwareMs) < DAY_MS ? 'unknown' : 'unset';
}

/** Under KVM and Xen, the kernel of a virtual machine takes the date from its host, so it needs no hardware clock. */
function hasHostClock(root: string): boolean {
  const sources = join(root, 'sys/devices/system/clocksource/clocksource0/available_clocksource');
  return existsSync(sources) && /\b(?:kvm-clock|xen)\b/.test(readFileSync(sources, 'utf8'));
}

function readHardwareClock(root: string): number | undefined {
  try {
    return 1000 * Number(readFileSync(join(root, 'sys/class/rtc/rtc0/since_epoch'), 'utf8'));
  } catch {
    return undefined; // There is no hardware clock, or its driver refuses to read a clock that has lost power.
  }
}
