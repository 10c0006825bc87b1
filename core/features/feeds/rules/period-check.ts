/**
 * A feed sells a machine's readings period by period, and promises conditions such as a range of values.
 * This file checks a period's table against one version of those conditions, just as the proof and the buyer's quality tests will.
 * If the table fails, it describes the reading or the gap that is the cause (rule O9 in docs/spec/catalogue.md).
 * A column's `facts` are its statistics, such as its minimum, and each claim sets a bound on one of them.
 */
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { indexOfFact } from '../../../dataset/table/facts.ts';
import type { Table } from '../../../dataset/table/table.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { boundOf, type Requirement, testsAsked } from '../../../proofs/conditions/requirement.ts';
import { sampleColumns } from '../../../proofs/conditions/sample-trial.ts';
import { type KnownColumn, type TriedClaim, tryColumns } from '../../../proofs/conditions/trial.ts';
import { testColumn } from '../../../proofs/quality/evaluate.ts';
import { describeFound, describeReadings } from '../../../proofs/quality/findings.ts';
import { describeTest } from '../../../proofs/quality/sentences.ts';
import { columnTests } from '../../../proofs/quality/table-tests.ts';
import { explainResult } from '../../../proofs/quality/trial.ts';
import { allowedRun, testedConditions } from '../../listings/rules/listed-tests.ts';
import { type PeriodRange, periodRange } from '../../periods/rules/periods.ts';
import { type ColumnCoverage, coverageOfPeriod, type PeriodPromise, rowTimes } from './coverage.ts';

export interface PeriodCheck {
  readonly known: readonly KnownColumn[];
  readonly columns: ColumnCoverage[];
  /** The first condition that the period misses, and when. */
  readonly miss: Sentence | null;
  readonly cause?: Cause;
  /** The quality test that fails or lacks values, in the form of the field `withheld`. */
  readonly failedTest?: number;
}

/** The reading, the gap or the stretch that misses a condition. Only a single reading has `value` and `bound`. Times are in milliseconds. */
interface Cause {
  readonly position: number;
  readonly from: number;
  readonly to: number;
  readonly value: number | null;
  readonly bound: number | null;
  readonly failsTest?: true;
}

export async function checkPeriod(table: Table, promised: PeriodPromise, period: number): Promise<PeriodCheck> {
  const { cadence } = promised;
  const conditions = testedConditions(promised);
  const positions = columnsAsked(conditions, promised.columns);
  const known = await sampleColumns(table);
  const columns = await coverageOfPeriod(table, promised, period);
  const valuesOf = (slot: number) => columns[positions[slot] ?? -1]?.values ?? 0;
  const short = testsAsked(conditions).findIndex(({ slot, test }) => allowedRun(test) > 0 && valuesOf(slot) <= allowedRun(test));
  const measured = { known, columns, ...(short >= 0 && { failedTest: -1 - short }) };
  for (const { slot, position, fits, claims } of tryColumns(conditions, known, positions)) {
    if (position === null || !fits) return { ...measured, miss: say`"${slot.asks}" has no readings in this period.` };
    const missed = claims.find(({ holds }) => !holds);
    if (missed === undefined) continue;
    const column = { ...(known[position] as KnownColumn), ...(columns[position] as ColumnCoverage), position };
    return { ...measured, ...(await describeMiss(table, column, missed, periodRange(cadence, period))) };
  }
  return { known, columns, miss: null, ...(await findFailedTest(table, conditions, positions)) };
}

async function findFailedTest(table: Table, conditions: Requirement, positions: readonly (number | null)[]) {
  const { slots } = conditions;
  const tests = columnTests(table, conditions, positions);
  for (const [failedTest, { slot: index, test }] of testsAsked(conditions).entries()) {
    const asked = tests[failedTest];
    const title = slots[index]?.asks ?? '';
    if (!asked) return { miss: say`"${title}" has no readings in this period.` };
    const result = await testColumn(table, asked);
    if (result.holds) continue;

    const { unit, position } = asked;
    const { found, faults } = await explainResult(table, asked, result);
    const miss = say`"${title}" fails a quality test: ${describeFound(test, unit, found)}. The feed promises: ${describeTest(test, unit, slots)}.`;
    const [fault] = faults;
    if (!fault?.period) return { failedTest, miss };
    const { firstMs: from, lastMs: to } = fault.period;
    const where = say`From ${new Date(from)} to ${new Date(to)}, it has ${describeReadings(fault, unit)}.`;
    return {
      failedTest,
      miss: listed([miss, where], ' '),
      cause: { position, from, to, value: null, bound: null, failsTest: true as const },
    };
  }
  return null;
}

async function describeMiss(
  table: Table,
  { title, kind, facts, position, longestGapFromMs, longestGapMs }: KnownColumn & ColumnCoverage & { readonly position: number },
  missed: TriedClaim,
  { fromMs, toMs }: PeriodRange,
): Promise<{ miss: Sentence; cause: Cause }> {
  const { fact } = missed.claim;
  const found = { decimal: missed.found ?? '' };
  const bound = { decimal: boundOf(missed.claim) };
  const gapStart = new Date(longestGapFromMs);
  const gapEnd = new Date(longestGapFromMs + longestGapMs);
  const gap = { position, from: gapStart.getTime(), to: gapEnd.getTime(), value: null, bound: null };
  if (fact === 'longestGap')
    return { miss: say`There is no row from ${gapStart} to ${gapEnd}, and the feed promises gaps of at most ${bound} s.`, cause: gap };
  if (fact === 'values') {
    const count =
      kind === 'time'
        ? say`The number of rows is ${found}, and the feed promises at least ${bound}.`
        : say`The number of values of "${title}" is ${found}, and the feed promises at least ${bound}.`;
    return { miss: listed([count, say`The longest gap lasts from ${gapStart} to ${gapEnd}.`], ' '), cause: gap };
  }
  const times = await rowTimes(table, fromMs);
  const timeOf = (row: number) => fromMs + (times.at(row) as number);
  if (fact === 'span') {
    const first = timeOf(0);
    const last = timeOf(-1);
    const miss = say`The rows reach only from ${new Date(first)} to ${new Date(last)}, and the feed promises at least ${bound} s.`;
    return { miss, cause: first - fromMs > toMs - last ? { ...gap, from: fromMs, to: first } : { ...gap, from: last, to: toMs } };
  }
  const atMs = timeOf(await firstRowWith(table, position, facts[indexOfFact(kind, fact) as number] as bigint));
  const at = new Date(atMs);
  const miss =
    fact === 'greatest'
      ? say`"${title}" rises to ${found} at ${at}, and the feed promises at most ${bound}.`
      : say`"${title}" falls to ${found} at ${at}, and the feed promises at least ${bound}.`;
  return { miss, cause: { position, from: atMs, to: atMs, value: Number(found.decimal), bound: Number(bound.decimal) } };
}

async function firstRowWith(table: Table, position: number, value: bigint): Promise<number> {
  let row = 0;
  for await (const block of table.integers(position)) {
    if (block.includes(value)) return row + block.indexOf(value);
    row += block.length;
  }
  return 0;
}
