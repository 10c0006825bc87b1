/**
 * Prepares the conditions of a buyer's request for display, as one row for each requested column. In a request, a column is called a slot,
 * and a single bound on it is a claim. A lower and an upper bound are combined into a range that can be drawn. If the owner has checked its
 * data against the request (a dry run), each condition also gets the value found in that data.
 */

import { unitForPeople } from '../../core/dataset/units/for-people.ts';
import { type Check, type Checks, claimCheck, testCheck } from '../../core/proofs/conditions/coverage.ts';
import { conditionOf } from '../../core/proofs/conditions/further-conditions.ts';
import { boundOf, testsAsked } from '../../core/proofs/conditions/requirement.ts';
import type { QualityTest } from '../../core/proofs/quality/tests.ts';
import type { DryRunView, RequirementDescriptionView } from '../../core/trade/operations/requests.ts';
import { columnName } from './column-name.ts';
import {
  boundText,
  type Claim,
  commonClaims,
  figureText,
  foundText,
  ranges,
  type Slot,
  type Translate,
  testFoundText,
  testText,
} from './requirement-sentence.ts';

/** An interval on a row's drawn scale, which runs from 0 to 1. A requested interval reaches 0 or 1 only if it has no bound on that side. */
export type Stretch = readonly [number, number];

/** One claim, the two claims that bound a range, or one quality test. */
export interface Condition {
  /** The last slot to which the condition applies. Proofs cover only the first slots. */
  readonly lastSlot: number;
  readonly claims: readonly Claim[];
  readonly test?: QualityTest;
  readonly label: string;
  readonly asked: string;
  /** Whether the owner's data meets the condition. Null without a dry run. */
  readonly holds: boolean | null;
  readonly yours: string | null;
  readonly drawn: { readonly asked: Stretch; readonly yours: Stretch | null } | null;
}

export interface ConditionRow {
  /** The position of the requested column. Null for the extra row with the conditions that all numeric columns share. */
  readonly slotIndex: number | null;
  readonly slot: Slot;
  readonly name: string;
  readonly conditions: readonly Condition[];
}

/** A claim with its result from the dry run. `unit` is the unit of the owner's column. */
interface CheckedClaim {
  readonly claim: Claim;
  readonly tried: DryRunView['slots'][number]['claims'][number] | undefined;
  readonly unit: string;
}

type UnplacedCondition = Omit<Condition, 'lastSlot'>;

interface Wording {
  readonly t: Translate;
  readonly nameOfTest: (test: QualityTest) => string;
  readonly language: string;
}

/** The part of the scale that stays free at each end. */
const MARGIN = 0.12;

export function conditionRows(
  requirement: RequirementDescriptionView,
  translate: Translate,
  language: string,
  trial?: DryRunView,
): ConditionRow[] {
  const wording: Wording = {
    t: (key, values) => translate(`open-requests:${key}`, values),
    nameOfTest: (test) => translate(testNameKey(test)),
    language,
  };
  const sides = requirement.slots.map(({ claims }, slotIndex) => {
    const tried = trial?.slots[slotIndex];
    const unit = trial?.columns.find(({ source }) => source === tried?.column)?.unit ?? '';
    return claims.map((claim, index): CheckedClaim => ({ claim, unit, tried: tried?.fits ? tried.claims[index] : undefined }));
  });
  const numbers = requirement.slots.filter(({ kind }) => kind === 'number');
  const ofNumbers = sides.filter((_, slotIndex) => requirement.slots[slotIndex]?.kind === 'number').flat();
  const common = [...commonClaims(numbers.length > 1 ? numbers : []).values()];
  // Without a dry run, do not move the shared conditions to an extra row if a column's own row would then be empty.
  const leavesEmptyRow = numbers.some(({ claims, tests = [] }) => claims.length + tests.length === common.length);
  // If any column fails a shared condition, keep that condition in each column's row, so the owner can see which column fails.
  const shared = common
    .map((each) => ofNumbers.filter(({ claim }) => isSame(claim, each)))
    .filter((group) => (trial === undefined ? !leavesEmptyRow : group.every(({ tried }) => tried?.holds)));
  const rows = requirement.slots.map((slot, slotIndex): ConditionRow => {
    const own = (sides[slotIndex] ?? []).filter((side) => !shared.flat().includes(side));
    const name = slot.kind === 'time' && slot.asks === 'time' ? wording.t('row.time') : slot.asks;
    const conditions = [
      ...conditionsOf(slot, own, wording),
      ...testConditions(slot, requirement.slots, trial?.slots[slotIndex], wording),
    ].map((condition) => ({ ...condition, lastSlot: slotIndex }));
    // The unit is a condition too. It normally appears with the bounds of a range, so a column without a range shows it in its name.
    const unit = slot.kind === 'number' && conditions.every(({ drawn }) => drawn === null) ? slot.unit : '';
    return { slotIndex, slot, name: columnName({ title: name, unit }), conditions };
  });
  const [slot] = numbers;
  if (slot === undefined || shared.length === 0) return rows;
  const fewest = shared.map((group) => group.reduce((a, b) => (Number(b.tried?.found) < Number(a.tried?.found) ? b : a)));
  const name = wording.t(numbers.length === requirement.slots.length ? 'row.all' : 'row.numbers');
  const lastSlot = requirement.slots.findLastIndex(({ kind }) => kind === 'number');
  const conditions = conditionsOf(slot, fewest, wording).map((condition) => ({ ...condition, lastSlot }));
  return [...rows, { slotIndex: null, slot, name, conditions }];
}

/** Returns whether a condition is proved before payment or checked on delivery. Returns null while that is not known. */
export function checkOf(slot: Slot, { claims, test, lastSlot }: Condition, checks: Checks): Check | null {
  if (test !== undefined) return testCheck(test, checks);
  return claims.every((claim) => claimCheck(slot, claim, checks, lastSlot) === 'proved') ? 'proved' : 'on-delivery';
}

function isSame(a: Claim, b: Claim): boolean {
  return a.fact === b.fact && 'atMost' in a === 'atMost' in b && boundOf(a) === boundOf(b);
}

function conditionsOf(slot: Slot, sides: readonly CheckedClaim[], wording: Wording): UnplacedCondition[] {
  const left = [...sides];
  const take = (fact: string, end: 'atLeast' | 'atMost') => {
    const index = left.findIndex(({ claim }) => claim.fact === fact && end in claim);
    return index < 0 ? undefined : left.splice(index, 1)[0];
  };
  const spans = ranges
    .map(([lower, upper, key]) => ({ key, low: take(lower, 'atLeast'), high: take(upper, 'atMost') }))
    .filter(({ low, high }) => low ?? high);
  const draw = scaleOf(spans.flatMap(({ low, high }) => [low ?? [], high ?? []].flat()));
  const conditions = spans.map((span): UnplacedCondition => {
    const both = [span.low ?? [], span.high ?? []].flat();
    return {
      ...outcome(both),
      label: wording.t(`row.${span.key}`),
      ...spanTexts(slot, span, wording),
      drawn: draw(span.low, span.high),
    };
  });
  for (let side = left.shift(); side !== undefined; side = left.shift()) {
    const { claim } = side;
    // A request states that a text is the most frequent one by two equal bounds.
    const twin = left.findIndex((other) => other.claim.fact === 'mostFrequent' && isSameText(other.claim, claim));
    conditions.push({ ...outcome([side, ...(twin < 0 ? [] : left.splice(twin, 1))]), ...singleTexts(slot, side, wording), drawn: null });
  }
  return conditions;
}

function testConditions(
  slot: Slot,
  slots: readonly Slot[],
  trial: DryRunView['slots'][number] | undefined,
  { nameOfTest, language }: Wording,
): UnplacedCondition[] {
  return testsAsked({ slots: [slot] }).map(({ test, unit }, index) => {
    const tried = trial?.tests[index];
    return {
      claims: [],
      test,
      label: nameOfTest(test),
      asked: testText(test, unit, language, slots),
      holds: tried?.holds ?? null,
      yours: tried === undefined ? null : testFoundText(test, unit, language, tried.found),
      drawn: null,
    };
  });
}

/** A test keeps the name under which the form's menu offers it. */
function testNameKey(test: QualityTest): string {
  const kind = conditionOf(test)?.kind;
  return kind === undefined ? `open-requests:row.test.${test.test}` : `my-requests:added.${kind}`;
}

function isSameText(a: Claim, b: Claim): boolean {
  return a.fact === b.fact && boundOf(a) === boundOf(b);
}

function outcome(sides: readonly CheckedClaim[]): Pick<Condition, 'claims' | 'holds'> {
  const isTried = sides.every(({ tried }) => tried !== undefined);
  return { claims: sides.map(({ claim }) => claim), holds: isTried ? sides.every(({ tried }) => tried?.holds) : null };
}

/** Formats the bound, and the same bound in the owner's unit if that is another number. */
function boundOfSide(slot: Slot, { claim, unit, tried }: CheckedClaim, language: string): string {
  return boundText(slot, claim, unit, language, tried?.own?.bound ?? null);
}

function singleTexts(slot: Slot, side: CheckedClaim, { t, language }: Wording): Pick<Condition, 'label' | 'asked' | 'yours'> {
  const { claim, tried, unit } = side;
  const counted = slot.kind === 'time' ? 'row.rows' : 'row.values';
  const label = t(claim.fact === 'values' ? counted : `sentence.fact.${claim.fact}`);
  if (claim.fact === 'mostFrequent')
    return { label, asked: t('sentence.quoted', { text: boundOf(claim) }), yours: tried?.holds === false ? t('row.other-text') : null };
  const bound = boundOfSide(slot, side, language);
  const isNone = claim.fact === 'empty' && 'atMost' in claim && bound === '0';
  const asked = isNone ? t('row.none') : t('atMost' in claim ? 'row.at-most' : 'row.at-least', { bound });
  return { label, asked, yours: tried ? foundText(claim, unit, language, tried) : null };
}

function spanTexts(
  slot: Slot,
  {
    key,
    low,
    high,
  }: { readonly key: (typeof ranges)[number][2]; readonly low: CheckedClaim | undefined; readonly high: CheckedClaim | undefined },
  { t, language }: Wording,
): Pick<Condition, 'asked' | 'yours'> {
  const found = (side: CheckedClaim, unit = side.unit) => (side.tried ? foundText(side.claim, unit, language, side.tried) : null);
  const isExtent = key === 'range' || key === 'times';
  if (low === undefined || high === undefined) {
    const side = (low ?? high) as CheckedClaim;
    const [asks, has] = low ? ['row.at-least', 'row.from'] : ['row.at-most', 'row.up-to'];
    const ofTime = low ? 'row.since' : 'row.until';
    const own = found(side);
    return {
      asked: t(key === 'times' ? ofTime : asks, { bound: boundOfSide(slot, side, language) }),
      yours: own !== null && isExtent ? t(key === 'times' ? ofTime : has, { bound: own }) : own,
    };
  }
  const range = (text: string, unit: string, from?: string, to?: string) =>
    t(text, { low: figureText(low.claim, '', language, from), high: figureText(high.claim, unitForPeople(unit), language, to) });
  const asked = range('row.between', slot.kind === 'number' ? slot.unit : '');
  const ownLow = low.tried?.own;
  const ownHigh = high.tried?.own;
  const from = found(low, '');
  const to = found(high);
  const extent = from === null || to === null ? null : t('row.to', { low: from, high: to });
  return {
    asked: ownLow && ownHigh ? `${asked} (${range('row.to', high.unit, ownLow.bound, ownHigh.bound)})` : asked,
    // A mean or a median is one value, which a proof rounds down for the lower bound and up for the upper bound.
    yours: isExtent ? extent : found(high.tried?.holds === false ? high : low),
  };
}

/** Returns a function that places a range on a scale that all of a column's ranges share. It returns null if a bound is not a number. */
function scaleOf(sides: readonly CheckedClaim[]): (low: CheckedClaim | undefined, high: CheckedClaim | undefined) => Condition['drawn'] {
  const isTime = ({ claim }: CheckedClaim) => claim.fact === 'earliest' || claim.fact === 'latest';
  const numberOf = (side: CheckedClaim, text: string | null | undefined) => {
    if (!text) return Number.NaN;
    return isTime(side) ? Date.parse(text) : Number(text);
  };
  const asked = (side: CheckedClaim) => numberOf(side, boundOf(side.claim));
  const found = (side: CheckedClaim) => numberOf(side, side.tried?.found);
  const all = sides.flatMap((side) => [asked(side), found(side)]).filter(Number.isFinite);
  // One bound and one value would always be at the two ends. A scale that includes zero shows how close they are.
  if (sides.length === 1 && all.length === 2 && !sides.some(isTime)) all.push(0);
  const least = Math.min(...all);
  const width = Math.max(...all) - Math.min(...all);
  const at = (value: number) => (width === 0 && value === least ? 0.5 : MARGIN + ((value - least) / width) * (1 - 2 * MARGIN));
  return (low, high) => {
    const band = [low ? at(asked(low)) : 0, high ? at(asked(high)) : 1] as const;
    if (!band.every(Number.isFinite) || band[0] > band[1]) return null;
    const own = [low ?? [], high ?? []].flat().map((side) => at(found(side)));
    return { asked: band, yours: own.every(Number.isFinite) ? [Math.min(...own), Math.max(...own)] : null };
  };
}
