/**
 * Checks a change to the network file's list of chain nodes.
 * An operator runs these checks before proposing the change, and each authority runs them before signing the change.
 */
import { providerOf } from '../../../adapters/chain/connect.ts';
import { checkNetworkOnChain } from '../../../adapters/chain/network-check.ts';
import { loopbackHosts } from '../../../adapters/http/server/http-service.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { CHAIN_NODES_MAX, type Network, serviceUrl } from '../../../sharing/network-file.ts';

export interface NodeChange {
  readonly add: readonly string[];
  readonly remove: readonly string[];
}

/** Returns the remaining nodes in their current order, followed by the added nodes. @throws AppError `NETWORK_PLAN_INVALID` */
export function nextNodes({ chain, pkg }: Pick<Network, 'chain' | 'pkg'>, { add, remove }: NodeChange): string[] {
  if ([...add, ...remove].some((url) => !serviceUrl.safeParse(url).success || /[\s\p{C}]/u.test(url)))
    refuse(say`The address of a node must begin with https://, or with http:// for a node on this machine.`);
  const has = (urls: readonly string[], url: string) => urls.some((other) => new URL(other).href === new URL(url).href);
  const isLocal = (url: string) => [...loopbackHosts, '[::1]'].includes(new URL(url).hostname);
  const next = chain.rpcUrls.filter((url) => !has(remove, url));
  for (const url of add) {
    if (has(remove, url)) refuse(say`The chain node at ${url} cannot be both added and removed.`);
    if (isLocal(url) && !isLocal(pkg.url)) refuse(say`Other machines cannot reach the chain node at ${url}.`);
    if (!has(next, url)) next.push(url);
  }
  if (next.length === 0 || next.length > CHAIN_NODES_MAX) refuse(say`A network must list 1 to ${CHAIN_NODES_MAX} chain nodes.`);
  return next;
}

/**
 * Checks that every added node serves this network's chain. If no node is added, at least one of the remaining nodes must serve it.
 * @throws AppError `NETWORK_PLAN_INVALID`
 */
export async function requireServingNodes(network: Network, next: string[]): Promise<void> {
  const added = next.filter((url) => !network.chain.rpcUrls.includes(url));
  for (const rpcUrls of added.length > 0 ? added.map((url) => [url]) : [next]) {
    const provider = providerOf({ ...network, ownNode: undefined, chain: { ...network.chain, rpcUrls } });
    try {
      await checkNetworkOnChain(provider, network);
    } catch (error) {
      if (!isAppError(error)) throw error;
      refuse(say`This network's chain is not available at ${rpcUrls.join(', ')}. ${error.sentences.what}`);
    } finally {
      provider.destroy();
    }
  }
}

function refuse(what: Sentence): never {
  throw new AppError('NETWORK_PLAN_INVALID', { what, consequence: 'Nothing was changed.', remedy: 'Correct it and try again.' });
}
