/** The form in which an operator changes how many pseudonyms a member may have. */
import { useState } from 'react';
import { NEWCOMER_PSEUDONYMS_MAX, PSEUDONYMS_MAX } from '../../../core/platform/rules/membership/pseudonym-limit.ts';
import { call, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, NumberField, Text, toast } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';

interface LimitProps {
  readonly networkId: string;
  readonly applicationId: string;
  readonly name: string;
  readonly onClose: () => void;
}

export function PseudonymLimitDialog({ networkId, applicationId, name, onClose }: LimitProps) {
  const t = useTexts('members');
  const stored = useCall('ownNetwork.pseudonymLimit', { networkId, applicationId });
  const [typed, setTyped] = useState(Number.NaN);
  const current = stored.data?.pseudonymsMax;
  const save = async () => {
    await call('ownNetwork.setPseudonymLimit', { networkId, applicationId, pseudonymsMax: typed });
    await stored.refetch();
    toast({ kind: 'success', text: t('limit.saved', { name, limit: typed }) });
  };
  return (
    <DecisionDialog title={name} confirmLabel={t('limit.save')} onConfirm={Number.isNaN(typed) ? null : save} onClose={onClose}>
      <Text>{t('limit.text')}</Text>
      <ErrorPanel error={stored.error} compact />
      {current !== undefined && (
        <NumberField
          key={current}
          label={t('limit')}
          min={NEWCOMER_PSEUDONYMS_MAX}
          max={PSEUDONYMS_MAX}
          initial={current}
          onChange={setTyped}
        />
      )}
    </DecisionDialog>
  );
}
