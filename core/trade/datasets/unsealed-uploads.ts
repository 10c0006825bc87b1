/**
 * Finds the readings that the operator can read, because a release up to 0.7.0 has uploaded them without a seal
 * (docs/spec/datasets.md, "Readings without a seal"). It reads only documents, so `dataset list` need not open the whole program.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { type DatasetWork, isReadableByOperator, lineageDocument, renewedDocument } from '../rules/datasets/dataset-record.ts';
import { type Footprint, footprintShape } from '../rules/overlap.ts';
import { comparableFootprint, haveSameReadings } from '../rules/same-readings.ts';

/** The migration writes it, because a deleted dataset, a delegate's copy and a machine's expired readings leave no record to ask later. */
export const unsealedUploadsDocument = singleDocument(
  'unsealed-uploads',
  z.strictObject({ version: z.literal(1), datasetIds: z.array(hexOfLength(32)), footprints: z.array(footprintShape) }),
);

/** Returns a dataset's footprint. A dataset without a stored lineage matches only itself and the datasets that were made from it. */
export async function footprintOfDataset(documents: Documents, datasetId: Hex): Promise<Footprint> {
  const lineage = await documents.load(lineageDocument(datasetId));
  return lineage ?? { root: datasetId, files: [], reading: null, hasOriginal: true, columns: [], period: null };
}

/** Returns a test of whether the operator can read some of a footprint's readings. `works` are the home's datasets. */
export async function readableFinder(documents: Documents, works: readonly DatasetWork[]): Promise<(footprint: Footprint) => boolean> {
  const noted = await documents.load(unsealedUploadsDocument);
  const readable = [...(noted?.footprints ?? [])];
  for (const datasetId of new Set([...(noted?.datasetIds ?? []), ...works.filter(isReadableByOperator).map((work) => work.datasetId)])) {
    // A dataset of the first format shares no lineage with the copy that is offered in its place.
    const copy = await documents.load(renewedDocument(datasetId));
    for (const id of copy ? [datasetId, copy.datasetId] : [datasetId])
      readable.push(comparableFootprint(await footprintOfDataset(documents, id)));
  }
  return (footprint) => {
    const own = comparableFootprint(footprint);
    return readable.some((other) => haveSameReadings(own, other));
  };
}

/** Returns a test of whether the operator can read some of a dataset's readings. */
export async function readableDatasetFinder(documents: Documents, works: readonly DatasetWork[]) {
  const isReadable = await readableFinder(documents, works);
  return async (work: DatasetWork) => isReadableByOperator(work) || isReadable(await footprintOfDataset(documents, work.datasetId));
}
