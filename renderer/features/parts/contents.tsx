/**
 * Shows an owner what an offer or a part (an extract of a dataset) will contain: its columns, time range and number of rows, and a table of
 * the first rows.
 */
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { ContentsView } from '../../../core/trade/operations/parts.ts';
import { localeOf } from '../../../electron/language.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { localDecimal } from '../../model/figures.ts';
import { formatCount, type KeyValue, KeyValueList, LinesNotice, Stack } from '../../ui/index.ts';
import { WideTable } from '../datasets/wide-table.tsx';
import { zoneName, zoneOfDataset } from './part-draft.ts';
import styles from './parts.module.css';
import { useZoneLabel } from './zone-label.ts';

/**
 * At most this many column names are listed, so that they do not crowd out the other facts. The table of the first rows has all columns.
 */
const NAMES_MAX = 8;
const ROWS_SHOWN = 3;

interface ContentsProps {
  readonly contents: ContentsView;
  readonly source: DatasetView;
  readonly more?: readonly KeyValue[];
}

/** `source` is the dataset from which the contents are taken. `more` holds extra entries to list after the number of rows. */
export function Contents({ contents: { columns, rows, period, firstRows, notes }, source, more = [] }: ContentsProps) {
  const t = useTexts('parts');
  const language = useLanguage();
  const zone = zoneOfDataset(source);
  const zoneLabel = useZoneLabel(source);
  const times = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium', timeStyle: 'short', timeZone: zoneName(zone) });
  const names = columns.map(({ name, unit }) => columnName({ title: name, unit }));
  const share = (some: number, all: number) => t('share', { some: formatCount(some, language), all: formatCount(all, language) });
  const listed = [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['…'] : [])].join(', ');
  return (
    <Stack gap={3}>
      <KeyValueList
        items={[
          { label: t('columns'), value: `${share(columns.length, source.columns.length)}: ${listed}` },
          period !== null && { label: t('period'), value: `${times.formatRange(period.firstMs, period.lastMs)} (${zoneLabel})` },
          { label: t('rows'), value: share(rows, source.rows) },
          ...more,
        ]}
      />
      <WideTable label={t('first-rows')}>
        <table className={styles.rows}>
          <thead>
            <tr>
              {columns.map(({ source: position, type }, index) => (
                <th key={position} scope="col" data-kind={type}>
                  {names[index]}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {firstRows.slice(0, ROWS_SHOWN).map((cells, row) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: rows may repeat, and hold no state
              <tr key={row}>
                {columns.map(({ source: position, type }, index) => (
                  <td key={position} data-kind={type}>
                    {(type === 'number' ? localDecimal(cells[index] ?? '', language) : cells[index]) || '–'}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </WideTable>
      <LinesNotice kind="info" lines={notes} />
    </Stack>
  );
}
