/**
 * The dialog that adds a gateway, an unattended computer that runs sources and feeds for this profile. The user enters its name and its
 * coins, and the main process then asks for a folder and a passphrase. Finally, the dialog shows the commands to run on the gateway.
 */

import { useState } from 'react';
import { delegateName } from '../../../core/features/delegates/operations/delegates.ts';
import { gatewaySteps } from '../../../core/features/delegates/operations/gateway-steps.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useApp } from '../../app/state.tsx';
import { useLocalizedText, useTexts, useUsesCoins } from '../../app/texts.ts';
import { Button, Copyable, Dialog, DialogButtons, ErrorPanel, Notice, Row, Stack, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { useTypedCoins } from '../members/typed-coins.ts';

type Saved = NonNullable<ResponseOf<'profile.addGateway'>>;

interface GatewayProps {
  /** The id of the fleet's invitation, if the gateway is to supply that fleet. */
  readonly supply?: string | undefined;
  readonly onClose: () => void;
}

export function AddGateway({ supply, onClose }: GatewayProps) {
  const t = useTexts('gateways');
  const adding = useTask('profile.addGateway');
  const delegates = useCall('delegate.list', {}).data ?? [];
  const usesCoins = useUsesCoins();
  const [typedName, setName] = useField('gateway.typedName', '');
  // Free data needs no coins, because the network gives each gateway an allowance.
  const [typedCoins, setCoins] = useField('gateway.typedCoins', usesCoins ? '20' : '0');
  const [saved, setSaved] = useState<Saved | null>(null);
  const { wei, advice } = useTypedCoins(typedCoins);
  if (saved !== null) return <NextSteps saved={saved} supply={supply} onClose={onClose} />;
  const name = typedName.trim();
  // A failed attempt may have taken the name, and repeating it finishes that gateway.
  const isTaken = !adding.running && adding.error === null && delegates.some((each) => each.state === 'working' && each.name === name);
  const isValidName = !isTaken && delegateName.safeParse(name).success;
  // A failure is in `adding.error`, which TaskProgress shows.
  const save = () => void adding.run({ name, workingBalance: String(wei), supply }).then(setSaved, () => undefined);
  const footer = (
    <DialogButtons onCancel={onClose} busy={adding.running} isDisabled={!isValidName || wei === null} onPress={save}>
      {t('save')}
    </DialogButtons>
  );
  return (
    <Dialog
      isOpen
      onClose={onClose}
      title={t('add')}
      lead={t(supply === undefined ? 'add.lead' : 'add.fleet')}
      size="small"
      footer={footer}
    >
      <TextField
        label={t('name')}
        help={t('name.help')}
        value={typedName}
        onChange={setName}
        maxLength={80}
        problem={name === '' || isValidName ? null : t(isTaken ? 'name.taken' : 'name.invalid')}
        autoFocus
      />
      {(usesCoins || supply === undefined) && (
        <TextField
          label={t('coins')}
          help={t('coins.help')}
          value={typedCoins}
          onChange={setCoins}
          problem={wei === null ? (advice ?? t('coins.invalid')) : null}
        />
      )}
      <TaskProgress task={adding} />
    </Dialog>
  );
}

function NextSteps({ saved: { path, isLocalNetwork }, supply, onClose }: GatewayProps & { readonly saved: Saved }) {
  const t = useTexts('gateways');
  const localize = useLocalizedText();
  const { version } = useApp();
  const show = useAction('file.show');
  const footer = (
    <>
      <Button onPress={() => show.start({ path })}>{t('show')}</Button>
      <Button kind="primary" onPress={onClose}>
        {t('done')}
      </Button>
    </>
  );
  return (
    <Dialog isOpen onClose={onClose} title={t('saved')} size="large" footer={footer}>
      {isLocalNetwork && <Notice kind="warning">{t('saved.local')}</Notice>}
      {gatewaySteps(version, supply).map(({ text, commands }) => (
        <Stack key={localize(text)} gap={2}>
          <p>{localize(text)}</p>
          {commands.map((command) => (
            <Row key={command}>
              <Copyable text={command} short={false} showsIcon />
            </Row>
          ))}
        </Stack>
      ))}
      <Text tone="quiet">{t('saved.more')}</Text>
      <ErrorPanel error={show.error} compact />
    </Dialog>
  );
}
