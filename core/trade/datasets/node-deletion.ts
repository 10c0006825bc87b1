/**
 * Asks the storage nodes to delete an owner's dataset, and reports each node's answer.
 * The deletion order carries a *mark*, derived from the owner's keys, which the nodes keep.
 * When a home is restored, it looks for this mark, so that it does not bring a deleted dataset back.
 */
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { proxyClients } from '../../platform/network-file/proxy-clients.ts';
import { type DeletionOrder, deletionMark } from '../../platform/rules/market/deletion.ts';
import { resultsOf } from '../../platform/rules/messages/service-ports.ts';
import { everyProxy } from '../../platform/rules/network/network-proxies.ts';
import type { NodeDeletionView } from '../operations/deletions.ts';
import type { Deletion } from './deletion-records.ts';

type Client = ReturnType<typeof proxyClients>[number];
type NodeResponse = Pick<NodeDeletionView, 'state' | 'until' | 'error'>;

/** Sends the order to the nodes that have not confirmed it, also to retired ones. Returns the state of every node. */
export function deleteAtNodes(
  openHome: OpenHome,
  { datasetId, pseudonymIndex, nodes, asksAll }: Deletion,
  sent: NonNullable<Deletion['sent']>,
  signal: AbortSignal,
): Promise<Deletion['nodes']> {
  const { network, world } = openHome;
  const keys = openHome.keysOf(pseudonymIndex);
  const order = { ...sent, mark: deletionMark(keys, network.chain.chainId, datasetId) };
  return Promise.all(
    everyProxy(network).map(async (proxy, position) => {
      const { index: number, url, signingKey } = proxy;
      const node = { number, url, signingKey, retired: position >= network.proxies.length };
      const confirmed = nodes.find((known) => known.signingKey === signingKey && known.state === 'deleted');
      if (confirmed !== undefined && !asksAll) return confirmed;
      const response = await deleteAtNode(world.storageNodes(network, [proxy], keys)[0] as Client, datasetId, order, signal);
      return confirmed !== undefined && response.state === 'away' ? confirmed : { ...node, ...response };
    }),
  );
}

async function deleteAtNode(client: Client, datasetId: Hex, order: DeletionOrder, signal: AbortSignal): Promise<NodeResponse> {
  try {
    const until = await client.deleteDataset(datasetId, order, signal);
    return { state: until === null ? 'deleted' : 'kept', until, error: null };
  } catch (error) {
    if (!isAppError(error)) throw error;
    return { state: error.code === 'SERVICE_UNREACHABLE' ? 'away' : 'refused', until: null, error: viewOfError(error) };
  }
}

/**
 * Returns a function that tells whether a node holds the owner's order to delete a dataset.
 * A node that does not answer is not asked again, so it delays a restore only once.
 */
export function deletionFinder({ network, world }: OpenHome): (keys: PseudonymKeys, datasetId: Hex) => Promise<boolean> {
  const reachable = new Set(everyProxy(network));
  return async (keys, datasetId) => {
    const proxies = [...reachable];
    const nodes = world.storageNodes(network, proxies, keys);
    const mark = deletionMark(keys, network.chain.chainId, datasetId);
    for await (const response of resultsOf(nodes, (node, _, signal) => node.deletionMark(datasetId, signal))) {
      if ('value' in response && response.value === mark) return true;
      if ('failure' in response && response.failure.code === 'SERVICE_UNREACHABLE')
        reachable.delete(proxies[response.position] as (typeof proxies)[0]);
    }
    return false;
  };
}
