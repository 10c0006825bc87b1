/**
 * Provides the sentences that tell a user who can read a share, which is data that an owner gives to a chosen partner. A
 * sealed share is end-to-end encrypted, and its promise depends on how the owner confirmed the
 * partner: by a code, or by a name for which the authorities vouch. The app and the command line use the same sentences.
 */
import { type LocalizedText, say } from '../../../base/sentence.ts';
import type { ShareReadersView } from '../operations/partners.ts';
import type { InvitedShare } from '../rules/invitation.ts';
import type { Audience } from '../rules/seals/audience.ts';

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
