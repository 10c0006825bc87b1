/**
 * A sealed share is data that is encrypted end to end between its owner and confirmed partners.
 * This file works out who can read such a share, and says so in the same sentences to owner and partner, in the app and the commands.
 * That depends on how each partner was confirmed: by comparing a code, or only by a name for which the network's authorities vouch.
 */
import type { Hex } from '../../../../base/bytes.ts';
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import type { ShareReadersView } from '../../operations/listings.ts';
import type { InvitedShare } from '../invitation.ts';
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

export const unsealedReaders: ShareReadersView = {
  level: 'operator',
  text: say`This share is not fully sealed. The operator of the network can read the readings that an earlier version of Vouchsafe has uploaded.`,
};

/** Describes the readers from the invitation alone. Anybody can edit that file, so the text does not promise that the share is sealed. */
export function claimedReaders({ sealed }: Pick<InvitedShare, 'sealed'>): ShareReadersView {
  if (!sealed) return unsealedReaders;
  return { level: 'unconfirmed', text: say`The invitation says that this share is sealed. Vouchsafe checks that before it asks for data.` };
}

/** Describes the readers of a sealed share to one `side`. `other` is the name of the other side. */
export function sealedReaders(audience: Audience, side: 'owner' | 'partner', other: LocalizedText): ShareReadersView {
  switch (audience) {
    // The partner's text has a caveat, because a partner cannot know whether it was confirmed by the true owner, or by somebody who
    // replaced the invitation.
    case 'two': {
      const text =
        side === 'owner'
          ? say`Only you and ${other} can read this.`
          : say`Only you and ${other} can read this, if the owner has asked you for your code. If nobody has, call the owner.`;
      return { level: 'partners', text };
    }
    case 'several': {
      const text =
        side === 'owner'
          ? say`Only you, ${other} and your other partners can read this.`
          : say`Only you, ${other} and the partners whom it confirms can read this, if the owner has asked you for your code. If nobody has, call the owner.`;
      return { level: 'partners', text };
    }
    case 'others-vouched':
      return {
        level: 'vouched',
        text: say`This share is sealed. Another partner of this feed was confirmed by name instead of by code, so you rely on the operator for that partner's identity.`,
      };
    case 'vouched': {
      const text =
        side === 'owner'
          ? say`This share is sealed. You confirmed ${other} by name instead of by code, so you rely on the operator for your partner's identity.`
          : say`This share is sealed. You were confirmed by name instead of by code, so the owner relies on the operator for your identity.`;
      return { level: 'vouched', text };
    }
    case 'unconfirmed': {
      const text =
        side === 'owner'
          ? say`This share is sealed. Only a partner whom you confirm gets its key.`
          : say`This share is sealed. Only a partner whom the owner confirms gets its key.`;
      return { level: 'unconfirmed', text };
    }
  }
}
