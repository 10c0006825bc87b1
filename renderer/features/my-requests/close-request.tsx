/** The menu with which a buyer closes one of its open requests for data. A dialog asks for confirmation first. */
import { CircleOff } from 'lucide-react';
import { useState } from 'react';
import type { RequirementView } from '../../../core/trade/operations/requests.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ConfirmDialog, Menu, toast } from '../../ui/index.ts';

export function CloseRequest({ requirement: { requestId, closable } }: { readonly requirement: RequirementView }) {
  const t = useTexts('my-requests');
  const [isAsking, setAsking] = useState(false);
  const closing = useAction('requirement.close');
  return (
    <>
      {closable && (
        <Menu
          label={t('moreForRequest')}
          items={[{ label: t('close'), icon: <CircleOff />, danger: true, onAction: () => setAsking(true) }]}
        />
      )}
      <ConfirmDialog
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        title={t('closeTitle')}
        confirmLabel={t('close')}
        danger
        onConfirm={async () => {
          await closing.run({ requestId });
          toast({ kind: 'success', text: t('closed') });
        }}
      >
        <p>{t('closeText')}</p>
        <p>{t('closeConsequence')}</p>
      </ConfirmDialog>
    </>
  );
}
