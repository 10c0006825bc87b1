/** Says which of this computer's validators are recovering lost votes. The operator can let them go on without a missing company. */
import { useState } from 'react';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { call, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ConfirmDialog, ErrorPanel, Notice } from '../../ui/index.ts';

export function Recoveries() {
  const t = useTexts('network');
  const localize = useLocalizedText();
  const { data, error, refetch } = useCall('validator.recoveries', {}, { everyMs: 3_000 });
  // The dialog keeps the recovery that the operator has seen, so the decision cannot apply to a later one.
  const [asked, setAsked] = useState<ResponseOf<'validator.recoveries'>[number] | null>(null);
  return (
    <>
      <ErrorPanel error={error} compact />
      {data?.map((recovery) => (
        <Notice
          key={recovery.ids[0]}
          kind="warning"
          title={t('recovery.title', { network: recovery.networkName })}
          action={<Button onPress={() => setAsked(recovery)}>{t('recovery.ask')}</Button>}
        >
          {recovery.companies !== null && t('recovery.awaited', { companies: localize(recovery.companies) })} {t('recovery.text')}
        </Notice>
      ))}
      {asked !== null && (
        <ConfirmDialog
          isOpen
          onClose={() => setAsked(null)}
          title={t('recovery.question')}
          confirmLabel={t('recovery.confirm')}
          danger
          onConfirm={() => call('validator.stopWaiting', { ids: asked.ids }).then(() => refetch())}
        >
          {asked.companies !== null && <p>{t('recovery.awaited', { companies: localize(asked.companies) })}</p>}
          <p>{t('recovery.loss')}</p>
          <p>{t('recovery.fork')}</p>
        </ConfirmDialog>
      )}
    </>
  );
}
