/** The form with which the operator sends coins to any address. */

import { useState } from 'react';
import { typedHex } from '../../../core/base/typed-text.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Form, Row, Stack, Text, TextField } from '../../ui/index.ts';
import { usePayment } from '../members/payment.tsx';
import { useTypedCoins } from '../members/typed-coins.ts';
import styles from '../network/network.module.css';

export function Funding({ networkId }: { readonly networkId: string }) {
  const t = useTexts('network');
  const payment = usePayment(networkId);
  return (
    <Stack gap={4}>
      <Text tone="quiet">{t('fundLead')}</Text>
      <FundingForm
        key={payment.formKey}
        busy={payment.isRunning}
        onSubmit={(address, wei) => payment.ask({ address, name: address, wei })}
      />
      {payment.view}
    </Stack>
  );
}

function FundingForm({ busy, onSubmit }: { readonly busy: boolean; readonly onSubmit: (address: string, wei: string) => void }) {
  const t = useTexts('network');
  const [address, setAddress] = useState('');
  const [typed, setTyped] = useState('');
  const to = typedHex(address, 20);
  const { wei: amount, meaning, advice } = useTypedCoins(typed);
  const isAmount = amount !== null && amount > 0n;
  const submit = () => {
    if (to !== null && isAmount) onSubmit(to, String(amount));
  };
  return (
    <Form onSubmit={submit} gap={4}>
      <div className={styles.funding}>
        <TextField
          label={t('fundAddress')}
          value={address}
          onChange={setAddress}
          mono
          placeholder="0x…"
          problem={address !== '' && to === null ? t('problem.address') : null}
        />
        <TextField
          label={t('fundAmount')}
          value={typed}
          onChange={setTyped}
          suffix={t('coins')}
          problem={isAmount || typed === '' ? null : (advice ?? t('problem.amount'))}
        />
      </div>
      <Row wrap>
        <Button kind="primary" type="submit" isDisabled={to === null || !isAmount} busy={busy}>
          {t('fundSend')}
        </Button>
        {isAmount && <Text tone="quiet">{meaning}</Text>}
      </Row>
    </Form>
  );
}
