/**
 * A fleet collects the readings of many similar machines, and its template says which ranges of values and how many readings are expected.
 * This file checks one delivered period (such as one machine's hour) against the template, and describes the first violation
 * (docs/spec/fleets.md, "Invited machines").
 */
import { z } from 'zod';
import { type Sentence, say } from '../../../base/sentence.ts';
import { compareDecimals, type Decimal, formatDecimal, parseDecimal } from '../../../dataset/decimal.ts';
import { intervalText } from '../../../dataset/table/intervals.ts';
import { EMPTY, type Table } from '../../../dataset/table/table.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { type PeriodRange, periodRange } from '../../periods/rules/periods.ts';
import { deliveryBound, tooManyRows } from '../../periods/rules/size-bound.ts';
import { neededValues, rowTimes } from './coverage.ts';
import { rangeOf, type Template, type TemplateColumn } from './template.ts';

/** The first expectation that a period violates. We store the figures and not a message, so that the wording can change later. */
export const missSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('range'),
    title: z.string(),
    unit: z.string(),
    value: z.string(),
    low: z.string(),
    high: z.string(),
    atMs: z.int(),
  }),
  z.strictObject({ kind: z.literal('excess'), found: z.int(), allowed: z.int() }),
  z.strictObject({ kind: z.literal('rows'), found: z.int(), needed: z.int() }),
  z.strictObject({ kind: z.literal('values'), title: z.string(), found: z.int(), needed: z.int() }),
  z.strictObject({ kind: z.literal('gap'), fromMs: z.int(), toMs: z.int(), allowedSeconds: z.int() }),
]);
export type Miss = z.infer<typeof missSchema>;

export const checkResults = ['met', 'outside', 'incomplete'] as const;
export type CheckResult = (typeof checkResults)[number];

interface Extreme {
  readonly cell: bigint;
  readonly row: number;
}

/** What a delivery has in one column of numbers. */
interface Measured {
  readonly column: TemplateColumn;
  readonly count: number;
  readonly decimals: number;
  /** The greatest and the least value, if there is any. */
  readonly extremes: readonly Extreme[];
}

/**
 * Returns the period's first violation of the template, or null if there is none.
 * Too many rows are reported first, and then a value outside its range, because it matters more than missing readings.
 * Optional columns need no values if the machine has no sensor for them (`absent`), or if they were added after this period.
 * The columns in `checkedExtremes` must stay within the range of their measurement.
 */
export async function checkTemplate(
  table: Table,
  template: Template,
  period: number,
  absent: readonly string[],
  checkedExtremes: readonly string[] = [],
): Promise<Miss | null> {
  const { rowsMax } = deliveryBound(template, period);
  if (table.rows > rowsMax) return { kind: 'excess', found: table.rows, allowed: rowsMax };

  const { between, minRows, coverage, maxGapSeconds } = template.promise;
  const range = periodRange(template.cadence, period);
  const times = await rowTimes(table, range.fromMs);
  const boundsOf = (column: TemplateColumn) =>
    checkedExtremes.includes(column.title) ? rangeOf(template, column) : between.find(({ title }) => title === column.title);
  const measured: Measured[] = [];
  for (const [index, column] of template.columns.entries()) {
    const isPromised = column.intervalMs !== undefined || boundsOf(column) !== undefined;
    if (isPromised && !(column.optional && index + 1 >= table.columns.length)) measured.push(await measure(table, index + 1, column));
  }

  // Extremes come first, because they show how far the measurement has really gone.
  const rank = ({ column }: Measured) => (checkedExtremes.includes(column.title) ? 0 : 1);
  for (const { column, decimals, extremes } of measured.toSorted((left, right) => rank(left) - rank(right))) {
    const { title, unit } = column;
    const bounds = boundsOf(column);
    if (bounds === undefined) continue;
    const { low, high } = bounds;
    const outside = extremes.find(({ cell }) => !isBetween({ digits: cell, exponent: -decimals }, low, high));
    if (outside === undefined) continue;
    const atMs = range.fromMs + Math.floor(times[outside.row] as number);
    return { kind: 'range', title, unit, value: formatDecimal({ digits: outside.cell, exponent: -decimals }), low, high, atMs };
  }

  if (table.rows < minRows) return { kind: 'rows', found: table.rows, needed: minRows };
  for (const { column, count } of measured) {
    const { title, intervalMs, optional } = column;
    if (optional && absent.includes(title)) continue;
    // A column with a range needs at least one value, because a sensor without readings does not show that the range was kept.
    const forRange = between.some((each) => each.title === title) ? 1 : 0;
    const needed = coverage === null || intervalMs === undefined ? forRange : neededValues(coverage, range.toMs - range.fromMs, intervalMs);
    if (count < needed) return { kind: 'values', title, found: count, needed };
  }
  return maxGapSeconds === null ? null : gapIn(times, range, maxGapSeconds);
}

/** Counts a column's values, and finds its extremes. A sensor without readings arrives as a text column, and gets a count of 0. */
async function measure(table: Table, position: number, column: TemplateColumn): Promise<Measured> {
  const found = table.columns[position];
  if (found?.kind !== 'number' || found.title !== column.title || found.unit !== column.unit)
    return { column, count: 0, decimals: 0, extremes: [] };
  let least: Extreme | undefined;
  let greatest: Extreme | undefined;
  let count = 0;
  let row = -1;
  for await (const block of table.integers(position))
    for (const cell of block) {
      row++;
      if (cell === EMPTY) continue;
      count++;
      if (least === undefined || cell < least.cell) least = { cell, row };
      if (greatest === undefined || cell > greatest.cell) greatest = { cell, row };
    }
  return { column, count, decimals: found.decimals, extremes: [greatest, least].filter((extreme) => extreme !== undefined) };
}

function isBetween(value: Decimal, low: string, high: string): boolean {
  const boundOf = (text: string) => parseDecimal(text, '.') as Decimal;
  return compareDecimals(value, boundOf(low)) >= 0 && compareDecimals(value, boundOf(high)) <= 0;
}

/**
 * Returns the longest gap between rows if it exceeds the limit, and otherwise null.
 * The times before the first and after the last row are gaps too.
 */
function gapIn(times: Float64Array, { fromMs, toMs }: PeriodRange, allowedSeconds: number): Miss | null {
  let longest = { start: 0, end: 0 };
  for (let row = 0; row <= times.length; row++) {
    const start = times[row - 1] ?? 0;
    const end = times[row] ?? toMs - fromMs;
    if (end - start > longest.end - longest.start) longest = { start, end };
  }
  if (longest.end - longest.start <= 1000 * allowedSeconds) return null;
  return { kind: 'gap', fromMs: fromMs + Math.floor(longest.start), toMs: fromMs + Math.floor(longest.end), allowedSeconds };
}

export function resultOf(miss: Miss | null): CheckResult {
  if (miss === null) return 'met';
  return miss.kind === 'range' || miss.kind === 'excess' ? 'outside' : 'incomplete';
}

export function describeMiss(miss: Miss): Sentence {
  if (miss.kind === 'excess') return tooManyRows(miss.found, miss.allowed);
  if (miss.kind === 'rows') return say`The number of rows is ${miss.found}, and the template asks for ${miss.needed}.`;
  if (miss.kind === 'values')
    return say`The number of values of "${miss.title}" is ${miss.found}, and the template asks for ${miss.needed}.`;
  if (miss.kind === 'gap')
    return say`There is no row from ${new Date(miss.fromMs)} to ${new Date(miss.toMs)}, and the template allows gaps of ${intervalText(1000 * miss.allowedSeconds)}.`;
  const { title, value, low, high, atMs } = miss;
  const unit = miss.unit === '' ? '' : ` ${unitForPeople(miss.unit)}`;
  return say`"${title}" reached ${{ decimal: value }}${unit} at ${new Date(atMs)}. The template's range is ${{ decimal: low }} to ${{ decimal: high }}.`;
}
