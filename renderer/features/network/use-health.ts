/** Polls the health of a network, because the window receives no event when a validator fails. */
import { useQuery } from '@tanstack/react-query';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';

export const HEALTH_REFRESH_MS = 3_000;

/**
 * Returns the query for the network's health. A result is discarded when the network starts or stops, and when the user leaves the screen,
 * because an earlier result says nothing about the present.
 */
export function useNetworkHealth({ id: networkId, state }: OwnNetworkView, { enabled = true } = {}) {
  return useQuery({
    queryKey: ['ownNetwork.health', { networkId }, state],
    queryFn: () => call('ownNetwork.health', { networkId }),
    enabled,
    refetchInterval: HEALTH_REFRESH_MS,
    gcTime: 0,
  });
}
