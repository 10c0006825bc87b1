/** Reports the status of a network's storage nodes to the operator. The used storage space is known only for nodes on this computer. */

import { isNode, readNode } from '../../../network/company/node-folder.ts';
import type { Link } from '../../../platform/hosting/link.ts';
import { proxyClients } from '../../../platform/network-file/proxy-clients.ts';
import type { Network, NetworkProxy } from '../../../platform/rules/network/network-file.ts';
import { everyProxy, firstProxies } from '../../../platform/rules/network/network-proxies.ts';
import { responseTimeout, setResponseTimeout } from '../../../platform/system/timeout.ts';
import type { ProxyStorage } from '../../../trade/storage-node/proxy.ts';

/** Returns the connection to the process with this name. */
type Peer = (name: string) => Promise<Link>;

/** A node counts as unreachable if it has not answered within this time. */
const RESPONSE_TIMEOUT_MS = 5000;
const nothingKnown = {
  ciphertexts: 0,
  ciphertextBytes: 0,
  uploads: 0,
  uploadBytes: 0,
  headers: 0,
  freeBytes: 0,
  largestOwnerBytes: 0,
  totalBytesMax: 0,
  ownerBytesMax: 0,
};

/**
 * Lists the storage nodes of the newest market, then the retired nodes, which serve only earlier trades.
 * `peer` is null if no storage node runs on this computer.
 */
export async function storageViews(home: string, peer: Peer | null, network: Network) {
  const local = await localIndexes(home, network);
  // All storage nodes of a company's node share one process.
  const processOf = (index: number) => `proxy-${isNode(home) ? 1 : index}`;
  return Promise.all(
    everyProxy(network).map(async (proxy) => {
      const index = peer && (local.get(proxy.signingKey) ?? null);
      const state =
        peer === null || index === null
          ? { ...nothingKnown, reachable: await responds(network, proxy) }
          : await storageOf(peer(processOf(index)), index);
      return { index, url: proxy.url, retired: !network.proxies.includes(proxy), ...state };
    }),
  );
}

/**
 * Maps the signing key of each local storage node to the number N of its home `proxy-N`.
 * This can differ from its index in a market, because each market numbers its storage nodes separately.
 */
async function localIndexes(home: string, network: Network): Promise<Map<string, number>> {
  if (!isNode(home)) return new Map(firstProxies(network).proxies.map(({ signingKey, index }) => [signingKey, index]));
  const { card, storage } = await readNode(home);
  return new Map(card.storage.map(({ signingKey }, position) => [signingKey, Number(storage[position]?.replace('proxy-', ''))]));
}

async function responds(network: Network, proxy: NetworkProxy): Promise<boolean> {
  const [info] = await Promise.allSettled(
    proxyClients(network, [proxy]).map((client) => client.info(responseTimeout(RESPONSE_TIMEOUT_MS))),
  );
  return info?.status === 'fulfilled' && info.value.signingKey === proxy.signingKey;
}

async function storageOf(link: Promise<Link>, index: number) {
  const asked = link.then((proxy) => proxy.call<{ readonly storage: ProxyStorage | null }>('status', { index }));
  const late = new Promise<null>((resolve) => setResponseTimeout(() => resolve(null), RESPONSE_TIMEOUT_MS));
  const response = await Promise.race([asked.catch(() => null), late]); // shown as unreachable
  return { reachable: response?.storage != null, ...(response?.storage ?? nothingKnown) };
}
