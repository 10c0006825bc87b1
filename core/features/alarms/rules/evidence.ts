/** Reduces a delivered period or a status message to what alarms need: the spans beyond a limit, and each column's latest value. */
import { visibleLine } from '../../../base/visible-text.ts';
import { EMPTY, type Table } from '../../../dataset/table/table.ts';
import { rowTimes } from '../../feeds/rules/coverage.ts';
import type { Template, TemplateColumn } from '../../feeds/rules/template.ts';
import { type PeriodRange, periodAt, periodRange } from '../../periods/rules/periods.ts';
import { excess, type Limit, type Side, sides } from './limits.ts';
import type { ColumnStatus } from './machine-status.ts';
import { calmMsOf, type Span } from './spans.ts';

const TEXT_LENGTH_MAX = 32;

export interface Sample {
  readonly position: number;
  readonly value: number | string;
  readonly atMs: number;
  /** The value that stands for the period in a trend. Null for a text. */
  readonly summary: number | null;
}

export interface Evidence {
  /** The delivered period, or null for a status message. */
  readonly period: number | null;
  readonly samples: Sample[];
  readonly outside: { readonly column: string; readonly side: Side; readonly span: Span }[];
}

export const emptyEvidence = (period: number | null): Evidence => ({ period, samples: [], outside: [] });

/** Values of the wrong kind, or dated after the status, are ignored. Old ones count, because a machine's clock can be slow. */
export function statusEvidence(columns: readonly ColumnStatus[], statusMs: number, template: Template, limits: readonly Limit[]): Evidence {
  const { cadence } = template;
  const rowMs = Math.ceil(cadence.every?.ms ?? 1);
  const evidence = emptyEvidence(null);
  for (const [position, { kind }] of template.columns.entries()) {
    const cells = columns[position];
    if (!cells || (kind === 'number') !== (cells.length === 3) || cells.some(([, atMs]) => atMs > statusMs)) continue;
    const [[latest, latestMs]] = cells;
    evidence.samples.push({ position, value: latest, atMs: latestMs, summary: typeof latest === 'number' ? latest : null });

    const limit = limits.find(({ positions }) => positions.includes(position));
    if (limit === undefined || cells.length === 1) continue;
    for (const [value, atMs] of cells) {
      const side = sides.find((each) => excess(each, limit[each] ?? value, value) > 0);
      if (side === undefined) continue;
      const toMs = Math.min(atMs + rowMs, periodRange(cadence, periodAt(cadence, atMs)).toMs);
      evidence.outside.push({ column: limit.column, side, span: { fromMs: atMs, startMs: atMs, toMs, worst: { value, atMs } } });
    }
  }
  return evidence;
}

/** Columns that differ from the template's, and rows outside the period, are ignored. */
export async function periodEvidence(table: Table, period: number, template: Template, limits: readonly Limit[]): Promise<Evidence> {
  const range = periodRange(template.cadence, period);
  const offsets = await rowTimes(table, range.fromMs);
  const times = offsets.map((ms) => (ms >= 0 && ms < range.toMs - range.fromMs ? range.fromMs + Math.floor(ms) : Number.NaN));
  const evidence = emptyEvidence(period);
  for (const [position, column] of template.columns.entries()) {
    const found = table.columns[position + 1];
    if (found?.title !== column.title || found.kind !== column.kind || found.unit !== column.unit) continue;
    if (column.kind === 'text') {
      const last = await lastText(table, position + 1, times);
      if (last !== undefined) evidence.samples.push({ position, ...last, summary: null });
      continue;
    }

    const series = await readSeries(table, position + 1, times);
    const value = series.values.at(-1);
    if (value === undefined) continue;
    evidence.samples.push({ position, value, atMs: series.times.at(-1) as number, summary: summarize(column, series.values) });
    const limit = limits.find(({ positions }) => positions.includes(position));
    for (const side of sides) {
      if (limit === undefined || limit[side] === null) continue;
      for (const span of findSpans(series, side, limit[side], range, template)) evidence.outside.push({ column: limit.column, side, span });
    }
  }
  return evidence;
}

interface Series {
  readonly times: number[];
  readonly values: number[];
}

async function readSeries(table: Table, position: number, times: Float64Array): Promise<Series> {
  const exponent = `e${-(table.columns[position]?.decimals ?? 0)}`;
  const series: Series = { times: [], values: [] };
  let row = 0;
  for await (const block of table.integers(position))
    for (const cell of block) {
      const atMs = times[row++] as number;
      if (cell === EMPTY || Number.isNaN(atMs)) continue;
      series.times.push(atMs);
      // Parsing rounds as a limit's text does, so a value that equals its limit is never outside.
      series.values.push(Number(cell + exponent));
    }
  return series;
}

async function lastText(table: Table, position: number, times: Float64Array) {
  let last: { text: string; atMs: number } | undefined;
  let row = 0;
  for await (const block of table.texts(position))
    for (const text of block) {
      const atMs = times[row++] as number;
      if (text !== '' && !Number.isNaN(atMs)) last = { text, atMs };
    }
  return last && { value: visibleLine(last.text.slice(0, TEXT_LENGTH_MAX).toWellFormed()), atMs: last.atMs };
}

function summarize({ take }: TemplateColumn, values: readonly number[]): number {
  if (take === 'last') return values.at(-1) as number;
  if (take === 'max' || take === 'min') return values.reduce((left, right) => Math[take](left, right));
  return Number((values.reduce((sum, value) => sum + value) / values.length).toPrecision(9));
}

/** A value counts until the next one, or until the period's end. */
function findSpans({ times, values }: Series, side: Side, limit: number, range: PeriodRange, template: Template): Span[] {
  const spans: Span[] = [];
  for (const [row, value] of values.entries()) {
    if (excess(side, limit, value) <= 0) continue;
    const atMs = times[row] as number;
    const toMs = Math.max(atMs + 1, times[row + 1] ?? range.toMs);
    const last = spans.at(-1);
    if (last === undefined || atMs - last.toMs >= calmMsOf(template)) {
      spans.push({ fromMs: row === 0 ? range.fromMs : atMs, startMs: atMs, toMs, worst: { value, atMs } });
      continue;
    }
    last.toMs = Math.max(last.toMs, toMs);
    if (excess(side, last.worst.value, value) > 0) last.worst = { value, atMs };
  }
  return spans;
}
