/** Words a broken promise of quality tests (docs/spec/quality.md). The buyer and the judge give the same reasons. */
import { english, type Sentence, say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { type AskedTest, type Requirement, testsAsked } from '../../proofs/conditions/requirement.ts';
import { describeTest } from '../../proofs/quality/sentences.ts';

/** Only the owner writes an offer's columns. Without this fault, it could escape its promise by making them unreadable. */
export const TESTS_WITHOUT_COLUMNS = 'the offer promises quality tests, but does not name the columns that were proved';

/** Stored purchases contain this text. */
const FAILED_TEST = 'the table fails the quality test';

/** Names the test with this index in `testsAsked`, and its column. */
export function nameTest(requirement: Requirement, index: number): Sentence {
  const { slot, unit, test } = testsAsked(requirement)[index] as AskedTest;
  const column = visibleLine(requirement.slots[slot]?.asks ?? '') || slot + 1;
  return say`"${describeTest(test, visibleLine(unit))}" for column ${column}`;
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
