/** A span is a stretch of time in which a measurement was beyond one limit. Spans that lie close together form one excursion. */
import { z } from 'zod';
import type { Template } from '../../feeds/rules/template.ts';
import { type PeriodRange, periodAt } from '../../periods/rules/periods.ts';
import { excess, type Side } from './limits.ts';

const CALM_MS = 15 * 60_000;
export const SPANS_MAX = 24;

export const spanSchema = z.object({
  /** From this time on, no value inside the limit is known. It can lie before the start, and then joins the span to the previous one. */
  fromMs: z.int(),
  /** The time of the first row outside. */
  startMs: z.int(),
  toMs: z.int(),
  worst: z.object({ value: z.number(), atMs: z.int() }),
});
export type Span = z.infer<typeof spanSchema>;

/** Returns how long a value must stay inside its limits before the next excursion counts as a new one. */
export const calmMsOf = ({ cadence }: Template): number => Math.max(CALM_MS, 2 * (cadence.every?.ms ?? 0));

/** Combines one or more spans into one. Of equally bad values, the earliest is the worst. */
export function joinSpans(side: Side, spans: readonly Span[]): Span {
  return spans.reduce((left, right) => {
    const isWorse = (excess(side, left.worst.value, right.worst.value) || left.worst.atMs - right.worst.atMs) > 0;
    return {
      fromMs: Math.min(left.fromMs, right.fromMs),
      startMs: Math.min(left.startMs, right.startMs),
      toMs: Math.max(left.toMs, right.toMs),
      worst: isWorse ? right.worst : left.worst,
    };
  });
}

/** Returns the parts of a span before and after a period. */
export function withoutPeriod(span: Span, { fromMs, toMs }: PeriodRange): Span[] {
  if (span.toMs <= fromMs || span.fromMs >= toMs) return [span];
  const before = span.startMs < fromMs ? [{ ...span, toMs: fromMs }] : [];
  const after = span.toMs > toMs ? [{ ...span, fromMs: toMs, startMs: Math.max(span.startMs, toMs) }] : [];
  return [...before, ...after];
}

/** Groups spans into excursions, oldest first. Each has one span for each period, but the oldest periods of a long one share a span. */
export function groupExcursions(side: Side, spans: readonly Span[], template: Template): Span[][] {
  const excursions: Span[][] = [];
  let endMs = -Infinity;
  for (const span of spans.toSorted((left, right) => left.fromMs - right.fromMs)) {
    if (span.fromMs - endMs >= calmMsOf(template)) excursions.push([]);
    excursions.at(-1)?.push(span);
    endMs = Math.max(endMs, span.toMs);
  }
  return excursions.map((excursion) => {
    const byPeriod = Map.groupBy(excursion, ({ startMs }) => periodAt(template.cadence, startMs));
    const joined = [...byPeriod.values()].map((ofPeriod) => joinSpans(side, ofPeriod));
    const oldest = joined.splice(0, Math.max(1, joined.length - SPANS_MAX + 1));
    return [joinSpans(side, oldest), ...joined];
  });
}
