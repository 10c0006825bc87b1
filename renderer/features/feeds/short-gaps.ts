/** Prepares a source's newest readings for a chart. */
import type { RecentView } from '../../../core/operations/sources.ts';

/**
 * A slow machine leaves most steps empty, and its line would fall apart into dots. This drops the empty steps between readings.
 * It keeps those of a real gap, which is more than three times the usual distance.
 */
export function withoutShortGaps(timesMs: readonly number[], { least, mean, greatest }: RecentView['series'][number]) {
  const filled = [...mean.keys()].filter((step) => mean[step] !== null);
  const distances = filled.slice(1).map((step, place) => step - (filled[place] ?? 0));
  const usual = distances.toSorted((left, right) => left - right)[Math.floor((distances.length - 1) / 2)] ?? 1;
  const kept = new Set(filled.flatMap((step, place) => ((distances[place] ?? 0) > 3 * usual ? [step, step + 1] : [step])));
  const only = <Value>(values: readonly Value[]) => values.filter((_, step) => kept.has(step));
  return { at: only(timesMs), minimum: only(least), mean: only(mean), maximum: only(greatest) };
}
