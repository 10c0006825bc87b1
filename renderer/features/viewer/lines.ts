/** The series that the viewer shows, and how they share its panels. */
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { ViewerSeries, ViewerSubject, ViewerTrace } from '../../../core/operations/viewer.ts';
import type { AskedRange } from '../received/asked-range.ts';

export interface NamedSubject {
  readonly subject: ViewerSubject;
  readonly name: string;
}

/** The ids of the series that are shown of one subject. */
export interface Selection extends NamedSubject {
  readonly ids: readonly string[];
}

export interface Line extends ViewerSeries {
  readonly key: string;
  readonly subject: ViewerSubject;
  /** The title and the unit. In a comparison, it begins with the subject's name. In a fleet, it is the machine's name. */
  readonly label: string;
  /** The name of a design token. */
  readonly colour: string;
  readonly isDashed: boolean;
  readonly band: AskedRange | undefined;
  /** What was added to the times of `trace` to align its start. */
  readonly shift: number;
  /** Undefined while it loads. */
  readonly trace: ViewerTrace | undefined;
}

const COLOURS = 8;
export const FIRST_SERIES_MAX = 6;
const FIRST_PANELS_MAX = 4;

export const keyOf = (subject: ViewerSubject, series = '') =>
  JSON.stringify([subject.kind, subject.id, subject.kind === 'fleet' && subject.machine, series]);
export const isLive = ({ kind }: ViewerSubject) => kind !== 'dataset' && kind !== 'purchase';
export const strokeOf = (place: number) => ({ colour: `--series-${place % COLOURS}`, isDashed: place >= COLOURS });

/** Series with one unit share a panel. Two series without a unit may measure anything, so their names must end alike. */
export function panelOf({ title, unit }: Pick<ViewerSeries, 'title' | 'unit'>): string {
  return unit === ''
    ? `name ${title
        .toLowerCase()
        .split(/[/.](?=\p{L})/u)
        .at(-1)}`
    : `unit ${unitForPeople(unit)}`;
}

/** Returns the ids of the first series, as many as stay readable together. */
export function firstIds(series: readonly ViewerSeries[]): string[] {
  const panels = [...new Set(series.map(panelOf))].slice(0, FIRST_PANELS_MAX);
  return series
    .filter((each) => panels.includes(panelOf(each)))
    .slice(0, FIRST_SERIES_MAX)
    .map(({ id }) => id);
}

/** Returns what the cursor shows at `at`. Summarised points are narrower than the pointer, so it joins those around it. */
export function valuesAt(trace: ViewerTrace, at: number, reach: number) {
  const nearest = pointAt(trace, at, reach);
  if (nearest === undefined) return undefined;
  const indexes = trace.at.flatMap((place, index) =>
    index === nearest || (!trace.isExact && Math.abs(place - at) <= reach / 2) ? index : [],
  );
  return {
    at: trace.at[nearest] as number,
    least: Math.min(...indexes.flatMap((index) => trace.least[index] ?? [])),
    greatest: Math.max(...indexes.flatMap((index) => trace.greatest[index] ?? [])),
  };
}

/** Returns the index of the point that is nearest to `at`. In a gap and beyond the ends, the point must be within `reach`. */
function pointAt(trace: ViewerTrace, at: number, reach: number): number | undefined {
  const before = trace.at.findLastIndex((place) => place <= at);
  const hasValue = (index: number) => typeof trace.mean[index] === 'number';
  const distance = (index: number) => Math.abs((trace.at[index] as number) - at);
  const isOnLine = hasValue(before) && hasValue(before + 1);
  return [before - 1, before, before + 1, before + 2]
    .filter((index) => hasValue(index) && (isOnLine || distance(index) <= reach))
    .toSorted((one, other) => distance(one) - distance(other))[0];
}
