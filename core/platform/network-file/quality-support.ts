/** Checks that a network's authorities are new enough for a network file with keys for quality tests. */
import { AppError, isAppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { authorityConnection } from '../clients/authority.ts';
import { rulesOf } from '../clients/rules.ts';
import { TESTS_RULE } from '../rules/market/rules.ts';
import type { Network } from '../rules/network/network-file.ts';
import { responseTimeout } from '../system/timeout.ts';

const RESPONSE_TIMEOUT_MS = 10_000;

/**
 * Throws unless every authority supports quality tests. A majority is not enough: an older authority drops the keys from each network file
 * that it proposes, so the others would refuse all its proposals.
 * @throws AppError `QUALITY_KEY_REFUSED`
 */
export async function requireAuthoritiesWithTests(network: Network): Promise<void> {
  const cards = network.authorities?.members ?? [{ name: network.name, url: network.pkg.url }];
  const signal = responseTimeout(RESPONSE_TIMEOUT_MS);
  const outdated = new Set<string>();
  const silent = new Set<string>();
  const asking = cards.map(async (card) => {
    try {
      if (!(await rulesOf(authorityConnection(card, network), signal)).includes(TESTS_RULE)) outdated.add(card.name);
    } catch (error) {
      if (!isAppError(error) && error !== signal.reason) throw error;
      silent.add(card.name);
    }
  });
  await Promise.all(asking);
  if (outdated.size > 0)
    throw qualityKeyRefused(
      say`The authority services of these companies need an update for quality tests: ${[...outdated].sort().join(', ')}.`,
      say`Ask these companies to update Vouchsafe to 0.6.0 or later. Then repeat this step.`,
    );
  if (silent.size > 0)
    throw qualityKeyRefused(
      say`The authority services of these companies do not answer, so they may be too old for quality tests: ${[...silent].sort().join(', ')}.`,
      say`Ask these companies to start their authority services. Then repeat this step.`,
    );
}

export function qualityKeyRefused(what: Sentence, remedy: Sentence): AppError {
  return new AppError('QUALITY_KEY_REFUSED', { what, consequence: 'The network got no key for quality tests.', remedy });
}
