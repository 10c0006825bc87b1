/** The tab in which an owner sets a dataset's terms of use and catalogue entry. */
import type { DatasetView } from '../../../core/operations/datasets.ts';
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
