/**
 * Lets an operator close a network, so that only members, services and auditors can read its chain (docs/spec/chain-access.md).
 * Each company's node then demands an access token.
 * Before publishing the change, this module checks that every validator runs in a node that enforces it.
 */

import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import type { ValidatorStatus } from '../../../platform/chain/validators/validator-client.ts';
import type { AuthorityOperatorClient } from '../../../platform/clients/authority.ts';
import { validatorAt } from '../../../platform/network-file/validator-survey.ts';
import { closingChange, closingFault } from '../../../platform/rules/chain/chain-access.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../../platform/rules/nodes/urls.ts';
import { changeNetworkFile } from './publishing.ts';

/** Matches the releases without access tokens, whose nodes would stay open to everybody. */
const withoutTokens = /^0\.[0-3]\./;

/**
 * Publishes a network file that closes the chain. Safe to repeat.
 * @throws AppError `CHAIN_NOT_CLOSED`, `CLOSING_NEEDS_CONFIRMATION`, `AUTHORITIES_WAITING`, `CHAIN_*`, `SERVICE_*`
 */
export async function closeChain(home: string, lock: DocumentLock, own: AuthorityOperatorClient, locksOutOlderMembers: boolean) {
  const { isNew } = await changeNetworkFile(home, lock, async ({ network }) => {
    if (network.closed) return null;
    const fault = closingFault(network);
    if (fault !== null)
      throw notClosed(
        say`The chain cannot be closed to outsiders, because ${fault}.`,
        say`Finish the steps that \`vouchsafe node status\` and \`vouchsafe network checkpoint\` show. Then repeat this step.`,
      );
    await requireUpdatedNodes(network);
    const statuses = await Promise.all((network.nodes ?? []).map(({ url }) => validatorAt(network, nodeUrls(url).chain).status()));
    requireValidatorsInNodes(network, statuses);
    const { withoutToken } = await own.chainReaders();
    if (withoutToken.length > 0 && !locksOutOlderMembers)
      throw new AppError('CLOSING_NEEDS_CONFIRMATION', {
        what: say`Members who have never fetched a token from your node: ${withoutToken.length}. With an older Vouchsafe, they could not trade until they update.`,
        consequence: 'The chain stays open, so outsiders can still read it.',
        remedy:
          'Ask these members to update Vouchsafe and to start it once. To close the chain to outsiders without waiting for these members, add `--lock-out-older-members`.',
      });
    return { isFree: true, intent: 'close', build: async (content) => ({ ...content, ...closingChange(network) }) };
  });
  return { isNew };
}

async function requireUpdatedNodes(network: Network): Promise<void> {
  for (const { name, url } of network.nodes ?? []) {
    const release = await validatorAt(network, nodeUrls(url).chain)
      .release()
      .catch((error: unknown) => (isAppError(error) ? null : Promise.reject(error)));
    if (release === null || withoutTokens.test(release))
      throw notClosed(
        say`The node of ${name} does not answer with Vouchsafe 0.4.0 or later, so it might still let anybody read the chain.`,
        say`Ask that company to update and start its node. Then repeat this step.`,
      );
  }
}

/**
 * Throws if a validator runs outside every node, because it would not check access tokens.
 * The network file omits a node's validators from `network create`, so they are taken from the nodes' status reports.
 */
export function requireValidatorsInNodes(
  { nodes = [] }: Pick<Network, 'nodes'>,
  statuses: readonly { readonly groups: ValidatorStatus['groups']; readonly colocated: readonly { readonly key: Hex }[] }[],
): void {
  const running = statuses.flatMap(({ colocated }) => colocated.map(({ key }) => key));
  const inside = new Set([...running, ...nodes.flatMap(({ validators }) => validators)]);
  const outside = statuses.flatMap(({ groups }) => groups.flat()).find((key) => !inside.has(key));
  if (outside !== undefined)
    throw notClosed(
      say`The validator ${outside} runs in no node but on its own, so it would still show the chain to anybody.`,
      say`Replace that validator with one that runs in a company's node, and stop the old validator. Then repeat this step.`,
    );
}

function notClosed(what: Sentence, remedy: Sentence): AppError {
  return new AppError('CHAIN_NOT_CLOSED', { what, consequence: 'Nothing was changed.', remedy });
}
