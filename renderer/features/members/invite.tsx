/**
 * The "Invite" dialog. The operator saves the network file and copies an invitation message.
 * The dialog also shows a short fingerprint of the key that signed the file. The new member uses this fingerprint to verify the file.
 */

import { Check, Copy, FileDown, UserPlus } from 'lucide-react';
import { useState } from 'react';
import { signerCode } from '../../../core/sharing/signer-code.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog, ErrorPanel, LinkButton, Notice, Query, Row, Stack, Text } from '../../ui/index.ts';
import styles from './members.module.css';

export function Invite({ networkId, kind }: { readonly networkId: string; readonly kind: 'primary' | 'secondary' }) {
  const t = useTexts('members');
  const [isOpen, setOpen] = useState(false);
  const file = useCall('ownNetwork.file', { networkId });
  return (
    <>
      <Button kind={kind} icon={<UserPlus />} onPress={() => setOpen(true)}>
        {t('invite')}
      </Button>
      <Dialog isOpen={isOpen} onClose={() => setOpen(false)} title={t('invite.title')} size="large">
        <Query result={file}>{(network) => <Steps networkId={networkId} network={network} />}</Query>
      </Dialog>
    </>
  );
}

function Steps({
  networkId,
  network: { name, signer, reach, hasNodes },
}: {
  readonly networkId: string;
  readonly network: ResponseOf<'ownNetwork.file'>;
}) {
  const t = useTexts('members');
  const saving = useAction('ownNetwork.saveFile');
  const copying = useAction('app.copy');
  const path = saving.value?.path ?? null;
  const message = `${t('invite.message', { name })}\nvouchsafe://network?${new URLSearchParams({ signer, name })}`;
  const save = (
    <>
      <Row justify="between" wrap>
        <Text strong as="h3">
          {t(reach === null ? 'invite.localFile' : 'invite.file')}
        </Text>
        <Button
          kind={path === null ? 'primary' : 'secondary'}
          icon={<FileDown />}
          busy={saving.running}
          onPress={() => saving.start({ networkId })}
        >
          {t('invite.save')}
        </Button>
      </Row>
      {path !== null && (
        <p role="status" className={styles.saved}>
          {t('invite.saved', { path })}
        </p>
      )}
      <ErrorPanel error={saving.error ?? copying.error} compact />
    </>
  );
  if (reach === null)
    return (
      <Stack gap={4}>
        <Notice title={t('invite.local')} action={<LinkButton to="/advanced/new">{t('invite.newNetwork')}</LinkButton>}>
          {t('invite.localText')}
        </Notice>
        {save}
      </Stack>
    );
  return (
    <Stack gap={3}>
      {save}
      <Row justify="between" wrap>
        <Text strong as="h3">
          {t('invite.send')}
        </Text>
        <Button
          kind={path === null ? 'secondary' : 'primary'}
          icon={copying.value ? <Check /> : <Copy />}
          onPress={() => copying.start({ text: message })}
        >
          {t(copying.value ? 'invite.copied' : 'invite.copy')}
        </Button>
      </Row>
      <p className={styles.message}>{message}</p>
      <Text strong as="h3">
        {t('invite.compare')}
      </Text>
      <Text size="title" strong>
        {signerCode(signer)}
      </Text>
      <Text size="small" tone="quiet">
        {hasNodes ? t('invite.nodes') : t('invite.ports', reach)}
      </Text>
    </Stack>
  );
}
