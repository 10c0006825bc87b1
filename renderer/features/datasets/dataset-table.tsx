/** One page of an owner's datasets. The owner can select several, and a file that is dropped on a row updates its dataset. */
import { X } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { Language } from '../../../core/platform/operations/shapes.ts';
import type { FindingsView } from '../../../core/program/operations/quality.ts';
import type { DatasetSortKey, DatasetView } from '../../../core/trade/operations/datasets.ts';
import { localeOf } from '../../../electron/language.ts';
import { useCall } from '../../api/client.ts';
import { useTakeDrop } from '../../app/drop-anywhere.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { dateFormat } from '../../model/figures.ts';
import {
  Button,
  Count,
  type DataColumn,
  DataTable,
  type DataTableProps,
  ErrorPanel,
  formatTime,
  IconButton,
  TitleCell,
  toastError,
} from '../../ui/index.ts';
import { zoneName, zoneOfDataset } from '../parts/part-draft.ts';
import { PartCell } from '../parts/part-names.tsx';
import { FindingsBadge } from '../quality/findings-badge.tsx';
import { useFindings } from '../quality/use-findings.ts';
import { useDatasetActions } from './dataset-actions.tsx';
import styles from './dataset-list.module.css';
import { useReach } from './dataset-reach.tsx';
import { TagBadges } from './dataset-tags.tsx';

type Datasets = readonly DatasetView[];

interface DatasetTableProps
  extends Required<Pick<DataTableProps<DatasetView, DatasetSortKey>, 'rows' | 'pager' | 'sorting' | 'selected' | 'empty'>> {
  /** Names what the list holds. The selection ends when it changes, so an action never takes a dataset that has left the list. */
  readonly scope: string;
}

export function DatasetTable({ scope, ...table }: DatasetTableProps) {
  const t = useTexts('library');
  const ofDatasets = useTexts('datasets');
  const [, navigate] = useLocation();
  const drop = useTakeDrop();
  const [selection, setSelection] = useState<{ readonly scope: string; readonly datasets: Datasets }>({ scope, datasets: [] });
  const select = (datasets: Datasets) => setSelection({ scope, datasets });
  if (selection.scope !== scope) select([]);
  // The page has the newer facts about a selected dataset.
  const chosen = selection.datasets.map((dataset) => table.rows.find(({ datasetId }) => datasetId === dataset.datasetId) ?? dataset);
  const actions = useDatasetActions(() => select([]));
  const { columns, error } = useColumns(table.rows);
  return (
    <div className={styles.table}>
      <ErrorPanel error={error} compact />
      <DataTable
        {...table}
        label={ofDatasets('title')}
        columns={columns}
        rowKey={({ datasetId }) => datasetId}
        selection={{ rows: chosen, onChange: select }}
        actionsOf={actions.actionsOf}
        onOpen={({ datasetId }) => navigate(`/datasets/${datasetId}`)}
        onDrop={({ datasetId }, items) => drop.take(items, datasetId).catch(toastError)}
      />
      {chosen.length > 0 && (
        <section aria-label={t('selection')} className={styles.selection}>
          <strong role="status">{t('selected', { count: chosen.length })}</strong>
          {actions.bulkActionsOf(chosen).map(({ id, label, icon, onAction }) => (
            <Button key={id} size="small" icon={icon} onPress={onAction}>
              {label}
            </Button>
          ))}
          <IconButton label={t('selection.clear')} icon={<X />} size="small" onPress={() => select([])} />
        </section>
      )}
      {actions.dialogs}
    </div>
  );
}

function useColumns(datasets: Datasets) {
  const t = useTexts('library');
  const ofDatasets = useTexts('datasets');
  const language = useLanguage();
  const datasetIds = datasets.map(({ datasetId }) => datasetId);
  const wanted = useCall('requirement.wanted', { datasetIds }).data;
  const reach = useReach(datasets);
  const findings = useFindings(datasetIds);
  const localDays = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium' });
  const columns: DataColumn<DatasetView, DatasetSortKey>[] = [
    {
      header: ofDatasets('name'),
      width: '3.5fr',
      sort: { by: 'name', descending: false },
      cell: (dataset) => (
        <NameCell
          dataset={dataset}
          page={datasets}
          requests={wanted?.[datasetIds.indexOf(dataset.datasetId)] ?? 0}
          findings={findings.findingsOf(dataset.datasetId)}
        />
      ),
    },
    {
      header: t('period'),
      width: '8rem',
      secondary: true,
      sort: { by: 'period', descending: true },
      cell: (dataset) => periodText(dataset, language),
    },
    {
      header: ofDatasets('rows'),
      width: '5rem',
      align: 'end',
      sort: { by: 'rows', descending: true },
      cell: ({ rows }) => <Count value={rows} />,
    },
    {
      header: t('imported'),
      width: '6.5rem',
      secondary: true,
      sort: { by: 'imported', descending: true },
      cell: ({ createdAtMs }) => <span title={formatTime(createdAtMs, language, true)}>{localDays.format(createdAtMs)}</span>,
    },
    { header: t('reach'), width: '3.5fr', sort: { by: 'reach', descending: true }, cell: reach.cellOf },
  ];
  return { columns, error: reach.error ?? findings.error };
}

interface NameCellProps {
  readonly dataset: DatasetView;
  readonly page: Datasets;
  readonly requests: number;
  readonly findings: FindingsView | undefined;
}

function NameCell({ dataset, page, requests, findings }: NameCellProps) {
  const t = useTexts('library');
  const ofDatasets = useTexts('datasets');
  const { name, part, tags, versions, isOldImport } = dataset;
  const number = versions.at(-1)?.number ?? 1;
  const notes = [
    ...(number > 1 ? [t('version', { number })] : []),
    ...(isOldImport ? [ofDatasets('old-import.title', { name })] : []),
    ...(dataset.isZoneUnknown ? [ofDatasets('zone.unknown')] : []),
    ...(requests > 0 ? [t('wanted', { count: requests })] : []),
  ];
  return (
    <div className={styles.name}>
      {part === null ? (
        <TitleCell title={name}>{notes.join(' · ') || undefined}</TitleCell>
      ) : (
        <PartCell name={name} part={part} page={page} notes={notes} />
      )}
      <FindingsBadge findings={findings} />
      <TagBadges tags={tags} />
    </div>
  );
}

/** Names the days of the first and the last reading in the dataset's time zone. A line can break only after the dash. */
function periodText({ period, zone }: DatasetView, language: Language): string {
  if (period === null) return '–';
  const days = dateFormat(localeOf[language], { dateStyle: 'medium', timeZone: zoneName(zoneOfDataset({ zone })) });
  return days.formatRange(period.firstMs, period.lastMs).replace(/(?<!–)\s/g, '\u00a0');
}
