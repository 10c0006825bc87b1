/** Lists and changes the network file's chain nodes. These are the JSON-RPC addresses at which members and services reach the chain. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import type { Network } from '../../../sharing/network-file.ts';
import { inOperatorHome } from '../../company/operator-keys.ts';
import { type NodeChange, nextAgreement, nextNodes, requireServingNodes } from '../../network/chain-nodes.ts';
import { networkIn, renewedNetwork } from '../../network/renewal.ts';
import { requireUpgraded } from '../../network/upgraded.ts';
import { distributeNetworkFile, publishNetworkFile } from './publishing.ts';

export async function listNodes(home: string): Promise<Network> {
  // Fetch a newer network file only for an operator. A member's home stores the hash of its network file in a sealed document.
  // Replacing a member's file would therefore need the home to be unlocked, and this function does not unlock it.
  const { network } = existsSync(join(home, 'operator')) ? await renewedNetwork(home) : await networkIn(home);
  return network;
}

/**
 * Publishes a network file with the changed list of chain nodes. Safe to repeat.
 * @throws AppError `NETWORK_PLAN_INVALID`, `NETWORK_NOT_UPGRADED`, `AUTHORITIES_WAITING`
 */
export async function changeNodes(home: string, lock: DocumentLock, change: NodeChange): Promise<{ network: Network; isNew: boolean }> {
  return inOperatorHome(home, lock, async (operator) => {
    const known = await renewedNetwork(home);
    requireUpgraded(known);
    const rpcUrls = nextNodes(known.network, change);
    const agreement = nextAgreement(known.network, rpcUrls, change.agreement);
    if (isDeepStrictEqual(rpcUrls, known.network.chain.rpcUrls) && agreement === known.network.agreement)
      return { network: await distributeNetworkFile(home, known.text), isNew: false };
    await requireServingNodes(known.network, rpcUrls, agreement);
    const network = await publishNetworkFile({
      home,
      operator,
      known,
      isFree: true,
      intent: JSON.stringify({ rpcUrls, agreement }),
      build: async (content) => ({ ...content, agreement, chain: { ...content.chain, rpcUrls } }),
    });
    return { network, isNew: true };
  });
}
