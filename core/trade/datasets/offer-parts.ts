/**
 * An *offer part* is a part that the program has cut in order to offer or sell it. The owner never chose to make it, so it belongs to
 * the dataset from which it was cut: it counts towards that dataset's state and trades, and has that dataset's name in every view.
 */
import type { Hex } from '../../base/bytes.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import { datasetDocument } from '../rules/datasets/dataset-record.ts';
import { lineageDocument, offerPartFinder } from '../rules/datasets/lineage.ts';
import { copyRecordOf, sourceOfCopy } from './copy-records.ts';
import { loadDeletion } from './deletion-records.ts';
import { knownParts } from './lineage.ts';

const finders = new WeakMap<object, (datasetId: Hex) => Hex[]>();

/** Lists a dataset's offer parts, also the deleted ones. */
export async function offerPartsOf(openHome: LocalHome, datasetId: Hex): Promise<Hex[]> {
  const parts = await knownParts(openHome);
  const find = finders.getOrInsertComputed(parts, () => offerPartFinder(parts));
  return find(datasetId);
}

/** Lists the ids under which the chain may know a dataset: its own, those of its offer parts, and those of a delegate's copies. */
export async function tradedIdsOf(openHome: LocalHome, datasetId: Hex): Promise<Hex[]> {
  const ids: Hex[] = [];
  for (const ownId of [datasetId, ...(await offerPartsOf(openHome, datasetId))])
    ids.push(ownId, ...(await copyRecordOf(openHome, ownId)).copyIds);
  return ids;
}

/**
 * Returns the name under which the owner knows a dataset, an offer part or a delegate's copy, also after its deletion.
 * Returns undefined for another member's dataset.
 */
export async function datasetNameOf(openHome: LocalHome, datasetId: Hex): Promise<string | undefined> {
  const { documents } = openHome;
  const ownId = await sourceOfCopy(openHome, datasetId);
  const work = await documents.load(datasetDocument(ownId));
  const name = (work ?? (await loadDeletion(documents, ownId)))?.name;
  const part = name === undefined ? undefined : (await documents.load(lineageDocument(ownId)))?.part;
  if (!part?.forOffer) return name;
  // Version 0.7.0 could delete a dataset and keep its offer part. The list then shows that part under its own name.
  if (work !== undefined && !(await hasDocument(documents, datasetDocument(part.sourceId)))) return name;
  return (await datasetNameOf(openHome, part.sourceId)) ?? name;
}
