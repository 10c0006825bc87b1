/** Applies the rules of shares to an owner's home (docs/spec/shares.md). */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomically } from '../../../../adapters/system/atomic-file.ts';
import { textFile } from '../../../../adapters/system/text-file.ts';
import { type Hex, toHex, utf8 } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import { type Order, orderIn, type ShareClaim } from '../../../../sharing/listings/order.ts';
import {
  brokenShareRule,
  type Claimed,
  claimantOf,
  type Share,
  sharedPeriods,
  shareKey,
} from '../../../../sharing/listings/share-rules.ts';
import type { SaleWork } from '../../../../sharing/trade/offer-workflow.ts';
import { type KeptListing, keptListings, newestOf } from '../../home/listing-records.ts';
import type { LocalHome, ReadingHome } from '../../home/ports.ts';

/** Backups hold only documents and data, also those that older programs make. So every restore loses this file (S3). */
const epochFile = ({ home }: LocalHome) => join(home, 'share-epoch');

export async function epochOf(participant: LocalHome): Promise<string | null> {
  const path = epochFile(participant);
  return existsSync(path) ? textFile(path, say`a file of your shares`) : null;
}

export async function ensureEpoch(participant: LocalHome): Promise<string> {
  const known = await epochOf(participant);
  if (known !== null) return known;
  const epoch = toHex(participant.random.bytes(16));
  await writeFileAtomically(epochFile(participant), utf8(epoch));
  return epoch;
}

/** A dataset's listing has one share. Its id follows from the listing's, so a restore from the recovery phrase finds it. */
export function firstShareOf({ listingId, sinceSeconds }: Listing): Share {
  const shareId = listingId.slice(0, 18) as Hex;
  return { shareId, with: '', createdAtMs: 1000 * sinceSeconds, firstVersion: 1, fromMs: null, untilMs: null, confirmed: null };
}

export function sharesOf(kept: KeptListing): readonly Share[] {
  const listing = newestOf(kept);
  return kept.shares ?? (listing.partnersOnly && listing.feed === null ? [firstShareOf(listing)] : []);
}

export function keyOfShare({ keysOf }: LocalHome, kept: KeptListing, shareId: Hex): Hex {
  return shareKey(keysOf(kept.pseudonymIndex).account, newestOf(kept).listingId, shareId);
}

interface Ordered {
  readonly buyer: Hex;
  readonly order: Order;
}

/** Each round looks at the same requests, and recovering a signer is slow. */
const claimants = new WeakMap<ShareClaim, Hex | null>();

/** S1: returns undefined unless the request has a valid claim to a share of this listing. */
export function claimedBy(participant: LocalHome, kept: KeptListing, { buyer, order }: Ordered): Claimed | undefined {
  const { share: claim, version } = order;
  const share = sharesOf(kept).find(({ shareId }) => shareId === claim?.id);
  if (claim === undefined || share === undefined) return undefined;
  if (!claimants.has(claim)) claimants.set(claim, claimantOf(keyOfShare(participant, kept, share.shareId), buyer, claim));
  const claimant = claimants.get(claim);
  return claimant ? { share, claimant, version } : undefined;
}

/** Returns the order that an offer answers, if any. Works offline. */
export async function orderedBy({ index }: ReadingHome, { requestId }: SaleWork): Promise<Ordered | undefined> {
  const request = await index.reading(() => index.read((tables) => tables.request(requestId)), { orOld: true });
  const order = request && orderIn(request.words);
  return request && order ? { buyer: request.buyer, order } : undefined;
}

/** Whether a draft would bypass a share's rules: it was made by hand, or before an end or a restore. */
export async function breaksShare(participant: ReadingHome, sale: SaleWork): Promise<boolean> {
  const shared = (await keptListings(participant)).filter((kept) => newestOf(kept).partnersOnly);
  if (shared.length === 0) return false;
  const ordered = await orderedBy(participant, sale);
  const kept = shared.find((each) => newestOf(each).listingId === (sale.listed?.listingId ?? ordered?.order.listing));
  if (kept === undefined) return false;
  const listing = newestOf(kept);
  const claimed = sale.listed && ordered && claimedBy(participant, kept, ordered);
  if (claimed === undefined || brokenShareRule(claimed, listing, await epochOf(participant)) !== null) return true;
  if (listing.feed === null) return false;
  const period = sale.listed?.delivery?.period;
  if (period === undefined) return true;
  const { first, last } = sharedPeriods(listing.feed.cadence, claimed.share, { first: period, last: period });
  return first > last;
}
