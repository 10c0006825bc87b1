/** Lists the parts that have no findings. An owner makes such a part as a new dataset, and a buyer saves it as a file. */
import { useState } from 'react';
import { exportFormats } from '../../../core/dataset/table/exported.ts';
import type { ViewerOutline } from '../../../core/platform/operations/viewer.ts';
import type { CleanPart } from '../../../core/proofs/quality-report/report.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { localeOf } from '../../../electron/language.ts';
import { useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, formatCount, MenuButton, Row, Stack } from '../../ui/index.ts';
import { NewPart } from '../parts/make-part.tsx';
import { emptyPartDraft, typedTime, zoneName, zoneOfDataset } from '../parts/part-draft.ts';
import { ExportStatus } from '../subscriptions/export-dialog.tsx';
import type { NamedSubject } from '../viewer/lines.ts';

interface PartsProps extends NamedSubject {
  readonly parts: readonly CleanPart[];
  readonly outline: ViewerOutline;
  readonly dataset: DatasetView | undefined;
}

export function CleanParts({ parts, subject, name, outline, dataset }: PartsProps) {
  const t = useTexts('quality');
  const ofParts = useTexts('parts');
  const ofReceived = useTexts('received');
  const language = useLanguage();
  const [chosen, setChosen] = useState<CleanPart | null>(null);
  const exporting = useTask('viewer.export');
  const zone = zoneOfDataset(outline);
  const times = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium', timeStyle: 'short', timeZone: zoneName(zone) });
  const typed = (ms: number | null) => (ms === null ? '' : typedTime(ms, zone, language));
  const describe = ({ columns, fromMs, toMs, rows }: CleanPart) => {
    const size = { count: columns.length, rows: formatCount(rows, language) };
    if (fromMs === null) return t('part.columns', size);
    return t('part.period', { ...size, period: times.formatRange(fromMs, toMs ?? outline.extent?.to ?? fromMs) });
  };
  const formatsOf = ({ columns, fromMs, toMs }: CleanPart) =>
    exportFormats.map((format) => ({
      id: format,
      label: ofReceived(`format.${format}`),
      onAction: () => exporting.start({ subject, name, series: columns.map(String), from: fromMs, to: toMs, format }),
    }));
  if (parts.length === 0) return t('part.none');
  return (
    <Stack gap={2}>
      {parts.map((part) => (
        <Row key={part.fromMs} wrap justify="between">
          <p>{describe(part)}</p>
          {dataset === undefined ? (
            <MenuButton label={t('part.save')} size="small" items={formatsOf(part)} />
          ) : (
            <Button size="small" onPress={() => setChosen(part)}>
              {ofParts('make')}
            </Button>
          )}
        </Row>
      ))}
      <ExportStatus exporting={exporting} />
      {dataset !== undefined && chosen !== null && (
        <NewPart
          dataset={dataset}
          first={{ ...emptyPartDraft, columns: chosen.columns, from: typed(chosen.fromMs), before: typed(chosen.toMs) }}
          onClose={() => setChosen(null)}
        />
      )}
    </Stack>
  );
}
