/**
 * The chart and fields in which an owner chooses the time range of a part, which is an extract of a dataset.
 * The owner can also reduce the part to one row per interval, such as hourly means.
 */

import { DAY_MS } from '../../../core/base/durations.ts';
import { type CutChoice, takes } from '../../../core/dataset/table/cut-choice.ts';
import type { ColumnView, DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Button, Hint, NumberSelect, PeriodChart, Query, Select, Skeleton, TextField, useSettled } from '../../ui/index.ts';
import { useReadings } from '../viewer/use-readings.ts';
import { draggedPeriod, type PartDraft, type PartReading, zoneName, zoneOfDataset } from './part-draft.ts';
import styles from './parts.module.css';
import { useZoneLabel } from './zone-label.ts';

const intervalsMs = [1, 10, 60, 300, 600, 900, 1800, 3600, 6 * 3600].map((seconds) => seconds * 1000).concat(DAY_MS);
const BUCKETS = 600;

interface PickerProps {
  readonly dataset: DatasetView;
  /** The column that the chart shows. A dataset without numbers has no chart. */
  readonly drawn: ColumnView | undefined;
  readonly draft: PartDraft;
  readonly reading: PartReading;
  /** If the part is for an offer, the owner's selection narrowed to the time range that the buyer has requested. */
  readonly limited: CutChoice | undefined;
  /** False if the selection does not yield a valid part. The chart then shows the whole dataset. */
  readonly hasRows: boolean;
  readonly onChange: (change: Partial<PartDraft>) => void;
}

export function PeriodPicker(props: PickerProps) {
  const { dataset, drawn, draft, reading, onChange } = props;
  const t = useTexts('parts');
  const language = useLanguage();
  const zoneLabel = useZoneLabel(dataset);
  const field = (name: 'from' | 'before') => {
    const found = reading.problems[name];
    const spellings = new Intl.ListFormat(language, { type: 'disjunction' }).format(found?.suggestions ?? []);
    return (
      <TextField
        label={t(`period.${name}`)}
        value={draft[name]}
        placeholder={t(props.limited === undefined ? `period.${name}-empty` : 'period.asked')}
        onChange={(typed) => onChange({ [name]: typed })}
        problem={found ? `${t(`period.${found.problem}`)} ${spellings && t('period.suggestion', { spellings })}` : null}
      />
    );
  };
  return (
    <fieldset className={styles.picker}>
      <legend className={styles.legend}>{t('period')}</legend>
      {drawn !== undefined && <Readings {...props} drawn={drawn} />}
      <Hint>{t('period.help', { zone: zoneLabel })}</Hint>
      <div className={styles.fields}>
        {field('from')}
        {field('before')}
        <NumberSelect
          label={t('every')}
          value={draft.everyMs}
          onChange={(everyMs) => onChange({ everyMs })}
          values={[null, ...intervalsMs]}
          labelOf={(ms) => (ms === null ? t('every.row') : t('every.interval', { interval: localDuration(ms, language) }))}
        />
        {draft.everyMs !== null && (
          <Select
            label={t('take')}
            value={draft.take}
            onChange={(id) => onChange({ take: takes.find((take) => take === id) ?? draft.take })}
            options={takes.map((id) => ({ id, label: t(`take.${id}`) }))}
          />
        )}
      </div>
    </fieldset>
  );
}

/**
 * The chart on which the owner drags to select a time range.
 * It shows a margin of half the range's length on each side, so the next drag can both narrow and widen the range.
 */
function Readings({ dataset, drawn, draft, reading, limited, hasRows, onChange }: PickerProps & { readonly drawn: ColumnView }) {
  const language = useLanguage();
  const t = useTexts('parts');
  const zone = zoneOfDataset(dataset);
  const cut = limited ?? reading.cut;
  const ends = [cut?.toMs, cut?.latestMs].filter((end) => end !== undefined);
  const [fromMs, toMs] = useSettled([cut?.fromMs ?? null, ends.length === 0 ? null : Math.min(...ends)] as const);
  const margin = fromMs === null || toMs === null || !hasRows ? null : (toMs - fromMs) / 2;
  const range = margin === null ? { from: null, to: null } : { from: (fromMs ?? 0) - margin, to: (toMs ?? 0) + margin };
  const subject = { kind: 'dataset', id: dataset.datasetId } as const;
  const { result } = useReadings([{ subject, series: [String(drawn.source)], ...range, buckets: BUCKETS }], false);
  return (
    <Query result={result}>
      {({ traces: [trace] }) =>
        trace === undefined ? (
          <Skeleton lines={4} />
        ) : (
          <PeriodChart
            label={drawn.name}
            description={t('period.chart', { column: drawn.name })}
            unit={drawn.unit}
            axis="time"
            at={trace.at}
            minimum={trace.least}
            maximum={trace.greatest}
            zone={zoneName(zone)}
            period={[fromMs, toMs]}
            onPeriod={(from, to) => onChange(draggedPeriod(from, to, zone, language))}
            action={
              `${draft.from}${draft.before}` !== '' && (
                <Button size="small" onPress={() => onChange({ from: '', before: '' })}>
                  {t('period.whole')}
                </Button>
              )
            }
          />
        )
      }
    </Query>
  );
}
