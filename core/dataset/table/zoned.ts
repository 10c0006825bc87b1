/**
 * Converts a table whose times are stored as written (`UNKNOWN_ZONE`) to UTC, with the same result as an import that knew the zone.
 * The stored rows are sorted by their written times, so rows near a change of the clocks can change places.
 */
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { type RepeatedHour, ZoneClock } from '../import/time/zone-clock.ts';
import type { Zone } from '../import/time/zones.ts';
import { BLOCK_ROWS, SPREAD_MAX } from './constants.ts';
import { cellText } from './csv.ts';
import type { BlockTable } from './cut-plan.ts';
import { type Cells, UNKNOWN_ZONE } from './exported.ts';
import { cellsAt } from './merged-rows.ts';
import { blockCount, blockRows } from './payload.ts';
import { type Column, EMPTY } from './table.ts';

const HOUR = 3600;
/** Rows can change places only within this many seconds of a change of the clocks. */
const NEAR_CHANGE = 2 * HOUR;
/** A repeated hour with this many times the rows of its neighbours holds readings of both summer and standard time. */
const DENSITY_OF_BOTH = 1.4;

/** A row of the stored table with its time in UTC. */
interface TimedRow {
  readonly row: number;
  readonly time: bigint;
}

export interface ZonePlan {
  /** The rows near a change of the clocks, by the row that each becomes. */
  readonly moved: ReadonlyMap<number, TimedRow>;
  /** The number of rows in the hour that the clocks skip. */
  readonly skipped: number;
}

/**
 * Unless the rows are in the order of their file, the sorting may have mixed the two passes of a repeated hour.
 * @throws AppError `DATASET_HOUR_UNCLEAR`, `DATASET_ZONE_NOT_SET`
 */
export async function planZone(table: BlockTable, zone: Zone, answer: RepeatedHour | undefined, isInFileOrder: boolean): Promise<ZonePlan> {
  const position = table.columns.findIndex((column) => column.kind === 'time' && column.zone === UNKNOWN_ZONE);
  const column = table.columns[position];
  if (column === undefined) return { moved: new Map(), skipped: 0 };

  const survey = new ZoneClock(zone, new Map());
  const rowsInHour = new Map<number, number>();
  const repeatedRows = new Map<number | undefined, number>();
  const eachTime = async (visit: (row: number, cell: bigint, clock: number) => void) => {
    for (let block = 0; block < blockCount(table.rows); block++)
      for (const [at, cell] of (await table.integerBlock(position, block)).entries())
        if (cell !== EMPTY) visit(block * BLOCK_ROWS + at, cell, secondsOf(cell, column));
  };
  await eachTime((_row, _cell, clock) => {
    survey.offsetOf(clock, '');
    const hour = Math.floor(clock / HOUR);
    rowsInHour.set(hour, (rowsInHour.get(hour) ?? 0) + 1);
    if (zone.offsetsOf(clock).length > 1) repeatedRows.set(zone.changeNear(clock), (repeatedRows.get(zone.changeNear(clock)) ?? 0) + 1);
  });
  for (const clock of survey.unclear) {
    const [before = 0, own = 0, after = 0] = [-1, 0, 1].map((hours) => rowsInHour.get(Math.floor(clock / HOUR) + hours));
    // The program that wrote the file may have sorted the two passes into each other too.
    const isDense = before + after > 0 && own >= DENSITY_OF_BOTH * Math.max(before, after);
    const mayHaveBoth = isDense || (!isInFileOrder && repeatedRows.get(zone.changeNear(clock)) !== 1);
    if (mayHaveBoth || answer === undefined) throw unclearHour(clock, mayHaveBoth);
  }

  const clocks = new ZoneClock(zone, survey.settle(answer));
  const near: TimedRow[] = [];
  await eachTime((row, cell, clock) => {
    const offset = clocks.offsetOf(clock, '');
    const isNear = Math.abs(clock - offset - (zone.changeNear(clock) ?? Infinity)) <= NEAR_CHANGE;
    if (isNear) near.push({ row, time: shifted(cell, offset, column) });
  });
  const sorted = near.toSorted((left, right) => Number(left.time - right.time));
  return { moved: new Map(near.map(({ row }, index) => [row, sorted[index] as TimedRow])), skipped: clocks.skipped };
}

function unclearHour(clock: number, mayHaveBoth: boolean): AppError {
  const time = cellText({ kind: 'time', decimals: 0, zone: UNKNOWN_ZONE }, BigInt(Math.floor(clock)));
  if (mayHaveBoth)
    return zoneNotSet(say`The hour around ${time} repeats when summer time ends, and the dataset does not show which readings came first.`);
  return new AppError('DATASET_HOUR_UNCLEAR', {
    what: say`The time ${time} occurs twice when summer time ends, but the dataset has it only once.`,
    consequence: 'Nothing was changed.',
    remedy:
      'Say whether that hour is in summer time or standard time. If the logger does not use summer time, choose an offset such as +01:00. If the hour has readings of both, import the file again with its zone.',
  });
}

/** Passes the converted blocks to `put`, and returns the new columns. @throws AppError `DATASET_ZONE_NOT_SET` */
export async function convertToZone(table: BlockTable, zone: Zone, { moved }: ZonePlan, put: (block: Cells[]) => void): Promise<Column[]> {
  const checks = table.columns.map(limitCheck);
  for (let block = 0; block < blockCount(table.rows); block++) {
    const moves = Array.from({ length: blockRows(table.rows, block) }, (_, at) => moved.get(block * BLOCK_ROWS + at));
    const rows = moves.map((move, at) => move?.row ?? block * BLOCK_ROWS + at);
    const converted = await Array.fromAsync(table.columns.entries(), async ([position, column]) => {
      const cells = await cellsAt(table, position, rows);
      if (column.zone !== UNKNOWN_ZONE || Array.isArray(cells)) return cells;
      // In a column other than the rows' time, a repeated time counts as summer time.
      const inUtc = (cell: bigint) => (cell === EMPTY ? cell : shifted(cell, zone.offsetOf(secondsOf(cell, column)), column));
      const times = cells.map((cell, at) => (column.kind === 'time' ? moves[at]?.time : undefined) ?? inUtc(cell));
      checks[position]?.(times);
      return times;
    });
    put(converted);
  }
  return table.columns.map(({ zone: _, ...column }) =>
    column.kind === 'time' && zone.name !== 'UTC' ? { ...column, zone: zone.name } : column,
  );
}

/** Returns a function that checks a column's blocks. Times with many decimal places may have no room for the hour that a zone adds. */
function limitCheck({ kind, title }: Column): (cells: BigInt64Array) => void {
  let least: bigint | undefined;
  let greatest: bigint | undefined;
  return (cells) => {
    for (const cell of cells) {
      if (cell === EMPTY) continue;
      const isUnsorted = kind === 'time' && cell < (greatest ?? cell);
      // A time column limits the step from one row to the next, and a number column its whole range.
      if (kind === 'time') least = greatest;
      if (least === undefined || cell < least) least = cell;
      if (greatest === undefined || cell > greatest) greatest = cell;
      if (isUnsorted || greatest - least > SPREAD_MAX)
        throw zoneNotSet(say`In this zone, the times of "${title}" cannot be stored with their present precision.`);
    }
  };
}

function secondsOf(cell: bigint, { decimals }: Column): number {
  return Number(cell) / 10 ** decimals;
}

function shifted(cell: bigint, offset: number, { decimals }: Column): bigint {
  return cell - BigInt(Math.round(offset * 10 ** decimals));
}

export function zoneNotSet(what: Sentence, remedy = say`Import the file again, and give its zone there.`): AppError {
  return new AppError('DATASET_ZONE_NOT_SET', { what, consequence: 'Nothing was changed.', remedy });
}
