/**
 * The "Invite" dialog for the operator of a network.
 * The operator saves either an invitation, which approves the newcomer in advance, or only the network file, with which the newcomer must
 * apply. The dialog then shows a message to send with the file, and a code that both sides compare.
 */

import { Check, Copy, FileDown, UserPlus } from 'lucide-react';
import { addressWarning } from '../../../core/platform/rules/network/address-warning.ts';
import { signerCode } from '../../../core/platform/rules/network/signer-code.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useDialogRoute } from '../../app/dialog-route.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Dialog, ErrorPanel, Hint, LinkButton, Notice, Query, Row, Stack, Text } from '../../ui/index.ts';
import { InvitationForm } from './invitation-form.tsx';
import styles from './members.module.css';

type NetworkFile = ResponseOf<'ownNetwork.file'>;

export function Invite({ networkId, kind }: { readonly networkId: string; readonly kind: 'primary' | 'secondary' }) {
  const t = useTexts('members');
  const [isOpen, setOpen] = useDialogRoute('/members/invite');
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

function Steps({ networkId, network }: { readonly networkId: string; readonly network: NetworkFile }) {
  const t = useTexts('members');
  const inviting = useAction('ownNetwork.invite');
  const saving = useAction('ownNetwork.saveFile');
  const { name, signer } = network;
  if (inviting.value) {
    const { path, networkCode } = inviting.value;
    return <SendingInstructions network={network} path={path} code={networkCode} message={t('invite.admitMessage', { name })} isSecret />;
  }
  if (saving.value?.path) {
    const message = `${t('invite.message', { name })}\nvouchsafe://network?${new URLSearchParams({ signer, name })}`;
    return <SendingInstructions network={network} path={saving.value.path} code={signerCode(signer)} message={message} isSecret={false} />;
  }
  return (
    <Stack gap={4}>
      <AddressNotice network={network} />
      <InvitationForm networkId={networkId} inviting={inviting} />
      <Row justify="between" wrap>
        <Text tone="quiet">{t('invite.file')}</Text>
        <Button icon={<FileDown />} busy={saving.running} onPress={() => saving.start({ networkId })}>
          {t('invite.save')}
        </Button>
      </Row>
      <ErrorPanel error={saving.error} compact />
    </Stack>
  );
}

/** Warns the operator if invited members may be unable to reach the network at its current address. */
function AddressNotice({ network: { reach, hasNodes, pkgUrl } }: { readonly network: NetworkFile }) {
  const t = useTexts('members');
  const localize = useLocalizedText();
  const move = <LinkButton to="/overview">{t('invite.move')}</LinkButton>;
  if (reach === null)
    return (
      <Notice title={t('invite.local')} action={hasNodes ? move : <LinkButton to="/advanced/new">{t('invite.newNetwork')}</LinkButton>}>
        {t(hasNodes ? 'invite.localNode' : 'invite.localText')}
      </Notice>
    );
  const warning = addressWarning([pkgUrl]);
  return warning && <Notice kind="warning">{localize(warning)}</Notice>;
}

interface SendingInstructionsProps {
  readonly network: NetworkFile;
  readonly path: string;
  readonly code: string;
  readonly message: string;
  readonly isSecret: boolean;
}

function SendingInstructions({ network: { reach, hasNodes }, path, code, message, isSecret }: SendingInstructionsProps) {
  const t = useTexts('members');
  const copying = useAction('app.copy');
  return (
    <Stack gap={3}>
      <p role="status" className={styles.saved}>
        {t('invite.saved', { path })}
      </p>
      <Row justify="between" wrap>
        <Text strong as="h3">
          {t(isSecret ? 'invite.sendSecret' : 'invite.send')}
        </Text>
        <Button kind="primary" icon={copying.value ? <Check /> : <Copy />} onPress={() => copying.start({ text: message })}>
          {t(copying.value ? 'invite.copied' : 'invite.copy')}
        </Button>
      </Row>
      <ErrorPanel error={copying.error} compact />
      <p className={styles.message}>{message}</p>
      <Text strong as="h3">
        {t('invite.compare')}
      </Text>
      <Text size="title" strong>
        {code}
      </Text>
      {reach !== null && <Hint>{hasNodes ? t('invite.nodes') : t('invite.ports', reach)}</Hint>}
    </Stack>
  );
}
