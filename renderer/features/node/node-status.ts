/**
 * React hooks that give the operator's screens the status of the company's node (the services that it runs for the network) and of the
 * other companies. They poll, because no event reports a failure at another company.
 */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';

export function useNodeStatus({ id, isNode, state }: OwnNetworkView) {
  return useCall('ownNetwork.status', { networkId: id }, { enabled: isNode && state !== 'stopped', everyMs: 5_000 });
}

/**
 * Returns whether a single company runs the network.
 * Returns undefined until the network file has loaded, and while the node belongs to no network.
 */
export function useIsAlone({ id, stage }: OwnNetworkView): boolean | undefined {
  const file = useCall('ownNetwork.file', { networkId: id }, { enabled: stage === 'ready', everyMs: 5_000 }).data;
  return file && file.trust.authorities.length <= 1;
}
