/** A chart's line must not bridge a gap: that would show readings that were never taken. Pure. */
import type { ResponseOf } from '../../../electron/ipc-contract.ts';

type Series = ResponseOf<'table.series'>;

/** The series with an empty point in the middle of each gap. */
export function brokenAt(series: Series, gaps: readonly { readonly from: number; readonly to: number }[]): Series {
  return gaps.reduce((broken, { from, to }) => {
    const { at, minimum, maximum } = broken;
    const middle = (from + to) / 2;
    const place = at.findIndex((time) => time > middle);
    if (place <= 0) return broken;
    return {
      ...broken,
      at: at.toSpliced(place, 0, middle),
      minimum: minimum.toSpliced(place, 0, null),
      maximum: maximum.toSpliced(place, 0, null),
    };
  }, series);
}
