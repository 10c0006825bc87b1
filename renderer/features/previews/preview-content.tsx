/**
 * Renders a preview, which is what a buyer can see of a dataset before paying: its size, its columns, charts and perhaps sample rows.
 * The charts are made of runs, and each run summarizes consecutive rows by their minimum, mean and maximum.
 * The owner and the buyer see the same component.
 */
import { useMemo, useState } from 'react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import { gridsOf, meanCell, type PreviewView } from '../../../core/trade/operations/previews.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { localDecimal } from '../../model/figures.ts';
import { Chart, Count, formatCount, formatNumber, Hint, KeyValueList, Select, Stack, Text, Time } from '../../ui/index.ts';
import styles from '../datasets/file-preview.module.css';
import { WideTable } from '../datasets/wide-table.tsx';
import { usePrecisionText } from './precision.ts';

type Column = PreviewView['columns'][number];

/** Parses a time from a preview to Unix milliseconds. Returns null if the time is missing or is not a valid date. */
function msOf(time: string | null): number | null {
  const ms = time?.endsWith('Z') ? Date.parse(time) : Number.NaN;
  return Number.isNaN(ms) ? null : ms;
}

export function hasChart({ runs }: Column): boolean {
  return runs?.some(({ least }) => least !== null) === true;
}

function isConstant(column: Column | undefined): boolean {
  return new Set(column?.runs?.flatMap(({ least, greatest }) => (least === null ? [] : [least, greatest]))).size <= 1;
}

/**
 * Draws the minimum and maximum of each run, and the cell of the grid in which its mean lies.
 * The x-axis shows the time at which each run begins, or row numbers if any run lacks a time.
 */
export function PreviewChart({ column, preview: { rows, last } }: { readonly column: Column; readonly preview: PreviewView }) {
  const t = useTexts('previews');
  const language = useLanguage();
  const series = useMemo(() => {
    const runs = column.runs ?? [];
    const times = runs.flatMap(({ time }) => msOf(time) ?? []);
    // The last run is drawn again at the end of the table. A single run would otherwise have no width.
    const drawn = [...runs, ...runs.slice(-1)];
    const figures = (name: 'least' | 'greatest') => drawn.map((run) => (run[name] === null ? null : Number(run[name])));
    return {
      ...(times.length === runs.length
        ? { axis: 'time' as const, at: [...times, Math.max(...times, msOf(last) ?? Number.NEGATIVE_INFINITY)] }
        : { axis: 'row' as const, at: [...runs.map((_, run) => Math.floor((run * rows) / runs.length) + 1), rows] }),
      minimum: figures('least'),
      means: drawn.map(meanCell),
      maximum: figures('greatest'),
    };
  }, [column, rows, last]);
  const grids = gridsOf(column.runs ?? []).map((grid) => `${formatNumber(grid, language)} ${unitForPeople(column.unit)}`.trim());
  const values = column.runs?.reduce((sum, { count }) => sum + count, 0) ?? 0;
  return (
    <>
      <Chart label={column.title} description={t('chart.description', { column: column.title })} unit={column.unit} {...series} />
      <Hint>{t('chart.grid', { grid: new Intl.ListFormat(language, { type: 'disjunction' }).format(grids) })}</Hint>
      {series.means.includes(null) && (
        <Hint>{t('chart.gaps', { values: formatCount(values, language), rows: formatCount(rows, language) })}</Hint>
      )}
    </>
  );
}

export function PreviewContent({ preview }: { readonly preview: PreviewView }) {
  const t = useTexts('previews');
  const precision = usePrecisionText();
  const { rows, width, columns, shown } = preview;
  const first = msOf(preview.first);
  const last = msOf(preview.last);
  const period = first !== null && last !== null && (
    <span>
      <Time ms={first} /> – <Time ms={last} />
    </span>
  );
  const described = (column: Column) =>
    column.kind === 'number' && column.step ? precision(columnName(column), column.step) : column.title;
  return (
    <Stack gap={3}>
      <KeyValueList
        items={[
          { label: t('rows'), value: <Count value={rows} /> },
          period && { label: t('period'), value: period },
          { label: t('columns'), value: columns.map(described).join('; '), ...(shown < width && { help: t('tooWide', { shown, width }) }) },
        ]}
      />
      <Readings preview={preview} />
    </Stack>
  );
}

/** Shows the chart of one column at a time, and the sample rows. */
export function Readings({ preview }: { readonly preview: PreviewView }) {
  const t = useTexts('previews');
  const [chosen, setChosen] = useState<string>();
  const options = preview.columns.flatMap((column, position) =>
    hasChart(column) ? { id: String(position), label: columnName(column) } : [],
  );
  const changing = options.find((option) => !isConstant(preview.columns[Number(option.id)]));
  const id = (options.find((option) => option.id === chosen) ?? changing ?? options[0])?.id;
  const column = preview.columns[Number(id)];
  return (
    <Stack gap={3}>
      {options.length > 1 && <Select label={t('chart.of')} value={id ?? null} onChange={setChosen} options={options} />}
      {column ? <PreviewChart column={column} preview={preview} /> : <Text tone="quiet">{t('chart.none')}</Text>}
      {preview.sample.length > 0 && <Sample preview={preview} />}
    </Stack>
  );
}

function Sample({ preview: { columns, sample, shown } }: { readonly preview: PreviewView }) {
  const t = useTexts('previews');
  const language = useLanguage();
  const heads = columns.slice(0, shown).map((column, position) => ({ ...column, position }));
  const title = t('sample', { count: sample.length });
  const cellText = ({ kind }: Column, cell: string | null) => {
    if (cell === null) return '–';
    if (kind === 'time') return cell.replace('T', ' ').replace('Z', '');
    return kind === 'number' ? localDecimal(cell, language) : cell;
  };
  return (
    <Stack gap={2}>
      <Text strong>{title}</Text>
      <WideTable label={title}>
        <table className={styles.table}>
          <thead>
            <tr>
              {heads.map((column) => (
                <th key={column.position} scope="col" data-kind={column.kind}>
                  {column.kind === 'time' ? `${column.title} (UTC)` : columnName(column)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {[...sample.entries()].map(([row, cells]) => (
              <tr key={row}>
                {heads.map((column) => (
                  <td key={column.position} data-kind={column.kind}>
                    {cellText(column, cells[column.position] ?? null)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </WideTable>
    </Stack>
  );
}
