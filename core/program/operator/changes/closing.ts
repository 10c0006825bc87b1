/**
 * Lets an operator close a network, so that only members, services and auditors can read its chain (docs/spec/chain-access.md).
 * Each company's node then demands an access token.
 * Before publishing the change, this module checks that every validator runs in a node that enforces it.
 */

import { AppError, isAppError } from '../../../base/app-error.ts';
import { type Hex, utf8 } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { ownNodeCard } from '../../../network/company/node-folder.ts';
import type { ValidatorStatus } from '../../../platform/chain/validators/validator-client.ts';
import { ServiceConnection } from '../../../platform/http/connection/service-connection.ts';
import { validatorAt } from '../../../platform/network-file/validator-survey.ts';
import { closingChange, closingFault } from '../../../platform/rules/chain/chain-access.ts';
import type { Network, NetworkNode } from '../../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../../platform/rules/nodes/urls.ts';
import { poll } from '../../../platform/system/polling.ts';
import { systemClock } from '../../../platform/system/system-clock.ts';
import { systemRandom } from '../../../platform/system/system-random.ts';
import { changeNetworkFile } from './publishing.ts';

const POLL_MS = 250;

/**
 * Publishes a network file that closes the chain. Safe to repeat.
 * @throws AppError `CHAIN_NOT_CLOSED`, `AUTHORITIES_WAITING`, `CHAIN_*`, `SERVICE_*`
 */
export async function closeChain(home: string, lock: DocumentLock) {
  const { isNew } = await changeNetworkFile(home, lock, async ({ network }) => {
    if (network.closed) return null;
    const fault = closingFault(network);
    if (fault !== null)
      throw notClosed(
        say`The chain cannot be closed to outsiders, because ${fault}.`,
        say`Finish the steps that \`vouchsafe node status\` and \`vouchsafe network checkpoint\` show. Then repeat this step.`,
      );
    const statuses = await Promise.all((network.nodes ?? []).map((node) => statusOf(network, node)));
    requireValidatorsInNodes(network, statuses);
    return { isFree: true, intent: 'close', build: async (content) => ({ ...content, ...closingChange(network) }) };
  });
  return { isNew };
}

/**
 * Closes the network of a node that is about to serve other computers, and waits until the node refuses a request without a token.
 * @throws AppError as {@link closeChain}, `SERVICE_*`
 */
export async function closeBeforeMove(home: string, lock: DocumentLock, log: (line: string) => void): Promise<void> {
  await closeChain(home, lock);
  const { url, authority } = await ownNodeCard(home);
  const node = new ServiceConnection({
    url,
    authority: authority.authority,
    serviceName: say`node`,
    isJsonRpc: true,
    clock: systemClock,
    random: systemRandom,
  });
  const body = utf8(JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'vouchsafe_head', params: [] }));
  const request = { method: 'POST', path: '/chain', body, headers: { 'content-type': 'application/json' } };
  const isRefused = async () => (await node.exchange(request)).status === 401 || undefined;
  await poll(isRefused, { everyMs: POLL_MS, awaited: 'your node to close the chain' });
  log('The network is now closed, because it begins to serve other computers. Only members, services and auditors can read its chain.');
}

async function statusOf(network: Network, { name, url }: NetworkNode): Promise<ValidatorStatus> {
  try {
    return await validatorAt(network, nodeUrls(url).chain).status();
  } catch (error) {
    if (!isAppError(error)) throw error;
    throw notClosed(
      say`The node of ${name} does not answer, so it might still let anybody read the chain.`,
      say`Ask that company to start its node. Then repeat this step.`,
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
