/** Spaces the points of a series evenly, as a sparkline needs them. */
import type { ViewerTrace } from '../../../core/operations/viewer.ts';

type Range = readonly [least: number, greatest: number] | null;

/** Returns one range for each step. A step without a point continues the point before it, which is a reading or a gap. */
export function sparkRanges({ at, least, greatest }: Pick<ViewerTrace, 'at' | 'least' | 'greatest'>, step: number): Range[] {
  const ranges: Range[] = [];
  const first = Math.floor((at[0] ?? 0) / step);
  let last: Range = null;
  for (const [point, time] of at.entries()) {
    const place = Math.floor(time / step) - first;
    while (ranges.length < place) ranges.push(last);
    const low = least[point] ?? null;
    const high = greatest[point] ?? null;
    last = low === null || high === null ? null : [low, high];
    const known = ranges[place];
    ranges[place] = known && last ? [Math.min(known[0], last[0]), Math.max(known[1], last[1])] : (known ?? last);
  }
  return ranges;
}
