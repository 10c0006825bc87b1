/**
 * The dialog for a user who opens an invitation to a network when the app is already set up. The user can join with a new profile, use the
 * invitation for a profile that still awaits approval, or discard it. Nothing is sent until the user decides.
 */
import { useLocation } from 'wouter';
import type { NetworkInvitationView } from '../../../electron/ipc-contract.ts';
import { useAction, useCall } from '../../api/client.ts';
import { discardLink } from '../../app/links.tsx';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog, ErrorPanel, KeyValueList, Text } from '../../ui/index.ts';
import { useSenderFacts } from './sender-facts.ts';

export function NetworkInvitationDialog({ invitation }: { readonly invitation: NetworkInvitationView }) {
  const t = useTexts('first-start');
  const ofApp = useTexts('app');
  const [, navigate] = useLocation();
  const { activeProfile, profiles } = useApp();
  const { id, networkName } = invitation;
  const sender = useSenderFacts(invitation);
  const active = profiles.find((profile) => profile.id === activeProfile && invitation.profiles.includes(profile.id));
  const identity = useCall('identity.get', {}, { enabled: active !== undefined });
  const admit = useAction('link.admit');
  if (active !== undefined && identity.isPending) return null;
  const isWaiting = active !== undefined && (identity.data?.state === 'pending' || identity.data?.state === 'sending');
  const joiningText = t(invitation.profiles.length > 0 ? 'invitation.known' : 'invitation.new');
  const footer = (
    <>
      <Button isDisabled={admit.running} onPress={() => discardLink(id)}>
        {ofApp('link.discard')}
      </Button>
      <Button kind="primary" busy={admit.running} onPress={() => (isWaiting ? admit.start({ id }) : navigate('/welcome'))} autoFocus>
        {isWaiting ? t('invitation.use') : ofApp('link.join')}
      </Button>
    </>
  );
  return (
    <Dialog
      isOpen
      isDismissable={false}
      onClose={() => discardLink(id)}
      title={t('invitation', { name: networkName })}
      footer={footer}
      gap={4}
    >
      {sender.length > 0 && <KeyValueList items={sender} />}
      <Text>{isWaiting ? t('invitation.waiting', { name: active.name }) : joiningText}</Text>
      <ErrorPanel error={admit.error} compact />
    </Dialog>
  );
}
