/**
 * The setting that limits the transaction fees which a member pays.
 * It appears only if the network uses an external blockchain that charges fees. A network's own chain is free.
 */
import { useState } from 'react';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, ButtonRow, Dialog, ErrorPanel, Form, formatCoins, Text, TextField } from '../../ui/index.ts';
import { useTypedCoins } from '../members/typed-coins.ts';
import { Rows, SettingRow } from './rows.tsx';

export function FeeSettings() {
  const t = useTexts('fees');
  const language = useLanguage();
  const fees = useCall('fees.get', {});
  const [isChanging, setChanging] = useState(false);
  if (!fees.data?.chargesFees) return <ErrorPanel error={fees.error} />;
  const close = () => setChanging(false);
  return (
    <Rows>
      <SettingRow title={t('limit')} help={t('limit.help')}>
        <Text>{t('amount', { amount: formatCoins(fees.data.limit, language) })}</Text>
        <Button onPress={() => setChanging(true)}>{t('change')}</Button>
        <Dialog isOpen={isChanging} onClose={close} title={t('limit')}>
          <LimitForm onSaved={() => fees.refetch().then(close)} />
        </Dialog>
      </SettingRow>
    </Rows>
  );
}

function LimitForm({ onSaved }: { readonly onSaved: () => void }) {
  const t = useTexts('fees');
  const language = useLanguage();
  const save = useAction('fees.setLimit');
  const [typed, setTyped] = useState('');
  const { wei, advice } = useTypedCoins(typed);
  const submit = () => {
    // A failure is in `save.error`, which the panel below shows.
    if (wei !== null) save.run({ limit: String(wei) }).then(onSaved, () => undefined);
  };
  return (
    <Form onSubmit={submit} gap={3}>
      <TextField
        label={t('new')}
        value={typed}
        onChange={setTyped}
        help={wei === null ? t('new.help') : t('new.meaning', { amount: formatCoins(String(wei), language) })}
        problem={wei === null && typed !== '' ? (advice ?? t('new.invalid')) : null}
        autoFocus
      />
      <ErrorPanel error={save.error} />
      <ButtonRow kind="primary" type="submit" isDisabled={wei === null} busy={save.running}>
        {t('save')}
      </ButtonRow>
    </Form>
  );
}
