/**
 * Stores the tombstone that replaces a dataset after its owner deletes it.
 * The record tracks which storage nodes have confirmed the deletion, and holds no readings and no key.
 * Finished deletions are stored under another prefix than unfinished ones, so the background work never has to read them.
 */
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { say } from '../../base/sentence.ts';
import { matches, pageOf } from '../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { type Documents, documentFamily, hexIdsIn, type RecordReader } from '../../platform/rules/documents/documents.ts';
import { type DeletionView, mergeDeletions, nodeDeletionView } from '../operations/deletions.ts';

const deletionSchema = z.strictObject({
  version: z.literal(1),
  datasetId: hexOfLength(32),
  name: z.string(),
  pseudonymIndex: z.int().min(0),
  askedAtMs: z.int(),
  state: z.enum(['deleting', 'deleted']),
  /**
   * The hashes of the header (the dataset's encrypted key) and the encrypted file that the storage nodes may hold.
   * Null if the dataset was never encrypted.
   */
  sent: z.strictObject({ headerHash: hexOfLength(32), ciphertextHash: hexOfLength(32) }).nullable(),
  /** Whether the catalogue is known to have no entry for the dataset. */
  isUnlisted: z.boolean(),
  /** Whether to repeat the deletion at the nodes that have already confirmed it, because a node may have restored its own backup. */
  asksAll: z.boolean(),
  /**
   * A feed creates one dataset for each period, such as each hour. Set if a feed has automatically deleted such a dataset.
   * Such a deletion is not listed, and its record is removed once it is finished.
   */
  ofFeed: z.literal(true).exactOptional(),
  /** A stored record may have the states `outdated` and `file-deleted`. They are read as `away`, so those nodes are asked again. */
  nodes: z.array(nodeDeletionView.extend({ signingKey: hexOfLength(32), state: nodeDeletionView.shape.state.catch('away') })),
});
export type Deletion = z.infer<typeof deletionSchema>;

export const deletionDocuments = {
  deleting: documentFamily('deleting-', deletionSchema),
  deleted: documentFamily('deleted-', deletionSchema),
};

/** Whether the program has deleted the dataset of a feed's period by itself. */
export const isAutomatic = ({ ofFeed }: Deletion): boolean => ofFeed === true;

export function newDeletion(facts: Pick<Deletion, 'datasetId' | 'name' | 'pseudonymIndex' | 'askedAtMs' | 'sent'>): Deletion {
  return { version: 1, ...facts, state: 'deleting', isUnlisted: false, asksAll: false, nodes: [] };
}

/** Returns the record of a dataset's deletion, or undefined if the owner has not deleted the dataset. */
export async function loadDeletion(documents: Documents, datasetId: Hex): Promise<Deletion | undefined> {
  const load = (state: Deletion['state']) => documents.load(deletionDocuments[state](datasetId));
  return (await load('deleting')) ?? load('deleted');
}

/** Saves a deletion under the prefix of its state. If a crash leaves both documents, readers take the unfinished one. */
export async function saveDeletion(documents: Documents, deletion: Deletion): Promise<Deletion> {
  const { state, datasetId } = deletion;
  if (state === 'deleting' || !deletion.ofFeed) await documents.save(deletionDocuments[state](datasetId), deletion);
  if (state === 'deleted') await documents.remove(deletionDocuments.deleting(datasetId));
  return deletion;
}

/** Returns the ids of the datasets whose deletion is not finished. */
export function unfinishedDeletions(documents: Documents): Promise<Hex[]> {
  return hexIdsIn(documents, deletionDocuments.deleting);
}

/** Returns the unfinished deletions, then the finished ones, each newest first. */
export async function allDeletions(home: RecordReader, unfinishedOnly = false): Promise<Deletion[]> {
  const load = async (state: Deletion['state']) =>
    (await home.records(deletionDocuments[state])).toSorted((left, right) => right.askedAtMs - left.askedAtMs);
  const unfinished = await load('deleting');
  const ids = new Set(unfinished.map(({ datasetId }) => datasetId));
  return unfinishedOnly ? unfinished : [...unfinished, ...(await load('deleted')).filter(({ datasetId }) => !ids.has(datasetId))];
}

/** If `forOffer` is set, the deletion with the key as its id is shown as one with the deletion of `sourceId`. */
export type MergedParts = Map<Hex, { readonly sourceId: Hex; readonly forOffer: boolean }>;

/** Lists the deletions. Those of `parts` that the program has cut are merged into the deletion of their dataset. */
export async function listDeletions(
  home: RecordReader,
  query: RequestOf<'deletion.list'>,
  blockingErrorOf: (datasetId: Hex) => DeletionView['obstacle'] = () => null,
  parts: MergedParts = new Map(),
): Promise<ResponseOf<'deletion.list'>> {
  const all = (await allDeletions(home, query.unfinished && parts.size === 0))
    .filter(({ ofFeed }) => !ofFeed)
    .map((deletion) => describeDeletion(deletion, deletion.state === 'deleting' ? blockingErrorOf(deletion.datasetId) : null));
  const merged = mergeOfferParts(all, parts);
  // A link can name a merged part, which is then shown on its own.
  const named =
    query.datasetId === undefined ? merged : [...merged, ...all].filter(({ datasetId }) => datasetId === query.datasetId).slice(0, 1);
  const found = named.filter(({ name, state }) => (!query.unfinished || state === 'deleting') && matches(query.search, name));
  return pageOf(found, query);
}

/** Merges the deletion of each part that the program has cut into that of its dataset, if `deletions` has both. */
export function mergeOfferParts(deletions: readonly DeletionView[], parts: MergedParts): DeletionView[] {
  const byId = new Map(deletions.map((deletion) => [deletion.datasetId, deletion]));
  const shownAs = (deletion: DeletionView): DeletionView => {
    const part = parts.get(deletion.datasetId as Hex);
    const source = part?.forOffer ? byId.get(part.sourceId) : undefined;
    return source === undefined ? deletion : shownAs(source);
  };
  return [...Map.groupBy(deletions, shownAs)].map(([shown, group]) => group.reduce(mergeDeletions, shown));
}

/** Throws if the owner has deleted the dataset. @throws AppError `DATASET_DELETED` */
export async function requireUndeleted(documents: Documents, datasetId: Hex): Promise<void> {
  const deletion = await loadDeletion(documents, datasetId);
  if (deletion === undefined) return;
  const what = say`You have deleted the dataset "${deletion.name}".`;
  const remedy = 'To use the data again, import its file as a new dataset.';
  throw new AppError('DATASET_DELETED', { what, consequence: 'Nothing was changed.', remedy }, { data: { datasetId } });
}

export function describeDeletion({ datasetId, name, askedAtMs, state, nodes }: Deletion, obstacle: DeletionView['obstacle']): DeletionView {
  return { datasetId, name, askedAtMs, state, nodes: nodes.map(({ signingKey: _, ...node }) => node), obstacle };
}
