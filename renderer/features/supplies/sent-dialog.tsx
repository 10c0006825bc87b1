/** Lists the periods that a customer's machines have sent to their maker, and exports their readings. */
import { useState } from 'react';
import { type ExportFormat, exportFormats } from '../../../core/dataset/table/exported.ts';
import type { SentPeriodView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { useTask } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  Checkbox,
  Count,
  type DataColumn,
  DataTable,
  Dialog,
  Hint,
  Query,
  Select,
  Text,
  Time,
  TitleCell,
  type Tone,
  usePage,
} from '../../ui/index.ts';
import { Fields } from '../listings/fields.tsx';
import { rangeOf, StretchFields } from '../listings/stretch-fields.tsx';
import { typedDay } from '../listings/typed.ts';
import { ExportStatus } from '../subscriptions/export-dialog.tsx';
import styles from './sent-dialog.module.css';

interface Selection {
  readonly supply: string;
  /** Undefined for all machines. */
  readonly machines: string[] | undefined;
  readonly fromMs?: number;
  readonly untilMs?: number;
}

export function SentDialog({ onClose, ...chosen }: Selection & { readonly onClose: () => void }) {
  const t = useTexts('supplies');
  const ofReceived = useTexts('received');
  const ofSubscriptions = useTexts('subscriptions');
  const exporting = useTask('supply.export');
  const [hasRange, setHasRange] = useState(false);
  const [stretch, setStretch] = useState(() => ({ from: typedDay(Date.now()), to: typedDay(Date.now()) }));
  const [format, setFormat] = useState<ExportFormat>('csv');
  const range = rangeOf(stretch);
  const selection = hasRange ? range && { ...chosen, fromMs: range.fromMs, untilMs: range.toMs } : chosen;
  const save = (
    <Button
      kind="primary"
      busy={exporting.running}
      isDisabled={!selection}
      onPress={() => selection && exporting.start({ ...selection, format })}
    >
      {t('sent.export')}
    </Button>
  );
  return (
    <Dialog isOpen size="large" title={t('sent')} lead={t('sent.lead')} footer={save} onClose={onClose} gap={4}>
      <Checkbox isSelected={hasRange} onChange={setHasRange}>
        {t('sent.range')}
      </Checkbox>
      {hasRange && (
        <Fields>
          <StretchFields stretch={stretch} onChange={(changed) => setStretch({ ...stretch, ...changed })} />
        </Fields>
      )}
      {selection && <SentPeriods selection={selection} />}
      <Select
        label={ofSubscriptions('export.format')}
        value={format}
        onChange={(id) => setFormat(exportFormats.find((each) => each === id) ?? format)}
        options={exportFormats.map((id) => ({ id, label: ofReceived(`format.${id}`), detail: ofReceived(`formatDetail.${id}`) }))}
      />
      <ExportStatus exporting={exporting} />
    </Dialog>
  );
}

export function SentPeriods({ selection }: { readonly selection: Selection }) {
  const t = useTexts('supplies');
  const ofFleets = useTexts('fleets');
  const { result, pager } = usePage('supply.sent', selection, { limit: 48 });
  const columns: DataColumn<SentPeriodView>[] = [
    { header: t('sent.period'), cell: ({ startMs }) => <Time ms={startMs} /> },
    {
      header: ofFleets('machine'),
      cell: ({ machine, revision }) => <TitleCell title={machine}>{revision > 0 && t('sent.revision', { revision })}</TitleCell>,
    },
    { header: t('sent.rows'), width: '4rem', align: 'end', cell: ({ rows }) => rows !== null && <Count value={rows} /> },
    { header: t('sent.at'), secondary: true, cell: ({ sentAtMs }) => sentAtMs !== null && <Time ms={sentAtMs} /> },
    { header: t('state'), width: '1.5fr', cell: (period) => <SentState period={period} /> },
  ];
  return (
    <Query result={result}>
      {({ items }) => (
        <div className={styles.list}>
          <DataTable
            label={t('sent')}
            columns={columns}
            rows={items}
            rowKey={(period) => String(items.indexOf(period))}
            pager={pager}
            empty={<Text tone="quiet">{t('sent.none')}</Text>}
          />
        </div>
      )}
    </Query>
  );
}

const tones: Readonly<Partial<Record<SentPeriodView['state'], Tone>>> = { delivered: 'success', refused: 'warning' };

function SentState({ period: { state, reason, isRecorded, isKept } }: { readonly period: SentPeriodView }) {
  const t = useTexts('supplies');
  const localize = useLocalizedText();
  const notes = [reason !== null && localize(reason), isRecorded && t('sent.recorded'), !isKept && t('sent.gone')].filter(Boolean);
  return (
    <>
      <Badge tone={tones[state] ?? 'neutral'}>{t(`sent.state.${state}`)}</Badge>
      {notes.length > 0 && <Hint>{notes.join(' ')}</Hint>}
    </>
  );
}
