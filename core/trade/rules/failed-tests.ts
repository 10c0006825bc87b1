/** Words a broken promise of quality tests or further columns (docs/spec/quality.md). The buyer and the judge give the same reasons. */
import { english, type Sentence, say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { type AskedTest, type Requirement, type RequirementSlot, testsAsked } from '../../proofs/conditions/requirement.ts';
import { describeTest } from '../../proofs/quality/sentences.ts';

/** Only the owner writes an offer's columns. Without this fault, it could escape its promise by making them unreadable. */
export const TESTS_WITHOUT_COLUMNS = 'the offer promises quality tests, but does not name the columns that were proved';

/** Stored purchases contain this text. */
const FAILED_TEST = 'the table fails the quality test';
const FALSE_COLUMN = 'the table does not have this column as it was offered:';

/** Names the test with this index in `testsAsked`, and its column. */
export function nameTest(requirement: Requirement, index: number): Sentence {
  const { slot, unit, test } = testsAsked(requirement)[index] as AskedTest;
  const slots = requirement.slots.map(withVisibleTexts);
  return say`"${describeTest(test, visibleLine(unit), slots)}" for column ${nameColumn(requirement, slot)}`;
}

function withVisibleTexts(slot: RequirementSlot): RequirementSlot {
  const asks = visibleLine(slot.asks);
  return slot.kind === 'number' ? { ...slot, asks, unit: visibleLine(slot.unit) } : { ...slot, asks };
}

function nameColumn({ slots }: Requirement, slot: number): string | number {
  return visibleLine(slots[slot]?.asks ?? '') || slot + 1;
}

export function falseColumnReason(requirement: Requirement, slot: number): string {
  return `${FALSE_COLUMN} ${nameColumn(requirement, slot)}`;
}

export function isFalseColumn(reason: string): boolean {
  return reason.startsWith(FALSE_COLUMN);
}

export function falseColumnWarning(requirement: Requirement, slot: number): Sentence {
  return say`The column ${nameColumn(requirement, slot)} differs from the offer, or does not meet its conditions.`;
}

export function isBrokenPromise(reason: string): boolean {
  return isFailedTest(reason) || isFalseColumn(reason);
}

export function failedTestReason(requirement: Requirement, index: number): string {
  return `${FAILED_TEST} ${english(nameTest(requirement, index))}`;
}

export function isFailedTest(reason: string): boolean {
  return reason.startsWith(FAILED_TEST);
}

export function failedTestWarning(requirement: Requirement, index: number): Sentence {
  return say`The data fails the quality test ${nameTest(requirement, index)}.`;
}
