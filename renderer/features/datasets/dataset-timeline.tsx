/** Shows the chain events of a dataset. */
import { History } from 'lucide-react';
import type { DatasetView } from '../../../core/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { EmptyState, Query } from '../../ui/index.ts';
import { ActivityTimeline } from '../my-offers/activity-timeline.tsx';

export function DatasetTimeline({ dataset: { datasetId } }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const activity = useCall('dataset.activity', { datasetId });
  return (
    <Query result={activity}>
      {(entries) =>
        entries.length === 0 ? (
          <EmptyState icon={<History />} title={t('timeline.none')} text={t('timeline.none-text')} />
        ) : (
          <ActivityTimeline label={t('tab.timeline')} entries={entries} />
        )
      }
    </Query>
  );
}
