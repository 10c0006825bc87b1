/**
 * The dialog that asks the network's operator to confirm a public name for a gateway, an unattended computer that trades for this profile.
 * The user must first acknowledge what the name reveals to other members.
 */
import { useState } from 'react';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, Notice, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';

interface DialogProps {
  readonly number: number;
  readonly suggestion: string;
  readonly onClose: () => void;
}

export function GatewayNameDialog({ number, suggestion, onClose }: DialogProps) {
  const t = useTexts('names');
  const ofGateways = useTexts('gateways');
  const [name, setName] = useState(suggestion);
  const [isUnderstood, setUnderstood] = useState(false);
  const request = async () => void (await call('naming.request', { name, pseudonyms: [], delegates: [number] }));
  const isReady = name.trim() !== '' && isUnderstood;
  return (
    <DecisionDialog title={t('ask.title')} confirmLabel={t('ask.send')} onConfirm={isReady ? request : null} onClose={onClose}>
      <TextField label={t('ask.name')} value={name} onChange={setName} placeholder={t('ask.example')} help={t('ask.help')} autoFocus />
      <Notice kind="warning" title={t('reveals')}>
        {ofGateways('naming.reveals')}
      </Notice>
      <Checkbox isSelected={isUnderstood} onChange={setUnderstood}>
        {t('ask.understood')}
      </Checkbox>
    </DecisionDialog>
  );
}
