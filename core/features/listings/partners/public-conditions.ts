/**
 * Checks the conditions of a share, and warns an owner before a sealed share reveals something about its data.
 * The data of such a share is end-to-end encrypted, but the conditions that are proved about it are on the chain, where every member can
 * read them. The default condition says only that the data has at least one timestamp. Any other condition needs the owner's consent.
 */
import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { titleList } from '../../../dataset/table/cut-plan.ts';
import { hasTests, type Requirement, type RequirementSlot } from '../../../proofs/conditions/requirement.ts';

const isDefaultCondition = ({ kind, claims }: RequirementSlot) =>
  kind === 'time' && isDeepStrictEqual(claims, [{ fact: 'values', atLeast: '1' }]);

/**
 * Returns a warning that names the columns with conditions beyond the default.
 * Returns null if there are none, apart from those that `before` already has.
 */
export function newPublicConditions({ slots }: Requirement, before?: Requirement): Sentence | null {
  const added = slots.filter((slot) => !isDefaultCondition(slot) && !before?.slots.some((known) => isDeepStrictEqual(known, slot)));
  if (added.length === 0) return null;
  const titles = titleList(added.map(({ asks }) => asks));
  return say`Conditions are not sealed. Every member can see the name, unit and promised limits of each of these columns: ${titles}.`;
}

/** @throws AppError `SHARE_NEEDS_CONSENT` */
export function requireNoNewPublicColumns(conditions: Requirement, before?: Requirement): void {
  const what = newPublicConditions(conditions, before);
  if (what === null) return;
  const remedy = say`If that is acceptable, agree to public conditions (--public-conditions).`;
  throw new AppError('SHARE_NEEDS_CONSENT', { what, consequence: 'Nothing was changed.', remedy });
}

/** Refuses tests in the conditions of a share, because no judge could check a sealed one. @throws AppError `LISTING_WITH_TESTS` */
export function requireNoTests(conditions: Requirement): void {
  if (!hasTests(conditions)) return;
  throw new AppError('LISTING_WITH_TESTS', {
    what: 'A share, or a feed with a template, cannot promise quality tests.',
    consequence: 'Nothing was published.',
    remedy: 'Remove the tests. To sell data with quality tests, put it into the catalogue.',
  });
}
