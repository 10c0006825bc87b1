/** The overview tab of a dataset: the chart of one column, its statistics, and the gaps between readings. */

import { useMemo, useState } from 'react';
import type { ColumnView, DatasetView } from '../../../core/operations/datasets.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { localDuration } from '../../model/figures.ts';
import {
  Chart,
  Figures,
  formatComputed,
  formatCount,
  formatNumber,
  formatTime,
  Query,
  Section,
  Select,
  Stack,
  Text,
  useDistinctNames,
} from '../../ui/index.ts';
import { useRequestTitle } from '../my-requests/request-words.ts';
import { rangesAsked } from '../open-requests/matching.ts';
import styles from './dataset-data.module.css';
import { brokenAt } from './series-gaps.ts';

type Statistics = ResponseOf<'table.statistics'>;
const buckets = 600;

/** Shows the first numeric column until the user chooses another. */
export function DatasetReadings({ dataset: { datasetId, columns } }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const numbers = columns.filter(({ type }) => type === 'number');
  const labels = useDistinctNames()(
    numbers.map(({ source, name, unit }) => ({ name: columnName({ title: name, unit }), number: source + 1 })),
  );
  const [chosen, setChosen] = useState('');
  const column = numbers.find(({ source }) => String(source) === chosen) ?? numbers[0];
  if (column === undefined) return <Text tone="quiet">{t('data.no-numbers')}</Text>;
  return (
    <Stack gap={4}>
      {numbers.length > 1 && (
        <div className={styles.choice}>
          <Select
            label={t('data.column')}
            hideLabel
            value={String(column.source)}
            onChange={setChosen}
            options={numbers.map(({ source }, place) => ({ id: String(source), label: labels[place] as string }))}
          />
        </div>
      )}
      <Readings key={column.source} datasetId={datasetId} column={column} />
    </Stack>
  );
}

function Readings({ datasetId, column: { source, name, unit } }: { readonly datasetId: string; readonly column: ColumnView }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const place = { kind: 'own', datasetId } as const;
  const [[from, to], setRange] = useState<readonly [number | null, number | null]>([null, null]);
  const series = useCall('table.series', { place, source, from, to, buckets }, { keepPrevious: true });
  const statistics = useCall('table.statistics', { place, source });
  const titleOf = useRequestTitle();
  const open = useCall('requirement.open', { datasetId, column: source, limit: 50 });
  const ranges = rangesAsked(open.data?.items ?? [], { source, unit });
  const [requestId, setRequestId] = useState('');
  const asked = ranges.find(({ requirement }) => requirement.requestId === requestId) ?? ranges[0];
  const drawn = useMemo(() => series.data && brokenAt(series.data, statistics.data?.time?.longest ?? []), [series.data, statistics.data]);
  return (
    <Query result={series}>
      {(whole) => (
        <>
          <Chart
            label={name}
            description={t('data.chart', { column: name, points: formatCount(whole.at.length, language) })}
            {...(drawn ?? whole)}
            unit={unit}
            onRange={(start, end) => setRange([start, end])}
            asked={asked?.range}
          />
          {asked !== undefined && (
            <Select
              label={t('data.request')}
              value={asked.requirement.requestId}
              onChange={setRequestId}
              options={ranges.map(({ requirement }) => ({ id: requirement.requestId, label: titleOf(requirement.words) }))}
            />
          )}
          <Query result={statistics}>{(found) => <Summary statistics={found} />}</Query>
        </>
      )}
    </Query>
  );
}

function Summary({ statistics: { values, missing, range, time } }: { readonly statistics: Statistics }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const figures = [
    { label: t('statistics.values'), value: formatCount(values, language) },
    { label: t('columns.least'), value: range && formatNumber(range.least, language) },
    { label: t('columns.mean'), value: range && formatComputed(range.mean, language, range.greatest - range.least) },
    { label: t('columns.greatest'), value: range && formatNumber(range.greatest, language) },
    { label: t('columns.missing'), value: formatCount(missing, language) },
  ];
  return (
    <>
      <Figures small label={t('statistics')} items={figures} />
      {time !== null && (
        <Section
          title={t('gaps', { count: time.gaps, number: formatCount(time.gaps, language) })}
          lead={t('gaps.period', {
            from: formatTime(time.from, language),
            to: formatTime(time.to, language),
            step: localDuration(time.step, language),
          })}
        >
          {time.gaps > time.longest.length && <Text>{t('gaps.longest')}</Text>}
          <ul>
            {time.longest.map((gap) => (
              <li key={gap.from}>
                {t('gaps.gap', { from: formatTime(gap.from, language), length: localDuration(gap.to - gap.from, language) })}
              </li>
            ))}
          </ul>
        </Section>
      )}
    </>
  );
}
