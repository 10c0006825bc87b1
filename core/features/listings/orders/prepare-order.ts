/** Adapts the order of a listing with quality tests to what the network can check (docs/spec/quality.md#tests-in-listings). */
import { AppError } from '../../../base/app-error.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import type { Requirement } from '../../../proofs/conditions/requirement.ts';
import { prepareRequest, requireJudgesForTests } from '../../../trade/buyer/requests/request-check.ts';
import { orderedConditions } from '../rules/listed-tests.ts';

type Ordered = Parameters<typeof orderedConditions>[0];

/**
 * Returns the order as it must be published, with its other fields unchanged. It never leaves out a test.
 * The owner calls it too, before it publishes tests. @throws AppError `LISTING_UNREADABLE`, `SERVICE_UNREACHABLE`, `REQUIREMENT_*`
 */
export async function checkedOrder(openHome: TradingHome, listing: Ordered, order = orderedConditions(listing)): Promise<Requirement> {
  if (listing.hasUnknownTests)
    throw new AppError('LISTING_UNREADABLE', {
      what: 'This listing has quality tests that this version of Vouchsafe cannot read.',
      consequence: 'Nothing was published or paid.',
      remedy: 'Update Vouchsafe.',
    });
  if (listing.tests === undefined) return order;

  const { requirement, problem } = await prepareRequest(openHome, order, listing.everyReading);
  if (problem !== null) throw problem;
  await requireJudgesForTests(openHome, requirement);
  return requirement;
}
