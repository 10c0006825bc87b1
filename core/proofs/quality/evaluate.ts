/** Evaluates a quality test on a number column. The owner, the buyer and the judge all use this code, so they reach the same verdict. */
import { assert } from '../../base/assert.ts';
import { powerOfTen } from '../../dataset/table/integers.ts';
import type { Column, Table } from '../../dataset/table/table.ts';
import { type Check, episodesCheck, holeCheck, jumpsCheck, type Outcome, STRAIGHT_STEP, straightCheck, stuckCheck } from './checks.ts';
import { ColumnReader, relativeTo } from './column-reader.ts';
import { EncodedCheck } from './encoded-check.ts';
import { encodeTest, MILLION, readAmount, storedRange, storedSize } from './encoding.ts';
import { healthyVerdict } from './healthy.ts';
import { firstEdition } from './healthy-1.ts';
import { secondEdition } from './healthy-2.ts';
import type { Stretch } from './stretches.ts';
import { DEFAULT_ON_SHARE, type HealthyPart, isProvable, needsTimes, type QualityTest } from './tests.ts';

/** A number column of the table, and the unit in which the test writes its numbers. The column must measure the same quantity. */
export interface TestedColumn {
  readonly position: number;
  readonly unit: string;
}

export interface ColumnTest extends TestedColumn {
  readonly test: QualityTest;
  /** The column that the test's `while` names. */
  readonly gate?: TestedColumn;
}

/**
 * `found` is the number of readings in the longest flat stretch or in the range, the deviation in stored integers, the seconds of the
 * longest hole, or the number of jumps, episodes, stretches or failed parts.
 */
export interface TestResult extends Outcome {
  readonly readings: number;
  /** Only `healthy` has parts. */
  readonly failedParts?: readonly HealthyPart[];
  /** Set if the test cannot be applied, and says what is missing. */
  readonly lacks?: 'on-rows' | 'readings' | 'times';
}

/** With `rows`, evaluates the test as on a part that has only these rows. Stretches keep the table's row numbers. @throws MalformedTable */
export async function testColumn(table: Table, asked: ColumnTest, rows?: Stretch): Promise<TestResult> {
  const { test } = asked;
  const reader = await openReader(table, asked, rows);
  const outcome = await runTest(reader, asked, table);

  const { onRows, readings, rowsWithTime } = reader.totals;
  const unusable = { holds: false, found: 0, stretches: [], readings };
  const { perMillion } = readAmount(test.while?.share ?? DEFAULT_ON_SHARE);
  if (BigInt(onRows) * MILLION < BigInt(reader.rows) * perMillion) return { ...unusable, lacks: 'on-rows' };
  if (test.while !== undefined && onRows === 0) return { ...unusable, holds: true, lacks: 'on-rows' };
  if (readings === 0) return { ...unusable, lacks: 'readings' };
  if (needsTimes(test) && rowsWithTime < reader.rows) return { ...unusable, lacks: 'times' };
  return { ...outcome, readings };
}

export function openReader(table: Table, { test, position, gate }: ColumnTest, rows?: Stretch): Promise<ColumnReader> {
  assert(test.while === undefined || gate !== undefined, 'a test with `while` needs its column');
  return ColumnReader.open(table, {
    position,
    withTimes: needsTimes(test),
    gate: test.while && gate && { ...gate, interval: storedRange(test.while, gate.unit, table.columns[gate.position] as Column) },
    rows,
  });
}

async function runTest(reader: ColumnReader, { test, position, unit }: ColumnTest, { columns }: Table): Promise<Outcome> {
  const column = columns[position] as Column;
  const time = columns.find(({ kind }) => kind === 'time');
  const perSecond = powerOfTen(time?.decimals ?? 0);
  const size = (text: string) => Number(storedSize(text, unit, column));
  const optionalSize = (text?: string) => (text === undefined ? undefined : size(text));
  const duration = (seconds = 0) => BigInt(seconds) * perSecond;
  const optionalDuration = (seconds?: number) => (seconds === undefined ? undefined : duration(seconds));
  const run = async (check: Check) => {
    await reader.scan(check);
    return check.outcome();
  };

  switch (test.test) {
    case 'healthy': {
      const options = { band: optionalSize(test.band), spike: optionalSize(test.spike), rests: test.rests ?? true };
      if (test.edition === undefined) return healthyVerdict(await firstEdition(reader, options), test.without);
      return healthyVerdict(await secondEdition(reader, options, column.unit, time ? perSecond : null), test.without);
    }
    case 'stuck':
      return run(stuckCheck(size(test.band ?? '0'), test.readings, { duration: optionalDuration(test.seconds) }));
    case 'straight':
      return run(straightCheck(optionalSize(test.above) ?? STRAIGHT_STEP, test.readings));
    case 'hole':
      return run(holeCheck(duration(test.seconds), perSecond));
    case 'episodes': {
      const range = relativeTo(reader.origin, storedRange(test, unit, column));
      return run(episodesCheck(range, test.atLeast, duration(test.seconds), duration(test.apart)));
    }
  }
  if (test.test === 'jumps' && !isProvable(test)) return run(jumpsCheck(size(test.above), test, optionalDuration(test.within)));

  const check = new EncodedCheck(encodeTest(test, unit, column), reader.origin);
  const outcome = await run(check);
  if (test.test === 'flat') return { ...outcome, found: check.longestBadRun + 1 };
  if (test.test === 'deviation') return { ...outcome, found: check.deviation() };
  if (test.test === 'jumps' || test.atMost !== undefined) return outcome;
  // If a test demands a number of events, the other readings are no faults.
  const isShare = readAmount((test.atLeast ?? test.moreThan) as string).perMillion > 0n;
  return { holds: outcome.holds, found: reader.totals.readings - check.bad, stretches: isShare ? outcome.stretches : [] };
}
