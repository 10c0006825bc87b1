/**
 * The steps for joining a network with an invitation file: the user reviews the network, and creates a profile. For an invitation to a
 * fleet, the user first enters the maker's code. If the invitation is to a share or fleet, the new profile then accepts it.
 */
import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { FleetInvitationView, NetworkInvitationView, PendingInvitationView } from '../../../electron/ipc-contract.ts';
import { useCall } from '../../api/client.ts';
import { discardLink } from '../../app/links.tsx';
import { Query, Skeleton } from '../../ui/index.ts';
import { useAccepting } from '../shares/invitation-dialog.tsx';
import { NewcomerCode } from '../supplies/invitation.tsx';
import { NetworkContents } from './network-file.tsx';
import { ProfileForm } from './profile-form.tsx';

export type OpenedInvitation = NetworkInvitationView | PendingInvitationView | FleetInvitationView;

interface JoinProps {
  readonly invitation: OpenedInvitation;
  readonly onBegin: () => void;
  readonly onDone: (to?: string) => void;
}

export function JoinInvited({ invitation, onBegin, onDone }: JoinProps) {
  const { id } = invitation;
  const queries = useQueryClient();
  const [stage, setStage] = useState<'file' | 'profile' | 'joined'>('file');
  const needsCode = 'template' in invitation && !invitation.isCompared;
  const file = useCall('link.networkFile', { id }, { enabled: stage === 'file' && !needsCode });
  const accepting = useAccepting(invitation);
  const begin = () => {
    setStage('profile');
    onBegin();
  };
  const finish = async (profileId: string) => {
    setStage('joined');
    // If accepting fails, the invitation stays pending. Its own dialog then opens, tries again and shows the error.
    if ('title' in invitation || 'template' in invitation) return accepting.mutateAsync(profileId).then(onDone, () => onDone());
    // Reload the pending links, or the next screen would briefly offer the used invitation.
    await queries.invalidateQueries({ queryKey: ['app.links'] });
    onDone();
  };
  if (needsCode) return <NewcomerCode invitation={invitation} />;
  if (stage === 'joined') return <Skeleton lines={4} />;
  if (stage === 'profile')
    return <ProfileForm network={{ invitation: id }} opened={invitation} restore={false} onDone={(profileId) => void finish(profileId)} />;
  return (
    <Query result={file}>
      {(chosen) => <NetworkContents file={chosen} opened={invitation} isJoining onAccept={begin} onOther={() => discardLink(id)} />}
    </Query>
  );
}
