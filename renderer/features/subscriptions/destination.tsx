/**
 * A buyer's subscription, or a fleet of many machines, can write the readings that it receives to a destination: a Delta table in a folder
 * or an S3 bucket, or (for a subscription) a CSV file. These components show whether that table is complete, and let the user choose it and
 * set how long data is kept. `holder` is the subscription or fleet.
 */

import { FolderOpen } from 'lucide-react';
import { useState } from 'react';
import { isCsvPath, KEEP_DAYS_MAX } from '../../../core/platform/operations/destination.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  ButtonRow,
  Checkbox,
  KeyValueList,
  Notice,
  Section,
  Select,
  Switch,
  TaskProgress,
  TextField,
  toastError,
} from '../../ui/index.ts';
import { DecisionDialog, reveal } from '../catalogue/decision-dialog.tsx';
import { BucketFields, bucketOf, isFilled } from './bucket-fields.tsx';
import { isFleet, refOf, type Saving, type TableHolder, useSaving } from './table-holder.ts';

interface HolderProps {
  readonly holder: TableHolder;
}

function tableState(holder: TableHolder): { readonly key: string; readonly count: number } {
  const count = isFleet(holder) ? holder.machines.reduce((sum, { notInTable }) => sum + notInTable, 0) : holder.notInTable;
  if (count > 0) return { key: 'lacks', count };
  const hasError = isFleet(holder)
    ? holder.machines.some(({ paid, health }) => paid > 0 && health.cause === 'error')
    : holder.obstacle !== null;
  if (hasError) return { key: 'unknown', count };
  return { key: holder.paid === 0 ? 'waiting' : 'whole', count };
}

export function ShowFolder({ holder: { into, bucket } }: HolderProps) {
  const t = useTexts('subscriptions');
  if (into === null || bucket !== null) return null;
  return (
    <Button icon={<FolderOpen />} onPress={() => void call('file.show', { path: into }).catch(toastError)}>
      {t('into.show')}
    </Button>
  );
}

export function SavingStatus({ saving }: { readonly saving: Saving }) {
  if (!saving.running && saving.error === null) return null;
  return (
    <div ref={saving.running ? null : reveal}>
      <TaskProgress task={saving} />
    </div>
  );
}

export function Destination({ holder, saving }: HolderProps & { readonly saving: Saving }) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const { into, bucket, compact, keepDays } = holder;
  const { key, count } = tableState(holder);
  const [isChanging, setChanging] = useState(false);
  const items =
    into === null
      ? [{ label: t('into'), value: t('into.none'), help: t('into.none.help') }]
      : [
          { label: t('into'), value: into, ...(bucket !== null && { help: bucket.endpoint }) },
          { label: ofListings('state'), value: t(`table.${key}`, { count }) },
          { label: t('keep'), value: keepDays === null ? t('keep.all') : t('keep.days', { count: keepDays }) },
        ];
  return (
    <Section title={t('table')} gap={3}>
      <KeyValueList items={items} />
      {into !== null && (
        <ButtonRow size="small" onPress={() => setChanging(true)}>
          {t('keep.change')}
        </ButtonRow>
      )}
      {isChanging && <RetentionDialog holder={holder} onClose={() => setChanging(false)} />}
      {into !== null && !isCsvPath(into) && (
        <Switch
          isSelected={compact}
          isDisabled={saving.running}
          onChange={(isOn) => saving.start({ ...refOf(holder), compact: isOn })}
          help={t('compact.help')}
        >
          {t('compact')}
        </Switch>
      )}
    </Section>
  );
}

function RetentionDialog({ holder, onClose }: HolderProps & { readonly onClose: () => void }) {
  const t = useTexts('subscriptions');
  const saving = useSaving(holder);
  const [typed, setTyped] = useState(String(holder.keepDays ?? ''));
  const keepDays = typed === '' ? null : Number(typed);
  const isValid = keepDays === null || (/^\d+$/.test(typed) && keepDays >= 1 && keepDays <= KEEP_DAYS_MAX);
  const save = () => saving.run({ ...refOf(holder), keepDays });
  return (
    <DecisionDialog title={t('keep')} confirmLabel={t('keep.confirm')} onConfirm={isValid ? save : null} onClose={onClose}>
      <TextField
        label={t('keep.field')}
        help={t('keep.help')}
        value={typed}
        maxLength={5}
        onChange={(text) => setTyped(text.trim())}
        problem={isValid ? null : t('keep.invalid', { most: KEEP_DAYS_MAX })}
      />
      {keepDays !== null && <Notice kind="warning">{t('keep.warning')}</Notice>}
    </DecisionDialog>
  );
}

export const deltaKinds = ['table', 'bucket'] as const;
const allKinds = [...deltaKinds, 'csv'] as const;
type Kind = (typeof allKinds)[number];

export function DestinationDialog({ holder, onClose }: HolderProps & { readonly onClose: () => void }) {
  const t = useTexts('subscriptions');
  const saving = useSaving(holder);
  const { fields, confirmLabel, isComplete, request } = useDestinationChoice(
    holder,
    isFleet(holder) ? deltaKinds : allKinds,
    isFleet(holder) && holder.compact,
  );
  // Default to `compact: false` explicitly, because a fleet's new table would otherwise inherit the setting of its old table.
  const save = () => saving.run({ ...refOf(holder), ...(isFleet(holder) && { compact: false }), ...request });
  return (
    <DecisionDialog title={t('into.other')} confirmLabel={confirmLabel} onConfirm={isComplete ? save : null} onClose={onClose}>
      {saving.running && <TaskProgress task={saving} />}
      {fields}
    </DecisionDialog>
  );
}

/**
 * Provides the form fields that choose the kind of destination.
 * After the form is submitted, Electron's main process asks the user for the path or for the bucket's secret key.
 */
export function useDestinationChoice(current: Pick<TableHolder, 'into' | 'bucket'>, kinds: readonly Kind[], compactsByDefault: boolean) {
  const t = useTexts('subscriptions');
  const { into } = current;
  const [kind, setKind] = useField<Kind>('destination.kind', current.bucket === null ? 'table' : 'bucket');
  const [bucket, setBucket] = useField('destination.bucket', () => bucketOf(current));
  const [compacts, setCompacts] = useState(compactsByDefault);
  const isBucket = kind === 'bucket';
  const fields = (
    <>
      {into !== null && !(isBucket && bucket.address === into) && <Notice kind="warning">{t('into.ends', { into })}</Notice>}
      <Select
        label={t('into.kind')}
        value={kind}
        onChange={(id) => setKind(kinds.find((each) => each === id) ?? kind)}
        options={kinds.map((id) => ({ id, label: t(`into.${id}.name`) }))}
        help={t(`into.${kind}.help`)}
      />
      {isBucket && <BucketFields bucket={bucket} onChange={setBucket} />}
      {kind !== 'csv' && (
        <Checkbox isSelected={compacts} onChange={setCompacts} help={t('compact.help')}>
          {t('compact.new')}
        </Checkbox>
      )}
    </>
  );
  return {
    fields,
    confirmLabel: t(`into.${kind}.confirm`),
    isComplete: !isBucket || isFilled(bucket),
    request: { into: kind, ...(isBucket && { bucket }), ...(compacts && { compact: 'if-new' as const }) },
  };
}
