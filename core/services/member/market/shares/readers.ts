/** Says who can read a share, in the same words for the dialog, the command and the pages of both sides. */
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import type { ShareReadersView } from '../../../../operations/shares.ts';
import type { InvitedShare } from '../../../../sharing/listings/invitation.ts';
import type { Audience } from '../../../../sharing/seal/audience.ts';

export function unsealedReaders(price: string): ShareReadersView {
  const text =
    price === '0'
      ? say`This share is not sealed, so the operator of the network can read it.`
      : say`A share with a price is not sealed, because the data must be checked if the buyer does not confirm it. The operator of the network can read it.`;
  return { level: 'operator', text };
}

/** Who can read a share according to its invitation. Anybody can edit that file, so this promises no seal. */
export function claimedReaders({ sealed, price }: Pick<InvitedShare, 'sealed' | 'price'>): ShareReadersView {
  if (!sealed) return unsealedReaders(price);
  return { level: 'unconfirmed', text: say`The invitation says that this share is sealed. Vouchsafe checks that before it asks for data.` };
}

/** `other` names the other side. */
export function sealedReaders(audience: Audience, side: 'owner' | 'partner', other: LocalizedText): ShareReadersView {
  switch (audience) {
    // A partner cannot know whether the true owner has confirmed it, or somebody who has replaced the invitation.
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
        text: say`This share is sealed. Another partner of this feed was confirmed by name instead of by code, so you rely on the network's authorities for that partner's identity.`,
      };
    case 'vouched': {
      const text =
        side === 'owner'
          ? say`This share is sealed. You confirmed ${other} by name instead of by code, so you rely on the network's authorities for your partner's identity.`
          : say`This share is sealed. You were confirmed by name instead of by code, so the owner relies on the network's authorities for your identity.`;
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
