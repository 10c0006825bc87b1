/**
 * Checks that the conditions of a request (its requirement) are not contradictory, by trying to construct example data that
 * meets them. Publishing a request needs a proof with such an example, so this check reports the problem before any proving starts.
 */

import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import { UnusableClaim } from '../../../proofs/conditions/encoding.ts';
import { exampleFor } from '../../../proofs/conditions/example.ts';
import { type Requirement, serializeRequest } from '../../../proofs/conditions/requirement.ts';
import { testProblem } from '../../../proofs/quality/contradictions.ts';
import { impossibleRequirement, requestTooLong } from '../../rules/request-workflow.ts';

/** Returns an error if no data can meet the requirement, or if it is too long or has an invalid bound or test. Otherwise returns null. */
export async function requirementProblem({ random }: Pick<OpenHome, 'random'>, requirement: Requirement): Promise<AppError | null> {
  if (serializeRequest(requirement) === null) return requestTooLong();
  try {
    return exampleFor(requirement, random, await loadPoseidon()) === null ? impossibleRequirement() : problemOfTests(requirement);
  } catch (error) {
    if (!(error instanceof UnusableClaim)) throw error;
    const { claim } = error;
    return new AppError('REQUIREMENT_INVALID', {
      what: say`"${'atMost' in claim ? claim.atMost : claim.atLeast}" is not a valid limit for this condition.`,
      consequence: 'Nothing was published.',
      remedy: 'Write a number such as -3.5, or a time such as 2026-01-31T00:00:00Z.',
    });
  }
}

function problemOfTests(requirement: Requirement): AppError | null {
  const consequence = 'Nothing was published.';
  if (requirement.hasUnknownTests)
    return new AppError('REQUIREMENT_INVALID', {
      what: 'This request is a copy of one with quality tests that this version of Vouchsafe cannot read.',
      consequence,
      remedy: 'Update Vouchsafe, or write a new request.',
    });
  const what = testProblem(requirement);
  return what && new AppError('REQUIREMENT_IMPOSSIBLE', { what, consequence, remedy: 'Correct it and try again.' });
}
