/**
 * The dialog that adds a gateway, an unattended computer that runs sources and feeds for this profile. The user enters its name and its
 * coins, and the main process then asks for a folder and a passphrase. Finally, the dialog shows the commands to run on the gateway.
 */
import { useState } from 'react';
import { delegateName, gatewayCommands } from '../../../core/operations/delegates.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useAction, useTask } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Copyable, Dialog, ErrorPanel, Notice, Row, Stack, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { useTypedCoins } from '../members/typed-coins.ts';

type Saved = NonNullable<ResponseOf<'profile.addGateway'>>;

export function AddGateway({ taken, onClose }: { readonly taken: readonly string[]; readonly onClose: () => void }) {
  const t = useTexts('gateways');
  const adding = useTask('profile.addGateway');
  const [typedName, setName] = useState('');
  const [typedCoins, setCoins] = useState('20');
  const [saved, setSaved] = useState<Saved | null>(null);
  const { wei, advice } = useTypedCoins(typedCoins);
  if (saved !== null) return <NextSteps saved={saved} onClose={onClose} />;
  const name = typedName.trim();
  const isTaken = !adding.running && taken.includes(name);
  const isValidName = !isTaken && delegateName.safeParse(name).success;
  // A failure is in `adding.error`, which TaskProgress shows.
  const save = () => void adding.run({ name, workingBalance: String(wei) }).then(setSaved, () => undefined);
  const footer = (
    <>
      <Button onPress={onClose}>{t('cancel')}</Button>
      <Button kind="primary" busy={adding.running} isDisabled={!isValidName || !wei} onPress={save}>
        {t('save')}
      </Button>
    </>
  );
  return (
    <Dialog isOpen onClose={onClose} title={t('add')} lead={t('add.lead')} size="small" footer={footer}>
      <TextField
        label={t('name')}
        help={t('name.help')}
        value={typedName}
        onChange={setName}
        maxLength={80}
        problem={name === '' || isValidName ? null : t(isTaken ? 'name.taken' : 'name.invalid')}
        autoFocus
      />
      <TextField
        label={t('coins')}
        help={t('coins.help')}
        value={typedCoins}
        onChange={setCoins}
        problem={wei ? null : (advice ?? t('coins.invalid'))}
      />
      <TaskProgress task={adding} />
    </Dialog>
  );
}

function NextSteps({ saved: { path, isLocalNetwork }, onClose }: { readonly saved: Saved; readonly onClose: () => void }) {
  const t = useTexts('gateways');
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
    <Dialog isOpen onClose={onClose} title={t('saved')} footer={footer}>
      {isLocalNetwork && <Notice kind="warning">{t('saved.local')}</Notice>}
      <p>{t('saved.steps')}</p>
      <Stack gap={2}>
        {gatewayCommands(version).map((command) => (
          <Row key={command}>
            <Copyable text={command} short={false} showsIcon />
          </Row>
        ))}
      </Stack>
      <Text tone="quiet">{t('saved.more')}</Text>
      <ErrorPanel error={show.error} compact />
    </Dialog>
  );
}
