/** Implements `vouchsafe catalogue|terms ...`. */
import { textFile } from '../../adapters/system/text-file.ts';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Licence, licences } from '../../base/licences.ts';
import { verbatim } from '../../base/sentence.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import type { Extent } from '../../dataset/table/extent.ts';
import { type ListingView, listingTexts, type TermsOfUseView } from '../../operations/catalogue.ts';
import { licenceOf } from '../../sharing/trade/terms-of-use.ts';
import { argumentInvalid, hexArgument, id32 } from '../arguments.ts';
import { addEntries, addResult, print, tell } from '../output.ts';
import { command } from '../turns.ts';
import { type HomeOptions, withMember } from '../unlock.ts';

const hashOf = (terms: TermsOfUseView) => (terms?.hash ?? null) as Hex | null;
const listingJson = (listing: ListingView) => ({ ...listing, terms: hashOf(listing.terms) });

export async function list(words: readonly string[], options: HomeOptions): Promise<void> {
  const { items } = await withMember(options, (call) => call('catalogue.list', {}));
  // Unlike the app's search, an argument that contains a space must occur as a whole.
  const found = items.filter((entry) => {
    const text = listingTexts(entry).join(' ').toLowerCase();
    return words.every((word) => text.includes(word.toLowerCase()));
  });
  addEntries(found.map(listingJson));
  if (found.length === 0) print(words.length === 0 ? 'The catalogue is empty.' : 'No entry has these words.');
  for (const listed of found) {
    print(`${listed.datasetId}  by ${listed.owner}`);
    printListing(listed, options.home);
  }
}

/** Shows the entry of one of the user's datasets, or the entry that `catalogue add` would make. */
export async function show(dataset: string, options: HomeOptions): Promise<void> {
  const datasetId = id32(dataset, 'dataset');
  await withMember(options, async (call) => {
    const own = await call('catalogue.own', { datasetId });
    const listing = own ?? (await call('catalogue.proposal', { datasetId }));
    addResult({ ...listingJson(listing), datasetId, listed: own !== null });
    print(own === null ? 'The dataset is not in the catalogue. If you add it, all members see:' : 'All members see:');
    printListing(listing, options.home);
    if (own === null) tell(`Add it with: ${command(`catalogue add ${datasetId}`, options.home)}`);
  });
}

/** Shows how the earlier sales of an owner ended. */
export async function sales(typed: string, options: HomeOptions): Promise<void> {
  const owner = hexArgument(typed, 20, 'the address of an owner');
  const { paid, buyers, atFault } = await withMember(options, (call) => call('market.pastTrades', { owner }));
  addResult({ owner, paid, buyers, atFault });
  print(`Paid sales: ${paid}`, `Different buyers: ${buyers}`, `Sales in which the data did not match its record: ${atFault}`);
}

export async function add(dataset: string, options: HomeOptions & { readonly title?: string; readonly keyword: string[] }): Promise<void> {
  const { title, keyword: keywords } = options;
  const datasetId = id32(dataset, 'dataset');
  const listing = await withMember(options, (call) => call('catalogue.add', { datasetId, title, keywords }));
  addResult({ ...listingJson(listing), datasetId });
  print('All members now see:');
  printListing(listing, options.home);
}

export async function remove(dataset: string, options: HomeOptions): Promise<void> {
  const datasetId = id32(dataset, 'dataset');
  await withMember(options, (call) => call('catalogue.remove', { datasetId }));
  addResult({ datasetId, removed: true });
  print('The entry was removed from the catalogue. Your offers are unchanged.');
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
  addResult({ terms });
  print(termsWords(terms, home));
  tell('Existing offers keep their old terms. If the dataset is in the catalogue, run `catalogue add` again to show the new terms.');
}

export async function showTerms(typed: string, options: HomeOptions): Promise<void> {
  const id = hexArgument(typed, 32, 'the hash of terms of use, or the id of a dataset');
  await withMember(options, async (call) => {
    const hash = await call('terms.attached', { datasetId: id }).then(hashOf, (error: unknown) => {
      if (isAppError(error, 'DATASET_UNKNOWN')) return id;
      throw error;
    });
    const text = hash === null ? null : (await call('terms.text', { hash })).text;
    addResult({ terms: hash, text });
    print(...(text ?? termsWords(null, options.home)).split('\n'));
  });
}

export function termsWords(hash: Hex | null, home: string): string {
  if (hash === null) return 'No terms of use.';
  return `Terms of use: ${licenceOf(hash) ?? "the owner's own"}. Read them with: ${command(`terms show ${hash}`, home)}`;
}

export function extentWords({ rows, period }: Extent): string {
  return `${rows} ${rows === 1 ? 'row' : 'rows'}${period === null ? '' : `, ${period[0]} to ${period[1]}`}`;
}

function printListing(listing: ListingView, home: string): void {
  const { title, columns, moreColumns, keywords, terms } = listing;
  const names = columns.map(nameForPeople);
  const lines = [
    `${title}: ${extentWords(listing)}`,
    `Columns: ${names.join(', ')}${moreColumns === 0 ? '' : ` and ${moreColumns} more`}`,
    ...(keywords.length === 0 ? [] : [`Keywords: ${keywords.join(', ')}`]),
    termsWords(hashOf(terms), home),
  ];
  for (const line of lines) print(`  ${line}`);
}
