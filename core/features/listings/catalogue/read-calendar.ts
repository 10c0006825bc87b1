/**
 * Builds a feed's calendar: which working hours applied at which time.
 * Buyers use it to tell missing data from times at which the machine was not meant to run.
 * An owner changes the hours by publishing a new version of the feed's listing, so the calendar needs all versions from the storage nodes.
 */
import { isAppError } from '../../../base/app-error.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import type { Calendar } from '../../periods/rules/calendar.ts';
import { linkOf } from '../rules/link.ts';
import type { Listing } from '../rules/listing.ts';
import { calendarOf } from '../rules/listing-calendar.ts';
import { type KnownListing, readListing } from './read-listings.ts';

type Version = Pick<Listing, 'version' | 'sinceSeconds' | 'feed'>;

const VERSIONS_CACHED = 10_000;
const READS_AT_ONCE = 4;
/** A version never changes, so each open home reads it once. */
const versionCaches = new WeakMap<TradingHome, Map<string, Version>>();

/** @throws AppError `CATALOGUE_UNREACHABLE` */
export async function readCalendar(openHome: TradingHome, { listing: newest, secret }: KnownListing): Promise<Calendar> {
  if (newest.feed?.hours === undefined) return [];
  const { listingId } = newest;
  const known = versionCaches.getOrInsert(openHome, new Map());
  if (known.size > VERSIONS_CACHED) known.clear();

  const numbers = Array.from({ length: newest.version - 1 }, (_, index) => index + 1);
  const earlier = await mapConcurrently(numbers, READS_AT_ONCE, async (version) => {
    const key = `${listingId} ${version}`;
    const read = known.get(key) ?? (await readVersion(openHome, linkOf({ listingId, secret }), version));
    known.set(key, read);
    return read;
  });
  return calendarOf([...earlier, newest], openHome.clock.nowMs());
}

/** Reads one version. A missing or invalid version is treated as having no working hours, so it cannot excuse missing data. */
async function readVersion(openHome: TradingHome, link: string, version: number): Promise<Version> {
  try {
    const { sinceSeconds, feed } = (await readListing(openHome, link, version)).listing;
    return { version, sinceSeconds, feed };
  } catch (error) {
    if (isAppError(error) && error.code.startsWith('LISTING_')) return { version, sinceSeconds: 0, feed: null };
    throw error;
  }
}
