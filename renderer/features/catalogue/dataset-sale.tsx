/** What buyers learn of a dataset before a sale: its terms of use, and its entry in the catalogue. */
import type { DatasetView } from '../../../electron/views.ts';
import { Stack } from '../../ui/index.ts';
import { DatasetListing } from './dataset-listing.tsx';
import { DatasetTerms } from './dataset-terms.tsx';

export function DatasetSale({ dataset }: { readonly dataset: DatasetView }) {
  return (
    <Stack gap={5}>
      <DatasetTerms datasetId={dataset.datasetId} />
      <DatasetListing dataset={dataset} />
    </Stack>
  );
}
