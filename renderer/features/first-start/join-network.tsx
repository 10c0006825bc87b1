/** "Join a network": asks for an invitation, a network file or a network on this computer, then creates a profile. */

import { useState } from 'react';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { useInvitation, usePendingLinks } from '../../app/links.tsx';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Row, Stack } from '../../ui/index.ts';
import { JoinInvited, type OpenedInvitation } from './join-invited.tsx';
import { NetworkFile } from './network-file.tsx';
import { ProfileForm } from './profile-form.tsx';

/**
 * Returns the pending invitation with which to join.
 * An invitation to a network is preferred, because an invitation to a share may lack the operator's advance approval (the admission).
 */
export function useOpenedInvitation(): OpenedInvitation | undefined {
  const { invitations, networkInvitations, fleetInvitations } = usePendingLinks();
  return networkInvitations[0] ?? fleetInvitations[0] ?? invitations[0];
}

export function JoinNetwork({ onDone }: { readonly onDone: (to?: string) => void }) {
  const t = useTexts('first-start');
  const { networks } = useApp();
  const invitation = useInvitation();
  const newest = useOpenedInvitation();
  // Another invitation must not replace the one with which the user is joining.
  const [begun, setBegun] = useState<OpenedInvitation>();
  const opened = begun ?? newest;
  const [network, setNetwork] = useState<RequestOf<'profile.create'>['network'] | null>(null);
  if (network !== null) return <ProfileForm network={network} restore={false} onDone={() => onDone()} />;
  if (opened !== undefined) return <JoinInvited key={opened.id} invitation={opened} onBegin={() => setBegun(opened)} onDone={onDone} />;
  // Do not offer this computer's networks if the user followed a link.
  // The link names one network, and only a chosen file is checked against it.
  const own = invitation === null ? networks.filter(({ stage, state }) => stage === 'ready' && state !== 'stopped') : [];
  return (
    <Stack gap={4}>
      <NetworkFile isJoining onAccept={(file) => setNetwork({ file })} />
      {own.map(({ id, name }) => (
        <Row key={id}>
          <Button onPress={() => setNetwork({ own: id })}>{t('join.own', { name })}</Button>
        </Row>
      ))}
    </Stack>
  );
}
