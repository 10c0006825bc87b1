/**
 * A source's wait for the right date after a boot without a clock battery (docs/spec/background-work.md). During the wait, the source receives as
 * usual, but holds its input back. The step that sets the clock is measured against the uptime, and added to the times that the source has
 * stamped. The wait is bounded in time and size, because some plants never set the clock.
 */
import { DATE_WAIT_MS, HARMLESS_STEP_MS, UPTIME_ERROR_MS } from '../../../base/clock-jump.ts';
import { type Clock, steadyMs } from '../../../base/ports.ts';

export const HELD_BYTES_MAX = 32 * 2 ** 20;

export class DateWait {
  readonly bootId: string;
  /** The time of the boot, by the clock as it was when the source started. */
  readonly bootMs: number;
  /** How far the clock was set forward during the wait. */
  stepMs = 0;
  readonly #clock: Clock;
  readonly #listeners: (() => void)[] = [];
  #isWaiting: boolean;
  #heldBytes = 0;
  /** The end of the wait, by the clock before its step. */
  #endMs = 0;

  constructor(clock: Clock, isDateUnset: boolean) {
    this.#clock = clock;
    this.bootId = clock.bootId?.() ?? '';
    this.bootMs = clock.nowMs() - steadyMs(clock);
    this.#isWaiting = isDateUnset;
  }

  /** Whether input must be held back. If the wait is due to end, this call ends it, so the held input comes before the caller's. */
  isWaiting(): boolean {
    if (!this.#isWaiting) return false;
    if (this.#measureStep() > 0 || steadyMs(this.#clock) >= DATE_WAIT_MS || this.#heldBytes >= HELD_BYTES_MAX) this.end();
    return this.#isWaiting;
  }

  countHeld(bytes: number): void {
    this.#heldBytes += bytes;
  }

  end(): void {
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    this.stepMs = this.#measureStep();
    this.#endMs = this.bootMs + steadyMs(this.#clock);
    for (const listener of this.#listeners.splice(0)) listener();
  }

  /** Calls `listener` when the wait ends, or at once if it has ended. */
  onEnd(listener: () => void): void {
    if (this.isWaiting()) this.#listeners.push(listener);
    else listener();
  }

  /** Corrects a time that this process read from the clock before its step. Any other time is returned unchanged. */
  correct(ms: number): number {
    if (this.isWaiting() || this.stepMs === 0) return ms;
    const isBeforeStep = ms >= this.bootMs && ms <= this.#endMs + UPTIME_ERROR_MS / 2;
    // If the clock is set back later, such times occur again, and must not move into the future.
    return isBeforeStep && ms + this.stepMs <= this.#clock.nowMs() + UPTIME_ERROR_MS ? ms + this.stepMs : ms;
  }

  /** Returns the times that the clock has shown since the boot, if a step after the wait has proved them too early. */
  wrongTimes(): { readonly fromMs: number; readonly toMs: number } | undefined {
    if (this.stepMs > 0 || this.#measureStep() <= HARMLESS_STEP_MS) return undefined;
    return { fromMs: Math.floor(this.bootMs), toMs: Math.ceil(this.bootMs + steadyMs(this.#clock)) + 1 };
  }

  #measureStep(): number {
    const stepMs = Math.round(this.#clock.nowMs() - steadyMs(this.#clock) - this.bootMs);
    return stepMs > UPTIME_ERROR_MS ? stepMs : 0;
  }
}
