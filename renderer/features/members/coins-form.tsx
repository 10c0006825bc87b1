/** Asks how many coins to send from the treasury. The amount may be zero only when the operator approves an application. */
import { type SubmitEvent, useState } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Button, Row, Stack, Text, TextField } from '../../ui/index.ts';
import { useTypedCoins, weiMax } from './typed-coins.ts';

export function CoinsForm({
  step,
  busy,
  isDisabled = false,
  onSubmit,
}: {
  readonly step: 'approve' | 'send';
  readonly busy: boolean;
  readonly isDisabled?: boolean;
  readonly onSubmit: (wei: string) => void;
}) {
  const t = useTexts('members');
  const [typed, setTyped] = useState('100');
  const { wei, meaning, advice } = useTypedCoins(typed);
  const isValid = wei !== null && wei <= weiMax && (wei > 0n || step === 'approve');
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (isValid && !isDisabled && !busy) onSubmit(String(wei));
  };
  return (
    <form onSubmit={submit}>
      <Stack gap={3}>
        <TextField
          label={t(`${step}.coins`)}
          value={typed}
          onChange={setTyped}
          help={t(`${step}.help`)}
          problem={isValid ? null : (advice ?? t('noAmount'))}
        />
        <Row>
          <Button kind="primary" type="submit" isDisabled={isDisabled || !isValid} busy={busy}>
            {t(step)}
          </Button>
          {isValid && <Text tone="quiet">{meaning}</Text>}
        </Row>
      </Stack>
    </form>
  );
}
