/**
 * The conditions that a buyer can add to a number column, beyond its range. The app's form and the command line both read them with this
 * file, which converts the typed values to claims and quality tests, and back.
 */
import { compareDecimals, type DecimalMark, parseDecimal } from '../../dataset/decimal.ts';
import { ROWS_MAX } from '../../dataset/table/constants.ts';
import { readCount, readNumber, readWhole } from '../../dataset/typed/numbers.ts';
import { refusal, type Typed } from '../../dataset/typed/typed.ts';
import type { QualityTest, RangeTest } from '../quality/tests.ts';
import type { Claim } from './requirement.ts';

/** The fields of each kind of condition, in the order in which users enter them. */
export const conditionFields = {
  flat: ['count', 'tolerance'],
  deviation: ['low', 'high'],
  jumps: ['jumps', 'step'],
  inRange: ['percent', 'low', 'high'],
  above: ['count', 'value'],
  below: ['count', 'value'],
  empty: ['percent'],
  mean: ['low', 'high'],
  median: ['low', 'high'],
  percentile: ['percent', 'low', 'high'],
} as const;

export type ConditionKind = keyof typeof conditionFields;
export type ConditionField = (typeof conditionFields)[ConditionKind][number];

export interface FurtherCondition {
  readonly kind: ConditionKind;
  readonly values: { readonly [Field in ConditionField]?: string | undefined };
}

/** These fields may stay empty, but a condition with `low` and `high` needs one of the two. */
export const optionalFields: readonly ConditionField[] = ['tolerance', 'low', 'high'];

/** Whether a kind becomes quality tests. The other kinds become claims, and a column has each of them at most once. */
export function isTestKind(kind: ConditionKind): boolean {
  return kind !== 'empty' && kind !== 'mean';
}

/** Reads one typed field. The value has a decimal point. */
export function readField(kind: ConditionKind, field: ConditionField, typed: string, mark: DecimalMark = '.'): Typed<string> {
  if (field === 'count' || field === 'jumps') {
    const count = field === 'jumps' && typed.trim() === '0' ? readWhole(typed) : readCount(typed, mark, ROWS_MAX);
    return count.ok ? { ok: true, value: String(count.value) } : count;
  }
  const number = readNumber(field === 'percent' ? typed.replace(/%\s*$/, '') : typed, mark);
  if (!number.ok) return number;
  if (field === 'percent') {
    const percent = Number(number.value);
    if (!/^\d+(\.\d{1,4})?$/.test(number.value) || percent === 0 || percent > 100) return refusal('range');
    return kind === 'percentile' && percent === 100 ? refusal('range') : { ok: true, value: String(percent) };
  }
  const isSize = field === 'tolerance' || field === 'step' || kind === 'deviation';
  return /\d{31}/.test(number.value) || (isSize && number.value.startsWith('-')) ? refusal('range') : number;
}

/** Checks the two bounds of a condition whose fields have been read. */
export function boundsProblem({ kind, values: { low, high } }: FurtherCondition): 'noBound' | 'order' | null {
  if (conditionFields[kind].at(-1) !== 'high') return null;
  if (low === undefined && high === undefined) return 'noBound';
  const [from, to] = [low, high].map((bound) => parseDecimal(bound ?? '', '.'));
  return from && to && compareDecimals(from, to) > 0 ? 'order' : null;
}

/** Returns the claims of a condition whose fields have been read. */
export function claimsOf({ kind, values: { percent, low, high } }: FurtherCondition): Claim[] {
  if (kind === 'empty') return [{ fact: 'emptyPerMillion', atMost: String(Math.round(Number(percent) * 10_000)) }];
  const claims: Claim[] = [];
  if (kind === 'mean' && low !== undefined) claims.push({ fact: 'meanDown', atLeast: low });
  if (kind === 'mean' && high !== undefined) claims.push({ fact: 'meanUp', atMost: high });
  return claims;
}

/** Returns the quality tests of a condition whose fields have been read. */
export function testsOf({ kind, values }: FurtherCondition): QualityTest[] {
  const { count = '', jumps = '', step = '', value = '', percent = '50', tolerance, low, high } = values;
  switch (kind) {
    case 'flat':
      return [{ test: 'flat', readings: Number(count), ...(tolerance && { tolerance }) }];
    case 'deviation':
      return [{ test: 'deviation', ...(low && { atLeast: low }), ...(high && { atMost: high }) }];
    case 'jumps':
      return [{ test: 'jumps', atMost: Number(jumps), above: step }];
    case 'inRange':
      return [{ test: 'range', ...(low && { from: low }), ...(high && { to: high }), atLeast: `${percent}%` }];
    case 'above':
    case 'below':
      return [{ test: 'range', [kind]: value, atLeast: count }];
    case 'median':
    case 'percentile': {
      // The 5th percentile is at least `low` exactly if more than 95 % of the readings are.
      const tests: QualityTest[] = [];
      if (low !== undefined) tests.push({ test: 'range', from: low, moreThan: `${remainderOf(percent)}%` });
      if (high !== undefined) tests.push({ test: 'range', to: high, moreThan: `${percent}%` });
      return tests;
    }
    case 'empty':
    case 'mean':
      return [];
  }
}

/** Returns the condition that gives this test. Returns null for a range test that only a request file can state. */
export function conditionOf(test: QualityTest): FurtherCondition | null {
  if (test.test === 'flat') return { kind: 'flat', values: { count: String(test.readings), tolerance: test.tolerance } };
  if (test.test === 'jumps') return { kind: 'jumps', values: { jumps: String(test.atMost), step: test.above } };
  if (test.test === 'deviation') return { kind: 'deviation', values: { low: test.atLeast, high: test.atMost } };
  return rangeConditionOf(test);
}

function rangeConditionOf({ from: low, above, to: high, below, atLeast, moreThan }: RangeTest): FurtherCondition | null {
  const hasOneEnd = [low, above, high, below].filter((end) => end !== undefined).length === 1;
  if (above !== undefined || below !== undefined) {
    if (!hasOneEnd || atLeast === undefined || atLeast.endsWith('%')) return null;
    return { kind: above === undefined ? 'below' : 'above', values: { count: atLeast, value: above ?? below } };
  }
  if (atLeast?.endsWith('%')) return { kind: 'inRange', values: { percent: atLeast.slice(0, -1), low, high } };
  if (!hasOneEnd || !moreThan?.endsWith('%')) return null;
  if (moreThan === '50%') return { kind: 'median', values: { low, high } };
  const share = moreThan.slice(0, -1);
  return { kind: 'percentile', values: { percent: low === undefined ? share : remainderOf(share), low, high } };
}

function remainderOf(percent: string): string {
  return String(Number((100 - Number(percent)).toFixed(4)));
}
