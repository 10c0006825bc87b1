/** Polls the health of a network, because the window receives no event when a validator fails. */
import { useQuery } from '@tanstack/react-query';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';

export const HEALTH_REFRESH_MS = 3_000;

/** An answer from before a start, a stop or this visit says nothing about now, so it is not kept. */
export function useNetworkHealth({ id: networkId, state }: OwnNetworkView, { enabled = true } = {}) {
  return useQuery({
    queryKey: ['ownNetwork.health', { networkId }, state],
    queryFn: () => call('ownNetwork.health', { networkId }),
    enabled,
    refetchInterval: HEALTH_REFRESH_MS,
    gcTime: 0,
  });
}
