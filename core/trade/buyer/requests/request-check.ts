/** Says what would happen if a buyer published a request: whether it would be refused, and how its quality tests would be checked. */
import type { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import { memoizedByKey } from '../../../platform/member/home/memo.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { qualityKeysForRequests } from '../../../platform/rules/network/quality-keys.ts';
import { hasTests, type Requirement, testCheckOf } from '../../../proofs/conditions/requirement.ts';
import { requirementProblem } from '../../market/requests/requirement-check.ts';
import { judgesProblem } from '../test-support.ts';

/** The form checks a request after each change, so the judges' answers are reused for this long. */
const JUDGES_CACHE_MS = 10_000;
const judgesCache = memoizedByKey<AppError | null>(1);

const withoutKey = say`This network cannot verify proofs of quality tests, so the tests are checked on delivery. You get a refund if the data fails one.`;

/**
 * Names the network's record of proved tests if the buyer demands proofs, and the network can verify them.
 * Any other address is removed, because a file or a copied request could name a contract that accepts false proofs.
 */
export function withTestRecords(
  { network }: LocalHome,
  { testRecords: _, ...requirement }: Requirement,
  everyReading: boolean,
): Requirement {
  const keys = everyReading && hasTests(requirement) ? qualityKeysForRequests(network) : undefined;
  return keys === undefined ? requirement : { ...requirement, testRecords: keys.address };
}

/** Works offline. */
export async function checkRequest(
  openHome: TradingHome,
  { words, checkOnDelivery = false }: RequestOf<'requirement.check'>,
): Promise<ResponseOf<'requirement.check'>> {
  const requirement = withTestRecords(openHome, words, !checkOnDelivery);
  const invalid = await requirementProblem(openHome, requirement);
  const check = testCheckOf(requirement);
  if (check === null) return { problem: invalid?.sentences.what ?? null };
  const period = String(Math.floor(openHome.clock.nowMs() / JUDGES_CACHE_MS));
  const problem = invalid ?? (await judgesCache(openHome, period, () => judgesRefusal(openHome, requirement, true)));
  const reason = check === 'on-delivery' && !checkOnDelivery ? withoutKey : null;
  return { problem: problem?.sentences.what ?? null, tests: { check, reason } };
}

/** Returns why the judges rule out a request with tests, or null. A request that `canWait` is not refused because of silent judges. */
export async function judgesRefusal(openHome: TradingHome, requirement: Requirement, canWait: boolean): Promise<AppError | null> {
  const market = openHome.network.contracts.tradeMarket;
  if (market === undefined || !hasTests(requirement)) return null;
  const problem = await judgesProblem(openHome.pkg.listed(), market, say`Nothing was published.`);
  return canWait && problem?.code === 'SERVICE_UNREACHABLE' ? null : problem;
}
