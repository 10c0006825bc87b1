/**
 * Manages the copies of datasets that a delegate sells. A delegate is a second installation, with its own folder of keys and data (its
 * home), that keeps selling for a member while the member's app is locked, and this code runs there. It copies each dataset that the member
 * grants it, reports on the copies, and deletes them on request. A copy is an ordinary dataset, with its own id, seed and record on the
 * chain. A dataset's lineage records where its data came from.
 */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import { newestListing, storedListings } from '../../features/listings/listing-records.ts';
import { answersEveryMember } from '../../features/listings/rules/listing.ts';
import { suspendListings } from '../../features/listings/selling/suspension.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { copyTable } from '../../platform/tables/table-copy.ts';
import { readTableDocument } from '../../platform/tables/table-folder.ts';
import { datasets } from '../../trade/datasets/datasets.ts';
import { loadDeletion } from '../../trade/datasets/deletion-records.ts';
import { confirmImport, knownParts, lineageOf, partsOf } from '../../trade/datasets/lineage.ts';
import { addDataset, newDataset } from '../../trade/datasets/tables.ts';
import { attachTerms } from '../../trade/datasets/terms-of-use.ts';
import { beginDeletion } from '../../trade/owner/deletion/delete-dataset.ts';
import { sales } from '../../trade/owner/offers.ts';
import { notedRecipients } from '../../trade/owner/recipients.ts';
import { withdrawCorrected } from '../../trade/owner/withdrawal.ts';
import type { CopyGrant, CopyReport } from './messages.ts';

const copySchema = z.strictObject({ version: z.literal(1), copyId: hexOfLength(32), sourceId: hexOfLength(32) });
const copyDocument = documentFamily('held-copy-', copySchema);
const mutexOf = createKeyedQueue<LocalHome>();

/** A copy of the member's dataset `sourceId`, or a part (chosen columns and a time range) of that copy. */
export interface HeldCopy {
  readonly datasetId: Hex;
  readonly sourceId: Hex;
  readonly isPart: boolean;
  readonly isDeleted: boolean;
}

export async function heldCopies(openHome: LocalHome): Promise<HeldCopy[]> {
  const copies = await openHome.records(copyDocument);
  if (copies.length === 0) return [];
  const existing = new Set((await datasets(openHome)).map(({ datasetId }) => datasetId));
  const parts = Map.groupBy(await knownParts(openHome), ([, part]) => part.sourceId);

  const held: HeldCopy[] = [];
  for (const { copyId, sourceId } of copies)
    for (const datasetId of [copyId, ...(parts.get(copyId) ?? []).map(([partId]) => partId)]) {
      const isDeleted = (await loadDeletion(openHome.documents, datasetId)) !== undefined;
      // Skip a copy whose document was saved, but whose dataset was never added because of a crash.
      if (isDeleted || existing.has(datasetId)) held.push({ datasetId, sourceId, isPart: datasetId !== copyId, isDeleted });
    }
  return held;
}

export async function copyOf(openHome: LocalHome, datasetId: string): Promise<Hex | undefined> {
  return (await heldCopies(openHome)).find(({ sourceId, isPart, isDeleted }) => sourceId === datasetId && !isPart && !isDeleted)?.datasetId;
}

/** Copies the granted dataset unless its copy exists. Then applies the current terms, and the owner's confirmation of an old import. */
export function takeCopy(openHome: LocalHome, grant: CopyGrant): Promise<Hex> {
  return mutexOf(openHome, async () => {
    const copyId = (await copyOf(openHome, grant.lineage.datasetId)) ?? (await makeCopy(openHome, grant));
    await attachTerms(openHome, copyId, grant.terms);
    if (!grant.lineage.isOldImport) for (const id of [copyId, ...(await partsOf(openHome, copyId))]) await confirmImport(openHome, id);
    return copyId;
  });
}

async function makeCopy(openHome: LocalHome, { name, folder, lineage }: CopyGrant): Promise<Hex> {
  const work = newDataset(openHome, 0, name);
  const copyId = work.datasetId;
  // Opening the table store deletes the files of unfinished imports. We open it before copying, because it would otherwise delete our copy.
  const tables = await openHome.tables;
  await copyTable(folder, tables.importedFiles(copyId), (await readTableDocument(folder)).columns);
  await openHome.documents.save(copyDocument(copyId), { version: 1, copyId, sourceId: lineage.datasetId });
  await addDataset(openHome, work, { ...lineage, datasetId: copyId, hasOriginal: false, part: null });
  return copyId;
}

/** Describes the copies of each original dataset, so the member can update its own records. */
export async function reportCopies(openHome: LocalHome): Promise<CopyReport[]> {
  const reports: CopyReport[] = [];
  for (const [sourceId, held] of Map.groupBy(await heldCopies(openHome), (copy) => copy.sourceId)) {
    const isHeld = (datasetId: Hex | null) => held.some((copy) => copy.datasetId === datasetId);
    const listings = (await storedListings(openHome)).filter((stored) => isHeld(newestListing(stored).datasetId));
    const hasOffer = (await sales(openHome)).some(({ datasetId, state }) => isHeld(datasetId) && state !== 'ended');
    const notesOf = async ({ datasetId }: HeldCopy) => (await notedRecipients(openHome, datasetId)).map((note) => ({ ...note, datasetId }));
    reports.push({
      sourceId,
      lineages: await Promise.all(held.map(({ datasetId }) => lineageOf(openHome, datasetId))),
      recipients: (await Promise.all(held.map(notesOf))).flat(),
      previews: listings.flatMap(({ versions }) => versions.flatMap(({ listing }) => listing.preview ?? [])),
      isOnSale: hasOffer || listings.some((stored) => !newestListing(stored).ended),
      isPublic: listings.map(newestListing).some(answersEveryMember),
      isDeleted: held.every(({ isDeleted }) => isDeleted),
    });
  }
  return reports;
}

/** Returns the prices of the active listings and shares of datasets. */
export async function salePrices(openHome: LocalHome): Promise<string[]> {
  return (await storedListings(openHome)).map(newestListing).flatMap(({ ended, datasetId, price }) => (ended || !datasetId ? [] : price));
}

/** Suspends the listings of the copies of these datasets, whose readings the member has corrected, and takes back their offers. */
export async function suspendCopies(member: MemberContext, sourceIds: readonly Hex[]): Promise<void> {
  const copies = (await heldCopies(member.openHome)).filter(({ sourceId }) => sourceIds.includes(sourceId));
  const offerIds = await suspendListings(member, (soldId) => copies.some(({ datasetId }) => datasetId === soldId));
  await withdrawCorrected(member, offerIds, { signal: member.closing, onProgress: () => undefined });
}

/** Saves the decision to delete the copies of these datasets, and their parts. Returns their ids. */
export function deleteCopies({ openHome, ownerPolicy, agenda }: MemberContext, sourceIds: readonly Hex[]): Promise<Hex[]> {
  return mutexOf(openHome, async () => {
    const ids = (await heldCopies(openHome)).filter(({ sourceId }) => sourceIds.includes(sourceId)).map(({ datasetId }) => datasetId);
    for (const id of ids) await beginDeletion(openHome, ownerPolicy, id);
    agenda.resume(ids.map((id) => ({ kind: 'deletion', id })));
    return ids;
  });
}
