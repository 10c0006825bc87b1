/**
 * Converts between the quality tests that an owner chooses for a feed, and those of its listing (docs/spec/feeds.md#quality-tests).
 * A judge sees only one period, so each test applies to each period alone.
 */
import { say } from '../../../base/sentence.ts';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { type Requirement, type RequirementSlot, SLOTS_MAX } from '../../../proofs/conditions/requirement.ts';
import { testProblem } from '../../../proofs/quality/contradictions.ts';
import type { QualityTest } from '../../../proofs/quality/tests.ts';
import {
  allowedRun,
  type ListedPromise,
  promisesMoreValues,
  splitTests,
  testedConditions,
  withColumnTests,
} from '../../listings/rules/listed-tests.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import type { FeedTest } from '../operations/feeds.ts';
import { invalidChoice } from './choice.ts';
import type { StoredFeed } from './records.ts';

type Shape = Pick<StoredFeed, 'columns' | 'cadence'>;

export function testedColumns(tests: readonly FeedTest[] = []): number[] {
  return tests.flatMap(({ column, test }) => [column, ...(test.while ? [test.while.slot] : [])]);
}

/** Lets a period pass in which the machine never runs. */
export function forPeriods(test: QualityTest): QualityTest {
  return test.while === undefined ? test : { ...test, while: { ...test.while, share: '0%' } };
}

/** Adds the tests to a feed's conditions, with the counts of values that they need. @throws AppError `FEED_INVALID` */
export function withTests(conditions: Requirement, tests: readonly FeedTest[], shape: Shape): ListedPromise {
  if (tests.length === 0) return { conditions };
  for (const test of tests) checkTest(test, shape);
  const testsOf = (index: number) => tests.filter(({ column }) => column === index).map(({ test }) => forPeriods(test));
  const joined = withColumnTests(conditions, shape.columns, testsOf);
  const tested = { ...joined, slots: joined.slots.map(withEnoughValues) };
  const promise = tested.slots.length > SLOTS_MAX ? null : splitTests(tested);
  if (promise === null)
    throw invalidChoice(
      say`A feed can have ranges and tests for at most ${SLOTS_MAX - 1} columns, including those that show whether the machine runs.`,
    );
  const problem = testProblem(tested);
  if (problem !== null) throw invalidChoice(problem);
  return promise;
}

function checkTest(chosen: FeedTest, { columns, cadence: { periodSeconds, every } }: Shape): void {
  const { column, test } = chosen;
  if (testedColumns([chosen]).some((index) => columns[index]?.kind !== 'number'))
    throw invalidChoice(say`A quality test can read only the feed's columns of numbers.`);
  if (test.test === 'healthy')
    throw invalidChoice(say`A period is too short for the test of a healthy sensor.`, say`Test for flat lines instead.`);
  if (Number.parseFloat(test.while?.share ?? '0') > 0)
    throw invalidChoice(say`A feed's test cannot demand that the machine runs, because an idle period must pass.`);
  const title = columns[column]?.title ?? '';
  if ('seconds' in test && (test.seconds ?? 0) > periodSeconds / 2)
    throw invalidChoice(say`Each period is tested alone, so a duration in a test of "${title}" can be at most half a period.`);
  const rowsMax = every === null ? Infinity : (1000 * periodSeconds) / every.ms;
  if (allowedRun(test) >= rowsMax)
    throw invalidChoice(say`A period has at most ${rowsMax} rows, so the test of "${title}" must allow fewer equal readings.`);
}

function withEnoughValues(slot: RequirementSlot): RequirementSlot {
  const run = Math.max(0, ...(slot.tests ?? []).map(allowedRun));
  if (run === 0 || promisesMoreValues(slot, run)) return slot;
  return { ...slot, claims: [...slot.claims.filter(({ fact }) => fact !== 'values'), { fact: 'values', atLeast: String(run + 1) }] };
}

/** The reverse of {@link withTests}. A change of the ranges moves the slots, so the result names columns instead. */
export function chosenTests(listing: ListedPromise & Pick<Listing, 'columns'>): FeedTest[] {
  const positions = columnsAsked(testedConditions(listing), listing.columns);
  // The listing's first column is the time.
  const columnOf = (slot: number) => (positions[slot] as number) - 1;
  return (listing.tests ?? []).map(({ slot, test }) => ({
    column: columnOf(slot),
    test: test.while === undefined ? test : { ...test, while: { ...test.while, slot: columnOf(test.while.slot) } },
  }));
}
