/**
 * The overview tab of a dataset, which shows its readings in the viewer.
 * If an open request asks for a range of values, the chart marks that range.
 */

import { useState } from 'react';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Row, Select, Stack } from '../../ui/index.ts';
import { useRequestTitle } from '../my-requests/request-text.ts';
import { rangesAsked } from '../open-requests/matching.ts';
import { type PartialView, Viewer } from '../viewer/viewer.tsx';

interface ReadingsProps {
  readonly dataset: DatasetView;
  readonly onPartialView: (view: PartialView | null) => void;
}

export function DatasetReadings({ dataset, onPartialView }: ReadingsProps) {
  const t = useTexts('datasets');
  const titleOf = useRequestTitle();
  const { datasetId, name, columns } = dataset;
  const open = useCall('requirement.open', { datasetId, limit: 50 }).data?.items ?? [];
  const bounded = open.filter((request) => columns.some((column) => rangesAsked([request], column).length > 0));
  const [requestId, setRequestId] = useState('');
  const asking = bounded.find(({ requirement }) => requirement.requestId === requestId) ?? bounded[0];
  return (
    <Stack gap={4}>
      <Viewer
        subject={{ kind: 'dataset', id: datasetId }}
        name={name}
        bandOf={({ id, unit }) => asking && rangesAsked([asking], { source: Number(id), unit })[0]?.range}
        onPartialView={onPartialView}
      />
      {asking !== undefined && (
        <Row>
          <Select
            label={t('data.request')}
            value={asking.requirement.requestId}
            onChange={setRequestId}
            options={bounded.map(({ requirement }) => ({ id: requirement.requestId, label: titleOf(requirement.words) }))}
          />
        </Row>
      )}
    </Stack>
  );
}
