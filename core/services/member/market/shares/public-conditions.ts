/** The conditions of a sealed share are on the chain. All but the least one need the owner's consent. */
import { isDeepStrictEqual } from 'node:util';
import { type Sentence, say } from '../../../../base/sentence.ts';
import { titleList } from '../../../../dataset/table/cut-plan.ts';
import type { Requirement, RequirementSlot } from '../../../../proofs/conditions/words.ts';
import { shareError } from './lookup.ts';

const isLeast = ({ kind, claims }: RequirementSlot) => kind === 'time' && isDeepStrictEqual(claims, [{ fact: 'values', atLeast: '1' }]);

/** Says which conditions would show more than that a time exists. Returns null if there are none beyond those of `before`. */
export function newPublicConditions({ slots }: Requirement, before?: Requirement): Sentence | null {
  const added = slots.filter((slot) => !isLeast(slot) && !before?.slots.some((known) => isDeepStrictEqual(known, slot)));
  if (added.length === 0) return null;
  const titles = titleList(added.map(({ asks }) => asks));
  return say`Conditions are not sealed. Every member can see those on these columns, with their names, units and bounds: ${titles}.`;
}

/** @throws AppError `SHARE_NEEDS_CONSENT` */
export function requireNoNewPublicColumns(conditions: Requirement, before?: Requirement): void {
  const what = newPublicConditions(conditions, before);
  if (what !== null)
    throw shareError('SHARE_NEEDS_CONSENT', what, say`If that is acceptable, agree to public conditions (--public-conditions).`);
}
