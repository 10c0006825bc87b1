/**
 * Shows a chart of one column of received data. The x axis is the time or the row number.
 * When the user zooms in, the chart loads the selected range again at a higher resolution.
 */
import { LineChart } from 'lucide-react';
import { useState } from 'react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { ReceivedView } from '../../../core/operations/purchases.ts';
import type { TablePlace } from '../../../core/operations/tables.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { Chart, EmptyState, formatCount, formatTime, Query, Select, Stack, Text } from '../../ui/index.ts';
import { askedRange } from './asked-range.ts';
import { seriesFacts } from './series-facts.ts';

/** The chart groups the readings into this many intervals (buckets). That is about one bucket per pixel on common screens. */
const BUCKETS = 1200;

export function ReceivedChart({ received: { columns, offerId }, place }: { readonly received: ReceivedView; readonly place: TablePlace }) {
  const { data: offer } = useCall('offer.get', { offerId });
  const t = useTexts('received');
  const numbers = columns.filter(({ type }) => type === 'number');
  const [picked, setSource] = useState<number>();
  const source = picked ?? (numbers.find((each) => offer && askedRange(offer, each)) ?? numbers[0])?.source ?? -1;
  const [range, setRange] = useState<readonly [number, number] | null>(null);
  const [from, to] = range ?? [null, null];
  const series = useCall('table.series', { place, source, from, to, buckets: BUCKETS }, { enabled: source >= 0, keepPrevious: true });
  const column = numbers.find((candidate) => candidate.source === source);
  if (column === undefined) return <EmptyState icon={<LineChart />} title={t('noNumbersTitle')} text={t('noNumbersText')} />;
  return (
    <Stack gap={4}>
      {numbers.length > 1 && (
        <Select
          label={t('column')}
          value={String(source)}
          onChange={(chosen) => {
            setSource(Number(chosen));
            setRange(null);
          }}
          options={numbers.map(({ source: id, name, unit }) => ({ id: String(id), label: columnName({ title: name, unit }) }))}
        />
      )}
      <Query result={series}>
        {(shown) => (
          <Drawn
            series={shown}
            asked={offer && askedRange(offer, shown.column)}
            onRange={(first, last) => setRange(first === null || last === null ? null : [first, last])}
          />
        )}
      </Query>
    </Stack>
  );
}

function Drawn({
  series,
  asked,
  onRange,
}: {
  readonly series: ResponseOf<'table.series'>;
  readonly asked: ReturnType<typeof askedRange>;
  readonly onRange: (from: number | null, to: number | null) => void;
}) {
  const t = useTexts('received');
  const language = useLanguage();
  const facts = seriesFacts(series);
  const number = new Intl.NumberFormat(language, { maximumSignificantDigits: 15 });
  const along = (place: number) => (series.axis === 'time' ? formatTime(place, language) : formatCount(Math.round(place), language));
  const { least, greatest, from, to } = facts;
  const unit = series.column.unit === '' ? '' : ` ${unitForPeople(series.column.unit)}`;
  const description =
    least === null || greatest === null || from === null || to === null
      ? t('nothingHere')
      : t('description', {
          name: series.column.name,
          least: `${number.format(least)}${unit}`,
          greatest: `${number.format(greatest)}${unit}`,
          from: along(from),
          to: along(to),
        });
  return (
    <Stack gap={2}>
      <Chart
        label={series.column.name}
        description={description}
        axis={series.axis}
        at={series.at}
        minimum={series.minimum}
        maximum={series.maximum}
        unit={series.column.unit}
        asked={asked}
        onRange={onRange}
      />
      <div aria-live="polite">
        <Text size="small" tone="quiet">
          {description} {t('zoomHint')}
        </Text>
      </div>
    </Stack>
  );
}
