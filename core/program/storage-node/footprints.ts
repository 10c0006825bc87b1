/** Reads what members keep at a storage node, from the node's folder. It is apart from start.ts, so it does not load the node's server. */
import { slotUsage } from '../../features/channels/storage-node/slot-store.ts';
import { type Footprint, sumFootprints } from '../../trade/storage-node/state.ts';

/** Returns the usage of every pseudonym at the storage node in `home`, which may be running. @throws AppError `HOME_UNREADABLE` */
export function readFootprints(home: string): Footprint[] {
  return sumFootprints(home, [slotUsage]);
}
