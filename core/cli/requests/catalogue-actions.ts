/**
 * Implements `vouchsafe catalogue|listing|terms ...`. The *catalogue* shows members which data owners have. A plain *entry* only describes
 * a dataset. A *listing* also has a price, and sells a dataset or a *feed*, which delivers a machine's readings period by period. `terms`
 * manages a dataset's terms of use.
 */

import { z } from 'zod';
import { fallBackTo, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { roundedCoins } from '../../base/coins.ts';
import { type Licence, licences } from '../../base/licences.ts';
import { english, verbatim } from '../../base/sentence.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import type { Extent } from '../../dataset/table/extent.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import { describeRefusalEffect, type ListingBuyerView, type PricedView } from '../../features/listings/operations/listings.ts';
import { listingNameIn } from '../../features/listings/rules/link.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { searchable } from '../../platform/operations/page.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { licenceOf } from '../../platform/rules/market/terms-of-use.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { type Requirement, testsAsked } from '../../proofs/conditions/requirement.ts';
import { type CatalogueEntryView, entryTexts, type TermsOfUseView } from '../../trade/operations/catalogue.ts';
import { settleZone, type ZoneOptions } from '../datasets/dataset-zone.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { addressArgument, argumentInvalid, hexArgument, id32, parseCoins } from '../input/arguments.ts';
import { announce } from '../input/questions.ts';
import {
  describeDeadline,
  describeHours,
  describeRows,
  ownListingFields,
  PUBLIC_OFFER,
  priceLine,
  printBuyers,
  printPromises,
  printTrackRecord,
} from '../listings/listing-text.ts';
import { command, whileRunning } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage, warn, warnIgnored } from '../output/output.ts';
import { type PartyNames, partyNames } from '../output/party-names.ts';
import { printProgress } from '../output/progress.ts';
import { previewLines } from '../trades/preview-actions.ts';

const hashOf = (terms: TermsOfUseView) => (terms?.hash ?? null) as Hex | null;

interface ListOptions extends HomeOptions {
  readonly quantity?: string;
  readonly from?: string;
  readonly to?: string;
  readonly maxPrice?: string;
  readonly kind?: 'dataset' | 'feed';
  readonly alive?: true;
}

function dayArgument(text: string | undefined, option: string): string | undefined {
  if (text === undefined || z.iso.date().safeParse(text).success) return text;
  throw argumentInvalid(`${option} takes a day such as 2026-01-31`);
}

export async function list(words: readonly string[], options: ListOptions): Promise<void> {
  const { quantity, kind, alive, maxPrice } = options;
  const priceMax = maxPrice === undefined ? undefined : String(parseCoins(maxPrice, '--max-price'));
  const filters = { quantity, kind, alive, priceMax, from: dayArgument(options.from, '--from'), to: dayArgument(options.to, '--to') };
  const { items, quantities, names } = await withMember(options, async (call) => {
    const page = await call('listing.search', filters);
    const owners = page.items.map(({ owner }) => owner);
    return { ...page, names: await partyNames(call, owners) };
  });
  // Unlike the app's search, an argument that contains a space must occur as a whole.
  const found = items.filter((entry) => {
    const text = searchable([...entryTexts(entry), entry.priced?.description ?? '', names.of(entry.owner) ?? ''].join(' '));
    return words.every((word) => text.includes(searchable(word)));
  });
  const entries = found.map((entry) => ({ ...entry, priced: entry.priced ?? undefined, ownerName: names.of(entry.owner) }));
  addEntries('catalogue list', entries);
  const hint = quantity === undefined ? '' : ` The catalogue has these quantities: ${quantities.join(', ') || 'none'}.`;
  if (found.length === 0 && Object.values(filters).some((filter) => filter !== undefined)) print(`No entry matches these filters.${hint}`);
  else if (found.length === 0) print(words.length === 0 ? 'The catalogue is empty.' : 'No entry contains these words.');
  for (const listed of found) {
    print(`${listed.priced?.listingId ?? listed.datasetId}  by ${listed.owner}`, names.recordedBy(listed.owner));
    printListing(listed, options.home);
  }
}

/** Resolves an id or link to one of the user's own listings, one of the user's datasets without a price, or another owner's listing. */
async function findListing(call: Call, typed: string) {
  const id = listingNameIn(typed)?.listingId ?? id32(typed, 'dataset');
  const [ofDataset] = (await call('listing.mine', { datasetId: id })).items;
  const own = ofDataset ?? (await call('listing.mine', {})).items.find(({ priced }) => priced.listingId === id);
  if (own !== undefined) return { own };
  if (typed.includes(':')) return { other: await call('listing.get', { listing: typed }) };
  try {
    return { datasetId: id, entry: await call('catalogue.own', { datasetId: id }) };
  } catch (unknown) {
    if (!isAppError(unknown, 'DATASET_UNKNOWN')) throw unknown;
    const other = await call('listing.get', { listing: id }).catch((error: unknown) => {
      throw isAppError(error, 'LISTING_UNKNOWN') ? unknown : error;
    });
    return { other };
  }
}

function listingPartyNames(call: Call, { owner, buyers = [] }: { owner: string; buyers?: ListingBuyerView[] }): Promise<PartyNames> {
  return partyNames(call, [owner, ...buyers.map(({ buyer }) => buyer)], { refresh: true });
}

/** Shows a listing, the entry of one of the user's datasets, or the entry that `listing add` would make. */
export async function show(typed: string, options: HomeOptions): Promise<void> {
  await withMember(options, async (call) => {
    const { own, other, datasetId, entry } = await findListing(call, typed);
    const listed = own ?? other;
    if (listed !== undefined) {
      const names = await listingPartyNames(call, listed);
      const trackRecord =
        listed.priced.feed && (await whileOnline(() => call('listing.trackRecord', { listing: listed.priced.link }), null));
      addResult('catalogue show', {
        ...(own === undefined ? listed : ownListingFields(own, names)),
        ownerName: names.of(listed.owner),
        listed: !listed.priced.ended,
        trackRecord,
      });
      print(names.recordedBy(listed.owner));
      printListing(listed, options.home);
      printPromises(listed.priced);
      if (trackRecord !== null) printTrackRecord(trackRecord);
      if (own !== undefined) printBuyers(own, names, options.home);
      const chart = listed.priced.preview && (await call('listing.preview', { listing: listed.priced.link }));
      if (chart) print('', ...previewLines(chart));
      return;
    }

    const listing = entry ?? (await call('catalogue.proposal', { datasetId: datasetId as Hex }));
    addResult('catalogue show', { ...listing, datasetId, listed: entry !== null });
    print(entry === null ? 'The dataset is not in the catalogue. If you add it, all members see:' : 'All members see:');
    printListing(listing, options.home);
    if (entry === null) printMessage(`Add it with: ${command(`listing add ${datasetId}`, options.home)}`);
  });
}

export async function sales(typed: string, options: HomeOptions): Promise<void> {
  const owner = hexArgument(typed, 20, 'the address of an owner');
  const { paid, buyers, atFault } = await withMember(options, (call) => call('market.pastTrades', { owner }));
  addResult('catalogue sales', { owner, paid, buyers, atFault });
  print(`Paid sales: ${paid}`, `Different buyers: ${buyers}`, `Sales in which the data did not match its record: ${atFault}`);
}

interface AddOptions extends HomeOptions, ZoneOptions {
  readonly title?: string;
  readonly keyword?: string[];
  readonly price?: string;
  readonly description?: string;
  readonly preview?: PreviewLevel | 'none';
  readonly conditions?: string;
  readonly checkOnDelivery?: boolean;
  readonly askMe?: boolean;
  readonly unlisted?: boolean;
  readonly public?: boolean;
  readonly original?: boolean;
  readonly uncorrected?: boolean;
  readonly proveAll?: boolean;
  readonly healthy?: boolean;
  readonly tests: boolean;
}

export async function add(dataset: string, options: AddOptions): Promise<void> {
  const { title, keyword: keywords, price, description, preview, conditions, checkOnDelivery, proveAll, original, uncorrected } = options;
  const datasetId = id32(dataset, 'dataset');
  const ofPriced = [price, description, preview, conditions, checkOnDelivery, proveAll, original, uncorrected, options.healthy];
  if ([...ofPriced, options.askMe, options.unlisted, options.public].some((value) => value !== undefined) || !options.tests)
    return addPriced(datasetId, options);
  const listing = await withMember(options, async (call) => {
    await settleZone(call, datasetId, options);
    return call('catalogue.add', { datasetId, title, keywords });
  });
  addResult('listing add', { ...listing, datasetId });
  print('All members now see:');
  printListing(listing, options.home);
}

/** Adds or changes a listing. A change keeps the settings that are not given. */
async function addPriced(datasetId: Hex, options: AddOptions): Promise<void> {
  const { conditions: file, preview, askMe, unlisted, home } = options;
  const typedPrice = options.price === undefined ? undefined : String(parseCoins(options.price, '--price'));
  if (file !== undefined && !options.tests) throw argumentInvalid('give either --conditions or --no-tests');
  const { readRequirement } = await import('./requirement-options.ts');
  const onUnknownKeys = (problem: string) => warnIgnored('A part of --conditions', file, problem);
  const promised =
    file === undefined ? undefined : await readRequirement({ file, unit: '', minRows: '1', minDays: '0', keyword: [] }, onUnknownKeys);
  const { listed, names } = await withMember(options, async (call) => {
    const [earlier] = (await call('listing.mine', { datasetId })).items;
    const price = typedPrice ?? earlier?.priced.price;
    if (price === undefined) throw argumentInvalid('these options need --price; use --price 0 to share the dataset for free');
    await settleZone(call, datasetId, options);
    const kept = promised ?? (options.tests ? earlier?.priced.testedConditions : undefined) ?? earlier?.priced.conditions;
    const asked = {
      datasetId,
      price,
      checkOnDelivery: options.proveAll ? false : options.checkOnDelivery,
      original: options.original,
      uncorrected: options.uncorrected,
      title: options.title,
      description: options.description,
      keywords: options.keyword,
      conditions: options.healthy ? await withHealthySensors(call, datasetId, kept) : kept,
      preview: preview === 'none' ? null : preview,
      admits: unlisted ? 'link' : askMe ? 'approved' : options.public ? 'all' : undefined,
      needsApproval: askMe,
    } as const;
    if (options.original) await announceOriginal(call, datasetId);
    const added = await call('listing.add', asked, { onProgress: printProgress });
    const { conditions, testedConditions } = added.priced;
    if (earlier === undefined && testedConditions === undefined) await printSuggestedTests(call, datasetId, conditions);
    return { listed: added, names: await listingPartyNames(call, added) };
  });

  addResult('listing add', ownListingFields(listed, names));
  print(listed.priced.admits === 'link' ? 'Those who have the link now see:' : 'All members now see:');
  print(names.recordedBy(listed.owner));
  printListing(listed, home);
  printPromises(listed.priced);
  printBuyers(listed, names, home);
  if (listed.priced.admits === 'all') print(PUBLIC_OFFER);
  if (!listed.suspended) printMessage(...whileRunning('Buyers get their offers', home));
}

/** Adds the suggested tests to the conditions, and says why the other columns get none. */
async function withHealthySensors(call: Call, datasetId: Hex, conditions: Requirement | undefined): Promise<Requirement> {
  const suggested = await call('listing.suggestTests', { datasetId, conditions });
  for (const { title, objection } of suggested.columns)
    if (objection !== null) warn(`"${title}" is not promised as a healthy sensor. ${english(objection)}`);
  if (testsAsked(suggested.conditions).length === 0) throw argumentInvalid('--healthy needs a measurement that passes the test');
  return suggested.conditions;
}

async function printSuggestedTests(call: Call, datasetId: Hex, conditions: Requirement): Promise<void> {
  const { columns } = await call('listing.suggestTests', { datasetId, conditions });
  const titles = columns.filter(({ objection }) => objection === null).map(({ title }) => title);
  if (titles.length > 0)
    printMessage(`These columns pass the test of a healthy sensor: ${titles.join(', ')}. To promise that, add --healthy.`);
}

/** Tells the owner what the original file holds beyond the table, before it is sent. */
async function announceOriginal(call: Call, datasetId: Hex): Promise<void> {
  const { original } = await call('listing.suggest', { datasetId });
  if (original === null) throw argumentInvalid('--original needs a dataset that has its original file');
  if (original.beyond.length === 0) return;
  const beyond = original.beyond.map(english).join(' ');
  await announce(`Buyers also get the original file "${original.name}", which holds more than the table. ${beyond}`, 'Sell it?');
}

export async function remove(typed: string, options: HomeOptions): Promise<void> {
  await withMember(options, async (call) => {
    const { own, other, ...plain } = await findListing(call, typed);
    const listed = own ?? other;
    if (listed !== undefined) await call('listing.end', { listingId: listed.priced.listingId });
    const datasetId = listed === undefined ? (plain.datasetId as Hex) : listed.datasetId;
    if (datasetId !== null && (listed === undefined || (own !== undefined && (await call('catalogue.own', { datasetId })) !== null)))
      await call('catalogue.remove', { datasetId });
    addResult('listing remove', { datasetId, removed: true, ...(listed && { listingId: listed.priced.listingId }) });
    if (listed === undefined) return print('The entry was removed from the catalogue. Your offers are unchanged.');
    print('The listing has ended. Purchases that have begun still finish.');
    printMessage(`Its open offers are taken back while this runs: ${command('run', options.home)}`);
  });
}

export async function approve(typed: string, address: string, options: HomeOptions & { readonly refuse?: boolean }): Promise<void> {
  const buyer = addressArgument(address);
  const approved = !options.refuse;
  const { listingId, admits } = await withMember(options, async (call) => {
    const id = listingNameIn(typed)?.listingId ?? hexArgument(typed, 32, 'the id of a listing');
    const listing = (await call('listing.mine', { datasetId: id })).items[0]?.priced.listingId ?? id;
    await call('listing.approve', { listingId: listing, buyer, approved });
    const own = [...(await call('listing.mine', {})).items.map(({ priced }) => priced), ...(await call('feed.list', {}))];
    return { listingId: listing, admits: own.find((each) => each.listingId === listing)?.admits };
  });
  addResult('listing approve', { listingId, buyer, approved });
  print(approved ? 'The buyer may buy this listing.' : 'The buyer gets no more offers for this listing.');
  if (!approved && admits !== undefined) printMessage(english(describeRefusalEffect(admits)));
  printMessage(`This takes effect while this runs: ${command('run', options.home)}`);
}

export async function deposits(options: HomeOptions & { readonly limit?: string }): Promise<void> {
  const limit = options.limit === undefined ? undefined : String(parseCoins(options.limit, '--limit'));
  const found = await withMember(options, (call) =>
    limit === undefined ? call('listing.deposits', {}) : call('listing.limitDeposits', { limit }),
  );
  addResult('listing deposits', found);
  print(`Offers for your listings and feeds hold ${roundedCoins(found.locked)} coins as deposits.`);
  print(`The limit is ${roundedCoins(found.limit)} coins.`);
}

export async function setTerms(
  dataset: string,
  options: HomeOptions & { readonly licence?: Licence; readonly file?: string; readonly none?: boolean },
): Promise<void> {
  const { licence, file, none, home } = options;
  if ((licence ?? file ?? none) === undefined) throw argumentInvalid('name the terms with --licence NAME, --file FILE or --none');
  const own = file === undefined ? null : await textFile(file, verbatim('the terms of use'));
  const asked = { datasetId: id32(dataset, 'dataset'), text: licence === undefined ? own : licences[licence] };
  const terms = hashOf(await withMember(options, (call) => call('terms.attach', asked)));
  addResult('terms set', { terms });
  print(describeTerms(terms, home));
  printMessage('Existing offers keep their old terms. If the dataset is in the catalogue, run `listing add` again to show the new terms.');
}

export async function showTerms(typed: string, options: HomeOptions): Promise<void> {
  const id = hexArgument(typed, 32, 'the hash of terms of use, or the id of a dataset');
  await withMember(options, async (call) => {
    const hash = await call('terms.attached', { datasetId: id }).then(hashOf, fallBackTo(id, 'DATASET_UNKNOWN'));
    const text = hash === null ? null : (await call('terms.text', { hash })).text;
    addResult('terms show', { terms: hash, text });
    print(...(text ?? describeTerms(null, options.home)).split('\n'));
  });
}

export function describeTerms(hash: Hex | null, home: string): string {
  if (hash === null) return 'No terms of use.';
  return `Terms of use: ${licenceOf(hash) ?? "the owner's own"}. Read them with: ${command(`terms show ${hash}`, home)}`;
}

export function describeExtent({ rows, period, coveredPercent }: Extent): string {
  const share = coveredPercent === undefined ? '' : `, with readings for ${coveredPercent}% of that time`;
  return `${rows} ${rows === 1 ? 'row' : 'rows'}${period === null ? '' : `, ${period[0]} to ${period[1]}${share}`}`;
}

function printListing(listing: CatalogueEntryView & { readonly priced?: PricedView | null }, home: string): void {
  const { title, columns, moreColumns, keywords, terms, priced } = listing;
  const names = columns.map(nameForPeople);
  const lines = [
    `${title}: ${priced?.feed ? 'a feed' : `${describeExtent(listing)}, as the owner states`}`,
    ...(priced ? [priceLine(priced)] : []),
    ...(priced?.sampleMs ? [`Sampling: about one row every ${Number((priced.sampleMs / 1000).toPrecision(3))} s`] : []),
    ...(priced?.feed
      ? [
          `Rows: ${describeRows(priced.feed)}`,
          `Working hours: ${describeHours(priced.feed)}`,
          `Deadline: ${describeDeadline(priced.recordWithinSeconds)}`,
        ]
      : []),
    ...(priced?.description ? priced.description.split('\n').map((line) => `> ${line}`) : []),
    `Columns: ${names.join(', ')}${moreColumns === 0 ? '' : ` and ${moreColumns} more`}`,
    ...(priced?.alive ? [`${priced.alive.tested} of ${priced.alive.columns} columns tested for stuck sensors`] : []),
    ...(keywords.length === 0 ? [] : [`Keywords: ${keywords.join(', ')}`]),
    describeTerms(hashOf(terms), home),
  ];
  for (const line of lines) print(`  ${line}`);
}
