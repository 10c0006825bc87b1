/** Reads the listing that a buyer orders or subscribes to, and compares it with what the buyer has accepted. */
import type { z } from 'zod';
import { AppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { formatCoins } from '../../../../base/coins.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { acceptedListing } from '../../../../operations/listings.ts';
import { keepsVersion } from '../../../../sharing/listings/later-chart.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import { chainPrice } from '../../../../sharing/listings/order.ts';
import type { StoredTerms } from '../../../../sharing/trade/request-workflow.ts';
import { requireUpgraded } from '../../../network/upgraded.ts';
import { type KnownListing, readListing } from '../../market/catalogue/read-listings.ts';
import { renewFirst } from '../../membership/identity/renewal.ts';
import { requireOwnerName } from '../../membership/names/demands.ts';
import type { Member } from '../../work/member.ts';

function otherPrice(listedWei: string, acceptedWei: string): AppError {
  const listed = { decimal: formatCoins(BigInt(listedWei)) };
  const accepted = { decimal: formatCoins(BigInt(acceptedWei)) };
  return new AppError('LISTING_CHANGED', {
    what: say`The listing costs ${listed} coins, but you accepted ${accepted}.`,
    consequence: 'Nothing was paid.',
    remedy: 'Read the listing again. If you still want the data, repeat the step.',
  });
}

/** @throws AppError `LISTING_*`, `TERMS_OF_USE_NOT_AGREED`, `IDENTITY_NOT_LIVE`, `OWNER_NAME_DIFFERS` */
export async function readAccepted(member: Member, asked: z.infer<typeof acceptedListing>, signal: AbortSignal): Promise<KnownListing> {
  const { participant } = member;
  requireUpgraded(participant);
  await renewFirst(member, signal);
  await participant.membership.requireLive(asked.pseudonymIndex, 'consumer');
  const known = await readListing(participant, asked.listing);
  const { ended, version, price, terms } = known.listing;
  if (ended || (await isRevoked(member, known.owner)))
    throw new AppError('LISTING_ENDED', {
      what: 'The owner does not sell this any more.',
      consequence: 'Nothing was paid.',
      remedy: 'Look for other data in the catalogue.',
    });
  if (asked.price !== undefined && asked.price !== price) throw otherPrice(price, asked.price);
  const isAsRead =
    version === (asked.version ?? version) ||
    (asked.version === version - 1 && keepsVersion((await readListing(participant, asked.listing, asked.version)).listing, known.listing));
  if (!isAsRead)
    throw new AppError('LISTING_CHANGED', {
      what: 'The owner has changed this listing since you read it.',
      consequence: 'Nothing was paid.',
      remedy: 'Read the listing again. If you still want the data, repeat the step.',
    });
  if (terms !== null && terms !== asked.terms)
    throw new AppError(
      'TERMS_OF_USE_NOT_AGREED',
      {
        what: 'This listing has terms of use that you have not agreed to.',
        consequence: 'Nothing was paid.',
        remedy: 'Read its current terms. If you agree to them, buy again.',
      },
      { data: { terms } },
    );
  if (asked.ownerName !== undefined) await requireOwnerName(participant, known.owner, asked);
  return known;
}

export async function isRevoked({ participant }: Member, owner: Hex): Promise<boolean> {
  return (await participant.chain.entity(owner))?.revoked === true;
}

/** Returns the terms of a request that the listing's owner answers (O1, O2). */
export function termsFor({ price, everyReading }: Listing, deadline: number): StoredTerms {
  return { price: String(chainPrice(price)), deadline, exclusiveUntil: 0, everyReading };
}

/** The error for a choice of the user that cannot be followed. */
export function cannotBuy(code: string, what: Sentence, remedy = say`Correct it and try again.`): AppError {
  return new AppError(code, { what, consequence: 'Nothing was changed.', remedy });
}
