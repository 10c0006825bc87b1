/**
 * Checks, on the owner's side, that shared data reaches only the confirmed partner (docs/spec/shares.md).
 * A share gives a dataset or feed to one invited member. That member's request carries a claim, which proves that it holds the invitation.
 * This file verifies claims, and rechecks a drafted offer against the share's rules before it is sent.
 * The share is stored in a listing, the signed description of the data. A sealed share is end-to-end encrypted.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import { writeFileAtomically } from '../../../platform/system/atomic-file.ts';
import { textFile } from '../../../platform/system/text-file.ts';
import type { SaleWork } from '../../../trade/rules/sale-record.ts';
import { hasChannel, newestListing, type StoredListing, storedListings } from '../listing-records.ts';
import type { Listing } from '../rules/listing.ts';
import { type Order, orderIn, type ShareClaim } from '../rules/order.ts';
import { brokenShareRule, type Claimed, claimantOf, hasSignedKey, type Share, sharedPeriods, shareKey } from '../rules/share-rules.ts';

/** One of the owner's shares, with the listing through which it is delivered. */
export interface OwnShare {
  readonly stored: StoredListing;
  readonly share: Share;
}

/**
 * Returns the path of the file, in the member's data folder, that holds a random value called the epoch. A partner's confirmation is valid
 * only with the current epoch. No backup includes the file, so after every restore the owner must confirm its partners again (rule S3).
 */
const epochFile = ({ home }: LocalHome) => join(home, 'share-epoch');

export async function loadEpoch(openHome: LocalHome): Promise<string | null> {
  const path = epochFile(openHome);
  return existsSync(path) ? textFile(path, say`a file of your shares`) : null;
}

export async function ensureEpoch(openHome: LocalHome): Promise<string> {
  const known = await loadEpoch(openHome);
  if (known !== null) return known;
  const epoch = toHex(openHome.random.bytes(16));
  await writeFileAtomically(epochFile(openHome), utf8(epoch));
  return epoch;
}

/**
 * Returns the only share of a dataset's listing.
 * Its id is derived from the listing's id, so a restore from the recovery phrase can find it.
 */
export function firstShareOf({ listingId, sinceSeconds }: Listing): Share {
  const shareId = listingId.slice(0, 18) as Hex;
  return { shareId, with: '', createdAtMs: 1000 * sinceSeconds, firstVersion: 1, fromMs: null, untilMs: null, confirmed: null };
}

export function sharesOf(stored: StoredListing): readonly Share[] {
  const listing = newestListing(stored);
  return stored.shares ?? (listing.partnersOnly && listing.feed === null ? [firstShareOf(listing)] : []);
}

/**
 * Returns the time of the backup from which a feed was restored, or null once one of its partners is confirmed again.
 * If the restore has noted no time, returns when the newest confirmed share was made, because the backup cannot be older.
 */
export function undecidedBackupMs(stored: StoredListing, epoch: string | null): number | null {
  if (stored.backupAtMs !== undefined) return stored.backupAtMs;
  const shares = sharesOf(stored).filter(({ confirmed }) => confirmed !== null);
  const isRestored = shares.length > 0 && shares.every(({ confirmed }) => confirmed?.epoch !== epoch);
  return isRestored && newestListing(stored).feed !== null ? Math.max(...shares.map(({ createdAtMs }) => createdAtMs)) : null;
}

export function keyOfShare({ keysOf }: LocalHome, stored: StoredListing, shareId: Hex): Hex {
  return shareKey(keysOf(stored.pseudonymIndex).account, newestListing(stored).listingId, shareId);
}

interface Ordered {
  readonly buyer: Hex;
  readonly order: Order;
}

/** Caches who made each claim, because every round of offers checks the same requests, and recovering a signer is slow. */
const claimants = new WeakMap<ShareClaim, Hex | null>();

/**
 * Returns the share that a request claims, and the member who claims it. Returns undefined unless the claim is valid for this listing (rule
 * S1). For a sealed share, the buyer must also have signed its encryption key (rule S8).
 */
export function validClaim(openHome: LocalHome, stored: StoredListing, { buyer, order }: Ordered): Claimed | undefined {
  const { share: claim, version } = order;
  const share = sharesOf(stored).find(({ shareId }) => shareId === claim?.id);
  if (claim === undefined || share === undefined) return undefined;
  const { listingId, sealedData } = newestListing(stored);
  const claimant = claimants.getOrInsertComputed(claim, () => {
    const key = keyOfShare(openHome, stored, share.shareId);
    return sealedData && !hasSignedKey(key, listingId, buyer, claim) ? null : claimantOf(key, buyer, claim);
  });
  return claimant ? { share, claimant, version, partnerKey: sealedData && claim.seal?.key } : undefined;
}

/**
 * Returns the order (the buyer's request for a listing) that an offer answers, if any.
 * The order is read from `words`, the request's JSON description. Works offline.
 */
export async function orderOfSale({ index }: ReadingHome, { requestId }: SaleWork): Promise<Ordered | undefined> {
  const request = await index.reading(() => index.read((tables) => tables.request(requestId)), { orOld: true });
  const order = request && orderIn(request.words);
  return request && order ? { buyer: request.buyer, order } : undefined;
}

/**
 * Whether a drafted offer would bypass a share's rules, for example because it was made by hand, or before the share ended or a backup was
 * restored.
 */
export async function breaksShare(openHome: ReadingHome, sale: SaleWork): Promise<boolean> {
  const shared = async () => (await storedListings(openHome)).filter((stored) => newestListing(stored).partnersOnly);
  if ((await shared()).length === 0) return false;
  // Reading the order may wait for the chain, and the share can end meanwhile. So the listing is loaded again afterwards.
  const ordered = await orderOfSale(openHome, sale);
  const stored = (await shared()).find((each) => newestListing(each).listingId === (sale.listed?.listingId ?? ordered?.order.listing));
  if (stored === undefined) return false;

  const listing = newestListing(stored);
  const claimed = sale.listed && ordered && validClaim(openHome, stored, ordered);
  if (claimed === undefined || brokenShareRule(claimed, listing, await loadEpoch(openHome)) !== null) return true;
  // The draft must be encrypted for this claim's buyer and key, because a forged chain could replace an ended share's request with that of a running
  // share.
  if (claimed.partnerKey !== sale.listed?.seal?.partnerKey || (sale.recipient && sale.recipient.buyer !== ordered?.buyer)) return true;
  if (listing.feed === null) return false;
  const usesChannel = hasChannel(stored, claimed.share.shareId);
  if (sale.listed?.isKeyTrade) return !usesChannel;
  const period = sale.listed?.delivery?.period;
  if (period === undefined || usesChannel) return true;
  const { first, last } = sharedPeriods(listing.feed.cadence, claimed.share, { first: period, last: period });
  return first > last;
}
