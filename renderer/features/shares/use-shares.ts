/** The profile's shares, invitations and supplied fleets, and those of them that wait for the user. */

import { useQuery } from '@tanstack/react-query';
import type { SupplyView } from '../../../core/operations/invited-fleets.ts';
import type { InvitationView, ShareView } from '../../../core/operations/shares.ts';
import type { RequestOf, ResponseOf } from '../../../electron/ipc-contract.ts';
import { call, useCall } from '../../api/client.ts';
import { shareRoute, supplyRoute } from '../../app/places.ts';
import { useTrader } from '../../app/trader.ts';

/** No event says that coins have arrived, or that a delivery is overdue. */
export const REFRESH_MS = 15_000;

const idOf = (each: ShareView | InvitationView | SupplyView) => ('supplyId' in each ? each.supplyId : each.shareId);

/** Joins the lists of the vault and the delegate. During a hand-over both have an invitation, and the delegate's counts. */
function useBothHomes<Name extends 'share.list' | 'invitation.list' | 'supply.list'>(
  channel: Name,
  request: RequestOf<Name>,
  everyMs?: number,
) {
  const trader = useTrader();
  const refresh = everyMs === undefined ? {} : { everyMs };
  const own = useCall(channel, request, { enabled: trader !== null, ...refresh });
  const delegated = useCall(channel, { ...request, inDelegate: true }, { enabled: Boolean(trader?.delegate), ...refresh });
  const both: ResponseOf<Name>[number][] = trader === null ? [] : [...(own.data ?? []), ...(delegated.data ?? [])];
  return {
    all: [...new Map(both.map((each) => [idOf(each), each])).values()],
    error: own.error ?? delegated.error,
    isLoading: own.isLoading || delegated.isLoading,
  };
}

export const useShares = (everyMs?: number) => useBothHomes('share.list', {}, everyMs);
/** A machine's invitation is listed only until it has become a subscription. */
export const useInvitations = (everyMs?: number) => useBothHomes('invitation.list', { withoutFleets: true }, everyMs);
export const useInvitation = (shareId: string) => useBothHomes('invitation.list', { shareId }, REFRESH_MS).all[0];
export const useSupplies = (everyMs?: number) => useBothHomes('supply.list', {}, everyMs);

export const takesMachines = ({ state }: SupplyView) => state === 'waiting' || state === 'bound';

/** Returns the supplied fleet whose machine has this share. The fleet's page stands in for that of the share. */
export function supplyOfShare(supplies: readonly SupplyView[], { listingId, partner }: ShareView): SupplyView | undefined {
  return supplies.find(({ maker, machines }) => maker === partner?.address && machines.some((each) => each.listingId === listingId));
}

export function isSupplyDue(supply: SupplyView): boolean {
  const { state, machines } = supply;
  if (!takesMachines(supply)) return state === 'needs-role';
  return machines.length === 0 || machines.some((each) => each.state === 'restored' || each.unanswered.length > 0);
}

export const isOver = ({ state }: ShareView) => state === 'ending' || state === 'ended';

/** Whether the owner has confirmed somebody else for this invitation. */
export const isTaken = ({ delivery }: ShareView | InvitationView) => delivery?.cause === 'other-partner';

export function useSharesDue(): readonly { readonly title: string; readonly route: string }[] {
  const supplies = useSupplies().all;
  const all = [...useShares().all.filter((share) => !supplyOfShare(supplies, share)), ...useInvitations().all];
  const due = all.filter((share) => ['asking', 'restored', 'needs-role', 'needs-consent'].includes(share.state) && !isTaken(share));
  return [
    ...supplies.filter(isSupplyDue).map(({ fleet, supplyId }) => ({ title: fleet, route: supplyRoute(supplyId) })),
    ...due.map((share) => ({ title: share.title, route: shareRoute(share.shareId, 'with' in share ? 'owner' : 'consumer') })),
  ];
}

/** Keeps trying while the invitation to a feed or fleet has not reached the profile's delegate. Returns why the last try failed. */
export function useHandOver(): Error | null {
  const all = [...useInvitations().all, ...useSupplies().all];
  const isDue = all.some(({ state }) => state === 'needs-delegate' || state === 'delegated');
  const { error } = useQuery({
    queryKey: ['hand over'],
    queryFn: () => call('link.handOver', {}),
    enabled: isDue,
    refetchInterval: 30_000,
  });
  return isDue ? error : null;
}

export async function openInvitation(): Promise<void> {
  const [file] = await call('file.choose', { kind: 'invitation' });
  if (file !== undefined) await call('link.openFile', { file: file.token });
}
