/** Polls the status of the company's node, because no event reports a failure at another company. */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';

export function useNodeStatus({ id, isNode, state }: OwnNetworkView) {
  return useCall('ownNetwork.status', { networkId: id }, { enabled: isNode && state !== 'stopped', everyMs: 5_000 });
}
