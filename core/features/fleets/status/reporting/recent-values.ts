/**
 * Finds the latest, lowest and highest value of each column in a machine's recent rows.
 * Invariant: it builds only whole rows of allowed periods, by the same rules as the periods' tables.
 */
import type { JournalReader } from '../../../../dataset/readings/readings.ts';
import { convertedTable, type MadeTable, tableOfReadings } from '../../../../dataset/readings/table-of-readings.ts';
import { powerOfTen } from '../../../../dataset/table/integers.ts';
import { type Column, EMPTY } from '../../../../dataset/table/table.ts';
import type { ColumnStatus } from '../../../alarms/rules/machine-status.ts';
import { SETTLE_MS, WINDOW_MS } from '../../../alarms/rules/status-rules.ts';
import { columnsAt } from '../../../feeds/selling/corrected-columns.ts';
import { readColumns } from '../../../feeds/selling/period-table.ts';
import type { StoredFeed } from '../../../feeds/selling/records.ts';
import { type Cadence, type PeriodRange, periodAt, periodRange } from '../../../periods/rules/periods.ts';

type Shape = Pick<StoredFeed, 'columns' | 'corrections' | 'cadence'>;

/** A time with whole rows, and the reader for it. */
export interface Rows extends PeriodRange {
  readonly journal: Pick<JournalReader, 'read'>;
}

/** `ranges` are in the order of their times. @throws AppError `JOURNAL_*`, `READINGS_*` */
export async function recentValues(ranges: readonly Rows[], feed: Shape, isAllowed: (period: number) => boolean): Promise<ColumnStatus[]> {
  const { cadence } = feed;
  let found: ColumnStatus[] = feed.columns.map(() => null);
  for (const { journal, fromMs: startMs, toMs: endMs } of ranges)
    for (let period = periodAt(cadence, startMs); startMs < endMs && period <= periodAt(cadence, endMs - 1); period++) {
      if (!isAllowed(period)) continue;
      const { fromMs, toMs } = periodRange(cadence, period);
      const columns = columnsAt(feed, period);
      const readings = await readColumns(journal, columns, { fromMs: Math.max(fromMs, startMs), toMs: Math.min(toMs, endMs) });
      const unconverted = tableOfReadings(columns, readings, { ...cadence, fromMs, skipsUnfit: true });
      if (unconverted === null) continue;
      const table = convertedTable(unconverted, columns);
      found = found.map((known, position) => cellsOf(table, position + 1).reduce(withCell, known));
    }
  return found;
}

/** Returns the time that the recent finished rows cover. */
export function recentRange(cadence: Cadence, nowMs: number): PeriodRange {
  const toMs = rowStart(cadence, nowMs - SETTLE_MS);
  return { fromMs: rowStart(cadence, toMs - WINDOW_MS), toMs };
}

export function rowStart(cadence: Cadence, ms: number): number {
  const { fromMs } = periodRange(cadence, periodAt(cadence, ms));
  return ms - ((ms - fromMs) % (cadence.every?.ms ?? 1));
}

type Cell = [value: number | string, atMs: number];

/** Yields the filled cells of a column, oldest first. */
function* cellsOf({ columns, cells }: MadeTable, position: number): Generator<Cell> {
  const { decimals } = columns[position] as Column;
  const stepsPerSecond = powerOfTen((columns[0] as Column).decimals);
  for (const [row, time] of (cells[0] as BigInt64Array).entries()) {
    const cell = cells[position]?.[row] ?? '';
    if (cell === '' || cell === EMPTY) continue;
    yield [typeof cell === 'string' ? cell : Number(`${cell}e${-decimals}`), Number((1000n * time) / stepsPerSecond)];
  }
}

function withCell(known: ColumnStatus, [value, atMs]: Cell): ColumnStatus {
  if (typeof value === 'string') return [[value, atMs]];
  const latest: [number, number] = [value, atMs];
  if (known?.length !== 3) return [latest, latest, latest];
  const [, lowest, highest] = known;
  return [latest, value <= lowest[0] ? latest : lowest, value >= highest[0] ? latest : highest];
}
