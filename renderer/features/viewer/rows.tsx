/**
 * The viewer's tab that shows the readings of the visible range as a table, loaded page by page.
 * If several datasets or machines are compared, the user chooses whose rows to see.
 */
import { useMutation, useQuery } from '@tanstack/react-query';
import { useCallback, useState } from 'react';
import type { RowFilter } from '../../../core/platform/operations/viewer.ts';
import { call } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { unitDetail } from '../../model/column-name.ts';
import {
  Button,
  Checkbox,
  ErrorPanel,
  formatCount,
  LinesNotice,
  Notice,
  type PagedHeader,
  PagedTable,
  type PagedTableProps,
  Query,
  Row,
  Select,
  Stack,
  Text,
  useSettled,
} from '../../ui/index.ts';
import { Fields } from '../listings/fields.tsx';
import { zoneOfDataset } from '../parts/part-draft.ts';
import { isLive } from './lines.ts';
import { isoInZone } from './ranges.ts';
import { useRowFilter } from './row-filter.tsx';
import { tablesOf, useReport, type View } from './use-view.ts';
import styles from './viewer.module.css';

type Table = ReturnType<typeof tablesOf>[number] & { readonly request: { readonly filter?: RowFilter | undefined } };

/** The rows that a filter shows. `totalRows` is 0 until they are counted. */
export type FilteredRows = Table & { readonly totalRows: number };

export function Rows({ view, onFilter }: { readonly view: View; readonly onFilter: (rows: FilteredRows | null) => void }) {
  const t = useTexts('viewer');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const [chosen, setChosen] = useState('');
  const tables = tablesOf(view);
  const whole = tables.find(({ key }) => key === chosen) ?? (tables[0] as Table);
  const zone = view.outline.axis === 'time' ? view.zone.name : null;
  const { filter, fields } = useRowFilter(whole.key, whole.columns);
  const table = { ...whole, request: { ...whole.request, filter } };
  // The query key holds the user's choice (such as "last hour") instead of its current times.
  // So new readings do not shift the rows that the user is reading.
  const counted = useQuery({
    queryKey: ['rows', table.key, table.columns, zone, useSettled(view.choice), filter],
    queryFn: async () => ({ table, ...(await call('viewer.rows', { ...table.request, offset: 0, count: 1 })) }),
    gcTime: 0,
    staleTime: Number.POSITIVE_INFINITY,
  });
  const { totalRows, warnings = [] } = counted.data ?? {};
  const isFiltered = filter !== undefined && (filter.low ?? filter.high) !== null;
  useReport(onFilter, isFiltered ? { ...(counted.data?.table ?? table), totalRows: totalRows ?? 0 } : null);
  const jump = useMutation({
    mutationFn: async (extreme: 'least' | 'greatest') => {
      const { data, dataUpdatedAt } = counted;
      if (data === undefined || filter === undefined) return null;
      const { offset } = await call('viewer.extreme', { ...data.table.request, filter, extreme });
      const column = 1 + data.table.columns.findIndex(({ id }) => id === filter.series);
      return { dataUpdatedAt, cell: offset === null ? undefined : { row: offset, column } };
    },
  });
  const jumped = jump.data?.dataUpdatedAt === counted.dataUpdatedAt ? jump.data : null;
  const hasMore = !view.isFleet && view.lines.length > 0 && view.selections.some(({ all, shown }) => all.length > shown.length);
  return (
    <Stack gap={3}>
      {fields && <Fields narrow>{fields}</Fields>}
      {isFiltered && <Notice>{t('filter.scope')}</Notice>}
      <Row wrap gap={4}>
        {(tables.length > 1 || view.isFleet) && (
          <Select
            label={t('rows.of')}
            hideLabel
            value={table.key}
            onChange={setChosen}
            options={tables.map(({ key, name }) => ({ id: key, label: name }))}
          />
        )}
        {filter &&
          (['least', 'greatest'] as const).map((extreme) => (
            <Button
              key={extreme}
              size="small"
              isDisabled={!totalRows}
              busy={jump.isPending && jump.variables === extreme}
              onPress={() => jump.mutate(extreme)}
            >
              {t(`jump.${extreme}`)}
            </Button>
          ))}
        {hasMore && (
          <Checkbox isSelected={view.allColumns} onChange={(allColumns) => view.change({ allColumns })}>
            {t('rows.allColumns')}
          </Checkbox>
        )}
        {isLive(table.request.subject) && (
          <Button size="small" onPress={() => void counted.refetch()}>
            {t('rows.reload')}
          </Button>
        )}
        {totalRows !== undefined && (
          <Text tone="quiet">{ofListings('rows.count', { count: totalRows, rows: formatCount(totalRows, language) })}</Text>
        )}
      </Row>
      <ErrorPanel error={jump.error} compact />
      {jumped && !jumped.cell && <Text tone="quiet">{t('nothing')}</Text>}
      <LinesNotice kind="warning" lines={warnings} />
      <div className={styles.rows}>
        <Query result={counted}>
          {(data) => <Pages key={counted.dataUpdatedAt} table={data.table} totalRows={data.totalRows} zone={zone} sought={jumped?.cell} />}
        </Query>
      </div>
    </Stack>
  );
}

interface PagesProps extends Pick<PagedTableProps, 'sought'> {
  readonly table: Table;
  readonly totalRows: number;
  readonly zone: string | null;
}

/** `zone` is null for a table without times. Its rows then begin with their numbers. */
function Pages({ table: { request, columns }, totalRows, zone, sought }: PagesProps) {
  const t = useTexts('viewer');
  const ui = useTexts('ui');
  const loadPage = useCallback(
    async (offset: number, count: number) => {
      const { rows, rowNumbers } = await call('viewer.rows', { ...request, offset, count });
      if (zone === null)
        return rows.map((row, index) => [String(rowNumbers?.[index] ?? Math.max(1, request.from ?? 1) + offset + index), ...row]);
      const shownZone = zoneOfDataset({ zone });
      return rows.map(([time = '', ...cells]) => [isoInZone(time, shownZone), ...cells]);
    },
    [request, zone],
  );
  const headers: PagedHeader[] = [
    zone === null ? { label: ui('table.row'), align: 'end' } : { label: ui('chart.time'), isTime: true },
    ...columns.map(
      ({ title, unit, kind }): PagedHeader => ({
        label: title,
        detail: unitDetail(title, unit),
        align: kind === 'number' ? 'end' : 'start',
      }),
    ),
  ];
  return <PagedTable label={t('rows.table')} headers={headers} totalRows={totalRows} loadPage={loadPage} sought={sought} />;
}
