/** A dataset's price, buyers, terms of use and catalogue entry. */
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { Stack } from '../../ui/index.ts';
import { DatasetPrice } from '../listings/dataset-price.tsx';
import { DatasetListing } from './dataset-listing.tsx';
import { DatasetTerms } from './dataset-terms.tsx';

export function DatasetSale({ dataset }: { readonly dataset: DatasetView }) {
  return (
    <Stack gap={5}>
      <DatasetPrice dataset={dataset} />
      <DatasetTerms datasetId={dataset.datasetId} />
      <DatasetListing dataset={dataset} />
    </Stack>
  );
}
