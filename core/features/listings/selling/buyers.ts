/**
 * Decides whom an owner's program serves for a listing, which is a dataset or feed with a price. For each buyer in the order book
 * (book.ts), it picks the open request that matches the listing's price and conditions. It also decides whether the buyer is admitted,
 * refused, or still waits for the owner's approval. A listing can also serve shares, each of which gives the data to one invited partner.
 * It then admits only the partners whom the owner has confirmed.
 */

import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { FieldHash } from '../../../dataset/field.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import type { Notice } from '../../../platform/member/work/member-context.ts';
import type { AboutView } from '../../../platform/operations/shapes.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import { isEarlierMarket } from '../../../platform/rules/authorities/split.ts';
import { qualityKeysAt } from '../../../platform/rules/network/quality-keys.ts';
import { encodeSlots, requirementHash } from '../../../proofs/conditions/encoding.ts';
import type { Requirement } from '../../../proofs/conditions/requirement.ts';
import { notedRecipients } from '../../../trade/owner/recipients.ts';
import type { StoredListing } from '../listing-records.ts';
import { testedConditions } from '../rules/listed-tests.ts';
import { keepsVersion, type Listing, needsApproval } from '../rules/listing.ts';
import { testedSlotsOf } from '../rules/order.ts';
import { answeredRequest, brokenRule, firstAskedAt, type Promised } from '../rules/owner-rules.ts';
import { brokenShareRule, type Claimed, hasShareEnded } from '../rules/share-rules.ts';
import { type BookedRequest, type BookState, type BuyerAccount, ensureAccount, historyKey } from './book.ts';
import { knownListing } from './own-listings.ts';
import { loadEpoch, validClaim } from './partners.ts';

export interface Buyer {
  readonly buyer: Hex;
  readonly account: BuyerAccount;
  readonly state: 'asking' | 'admitted' | 'refused';
  /** The open request that follows the owner's rules, and the version of the listing that it names. */
  readonly asks: { readonly request: BookedRequest; readonly listing: Listing } | undefined;
  /** The share to which the buyer holds an invitation, if the open request (or otherwise the latest one) proves that. */
  readonly claimed: Claimed | undefined;
  /** Whether the home has sent this buyer an offer of a feed. */
  readonly isNoted: boolean;
}

type Admitted = Pick<Promised, 'requirementHash' | 'tested'>;
const admittedCache = new WeakMap<Listing, Admitted>();

/** Returns the conditions that an order for this version may have (rule O2). */
function admittedConditions(listing: Listing, poseidon: FieldHash): Admitted {
  const hashOf = (conditions: Requirement) => requirementHash(encodeSlots(conditions), poseidon);
  return admittedCache.getOrInsertComputed(listing, () => ({
    requirementHash: hashOf(listing.conditions),
    tested: listing.tests && { requirementHash: hashOf(testedConditions(listing)), slots: testedSlotsOf(listing) },
  }));
}

export async function listBuyers(openHome: LocalHome, stored: StoredListing, book: BookState, now: bigint): Promise<Buyer[]> {
  const { listing: newest, secret } = knownListing(openHome, stored);
  // A forged chain can drop a buyer who got an offer.
  const noted = new Set((await notedRecipients(openHome, newest.listingId)).map(({ buyer }) => buyer));
  for (const buyer of noted) ensureAccount(book, newest.listingId, buyer);
  const accounts = [...(book.listings.get(newest.listingId)?.accounts ?? [])];
  if (accounts.length === 0) return [];

  const epoch = newest.partnersOnly ? await loadEpoch(openHome) : null;
  const poseidon = await loadPoseidon();
  const versions = stored.versions.map(({ listing }) => listing);
  const versionOf = ({ order }: BookedRequest) => versions.find(({ version }) => version === order.version);
  /** Caches when each subscription first asked, so its history is searched only once for all its requests. */
  const firstAsked = new Map<object, number>();
  const followsRules = (request: BookedRequest, { history }: BuyerAccount) => {
    const listing = versionOf(request);
    if (listing === undefined || isEarlierMarket(openHome.network, request.market)) return false;
    if (request.testRecords !== undefined && qualityKeysAt(openHome.network, request.testRecords) === undefined) return false;
    const promised = {
      price: BigInt(listing.price),
      everyReading: listing.everyReading,
      isFeed: listing.feed !== null,
      secret,
      ...admittedConditions(listing, poseidon),
      replacedAtSeconds: versions.find((next) => next.version > listing.version && !keepsVersion(listing, next))?.sinceSeconds ?? null,
    };
    const requests = history.get(historyKey(request.order)) ?? request;
    if (!firstAsked.has(requests))
      firstAsked.set(requests, firstAskedAt(requests instanceof Map ? requests.values() : [request], promised, listing.sinceSeconds));
    return brokenRule(request, { ...promised, firstAskedAtSeconds: firstAsked.get(requests) as number }) === null;
  };

  return accounts.map(([buyer, account]) => {
    // Each order for a dataset counts separately, so a cancelled or completed order must not hide an earlier order that is still open.
    const isWaiting = ({ deadline, requestId }: BookedRequest) => now <= deadline && !account.bought.has(requestId);
    const requests = newest.feed === null ? account.requests.filter(isWaiting) : account.requests;
    const request = newest.ended ? undefined : answeredRequest(requests, now, (one) => followsRules(one, account));
    const latest = request ?? account.requests.at(-1);
    const claimed = latest && validClaim(openHome, stored, latest);
    const state = newest.partnersOnly ? partnerState(claimed, newest, epoch) : buyerState(stored.buyers[buyer], newest);
    return {
      buyer,
      account,
      state,
      claimed,
      isNoted: noted.has(buyer),
      asks: request && { request, listing: versionOf(request) as Listing },
    };
  });
}

/**
 * Whether the buyer, and the partner for whom it acts in a share, are still enrolled.
 * If the partner is revoked, nobody may receive data on its behalf (rule S7).
 */
export async function isLive({ chain }: ReadingHome, { buyer, claimed }: Buyer, now: bigint): Promise<boolean> {
  const addresses = new Set([buyer, claimed?.claimant ?? buyer]);
  const entities = await Promise.all([...addresses].map((address) => chain.entity(address)));
  return entities.every((entity) => entity !== null && !entity.revoked && entity.expiry >= now);
}

/** Returns the later of the clock's time and that of the newest known block. Works offline. */
export const latestSeconds = ({ index, clock }: ReadingHome): bigint =>
  BigInt(Math.max(index.status().blockSeconds ?? 0, Math.floor(clock.nowMs() / 1000)));

function buyerState(isApproved: boolean | undefined, newest: Listing): Buyer['state'] {
  if (isApproved === undefined) return needsApproval(newest) ? 'asking' : 'admitted';
  return isApproved ? 'admitted' : 'refused';
}

function partnerState(claimed: Claimed | undefined, newest: Listing, epoch: string | null): Buyer['state'] {
  const broken = brokenShareRule(claimed, newest, epoch);
  if (broken === null) return 'admitted';
  if (claimed === undefined || hasShareEnded(newest, claimed.share.shareId)) return 'refused';
  // After restoring its data from a backup, the owner must confirm each partner again (rule S3).
  return claimed.share.confirmed === null || broken === 'S3' ? 'asking' : 'refused';
}

/** Tells the owner that a buyer waits for approval or confirmation, or that somebody other than the partner has used an invitation. */
export function unadmittedNotice(listing: Listing, { state, claimed }: Buyer, aboutListing: AboutView): Notice | null {
  const { title } = listing;
  if (claimed === undefined)
    return state === 'asking'
      ? { about: aboutListing, title: say`A buyer waits for your approval`, body: say`A buyer asks for "${title}".` }
      : null;
  const { shareId, confirmed, with: name } = claimed.share;
  const about = { kind: 'share', id: shareId, side: 'owner' } as const;
  const waits = name === '' ? say`A share waits for your confirmation` : say`The share with "${name}" waits for your confirmation`;
  if (state === 'asking') return { about, title: waits, body: say`Nobody gets "${title}" until you confirm your partner.` };
  if (hasShareEnded(listing, shareId) || confirmed?.partner === claimed.claimant) return null;
  return {
    about,
    title: say`Somebody else has used an invitation`,
    body: say`This member is not your partner, and does not get "${title}".`,
  };
}
