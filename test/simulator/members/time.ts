/** The virtual clock and timers. The clock also runs by itself, because rate limits and single requests wait in real time. */
import type { Clock, Timers } from '../../../core/base/ports.ts';
import { tickMs } from '../../../core/consensus/limits.ts';
import { movableClock } from '../../kit/runner/shifted-clock.ts';
import { onEveryTick } from './stand-ins/ticks.ts';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;
/** Enrolments of this day expire at the end of day 371. */
const START_MS = Date.UTC(2030, 2, 25);
const SERVERS_SLEEP_MS = 10 * MINUTE_MS;
const PAUSE_TICKS_MAX = 8;

export const startOfDay = (day: number): number => START_MS + day * DAY_MS;
export const dayAt = (ms: number): number => Math.floor((ms - START_MS) / DAY_MS);
export const today = (): number => dayAt(Date.now());

interface Timer {
  readonly dueMs: number;
  readonly callback: () => void;
}

class VirtualTimers implements Timers {
  readonly #timers = new Set<Timer>();
  elapsedMs = 0;
  /** The number of timers that have fired. */
  fired = 0;

  after(ms: number, callback: () => void): () => void {
    const timer = { dueMs: this.elapsedMs + ms, callback };
    this.#timers.add(timer);
    if (ms <= 0) setImmediate(() => this.#fire(timer));
    return () => void this.#timers.delete(timer);
  }

  /** Fires each overdue timer once, as a computer does when it wakes from sleep. */
  fireOverdue(): void {
    const overdue = [...this.#timers].filter(({ dueMs }) => dueMs <= this.elapsedMs);
    for (const timer of overdue.sort((left, right) => left.dueMs - right.dueMs)) this.#fire(timer);
  }

  #fire(timer: Timer): void {
    if (!this.#timers.delete(timer)) return;
    this.fired++;
    timer.callback();
  }
}

export class VirtualTime {
  readonly members = new VirtualTimers();
  readonly servers = new VirtualTimers();
  readonly #moveClock: (byMs: number) => void;
  #serversWokeMs = 0;

  /** Sets `Date` of this process and its children, which read the time from `file`. */
  constructor(file: string) {
    this.#moveClock = movableClock(file);
    this.#moveClock(START_MS + HOUR_MS - Date.now());
  }

  get fired(): number {
    return this.members.fired + this.servers.fired;
  }

  /** A wrong clock does not change the uptime. */
  clockOf(computer: { readonly clockErrorMs: number }): Clock {
    return { nowMs: () => Date.now() + computer.clockErrorMs, uptimeMs: () => Date.now() - START_MS };
  }

  /** Moves the clock, and fires no timer. `clockMs` is less than `ms` if the clock has run a part of that time by itself. */
  skip(ms: number, clockMs = ms): void {
    this.members.elapsedMs += ms;
    this.servers.elapsedMs += ms;
    this.#moveClock(clockMs);
  }

  /** A trade needs no timer of a server, and their rounds are dear. So they sleep through short ticks. */
  wakeServers(): void {
    if (this.servers.elapsedMs < this.#serversWokeMs + SERVERS_SLEEP_MS) return;
    this.#serversWokeMs = this.servers.elapsedMs;
    this.servers.fireOverdue();
  }

  /** Moves the clock, and fires only the servers' timers. They also wake at the next tick, to notice what has changed. */
  advanceServers(ms: number): void {
    this.skip(ms);
    this.servers.fireOverdue();
    this.#serversWokeMs = -Infinity;
  }
}

/** Waits in real time. It counts the validators' ticks, so a busy computer gets longer. */
export function pause(ticks: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  let passed = 0;
  const stop = onEveryTick(() => {
    if (++passed === ticks) resolve();
  });
  return promise.finally(stop);
}

/** Waits for what happens in real time, such as the consensus. */
export async function happensSoon(hasHappened: () => Promise<boolean>, withinMs = 4 * MINUTE_MS): Promise<boolean> {
  for (let attempt = 1, waitedMs = 0; waitedMs < withinMs; attempt++) {
    if (await hasHappened()) return true;
    const ticks = Math.min(attempt, PAUSE_TICKS_MAX);
    await pause(ticks);
    waitedMs += ticks * tickMs;
  }
  return false;
}
