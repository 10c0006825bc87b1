import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useTexts } from '../../app/texts.ts';
import { zoneOfDataset } from './part-draft.ts';

/** Names the zone in which a dataset's times are shown. If it is unknown, they are shown as written. */
export function useZoneLabel(dataset: Pick<DatasetView, 'zone'> & { readonly isZoneUnknown?: boolean }): string {
  const t = useTexts('datasets');
  return dataset.isZoneUnknown ? t('zone.as-written') : zoneOfDataset(dataset).place;
}
