/**
 * Restarts a failed process or service with exponential backoff.
 * It never gives up, because most causes of failure are temporary (docs/spec/background-work.md).
 */
import type { Timers } from './ports.ts';

const pauseMs = { first: 250, max: 30_000 };
/** After a restart has lasted this long without a failure, the backoff is reset. */
const STABLE_MS = 20_000;

export class Restarter {
  /** The number of failures in a row. */
  failures = 0;
  readonly #timers: Timers;
  readonly #restart: () => void;
  #cancel: (() => void) | undefined;

  constructor(timers: Timers, restart: () => void) {
    this.#timers = timers;
    this.#restart = restart;
  }

  /** Restarts after a pause, which doubles with each failure in a row. */
  failed(): void {
    this.#cancel?.();
    this.#cancel = this.#timers.after(Math.min(pauseMs.first * 2 ** this.failures++, pauseMs.max), () => {
      this.#cancel = this.#timers.after(STABLE_MS, () => this.reset());
      this.#restart();
    });
  }

  /** Forgets the failures, and cancels a planned restart. */
  reset(): void {
    this.#cancel?.();
    this.failures = 0;
  }
}
