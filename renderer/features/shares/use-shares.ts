/** The profile's shares and invitations, and those of them that wait for the user. */

import { useQuery } from '@tanstack/react-query';
import type { InvitationView, ShareView } from '../../../core/operations/shares.ts';
import type { RequestOf, ResponseOf } from '../../../electron/ipc-contract.ts';
import { call, useCall } from '../../api/client.ts';
import { useTrader } from '../../app/trader.ts';

/** No event says that coins have arrived, or that a delivery is overdue. */
export const REFRESH_MS = 15_000;

/** Joins the lists of the vault and the delegate. During a hand-over both have an invitation, and the delegate's counts. */
function useBothHomes<Name extends 'share.list' | 'invitation.list'>(channel: Name, request: RequestOf<Name>, everyMs?: number) {
  const trader = useTrader();
  const refresh = everyMs === undefined ? {} : { everyMs };
  const own = useCall(channel, request, { enabled: trader !== null, ...refresh });
  const delegated = useCall(channel, { ...request, inDelegate: true }, { enabled: Boolean(trader?.delegate), ...refresh });
  const both: ResponseOf<Name>[number][] = trader === null ? [] : [...(own.data ?? []), ...(delegated.data ?? [])];
  return {
    all: [...new Map(both.map((share) => [share.shareId, share])).values()],
    error: own.error ?? delegated.error,
    isLoading: own.isLoading || delegated.isLoading,
  };
}

export const useShares = (everyMs?: number) => useBothHomes('share.list', {}, everyMs);
/** A machine's invitation is listed only until it has become a subscription. */
export const useInvitations = (everyMs?: number) => useBothHomes('invitation.list', { withoutFleets: true }, everyMs);
export const useInvitation = (shareId: string) => useBothHomes('invitation.list', { shareId }, REFRESH_MS).all[0];

export const isOver = ({ state }: ShareView) => state === 'ending' || state === 'ended';

/** Whether the owner has confirmed somebody else for this invitation. */
export const isTaken = ({ delivery }: ShareView | InvitationView) => delivery?.cause === 'other-partner';

export function useSharesDue(): readonly (ShareView | InvitationView)[] {
  const all = [...useShares().all, ...useInvitations().all];
  return all.filter((share) => ['asking', 'restored', 'needs-role', 'needs-consent'].includes(share.state) && !isTaken(share));
}

/** Keeps trying while the invitation to a feed has not reached the profile's delegate. Returns why the last try failed. */
export function useHandOver(): Error | null {
  const isDue = useInvitations().all.some(({ state }) => state === 'needs-delegate');
  const { error } = useQuery({
    queryKey: ['hand over'],
    queryFn: () => call('link.handOver', {}),
    enabled: isDue,
    refetchInterval: 30_000,
  });
  return isDue ? error : null;
}
