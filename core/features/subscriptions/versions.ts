/**
 * Reads and compares the versions of a subscribed feed's listing. A feed is a machine's readings, delivered one period (such as an hour) at
 * a time. A listing is the owner's signed description of the data, with its price and terms. The owner publishes a new version to change,
 * for example, the price or the columns. A subscription stays with the version that the buyer has accepted, but also needs the newest
 * version, and those under which earlier data was bought.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { ifWritable } from '../../platform/system/atomic-file.ts';
import { type KnownListing, readCalendar, readListing } from '../listings/catalogue/read-listings.ts';
import { checkedOrder } from '../listings/orders/accepted-listing.ts';
import { acceptedShape } from '../listings/orders/record.ts';
import { absentColumns } from '../listings/rules/column-notes.ts';
import { linkOf } from '../listings/rules/link.ts';
import { type Listing, withPublishedTests } from '../listings/rules/listing.ts';
import { chainPrice } from '../listings/rules/order.ts';
import { type Calendar, fixedCalendar } from '../periods/rules/calendar.ts';
import { recordsWithin } from '../periods/rules/periods.ts';
import { versionChanges } from './operations/subscriptions.ts';
import type { SubscriptionSnapshot } from './rules/buyer-rules.ts';
import type { FeedRequest } from './rules/feed-books.ts';

export class Versions {
  readonly link: string;
  newest: Listing;
  /**
   * The feed's newest working hours, which apply even if the buyer has not accepted that version.
   * Until the first refresh, they are those of the accepted version.
   */
  calendar: Calendar;
  readonly #openHome: TradingHome;
  readonly #subscribed: KnownListing;
  readonly #known = new Map<number, Listing>();
  #readAtMs = 0;
  #hasCheckedTests = false;

  constructor(openHome: TradingHome, subscribed: KnownListing) {
    const { listing, secret } = subscribed;
    this.#subscribed = subscribed;
    this.#openHome = openHome;
    this.link = linkOf({ listingId: listing.listingId, secret });
    this.newest = listing;
    this.calendar = fixedCalendar(listing.feed?.hours);
    this.#known.set(listing.version, listing);
  }

  /** Whether at least `ageMs` have passed since the last attempt to read the newest version. */
  isOlderThan(ageMs: number): boolean {
    return Math.abs(this.#openHome.clock.nowMs() - this.#readAtMs) >= ageMs;
  }

  /** Reads the newest version. Returns an error instead of throwing it, because no delivery depends on this read. */
  async refresh(): Promise<AppError | null> {
    this.#readAtMs = this.#openHome.clock.nowMs();
    try {
      const known = await readListing(this.#openHome, this.link);
      this.newest = known.listing;
      this.calendar = await readCalendar(this.#openHome, known);
      return null;
    } catch (error) {
      if (!isAppError(error)) throw error;
      return error;
    }
  }

  /**
   * A stored accepted version may lack its quality tests. Returns that version with its tests, once the judges can check them.
   * Returns null if it lacks none, or if a service does not answer. Call it after a successful {@link refresh}.
   */
  async findLostTests(accepted: Listing): Promise<Listing | null> {
    if (this.#hasCheckedTests || accepted.tests !== undefined || accepted.partnersOnly) return null;
    try {
      const { version } = accepted;
      const published = version === this.newest.version ? this.newest : (await readListing(this.#openHome, this.link, version)).listing;
      this.#hasCheckedTests = published.tests === undefined;
      if (this.#hasCheckedTests) return null;
      const completed = withPublishedTests(accepted, published);
      await checkedOrder(this.#openHome, completed);
      return completed;
    } catch (error) {
      // Deliveries go on under the order without tests, and the next refresh tries again.
      if (isAppError(error)) return null;
      throw error;
    }
  }

  /** Returns one version of the listing, and caches it. @throws the errors of {@link readListing} */
  async read(version: number): Promise<Listing> {
    const listing = this.#known.get(version) ?? (await readBoughtVersion(this.#openHome, this.#subscribed, version));
    this.#known.set(version, listing);
    return listing;
  }
}

/** An earlier version. Views and exports check each delivery against the version under which it was bought, even offline. */
const versionDocument = documentFamily('subscribed-version-', z.strictObject({ version: z.literal(1), listing: acceptedShape.listing }));

export function keepVersion({ documents }: LocalHome, listing: Listing): Promise<void> {
  return documents.save(versionDocument(`${listing.listingId}-${listing.version}`), { version: 1, listing });
}

/**
 * Returns one version of a listing. If the home lacks it, it is fetched from the storage nodes and stored.
 * @throws the errors of {@link readListing}
 */
export async function readBoughtVersion(
  home: TradingHome,
  { listing: { listingId }, secret }: KnownListing,
  version: number,
): Promise<Listing> {
  const stored = await home.record(versionDocument(`${listingId}-${version}`));
  if (stored !== undefined) return stored.listing;
  const { listing } = await readListing(home, linkOf({ listingId, secret }), version);
  await ifWritable(() => keepVersion(home, listing));
  return listing;
}

/**
 * Reads the version that the buyer has accepted with a request, perhaps on another computer.
 * If `current` is given, the version must be a valid successor of it (see {@link isSuccessor}).
 */
export async function readRequested(
  openHome: TradingHome,
  link: string,
  { version, price }: FeedRequest,
  current?: Listing,
): Promise<KnownListing> {
  const known = await readListing(openHome, link, version);
  const follows = current === undefined || isSuccessor(current, known.listing);
  if (follows && known.listing.feed !== null && chainPrice(known.listing.price) === price) return known;
  throw new AppError('LISTING_CHANGED', {
    what: say`Version ${version} of the listing differs from the one that you accepted.`,
    consequence: 'Nothing was paid.',
    remedy: 'Subscribe again.',
  });
}

/**
 * Whether a subscription can switch from `current` to `next`. The periods in which the feed is sold must stay the same, because the same
 * readings could otherwise be paid again under other period numbers.
 */
export function isSuccessor(current: Listing, next: Listing): boolean {
  if (next.version <= current.version || next.ended || next.sealedData !== current.sealedData) return false;
  const keepsColumns = current.columns.every(({ title, unit }, at) => next.columns[at]?.title === title && next.columns[at].unit === unit);
  const keepsPeriods = isDeepStrictEqual(next.feed?.cadence, current.feed?.cadence);
  const keepsDeadline = recordsWithin(next.feed, current.feed?.recordWithinSeconds);
  return keepsColumns && keepsPeriods && keepsDeadline;
}

/** Leaves out the columns that `next` adds, if they all stay empty. Accepting them would cost a request, and bring no readings. */
export function withoutEmptyAdditions(current: Listing, next: Listing): Listing {
  const count = current.columns.length;
  const addsReadings = next.columns.slice(count).some(({ title }) => !absentColumns(next).includes(title));
  return addsReadings ? next : { ...next, columns: next.columns.slice(0, count) };
}

export function changesBetween(current: Listing, next: Listing): (typeof versionChanges)[number][] {
  const partsOf = (listing: Listing) => ({
    ...listing,
    conditions: [listing.conditions, listing.everyReading],
    tests: [listing.tests, listing.moreSlots, listing.hasUnknownTests],
  });
  return versionChanges.filter((field) => !isDeepStrictEqual(partsOf(current)[field], partsOf(next)[field]));
}

/** Whether the owner had replaced the accepted version before the first request for it. Such a request gets no offers (rule O6). */
export function isOvertaken({ subscribed, books }: SubscriptionSnapshot, next: Listing): boolean {
  const first = books.requestsOf(subscribed.subscriptionId).find(({ version }) => version === subscribed.version);
  return first !== undefined && first.publishedAt > next.sinceSeconds;
}
