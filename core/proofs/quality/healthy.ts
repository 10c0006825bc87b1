/**
 * What both editions of the test `healthy` share. The test takes its thresholds from the column itself (docs/spec/quality.md).
 * Refunds and deposits depend on its verdicts, so no rule or number in this file may ever change.
 */
import { type Check, jumpsCheck, type Outcome, STRAIGHT_STEP, straightCheck } from './checks.ts';
import type { Profile } from './profile.ts';
import { byFirstRow, STRETCHES_MAX } from './stretches.ts';
import { type HealthyPart, healthyParts } from './tests.ts';

/** The fields of the test, with its sizes in stored integers. */
export interface HealthyOptions {
  readonly band: number | undefined;
  readonly spike: number | undefined;
  readonly rests: boolean;
}

export type PartOutcomes = Partial<Record<HealthyPart, Omit<Outcome, 'found'>>>;

/** A column needs more readings than this, and this many may always stay within the band. */
export const STUCK_READINGS = 240;
/** With fewer runs in the band, a column has not shown that it is slow rather than stuck. */
export const RUNS_MIN = 100;
const STRAIGHT_READINGS = 20;
/** A smooth sensor can follow a low line for this many readings, as soil does while it warms. */
const LOW_LINE_READINGS = 60;
const READINGS_PER_SPIKE = 1000;
/** Even a short column may have this many spikes, because a real event can last for only one reading. */
const SPIKES_ALLOWED = 2;
/** The usual number of passes: two or three over the tested column, and one over the times. */
export const HEALTHY_PASSES = 4;

/** A reading *rests* if it is at most this far from zero, as when a machine stands still. */
export function restLimit(span: number): number {
  return Math.floor(span / 100);
}

/** The band of a test that states none. */
export function ownBand({ span, leastStep }: Profile): number {
  return Math.min(restLimit(span), 5 * leastStep);
}

export function lineCheck(span: number) {
  return straightCheck(STRAIGHT_STEP, STRAIGHT_READINGS, (run) => (run > LOW_LINE_READINGS ? restLimit(span) : span / 20));
}

/** An angle that passes north jumps by about one span, so both editions give `above` at least two spans. */
export function spikeCheck(above: number, readings: number): Check {
  return jumpsCheck(above, { atMost: Math.max(SPIKES_ALLOWED, Math.floor(readings / READINGS_PER_SPIKE)), only: 'spikes' });
}

/** `found` is the number of failed parts. */
export function healthyVerdict(outcomes: PartOutcomes, without: readonly HealthyPart[] = []): Outcome & { failedParts: HealthyPart[] } {
  const failedParts = healthyParts.filter((part) => outcomes[part]?.holds === false && !without.includes(part));
  const stretches = failedParts.flatMap((part) => outcomes[part]?.stretches.map((stretch) => ({ ...stretch, part })) ?? []);
  return {
    holds: failedParts.length === 0,
    found: failedParts.length,
    failedParts,
    stretches: stretches.sort(byFirstRow).slice(0, STRETCHES_MAX),
  };
}
