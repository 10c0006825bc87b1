/**
 * The first edition of the test `healthy`, which published requests, listings and evidence keep (docs/spec/quality.md#the-first-edition).
 * Refunds and deposits depend on its verdicts, so no rule or number in this file may ever change.
 */
import { type Check, faultless, stuckCheck } from './checks.ts';
import { type Block, type ColumnReader, OFF, type Scanner } from './column-reader.ts';
import { type HealthyOptions, lineCheck, ownBand, type PartOutcomes, RUNS_MIN, restLimit, STUCK_READINGS, spikeCheck } from './healthy.ts';
import { activeOnly, readProfile } from './profile.ts';
import { RunLengths } from './runs.ts';
import { Stretches } from './stretches.ts';

const VISITS_MIN = 10;

export async function firstEdition(reader: ColumnReader, options: HealthyOptions): Promise<PartOutcomes> {
  const profile = await readProfile(reader);
  const { readings, low, high, span, leastStep, largeStep } = profile;
  // No reading is within a negative distance.
  const rest = options.rests ? restLimit(span) : -1;
  const band = options.band ?? ownBand(profile);
  const equalRuns = new RunLengths(0);
  const calmRuns = new RunLengths(band);
  const gone = goneCheck(reader.totals.onRows);
  const straight = lineCheck(span);
  const spikes = spikeCheck(options.spike ?? Math.max(2 * span, 4 * largeStep), readings);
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

  return {
    short: { holds: readings > STUCK_READINGS, stretches: [] },
    dead: { holds: span > 2 * leastStep && 10 * equalRuns.readings >= readings, stretches: [] },
    gone: gone.outcome(),
    frozen: frozen.outcome(),
    stuck: stuck.outcome(),
    straight: straight.outcome(),
    spikes: spikes.outcome(),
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
