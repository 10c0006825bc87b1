/**
 * The form in which a network's operator enters how many coins to send to members from the treasury, the network's own supply of coins.
 * It is used for the starting coins of an approved applicant, which may be zero, and for later transfers, which may not.
 */
import { useState } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Button, Form, Row, Text, TextField } from '../../ui/index.ts';
import { useTypedCoins, weiMax } from './typed-coins.ts';

interface CoinsFormProps {
  readonly step: 'approve' | 'send';
  readonly busy: boolean;
  /** The number of members who each get the amount. */
  readonly recipients?: number;
  readonly onSubmit: (wei: string) => void;
}

export function CoinsForm({ step, busy, recipients = 1, onSubmit }: CoinsFormProps) {
  const t = useTexts('members');
  const [typed, setTyped] = useState(step === 'approve' ? '100' : '');
  const { wei, meaning, advice } = useTypedCoins(typed, recipients);
  const isValid = wei !== null && wei <= weiMax && (wei > 0n || step === 'approve');
  const submit = () => {
    if (isValid && recipients > 0) onSubmit(String(wei));
  };
  return (
    <Form onSubmit={submit} gap={3}>
      <TextField
        label={t(`${step}.coins`)}
        value={typed}
        onChange={setTyped}
        help={t(`${step}.help`)}
        problem={isValid || (typed === '' && step === 'send') ? null : (advice ?? t('noAmount'))}
      />
      <Row>
        <Button kind="primary" type="submit" isDisabled={recipients === 0 || !isValid} busy={busy}>
          {t(step)}
        </Button>
        {isValid && <Text tone="quiet">{meaning}</Text>}
      </Row>
    </Form>
  );
}
