/** Implements the ports for time with the system clock. */
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import os from 'node:os';
import type { Clock, Timers } from '../../base/ports.ts';

const bootIdFile = '/proc/sys/kernel/random/boot_id';
let bootId: string | undefined;

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  uptimeMs: () => os.uptime() * 1000,
  bootId() {
    // Only Linux names its boots. Elsewhere, a new process may follow a restart of the computer.
    bootId ??= existsSync(bootIdFile) ? readFileSync(bootIdFile, 'utf8').trim() : randomUUID();
    return bootId;
  },
};

export const systemTimers: Timers = {
  after(ms, callback) {
    const timer = setTimeout(callback, ms);
    return () => clearTimeout(timer);
  },
};
