/**
 * Writes the invitation file that an owner sends to the partner with whom it shares data. The file holds the share's key and the network
 * file, so even a newcomer can join and accept it. The function also returns the text of an email to send with the file.
 */

import { assert } from '../../../base/assert.ts';
import { utf8 } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { networkTextOf } from '../../../platform/member/home/person-home.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { InvitationExtras } from '../../../platform/rules/membership/admission.ts';
import { readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { signerCode } from '../../../platform/rules/network/signer-code.ts';
import { writeFileAtomically } from '../../../platform/system/atomic-file.ts';
import { invitationText } from '../../listings/rules/invitation.ts';
import { isSealedShare } from '../../listings/rules/seals/audience.ts';
import { knownListing } from '../../listings/selling/own-listings.ts';
import { keyOfShare, type OwnShare } from '../../listings/selling/partners.ts';

/** The path of the file to write, and what the invitation carries in addition to the share. */
export type InvitationFile = InvitationExtras & { readonly path: string };

export async function writeInvitation(openHome: LocalHome, { stored, share }: OwnShare, { path, ...extras }: InvitationFile) {
  const { listing, owner, secret } = knownListing(openHome, stored);
  assert(secret !== null, 'the listing of a share is unlisted');
  const { listingId, title, price, terms } = listing;
  const { shareId, fromMs, untilMs } = share;
  const key = keyOfShare(openHome, stored, shareId);
  const kind = listing.feed === null ? 'dataset' : 'feed';
  const periodSeconds = listing.feed?.cadence.periodSeconds ?? null;
  const invitation = { shareId, key, listingId, secret, owner, kind, title, price, periodSeconds, terms, fromMs, untilMs } as const;
  const network = await networkTextOf(openHome);
  await writeFileAtomically(
    path,
    utf8(invitationText(isSealedShare(listing) ? { ...invitation, sealed: true } : invitation, network, extras)),
  );

  // The mail leaves out the network's code, because somebody who can replace the file can also edit the mail.
  const body = [
    say`We would like to share "${title}" with you. Please open the attached file with the app Vouchsafe.`,
    say`You get the app's installer from the operator of the network "${openHome.network.name}". Reply to this mail, and we will pass it on.`,
    say`If you are new to this network, call us before you join, so we can check that Vouchsafe shows you the right code for the network.`,
    say`Vouchsafe then shows a code for this share. Tell it to us by phone. We send data only to the partner whom we confirm.`,
  ];
  return { path, networkCode: signerCode(readNetworkFile(network).signer), mail: { subject: say`Data for you: ${title}`, body } };
}
