/** Lists and changes the network file's chain nodes. These are the JSON-RPC addresses at which members and services reach the chain. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import {
  type NodeChange,
  nextAgreement,
  nextNodes,
  requireFinality,
  requireServingNodes,
} from '../../../platform/network-file/chain-nodes.ts';
import { networkIn, renewedNetwork } from '../../../platform/network-file/renewal.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { changeNetworkFile } from './publishing.ts';

export async function currentNetwork(home: string): Promise<Network> {
  // Fetch a newer network file only for an operator. A member's home stores the hash of its network file in an encrypted document.
  // Replacing a member's file would therefore need the home to be unlocked, and this function does not unlock it.
  const { network } = existsSync(join(home, 'operator')) ? await renewedNetwork(home) : await networkIn(home);
  return network;
}

/**
 * Publishes a network file with the changed list of chain nodes. Safe to repeat.
 * @throws AppError `NETWORK_PLAN_INVALID`, `NETWORK_NOT_UPGRADED`, `AUTHORITIES_WAITING`
 */
export async function changeNodes(home: string, lock: DocumentLock, change: NodeChange): Promise<{ network: Network; isNew: boolean }> {
  return changeNetworkFile(home, lock, async (known) => {
    requireUpgraded(known);
    const rpcUrls = nextNodes(known.network, change);
    const agreement = nextAgreement(known.network, rpcUrls, change.agreement);
    const confirmations = change.confirmations ?? known.network.chain.confirmations;
    const chain = { ...known.network.chain, rpcUrls, confirmations };
    if (isDeepStrictEqual(chain, known.network.chain) && agreement === known.network.agreement) return null;
    await requireServingNodes(known.network, rpcUrls, agreement);
    await requireFinality(known.network, chain);
    return {
      isFree: true,
      intent: JSON.stringify({ rpcUrls, agreement, confirmations: change.confirmations }),
      build: async (content) => ({ ...content, agreement, chain }),
    };
  });
}
