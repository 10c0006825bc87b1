/**
 * Separates an owner's ordinary datasets from those of its feeds, without reading any document. A feed creates one dataset for each period,
 * such as an hour, so a home can have thousands. The name of each period's document therefore ends with the first digits of its dataset's
 * id, and comparing the two lists of names is enough.
 * This is only a shortcut. Periods of earlier releases lack the suffix, so callers must still check a dataset's `ofFeed`.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { KindName } from '../../rules/documents/document-kinds.ts';
import type { Documents } from '../../rules/documents/documents.ts';

const PREFIX: KindName = 'period-';
const ID_DIGITS = 16;
const DATASET_PREFIX: KindName = 'dataset-';

export function periodId(listingId: Hex, period: number, datasetId: Hex | null): string {
  const id = `${listingId}-${period}`;
  return datasetId === null ? id : `${id}-${datasetId.slice(2, 2 + ID_DIGITS)}`;
}

/** Caches the result for each list of datasets, with the list of periods from which it was computed. */
const results = new WeakMap<readonly string[], { readonly periods: readonly string[]; readonly others: readonly string[] }>();

/** Lists the names of the dataset documents that no period's name refers to. Returns the same array until a dataset or a period changes. */
export async function otherDatasetDocuments(documents: Documents): Promise<readonly string[]> {
  const periods = await documents.list(PREFIX);
  const datasets = await documents.list(DATASET_PREFIX);
  if (periods.length === 0) return datasets;
  const known = results.get(datasets);
  if (known?.periods === periods) return known.others;
  // A name without a dataset's id has a hyphen in these last characters, so it matches no dataset.
  const named = new Set(periods.map((name) => name.slice(-ID_DIGITS)));
  const others = datasets.filter((name) => !named.has(name.slice(DATASET_PREFIX.length, DATASET_PREFIX.length + ID_DIGITS)));
  results.set(datasets, { periods, others });
  return others;
}

export async function otherDatasetIds(documents: Documents): Promise<Hex[]> {
  return (await otherDatasetDocuments(documents)).map((name): Hex => `0x${name.slice(DATASET_PREFIX.length)}`);
}
