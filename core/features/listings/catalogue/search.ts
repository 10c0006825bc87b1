/**
 * Searches the catalogue of data that owners offer.
 * It has two kinds of items: listings (datasets and feeds with a price), and plain entries, which only describe a dataset.
 * Both are fetched from the storage nodes and filtered on this computer. A dataset that has both appears only as its listing.
 */

import type { Hex } from '../../../base/bytes.ts';
import { quantitiesOf } from '../../../dataset/units/quantity-names.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { catalogueSources } from '../../../platform/member/home/storage-nodes.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import { matches, pageOf } from '../../../platform/operations/page.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { PAGE_ENTRIES } from '../../../platform/rules/market/catalogue.ts';
import { termsView } from '../../../trade/datasets/terms-of-use.ts';
import { ofActiveOwners, readCatalogue } from '../../../trade/market/catalogue/entries.ts';
import { entryTexts } from '../../../trade/operations/catalogue.ts';
import { storedListings } from '../listing-records.ts';
import type { EntryView } from '../operations/listings.ts';
import { searchedNames } from '../partners/partner-names.ts';
import { openListing } from '../rules/listing.ts';
import { type KnownListing, listingEntryView, newestListings } from './read-listings.ts';

/** How long the app gets a long catalogue from memory, so that typing a search does not query all storage nodes on each keystroke. */
const CACHE_MS = 50_000;

export function catalogueSearch(member: MemberContext): Handlers['listing.search'] {
  const { openHome } = member;
  let cached: { readonly entries: readonly EntryView[]; readonly untilMs: number; readonly own: unknown } | undefined;
  return async (query, { readsFresh }) => {
    const nowMs = openHome.clock.nowMs();
    const own = await storedListings(openHome);
    if (readsFresh || cached === undefined || nowMs >= cached.untilMs || cached.own !== own) {
      const entries = await allEntries(openHome);
      cached = { entries, own, untilMs: entries.length > PAGE_ENTRIES ? nowMs + CACHE_MS : 0 };
    }

    const { entries } = cached;
    const names = query.search ? await searchedNames(member) : undefined;
    const translated = new Map(query.quantityNames);
    const textsOf = (entry: EntryView) => [
      ...entryTexts(entry),
      ...quantitiesOf(entry).map((quantity) => translated.get(quantity)),
      entry.priced?.description,
      names?.get(entry.owner as Hex) ?? entry.owner.slice(2, 6),
    ];
    const found = entries.filter((entry) => passesFilters(entry, query) && (!query.search || matches(query.search, ...textsOf(entry))));
    return { ...pageOf(found, query), quantities: [...new Set(entries.flatMap(quantitiesOf))].sort() };
  };
}

async function allEntries(openHome: TradingHome): Promise<EntryView[]> {
  const [plain, signed] = await Promise.all([readCatalogue(openHome), newestListings(catalogueSources(openHome, 0), 'all')]);
  const listed: KnownListing[] = [];
  for (const each of signed) {
    const listing = each.ended ? null : await openListing(each, null);
    if (listing !== null) listed.push({ listing, owner: each.owner, secret: null });
  }
  const priced = (await ofActiveOwners(openHome, listed)).map((known) => listingEntryView(openHome, known));
  const taken = new Set(priced.map(({ owner, datasetId }) => `${owner} ${datasetId}`));
  const others = plain.filter(({ owner, datasetId }) => !taken.has(`${owner} ${datasetId}`));
  const entries = [...priced, ...others.map((entry) => ({ ...entry, terms: termsView(entry.terms), priced: null }))];
  return entries.sort((left, right) => left.title.localeCompare(right.title));
}

function passesFilters(entry: EntryView, { quantity, from, to, priceMax, kind, alive }: RequestOf<'listing.search'>): boolean {
  const feed = entry.priced?.feed ?? null;
  const days = feed === null ? entry.period : [new Date(feed.firstMs).toJSON().slice(0, 10), '9999-12-31'];
  return (
    (quantity === undefined || quantitiesOf(entry).includes(quantity)) &&
    (from === undefined || (days?.[1] ?? '') >= from) &&
    (to === undefined || (days !== null && (days[0] as string) <= to)) &&
    (priceMax === undefined || (entry.priced !== null && BigInt(entry.priced.price) <= BigInt(priceMax))) &&
    (kind === undefined || (kind === 'feed') === (feed !== null)) &&
    (alive === undefined || entry.priced?.alive !== undefined)
  );
}
