/**
 * A share gives a dataset or a feed to one partner, whom the owner invites and then confirms.
 * The partner's requests carry a claim, which proves that the sender has the invitation's key.
 * The partner can also sign a mandate, which lets its delegate (an unattended gateway) ask on its behalf.
 * This file creates and checks both, so that only the confirmed partner gets offers (rules S1 to S6 and S8 in docs/spec/shares.md).
 * It also derives the key with which the partner opens sealed data.
 */

import { hashMessage } from 'ethers/hash';
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../base/coins.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { type MessageKey, messageKeyFrom } from '../../../crypto/message-box.ts';
import { isDigestSignedBy, signDigest, signerOfDigest } from '../../../platform/rules/chain/signatures.ts';
import type { TradeOffer, TradeReader } from '../../../platform/rules/market/market.ts';
import { inGroups } from '../../../platform/rules/network/signer-code.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { sealIn } from '../../../trade/rules/seals/inner-key.ts';
import { recipientOf } from '../../../trade/rules/seals/recipient.ts';
import { type Cadence, periodAt } from '../../periods/rules/periods.ts';
import type { Listing } from './listing.ts';
import { orderIn, type ShareClaim } from './order.ts';

/** A share as its owner stores it. */
export const shareSchema = z.strictObject({
  shareId: hexOfLength(8),
  with: z.string().max(80),
  createdAtMs: z.int(),
  /** The version that the listing (the signed description of the shared data) had when the share was created. */
  firstVersion: z.int(),
  /** `fromMs` is included, and `untilMs` is not. */
  fromMs: z.int().nullable(),
  untilMs: z.int().nullable(),
  /**
   * The partner whom the owner has confirmed. `epoch` is a random value that changes whenever the owner restores a backup, which makes
   * earlier confirmations invalid. `isVouched` marks the partner of a sealed (end-to-end encrypted) share who was confirmed only by name.
   */
  confirmed: z.strictObject({ partner: hexOfLength(20), epoch: z.string(), isVouched: z.literal(true).exactOptional() }).nullable(),
});
export type Share = z.infer<typeof shareSchema>;
export type Bounds = Pick<Share, 'fromMs' | 'untilMs'>;

export function shareKey({ privateKey }: ChainAccount, listingId: Hex, shareId: Hex): Hex {
  return toHex(derived(privateKey, 'share', listingId, shareId));
}

/**
 * Returns the code that owner and partner compare by phone. Its first 80 bits depend only on the partner's address.
 * If they also depended on the key, an attacker who edits the invitation could choose that key, and find a collision in 2^40 tries.
 */
export function partnerCode(key: Hex, partner: Hex): string {
  const ofPartner = toHex(derived(fromHex(partner), 'partner-code')).slice(2, 22);
  const ofShare = toHex(derived(fromHex(key), 'share-code', partner)).slice(2, 6);
  return inGroups(ofPartner + ofShare);
}

const shareTag = (key: Hex) => toHex(derived(fromHex(key), 'share-taken').subarray(0, 4));

/**
 * Returns the tag by which a listing shows that a partner is confirmed. Its first half identifies the share, and its second half the
 * partner. Only those who have this share's invitation can compute either half.
 */
export function partnerTag(key: Hex, partner: Hex): Hex {
  return `${shareTag(key)}${toHex(derived(fromHex(key), 'share-confirmed', partner)).slice(2, 10)}`;
}

/** Whom the owner has confirmed for a share, as far as a claimant can tell from the listing. */
export type Confirmation = 'own' | 'other' | 'none';

/** Explains the confirmation `other` to the claimant. */
export const otherPartner = {
  why: say`The owner has confirmed somebody else for this invitation, so you get no data.`,
  remedy: say`Leave this share, and ask the owner for an invitation of your own.`,
};

export function confirmationIn({ partners = [] }: Pick<Listing, 'partners'>, key: Hex, claimant: Hex): Confirmation {
  if (partners.includes(partnerTag(key, claimant))) return 'own';
  const start = shareTag(key);
  return partners.some((tag) => tag.startsWith(start)) ? 'other' : 'none';
}

const mandateDigest = (key: Hex, delegate: Hex) => hashMessage(derived(fromHex(key), 'share-mandate', delegate));
const claimMac = (key: Hex, buyer: Hex, partner: Hex) => toHex(derived(fromHex(key), 'share-claim', buyer, partner));

/** Signs a mandate, which lets one delegate request one share on the partner's behalf. */
export function signMandate(partner: ChainAccount, key: Hex, delegate: Hex): Hex {
  return signDigest(partner, mandateDigest(key, delegate));
}

/**
 * Returns the address on whose behalf a buyer asks, which is the signer of the mandate.
 * If the mandate is missing or malformed, returns the buyer itself.
 */
export function principalOf(key: Hex, buyer: Hex, mandate: Hex | undefined): Hex {
  return (mandate && signerOfDigest(mandate, mandateDigest(key, buyer))) ?? buyer;
}

export function shareClaim(id: Hex, key: Hex, buyer: Hex, mandate?: Hex): ShareClaim {
  return { id, mac: claimMac(key, buyer, principalOf(key, buyer, mandate)), ...(mandate && { mandate }) };
}

/**
 * Verifies a claim, and returns the address on whose behalf it was made.
 * Returns null if the claim was not made for this buyer with this share's key (rule S1).
 */
export function claimantOf(key: Hex, buyer: Hex, { mac, mandate }: ShareClaim): Hex | null {
  const claimant = principalOf(key, buyer, mandate);
  return mac === claimMac(key, buyer, claimant) ? claimant : null;
}

/**
 * The hash with which a partner signs its encryption key. It covers the listing, and so the owner.
 * Otherwise an edited invitation could bind the partner to a stranger, although the code matches.
 */
const partnerKeyDigest = (key: Hex, listingId: Hex, partnerKey: Hex) =>
  hashMessage(derived(fromHex(key), 'partner-key', listingId, partnerKey));

/**
 * Signs the buyer's encryption key for one sealed share.
 * The sender that the chain reports for a request is not proof enough, because the network's operator could forge it.
 */
export function signPartnerKey(buyer: ChainAccount, key: Hex, listingId: Hex): NonNullable<ShareClaim['seal']> {
  const partnerKey = toHex(partnerKeyOf(buyer, listingId).publicKey);
  const signature = signDigest(buyer, partnerKeyDigest(key, listingId, partnerKey));
  return { key: partnerKey, signature };
}

/** Whether the buyer has signed the encryption key in the claim for this share (rule S8). */
export function hasSignedKey(key: Hex, listingId: Hex, buyer: Hex, { seal }: ShareClaim): boolean {
  return seal !== undefined && isDigestSignedBy(buyer, seal.signature, partnerKeyDigest(key, listingId, seal.key));
}

type Ends = Pick<Listing, 'ended' | 'endedShares'>;

export function hasShareEnded({ ended, endedShares = [] }: Ends, shareId: Hex): boolean {
  return ended || endedShares.includes(shareId);
}

/** A request with a valid claim. `version` is the version of the listing that the request names. */
export interface Claimed {
  readonly share: Share;
  readonly claimant: Hex;
  readonly version: number;
  /** Only for a sealed share: the key that the buyer has signed. */
  readonly partnerKey?: Hex | undefined;
}

type ShareRule = (claimed: Claimed, newest: Ends, epoch: string | null) => boolean;

const shareRules: Readonly<Record<string, ShareRule>> = {
  S2: ({ share, claimant }) => share.confirmed?.partner === claimant,
  S3: ({ share }, _, epoch) => share.confirmed?.epoch === epoch,
  S4: ({ share }, newest) => !hasShareEnded(newest, share.shareId),
  S5: ({ share, version }) => version >= share.firstVersion,
};

/** Returns the name of the first rule that a request breaks, or null. */
export function brokenShareRule(claimed: Claimed | undefined, newest: Ends, epoch: string | null): string | null {
  if (claimed === undefined) return 'S1';
  return Object.entries(shareRules).find(([, holds]) => !holds(claimed, newest, epoch))?.[0] ?? null;
}

/** Narrows the `requested` periods to those that lie wholly within the share's time range (rule S6). */
export function sharedPeriods(cadence: Cadence, { fromMs, untilMs }: Bounds, requested: { readonly first: number; readonly last: number }) {
  return {
    first: fromMs === null ? requested.first : Math.max(requested.first, periodAt(cadence, fromMs - 1) + 1),
    last: untilMs === null ? requested.last : Math.min(requested.last, periodAt(cadence, untilMs) - 1),
  };
}

export const awaitsApproval = say`The owner must approve you, and must be online.`;

/** Derives the key pair with which a partner receives the inner keys of one listing. The recovery phrase gives the same pair again. */
export function partnerKeyOf({ privateKey }: ChainAccount, listingId: Hex): MessageKey {
  return messageKeyFrom(derived(privateKey, 'partner-key', listingId));
}

/** Whether an order names no key for the seals of its offers: neither a partner's key, nor the field `to`. */
export function lacksKey(request: Parameters<typeof recipientOf>[0]): boolean {
  return orderIn(request.words)?.share?.seal === undefined && recipientOf(request) === null;
}

/**
 * Whether a sale is that of a free share. Only these admit a channel, and their evidence has its own wording.
 * A trade is sealed only if both the request and the offer say so, and its price is the market's minimum.
 */
export function isSealedTrade(price: bigint, requestDescription: string, offerDescription: string): boolean {
  return price === PRICE_MIN_WEI && orderIn(requestDescription)?.share?.seal !== undefined && sealIn(offerDescription) !== null;
}

/** Reads a sale from the chain, and applies {@link isSealedTrade}. */
export async function isSealedSale(
  trade: Pick<TradeReader, 'request' | 'requestDescription' | 'publishedOffer'>,
  { offerId, requestId }: Pick<TradeOffer, 'offerId' | 'requestId'>,
): Promise<boolean> {
  const request = await trade.request(requestId);
  return (
    request !== null && isSealedTrade(request.price, await trade.requestDescription(requestId), (await trade.publishedOffer(offerId)).words)
  );
}
