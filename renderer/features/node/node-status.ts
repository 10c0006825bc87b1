/** Polls the status of the company's node, because no event reports a failure at another company. */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';

export function useNodeStatus({ id, isNode, state }: OwnNetworkView) {
  return useCall('ownNetwork.status', { networkId: id }, { enabled: isNode && state !== 'stopped', everyMs: 5_000 });
}

/** Whether the network has one company. Undefined until its file is read, and while the node has no network. */
export function useIsAlone({ id, stage }: OwnNetworkView): boolean | undefined {
  const file = useCall('ownNetwork.file', { networkId: id }, { enabled: stage === 'ready', everyMs: 5_000 }).data;
  return file && file.trust.authorities.length <= 1;
}
