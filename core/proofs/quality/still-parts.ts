/** The parts `frozen`, `stuck` and `dropout` of the second edition of `healthy`. Refunds depend on them, so they may never change. */
import type { ColumnReader, Scanner } from './column-reader.ts';
import { type HealthyOptions, ownBand, RUNS_MIN, restLimit, STUCK_READINGS } from './healthy.ts';
import type { Profile } from './profile.ts';
import { type Run, RunLengths, Runs } from './runs.ts';
import { Stretches } from './stretches.ts';

const FROZEN_READINGS = 20;
/** A run of equal readings is compared with this many runs before it. */
const RECENT_RUNS = 10;

/** What the parts know about a column. Values are distances from the reader's origin. */
export interface Signal extends Profile {
  readonly zero: number;
  readonly canRest: boolean;
  /** The greater distance of `low` and `high` from zero. */
  readonly level: number;
  /** A step above this size is no gradual change. */
  readonly jump: number;
}

/** One pass with `scanners` measures the runs, and `faults` makes another if any is long. */
export class StillParts {
  readonly scanners: Scanner[];
  readonly #signal: Signal;
  readonly #options: HealthyOptions;
  readonly #band: number;
  readonly #equalRuns = new RunLengths(0, ({ firstRow, lastRow, length, value, border }) => {
    const { canRest, zero, jump } = this.#signal;
    if (!canRest && value === zero && border > jump) this.#falseZeros.add(firstRow, lastRow, length);
    return !this.#rests(value);
  });
  readonly #calmRuns: RunLengths;
  readonly #falseZeros = new Stretches();
  readonly #calmStays = new Stays();
  /** A dead sensor can still have noise, so stays are also measured in a wide band. */
  readonly #noisyStays = new Stays();

  constructor(signal: Signal, options: HealthyOptions) {
    this.#signal = signal;
    this.#options = options;
    this.#band = options.band ?? ownBand(signal);
    this.#calmRuns = new RunLengths(this.#band, (run) => {
      const rests = this.#rests(run.value);
      if (rests || this.#isAtEnd(run.value)) this.#calmStays.add(run);
      return !rests;
    });
    const noisyRuns = new Runs(Math.floor(signal.span / 10), (run) => {
      if (this.#rests(run.value) || this.#isAtEnd(run.value, 10)) this.#noisyStays.add(run);
    });
    this.scanners = [this.#equalRuns, this.#calmRuns, noisyRuns];
  }

  async faults(reader: ColumnReader) {
    const { readings, medianStep } = this.#signal;
    const usualRun = this.#equalRuns.percentile(90);
    const frozenLimit = Math.max(FROZEN_READINGS, 10 * usualRun);
    const mayBeSlow = this.#options.band === undefined && this.#calmRuns.runs >= RUNS_MIN;
    const stuckLimit = Math.max(STUCK_READINGS, mayBeSlow ? 100 * this.#calmRuns.percentile(90) : 0);
    const recent = new Array<number>(RECENT_RUNS).fill(usualRun);
    let runs = 0;
    // A coarse sensor slows down before a long run, and leaves it with a small step. A frozen one stops in full motion.
    const isFrozen = (run: Run) => {
      if (this.#rests(run.value)) return false;
      const before = run.length > frozenLimit ? recent.reduce((sum, length) => sum + length) : run.length;
      recent[runs++ % RECENT_RUNS] = run.length;
      if (run.length <= 2 * before || this.#isSaturated(run)) return false;
      return before === RECENT_RUNS || run.border > 2 * medianStep || 10 * run.length > readings;
    };
    const isStuck = (run: Run) => run.length > stuckLimit && !this.#rests(run.value) && !this.#isSaturated(run);
    const frozen = new Stretches();
    const stuck = new Stretches();
    if (this.#equalRuns.percentile(100) > frozenLimit || this.#calmRuns.percentile(100) > stuckLimit)
      await reader.scan(runsInto(frozen, 0, isFrozen), runsInto(stuck, this.#band, isStuck));

    const { jump, span } = this.#signal;
    const noisy = this.#noisyStays.lone;
    const stay = [this.#calmStays.lone, noisy && noisy.border > jump && 4 * noisy.border > span ? noisy : undefined].find(
      (each) => each !== undefined && 100 * each.length > (this.#rests(each.value) ? 22 : 10) * readings,
    );
    return { frozen, stuck, falseZeros: this.#falseZeros, loneStay: stay ? [{ firstRow: stay.firstRow, lastRow: stay.lastRow }] : [] };
  }

  /** A sensor at rest can have an offset, which may be larger at the bottom of its range. */
  #rests(value: number): boolean {
    const { canRest, zero, level, low, span } = this.#signal;
    return canRest && (value <= low + restLimit(span) ? 4 : 20) * Math.abs(value - zero) <= level;
  }

  #isAtEnd(value: number, oneIn = 100): boolean {
    const { low, high, span } = this.#signal;
    return oneIn * Math.min(value - low, high - value) <= span;
  }

  /** A working sensor reaches the end of its range gradually, as a turbine reaches its rated power. */
  #isSaturated({ value, border }: Run): boolean {
    return this.#options.rests && this.#isAtEnd(value) && border <= this.#signal.jump;
  }
}

/** The runs at rest or at an end of the range. A machine that stops for long does so more than once, but a broken sensor stays. */
class Stays {
  #longest: Run | undefined;
  #second = 0;

  add(run: Readonly<Run>): void {
    if (run.length <= this.#second) return;
    this.#second = Math.min(run.length, this.#longest?.length ?? 0);
    if (run.length > (this.#longest?.length ?? 0)) this.#longest = { ...run };
  }

  /** The longest stay, if no other comes near it. */
  get lone(): Run | undefined {
    return this.#longest && this.#longest.length > 4 * this.#second ? this.#longest : undefined;
  }
}

function runsInto(faults: Stretches, band: number, isFaulty: (run: Readonly<Run>) => boolean): Scanner {
  return new Runs(band, (run) => {
    if (isFaulty(run)) faults.add(run.firstRow, run.lastRow, run.length);
  });
}
