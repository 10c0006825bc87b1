/**
 * Interfaces (ports) for time and randomness.
 * Code in the layers without I/O receives a clock and a random source as arguments, instead of using globals.
 */

export interface Clock {
  /** Returns the milliseconds since 1970-01-01 UTC. */
  nowMs(): number;
  /** Returns the time since the computer's start, including sleep. A clock without it is trusted, however it moves. */
  uptimeMs?(): number;
  /** Returns a value that differs after each start of the computer. */
  bootId?(): string;
}

/** Reads a clock for durations. Setting the time does not move it. */
export function steadyMs(clock: Clock): number {
  return clock.uptimeMs?.() ?? clock.nowMs();
}

export interface Timers {
  /** Calls `callback` once, after `ms` have passed. Returns a function that cancels the call. */
  after(ms: number, callback: () => void): () => void;
}

/** Randomness from the operating system (or from a seed in tests). */
export interface Random {
  /** Returns `length` unpredictable bytes. */
  bytes(length: number): Uint8Array;
}
