/**
 * The test `healthy`, which takes its thresholds from the column itself (docs/spec/quality.md).
 * Refunds and deposits depend on its verdicts, so no rule or number in this file may ever change.
 */
import { type Check, faultless, jumpsCheck, type Outcome, STRAIGHT_STEP, straightCheck, stuckCheck } from './checks.ts';
import { type Block, type ColumnReader, OFF, type Scanner } from './column-reader.ts';
import { activeOnly, type Profile, RunLengths, readProfile } from './profile.ts';
import { byFirstRow, STRETCHES_MAX, Stretches } from './stretches.ts';
import { type HealthyPart, healthyParts } from './tests.ts';

/** The fields of the test, with its sizes in stored integers. */
interface HealthyOptions {
  readonly band: number | undefined;
  readonly spike: number | undefined;
  readonly rests: boolean;
  readonly without: readonly HealthyPart[];
}

/** A column needs more readings than this, and this many may always stay within the band. */
export const STUCK_READINGS = 240;
/** With fewer runs in the band, a column has not shown that it is slow rather than stuck. */
const RUNS_MIN = 100;
const VISITS_MIN = 10;
const STRAIGHT_READINGS = 20;
/** A smooth sensor can follow a low line for this many readings, as soil does while it warms. */
const LOW_LINE_READINGS = 60;
const READINGS_PER_SPIKE = 1000;
/** Even a short column may have this many spikes, because a real event can last for only one reading. */
const SPIKES_ALLOWED = 2;
/** The most passes that the test makes over a column. */
export const HEALTHY_PASSES = 4;

/** A reading *rests* if it is at most this far from zero, as when a machine stands still. */
export function restLimit(span: number): number {
  return Math.floor(span / 100);
}

/** The band of a test that states none. */
export function ownBand({ span, leastStep }: Profile): number {
  return Math.min(restLimit(span), 5 * leastStep);
}

/** `found` is the number of failed parts. */
export async function testHealthy(reader: ColumnReader, options: HealthyOptions): Promise<Outcome & { failedParts: HealthyPart[] }> {
  const profile = await readProfile(reader);
  const { readings, low, high, span, leastStep, largeStep } = profile;
  // No reading is within a negative distance.
  const rest = options.rests ? restLimit(span) : -1;
  const band = options.band ?? ownBand(profile);
  const equalRuns = new RunLengths(0);
  const calmRuns = new RunLengths(band);
  const gone = goneCheck(reader.totals.onRows);
  const straight = straightCheck(STRAIGHT_STEP, STRAIGHT_READINGS, (run) => (run > LOW_LINE_READINGS ? restLimit(span) : span / 20));
  const atMost = Math.max(SPIKES_ALLOWED, Math.floor(readings / READINGS_PER_SPIKE));
  // An angle that passes north jumps by about one span, so a spike must exceed two.
  const spikes = jumpsCheck(options.spike ?? Math.max(2 * span, 4 * largeStep), { atMost, only: 'spikes' });
  const floor = new EndOfRange(low, rest);
  const ceiling = new EndOfRange(high, rest);
  await reader.scan(gone, straight, spikes, floor, ceiling, activeOnly(reader, rest, equalRuns, calmRuns));

  const isExcused = (value: number) => floor.excuses(value) || ceiling.excuses(value);
  // A slow sensor often repeats a value or stays in the band, so both limits grow with the column's own runs.
  const frozenLimit = 20 * Math.max(1, equalRuns.percentile(99) - 1);
  const mayBeSlow = options.band === undefined && calmRuns.runs >= RUNS_MIN;
  const stuckLimit = Math.max(STUCK_READINGS, mayBeSlow ? 100 * calmRuns.percentile(90) : 0);
  const frozen = stuckCheck(0, frozenLimit, { isExcused });
  const stuck = stuckCheck(band, stuckLimit, { isExcused });
  // A stretch within the band touches at most two runs, so most healthy columns need no last pass.
  const mayFail = equalRuns.percentile(100) > frozenLimit || 2 * calmRuns.percentile(100) > stuckLimit;
  if (mayFail) await reader.scan(activeOnly(reader, rest, frozen, stuck));

  const outcomes: Record<HealthyPart, Omit<Outcome, 'found'>> = {
    short: { holds: readings > STUCK_READINGS, stretches: [] },
    dead: { holds: span > 2 * leastStep && 10 * equalRuns.readings >= readings, stretches: [] },
    gone: gone.outcome(),
    frozen: frozen.outcome(),
    stuck: stuck.outcome(),
    straight: straight.outcome(),
    spikes: spikes.outcome(),
  };
  const failedParts = healthyParts.filter((part) => !outcomes[part].holds && !options.without.includes(part));
  const stretches = failedParts.flatMap((part) => outcomes[part].stretches.map((stretch) => ({ ...stretch, part })));
  return {
    holds: failedParts.length === 0,
    found: failedParts.length,
    failedParts,
    stretches: stretches.sort(byFirstRow).slice(0, STRETCHES_MAX),
  };
}

/**
 * The readings near one end of the span. A sensor may stay there if it often comes and goes, like a turbine at its rated power.
 * A broken sensor goes there once.
 */
class EndOfRange implements Scanner {
  readonly #end: number;
  readonly #distance: number;
  #visits = 0;
  #wasNear = false;

  constructor(end: number, distance: number) {
    this.#end = end;
    this.#distance = distance;
  }

  add({ values }: Block): void {
    for (let index = 0; index < values.length; index++) {
      const value = values[index] as number;
      if (!Number.isFinite(value)) continue;
      const isNear = this.#isNear(value);
      if (isNear && !this.#wasNear) this.#visits++;
      this.#wasNear = isNear;
    }
  }

  excuses(value: number): boolean {
    return this.#visits >= VISITS_MIN && this.#isNear(value);
  }

  #isNear(value: number): boolean {
    return Math.abs(value - this.#end) <= this.#distance;
  }
}

/** Finds the runs of empty cells that exceed a tenth of the on rows. */
function goneCheck(onRows: number): Check {
  const faults = new Stretches();
  let runStart = 0;
  let run = 0;
  return {
    add({ firstRow, values }) {
      for (let index = 0; index < values.length; index++) {
        if (values[index] === OFF) continue;
        if (run === 0) runStart = firstRow + index;
        run = Number.isNaN(values[index]) ? run + 1 : 0;
        if (10 * run > onRows) faults.add(runStart, firstRow + index);
      }
    },
    outcome: () => faultless(faults),
  };
}
