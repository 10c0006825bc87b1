/** The tab Quality of a dataset or a purchase: each column's findings, a chart that marks them, and the parts without them. */
import { useQuery } from '@tanstack/react-query';
import { useMemo, useState } from 'react';
import type { ViewerOutline } from '../../../core/platform/operations/viewer.ts';
import {
  describeEntry,
  hasFindings,
  type QualityReport,
  type ReportEntry,
  reportLimits,
} from '../../../core/proofs/quality-report/report.ts';
import { summarize } from '../../../core/proofs/quality-report/summary.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { call } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { type DataColumn, DataTable, ErrorPanel, Notice, Query, Section, Stack, TaskProgress, Text } from '../../ui/index.ts';
import type { NamedSubject } from '../viewer/lines.ts';
import { outlineQuery } from '../viewer/use-view.ts';
import { CleanParts } from './clean-parts.tsx';
import { ColumnFaults } from './column-faults.tsx';
import styles from './quality.module.css';

interface QualityProps extends NamedSubject {
  /** Set for the owner, who can cut a part. */
  readonly dataset?: DatasetView;
}

export function QualityTab(props: QualityProps) {
  const t = useTexts('quality');
  const { kind, id } = props.subject;
  const request = kind === 'dataset' ? { datasetId: id } : { offerId: id };
  // The readings never change, so neither does their report.
  const report = useQuery({
    queryKey: ['dataset.quality', request],
    queryFn: () => call('dataset.quality', request),
    staleTime: Infinity,
    refetchOnWindowFocus: false,
  });
  const outline = useQuery(outlineQuery(props.subject));
  const { data, error, isFetching } = report;
  if (data !== undefined) return <Query result={outline}>{(found) => <Report {...props} report={data} outline={found} />}</Query>;
  if (!isFetching) return <ErrorPanel error={error} onRetry={() => void report.refetch()} />;
  return <TaskProgress title={t('checking')} task={{ channel: 'dataset.quality', running: true, startedAtMs: 0, error: null }} />;
}

type ReportProps = QualityProps & { readonly report: QualityReport; readonly outline: ViewerOutline };

const keyOf = (entry: ReportEntry) => String((entry.sharedBy ?? [entry]).map(({ position }) => position));

function Report({ report, outline, dataset, ...named }: ReportProps) {
  const t = useTexts('quality');
  const localize = useLocalizedText();
  const { entries, faulty, hasSharedHoles } = useMemo(() => summarize(report.columns), [report]);
  const [selected, setSelected] = useState(entries.find((entry) => hasFindings(entry) || entry.unsuited === null) ?? entries[0]);
  if (selected === undefined) return <Notice kind="neutral">{t('no-numbers')}</Notice>;
  const nameOf = (entry: ReportEntry) => (entry.sharedBy ? t('shared-by', { count: entry.sharedBy.length }) : columnName(entry));
  const describe = (entry: ReportEntry) => (
    <Text as="span" tone={hasFindings(entry) ? 'warning' : 'quiet'}>
      {describeEntry(entry).map(localize).join('; ')}
    </Text>
  );
  const columns: DataColumn<ReportEntry>[] = [
    { header: t('column'), cell: nameOf },
    { header: t('result'), cell: describe },
  ];
  const title = faulty === 0 ? t('found.holes') : t(hasSharedHoles ? 'found.both' : 'found', { count: faulty, all: report.columns.length });
  return (
    <Stack gap={5}>
      <div className={styles.report}>
        <div className={styles.side}>
          {entries.some(hasFindings) ? (
            <Notice kind="warning" title={title}>
              <CleanParts {...named} parts={report.parts} outline={outline} dataset={dataset} />
            </Notice>
          ) : (
            <Notice kind="neutral" title={t('none')} />
          )}
          <div className={styles.columns}>
            <DataTable
              label={t('columns')}
              density="compact"
              columns={columns}
              rows={entries}
              rowKey={keyOf}
              selected={keyOf(selected)}
              onOpen={setSelected}
            />
          </div>
        </div>
        <ColumnFaults key={keyOf(selected)} {...named} outline={outline} column={selected} rows={report.rows} />
      </div>
      <Section title={t('limits')}>
        <Text tone="quiet">{reportLimits.map(localize).join(' ')}</Text>
      </Section>
    </Stack>
  );
}
