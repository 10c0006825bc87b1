/**
 * Checks a listing (a dataset or feed with a price) just before the buyer orders it or subscribes to it.
 * The owner can change a listing at any time, so its current price, version and terms are compared with those that the user has accepted.
 * The file also has small helpers that orders and subscriptions share.
 */
import type { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { formatCoins } from '../../../base/coins.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { renewFirst } from '../../../platform/member/membership/identity/renewal.ts';
import { requireOwnerName } from '../../../platform/member/membership/names/demands.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import type { Requirement } from '../../../proofs/conditions/requirement.ts';
import { prepareRequest, requireJudgesForTests } from '../../../trade/buyer/requests/request-check.ts';
import { agreeToTerms } from '../../../trade/datasets/terms-of-use.ts';
import type { StoredTerms } from '../../../trade/rules/request-workflow.ts';
import { type KnownListing, readListing } from '../catalogue/read-listings.ts';
import type { acceptedListing } from '../operations/listings.ts';
import { orderedConditions } from '../rules/listed-tests.ts';
import { keepsVersion, type Listing } from '../rules/listing.ts';
import { chainPrice } from '../rules/order.ts';

type Accepted = z.infer<typeof acceptedListing>;

/**
 * Returns the current listing if it is still on sale and matches what the user has accepted.
 * @throws AppError `LISTING_*`, `TERMS_OF_USE_NOT_AGREED`, `IDENTITY_NOT_LIVE`, `OWNER_NAME_DIFFERS`
 */
export async function readAcceptedListing(member: MemberContext, accepted: Accepted, signal: AbortSignal): Promise<KnownListing> {
  const { openHome } = member;
  requireUpgraded(openHome);
  await renewFirst(member, signal);
  await openHome.membership.requireLive(accepted.pseudonymIndex, 'consumer');
  const known = await readListing(openHome, accepted.listing);
  const { ended, version, price, terms } = known.listing;
  if (ended || (await isRevoked(member, known.owner)))
    throw new AppError('LISTING_ENDED', {
      what: 'The owner does not offer this data any more.',
      consequence: 'Nothing was paid.',
      remedy: 'Look for other data in the catalogue.',
    });

  if (accepted.price !== undefined && accepted.price !== price)
    throw listingChanged(say`The listing costs ${inCoins(price)} coins, but you accepted ${inCoins(accepted.price)}.`);
  const readVersion = accepted.version ?? version;
  const previous = readVersion === version - 1 ? (await readListing(openHome, accepted.listing, readVersion)).listing : undefined;
  const isUnchangedSinceRead = readVersion === version || (previous !== undefined && keepsVersion(previous, known.listing));
  if (!isUnchangedSinceRead) throw listingChanged(say`The owner has changed this listing since you read it.`);

  if (terms !== null && terms !== accepted.terms)
    throw new AppError(
      'TERMS_OF_USE_NOT_AGREED',
      {
        what: 'This listing has terms of use that you have not agreed to.',
        consequence: 'Nothing was paid.',
        remedy: 'Read its current terms. If you agree to them, buy again.',
      },
      { data: { terms } },
    );
  if (accepted.ownerName !== undefined) await requireOwnerName(openHome, known.owner, accepted);
  return known;
}

const inCoins = (wei: string) => ({ decimal: formatCoins(BigInt(wei)) });

function listingChanged(what: Sentence): AppError {
  return new AppError('LISTING_CHANGED', {
    what,
    consequence: 'Nothing was paid.',
    remedy: 'Read the listing again. If you still want the data, repeat the step.',
  });
}

type Ordered = Parameters<typeof orderedConditions>[0];

/**
 * Adapts the order of a listing with quality tests to what the network can check (docs/spec/quality.md#tests-in-listings).
 * Its other fields stay unchanged, and it never leaves out a test.
 * The owner calls it too, before it publishes tests. @throws AppError `LISTING_UNREADABLE`, `SERVICE_UNREACHABLE`, `REQUIREMENT_*`
 */
export async function checkedOrder(openHome: TradingHome, listing: Ordered, order = orderedConditions(listing)): Promise<Requirement> {
  if (listing.hasUnknownTests)
    throw new AppError('LISTING_UNREADABLE', {
      what: 'This listing has quality tests that this version of Vouchsafe cannot read.',
      consequence: 'Nothing was published or paid.',
      remedy: 'Update Vouchsafe.',
    });
  if (listing.tests === undefined) return order;

  const { requirement, problem } = await prepareRequest(openHome, order, listing.everyReading);
  if (problem !== null) throw problem;
  await requireJudgesForTests(openHome, requirement);
  return requirement;
}

/** Stores the buyer's agreement to a listing's terms of use, if it has any. */
export async function agreeToListing(openHome: TradingHome, { listingId, terms }: Listing): Promise<void> {
  if (terms !== null) await agreeToTerms(openHome, listingId.slice(2), terms);
}

export async function isRevoked({ openHome }: MemberContext, owner: Hex): Promise<boolean> {
  return (await openHome.chain.entity(owner))?.revoked === true;
}

/**
 * Returns the terms of the request that orders a listing.
 * The owner answers only a non-exclusive request that has the listing's price and kind of proof (rules O1 and O2).
 */
export function termsFor({ price, everyReading }: Listing, deadline: number): StoredTerms {
  return { price: String(chainPrice(price)), deadline, exclusiveUntil: 0, everyReading };
}

/** Returns the error with which an operation of the buyer refuses its input. */
export function cannotBuy(code: ErrorCode, what: Sentence, remedy = say`Correct it and try again.`): AppError {
  return new AppError(code, { what, consequence: 'Nothing was changed.', remedy });
}
