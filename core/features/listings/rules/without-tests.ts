/**
 * Listings, and the feeds and shares that build on them, have no quality tests (docs/spec/quality.md). Their offers are made without the
 * owner, so a buyer could find the readings by bisection if it could choose the tests. No judge could check a sealed share's tests either.
 */
import { AppError } from '../../../base/app-error.ts';
import { hasTests, parsePublished, type Requirement } from '../../../proofs/conditions/requirement.ts';

/** Whether the JSON of a request has quality tests, even unreadable ones. */
export function demandsTests(requestJson: string): boolean {
  const requirement = parsePublished(requestJson);
  return requirement !== null && hasTests(requirement);
}

/** @throws AppError `LISTING_WITH_TESTS` */
export function requireListableConditions(conditions: Requirement): void {
  if (!hasTests(conditions)) return;
  throw new AppError('LISTING_WITH_TESTS', {
    what: 'A listing, a feed or a share cannot promise quality tests.',
    consequence: 'Nothing was published.',
    remedy: 'Remove the tests from the conditions. To sell data with quality tests, make an offer for a request that has them.',
  });
}

/** @throws AppError `LISTING_WITH_TESTS` */
export function requireOrderWithoutTests(requestJson: string): void {
  if (!demandsTests(requestJson)) return;
  throw new AppError('LISTING_WITH_TESTS', {
    what: 'The buyer has added quality tests to its order, and a listing does not answer such an order.',
    consequence: 'Nothing was offered.',
    remedy: 'You need not do anything.',
  });
}
