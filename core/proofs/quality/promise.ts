/**
 * The requirement's hash does not cover quality tests, so the proof of an offer says nothing about them.
 * An offer therefore *promises* the tests of its request, by putting their hash into the field `tests` of its description.
 * The judges refund a purchase whose data breaks this promise (docs/spec/quality.md).
 */
import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { type Hex, isHex, toHex, utf8 } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { type Requirement, testsAsked } from '../conditions/requirement.ts';

/** Returns the hash of a request's tests with their slots and units, or null if the request has no tests. */
export function testsHash(requirement: Pick<Requirement, 'slots'>): Hex | null {
  const tests = testsAsked(requirement);
  return tests.length === 0 ? null : toHex(sha256(utf8(`vouchsafe:tests:1\n${canonicalize(tests)}`)));
}

/** Returns the hash that an offer's description promises, or null if it promises no tests. */
export function promisedTests(offerDescription: string): Hex | null {
  const { tests } = Object(tryParseJson(offerDescription)) as { readonly tests?: unknown };
  return isHex(tests) ? tests : null;
}

/** Whether the request has quality tests, and the offer's description promises exactly these. */
export function promisesTests(requirement: Requirement, offerDescription: string): boolean {
  const demanded = testsHash(requirement);
  return demanded !== null && promisedTests(offerDescription) === demanded;
}
