/** Draws the newest readings of a source, one series at a time. */
import { useState } from 'react';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Chart, Query, Select, Stack, Text } from '../../ui/index.ts';
import { withoutShortGaps } from './short-gaps.ts';

const REFRESH_MS = 5000;
const STEPS = 120;

interface LiveProps {
  readonly source: string;
  readonly columns: readonly { readonly series: string; readonly title: string; readonly unit: string }[];
  readonly spanMs: number;
}

export function LiveChart({ source, columns, spanMs }: LiveProps) {
  const t = useTexts('feeds');
  const ofPreviews = useTexts('previews');
  const [chosen, setChosen] = useState<string>();
  const column = columns.find(({ series }) => series === chosen) ?? columns[0];
  const recent = useCall(
    'source.recent',
    { name: source, series: column === undefined ? [] : [column.series], spanMs, steps: STEPS },
    { enabled: column !== undefined, everyMs: REFRESH_MS },
  );
  if (column === undefined) return null;
  const options = columns.map(({ series, title }) => ({ id: series, label: title }));
  return (
    <Stack gap={2}>
      {options.length > 1 && (
        <Select label={ofPreviews('chart.of')} hideLabel value={column.series} onChange={setChosen} options={options} />
      )}
      <Query result={recent}>
        {({ timesMs, series: [drawn] }) =>
          drawn?.mean.some((value) => value !== null) ? (
            <Chart
              label={column.title}
              unit={column.unit}
              description={ofPreviews('chart.description', { column: column.title })}
              axis="time"
              {...withoutShortGaps(timesMs, drawn)}
            />
          ) : (
            <Text tone="quiet">{t('chart.none')}</Text>
          )
        }
      </Query>
    </Stack>
  );
}
