/**
 * A sealed share is data that is encrypted end to end between its owner and confirmed partners.
 * This file works out who can read such a share, so that owner and partner are shown the same answer.
 * That depends on how each partner was confirmed: by comparing a code, or only by a name for which the network's authorities vouch.
 */
import type { Hex } from '../../../../base/bytes.ts';
import type { Listing } from '../listing.ts';

/**
 * Whether all data of a share is sealed. A share with a price has `vouched` from its first version, unless a release up to 0.7.0 has made
 * its listing or uploaded its dataset.
 */
export const isSealedShare = ({ sealedData, vouched }: Pick<Listing, 'sealedData' | 'vouched'>): boolean =>
  sealedData === true || vouched !== undefined;

/**
 * Who can read a share.
 * `unconfirmed`: this share's partner is not confirmed yet.
 * `two`: the owner, and one partner who was confirmed by code.
 * `several`: also other partners of the same feed, all confirmed by code.
 * `vouched`: this partner was confirmed only by name.
 * `others-vouched`: another partner was confirmed only by name.
 */
export const audiences = ['unconfirmed', 'two', 'several', 'vouched', 'others-vouched'] as const;
export type Audience = (typeof audiences)[number];

/**
 * Returns who can read a share. `tag` identifies its partner in the listing (see `partnerTag`), and is null until the partner is confirmed.
 */
export function audienceOf(listing: Pick<Listing, 'partners' | 'vouched'>, tag: Hex | null): Audience {
  const { partners = [], vouched = [] } = listing;
  if (tag !== null && vouched.includes(tag)) return 'vouched';
  if (vouched.length > 0) return 'others-vouched';
  if (tag === null) return 'unconfirmed';
  return partners.some((other) => other !== tag) ? 'several' : 'two';
}
