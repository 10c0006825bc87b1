/**
 * The quality tests of a dry run. For each test, it reports what was found in the buyer's unit, and where the table fails.
 * It also looks for a period without the faults.
 */
import { numberCells } from '../../dataset/table/cells.ts';
import { millisecondsOf } from '../../dataset/table/cut-plan.ts';
import { powerOfTen } from '../../dataset/table/integers.ts';
import { type Column, EMPTY, type Table } from '../../dataset/table/table.ts';
import type { Fraction } from '../../dataset/table/units.ts';
import { exactDecimal, formatRounded, inUnit } from '../conditions/in-unit.ts';
import { type AskedTest, type Requirement, testsAsked } from '../conditions/requirement.ts';
import { encodeTest } from './encoding.ts';
import type { Stretch, TestResult } from './evaluate.ts';
import type { Fault, TriedTest } from './findings.ts';
import { type FailedTest, longestPassingRows } from './passing-rows.ts';
import { evaluateTests } from './table-tests.ts';

/** A time range as a cut takes it, and its number of rows. An end is missing where the table itself ends. */
export interface PassingPeriod {
  readonly fromMs?: number;
  readonly toMs?: number;
  readonly rows: number;
}

export interface TestsTrial {
  /** The results for each slot, in the order of its tests. A slot without a fitting column has none. */
  readonly slots: readonly (readonly TriedTest[])[];
  /** The longest period that passes the tests with faults. It may miss other conditions. Null if the table has no times. */
  readonly passing: PassingPeriod | null;
}

const FIRST_VALUE = 2;
const precision = { decimals: 2, digits: 4 };

/** `positions` has the table's column for each slot. */
export async function tryTests(table: Table, requirement: Requirement, positions: readonly (number | null)[]): Promise<TestsTrial> {
  const results = await evaluateTests(table, requirement, positions);
  const slots = requirement.slots.map((): TriedTest[] => []);
  const failed: FailedTest[] = [];
  const cellsBySlot: FailedTest['column'][] = [];
  for (const [index, asked] of testsAsked(requirement).entries()) {
    const result = results[index];
    if (!result) continue;
    const position = positions[asked.slot] as number;
    const column = table.columns[position] as Column;
    const test = encodeTest(asked.test, asked.unit, column);
    let faults: Fault[] = [];
    // If a test demands a number of events, the other readings are no faults.
    if (!result.holds && (asked.test.test === 'flat' || test.goodPerMillion > 0n) && result.stretches.length > 0) {
      const cells = cellsBySlot[asked.slot] ?? (await numberCells(() => table.integers(position), table.rows));
      cellsBySlot[asked.slot] = cells;
      failed.push({ test, column: cells });
      faults = await locateFaults(table, result.stretches, cells, (stored) => readingIn(asked.unit, column, stored));
    }
    slots[asked.slot]?.push({ holds: result.holds, found: figureFound(asked, column, result), faults });
  }
  return { slots, passing: failed.length === 0 ? null : await passingPeriod(table, failed) };
}

/** A figure gets enough digits to show on which side of the test's bound it lies. */
function figureFound({ test, unit }: AskedTest, column: Column, { readings, bad, longestBadRun, deviation }: TestResult): string {
  if (test.test === 'flat') return String(longestBadRun + 1);
  if (test.test === 'jumps') return String(bad);
  if (test.test === 'deviation') {
    const [top, bottom] = readingIn(unit, column, exactDecimal(deviation.toFixed(12)) as Fraction);
    // A deviation ignores the offset of a unit.
    const [zeroTop, zeroBottom] = readingIn(unit, column, [0n, 1n]);
    const size: Fraction = [top * zeroBottom - zeroTop * bottom, bottom * zeroBottom];
    const bound = test.atMost !== undefined && Number(size[0]) / Number(size[1]) > Number(test.atMost) ? test.atMost : test.atLeast;
    return formatRounded(size, precision, exactDecimal(bound ?? ''));
  }
  const inRange = test.atMost === undefined ? readings - bad : bad;
  const bound = (test.atLeast ?? test.moreThan ?? test.atMost) as string;
  if (!bound.endsWith('%')) return String(inRange);
  return `${formatRounded([100n * BigInt(inRange), BigInt(readings)], precision, exactDecimal(bound.slice(0, -1)))}%`;
}

/** Converts a column's stored value to `unit`. */
function readingIn(unit: string, { unit: ownUnit, decimals }: Column, [top, bottom]: Fraction): Fraction {
  return inUnit(decimals < 0 ? [top * powerOfTen(-decimals), bottom] : [top, bottom * powerOfTen(decimals)], ownUnit, unit);
}

async function locateFaults(
  table: Table,
  stretches: readonly Stretch[],
  column: FailedTest['column'],
  convert: (stored: Fraction) => Fraction,
): Promise<Fault[]> {
  const ends = stretches.flatMap(({ firstRow, lastRow }) => [firstRow, lastRow]);
  const times = await timesOfRows(table, ends);
  const format = (cell: number) => formatRounded(convert([column.least + BigInt(cell - FIRST_VALUE), 1n]), precision);
  return stretches.map(({ firstRow, lastRow }) => {
    const cells = column.cells.subarray(firstRow, lastRow + 1).filter((cell) => cell >= FIRST_VALUE);
    const firstMs = times.get(firstRow);
    const lastMs = times.get(lastRow);
    return {
      firstRow: firstRow + 1,
      lastRow: lastRow + 1,
      period: firstMs === undefined || lastMs === undefined ? null : { firstMs, lastMs },
      least: format(cells.reduce((one, other) => Math.min(one, other))),
      greatest: format(cells.reduce((one, other) => Math.max(one, other))),
    };
  });
}

async function passingPeriod(table: Table, failed: readonly FailedTest[]): Promise<PassingPeriod | null> {
  const rows = table.columns.some(({ kind }) => kind === 'time') ? longestPassingRows(failed, table.rows) : null;
  if (rows === null) return null;
  const { firstRow, lastRow } = rows;
  const times = await timesOfRows(table, [firstRow - 1, firstRow, lastRow + 1]);
  const firstMs = times.get(firstRow);
  const beforeMs = times.get(firstRow - 1);
  const toMs = times.get(lastRow + 1);
  if (firstMs === undefined) return null;
  return {
    // The last row of a fault can have the same time as the row after it.
    ...(beforeMs !== undefined && { fromMs: Math.max(firstMs, beforeMs + 1) }),
    ...(toMs !== undefined && { toMs }),
    rows: lastRow - firstRow + 1,
  };
}

/** Returns the Unix milliseconds of those `rows` that exist and have a time. */
async function timesOfRows(table: Table, rows: readonly number[]): Promise<Map<number, number>> {
  const times = new Map<number, number>();
  const position = table.columns.findIndex(({ kind }) => kind === 'time');
  const column = table.columns[position];
  if (column === undefined) return times;
  let start = 0;
  for await (const block of table.integers(position)) {
    for (const row of rows) {
      const time = block[row - start] ?? EMPTY;
      if (time !== EMPTY) times.set(row, millisecondsOf(time, column.decimals));
    }
    start += block.length;
  }
  return times;
}
