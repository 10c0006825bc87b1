/** The tab in which an owner sets a dataset's terms of use, price and catalogue entry. */
import type { DatasetView } from '../../../core/operations/datasets.ts';
import { Stack } from '../../ui/index.ts';
import { DatasetPrice } from '../listings/dataset-price.tsx';
import { DatasetListing } from './dataset-listing.tsx';
import { DatasetTerms } from './dataset-terms.tsx';

export function DatasetSale({ dataset }: { readonly dataset: DatasetView }) {
  return (
    <Stack gap={5}>
      <DatasetTerms datasetId={dataset.datasetId} />
      <DatasetPrice dataset={dataset} />
      <DatasetListing dataset={dataset} />
    </Stack>
  );
}
