/**
 * Checks a change to the network file's list of chain nodes, the servers through which programs read the chain.
 * On an external chain, the change can also set the *agreement*: how many of those nodes must give the same answer.
 * It can set the *confirmations* there too, which say when a block is final.
 * An operator runs these checks before proposing the change, and each company's authority runs them before signing it.
 */

import { isAppError } from '../../base/app-error.ts';
import { loopbackHosts } from '../../base/hosts.ts';
import { majorityOf } from '../../base/quorums.ts';
import { say } from '../../base/sentence.ts';
import { genesisHash } from '../../ledger/genesis.ts';
import { providerOf } from '../chain/connection/connect.ts';
import type { ChainProvider } from '../chain/connection/ethers-provider.ts';
import { withChainErrors } from '../chain/contracts/contract-events.ts';
import { checkNetworkOnChain } from '../chain/contracts/network-check.ts';
import { finalBlock, finalStateTag } from '../chain/readers/finality.ts';
import { askFirst } from '../http/connection/several-hosts.ts';
import { nodeEndpoints } from '../rules/chain/chain-access.ts';
import { CHAIN_NODES_MAX, type Confirmations, isValidAgreement, type Network, serviceUrl } from '../rules/network/network-file.ts';
import { refuseChange } from './proxy-clients.ts';
import { validatorAt } from './validator-survey.ts';

export interface NodeChange {
  readonly add: readonly string[];
  readonly remove: readonly string[];
  readonly agreement?: number | undefined;
  readonly confirmations?: Confirmations | undefined;
}

/** Returns the remaining nodes in their current order, followed by the added nodes. @throws AppError `NETWORK_PLAN_INVALID` */
export function nextNodes({ chain, pkg }: Pick<Network, 'chain' | 'pkg'>, { add, remove }: NodeChange): string[] {
  if ([...add, ...remove].some((url) => !serviceUrl.safeParse(url).success || /[\s\p{C}]/u.test(url)))
    refuseChange(say`The address of a node must begin with https://, or with http:// for a node on this machine.`);
  const has = (urls: readonly string[], url: string) => urls.some((other) => new URL(other).href === new URL(url).href);
  const isLocal = (url: string) => loopbackHosts.includes(new URL(url).hostname);
  const next = chain.rpcUrls.filter((url) => !has(remove, url));
  for (const url of add) {
    if (has(remove, url)) refuseChange(say`The chain node at ${url} cannot be both added and removed.`);
    if (isLocal(url) && !isLocal(pkg.url)) refuseChange(say`Other machines cannot reach the chain node at ${url}.`);
    if (chain.genesisHash !== null && /[?#]/.test(url)) refuseChange(say`Members refuse an address with a query (?) or a fragment (#).`);
    if (!has(next, url)) next.push(url);
  }
  if (next.length === 0 || next.length > CHAIN_NODES_MAX) refuseChange(say`A network must list 1 to ${CHAIN_NODES_MAX} chain nodes.`);
  return next;
}

/**
 * Returns the network file's `agreement` for the nodes `rpcUrls`, or undefined if it is 1.
 * If it was a majority of the old list, it is adjusted to remain a majority.
 * @throws AppError `NETWORK_PLAN_INVALID`
 */
export function nextAgreement(
  { chain, agreement = 1 }: Network,
  rpcUrls: readonly string[],
  requestedAgreement?: number,
): number | undefined {
  if (requestedAgreement !== undefined && chain.genesisHash !== null)
    refuseChange(
      say`The setting for how many chain nodes must give the same answer is only for an external chain. This network runs its own chain, where Vouchsafe verifies each answer itself.`,
    );
  const majority = majorityOf(rpcUrls.length);
  const next = requestedAgreement ?? (isValidAgreement(agreement, rpcUrls) ? agreement : Math.max(2, majority));
  if (!isValidAgreement(next, rpcUrls))
    refuseChange(
      say`You cannot require the same answer from ${next} chain nodes when the network lists ${rpcUrls.length}. Choose a majority, or 1.`,
    );
  return next === 1 ? undefined : next;
}

/**
 * Checks a change of `confirmations`. The contracts must be final by the new rule, because programs could not read the chain otherwise,
 * and so could not undo the change.
 * @throws AppError `NETWORK_PLAN_INVALID`
 */
export async function requireFinality(network: Network, chain: Network['chain']): Promise<void> {
  if (chain.confirmations === network.chain.confirmations) return;
  if (chain.genesisHash !== null) refuseChange(say`This network runs its own chain, where each block is final at once.`);
  using provider = providerOf({ ...network, chain });
  const isDeployed = withChainErrors(async () => {
    if (chain.confirmations === 'finalized' && (await provider.finalizedNumber()) === 0) return false;
    if ((await finalBlock(provider, chain.confirmations)) < network.firstBlock) return false;
    return (await provider.getCode(network.contracts.entityRegistry, await finalStateTag(provider, chain.confirmations))) !== '0x';
  });
  if (!(await isDeployed())) refuseChange(say`With this setting, the chain has no final block that holds the network's contracts.`);
}

/**
 * Checks that every added node serves this network's chain. If no node is added, at least one of the remaining nodes must serve it.
 * With an `agreement`, that many nodes must also give the same answers, because the change could not be undone otherwise.
 * @throws AppError `NETWORK_PLAN_INVALID`
 */
export async function requireServingNodes(network: Network, next: string[], agreement?: number): Promise<void> {
  const added = next.filter((url) => !network.chain.rpcUrls.includes(url));
  const lists = added.map((url) => [url]);
  if (added.length === 0 || agreement !== undefined) lists.push(next);
  for (const rpcUrls of lists) {
    if (network.closed) {
      await requireClosedNode(network, rpcUrls);
      continue;
    }
    const needed = rpcUrls === next ? agreement : undefined;
    using provider = providerOf({ ...network, ownNode: undefined, agreement: needed, chain: { ...network.chain, rpcUrls } });
    try {
      await checkNetworkOnChain(provider, network);
    } catch (error) {
      if (!isAppError(error)) throw error;
      // If the node has the right genesis block, it serves this chain, and the mismatch only means that it has not caught up yet.
      if (error.code === 'NETWORK_CHAIN_MISMATCH' && (await hasGenesisOf(provider, network)))
        refuseChange(say`The chain node at ${rpcUrls.join(', ')} is still catching up with the chain.`);
      refuseChange(say`This network's chain is not available at ${rpcUrls.join(', ')}. ${error.sentences.what}`);
    }
  }
}

/**
 * Checks that one of the nodes serves this closed network's chain and has caught up.
 * Uses only methods that need no access token, because a joining node issues no tokens yet.
 */
async function requireClosedNode(network: Network, rpcUrls: readonly string[]): Promise<void> {
  const endpoints = rpcUrls.filter((url) => nodeEndpoints(network).includes(url));
  if (endpoints.length === 0)
    refuseChange(say`This network is closed to outsiders, so only the nodes of the companies that run it can be listed as chain nodes.`);
  const { found } = await askFirst(endpoints, async (url, signal) => {
    const node = validatorAt(network, url, signal);
    return (genesisHash(await node.genesis()) === network.chain.genesisHash && (await node.status()).isCaughtUp) || null;
  });
  if (found === null) refuseChange(say`The chain node at ${endpoints.join(', ')} does not answer, or is still catching up with the chain.`);
}

const hasGenesisOf = withChainErrors(
  async (provider: ChainProvider, { chain }: Network) =>
    chain.genesisHash !== null && (await provider.getBlock(0))?.hash === chain.genesisHash,
);
