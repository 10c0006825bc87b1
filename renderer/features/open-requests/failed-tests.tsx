/** Shows an owner where its data fails a request's quality tests: a chart that marks the faults, and a list of the first ones. */
import { useMemo } from 'react';
import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import { askedPeriod } from '../../../core/proofs/conditions/asked-period.ts';
import { unitAsked } from '../../../core/proofs/conditions/requirement.ts';
import { describeFound, describePart, describeReadings, FAULTS_LISTED, type Fault } from '../../../core/proofs/quality/findings.ts';
import { describeTest } from '../../../core/proofs/quality/sentences.ts';
import type { ColumnView, DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { DryRunView, RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import { localeOf } from '../../../electron/language.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Card, Chart, formatCount, Query, Skeleton, Text } from '../../ui/index.ts';
import { zoneName, zoneOfDataset } from '../parts/part-draft.ts';
import { useReadings } from '../viewer/use-readings.ts';

const BUCKETS = 600;

interface FailedTestsProps {
  readonly words: RequirementDescriptionView;
  readonly dataset: DatasetView;
  /** The owner's changes to the part that was tried. */
  readonly cut: CutChoice;
  readonly result: DryRunView;
}

export function FailedTests({ words, dataset, cut, result }: FailedTestsProps) {
  const t = useTexts('open-requests');
  const localize = useLocalizedText();
  const language = useLanguage();
  const zone = zoneOfDataset(dataset);
  const times = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium', timeStyle: 'medium', timeZone: zoneName(zone) });
  const placeOf = ({ period, firstRow, lastRow }: Fault) => {
    if (period !== null) return `${times.formatRange(period.firstMs, period.lastMs)} (${zone.place})`;
    const rows = { first: formatCount(firstRow, language), last: formatCount(lastRow, language) };
    return t('tests.rows', { ...rows, count: lastRow - firstRow + 1 });
  };
  return words.slots.flatMap((slot, slotIndex) =>
    slot.tests?.map((test, index) => {
      const column = dataset.columns[result.slots[slotIndex]?.column ?? -1];
      const tried = result.slots[slotIndex]?.tests[index];
      if (column === undefined || tried === undefined || tried.holds) return null;
      const unit = unitAsked(slot);
      const key = `${slotIndex} ${index}`;
      return (
        <Card key={key} title={t('tests.title', { test: localize(describeTest(test, unit, words.slots)) })} gap={2}>
          <Text tone="danger">{t('row.yours', { found: localize(describeFound(test, unit, tried.found)) })}</Text>
          {tried.faults.slice(0, FAULTS_LISTED).map((fault) => (
            <Text key={`${fault.firstRow} ${fault.part}`}>
              {placeOf(fault)}: {fault.part && `${localize(describePart(fault.part))}, `}
              {localize(describeReadings(fault, unit))}
            </Text>
          ))}
          {tried.faults.length > FAULTS_LISTED && <Text tone="quiet">{t('tests.more')}</Text>}
          <MarkedChart words={words} dataset={dataset} cut={cut} column={column} faults={tried.faults} />
        </Card>
      );
    }),
  );
}

interface ChartProps extends Omit<FailedTestsProps, 'result'> {
  readonly column: ColumnView;
  readonly faults: readonly Fault[];
}

function MarkedChart({ words, dataset, cut, column, faults }: ChartProps) {
  const t = useTexts('open-requests');
  const hasTimes = dataset.columns.some(({ type }) => type === 'time');
  const asked = hasTimes ? askedPeriod(words) : {};
  const range = { from: cut.fromMs ?? asked.fromMs ?? null, to: cut.toMs ?? asked.latestMs ?? null };
  const subject = { kind: 'dataset', id: dataset.datasetId } as const;
  const { result } = useReadings([{ subject, series: [String(column.source)], ...range, buckets: BUCKETS }], false);
  const marks = useMemo(() => {
    if (!hasTimes) return faults.map(({ firstRow, lastRow }) => [firstRow, lastRow] as const);
    return faults.flatMap(({ period }) => (period === null ? [] : [[period.firstMs, period.lastMs] as const]));
  }, [faults, hasTimes]);
  return (
    <Query result={result}>
      {({ traces: [trace] }) =>
        trace === undefined ? (
          <Skeleton lines={4} />
        ) : (
          <Chart
            label={column.name}
            description={t('tests.chart', { column: column.name, count: marks.length })}
            unit={column.unit}
            axis={hasTimes ? 'time' : 'row'}
            at={trace.at}
            minimum={trace.least}
            maximum={trace.greatest}
            zone={zoneName(zoneOfDataset(dataset))}
            marks={marks}
          />
        )
      }
    </Query>
  );
}
