/** Notes which readings the releases up to 0.7.0 have uploaded without a seal, and removes what they stored about the consent to that. */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { feedDocument, periodDocument, type StoredFeed } from '../../features/feeds/selling/records.ts';
import { footprintsOfFeed } from '../../features/feeds/selling/spans.ts';
import { listingDocument, newestListing } from '../../features/listings/listing-records.ts';
import { periodRange } from '../../features/periods/rules/periods.ts';
import { queuedSaleDocument } from '../../features/shares/queue/records.ts';
import { idsIn, singleDocument } from '../../platform/rules/documents/documents.ts';
import { copiedDocument } from '../../trade/datasets/copy-records.ts';
import { deletionDocuments } from '../../trade/datasets/deletion-records.ts';
import { unsealedUploadsDocument } from '../../trade/datasets/unsealed-uploads.ts';
import { datasetDocument, isPeriodDataset, isReadableByOperator, lineageDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { type Footprint, footprintShape } from '../../trade/rules/overlap.ts';
import { SERIES_READING } from '../../trade/rules/same-readings.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

const otherHomeDocument = singleDocument(
  'other-home-outlets',
  z.object({ outlets: z.array(z.object({ isSealed: z.boolean(), footprint: footprintShape })) }),
);

export async function migrate(context: MigrationContext): Promise<void> {
  // Other steps, or the first use, report a damaged record.
  const quiet = { ...context, warn: () => undefined };
  // A repeated step must not replace the note, because it may have removed the other home's list already.
  if ((await loadUnlessDamaged(context, unsealedUploadsDocument)) === undefined) await noteUploads(quiet);
  if ((await context.documents.list(otherHomeDocument.name)).length > 0) await context.documents.remove(otherHomeDocument);
  await stripQueue(context);
}

async function noteUploads(context: MigrationContext): Promise<void> {
  const { documents } = context;
  const datasetIds = new Set<Hex>();
  for (const id of await idsIn(documents, datasetDocument)) {
    const work = await loadUnlessDamaged(context, datasetDocument(id));
    if (work && !isPeriodDataset(work) && isReadableByOperator(work)) datasetIds.add(work.datasetId);
  }
  for (const family of Object.values(deletionDocuments))
    for (const id of await idsIn(documents, family)) {
      const deletion = await loadUnlessDamaged(context, family(id));
      if (deletion?.sent && !deletion.ofFeed) datasetIds.add(deletion.datasetId);
    }
  for (const id of await idsIn(documents, copiedDocument)) {
    const copied = await loadUnlessDamaged(context, copiedDocument(id));
    // The copy for a sealed share is a part, so a delegate that holds no part has sold the dataset without a seal.
    if (copied?.copyIds.length === 1) datasetIds.add(copied.datasetId);
  }

  const outlets = (await loadUnlessDamaged(context, otherHomeDocument))?.outlets ?? [];
  // The other home's list has no periods, so only the clock can say how far its feeds have come.
  const footprints = outlets.flatMap(({ isSealed, footprint }) => (isSealed ? [] : cutAt(footprint, Date.now())));
  for (const id of await idsIn(documents, listingDocument)) {
    const stored = await loadUnlessDamaged(context, listingDocument(id));
    if (stored === undefined) continue;
    const { sealedData, datasetId, listingId } = newestListing(stored);
    if (sealedData && datasetId !== null) datasetIds.delete(datasetId);
    const feed = sealedData ? undefined : await loadUnlessDamaged(context, feedDocument(listingId));
    if (feed === undefined) continue;
    const lastMs = await lastClosedMs(context, feed);
    footprints.push(...footprintsOfFeed(feed, stored).flatMap((footprint) => cutAt(footprint, lastMs)));
  }
  // Up to 0.3.0, a dataset did not note its source, so one without a known origin may have the readings of any unsealed feed.
  if (footprints.some(({ reading }) => reading === SERIES_READING))
    for (const id of await idsIn(documents, lineageDocument)) {
      const lineage = await loadUnlessDamaged(context, lineageDocument(id));
      if (lineage?.reading === null && lineage.files.length === 0) datasetIds.add(lineage.datasetId);
    }
  if (datasetIds.size + footprints.length > 0)
    await documents.save(unsealedUploadsDocument, { version: 1, datasetIds: [...datasetIds], footprints });
}

/** Returns the end of a feed's newest closed period. The computer's clock could be behind it. */
async function lastClosedMs({ documents }: MigrationContext, feed: StoredFeed): Promise<number> {
  const prefix = periodDocument(`${feed.listingId}-`).name;
  const closed = (await documents.list(prefix)).map((name) => Number.parseInt(name.slice(prefix.length), 10));
  const newest = closed.reduce((a, b) => Math.max(a, b), Math.max(feed.firstPeriod, feed.goneBefore) - 1);
  return periodRange(feed.cadence, newest).toMs - 1;
}

/** A running feed seals the periods that close later. */
function cutAt(footprint: Footprint, endMs: number): Footprint[] {
  const { reading, period } = footprint;
  if (reading !== SERIES_READING || period === null) return [footprint];
  const lastMs = Math.min(period.lastMs, endMs);
  return period.firstMs > lastMs ? [] : [{ ...footprint, period: { ...period, lastMs } }];
}

const oldQueuedSale = z.looseObject({ decision: z.looseObject({ request: z.looseObject({}) }) });

async function stripQueue(context: MigrationContext): Promise<void> {
  for (const id of await idsIn(context.documents, queuedSaleDocument)) {
    const document = { ...queuedSaleDocument(id), schema: oldQueuedSale };
    const sale = await loadUnlessDamaged(context, document);
    if (sale === undefined) continue;
    for (const field of ['exposure', 'sealed']) delete sale[field];
    for (const field of ['acceptUnsealed', 'unsealed']) delete sale.decision.request[field];
    await context.documents.save(document, sale);
  }
}
