/** Says what would happen if a buyer published a request: whether it would be refused, and how its quality tests would be checked. */
import type { AppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { qualityKeysForRequests } from '../../../platform/rules/network/quality-keys.ts';
import {
  inLowestVersion,
  inNewestEdition,
  provedTests,
  type Requirement,
  testCheckOf,
  testsAsked,
  withProofMarks,
} from '../../../proofs/conditions/requirement.ts';
import { requirementProblem } from '../../market/requests/requirement-check.ts';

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
