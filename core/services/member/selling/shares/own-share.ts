/** The types and texts that the shares of datasets and of feeds have in common. */
import type { Hex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import type { ShareChoice, SharePlanView } from '../../../../operations/shares.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import type { Share } from '../../../../sharing/listings/share-rules.ts';
import { audienceOf } from '../../../../sharing/seal/audience.ts';
import type { StoredListing } from '../../home/listing-records.ts';
import { shareError } from '../../market/shares/lookup.ts';
import { sealedReaders, unsealedReaders } from '../../market/shares/readers.ts';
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
export const seenWithInvitation = say`Anybody with the invitation also sees the title, all columns, the number of rows and the days, but no reading.`;

/** A new share is sealed if it is free, unless the owner has chosen otherwise. */
export const wantsSeal = ({ price = '0', unsealed }: ShareChoice): boolean => price === '0' && unsealed !== true;

/** Who can read a share that has no partner yet. `listing` is the feed that it joins, if that exists. */
export function plannedReaders(sealed: boolean, price: string, listing?: Listing): Pick<SharePlanView, 'sealed' | 'readers'> {
  if (!sealed) return { sealed, readers: unsealedReaders(price) };
  return { sealed, readers: sealedReaders(audienceOf(listing ?? {}, null), 'owner', say`your partner`) };
}

/** Refuses the options of a source's share on any other. An ignored option could share more than the owner means. */
export function requireNoSourceOptions({ template, unpromised, gapWaitSeconds, feedName, hours, terms }: ShareChoice): void {
  if ([template, unpromised, gapWaitSeconds, feedName, hours, terms].some((value) => value !== undefined))
    throw shareError('SHARE_INVALID', say`You can choose a template, a name, working hours and terms of use only when you share a source.`);
}
