/**
 * The second step of connecting a machine, shown once the connection works. The user ticks the values to record, and saves the result as a
 * source: a named connection whose readings Vouchsafe collects. The same step edits an existing source.
 */

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Lock, LockOpen } from 'lucide-react';
import { useState } from 'react';
import { DAY_MS } from '../../../core/base/durations.ts';
import type { ConnectionView } from '../../../core/features/sources/operations/machines.ts';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Badge, Button, ErrorPanel, NumberSelect, ProgressBar, Row, Stack, Text, TextField } from '../../ui/index.ts';
import { Fields } from '../listings/fields.tsx';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import styles from './machines.module.css';
import { FOUND, TimeField } from './rule-fields.tsx';
import type { Connecting } from './use-connection.ts';
import { type Picks, ValuePicker } from './value-picker.tsx';

const historyChoicesMs = [3_600_000, DAY_MS, 7 * DAY_MS, 30 * DAY_MS];

interface StepProps {
  readonly source: SourceView | undefined;
  readonly connection: ConnectionView;
  readonly connecting: Connecting;
  readonly picks: Picks;
  readonly onPicks: (picks: Picks) => void;
  readonly onBack: () => void;
  readonly onStored: (name: string) => void;
}

export function ValuesStep({ source, connection, connecting, picks, onPicks, onBack, onStored }: StepProps) {
  const t = useTexts('machines');
  const queries = useQueryClient();
  const keep = useKeepRunningChoice();
  const { connectionId, address, kind } = connection;
  const [name, setName] = useField('machine.name', source?.name ?? '');
  const [timeField, setTimeField] = useState(source?.machine?.timeField ?? FOUND);
  const [pastMs, setPastMs] = useField('machine.pastMs', 0);
  const [listedFields, setListedFields] = useState<readonly string[]>([]);
  const timeFields = [...[...picks.values()].flatMap((item) => item.timeFields), ...listedFields];
  // Reconnects when the user chooses which field of a message holds its timestamp.
  // A message whose timestamp is ambiguous shows no values in the tree, so the messages must be read again with the chosen field.
  const chooseTime = (field: string) => {
    if (field === timeField || connecting.isRunning) return;
    setTimeField(field);
    const request = { to: { connectionId }, access: {}, timeField: field === FOUND ? null : field };
    connecting.connect(request, { onSettled: (next) => next?.failure === null || onBack() });
  };
  const storing = useMutation({
    mutationFn: async () => {
      const choice = { name: name.trim(), url: address, connectionId, picks: [...picks.keys()] };
      const time = timeField !== FOUND && { timeField };
      if (source !== undefined) await call('source.change', { ...choice, timeField: null, ...time });
      else await call('source.add', { ...choice, ...time, ...(pastMs > 0 && { historyFromMs: Date.now() - pastMs }) });
      if (source === undefined) keep.save();
      await queries.invalidateQueries({ queryKey: ['source.list'] });
      return choice.name;
    },
  });
  const missing = picks.size === 0 && kind === 'opcua' ? 'missing.ticks' : name.trim() === '' ? 'missing.name' : null;
  return (
    <Stack gap={4}>
      <Connected connection={connection} onBack={onBack} />
      {connecting.isRunning && <ProgressBar label={t('loading')} value={null} />}
      <div hidden={connecting.isRunning}>
        <ValuePicker connection={connection} picks={picks} onChange={onPicks} onTimeFields={setListedFields} />
      </div>
      <Fields>
        {source === undefined && (
          <TextField label={t('name')} value={name} onChange={setName} maxLength={80} placeholder={t('name.example')} />
        )}
        {kind === 'opcua' && source === undefined && <HistoryField value={pastMs} onChange={setPastMs} />}
        {(kind === 'mqtt' || source !== undefined) && <TimeField kind={kind} fields={timeFields} value={timeField} onChange={chooseTime} />}
      </Fields>
      {source === undefined && keep.field}
      <ErrorPanel error={storing.error} compact />
      <Row justify="end" gap={4} wrap>
        {missing !== null && <Text tone="quiet">{t(missing)}</Text>}
        <Button
          kind="primary"
          busy={storing.isPending}
          isDisabled={missing !== null || connecting.isRunning}
          onPress={() => storing.mutate(undefined, { onSuccess: onStored })}
        >
          {t(source === undefined ? 'store' : 'store.change')}
        </Button>
      </Row>
    </Stack>
  );
}

function Connected({ connection: { address, isEncrypted }, onBack }: Pick<StepProps, 'connection' | 'onBack'>) {
  const t = useTexts('machines');
  return (
    <Row justify="between" wrap>
      <Row wrap>
        <span className={styles.address}>{address}</span>
        <Badge tone={isEncrypted ? 'success' : 'warning'} icon={isEncrypted ? <Lock /> : <LockOpen />}>
          {t(isEncrypted ? 'encrypted' : 'notEncrypted')}
        </Badge>
      </Row>
      <Button size="small" kind="quiet" onPress={onBack}>
        {t('back')}
      </Button>
    </Row>
  );
}

function HistoryField({ value, onChange }: { readonly value: number; readonly onChange: (ms: number) => void }) {
  const t = useTexts('machines');
  const language = useLanguage();
  return (
    <NumberSelect
      label={t('past')}
      value={value}
      onChange={onChange}
      values={[0, ...historyChoicesMs]}
      labelOf={(ms) => (ms === 0 ? t('past.none') : localDuration(ms, language))}
      help={t('past.help')}
    />
  );
}
