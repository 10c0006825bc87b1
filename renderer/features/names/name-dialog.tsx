/**
 * The dialog in which a member asks the network's operators to confirm a company name for one of its pseudonyms.
 * It warns what other members can learn from such a name.
 * A profile can have a delegate, an extra pseudonym that works unattended.
 * The first pseudonym funds the delegate, so a name for the first pseudonym is also requested for the delegate.
 */
import { useState } from 'react';
import type { IdentityView } from '../../../core/platform/operations/identity.ts';
import { call } from '../../api/client.ts';
import { useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, Notice, Select, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';

interface NameDialogProps {
  readonly choices: IdentityView['pseudonyms'];
  readonly suggestion: string;
  readonly onClose: () => void;
}

export function NameDialog({ choices, suggestion, onClose }: NameDialogProps) {
  const t = useTexts('names');
  const ofSettings = useTexts('settings');
  const localDelegateAddress = useProfile()?.delegate;
  const [name, setName] = useState(suggestion);
  const [chosen, setChosen] = useState<string | null>(null);
  const [isUnderstood, setUnderstood] = useState(false);
  const hasDelegate = chosen === '0';
  const request = async () => {
    const all = hasDelegate ? await call('delegate.list', {}) : [];
    const delegates = all
      .filter(({ address, state }) => address === localDelegateAddress && state === 'working')
      .map(({ number }) => number);
    await call('naming.request', { name, pseudonyms: [Number(chosen)], delegates });
  };
  const choose = (index: string) => {
    setChosen(index);
    setUnderstood(false);
  };
  const isReady = name.trim() !== '' && chosen !== null && isUnderstood;
  return (
    <DecisionDialog title={t('ask.title')} confirmLabel={t('ask.send')} onConfirm={isReady ? request : null} onClose={onClose}>
      <TextField label={t('ask.name')} value={name} onChange={setName} placeholder={t('ask.example')} help={t('ask.help')} autoFocus />
      <Select
        label={t('ask.pseudonym')}
        value={chosen}
        onChange={choose}
        options={choices.map(({ index }) => ({ id: String(index), label: ofSettings('pseudonym', { number: index + 1 }) }))}
        help={t('ask.pseudonym.help')}
      />
      <Notice kind="warning" title={t('reveals')} gap={2}>
        <p>{t('reveals.trades')}</p>
        {hasDelegate && <p>{t('reveals.delegate')}</p>}
        <p>{t('reveals.payments')}</p>
        <p>{t('reveals.others')}</p>
      </Notice>
      <Checkbox isSelected={isUnderstood} onChange={setUnderstood}>
        {t('ask.understood')}
      </Checkbox>
    </DecisionDialog>
  );
}
