/** Lets a customer decide whether its maker gets status messages, and change that answer later. */

import { statusNote } from '../../../core/features/alarms/operations/machine-status.ts';
import type { SupplyView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { useAction } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Notice, Stack, Switch } from '../../ui/index.ts';

export interface SupplyProps {
  readonly supply: SupplyView;
}

export function StatusQuestion({ supply: { supplyId, asksForStatus, machines } }: SupplyProps) {
  const t = useTexts('supplies');
  const localize = useLocalizedText();
  const answering = useAction('supply.status');
  if (!asksForStatus || machines.some(({ state }) => state === 'restored')) return null;
  const answer = (isOn: boolean) => (
    <Button isDisabled={answering.running} onPress={() => answering.start({ supply: supplyId, isOn })}>
      {t(isOn ? 'status.agree' : 'status.decline')}
    </Button>
  );
  const answers = (
    <Stack gap={2}>
      {answer(true)}
      {answer(false)}
    </Stack>
  );
  return (
    <>
      <Notice title={t('status.question')} action={answers}>
        {localize(statusNote)}
      </Notice>
      <ErrorPanel error={answering.error} compact />
    </>
  );
}

export function StatusSwitch({ supply: { supplyId, sendsStatus } }: SupplyProps) {
  const t = useTexts('supplies');
  const localize = useLocalizedText();
  const answering = useAction('supply.status');
  return (
    <>
      <Switch
        isSelected={sendsStatus === true}
        help={localize(statusNote)}
        onChange={(isOn) => answering.start({ supply: supplyId, isOn })}
      >
        {t('status')}
      </Switch>
      <ErrorPanel error={answering.error} compact />
    </>
  );
}
