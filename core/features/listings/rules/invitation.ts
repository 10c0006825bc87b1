/**
 * A share gives a dataset or a feed to one chosen partner. This file writes and parses the invitation that the owner sends to that partner
 * (docs/spec/shares.md). An invitation holds secrets, so it must never be logged.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { visibleText } from '../../../base/visible-text.ts';
import { type InvitationExtras, invitationExtrasSchema } from '../../../platform/rules/membership/admission.ts';

export const INVITATION_EXTENSION = 'vouchsafe-share';
/** A sealed (end-to-end encrypted) share has its own format name. */
const formatOf = ({ sealed }: InvitedShare) => (sealed ? 'vouchsafe-share-2' : 'vouchsafe-share-1');
export const INVITATION_LENGTH_MAX = 900_000;

const moment = z.int().min(-8.64e15).max(8.64e15).nullable();

/**
 * The share as the invitation describes it. Anybody can edit the file, so the binding price and terms are those of the signed listing, and
 * the binding time range is the one in the owner's home.
 */
export const invitedShareSchema = z.object({
  shareId: hexOfLength(8),
  key: hexOfLength(32),
  listingId: hexOfLength(32),
  secret: hexOfLength(32),
  owner: hexOfLength(20),
  kind: z.enum(['dataset', 'feed']),
  title: z.string().max(120).overwrite(visibleText),
  price: z.string().regex(/^(0|[1-9][0-9]{0,35})$/),
  periodSeconds: z.int().min(1).max(86_400).nullable(),
  terms: hexOfLength(32).nullable(),
  fromMs: moment,
  untilMs: moment,
  sealed: z.literal(true).exactOptional(),
  /** The partner adds this signature to let its delegate (an unattended gateway) use the invitation. */
  mandate: z.object({ delegate: hexOfLength(20), signature: hexOfLength(65) }).exactOptional(),
});
export type InvitedShare = z.infer<typeof invitedShareSchema>;

/** `network` is the text of the network file. */
const invitationSchema = invitationExtrasSchema.extend({
  format: z.string(),
  share: invitedShareSchema,
  network: z.string(),
});
export type Invitation = z.infer<typeof invitationSchema>;

export function invitationText(share: InvitedShare, network: string, { invitee, from, admission }: InvitationExtras = {}): string {
  return `${JSON.stringify({ format: formatOf(share), invitee, from, admission, share, network }, null, 2)}\n`;
}

/** Parses an invitation to a share. Returns null for any other text. Does not check the embedded network file. */
export function invitationIn(text: string): Invitation | null {
  if (text.length > INVITATION_LENGTH_MAX) return null;
  const invitation = invitationSchema.safeParse(tryParseJson(text.trim())).data;
  return invitation !== undefined && invitation.format === formatOf(invitation.share) ? invitation : null;
}

/** @throws AppError `INVITATION_UNREADABLE` */
export function readInvitation(text: string): Invitation {
  const invitation = invitationIn(text);
  if (invitation !== null) return invitation;
  if (/"format"\s*:\s*"vouchsafe-invitation-2"/.test(text))
    throw new AppError('INVITATION_UNREADABLE', {
      what: "This file invites you to send your machines' data to a fleet. It does not share any data with you.",
      consequence: 'Nothing was changed.',
      remedy: 'Accept it as an invitation to a fleet. On the command line, use fleet supply.',
    });
  if (/"format"\s*:\s*"vouchsafe-invitation-/.test(text))
    throw new AppError('INVITATION_UNREADABLE', {
      what: 'This file invites you to join a network. It does not share any data with you.',
      consequence: 'Nothing was changed.',
      remedy: 'Join the network with it. To receive data, ask its owner for the invitation to a share.',
    });
  throw new AppError('INVITATION_UNREADABLE', {
    what: 'This file is not an invitation to a share, is damaged, or needs a newer Vouchsafe.',
    consequence: 'Nothing was changed.',
    remedy: 'Update Vouchsafe, or ask the owner to send the invitation again.',
  });
}
