/**
 * Checks that the network can hold an owner to the quality tests of a request (docs/spec/quality.md). The market does not enforce tests.
 * A buyer relies on a majority of the judges, and on the key of the record if its request demands proofs.
 */
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Sentence } from '../../base/sentence.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import { checkQualityKeys } from '../../platform/member/home/trade-tools.ts';
import { qualityKeysAt } from '../../platform/rules/network/quality-keys.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { hasTests, provedTests, type Requirement } from '../../proofs/conditions/requirement.ts';
import { requireJudges } from '../market/judge-check.ts';

/**
 * Runs before a request is published, and again before each payment.
 * @throws AppError `TESTS_NEED_UPDATE`, `SERVICE_UNREACHABLE`, `CEREMONY_*`
 */
export async function requireTestSupport(
  openHome: TradingHome,
  requirement: Requirement,
  market: Hex,
  consequence: Sentence,
  watch: Watch,
): Promise<void> {
  if (!hasTests(requirement)) return;
  await requireJudges(await openHome.pkg.current(), market, consequence);
  if (provedTests(requirement).length === 0) return;
  const keys = qualityKeysAt(openHome.network, requirement.testRecords as Hex);
  if (keys === undefined)
    throw new AppError('TESTS_NEED_UPDATE', {
      what: 'The request demands proofs of its quality tests with a key that the network file does not list.',
      consequence,
      remedy: 'Ask the operator for the current network file, or publish a new request.',
    });
  await checkQualityKeys(openHome, keys, market, watch);
}
