/** The form with which the operator sends coins to any address. */

import { useState } from 'react';
import { typedHex } from '../../../core/base/typed-text.ts';
import { useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, Form, formatCoins, Row, Stack, TaskProgress, Text, TextField, toast } from '../../ui/index.ts';
import { useTypedCoins } from '../members/typed-coins.ts';
import styles from '../network/network.module.css';

export function Funding({ networkId }: { readonly networkId: string }) {
  const t = useTexts('network');
  const language = useLanguage();
  const funding = useTask('ownNetwork.fund');
  const [address, setAddress] = useState('');
  const [typed, setTyped] = useState('10');
  const to = typedHex(address, 20);
  const { wei: amount, meaning, advice } = useTypedCoins(typed);
  const isAmount = amount !== null && amount > 0n;
  const pay = async () => {
    if (to === null || !isAmount) return;
    const { isResumed } = await funding.run({ networkId, address: to, amount: amount.toString() });
    toast({ kind: 'success', text: t(isResumed ? 'fundedEarlier' : 'funded', { amount: formatCoins(amount.toString(), language) }) });
    setAddress('');
  };
  return (
    <Form
      onSubmit={() => {
        pay().catch(() => undefined); // the task holds the error, and TaskProgress shows it
      }}
    >
      <Stack gap={4}>
        <Text tone="quiet">{t('fundLead')}</Text>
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
            problem={isAmount ? null : (advice ?? t('problem.amount'))}
          />
        </div>
        <Row gap={2} wrap>
          <Button kind="primary" type="submit" isDisabled={to === null || !isAmount} busy={funding.running}>
            {t('fundSend')}
          </Button>
          {isAmount && <Text tone="quiet">{meaning}</Text>}
        </Row>
        <TaskProgress task={funding} />
      </Stack>
    </Form>
  );
}
