/**
 * The quality tests that a listing promises (docs/spec/quality.md#tests-in-listings). The owner chooses them, and a buyer's program copies
 * them into its order. In the signed listing, they stand beside the conditions, and not inside them.
 */

import { z } from 'zod';
import { columnsAsked } from '../../../proofs/conditions/columns-asked.ts';
import { PROVING_BUDGET_SECONDS } from '../../../proofs/conditions/proof-plan.ts';
import { provedColumnCount, provingSeconds } from '../../../proofs/conditions/proving-time.ts';
import {
  boundOf,
  parseRequirement,
  provedTests,
  REQUEST_SLOTS_MAX,
  REQUEST_TESTS_MAX,
  type Requirement,
  type RequirementSlot,
  SLOTS_MAX,
  testsAsked,
  withProofMarks,
} from '../../../proofs/conditions/requirement.ts';
import { HEALTHY, isProvable, type QualityTest, qualityTestShape, TESTS_MAX } from '../../../proofs/quality/tests.ts';

export const listedTestsSchema = z.object({
  /** Number columns that only tests name. They continue the slots of `conditions`. */
  moreSlots: z
    .array(z.object({ asks: z.string().max(300), unit: z.string().max(100) }))
    .min(1)
    .max(REQUEST_SLOTS_MAX)
    .exactOptional(),
  /** `slot`, and the slot of a `while`, count through `conditions` and then `moreSlots`. */
  tests: z
    .array(z.strictObject({ slot: z.int().min(0), test: qualityTestShape }))
    .min(1)
    .max(REQUEST_TESTS_MAX)
    .exactOptional(),
  /** Set by `listingIn` in place of tests that this version cannot read. Such a listing cannot be ordered. */
  hasUnknownTests: z.literal(true).exactOptional(),
});
/** The fields of a listing that say what it promises about the data. */
export type ListedPromise = z.infer<typeof listedTestsSchema> & { readonly conditions: Requirement };

/** Returns the conditions with their tests and further slots, in version 3. Without tests, it returns the plain conditions. */
export function testedConditions({ conditions, moreSlots = [], tests, hasUnknownTests }: ListedPromise): Requirement {
  if (hasUnknownTests) return { ...conditions, hasUnknownTests };
  if (tests === undefined) return conditions;
  const further = moreSlots.map(({ asks, unit }): RequirementSlot => ({ asks, kind: 'number', unit, claims: [] }));
  const slots = [...conditions.slots, ...further].map((slot, index) => {
    const ofSlot = tests.filter((listed) => listed.slot === index).map(({ test }) => test);
    return slot.kind === 'number' && ofSlot.length > 0 ? { ...slot, tests: ofSlot } : slot;
  });
  return { ...conditions, version: 3, slots };
}

/**
 * Returns the conditions of an order for this version. If the listing proves every reading, the first provable tests are marked.
 * Publishing removes the marks if the network cannot verify such proofs, and chooses the lowest version.
 */
export function orderedConditions(listing: ListedPromise & { readonly everyReading: boolean }): Requirement {
  let marks = listing.everyReading ? TESTS_MAX : 0;
  return withProofMarks(testedConditions(listing), (test, slot) => slot < SLOTS_MAX && isProvable(test) && marks-- > 0);
}

/** Whether the proofs of a listing with so many rows would take the owner too long. A new listing is then checked on delivery. */
export function exceedsProvingBudget(promise: ListedPromise, rows: number): boolean {
  const ordered = orderedConditions({ ...promise, everyReading: true });
  return provingSeconds(rows, { columns: provedColumnCount(ordered), tests: provedTests(ordered).length }) > PROVING_BUDGET_SECONDS;
}

/** The reverse of `testedConditions`. Returns null if more than `SLOTS_MAX` slots would remain in the conditions. */
export function splitTests(requirement: Requirement): ListedPromise | null {
  const { testRecords: _, slots, ...rest } = withProofMarks(requirement, () => false);
  const tests = testsAsked({ slots }).map(({ slot, test }) => ({ slot, test }));
  const lastPlain = slots.findLastIndex(({ kind, claims }) => tests.length === 0 || kind !== 'number' || claims.length > 0);
  const count = Math.max(1, lastPlain + 1);
  if (count > SLOTS_MAX) return null;
  const moreSlots = slots.slice(count).flatMap((slot) => (slot.kind === 'number' ? { asks: slot.asks, unit: slot.unit } : []));
  return {
    conditions: { ...rest, version: 2, slots: slots.slice(0, count).map(({ tests: __, ...slot }) => slot) },
    ...(moreSlots.length > 0 && { moreSlots }),
    ...(tests.length > 0 && { tests }),
  };
}

type NumberColumn = { readonly title: string; readonly unit: string };

/** Returns the slot of each number column, or -1 if the conditions do not name it. */
export function slotsOfColumns(conditions: Requirement, columns: readonly NumberColumn[]): number[] {
  const numbers = columns.map(({ title, unit }) => ({ title, unit, kind: 'number' as const }));
  const positions = columnsAsked(conditions, numbers);
  return columns.map((_, index) => positions.indexOf(index));
}

/**
 * Adds tests to the slots of number columns, and a slot for each column that lacks one. A slot keeps its tests, and never gets one twice.
 * In the added tests, `while.slot` is an index into `columns`.
 */
export function withColumnTests(
  conditions: Requirement,
  columns: readonly NumberColumn[],
  testsOf: (column: number) => readonly QualityTest[],
): Requirement {
  const slots = [...conditions.slots];
  const known = slotsOfColumns(conditions, columns);
  const slotOf = (column: number): number => {
    const { title, unit } = columns[column] as NumberColumn;
    if (known[column] === -1) known[column] = slots.push({ asks: title, kind: 'number', unit, claims: [] }) - 1;
    return known[column] as number;
  };
  for (const column of columns.keys())
    for (const asked of testsOf(column)) {
      const index = slotOf(column);
      const test = asked.while === undefined ? asked : { ...asked, while: { ...asked.while, slot: slotOf(asked.while.slot) } };
      const slot = slots[index] as RequirementSlot & { kind: 'number' };
      const others = (slot.tests ?? []).filter((other) => JSON.stringify(other) !== JSON.stringify(test));
      slots[index] = { ...slot, tests: [...others, test] };
    }
  return testsAsked({ slots }).length === 0 ? conditions : { ...conditions, version: 3, slots };
}

/** Whether the test is `healthy` with further fields. An owner could weaken the test with them. */
export function isAdjustedHealthy(test: QualityTest): boolean {
  return test.test === 'healthy' && Object.keys(test).some((field) => !(field in HEALTHY));
}

/** Whether an order can have these tests. Each must name a number slot. */
export function hasValidTests(listing: ListedPromise): boolean {
  const { tests, moreSlots } = listing;
  if (tests === undefined) return moreSlots === undefined;
  const tested = testedConditions(listing);
  if (tests.some(({ test }) => test.proved || isAdjustedHealthy(test))) return false;
  return testsAsked(tested).length === tests.length && 'requirement' in parseRequirement(tested);
}

/** Returns how many equal readings a test allows. A table must have more values than that, or a frozen one would pass. */
export function allowedRun(test: QualityTest): number {
  return test.test === 'flat' || test.test === 'stuck' ? test.readings : 0;
}

/** Whether the slot promises more than this many values. */
export function promisesMoreValues({ claims }: RequirementSlot, readings: number): boolean {
  return claims.some((claim) => claim.fact === 'values' && 'atLeast' in claim && Number(boundOf(claim)) > readings);
}

/** Counts the columns that have a test for a stuck sensor. `tableSeconds` is the length of one sold table. */
export function countAliveColumns({ slots }: Requirement, tableSeconds: number): number {
  const findsStuck = (slot: RequirementSlot, test: QualityTest) => {
    if (test.while !== undefined) return false;
    if (test.test === 'stuck' && (test.seconds ?? 0) > tableSeconds / 2) return false;
    return allowedRun(test) > 0 ? promisesMoreValues(slot, allowedRun(test)) : test.test === 'healthy';
  };
  return slots.filter((slot) => slot.tests?.some((test) => findsStuck(slot, test))).length;
}
