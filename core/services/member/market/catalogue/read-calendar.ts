/** Reads which working hours a feed had at which time, from the versions of its listing. */
import { isAppError } from '../../../../base/app-error.ts';
import { mapConcurrently } from '../../../../base/task-queue.ts';
import { type Calendar, calendarOf } from '../../../../sharing/listings/calendar.ts';
import { linkOf } from '../../../../sharing/listings/link.ts';
import type { Listing } from '../../../../sharing/listings/listing.ts';
import type { TradingHome } from '../../home/ports.ts';
import { type KnownListing, readListing } from './read-listings.ts';

type Version = Pick<Listing, 'version' | 'sinceSeconds' | 'feed'>;

const VERSIONS_CACHED = 10_000;
const READS_AT_ONCE = 4;
/** A version never changes, so each open home reads it once. */
const versionCaches = new WeakMap<TradingHome, Map<string, Version>>();

/** @throws AppError `CATALOGUE_UNREACHABLE` */
export async function readCalendar(participant: TradingHome, { listing: newest, secret }: KnownListing): Promise<Calendar> {
  if (newest.feed?.hours === undefined) return [];
  const { listingId } = newest;
  const known = versionCaches.get(participant) ?? new Map<string, Version>();
  versionCaches.set(participant, known);
  if (known.size > VERSIONS_CACHED) known.clear();

  const numbers = Array.from({ length: newest.version - 1 }, (_, place) => place + 1);
  const earlier = await mapConcurrently(numbers, READS_AT_ONCE, async (version) => {
    const key = `${listingId} ${version}`;
    const read = known.get(key) ?? (await readVersion(participant, linkOf({ listingId, secret }), version));
    known.set(key, read);
    return read;
  });
  return calendarOf([...earlier, newest], participant.clock.nowMs());
}

/** A missing or invalid version states no working hours, so it excuses no missing period. */
async function readVersion(participant: TradingHome, link: string, version: number): Promise<Version> {
  try {
    const { sinceSeconds, feed } = (await readListing(participant, link, version)).listing;
    return { version, sinceSeconds, feed };
  } catch (error) {
    if (isAppError(error) && error.code.startsWith('LISTING_')) return { version, sinceSeconds: 0, feed: null };
    throw error;
  }
}
