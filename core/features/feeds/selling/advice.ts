/**
 * Computes suggestions and warnings for an owner who sets up a feed.
 * A feed sells a machine's readings in periods, such as hours, and promises buyers how complete each period is.
 * From past readings, this file suggests the coverage (the percentage of expected readings) and the longest gap to promise.
 * It also suggests a fixed interval for the rows if the table would otherwise be too large or have many empty cells.
 */
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { READINGS_MAX } from '../../../dataset/readings/readings.ts';
import { CELLS_MAX } from '../../../dataset/readings/table-of-readings.ts';
import { indexOfFact } from '../../../dataset/table/facts.ts';
import type { KnownColumn } from '../../../proofs/conditions/trial.ts';
import { isRowLength, rowInterval, shortestPeriodMs } from '../../periods/rules/periods.ts';
import type { FeedPlanView } from '../operations/feeds.ts';
import { expectedValues, type FeedPromise } from '../rules/coverage.ts';
import { countedColumns, type Layout, onlyChanges, unknownRateReason } from './conditions.ts';
import { cellInterval, type Rate } from './rates.ts';

const COVERAGES = [95, 90, 80, 70, 50];
const GAP_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 240];
/** A suggested gap is at least this many intervals long, so two consecutive readings may be lost without breaking the promise. */
const GAP_INTERVALS = 3;
const ROW_LENGTHS_MS = [1, 2, 5, 10, 20, 25, 50, 100, 200, 250, 500, ...Array.from({ length: 3600 }, (_, index) => 1000 * (index + 1))];
/**
 * Series whose timestamps differ need separate rows.
 * We treat the series as unaligned if the table has more than this many rows per reading of the fastest series.
 */
const SPLIT_RATIO = 1.1;
/** Allows for the error of a measured rate. */
const TOLERANCE = 0.98;
const NAMES_SHOWN = 5;

/** Reads one of a column's precomputed statistics (its facts), such as the number of values. */
const factOf = (column: KnownColumn | undefined, fact: string) => Number(column?.facts[indexOfFact('time', fact) as number] ?? 0);

/**
 * Suggests round values for the coverage and the longest gap that most past periods meet.
 * The other periods count as outages, and should fail the promise.
 */
export function suggestedPromise(
  promise: FeedPromise,
  layout: Layout,
  periods: readonly (readonly KnownColumn[])[],
): FeedPlanView['suggestedPromise'] {
  const { columns, cadence, rates } = layout;
  const intervalsMs = rates.map((rate) => cellInterval(rate, cadence));
  const rowMs = rowInterval(intervalsMs);
  if (rowMs === null) return { coverage: null, maxGapSeconds: null };

  const lengthMs = shortestPeriodMs(layout);
  const positions = [0, ...countedColumns(promise, columns).map((column) => columns.indexOf(column) + 1)];
  const mostMeet = (test: (known: readonly KnownColumn[]) => boolean) =>
    periods.length === 0 || periods.filter(test).length > periods.length / 2;
  const covers = (known: readonly KnownColumn[], percent: number) =>
    positions.every((at) => 100 * factOf(known[at], 'values') >= percent * expectedValues(lengthMs, intervalsMs[at - 1] ?? rowMs));
  const longestGapMs = ([time]: readonly KnownColumn[]) => {
    const stepMs = 1000 / 10 ** (time?.decimals ?? 0);
    return Math.max(stepMs * factOf(time, 'longestGap'), lengthMs - stepMs * factOf(time, 'span'));
  };

  const coverages = unknownRateReason(promise, layout) === null ? COVERAGES : [];
  const gapsMs = GAP_MINUTES.map((minutes) => 60_000 * minutes).filter((ms) => ms >= GAP_INTERVALS * rowMs && ms <= lengthMs / 2);
  const gapMs = gapsMs.find((ms) => mostMeet((known) => longestGapMs(known) <= ms));
  return {
    coverage: coverages.find((percent) => mostMeet((known) => covers(known, percent))) ?? null,
    maxGapSeconds: gapMs === undefined ? null : gapMs / 1000,
  };
}

/** Suggests a fixed interval for the rows, and how to combine the readings within it. Returns null if none is needed or none fits. */
export function suggestedEvery(layout: Layout): FeedPlanView['suggestedEvery'] {
  const { periodSeconds, zone } = layout.cadence;
  const fastest = layout.rates.reduce((best, rate) => (readingsPerMs(rate) > readingsPerMs(best) ? rate : best));
  const why = reasonForFixedInterval(layout, fastest);
  if (why === null) return null;

  const cycleMs = fastest.intervalMs ?? 1000;
  const longestMs = 1000 * periodSeconds + (zone === null ? 0 : 3_600_000);
  const leastMs = Math.max(TOLERANCE * cycleMs, (longestMs * (layout.columns.length + 1)) / CELLS_MAX);
  const lengths = ROW_LENGTHS_MS.filter((ms) => ms >= leastMs && isRowLength(ms, periodSeconds, zone)).slice(0, 4);
  const ms = lengths.find((length) => fillsRows(fastest, length)) ?? lengths[0];
  if (ms === undefined) return null;
  // If each interval holds only one reading, `last` keeps the values unchanged.
  return { ms, take: TOLERANCE * ms <= cycleMs ? 'last' : 'mean', why };
}

/** Says why the owner should choose an interval for the rows, or returns null. */
function reasonForFixedInterval({ columns, cadence: { periodSeconds, every }, rates }: Layout, fastest: Rate): LocalizedText | null {
  const periodMs = 1000 * periodSeconds;
  const cycles = Math.round(periodMs * readingsPerMs(fastest));
  const rawRows = Math.round(cycles * rowsPerReading(rates, fastest));
  const changing = columns.find((_, index) => rates[index]?.reportsChanges);
  const rows = every === null ? rawRows : Math.min(changing === undefined ? rawRows : Infinity, periodMs / every.ms);
  const cells = rows * (columns.length + 1);

  if (cells > CELLS_MAX) return say`A period would have about ${cells} cells, but a delivery can have at most ${CELLS_MAX}.`;
  if (every !== null) return null;
  if (changing !== undefined) return onlyChanges(changing);
  if (fastest.intervalMs === null || rows <= SPLIT_RATIO * cycles) return null;
  return say`The readings of these series have different timestamps, so a period would have about ${rows} rows for ${cycles} cycles of measurement, with many empty cells.`;
}

/**
 * Estimates the rate of a series.
 * Irregular readings are spread over at least a minute, because a short burst would suggest too high a rate.
 */
function readingsPerMs({ timesMs, intervalMs }: Rate): number {
  return intervalMs === null ? timesMs.length / Math.max(60_000, (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0)) : 1 / intervalMs;
}

function rowsPerReading(rates: readonly Rate[], fastest: Rate): number {
  const fromMs = fastest.timesMs[0] ?? 0;
  const toMs = fastest.timesMs.at(-1) ?? 0;
  const series = rates.map(({ timesMs }) => timesMs.filter((time) => time >= fromMs && time <= toMs));
  const rows = new Set<number>();
  for (const times of series) for (const time of times) rows.add(time);
  return rows.size / Math.max(1, ...series.map(({ length }) => length));
}

/**
 * Whether rows of `rowMs` would be filled evenly.
 * If readings jitter around the borders of the rows, two can fall into one row and leave the next one empty.
 */
function fillsRows({ timesMs, intervalMs, reportsChanges }: Rate, rowMs: number): boolean {
  if (intervalMs === null || reportsChanges) return true;
  const rows = new Set(timesMs.map((time) => Math.floor(time / rowMs)));
  return rows.size >= TOLERANCE * timesMs.length * Math.min(1, intervalMs / rowMs);
}

export function planWarnings(promise: FeedPromise, layout: Layout, price: string): LocalizedText[] {
  const { columns, cadence, rates } = layout;
  const periodMs = 1000 * cadence.periodSeconds;
  const warnings: LocalizedText[] = [];
  const isPromised = promise.coverage !== null || promise.maxGapSeconds !== null;
  if (!isPromised && promise.minRows === 1 && price !== '0')
    warnings.push(say`The feed promises no completeness, so a period with a single row is sold at the full price.`);
  if (isPromised && shortestPeriodMs(layout) < periodMs)
    warnings.push(
      say`The number of readings that you promise per day is based on the shorter day on which summer time begins. All other days are longer, so they can lack the readings of that extra time and still meet the promise.`,
    );

  const counted = promise.coverage === null ? columns : countedColumns(promise, columns);
  const others = columns.filter((column) => !counted.includes(column) && column.series !== null).map(({ title }) => `"${title}"`);
  const names = [...others.slice(0, NAMES_SHOWN), ...(others.length > NAMES_SHOWN ? ['…'] : [])].join(', ');
  if (others.length > 0)
    warnings.push(say`You can promise completeness for at most seven number columns. For ${names}, it is shown but not promised.`);

  const readings = Math.round(rates.reduce((sum, rate) => sum + periodMs * readingsPerMs(rate), 0));
  if (readings > READINGS_MAX)
    warnings.push(
      say`A period would have about ${readings} readings, and the limit is ${READINGS_MAX}. Choose a shorter period or fewer series.`,
    );
  return warnings;
}
