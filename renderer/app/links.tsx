/**
 * Opens the screens that the main process asks for. The user must confirm the link to a network before the join screen opens.
 * While the app is locked, the confirmation dialog stays hidden. pending-links.tsx shows all other links.
 */
import { createContext, type ReactNode, useContext, useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import type { InvitationView } from '../../electron/views.ts';
import { call, useCall, useEvent } from '../api/client.ts';
import { ConfirmDialog, toastError } from '../ui/index.ts';
import { routeOf } from './item-routes.ts';
import { useTexts } from './texts.ts';

const InvitationState = createContext<InvitationView | null>(null);

/** Returns the network invitation from the last link that the user accepted, or null. */
export function useInvitation(): InvitationView | null {
  return useContext(InvitationState);
}

/** Returns the links and the invitations that wait for the user, newest first. */
export function usePendingLinks() {
  return useCall('app.links', {}).data ?? { links: [], invitations: [], networkInvitations: [], fleetInvitations: [] };
}

export const discardLink = (id: string): void => void call('app.discardLink', { id }).catch(toastError);

interface LinksProps {
  readonly isLocked: boolean;
  readonly activeProfile: string | null;
  readonly children: ReactNode;
}

export function Links({ isLocked, activeProfile, children }: LinksProps) {
  const t = useTexts('app');
  const [, navigate] = useLocation();
  const [asked, setAsked] = useState<InvitationView | null>(null);
  const [invitation, setInvitation] = useState<InvitationView | null>(null);
  const [next, setNext] = useState<{ readonly route: string; readonly profile: string } | null>(null);
  useEvent('app.show', ({ about, profile }) => {
    const route = routeOf(about);
    if (profile === null) navigate(route);
    else setNext({ route, profile });
  });
  useEffect(() => {
    // Navigate only after the profile has been switched. The previous profile may not have the target screen, and the router would then
    // redirect to Home.
    if (next === null || next.profile !== activeProfile) return;
    setNext(null);
    navigate(next.route);
  }, [next, activeProfile, navigate]);
  useEvent('app.invited', setAsked);
  const follow = () => {
    setInvitation(asked);
    navigate('/welcome');
  };
  return (
    <InvitationState value={invitation}>
      {children}
      <ConfirmDialog
        isOpen={asked !== null && !isLocked}
        onClose={() => setAsked(null)}
        title={t('link.title')}
        confirmLabel={t('link.open')}
        onConfirm={follow}
      >
        <p>{t('link.network', { name: asked?.name ?? asked?.signer ?? '' })}</p>
      </ConfirmDialog>
    </InvitationState>
  );
}
