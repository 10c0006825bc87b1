/**
 * The quality tests of a dry run. For each test, it reports what was found in the buyer's unit, and where the table fails.
 * It also looks for a period without the faults.
 */
import { millisecondsOf } from '../../dataset/table/cut-plan.ts';
import { powerOfTen } from '../../dataset/table/integers.ts';
import { type Column, EMPTY, type Table } from '../../dataset/table/table.ts';
import type { Fraction } from '../../dataset/table/units.ts';
import { exactDecimal, formatRounded, inUnit } from '../conditions/in-unit.ts';
import { type Requirement, testsAsked } from '../conditions/requirement.ts';
import { differenceInUnit } from './encoding.ts';
import { type ColumnTest, openReader, type TestResult, testColumn } from './evaluate.ts';
import type { Fault, TriedTest } from './findings.ts';
import { type FailedTest, longestPassingRows } from './passing-rows.ts';
import type { Stretch } from './stretches.ts';
import { columnTests } from './table-tests.ts';

/** A time range as a cut takes it, and its number of rows. An end is missing where the table itself ends. */
export interface PassingPeriod {
  readonly fromMs?: number;
  readonly toMs?: number;
  readonly rows: number;
}

export interface TestsTrial {
  /** The results for each slot, in the order of its tests. A test fails if it lacks a fitting column. */
  readonly slots: readonly (readonly TriedTest[])[];
  /** The longest period that passes the tests with faults. It may miss other conditions. Null if the table has no times. */
  readonly passing: PassingPeriod | null;
}

const FAULTS_MAX = 100;
const precision = { decimals: 2, digits: 4 };

/** `positions` has the table's column for each slot. */
export async function tryTests(
  table: Table,
  requirement: Pick<Requirement, 'slots'>,
  positions: readonly (number | null)[],
): Promise<TestsTrial> {
  const tests = columnTests(table, requirement, positions);
  const slots = requirement.slots.map((): TriedTest[] => []);
  const failed: FailedTest[] = [];
  for (const [index, { slot }] of testsAsked(requirement).entries()) {
    const asked = tests[index];
    if (!asked) {
      slots[slot]?.push({ holds: false, found: 'column', faults: [] });
      continue;
    }
    const result = await testColumn(table, asked);
    if (!result.holds) failed.push({ asked, result });
    slots[slot]?.push(await explainResult(table, asked, result));
  }
  return { slots, passing: await passingPeriod(table, failed) };
}

/** Adds the times and the readings to the first faults of a failed test. */
export async function explainResult(table: Table, asked: ColumnTest, result: TestResult): Promise<TriedTest> {
  const { holds, stretches } = result;
  const faults = holds || stretches.length === 0 ? [] : await locateFaults(table, asked, stretches.slice(0, FAULTS_MAX));
  return { holds, found: figureFound(asked, table.columns[asked.position] as Column, result), faults };
}

/** A figure gets enough digits to show on which side of the test's bound it lies. */
function figureFound({ test, unit }: ColumnTest, column: Column, { readings, found, failedParts, lacks }: TestResult): string {
  if (lacks !== undefined) return lacks;
  if (failedParts !== undefined) return failedParts.join(',');
  if (test.test === 'deviation') {
    const size = differenceInUnit(exactDecimal(found.toFixed(12)) as Fraction, unit, column);
    const bound = test.atMost !== undefined && Number(size[0]) / Number(size[1]) > Number(test.atMost) ? test.atMost : test.atLeast;
    return formatRounded(size, precision, exactDecimal(bound ?? ''));
  }
  if (test.test === 'hole') return String(Math.ceil(found));
  const bound = test.test === 'range' ? (test.atLeast ?? test.moreThan ?? test.atMost) : undefined;
  if (!bound?.endsWith('%')) return String(found);
  return `${formatRounded([100n * BigInt(found), BigInt(readings)], precision, exactDecimal(bound.slice(0, -1)))}%`;
}

/** Converts a column's stored value to `unit`. */
function readingIn(unit: string, { unit: ownUnit, decimals }: Column, stored: bigint): Fraction {
  return inUnit(decimals < 0 ? [stored * powerOfTen(-decimals), 1n] : [stored, powerOfTen(decimals)], ownUnit, unit);
}

async function locateFaults(table: Table, asked: ColumnTest, stretches: readonly Stretch[]): Promise<Fault[]> {
  const ends = stretches.flatMap(({ firstRow, lastRow }) => [firstRow, lastRow]);
  const times = await timesOfRows(table, ends);
  const reader = await openReader(table, asked, { firstRow: 0, lastRow: Math.max(...ends) });
  const extents = stretches.map((stretch) => ({ stretch, least: Number.POSITIVE_INFINITY, greatest: Number.NEGATIVE_INFINITY }));
  await reader.scan({
    add({ firstRow, values }) {
      for (const extent of extents) {
        const start = Math.max(0, extent.stretch.firstRow - firstRow);
        const end = Math.max(0, extent.stretch.lastRow + 1 - firstRow);
        for (const value of values.subarray(start, end).filter(Number.isFinite)) {
          extent.least = Math.min(extent.least, value);
          extent.greatest = Math.max(extent.greatest, value);
        }
      }
    },
  });
  const column = table.columns[asked.position] as Column;
  const format = (value: number) =>
    Number.isFinite(value) ? formatRounded(readingIn(asked.unit, column, reader.origin + BigInt(value)), precision) : '';
  return extents.map(({ stretch: { firstRow, lastRow, part }, least, greatest }) => {
    const firstMs = times.get(firstRow);
    const lastMs = times.get(lastRow);
    return {
      firstRow: firstRow + 1,
      lastRow: lastRow + 1,
      period: firstMs === undefined || lastMs === undefined ? null : { firstMs, lastMs },
      least: format(least),
      greatest: format(greatest),
      ...(part && { part }),
    };
  });
}

/** Returns the longest period that passes those of the failed tests that have faults. Returns null if there is none, or no time column. */
async function passingPeriod(table: Table, failed: readonly FailedTest[]): Promise<PassingPeriod | null> {
  const withFaults = failed.filter(({ result }) => result.stretches.length > 0);
  if (withFaults.length === 0 || !table.columns.some(({ kind }) => kind === 'time')) return null;
  const rows = await longestPassingRows(table, withFaults);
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
export async function timesOfRows(table: Table, rows: readonly number[]): Promise<Map<number, number>> {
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
