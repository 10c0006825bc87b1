/**
 * The dialog in which a network's operator confirms a negative decision and enters its reason: refusing an application, revoking a
 * membership, or refusing a member's public name.
 */
import { useState } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Dialog, DialogButtons, TextField } from '../../ui/index.ts';

interface DecisionProps {
  readonly outcome: 'refuse' | 'revoke' | 'refuseName';
  readonly name: string;
  readonly onClose: () => void;
  readonly onDecide: (reason: string) => void;
}

export function Decision({ outcome, name, onClose, onDecide }: DecisionProps) {
  const t = useTexts('members');
  const [reason, setReason] = useState('');
  return (
    <Dialog
      isOpen
      onClose={onClose}
      size="small"
      title={t(`ask.${outcome}`, { name })}
      footer={
        <DialogButtons onCancel={onClose} kind="danger" onPress={() => onDecide(reason.trim())}>
          {t(outcome)}
        </DialogButtons>
      }
      gap={4}
    >
      <p>{t(`ask.${outcome}.text`, { name })}</p>
      <TextField label={t('reason')} value={reason} onChange={setReason} maxLength={500} help={t('reasonHelp')} />
    </Dialog>
  );
}
