/**
 * Calculations for the x-axis of the chart viewer. The range is the visible interval, and the extent is the interval that contains all the
 * data. This file defines named ranges such as "yesterday", and computes the new range after zooming or panning.
 */

import { DAY_MS } from '../../../core/base/durations.ts';
import { offsetText, type Zone } from '../../../core/dataset/import/time/zones.ts';

/** An interval in Unix milliseconds or row numbers. It includes `from` and excludes `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export interface RangeContext {
  /** The interval that contains all readings and delivery periods. */
  readonly extent: Range;
  /** The latest periods of a feed or a subscription. */
  readonly recent: Range | null;
  readonly nowMs: number;
  readonly zone: Zone;
}

const HOUR_MS = 3_600_000;
const SPAN_MIN = 2;

const last =
  (spanMs: number) =>
  ({ nowMs }: RangeContext) => ({ from: nowMs - spanMs, to: nowMs });

/**
 * Defines a range of whole calendar days in the viewer's time zone. `days` receives a Date whose UTC fields hold today's local date.
 * It returns the first day and the day after the last, as offsets from today.
 */
const calendar =
  (days: (today: Date) => readonly [number, number]) =>
  ({ nowMs, zone }: RangeContext) => {
    const today = Math.floor((nowMs + zone.offsetAt(Math.floor(nowMs / 1000)) * 1000) / DAY_MS);
    const midnight = (day: number) => day * DAY_MS - zone.offsetOf((day * DAY_MS) / 1000) * 1000;
    const [first, end] = days(new Date(today * DAY_MS));
    return { from: midnight(today + first), to: midnight(today + end) };
  };

export const namedRanges = {
  all: ({ extent }) => extent,
  newest: ({ extent, recent }) => recent ?? { from: Math.max(extent.from, extent.to - DAY_MS), to: extent.to },
  quarterHour: last(HOUR_MS / 4),
  hour: last(HOUR_MS),
  day: last(DAY_MS),
  week: last(7 * DAY_MS),
  month: last(30 * DAY_MS),
  today: calendar(() => [0, 1]),
  yesterday: calendar(() => [-1, 0]),
  previousWeek: calendar((today) => {
    const monday = -((today.getUTCDay() + 6) % 7);
    return [monday - 7, monday];
  }),
  previousMonth: calendar((today) => {
    const first = 1 - today.getUTCDate();
    const length = new Date(today.getTime() + (first - 1) * DAY_MS).getUTCDate();
    return [first - length, first];
  }),
} satisfies Record<string, (context: RangeContext) => Range>;
export type RangeName = keyof typeof namedRanges;

/** Either a fixed range, or a named range, which moves with the clock and with new readings. */
export type RangeChoice = RangeName | Range;

export const clamp = (value: number, least: number, greatest: number) => Math.max(least, Math.min(greatest, value));
export const covers = (outer: Range, inner: Range) => outer.from <= inner.from && outer.to >= inner.to;
export const shifted = ({ from, to }: Range, by: number): Range => ({ from: from + by, to: to + by });
export const overlaps = (one: Range, other: Range) => one.from < other.to && other.from < one.to;

/**
 * Returns the part of the range that has data, if that part is less than 95% of the range. Time in the future is not counted.
 * Returns null if the data covers more, or nothing at all.
 */
export function partWithData(range: Range, extent: Range, nowMs: number): Range | null {
  const part = { from: Math.max(range.from, extent.from), to: Math.min(range.to, extent.to) };
  return overlaps(range, extent) && part.to - part.from < 0.95 * (Math.min(range.to, nowMs) - range.from) ? part : null;
}

/** Returns how far `at` lies along the range, from 0 to 1. */
export const fractionOf = (at: number, { from, to }: Range) => clamp((at - from) / (to - from), 0, 1);

/** Returns the smallest range with whole numbers that holds all ranges. */
export function union(ranges: readonly Range[]): Range {
  return { from: Math.floor(Math.min(...ranges.map(({ from }) => from))), to: Math.ceil(Math.max(...ranges.map(({ to }) => to))) };
}

/**
 * Returns the range between two positions, in either order.
 * Its ends are rounded to hours, minutes or seconds if that moves them by only a few pixels.
 */
export function between(one: number, other: number): Range {
  const step = [HOUR_MS, 60_000, 1000].find((each) => each * 100 <= Math.abs(other - one)) ?? 1;
  const from = Math.round(Math.min(one, other) / step) * step;
  return { from, to: Math.max(from + SPAN_MIN, Math.round(Math.max(one, other) / step) * step) };
}

/** Zooms by multiplying the range's length by `factor`. The position `at` stays at the same point on the screen. */
export function zoomed(range: Range, extent: Range, factor: number, at = (range.from + range.to) / 2): RangeChoice {
  const span = (factor > 1 ? Math.ceil : Math.floor)((range.to - range.from) * factor);
  // Snap to the whole extent from 95% on. Rounding can shorten a range a little, and zooming out must still undo zooming in.
  if (factor > 1 && span >= 0.95 * (extent.to - extent.from)) return 'all';
  const limits = union([range, extent]);
  const from = clamp(at - span * fractionOf(at, range), limits.from, limits.to - span);
  return between(from, from + span);
}

/** Moves the range by a fraction of its length, but not away from the data. */
export function moved(range: Range, extent: Range, fraction: number): Range {
  const limits = union([range, extent]);
  const by = clamp(Math.round((range.to - range.from) * fraction), limits.from - range.from, limits.to - range.to);
  return shifted(range, by);
}

/** Writes an ISO 8601 time in another zone, with all digits of its seconds. A text without an offset stays as it is. */
export function isoInZone(iso: string, zone: Zone): string {
  const [, clock, fraction = '', written] = /^(\d{4}-\d\d-\d\dT[\d:]+)(\.\d+)?(Z|[+-]\d\d:\d\d)$/.exec(iso) ?? [];
  const ms = Date.parse(`${clock}${written}`);
  if (Number.isNaN(ms)) return iso;
  const offset = zone.offsetAt(ms / 1000);
  // ISO 8601 cannot write the offsets with seconds that some zones had long ago.
  if (offset % 60 !== 0) return iso;
  return `${new Date(ms + offset * 1000).toISOString().slice(0, 19)}${fraction}${offset === 0 ? 'Z' : offsetText(offset)}`;
}
