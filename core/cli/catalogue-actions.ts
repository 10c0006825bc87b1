/** Implements `vouchsafe catalogue|terms ...`. */
import { textFile } from '../adapters/system/text-file.ts';
import type { Hex } from '../base/bytes.ts';
import { type Licence, licences } from '../base/licences.ts';
import { verbatim } from '../base/sentence.ts';
import { nameForPeople } from '../dataset/table/exported.ts';
import type { Extent } from '../dataset/table/extent.ts';
import { unitForPeople } from '../dataset/units/for-people.ts';
import { listDataset, readCatalogue, unlistDataset } from '../services/member/catalogue/catalogue.ts';
import { attachTerms, termsOfDataset, termsText } from '../services/member/catalogue/terms-of-use.ts';
import { datasets } from '../services/member/datasets/datasets.ts';
import type { Listing } from '../sharing/trade/catalogue.ts';
import { licenceOf } from '../sharing/trade/terms-of-use.ts';
import { argumentInvalid, hexArgument, id32 } from './arguments.ts';
import { addEntries, addResult, print, tell } from './output.ts';
import { trading } from './trade-words.ts';
import { command } from './turns.ts';
import type { HomeOptions } from './unlock.ts';

export async function list(words: readonly string[], options: HomeOptions): Promise<void> {
  await trading(options, async (participant) => {
    const found = (await readCatalogue(participant)).filter(({ title, keywords, columns }) => {
      const text = [title, ...keywords, ...columns.map((column) => `${column.title} ${column.unit} ${unitForPeople(column.unit)}`)]
        .join(' ')
        .toLowerCase();
      return words.every((word) => text.includes(word.toLowerCase()));
    });
    addEntries(found);
    if (found.length === 0) print(words.length === 0 ? 'The catalogue is empty.' : 'No entry has these words.');
    for (const listed of found) {
      print(`${listed.datasetId}  by ${listed.owner}`);
      printListing(listed, options.home);
    }
  });
}

export async function add(dataset: string, options: HomeOptions & { readonly title?: string; readonly keyword: string[] }): Promise<void> {
  const { title, keyword: keywords } = options;
  await trading(options, async (participant) => {
    const listing = await listDataset(participant, id32(dataset, 'dataset'), { keywords, ...(title === undefined ? {} : { title }) });
    addResult({ ...listing, datasetId: id32(dataset, 'dataset') });
    print('All members now see:');
    printListing(listing, options.home);
  });
}

export async function remove(dataset: string, options: HomeOptions): Promise<void> {
  await trading(options, (participant) => unlistDataset(participant, id32(dataset, 'dataset')));
  addResult({ datasetId: id32(dataset, 'dataset'), removed: true });
  print('The entry was removed from the catalogue. Your offers are unchanged.');
}

export async function setTerms(
  dataset: string,
  options: HomeOptions & { readonly licence?: Licence; readonly file?: string; readonly none?: boolean },
): Promise<void> {
  const { licence, file, none, home } = options;
  if ((licence ?? file ?? none) === undefined) throw argumentInvalid('name the terms with --licence NAME, --file FILE or --none');
  const own = file === undefined ? null : await textFile(file, verbatim('the terms of use'));
  await trading(options, async (participant) => {
    const terms = await attachTerms(participant, id32(dataset, 'dataset'), licence === undefined ? own : licences[licence]);
    addResult({ terms });
    print(termsWords(terms, home));
    tell('Existing offers keep their old terms. If the dataset is in the catalogue, run `catalogue add` again to show the new terms.');
  });
}

export async function showTerms(typed: string, options: HomeOptions): Promise<void> {
  const id = hexArgument(typed, 32, 'the hash of terms of use, or the id of a dataset');
  await trading(options, async (participant) => {
    const isOwn = (await datasets(participant)).some(({ datasetId }) => datasetId === id);
    const hash = isOwn ? await termsOfDataset(participant, id) : id;
    const text = hash === null ? null : await termsText(participant, hash);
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

function printListing(listing: Listing, home: string): void {
  const { title, columns, moreColumns, keywords, terms } = listing;
  const names = columns.map(nameForPeople);
  const lines = [
    `${title}: ${extentWords(listing)}`,
    `Columns: ${names.join(', ')}${moreColumns === 0 ? '' : ` and ${moreColumns} more`}`,
    ...(keywords.length === 0 ? [] : [`Keywords: ${keywords.join(', ')}`]),
    termsWords(terms, home),
  ];
  for (const line of lines) print(`  ${line}`);
}
