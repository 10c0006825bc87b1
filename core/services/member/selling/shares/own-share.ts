/** The types and texts that the shares of datasets and of feeds have in common. */
import type { Hex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import type { SharePlanView } from '../../../../operations/shares.ts';
import type { Share } from '../../../../sharing/listings/share-rules.ts';
import type { StoredListing } from '../../home/listing-records.ts';
import type { Caller } from '../../work/progress.ts';

export interface OwnShare {
  readonly stored: StoredListing;
  readonly share: Share;
}

export interface SharePlan {
  readonly view: SharePlanView;
  /** Makes the share, or finds the same one. Returns its id. */
  add(partner: string, caller: Caller): Promise<Hex>;
}

export const publicTrade = say`Every member can see your member address, your partner's, their confirmed names, the price and the terms of use.`;
export const seenWithInvitation = say`Anybody with the invitation also sees the title and all columns, but no reading.`;
