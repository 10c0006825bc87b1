/**
 * React hooks that load a profile's shares (data that it gives to a partner), invitations (data that it receives) and supplies (its
 * machines' readings that go to their maker's fleet). Each entry is stored either in the profile's own home or in that of its delegate,
 * which works unattended, so the hooks merge both lists. They also find the entries that need an action from the user.
 */

import { useQuery } from '@tanstack/react-query';
import type { SupplyView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { isSuspended } from '../../../core/features/shares/operations/share-obstacle.ts';
import type { InvitationView, ShareView } from '../../../core/features/shares/operations/shares.ts';
import type { RequestOf, ResponseOf } from '../../../electron/ipc-contract.ts';
import { call, useCall } from '../../api/client.ts';
import { shareRoute, supplyRoute } from '../../app/item-routes.ts';
import { useTrader } from '../../app/trader.ts';

/** The lists are polled, because no event reports that coins have arrived or that a delivery is overdue. */
export const REFRESH_MS = 15_000;

const idOf = (each: ShareView | InvitationView | SupplyView) => ('supplyId' in each ? each.supplyId : each.shareId);

/**
 * Merges the lists of the profile and its delegate.
 * While an invitation is being handed over to the delegate, both have it, and the delegate's copy wins.
 */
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
/** Returns the received invitations. An invitation for a fleet's machine is included only until it has become a subscription. */
export const useInvitations = (everyMs?: number) => useBothHomes('invitation.list', { withoutFleets: true }, everyMs);
export const useInvitation = (shareId: string) => useBothHomes('invitation.list', { shareId }, REFRESH_MS).all[0];
export const useSupplies = (everyMs?: number) => useBothHomes('supply.list', {}, everyMs);

export const takesMachines = ({ state }: SupplyView) => state === 'waiting' || state === 'bound';

/** Returns the supply to which this share of a machine belongs, if any. The app then shows the supply's page instead of the share's. */
export function supplyOfShare(supplies: readonly SupplyView[], { listingId, partner }: ShareView): SupplyView | undefined {
  return supplies.find(({ maker, machines }) => maker === partner?.address && machines.some((each) => each.listingId === listingId));
}

/** Returns the supply that has this feed as one of its machines, if any. Such a feed opens under Fleets. */
export function supplyOfFeed(supplies: readonly SupplyView[], { listingId }: { readonly listingId: string }): SupplyView | undefined {
  return supplies.find(({ machines }) => machines.some((each) => each.listingId === listingId));
}

export function isSupplyDue(supply: SupplyView): boolean {
  const { state, machines } = supply;
  if (!takesMachines(supply)) return state === 'needs-role';
  if (machines.length === 0) return supply.machinesElsewhere === 0;
  return machines.some((each) => each.state === 'restored' || each.asksForRecords || each.unanswered.length > 0);
}

/** The owner knows a shared dataset by its name, which the partner does not see. */
export const nameOfShare = (share: ShareView | InvitationView) => ('with' in share ? share.datasetName : undefined) ?? share.title;

export const isOver = ({ state }: ShareView) => state === 'ending' || state === 'ended';

/** Whether the owner has confirmed somebody else for this invitation. */
export const isTaken = ({ delivery }: ShareView | InvitationView) => delivery?.cause === 'other-partner';

export function useSharesDue(): readonly { readonly title: string; readonly route: string }[] {
  const supplies = useSupplies().all;
  const all = [...useShares().all.filter((share) => !supplyOfShare(supplies, share)), ...useInvitations().all];
  const dueStates = ['asking', 'restored', 'needs-role', 'needs-consent'];
  const due = all.filter((share) => isSuspended(share) || (dueStates.includes(share.state) && !isTaken(share)));
  return [
    ...supplies.filter(isSupplyDue).map(({ fleet, supplyId }) => ({ title: fleet, route: supplyRoute(supplyId) })),
    ...due.map((share) => ({ title: nameOfShare(share), route: shareRoute(share.shareId, 'with' in share ? 'owner' : 'consumer') })),
  ];
}

/**
 * Hands invitations to feeds and fleets over to the profile's delegate, and retries until the delegate has them all.
 * Returns the error of the last attempt, or null.
 */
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
