/** The table that a subscription's deliveries go into: its state, and the dialog that chooses it. */
import { useState } from 'react';
import { isCsvPath, KEEP_DAYS_MAX } from '../../../core/operations/destination.ts';
import type { SubscriptionView } from '../../../core/operations/subscriptions.ts';
import { type Task, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Checkbox, KeyValueList, Notice, Row, Section, Select, Stack, Switch, TaskProgress, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { BucketFields, bucketOf, isFilled } from './bucket-fields.tsx';

interface Shown {
  readonly subscription: SubscriptionView;
}

function tableState({ notInTable, obstacle, paid }: SubscriptionView): string {
  if (notInTable > 0) return 'lacks';
  if (obstacle !== null) return 'unknown';
  return paid === 0 ? 'waiting' : 'whole';
}

export function Destination({ subscription, saving }: Shown & { readonly saving: Task<'subscription.into'> }) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const { subscriptionId, into, bucket, compact, notInTable, keepDays } = subscription;
  const [isChanging, setChanging] = useState(false);
  const items =
    into === null
      ? [{ label: t('into'), value: t('into.none'), help: t('into.none.help') }]
      : [
          { label: t('into'), value: into, ...(bucket !== null && { help: bucket.endpoint }) },
          { label: ofListings('state'), value: t(`table.${tableState(subscription)}`, { count: notInTable }) },
          { label: t('keep'), value: keepDays === null ? t('keep.all') : t('keep.days', { count: keepDays }) },
        ];
  return (
    <Section title={t('table')}>
      <Stack gap={3}>
        <KeyValueList items={items} />
        {into !== null && (
          <Row>
            <Button size="small" onPress={() => setChanging(true)}>
              {t('keep.change')}
            </Button>
          </Row>
        )}
        {isChanging && <KeepDialog subscription={subscription} onClose={() => setChanging(false)} />}
        {into !== null && !isCsvPath(into) && (
          <Switch
            isSelected={compact}
            isDisabled={saving.running}
            onChange={(isOn) => saving.start({ subscriptionId, compact: isOn })}
            help={t('compact.help')}
          >
            {t('compact')}
          </Switch>
        )}
      </Stack>
    </Section>
  );
}

function KeepDialog({ subscription, onClose }: Shown & { readonly onClose: () => void }) {
  const t = useTexts('subscriptions');
  const saving = useTask('subscription.into');
  const [typed, setTyped] = useState(String(subscription.keepDays ?? ''));
  const keepDays = typed === '' ? null : Number(typed);
  const isValid = keepDays === null || (/^\d+$/.test(typed) && keepDays >= 1 && keepDays <= KEEP_DAYS_MAX);
  const save = () => saving.run({ subscriptionId: subscription.subscriptionId, keepDays });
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

const kinds = ['table', 'bucket', 'csv'] as const;

export function DestinationDialog({ subscription, onClose }: Shown & { readonly onClose: () => void }) {
  const t = useTexts('subscriptions');
  const saving = useTask('subscription.into');
  const { subscriptionId, into } = subscription;
  const [kind, setKind] = useState<(typeof kinds)[number]>(subscription.bucket === null ? 'table' : 'bucket');
  const [bucket, setBucket] = useState(() => bucketOf(subscription));
  const [compacts, setCompacts] = useState(true);
  const isBucket = kind === 'bucket';
  const save = () => saving.run({ subscriptionId, into: kind, ...(isBucket && { bucket }), ...(compacts && { compact: 'if-new' }) });
  return (
    <DecisionDialog
      title={t('into.other')}
      confirmLabel={t(`into.${kind}.confirm`)}
      onConfirm={isBucket && !isFilled(bucket) ? null : save}
      onClose={onClose}
    >
      {saving.running && <TaskProgress task={saving} />}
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
    </DecisionDialog>
  );
}
