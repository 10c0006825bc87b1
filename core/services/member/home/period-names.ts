/**
 * The name of a period's document ends with the start of its dataset's id. A home can therefore skip these datasets without reading them.
 * The ending is only a shortcut: periods of earlier releases lack it, and `ofFeed` marks their datasets.
 */
import type { Hex } from '../../../base/bytes.ts';
import { datasetDocument } from '../../../sharing/dataset-record.ts';
import type { KindName } from '../../../sharing/document-kinds.ts';
import type { Documents } from '../../../sharing/documents.ts';

const PREFIX: KindName = 'period-';
const ID_DIGITS = 16;
const DATASET_PREFIX = datasetDocument.prefix;

/** Returns the id of a period's document. */
export function periodId(listingId: Hex, period: number, datasetId: Hex | null): string {
  const id = `${listingId}-${period}`;
  return datasetId === null ? id : `${id}-${datasetId.slice(2, 2 + ID_DIGITS)}`;
}

/** For each list of datasets, the result and the list of periods that it is valid for. */
const results = new WeakMap<readonly string[], { readonly periods: readonly string[]; readonly others: readonly string[] }>();

/** Lists the documents of the datasets that no period names. Returns the same array until a dataset or a period changes. */
export async function otherDatasetDocuments(documents: Documents): Promise<readonly string[]> {
  const periods = await documents.list(PREFIX);
  const datasets = await documents.list(DATASET_PREFIX);
  if (periods.length === 0) return datasets;
  const known = results.get(datasets);
  if (known?.periods === periods) return known.others;
  // The end of a name without an id has a hyphen, so it matches no dataset.
  const named = new Set(periods.map((name) => name.slice(-ID_DIGITS)));
  const others = datasets.filter((name) => !named.has(name.slice(DATASET_PREFIX.length, DATASET_PREFIX.length + ID_DIGITS)));
  results.set(datasets, { periods, others });
  return others;
}

export async function otherDatasetIds(documents: Documents): Promise<Hex[]> {
  return (await otherDatasetDocuments(documents)).map((name): Hex => `0x${name.slice(DATASET_PREFIX.length)}`);
}
