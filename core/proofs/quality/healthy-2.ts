/**
 * The second edition of the test `healthy` (docs/spec/quality.md#a-healthy-sensor). Its thresholds come from percentiles that the faults
 * in question cannot move. Refunds and deposits depend on its verdicts, so no rule or number in this file may ever change.
 */
import { unitInSi } from '../../dataset/table/units.ts';
import type { ColumnReader, Scanner } from './column-reader.ts';
import { type HealthyOptions, lineCheck, ownBand, type PartOutcomes, RUNS_MIN, restLimit, STUCK_READINGS, spikeCheck } from './healthy.ts';
import { findOutages } from './outages.ts';
import { type Profile, readProfile } from './profile.ts';
import { type Run, RunLengths, Runs } from './runs.ts';
import { type Stretch, Stretches } from './stretches.ts';
import { WildReadings } from './wild-readings.ts';

/** A temperature, a concentration, a conductivity and a pH do not fall to zero when a machine stops. */
const NEVER_REST = new Set(['Cel', 'g/L', 'S/m', '[pH]'].map((unit) => unitInSi(unit).si));
const FROZEN_READINGS = 20;
/** A run of equal readings is compared with this many runs before it. */
const RECENT_RUNS = 10;
const SHOWERS_MIN = 10;

/** What the parts know about a column. Values are distances from the reader's origin. */
interface Signal extends Profile {
  readonly zero: number;
  readonly canRest: boolean;
  /** The greater distance of `low` and `high` from zero. */
  readonly level: number;
  /** A step above this size is no gradual change. */
  readonly jump: number;
}

/** `perSecond` is the number of the time column's stored integers in a second, or null if the table has no times. */
export async function secondEdition(
  reader: ColumnReader,
  options: HealthyOptions,
  unit: string,
  perSecond: number | null,
): Promise<PartOutcomes> {
  const { si } = unitInSi(unit);
  const canRest = options.rests && !NEVER_REST.has(si);
  const zero = -Number(reader.origin);
  const profile = await readProfile(reader, canRest ? zero : undefined);
  const { readings, active, low, high, span, leastStep, largeStep } = profile;
  const signal = { ...profile, zero, canRest, level: Math.max(zero - low, high - zero), jump: 4 * largeStep };
  const still = new StillParts(signal, options);
  const straight = lineCheck(span);
  const spikes = spikeCheck(options.spike ?? Math.max(2 * Math.max(span, canRest ? signal.level : 0), signal.jump), readings);
  const bursts = wildBeyond(signal, profile.middle90);
  const garbage = wildBeyond(signal, profile.middle30);
  await reader.scan(...still.scanners, straight, spikes, bursts, garbage);
  const { frozen, stuck, falseZeros, loneStay } = await still.faults(reader);

  // A few short faults do not spoil a long column.
  const ifSerious = (faults: Stretches) => (faults.longest > STUCK_READINGS ? faults.kept : faults.ifAbove(readings, 100));
  const rareSpikes = spikes.outcome();
  // Rain is mostly zero, and comes in bursts.
  const isRain = si === 'm' && 2 * active < readings && active >= SHOWERS_MIN;
  return {
    short: { holds: readings > STUCK_READINGS, stretches: [] },
    dead: { holds: isRain || (span > 2 * leastStep && 50 * active >= readings), stretches: [] },
    gone: failsWith(await findOutages(reader.withTimes(), perSecond)),
    frozen: failsWith(ifSerious(frozen)),
    stuck: failsWith(stuck.kept),
    straight: failsWith(ifSerious(straight.faults)),
    ...(!isRain && {
      dropout: failsWith(falseZeros.ifAbove(readings, 200), loneStay),
      spikes: failsWith(
        garbage.single.ifAbove(active, 100),
        bursts.all.ifAbove(readings, 200),
        rareSpikes.holds ? [] : rareSpikes.stretches,
      ),
    }),
  };
}

/** A part with several rules reports the faults of the first that finds any. */
function failsWith(...faults: (readonly Stretch[])[]) {
  const stretches = faults.find(({ length }) => length > 0) ?? [];
  return { holds: stretches.length === 0, stretches };
}

function wildBeyond({ zero, canRest, leastStep }: Signal, [from, to]: readonly [number, number]): WildReadings {
  const margin = 5 * Math.max(to - from, leastStep);
  if (!canRest) return new WildReadings(from, to, margin);
  // A machine passes through every value between its rest and its usual level.
  const halfLevel = Math.floor(Math.max(zero - from, to - zero) / 2);
  return new WildReadings(Math.min(from, zero), Math.max(to, zero), Math.max(margin, halfLevel), zero);
}

/** The parts about readings that stand still. One pass with `scanners` measures the runs, and `faults` makes another if any is long. */
class StillParts {
  readonly scanners: Scanner[];
  readonly #signal: Signal;
  readonly #options: HealthyOptions;
  readonly #band: number;
  readonly #equalRuns = new RunLengths(0, ({ value }) => !this.#rests(value));
  readonly #calmRuns: RunLengths;
  readonly #falseZeros = new Stretches();
  /** The longest run at rest or at an end of the range, and the length of the second longest. */
  #longestStay = { firstRow: 0, lastRow: 0, length: 0, value: 0 };
  #secondStay = 0;

  constructor(signal: Signal, options: HealthyOptions) {
    this.#signal = signal;
    this.#options = options;
    this.#band = options.band ?? ownBand(signal);
    this.#calmRuns = new RunLengths(this.#band, (run) => {
      const rests = this.#rests(run.value);
      if (run.length > this.#secondStay && (rests || this.#isAtEnd(run.value))) this.#addStay(run);
      return !rests;
    });
    this.scanners = [this.#equalRuns, this.#calmRuns];
    if (!signal.canRest)
      this.scanners.push(runsInto(this.#falseZeros, 0, ({ value, border }) => value === signal.zero && border > signal.jump));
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

    // A machine that stops for long does so more than once. A broken sensor goes there and stays.
    const { length, value, ...stay } = this.#longestStay;
    const isLone = 100 * length > (this.#rests(value) ? 22 : 10) * readings && length > 4 * this.#secondStay;
    return { frozen, stuck, falseZeros: this.#falseZeros, loneStay: isLone ? [stay] : [] };
  }

  #addStay({ firstRow, lastRow, length, value }: Run): void {
    this.#secondStay = Math.min(length, this.#longestStay.length);
    if (length > this.#longestStay.length) this.#longestStay = { firstRow, lastRow, length, value };
  }

  /** A sensor at rest can have an offset, which may be larger at the bottom of its range. */
  #rests(value: number): boolean {
    const { canRest, zero, level, low, span } = this.#signal;
    return canRest && (value <= low + restLimit(span) ? 4 : 20) * Math.abs(value - zero) <= level;
  }

  #isAtEnd(value: number): boolean {
    const { low, high, span } = this.#signal;
    return value <= low + restLimit(span) || value >= high - restLimit(span);
  }

  /** A working sensor reaches the end of its range gradually, as a turbine reaches its rated power. */
  #isSaturated({ value, border }: Run): boolean {
    return this.#options.rests && this.#isAtEnd(value) && border <= this.#signal.jump;
  }
}

function runsInto(faults: Stretches, band: number, isFaulty: (run: Readonly<Run>) => boolean): Scanner {
  return new Runs(band, (run) => {
    if (isFaulty(run)) faults.add(run.firstRow, run.lastRow, run.length);
  });
}
