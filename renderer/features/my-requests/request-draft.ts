/**
 * Validates the form in which a buyer writes a request for data, and converts the typed values (the draft) to a request.
 * In a request, each requested column is a slot, and each condition on a column is a claim.
 * This file does not check whether the conditions can be met at all. The call `requirement.check` does that.
 */

import { requestDefaults } from '../../../core/base/defaults.ts';
import { DAY_SECONDS } from '../../../core/base/durations.ts';
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import { readCoins, readCount, readNumber, readWhole } from '../../../core/dataset/typed/numbers.ts';
import { readTime } from '../../../core/dataset/typed/times.ts';
import { askedUnit } from '../../../core/proofs/conditions/asked-unit.ts';
import { type Check, claimCheck, testCheck } from '../../../core/proofs/conditions/coverage.ts';
import { boundsProblem } from '../../../core/proofs/conditions/further-conditions.ts';
import { exactDecimal, formatRounded } from '../../../core/proofs/conditions/in-unit.ts';
import type { ProofPlan } from '../../../core/proofs/conditions/proof-plan.ts';
import {
  inLowestVersion,
  KEYWORD_LENGTH_MAX,
  KEYWORDS_MAX,
  REQUEST_SLOTS_MAX,
  REQUEST_TESTS_MAX,
  SLOTS_MAX,
} from '../../../core/proofs/conditions/requirement.ts';
import type { QualityTest } from '../../../core/proofs/quality/tests.ts';
import { titleLengthMax, unitLengthMax } from '../../../core/trade/operations/datasets.ts';
import { publicationLimits, type RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { keywordsOf } from '../../model/keywords.ts';
import type { Claim, Slot } from '../../model/requirement-sentence.ts';
import { type ColumnTests, type ReadCondition, readColumnTests } from './column-tests.ts';
import { type DraftProblem, type ReportProblem, valueOrReport } from './draft-problems.ts';

const ROWS_MAX = 100_000_000;
const TEXT_LENGTH_MAX = 1024;
/** The form shows a preview of the request. In that preview, this placeholder stands for a missing or invalid value. */
const MISSING = '…';

export interface NumberColumnDraft extends ColumnTests {
  readonly key: number;
  readonly type: 'number';
  readonly name: string;
  readonly unit: string;
  readonly low: string;
  readonly high: string;
  /** Whether rows may lack a value. An added limit for empty cells takes its place. */
  readonly gapsAllowed: boolean;
}
export interface TextColumnDraft {
  readonly key: number;
  readonly type: 'text';
  readonly name: string;
  readonly equals: string;
  /** At least this percentage of the rows must contain the text in `equals`. */
  readonly share: string;
}
export type ColumnDraft = NumberColumnDraft | TextColumnDraft;

export interface RequestDraft {
  readonly title: string;
  readonly columns: readonly ColumnDraft[];
  readonly minRows: string;
  readonly timeUsed: boolean;
  /** `from` and `to` are dates or times, by default in UTC. Either may be empty. */
  readonly from: string;
  readonly to: string;
  readonly minSpanDays: string;
  readonly longestGapMinutes: string;
  readonly keywords: string;
  readonly price: string;
  readonly days: string;
  readonly exclusive: boolean;
  readonly exclusiveDays: string;
  readonly checkOnDelivery: boolean;
  /** Whether the buyer demands all possible proofs, even beyond the budget for the owner's time. */
  readonly provesAll?: boolean | undefined;
  /** The rows of the example file. An offer probably has as many. */
  readonly exampleRows?: number | undefined;
  readonly named: boolean;
  readonly pseudonymIndex: number;
}

/** A condition with the index of its slot, and of its first test in that slot. */
interface PlacedCondition extends ReadCondition {
  readonly slot: number;
  readonly firstTest: number;
}

export type PublishRequest = RequestOf<'requirement.publish'>;

/** The result of validating a draft. */
export interface DraftReading {
  /** Maps the path of each invalid field, such as `columns.0.low` or `price`, to the field's error. */
  readonly problems: ReadonlyMap<string, DraftProblem>;
  /** Maps the path of an invalid field to the spellings that the user probably meant. */
  readonly suggestions: ReadonlyMap<string, readonly string[]>;
  /** The request's description for the preview, with `…` for missing or invalid values. */
  readonly sketch: RequirementDescriptionView;
  /** The ticked, added and copied conditions of the sketch, with paths such as `columns.0.added.1`. */
  readonly conditions: readonly PlacedCondition[];
  /** The request's description. Null while a condition or keyword is invalid. */
  readonly words: RequirementDescriptionView | null;
  /** Null while any field is invalid. */
  readonly request: PublishRequest | null;
  readonly price: bigint | null;
}

export function emptyNumberColumn(key: number): NumberColumnDraft {
  return {
    key,
    type: 'number',
    name: '',
    unit: '',
    low: '',
    high: '',
    gapsAllowed: false,
    added: [],
    copiedTests: [],
  };
}

export function emptyDraft(): RequestDraft {
  return {
    title: '',
    columns: [emptyNumberColumn(0)],
    minRows: '1',
    timeUsed: false,
    from: '',
    to: '',
    minSpanDays: '',
    longestGapMinutes: '',
    keywords: '',
    price: '',
    days: String(requestDefaults.days),
    exclusive: false,
    exclusiveDays: String(requestDefaults.exclusiveDays),
    checkOnDelivery: false,
    named: false,
    pseudonymIndex: 0,
  };
}

/** Changes a column's type. The name is kept and the conditions are reset. */
export function withType(column: ColumnDraft, type: ColumnDraft['type']): ColumnDraft {
  if (column.type === type) return column;
  const { key, name } = column;
  return type === 'number' ? { ...emptyNumberColumn(key), name } : { key, type: 'text', name, equals: '', share: '100' };
}

/** Returns the draft with `column` added. If a column with the same key exists, `column` replaces it. */
export function withColumn(draft: RequestDraft, column: ColumnDraft): RequestDraft {
  const known = draft.columns.some(({ key }) => key === column.key);
  const columns = known ? draft.columns.map((other) => (other.key === column.key ? column : other)) : [...draft.columns, column];
  return { ...draft, columns };
}

/** Whether the columns and the time may be more than the proofs cover. Such a request must also save space. */
export function isWide({ length }: readonly unknown[]): boolean {
  return length >= SLOTS_MAX;
}

/** Returns how the condition at `path` is checked. Returns null while the condition is incomplete, or the network has not answered. */
export function checkAt({ conditions }: DraftReading, { requirement, checks }: ProofPlan, path: string): Check | null {
  const condition = conditions.find((each) => each.path === path);
  const slot = requirement.slots[condition?.slot ?? -1];
  if (condition === undefined || slot === undefined) return null;
  const tests = slot.tests?.slice(condition.firstTest, condition.firstTest + condition.tests.length) ?? [];
  const all = [
    ...condition.claims.map((claim) => claimCheck(slot, claim, checks, condition.slot)),
    ...tests.map((test) => testCheck(test, checks)),
  ];
  if (all.includes(null)) return null;
  return all.includes('on-delivery') ? 'on-delivery' : 'proved';
}

/** Parses and validates a draft. `mark` is the decimal separator of the user's language. */
export function readDraft(draft: RequestDraft, mark: DecimalMark): DraftReading {
  const problems = new Map<string, DraftProblem>();
  const suggestions = new Map<string, readonly string[]>();
  const report: ReportProblem = (path, problem, suggested = []) => {
    if (problem === undefined || problems.has(path)) return;
    problems.set(path, problem);
    suggestions.set(path, suggested);
  };
  const { requirement, conditions } = readRequirement(draft, mark, report);
  const areConditionsValid = problems.size === 0;
  const price = valueOrReport(readCoins(draft.price, mark), 'price', 'coins', report);
  report('price', price === 0n ? 'zero' : undefined);
  const whole = (path: 'days' | 'exclusiveDays', most: number) =>
    valueOrReport(readWhole(draft[path], 1, most), path, 'range', report) ?? 1;
  const days = whole('days', publicationLimits.days);
  const exclusiveDays = draft.exclusive ? whole('exclusiveDays', publicationLimits.exclusiveDays) : 0;
  const { checkOnDelivery, pseudonymIndex } = draft;
  return {
    problems,
    suggestions,
    sketch: requirement,
    conditions,
    words: areConditionsValid ? requirement : null,
    request:
      problems.size === 0 && price !== null
        ? { words: requirement, price: price.toString(), days, exclusiveDays, checkOnDelivery, pseudonymIndex }
        : null,
    price,
  };
}

function readRequirement(
  draft: RequestDraft,
  mark: DecimalMark,
  report: ReportProblem,
): { requirement: RequirementDescriptionView; conditions: PlacedCondition[] } {
  const minRows = valueOrReport(readCount(draft.minRows, mark, ROWS_MAX), 'minRows', 'whole', report);
  const rowClaims: Claim[] = minRows === null || minRows === 1 ? [] : [{ fact: 'values', atLeast: String(minRows) }];
  const times = readTimes(draft, mark, report);
  const time: Slot[] = times.length === 0 ? [] : [{ asks: 'time', kind: 'time', claims: times }];
  report('columns', draft.columns.length + time.length > REQUEST_SLOTS_MAX ? 'tooManyColumns' : undefined);
  // In a wide request, the time comes first, so the proofs cover it.
  const firstSlot = isWide(draft.columns) ? time.length : 0;
  const numberSlots = new Map(draft.columns.flatMap(({ key, type }, index) => (type === 'number' ? [[key, firstSlot + index]] : [])));
  const known = new Set<string>();
  const conditions: PlacedCondition[] = [];
  const slots = draft.columns.map((column, index): Slot => {
    const path = `columns.${index}`;
    const rows = index > 0 && isWide(draft.columns) ? [] : rowClaims;
    const name = column.name.trim().normalize('NFC');
    report(`${path}.name`, name === '' ? 'empty' : name.length > titleLengthMax ? 'tooLong' : known.has(name) ? 'sameColumn' : undefined);
    known.add(name);
    const asks = name || MISSING;
    if (column.type === 'text') return { asks, kind: 'text', claims: [...readText(column, path, mark, report), ...rows] };
    const { unit, choices } = askedUnit(name, column.unit);
    report(`${path}.unit`, unit.length > unitLengthMax ? 'tooLong' : choices.length > 0 ? 'ambiguous' : undefined);
    const reportInColumn: ReportProblem = (field, ...problem) => report(`${path}.${field}`, ...problem);
    const claims = readRange(column, path, mark, report);
    const tests: QualityTest[] = [];
    for (const condition of readColumnTests(column, { unit, mark, report: reportInColumn, slots: numberSlots })) {
      conditions.push({ ...condition, path: `${path}.${condition.path}`, slot: firstSlot + index, firstTest: tests.length });
      claims.push(...condition.claims);
      tests.push(...condition.tests);
    }
    if (!column.gapsAllowed && !limitsEmptyCells(column)) claims.push({ fact: 'empty', atMost: '0' });
    return { asks, kind: 'number', unit, claims: [...claims, ...rows], ...(tests.length > 0 && { tests }) };
  });
  report('columns', conditions.flatMap(({ tests }) => tests).length > REQUEST_TESTS_MAX ? 'tooManyTests' : undefined);
  const keywords = keywordsOf(draft.keywords);
  const isLong = keywords.some((keyword) => keyword.length > KEYWORD_LENGTH_MAX);
  report('keywords', keywords.length > KEYWORDS_MAX ? 'tooManyKeywords' : isLong ? 'tooLong' : undefined);
  const title = draft.title.trim();
  const requirement = inLowestVersion({
    version: 3,
    ...(title === '' ? {} : { title }),
    slots: firstSlot > 0 ? [...time, ...slots] : [...slots, ...time],
    keywords,
    ...(draft.named && { named: true }),
  });
  return { requirement, conditions };
}

/** Parses the bounds for every value of a number column. Each bound is optional. */
function readRange(column: NumberColumnDraft, path: string, mark: DecimalMark, report: ReportProblem): Claim[] {
  const [low, high] = (['low', 'high'] as const).map((field) => {
    if (column[field].trim() === '') return undefined;
    return valueOrReport(readNumber(column[field], mark), `${path}.${field}`, 'notNumber', report) ?? MISSING;
  });
  if (boundsProblem({ kind: 'inRange', values: { low, high } }) === 'order') report(`${path}.high`, 'order');
  const claims: Claim[] = [];
  if (low !== undefined) claims.push({ fact: 'least', atLeast: low });
  if (high !== undefined) claims.push({ fact: 'greatest', atMost: high });
  return claims;
}

export function limitsEmptyCells({ added }: NumberColumnDraft): boolean {
  return added.some(({ kind }) => kind === 'empty');
}

function readText({ equals, share }: TextColumnDraft, path: string, mark: DecimalMark, report: ReportProblem): Claim[] {
  const text = equals.trim().normalize('NFC');
  report(`${path}.equals`, text === '' ? 'empty' : text.length > TEXT_LENGTH_MAX ? 'tooLong' : undefined);
  const percent = Number(valueOrReport(readNumber(share, mark), `${path}.share`, 'share', report));
  report(`${path}.share`, percent > 0 && percent <= 100 ? undefined : 'share');
  const bound = text || MISSING;
  return [
    { fact: 'mostFrequent', atLeast: bound },
    { fact: 'mostFrequent', atMost: bound },
    { fact: 'share', atLeast: percent > 0 ? String(Math.round(percent * 10_000)) : MISSING },
  ];
}

/** Parses the conditions of the time column. The longest gap counts even without a time range. */
function readTimes(draft: RequestDraft, mark: DecimalMark, report: ReportProblem): Claim[] {
  const { from, to, minSpanDays } = draft.timeUsed ? draft : emptyDraft();
  const claims: Claim[] = [];
  const time = (path: 'from' | 'to', text: string, edge: 'start' | 'end') =>
    text.trim() === '' ? undefined : valueOrReport(readTime(text, edge), path, 'date', report);
  const first = time('from', from, 'start');
  const last = time('to', to, 'end');
  if (first !== undefined) claims.push({ fact: 'earliest', atLeast: first?.text ?? MISSING });
  if (last !== undefined) claims.push({ fact: 'latest', atMost: last?.text ?? MISSING });
  if (first && last && first.atMs > last.atMs) report('to', 'order');
  const length = (path: 'minSpanDays' | 'longestGapMinutes', text: string, seconds: number): string | null => {
    if (text.trim() === '') return null;
    const [count, scale] = exactDecimal(valueOrReport(readNumber(text, mark), path, 'notNumber', report) ?? '') ?? [0n, 1n];
    report(path, count > 0n ? undefined : 'zero');
    return count > 0n ? formatRounded([count * BigInt(seconds), scale], { decimals: 3, digits: 1 }) : MISSING;
  };
  const span = length('minSpanDays', minSpanDays, DAY_SECONDS);
  if (span !== null) claims.push({ fact: 'span', atLeast: span });
  const gap = length('longestGapMinutes', draft.longestGapMinutes, 60);
  if (gap !== null) claims.push({ fact: 'longestGap', atMost: gap });
  return claims;
}
