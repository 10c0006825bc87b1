/**
 * Reads the catalogue, and adds or withdraws a member's own entries.
 * An entry is an owner's signed description of a dataset, without a price, from which buyers learn what they could request.
 * `EntryContent` is the parsed description, and an entry's `words` field holds it as JSON.
 * Every action is safe to repeat, because the storage nodes (proxies) hold the whole catalogue, and an action keeps no progress of its own.
 */

import { z } from 'zod';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { visibleText } from '../../../base/visible-text.ts';
import { nameByColumns } from '../../../dataset/table/exported.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../../platform/member/home/ports.ts';
import { catalogueSources, sendToProxies } from '../../../platform/member/home/storage-nodes.ts';
import { documentFamily, singleDocument } from '../../../platform/rules/documents/documents.ts';
import {
  type Entry,
  type EntryContent,
  entryContentIn,
  entryName,
  serializeEntryContent,
  signEntry,
} from '../../../platform/rules/market/catalogue.ts';
import type { TransferOptions } from '../../../platform/rules/messages/service-ports.ts';
import { ifWritable } from '../../../platform/system/atomic-file.ts';
import { KEYWORD_LENGTH_MAX, KEYWORDS_MAX, TITLE_LENGTH_MAX } from '../../../proofs/conditions/requirement.ts';
import { requireDataset, requireKnownZone } from '../../datasets/datasets.ts';
import { hasBacklog } from '../../datasets/restore-backlog.ts';
import { requireReadyDataset } from '../../datasets/tables.ts';
import { requireVersion2Dataset, termsOfDataset, uploadTerms } from '../../datasets/terms-of-use.ts';
import type { DatasetWork } from '../../rules/datasets/dataset-record.ts';
import { readEntries } from './read-entries.ts';

export interface ListedDataset extends EntryContent {
  readonly datasetId: Hex;
  readonly owner: Hex;
}

/** Returns the catalogue's datasets of active owners, sorted by title. @throws AppError `CATALOGUE_UNREACHABLE`, `CHAIN_UNREACHABLE` */
export async function readCatalogue(openHome: TradingHome): Promise<ListedDataset[]> {
  const entries = await readEntries(catalogueSources(openHome, 0));
  const listed = [...entries.values()].flatMap(({ datasetId, owner, words }) => {
    const content = entryContentIn(words);
    return content === null ? [] : { ...content, datasetId, owner };
  });
  return (await ofActiveOwners(openHome, listed)).sort((left, right) => left.title.localeCompare(right.title));
}

/** Leaves out the items of owners whose membership has expired or was revoked. */
export async function ofActiveOwners<Item extends { owner: Hex }>(openHome: ReadingHome, items: readonly Item[]): Promise<Item[]> {
  const now = await openHome.trade.timeSeconds();
  const active = new Set<Hex>();
  for (const owner of new Set(items.map((each) => each.owner))) {
    const entity = await openHome.chain.entity(owner);
    if (entity !== null && !entity.revoked && entity.expiry >= now) active.add(owner);
  }
  return items.filter(({ owner }) => active.has(owner));
}

/** Returns the catalogue entry of one of the user's datasets, or null if the dataset is not listed. */
export async function ownEntryContent(openHome: TradingHome, datasetId: Hex): Promise<EntryContent | null> {
  return entryOf(openHome, await requireDataset(openHome, datasetId));
}

/** Like {@link ownEntryContent}, for a dataset that need not be stored locally. */
export async function entryOf(openHome: TradingHome, dataset: OwnedDataset): Promise<EntryContent | null> {
  return entryContentIn((await ownEntry(openHome, dataset))?.words ?? '');
}

/** Previews the catalogue entry of one of the user's datasets, which need not be recorded. Nothing is sent. */
export async function proposedEntryContent(openHome: LocalHome, datasetId: Hex, options: TransferOptions): Promise<EntryContent> {
  await requireVersion2Dataset(openHome, datasetId);
  await requireKnownZone(openHome, datasetId);
  return describeDataset(openHome, await requireDataset(openHome, datasetId), options);
}

/** Returns what an entry says about a dataset, which need not be recorded yet. The dataset's name is private, so the title names columns. */
export async function describeDataset(openHome: LocalHome, { datasetId }: DatasetWork, options: TransferOptions): Promise<EntryContent> {
  const tables = await openHome.tables;
  const { columns } = await tables.document(datasetId);
  return {
    title: visibleText(nameByColumns(columns)).slice(0, TITLE_LENGTH_MAX).toWellFormed(),
    columns: columns.map(({ kind, title, unit }) => ({ kind, title, unit: kind === 'number' ? unit : '' })),
    moreColumns: 0,
    ...(await tables.extent(datasetId, options)),
    keywords: [],
    terms: await termsOfDataset(openHome, datasetId),
  };
}

/**
 * Adds a recorded dataset to the catalogue, or replaces its entry. The entry keeps its title and keywords unless others are chosen.
 * @throws AppError `LISTING_INVALID`, `STORAGE_NODES_TOO_FEW`
 */
export async function listDataset(
  openHome: TradingHome,
  datasetId: Hex,
  chosen: Partial<Pick<EntryContent, 'title' | 'keywords'>>,
  options: TransferOptions = {},
): Promise<EntryContent> {
  const proposed = await proposedEntryContent(openHome, datasetId, options);
  const dataset = await requireReadyDataset(openHome, datasetId);
  const { title, keywords } = { ...((await ownEntryContent(openHome, datasetId)) ?? proposed), ...chosen };
  const words = serializeEntryContent({ ...proposed, title, keywords });
  const content = entryContentIn(words);
  if (content === null)
    throw new AppError('LISTING_INVALID', {
      what: say`An entry needs a title of 1 to ${TITLE_LENGTH_MAX} characters. It can have up to ${KEYWORDS_MAX} keywords of up to ${KEYWORD_LENGTH_MAX} characters each.`,
      consequence: 'Nothing was changed.',
      remedy: 'Correct it and try again.',
    });
  await uploadTerms(openHome, dataset.pseudonymIndex, content.terms);
  await replaceEntry(openHome, dataset, words);
  return content;
}

/** Withdraws a dataset from the catalogue. @throws AppError `STORAGE_NODES_TOO_FEW` */
export async function unlistDataset(openHome: TradingHome, datasetId: Hex): Promise<void> {
  await replaceEntry(openHome, await requireReadyDataset(openHome, datasetId), '');
}

type OwnedDataset = Pick<DatasetWork, 'datasetId' | 'owner' | 'pseudonymIndex'>;

/**
 * Withdraws the entry of a deleted dataset. Nothing is sent if there is no entry, because a withdrawal counts against the owner's quota.
 * @throws AppError `CATALOGUE_UNREACHABLE`, `STORAGE_NODES_TOO_FEW`
 */
export async function withdrawEntry(openHome: TradingHome, dataset: OwnedDataset): Promise<void> {
  if ((await ownEntry(openHome, dataset))?.words) await replaceEntry(openHome, dataset, '');
}

async function ownEntry(openHome: TradingHome, dataset: OwnedDataset): Promise<Entry | undefined> {
  return (await readEntries(catalogueSources(openHome, dataset.pseudonymIndex), dataset.datasetId)).get(entryName(dataset));
}

/** Signs and sends a new entry for a dataset. `words` is its JSON description, and an empty text withdraws the entry. */
async function replaceEntry(openHome: TradingHome, dataset: OwnedDataset, words: string): Promise<void> {
  const { datasetId, pseudonymIndex } = dataset;
  const sources = catalogueSources(openHome, pseudonymIndex);
  // Of several entries for a dataset, the one with the highest serial number wins.
  // After an interrupted change, an offline proxy may hold a higher one than the proxies that answer.
  // Adding 1 to the highest known number is then not enough, so the new number is at least the current time.
  const serial = Math.max(Math.floor(openHome.clock.nowMs()), ((await ownEntry(openHome, dataset))?.serial ?? 0) + 1);
  const entry = signEntry(openHome.keysOf(pseudonymIndex).account, sources.deployment, { datasetId, serial, words });

  // A change can reach some nodes and still fail, so an entry is noted before it is sent, and its removal afterwards.
  const noted = await openHome.documents.load(ownEntryDocument(datasetId));
  const title = entryContentIn(words)?.title;
  const note = { version: 1, datasetId, atMs: noted?.atMs ?? serial, isRemoved: false } as const;
  if (title !== undefined) await openHome.documents.save(ownEntryDocument(datasetId), { ...note, title });
  const failure = await sendToProxies(sources, (proxy) => proxy.putEntry(entry));
  if (failure !== undefined) throw notSentError(failure, say`Some members may see the change, and others may not.`);
  if (title === undefined && noted) await openHome.documents.save(ownEntryDocument(datasetId), { ...noted, isRemoved: true });
}

export function notSentError(failure: AppError, consequence: Sentence): AppError {
  const what = say`Too few storage nodes accepted the change. ${failure.sentences.what}`;
  return new AppError('STORAGE_NODES_TOO_FEW', { what, consequence, remedy: failure.sentences.remedy });
}

/** Only the storage nodes hold the catalogue. The home notes its own entries, so that "Who has this data?" knows them offline too. */
export const ownEntryDocument = documentFamily(
  'own-entry-',
  z.strictObject({ version: z.literal(1), datasetId: hexOfLength(32), title: z.string(), atMs: z.int(), isRemoved: z.boolean() }),
);
const entriesNotedDocument = singleDocument('entries-noted', z.strictObject({ version: z.literal(1) }));

/** A home of 0.7.0, or a restored one, has entries without a note. This reads the catalogue once for them, as soon as it is reachable. */
export async function noteEarlierEntries(openHome: TradingHome, works: readonly DatasetWork[]): Promise<void> {
  const { documents } = openHome;
  if (await documents.load(entriesNotedDocument)) return;
  const recorded = works.filter(({ state, version }) => state === 'ready' && version === 2);
  try {
    const entries = recorded.length === 0 ? undefined : await readEntries(catalogueSources(openHome, 0));
    for (const work of recorded) {
      const { datasetId } = work;
      const entry = entries?.get(entryName(work));
      if (entry === undefined || (await documents.load(ownEntryDocument(datasetId)))) continue;
      const title = entryContentIn(entry.words)?.title ?? '';
      await documents.save(ownEntryDocument(datasetId), { version: 1, datasetId, title, atMs: entry.serial, isRemoved: title === '' });
    }
  } catch (error) {
    if (isAppError(error, 'CATALOGUE_UNREACHABLE')) return;
    throw error;
  }
  if (!(await hasBacklog(documents))) await ifWritable(() => documents.save(entriesNotedDocument, { version: 1 }));
}
