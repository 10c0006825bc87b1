/** Works out from a sealed listing who can read one of its shares. Both sides use this rule. */
import type { Hex } from '../../base/bytes.ts';
import type { Listing } from '../listings/listing.ts';

/**
 * `two`: the owner and a partner who was confirmed by code. `several`: also further such partners of the feed.
 * `vouched`: this partner was confirmed by name. `others-vouched`: a further partner was.
 */
export const audiences = ['unconfirmed', 'two', 'several', 'vouched', 'others-vouched'] as const;
export type Audience = (typeof audiences)[number];

/** `tag` is the `partnerTag` of the share's partner, or null before the confirmation. */
export function audienceOf(listing: Pick<Listing, 'partners' | 'vouched'>, tag: Hex | null): Audience {
  const { partners = [], vouched = [] } = listing;
  if (tag !== null && vouched.includes(tag)) return 'vouched';
  if (vouched.length > 0) return 'others-vouched';
  if (tag === null) return 'unconfirmed';
  return partners.some((other) => other !== tag) ? 'several' : 'two';
}
