/** Warns an owner about a dataset that an old version may have misread. */
import type { StoredDataset } from '../../trade/operations/datasets.ts';
import { command } from '../output/command-hints.ts';

/** Returns one warning, or none. */
export function oldImportWarnings(home: string, dataset: Pick<StoredDataset, 'datasetId' | 'name' | 'isOldImport'>): string[] {
  const { datasetId, name, isOldImport } = dataset;
  if (!isOldImport) return [];
  return [
    `"${name}" was imported by an old version of Vouchsafe, which may have misread units or removed readings. Import the original again, and take back any open offers. If the dataset is right, run: ${command(`dataset confirm-units ${datasetId}`, home)}`,
  ];
}
