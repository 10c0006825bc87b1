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
  const { outdated, silent } = await askAuthorities(network);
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

/**
 * Throws if a ceremony would replace the key for quality tests, and an authority is too old to contribute to that key or to sign it.
 * A ceremony with members needs only a majority, so an authority that does not answer is no obstacle.
 * @throws AppError `CEREMONY_NODES_TOO_OLD`
 */
export async function requireAuthoritiesForCeremony(network: Network): Promise<void> {
  if (network.quality === undefined) return;
  const { outdated } = await askAuthorities(network);
  if (outdated.size > 0)
    throw new AppError('CEREMONY_NODES_TOO_OLD', {
      what: say`A ceremony also replaces the key for quality tests, for which these companies need an update: ${[...outdated].sort().join(', ')}.`,
      consequence: 'Nothing was changed.',
      remedy: 'Ask these companies to update Vouchsafe to 0.6.0 or later. Then repeat this step.',
    });
}

/** Returns the names of the companies whose authorities do not support quality tests, and of those that do not answer. */
async function askAuthorities(network: Network): Promise<{ outdated: Set<string>; silent: Set<string> }> {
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
  return { outdated, silent };
}

export function qualityKeyRefused(what: Sentence, remedy: Sentence): AppError {
  return new AppError('QUALITY_KEY_REFUSED', { what, consequence: 'The network got no key for quality tests.', remedy });
}
