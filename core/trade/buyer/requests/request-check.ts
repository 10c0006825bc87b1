/** Says what would happen if a buyer published a request: whether it would be refused, and how its quality tests would be checked. */
import { AppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import { qualityKeysForRequests } from '../../../platform/rules/network/quality-keys.ts';
import { UnusableClaim } from '../../../proofs/conditions/encoding.ts';
import { exampleFor } from '../../../proofs/conditions/example.ts';
import {
  hasTests,
  inLowestVersion,
  inNewestEdition,
  provedTests,
  type Requirement,
  serializeRequest,
  testCheckOf,
  testsAsked,
  withProofMarks,
} from '../../../proofs/conditions/requirement.ts';
import { testProblem } from '../../../proofs/quality/contradictions.ts';
import { requireJudges } from '../../market/judge-check.ts';
import { impossibleRequirement, requestTooLong } from '../../rules/request-workflow.ts';

const withoutKey = say`This network cannot verify proofs of quality tests, so the tests are checked on delivery. You get a refund if the data fails one.`;

/**
 * Names the network's record of proved tests if the buyer demands proofs, and the network can verify them. Otherwise no test is proved.
 * Any other address is removed, because a file or a copied request could name a contract that accepts false proofs.
 * The result has the lowest possible version.
 */
export function withTestRecords(
  { network }: LocalHome,
  { testRecords: _, ...requirement }: Requirement,
  everyReading: boolean,
): Requirement {
  const keys = everyReading ? qualityKeysForRequests(network) : undefined;
  const proved = keys && { ...requirement, testRecords: keys.address };
  return inLowestVersion(proved && provedTests(proved).length > 0 ? proved : withProofMarks(requirement, () => false));
}

interface PreparedRequest {
  /** The request as it would be published. */
  readonly requirement: Requirement;
  /** Why it must not be published. */
  readonly problem: AppError | null;
  /** Why tests that the buyer wants proved are checked on delivery. */
  readonly reason: Sentence | null;
}

/** Adapts a typed request to what the network can check. */
export async function prepareRequest(openHome: TradingHome, typed: Requirement, everyReading: boolean): Promise<PreparedRequest> {
  const requirement = withTestRecords(openHome, typed, everyReading);
  const wantsProofs = everyReading && testsAsked(typed).some(({ test }) => typed.version === 2 || test.proved);
  const reason = wantsProofs && requirement.testRecords === undefined ? withoutKey : null;
  return { requirement, problem: await requirementProblem(openHome, requirement), reason };
}

/** Works offline. */
export async function checkRequest(
  openHome: TradingHome,
  { words, checkOnDelivery = false }: RequestOf<'requirement.check'>,
): Promise<ResponseOf<'requirement.check'>> {
  const { requirement, problem, reason } = await prepareRequest(openHome, inNewestEdition(words), !checkOnDelivery);
  const check = testCheckOf(requirement);
  return {
    problem: problem?.sentences.what ?? null,
    ...(check !== null && { tests: { check, reason } }),
    ...(requirement.version === 3 && { version: requirement.version }),
  };
}

/**
 * Returns an error if no data can meet the requirement, or if it is too long or has an invalid bound or test. Otherwise returns null.
 * Publishing needs a proof about example data, so this tries to construct such data before any proving starts.
 */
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

/** Checks the judges before a request with tests is stored. It does not read the chain. @throws AppError `SERVICE_UNREACHABLE` */
export async function requireJudgesForTests(openHome: TradingHome, requirement: Requirement): Promise<void> {
  const market = openHome.network.contracts.tradeMarket;
  if (market !== undefined && hasTests(requirement)) await requireJudges(openHome.pkg.listed(), market, say`Nothing was published.`);
}
