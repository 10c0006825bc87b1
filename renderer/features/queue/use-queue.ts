/** Loads the active profile's work that waits for the network. */
import type { QueueEntryView } from '../../../core/operations/queue.ts';
import { useCall } from '../../api/client.ts';
import { useTrader } from '../../app/trader.ts';
import { useConnectionState } from '../network/use-connection-state.ts';
import { isOver, useShares } from '../shares/use-shares.ts';

export const isSale = ({ kind }: QueueEntryView) => kind === 'share' || kind === 'listing';

/** Leaves out a job that runs or has failed, because its task and its own screen show that. */
export function useQueue(): { readonly entries: readonly QueueEntryView[]; readonly error: Error | null } {
  const enabled = useTrader() !== null;
  const { data = [], error } = useCall('queue.list', {}, { enabled });
  // A sent share can end with its dataset or feed, and then needs no invitation.
  const ended = useShares().all.filter(isOver);
  const current = data.filter(({ share }) => !ended.some(({ shareId }) => shareId === share?.shareId));
  return { entries: enabled ? current.filter((entry) => entry.state === 'queued' || isSale(entry)) : [], error };
}

export function useIsOffline(): boolean {
  return useConnectionState().standing === 'offline';
}
