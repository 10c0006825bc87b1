/**
 * The types, texts and checks that dataset-share.ts and feed-share.ts have in common.
 * A share gives data to one partner, whom the owner invites and confirms. It is first planned, so the owner can review it, and then added.
 * If a share is sealed, the network's operator cannot read it.
 */
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { audienceOf, sealedReaders, unsealedReaders } from '../../listings/rules/seals/audience.ts';
import type { ShareChoice, SharePlanView } from '../operations/shares.ts';
import { shareError } from '../rules/lookup.ts';

export interface SharePlan {
  readonly view: SharePlanView;
  /** Creates the share, unless an identical one exists, and returns its id. */
  add(partner: string, caller: Caller): Promise<Hex>;
}

export const publicTrade = say`Every member can see your member address, your partner's, their confirmed names, the price and the terms of use.`;
export const seenWithInvitation = say`Anybody with the invitation also sees the title, all columns, the number of rows and the days, but no reading.`;

/** A new free share is sealed for its listing alone, and hides its columns. A share with a price is an ordinary sealed sale. */
export const isFreeShare = ({ price = '0' }: ShareChoice): boolean => price === '0';

/** Describes who will be able to read a planned share. If the share reuses an existing feed, `listing` is that feed's listing. */
export function plannedReaders(sealed: boolean, listing?: Listing): Pick<SharePlanView, 'sealed' | 'readers'> {
  if (!sealed) return { sealed, readers: unsealedReaders };
  return { sealed, readers: sealedReaders(audienceOf(listing ?? {}, null), 'owner', say`your partner`) };
}

/** Refuses the options that apply only when a source is shared. Silently ignoring them could share more than the owner intends. */
export function requireNoSourceOptions({ template, unpromised, gapWaitSeconds, feedName, hours, terms }: ShareChoice): void {
  if ([template, unpromised, gapWaitSeconds, feedName, hours, terms].some((value) => value !== undefined))
    throw shareError('SHARE_INVALID', say`You can choose a template, a name, working hours and terms of use only when you share a source.`);
}
