/** The invitations that a partner's home has accepted. Its orders and subscriptions take their claims from them. */
import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { destinationFields } from '../../../../operations/destination.ts';
import { shareConsent } from '../../../../operations/shares.ts';
import { documentFamily } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import { invitedShareSchema } from '../../../../sharing/listings/invitation.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import type { ShareClaim } from '../../../../sharing/listings/order.ts';
import { type Confirmation, shareClaim } from '../../../../sharing/listings/share-rules.ts';
import type { LocalHome } from '../../home/ports.ts';

export const invitationRecordSchema = z.strictObject({
  version: z.literal(1),
  /** Counts the home's invitations. */
  number: z.int(),
  share: invitedShareSchema,
  consent: shareConsent,
  pseudonymIndex: z.int().min(0),
  viaDelegate: z.boolean(),
  destination: z.strictObject({ path: z.string().optional(), ...destinationFields }),
  /** The id of the order or the subscription. */
  askedWith: hexOfLength(32).nullable(),
  /** The file to which the dataset was written. */
  savedAs: z.string().nullable(),
  isEnded: z.boolean(),
  /** Whether the listing named this partner as confirmed when it was last read. */
  isConfirmed: z.boolean().exactOptional(),
  /** Whether it named somebody else. */
  hasOtherPartner: z.boolean().exactOptional(),
});
export type InvitationRecord = z.infer<typeof invitationRecordSchema>;

export const invitationDocument = documentFamily('invitation-', invitationRecordSchema);

/** Newest first. */
export async function invitationRecords(participant: LocalHome): Promise<InvitationRecord[]> {
  const records = await participant.records(invitationDocument);
  return records.toSorted((left, right) => right.number - left.number);
}

export function confirmationOf({ isConfirmed, hasOtherPartner }: InvitationRecord): Confirmation {
  if (isConfirmed) return 'own';
  return hasOtherPartner ? 'other' : 'none';
}

/** Returns undefined unless an invitation has made this order or subscription. */
export async function confirmationFor(participant: LocalHome, id: Hex): Promise<Confirmation | undefined> {
  const record = (await participant.records(invitationDocument)).find(({ askedWith }) => askedWith === id);
  return record && confirmationOf(record);
}

export async function claimFor(participant: LocalHome, listing: Listing, buyer: Hex): Promise<ShareClaim | undefined> {
  if (!listing.partnersOnly) return undefined;
  const share = (await invitationRecords(participant)).find((record) => record.share.listingId === listing.listingId)?.share;
  return share && shareClaim(share.shareId, share.key, buyer, share.mandate?.delegate === buyer ? share.mandate.signature : undefined);
}
