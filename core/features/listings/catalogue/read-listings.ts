/**
 * Reads listings from the storage nodes, and builds their views for the catalogue. A listing is an owner's signed description of a dataset
 * or feed with a price, and each change makes a new version. All nodes are asked, so one node can neither forge a listing nor hide a
 * version that the others have. An *unlisted* listing is encrypted, and opens only with the secret in its link. In a signed listing,
 * `words` holds the description, and `sealed` says that it is encrypted.
 */

import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import { previewHash } from '../../../dataset/table/preview.ts';
import { type Preview, readPreview } from '../../../dataset/table/preview-shape.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import {
  type CatalogueSources,
  cachingVerifier,
  catalogueSources,
  PROXY_READ_TIMEOUT_MS,
  readFromQuorum,
} from '../../../platform/member/home/storage-nodes.ts';
import { ENTRIES_MAX } from '../../../platform/rules/market/catalogue.ts';
import type { CatalogueProxy } from '../../../platform/rules/market/ports.ts';
import { outlierNotes } from '../../../platform/rules/market/stated-outliers.ts';
import { licenceOf } from '../../../platform/rules/market/terms-of-use.ts';
import { resultsOf } from '../../../platform/rules/messages/service-ports.ts';
import { receivedBytes } from '../../../platform/system/link.ts';
import { responseTimeout } from '../../../platform/system/timeout.ts';
import { withTestRecords } from '../../../trade/buyer/requests/request-check.ts';
import { type Calendar, calendarOf, type ListedHours } from '../../periods/rules/calendar.ts';
import { periodRange, rowInterval } from '../../periods/rules/periods.ts';
import { getListing, getListingPage, getListingPreview, getListingVersions } from '../node-requests.ts';
import type { CadenceView, EntryView, PricedView } from '../operations/listings.ts';
import { columnNotes } from '../rules/column-notes.ts';
import { linkOf, listingNameIn } from '../rules/link.ts';
import { countAliveColumns, orderedConditions } from '../rules/listed-tests.ts';
import {
  isListingSigned,
  type Listing,
  needsApproval,
  openListing,
  openWithLink,
  PAGE_LISTINGS,
  type SignedListing,
  VERSIONS_ASKED_MAX,
} from '../rules/listing.ts';

export interface KnownListing {
  readonly listing: Listing;
  readonly owner: Hex;
  /** The secret of the link. Null unless the listing is unlisted. */
  readonly secret: Hex | null;
}

/**
 * Reads one version of a listing, by default the newest. An ended listing is returned too, with `ended` set in its newest version.
 * @throws AppError `LISTING_UNKNOWN`, `LISTING_NEEDS_LINK`, `LISTING_UNREADABLE`, `CATALOGUE_UNREACHABLE`
 */
export async function readListing(openHome: TradingHome, idOrLink: string, version?: number): Promise<KnownListing> {
  const name = listingNameIn(idOrLink);
  const [signed, ...others] = name === null ? [] : await newestCopies(catalogueSources(openHome, 0), name.listingId, version);
  if (name === null || signed === undefined) throw unknownListing();

  const listing = await openListing(signed, name.secret);
  if (listing === null && signed.sealed)
    throw new AppError('LISTING_NEEDS_LINK', {
      what: 'This listing opens only with its complete link.',
      consequence: 'Nothing was changed.',
      remedy: 'Ask its owner for the link.',
    });
  if (listing === null || others.some(({ words }) => words !== signed.words))
    throw new AppError('LISTING_UNREADABLE', {
      what: 'This listing is invalid, or its copies at the storage nodes differ.',
      consequence: 'Nothing was changed.',
      remedy: 'Update Vouchsafe, or ask the owner to publish the listing again.',
    });
  return { listing, owner: signed.owner, secret: signed.sealed ? name.secret : null };
}

/** Returns the error for a listing that was not found. It does not repeat what the user gave, because a link can hold a secret. */
export function unknownListing(): AppError {
  return new AppError('LISTING_UNKNOWN', {
    what: 'There is no listing with this id or link.',
    consequence: 'Nothing was changed.',
    remedy: 'Check that the link is complete, or look up the id in the catalogue.',
  });
}

/** Returns each node's copy of one version, by default of the newest. @throws AppError `CATALOGUE_UNREACHABLE` */
export async function newestCopies(sources: CatalogueSources, listingId: Hex, version?: number): Promise<SignedListing[]> {
  // The nodes usually have the same copy, whose signature is checked once.
  const isSigned = cachingVerifier((signed: SignedListing) => isListingSigned(signed, sources.deployment), new Set());
  const answers = await queryAllNodes(sources, async (node, signal) => {
    const signed = await getListing(node, listingId, version, signal);
    if (signed === null) return [];
    if (signed.listingId !== listingId || signed.version !== (version ?? signed.version)) return null;
    return isSigned(signed) ? [signed] : null;
  });
  const copies = answers.flat();
  const newest = Math.max(...copies.map((copy) => copy.version));
  return copies.filter((copy) => copy.version === newest);
}

/** The listings whose signatures the last read has checked, keyed by each member's document store. */
const verifiedIn = new WeakMap<object, ReadonlySet<string>>();

/** Returns the newest version of all listings, or only of those that the calling account owns. @throws AppError `CATALOGUE_UNREACHABLE` */
export async function newestListings(sources: CatalogueSources, whose: 'all' | 'own'): Promise<SignedListing[]> {
  const before = verifiedIn.get(sources.documents);
  const verified = new Set<string>();
  const isSigned = cachingVerifier((signed: SignedListing) => isListingSigned(signed, sources.deployment), verified, before);
  const answers = await queryAllNodes(sources, async (node, signal) => {
    const found: SignedListing[] = [];
    let from: Hex | null = `0x${'00'.repeat(32)}`;
    for (let page = 0; from !== null; page++) {
      if (page > ENTRIES_MAX / PAGE_LISTINGS) return null;
      const { listings, next } = await getListingPage(node, whose, from, signal);
      if (!listings.every(isSigned)) return null;
      found.push(...listings);
      from = next;
    }
    return found;
  });
  if (whose === 'all') verifiedIn.set(sources.documents, verified);
  const copies = answers.flat().sort((left, right) => left.version - right.version);
  return [...new Map(copies.map((copy) => [copy.listingId, copy])).values()];
}

type VersionNumbers = Map<Hex, number[]>;

/**
 * Asks for the newest version numbers of many listings at once, to find out cheaply which have changed.
 * The numbers are not signed, so they are only a hint: the caller must then read and verify those listings.
 */
export function readVersionNumbers(openHome: TradingHome, listingIds: readonly Hex[]): Promise<VersionNumbers> {
  return versionNumbersAt(catalogueSources(openHome, 0), listingIds);
}

/** Returns, for each listing, the version that each node reports. @throws AppError `CATALOGUE_UNREACHABLE` */
export async function versionNumbersAt(sources: CatalogueSources, listingIds: readonly Hex[]): Promise<VersionNumbers> {
  const answers = await queryAllNodes({ ...sources, retired: [] }, (node, signal) => numbersAt(node, listingIds, signal));
  const complete = answers.filter((numbers) => numbers.length === listingIds.length);
  return new Map(listingIds.map((listingId, index) => [listingId, complete.map((numbers) => numbers[index] as number)]));
}

/** Asks one node, in batches. */
async function numbersAt(node: CatalogueProxy, listingIds: readonly Hex[], signal: AbortSignal): Promise<number[]> {
  const numbers: number[] = [];
  for (let done = 0; done < listingIds.length; done += VERSIONS_ASKED_MAX)
    numbers.push(...(await getListingVersions(node, listingIds.slice(done, done + VERSIONS_ASKED_MAX), signal)));
  return numbers;
}

/** Returns each node's answer. `ask` returns null for a node that lies. A node that is too slow counts as silent. */
async function queryAllNodes<Item>(
  sources: CatalogueSources,
  ask: (node: CatalogueProxy, signal: AbortSignal) => Promise<Item[] | null>,
): Promise<Item[][]> {
  const timeout = responseTimeout(PROXY_READ_TIMEOUT_MS, receivedBytes);
  const inTime = (node: CatalogueProxy) => ask(node, timeout).catch((error: unknown) => (timeout.aborted ? null : Promise.reject(error)));
  return [...(await readFromQuorum(sources, inTime)).values()];
}

const VERSIONS_CACHED = 10_000;
const READS_AT_ONCE = 4;
/** A version never changes, so each open home reads it once. */
const versionCaches = new WeakMap<TradingHome, Map<string, ListedHours>>();

/** Reads a feed's working hours over time, which needs all versions of its listing. @throws AppError `CATALOGUE_UNREACHABLE` */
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
async function readVersion(openHome: TradingHome, link: string, version: number): Promise<ListedHours> {
  try {
    const { sinceSeconds, feed } = (await readListing(openHome, link, version)).listing;
    return { version, sinceSeconds, feed };
  } catch (error) {
    if (isAppError(error) && error.code.startsWith('LISTING_')) return { version, sinceSeconds: 0, feed: null };
    throw error;
  }
}

/** Fetches the preview that a listing names. Returns null if it names none. @throws AppError `PREVIEW_MISSING` */
export async function readListingPreview(openHome: TradingHome, { listing, secret }: KnownListing): Promise<Preview | null> {
  const { listingId, preview: claim, ended } = listing;
  if (claim === null || ended) return null;
  const { proxies, retired = [] } = catalogueSources(openHome, 0);
  for await (const response of resultsOf([...proxies, ...retired], (node, _, signal) => getListingPreview(node, listingId, signal))) {
    const text = 'value' in response ? await openWithLink({ listingId, secret }, 'listing-preview', response.value) : null;
    const preview = text !== null && previewHash(text) === claim.hash ? readPreview(text) : null;
    if (preview?.level === claim.level) return preview;
  }
  throw new AppError('PREVIEW_MISSING', {
    what: say`The preview of this listing was not found on any storage node that could be reached.`,
    consequence: 'The data cannot be seen before the purchase.',
    remedy: 'Try again later. If the problem persists, tell the operator of the network.',
  });
}

export function listingEntryView(openHome: LocalHome, { listing, owner, secret }: KnownListing): EntryView & { priced: PricedView } {
  const { title, columns, moreColumns, rows, period, coveredPercent, keywords, terms, datasetId, feed } = listing;
  const { listingId, version, price, admits, everyReading, conditions, description, ended } = listing;
  return {
    title,
    columns,
    moreColumns,
    ...(coveredPercent !== undefined && { coveredPercent }),
    rows,
    period,
    keywords,
    owner,
    datasetId,
    terms: terms && { hash: terms, licence: licenceOf(terms) },
    priced: {
      listingId,
      version,
      price,
      admits,
      needsApproval: needsApproval(listing),
      everyReading,
      conditions,
      ...describeTests(openHome, listing),
      description,
      ended,
      outliers: outlierNotes(listing.outliers, (position) => columns[position]?.title),
      columnNotes: columnNotes(listing),
      link: linkOf({ listingId, secret }),
      preview: listing.preview?.level ?? null,
      sampleMs: sampleInterval(listing),
      recordWithinSeconds: feed?.recordWithinSeconds ?? null,
      feed: feed && { ...feed.cadence, ...rulesAndHours(listing), firstMs: periodRange(feed.cadence, feed.firstPeriod).fromMs },
    },
  };
}

/** Returns the fields of a view that show a listing's quality tests. A listing without tests has none of them. */
export function describeTests(openHome: LocalHome, listing: Listing): Pick<PricedView, 'testedConditions' | 'alive'> {
  const { tests, hasUnknownTests, everyReading, feed, period, columns, moreColumns } = listing;
  if (tests === undefined && !hasUnknownTests) return {};
  const testedConditions = withTestRecords(openHome, orderedConditions(listing), everyReading);
  const datasetSeconds = period === null ? 0 : (Date.parse(period[1]) - Date.parse(period[0])) / 1000;
  const all = columns.filter(({ kind }) => kind === 'number').length + moreColumns;
  const tested = Math.min(all, countAliveColumns(testedConditions, feed?.cadence.periodSeconds ?? datasetSeconds));
  return { testedConditions, ...(tested > 0 && { alive: { tested, columns: all } }) };
}

/** Returns a feed's working hours, and the columns that combine an interval's readings by another rule (`take`) than the feed's default. */
export function rulesAndHours({ feed, columns }: Listing): Pick<CadenceView, 'takes' | 'hours'> {
  const every = feed?.cadence.every;
  const takes = columns.slice(1).flatMap(({ title, kind }, index) => {
    const take = kind === 'text' ? 'last' : feed?.takes?.[index];
    return every && take !== undefined && take !== every.take ? { title, take } : [];
  });
  return { takes, hours: feed?.hours ?? null };
}

/**
 * Estimates the time between a feed's rows.
 * A row count of 1 is ignored, because a feed that started without past data states it as a placeholder.
 */
function sampleInterval({ feed, sampling, rows }: Listing): number | null {
  if (feed === null) return null;
  const { periodSeconds, every } = feed.cadence;
  return rowInterval(sampling?.intervalsMs ?? []) ?? (rows > 1 ? (1000 * periodSeconds) / rows : (every?.ms ?? null));
}
