import type { RecordedDataset } from '../../../platform/chain/readers/chain-history.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { Keyed, Restored } from '../../../platform/rules/documents/restored.ts';
import type { ShareRef } from '../../listings/selling/ports.ts';

/** Lists the shares through which this home sends a machine's readings to its maker. */
export type SuppliedMachines = (openHome: LocalHome) => Promise<readonly ShareRef[]>;

/** Whether the partner at the other end of a share's channel has said that it takes revisions. */
export type TakesRevisions = (share: ShareRef) => Promise<boolean>;

/** Downloads one of the owner's recorded datasets from the storage nodes. */
export type FetchDataset = (recorded: Keyed<RecordedDataset>) => Restored;
