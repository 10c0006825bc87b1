/**
 * Converts what a user has ticked and typed for one number column to quality tests and claims, and back.
 * The fields are "A healthy sensor" and the conditions from the menu. This file knows nothing about the rest of the form.
 */
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import { isAdjustedHealthy } from '../../../core/features/listings/rules/listed-tests.ts';
import {
  boundsProblem,
  type ConditionField,
  claimsOf,
  conditionFields,
  conditionOf,
  type FurtherCondition,
  isOptionalField,
  isTestKind,
  readField,
  testsOf,
} from '../../../core/proofs/conditions/further-conditions.ts';
import type { Unsuited } from '../../../core/proofs/quality/findings.ts';
import { HEALTHY, type QualityTest } from '../../../core/proofs/quality/tests.ts';
import type { Claim } from '../../model/requirement-sentence.ts';
import { type DraftProblem, type ReportProblem, valueOrReport } from './draft-problems.ts';

/** A condition from the menu, with its values as they were typed. */
export interface AddedCondition extends FurtherCondition {
  readonly key: number;
}

/** "Only while the machine runs", as it was typed. `column` is the key of the column that shows whether the machine runs. */
export interface RunningDraft {
  readonly column: number;
  readonly above: string;
  readonly below: string;
  readonly share: string;
}

/** A stored draft may lack the optional fields. */
export interface ColumnTests {
  readonly isHealthy?: boolean | undefined;
  /** The test `healthy` with the thresholds of an example, and the unit of their numbers. */
  readonly sharpened?: { readonly test: QualityTest; readonly unit: string } | undefined;
  /** Why `healthy` does not suit the column of an example. */
  readonly unsuited?: Unsuited | undefined;
  readonly added: readonly AddedCondition[];
  /** Applies to `healthy` and to the added tests. */
  readonly running?: RunningDraft | undefined;
  /** Copied tests that the fields cannot express. They can be removed, but not changed. Their `while.slot` is a column's key. */
  readonly copiedTests: readonly QualityTest[];
}

/** What one group of fields demands. `path` is that of the group, such as `healthy` or `added.0`. */
export interface ReadCondition {
  readonly path: string;
  readonly claims: readonly Claim[];
  readonly tests: readonly QualityTest[];
}

export interface ColumnContext {
  readonly unit: string;
  readonly mark: DecimalMark;
  readonly report: ReportProblem;
  /** Maps the key of each number column to its slot. */
  readonly slots: ReadonlyMap<number, number>;
}

type Gate = NonNullable<QualityTest['while']>;

/** Returns the conditions whose fields are valid, and reports the problems of the others. */
export function readColumnTests(column: ColumnTests, context: ColumnContext): ReadCondition[] {
  const gate = readRunning(column, context);
  const gated = (test: QualityTest): QualityTest => (gate === null ? test : { ...test, while: gate });
  const conditions: ReadCondition[] = [];
  if (column.isHealthy) conditions.push({ path: 'healthy', claims: [], tests: [gated(sharpenedTest(column, context.unit) ?? HEALTHY)] });
  for (const [index, typed] of column.added.entries()) {
    const path = `added.${index}`;
    const condition = readAdded(typed, path, context);
    if (condition !== null) conditions.push({ path, claims: claimsOf(condition), tests: testsOf(condition).map(gated) });
  }
  for (const [index, copied] of column.copiedTests.entries()) {
    const test = withGateSlot(copied, context.slots);
    if (test === null) context.report(`copied.${index}`, 'noColumn');
    else conditions.push({ path: `copied.${index}`, claims: [], tests: [test] });
  }
  return conditions;
}

/** Returns null if the column has no thresholds, or if its unit has changed, because the numbers would then mean something else. */
export function sharpenedTest({ sharpened }: ColumnTests, unit: string): QualityTest | null {
  return sharpened !== undefined && (sharpened.unit === unit || sharpened.unit === '') ? sharpened.test : null;
}

/** Whether the column has a test to which "only while the machine runs" can apply. */
export function hasOwnTests({ isHealthy = false, added }: ColumnTests): boolean {
  return isHealthy || added.some(({ kind }) => isTestKind(kind));
}

/** Whether a test limits the runs of empty cells. */
export function testsForGaps({ isHealthy = false, added }: ColumnTests): boolean {
  return isHealthy || added.some(({ kind }) => kind === 'hole');
}

/** Renumbers the column in a test's `while`. Returns null if `numbers` lacks that column. */
function withGateSlot(test: QualityTest, numbers: ReadonlyMap<number, number>): QualityTest | null {
  if (test.while === undefined) return test;
  const slot = numbers.get(test.while.slot);
  return slot === undefined ? null : { ...test, while: { ...test.while, slot } };
}

const fieldProblems: Partial<Record<ConditionField, DraftProblem>> = {
  count: 'whole',
  jumps: 'whole',
  percent: 'percent',
  duration: 'duration',
  apart: 'duration',
};

/** Parses a condition from the menu. Returns null if one of its fields is missing or invalid. */
function readAdded({ kind, values: typed }: AddedCondition, path: string, { mark, report }: ColumnContext): FurtherCondition | null {
  const values: Partial<Record<ConditionField, string>> = {};
  let isValid = true;
  for (const field of conditionFields[kind]) {
    const text = typed[field] ?? '';
    if (text.trim() === '' && isOptionalField(kind, field)) continue;
    const read = readField(kind, field, text, mark);
    const ofNumber = !read.ok && read.problem === 'range' ? 'range' : 'notNumber';
    const invalid = kind === 'straight' ? ofNumber : (fieldProblems[field] ?? ofNumber);
    const value = valueOrReport(read, `${path}.${field}`, invalid, report);
    if (value === null) isValid = false;
    else values[field] = value;
  }
  if (!isValid) return null;
  const problem = boundsProblem({ kind, values });
  if (problem !== null) report(`${path}.high`, problem);
  return problem === null ? { kind, values } : null;
}

/** Returns null if the tests read all rows, or if a field is missing or invalid. */
function readRunning(column: ColumnTests, { mark, report, slots }: ColumnContext): Gate | null {
  const { running } = column;
  if (running === undefined) return null;
  const slot = slots.get(running.column);
  report('running.column', slot === undefined ? 'noColumn' : undefined);
  report('running', hasOwnTests(column) ? undefined : 'noTest');
  const [above, below] = (['above', 'below'] as const).map((field) =>
    running[field].trim() === ''
      ? undefined
      : valueOrReport(readField(field, 'value', running[field], mark), `running.${field}`, 'notNumber', report),
  );
  const share = readShare(running.share, mark, report);
  if (slot === undefined || above === null || below === null || share === null) return null;
  const problem = boundsProblem({ kind: 'inRange', values: { low: above, high: below } });
  report('running.below', problem ?? undefined);
  return problem === null ? { slot, ...(above && { above }), ...(below && { below }), ...(share && { share: `${share}%` }) } : null;
}

/** Unlike other shares, this one may be 0, for a machine that may stand still throughout. */
function readShare(typed: string, mark: DecimalMark, report: ReportProblem): string | null | undefined {
  if (typed.trim() === '') return undefined;
  return /^\s*0\s*%?\s*$/.test(typed)
    ? '0'
    : valueOrReport(readField('inRange', 'percent', typed, mark), 'running.share', 'percent', report);
}

/**
 * Fills in the fields for existing tests. `claimed` are the conditions that come from the column's claims.
 * `keys` maps each slot to the key of its column. The marks `proved` are dropped, because the form sets them afresh.
 */
export function toColumnTests(
  asked: readonly QualityTest[],
  claimed: readonly FurtherCondition[],
  { unit, mark, keys }: Pick<ColumnContext, 'unit' | 'mark'> & { readonly keys: ReadonlyMap<number, number> },
): ColumnTests {
  const tests = asked.flatMap(({ proved: _, ...test }) => withGateSlot(test, keys) ?? []);
  const first = (tests.find(({ test }) => test === 'healthy') ?? tests.find((test) => conditionOf(test) !== null))?.while;
  const gate = (first?.from ?? first?.to) === undefined ? first : undefined;
  const conditions = [...claimed];
  const copiedTests: QualityTest[] = [];
  let healthy: QualityTest | undefined;
  for (const test of tests) {
    const { while: own, ...ungated } = test;
    const condition = conditionOf(test);
    if (JSON.stringify(own) !== JSON.stringify(gate)) copiedTests.push(test);
    else if (ungated.test === 'healthy') healthy = ungated;
    else if (condition === null) copiedTests.push(test);
    else addCondition(conditions, condition);
  }
  const typed = (text = '') => text.replace('.', mark);
  const added = conditions.map(({ kind, values }, key) => {
    const fields = Object.entries(values).flatMap(([field, value]) => (value ? [[field, typed(value)]] : []));
    return { key, kind, values: Object.fromEntries(fields) };
  });
  return {
    isHealthy: healthy && true,
    sharpened: healthy && isAdjustedHealthy(healthy) ? { test: healthy, unit } : undefined,
    added,
    running: gate && { column: gate.slot, above: typed(gate.above), below: typed(gate.below), share: typed(gate.share?.slice(0, -1)) },
    copiedTests,
  };
}

/** The two bounds of a median or a percentile are two tests, but one condition in the form. */
function addCondition(conditions: FurtherCondition[], { kind, values }: FurtherCondition): void {
  const last = conditions.at(-1);
  const isSameRank = last?.kind === kind && (kind === 'median' || kind === 'percentile') && last.values.percent === values.percent;
  if (isSameRank && last.values.high === undefined && values.low === undefined)
    conditions.splice(-1, 1, { kind, values: { ...last.values, high: values.high } });
  else conditions.push({ kind, values });
}
