/** Shows the rows of a dataset. Rows are loaded as they scroll into view. */
import { useCallback, useMemo } from 'react';
import type { DatasetView } from '../../../core/operations/datasets.ts';
import type { TablePlace } from '../../../core/operations/tables.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { unitDetail } from '../../model/column-name.ts';
import { PagedTable } from '../../ui/index.ts';
import styles from './dataset-data.module.css';

export function DatasetData({ dataset }: { readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const { datasetId, columns, rows } = dataset;
  const place = useMemo((): TablePlace => ({ kind: 'own', datasetId }), [datasetId]);
  const loadPage = useCallback(async (offset: number, count: number) => (await call('table.rows', { place, offset, count })).rows, [place]);
  return (
    <div className={styles.table}>
      <PagedTable
        tableKey={datasetId}
        label={t('data.table')}
        headers={columns.map(({ name, unit, type }) => ({
          label: name,
          align: type === 'number' ? ('end' as const) : ('start' as const),
          detail: type === 'number' ? unitDetail(name, unit) : '',
          isTime: type === 'time',
        }))}
        totalRows={rows}
        loadPage={loadPage}
        rowNumbers
      />
    </div>
  );
}
