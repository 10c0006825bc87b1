/**
 * Stores the invitations to shares that this member has accepted. A share is a dataset or feed that an owner gives to a chosen partner, and
 * this is the partner's side. When the partner orders or subscribes, it proves with the invitation's key that it was invited. The record
 * also caches what the listing (the owner's signed description of the share) last said: whom the owner has confirmed, and who can read the
 * data.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { destinationFields } from '../../../platform/operations/destination.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { type ShareReadersView, shareConsent } from '../operations/listings.ts';
import { invitedShareSchema } from '../rules/invitation.ts';
import type { Listing } from '../rules/listing.ts';
import type { ShareClaim } from '../rules/order.ts';
import { audiences, claimedReaders, sealedReaders } from '../rules/seals/audience.ts';
import { type Confirmation, shareClaim, signPartnerKey } from '../rules/share-rules.ts';
import { ownerLabel } from './partner-names.ts';

const invitationRecordSchema = z.strictObject({
  version: z.literal(1),
  /** The position among the member's invitations, in the order of their acceptance. */
  number: z.int(),
  share: invitedShareSchema,
  consent: shareConsent,
  pseudonymIndex: z.int().min(0),
  viaDelegate: z.boolean(),
  destination: z.strictObject({ path: z.string().optional(), ...destinationFields }),
  /** The id of the order or subscription that fetches the data. Null until it has been created. */
  askedWith: hexOfLength(32).nullable(),
  /** The file to which the dataset was written. */
  savedAs: z.string().nullable(),
  isEnded: z.boolean(),
  /** Whether the listing named this partner as confirmed when it was last read. */
  isConfirmed: z.boolean().exactOptional(),
  /** Whether the listing named somebody else as the confirmed partner. */
  hasOtherPartner: z.boolean().exactOptional(),
  /** Who else can read a sealed (end-to-end encrypted) share, according to the listing. Missing until the listing has been read. */
  audience: z.enum(audiences).exactOptional(),
  /** The highest version of a sealed listing that was read. It is stored because the storage nodes could later serve an older version. */
  listingVersion: z.int().exactOptional(),
});
export type InvitationRecord = z.infer<typeof invitationRecordSchema>;

export const invitationDocument = documentFamily('invitation-', invitationRecordSchema);

/** Newest first. */
export async function invitationRecords(openHome: LocalHome): Promise<InvitationRecord[]> {
  const records = await openHome.records(invitationDocument);
  return records.toSorted((left, right) => right.number - left.number);
}

export function confirmationOf({ isConfirmed, hasOtherPartner }: InvitationRecord): Confirmation {
  if (isConfirmed) return 'own';
  return hasOtherPartner ? 'other' : 'none';
}

/**
 * Whether the owner has confirmed this partner only by the name for which the authorities vouch, and not by the code that the partner reads
 * out by phone.
 */
export const isVouched = ({ audience, isEnded }: InvitationRecord): boolean => audience === 'vouched' && !isEnded;

/** Says who can read an accepted share. */
export async function readersOf(openHome: LocalHome, { share, audience }: InvitationRecord): Promise<ShareReadersView> {
  if (!share.sealed || audience === undefined) return claimedReaders(share);
  // For a feed, never promise that there are only two readers, because the storage nodes could hide a version that names further partners.
  const shown = audience === 'two' && share.kind === 'feed' ? 'several' : audience;
  return sealedReaders(shown, 'partner', (await ownerLabel(openHome, share.owner)) ?? say`the owner`);
}

/**
 * Caches the records by order or subscription id, because a buyer can collect hundreds of machines' feeds, and each looks up its
 * invitation. The key is the array of records, which stays the same until a record changes.
 */
const indexes = new WeakMap<readonly InvitationRecord[], Map<Hex | null, InvitationRecord[]>>();

async function recordFor(openHome: LocalHome, id: Hex): Promise<InvitationRecord | undefined> {
  const records = await openHome.records(invitationDocument);
  const index = indexes.getOrInsertComputed(records, () => Map.groupBy(records, ({ askedWith }) => askedWith));
  return index.get(id)?.[0];
}

const listingSets = new WeakMap<readonly InvitationRecord[], ReadonlySet<Hex>>();

/**
 * Returns the listing ids of all stored invitations.
 * The result is cached, because a machine maker's program needs it for each invited customer in every polling round.
 */
export async function acceptedListings(openHome: LocalHome): Promise<ReadonlySet<Hex>> {
  const records = await openHome.records(invitationDocument);
  return listingSets.getOrInsertComputed(records, () => new Set(records.map(({ share }) => share.listingId)));
}

/**
 * Returns whom the owner has confirmed for the share behind this order or subscription. Returns undefined if no invitation has created it.
 */
export async function confirmationFor(openHome: LocalHome, id: Hex): Promise<Confirmation | undefined> {
  const record = await recordFor(openHome, id);
  return record && confirmationOf(record);
}

/** Returns who can read the share behind this order or subscription. Returns null if no stored invitation has created it. */
export async function readersFor(openHome: LocalHome, id: Hex, { partnersOnly }: Listing): Promise<ShareReadersView | null> {
  const record = partnersOnly ? await recordFor(openHome, id) : undefined;
  return record === undefined ? null : readersOf(openHome, record);
}

/**
 * Returns the proof of invitation that a request for a shared listing must carry, or undefined if the listing is not a share or the member
 * has no invitation to it.
 */
export async function claimFor(openHome: LocalHome, listing: Listing, buyer: ChainAccount): Promise<ShareClaim | undefined> {
  if (!listing.partnersOnly) return undefined;
  const share = (await invitationRecords(openHome)).find((record) => record.share.listingId === listing.listingId)?.share;
  if (share === undefined) return undefined;
  const { shareId, key, mandate } = share;
  const claim = shareClaim(shareId, key, buyer.address, mandate?.delegate === buyer.address ? mandate.signature : undefined);
  return listing.sealedData ? { ...claim, seal: signPartnerKey(buyer, key, listing.listingId) } : claim;
}
