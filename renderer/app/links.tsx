/**
 * Where the rest of the program wants the window to go. A link from outside is asked about first, whatever the window shows;
 * while the lock is closed the question waits behind it.
 */
import { createContext, type ReactNode, useContext, useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import type { InvitationView } from '../../electron/views.ts';
import { useEvent } from '../api/client.ts';
import { ConfirmDialog } from '../ui/index.ts';
import { routeOf } from './places.ts';
import { screenOf } from './routes.tsx';
import { useTexts } from './texts.ts';

const InvitationState = createContext<InvitationView | null>(null);

/** The network that a followed link was about, or null. */
export function useInvitation(): InvitationView | null {
  return useContext(InvitationState);
}

/** Hears where to go, and asks where that must be asked. */
export function Links({
  isLocked,
  activeProfile,
  children,
}: {
  readonly isLocked: boolean;
  readonly activeProfile: string | null;
  readonly children: ReactNode;
}) {
  const t = useTexts('app');
  const [, navigate] = useLocation();
  const [asked, setAsked] = useState<{ readonly route: string; readonly invitation: InvitationView | null } | null>(null);
  const [invitation, setInvitation] = useState<InvitationView | null>(null);
  const [next, setNext] = useState<{ readonly route: string; readonly profile: string } | null>(null);
  useEvent('app.show', ({ about, profile }) => {
    const route = routeOf(about);
    // An application is the operator's, and no link from outside can name one.
    if (about.kind === 'application') navigate(route);
    else if (profile === null) setAsked({ route, invitation: null });
    else setNext({ route, profile });
  });
  useEffect(() => {
    // The profile before may not have the screen, and would lead home.
    if (next === null || next.profile !== activeProfile) return;
    setNext(null);
    navigate(next.route);
  }, [next, activeProfile, navigate]);
  useEvent('app.invited', (network) => setAsked({ route: '/welcome', invitation: network }));
  const follow = () => {
    if (asked === null) return;
    if (asked.invitation !== null) setInvitation(asked.invitation);
    navigate(asked.route);
  };
  const network = asked?.invitation ?? null;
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
        <p>
          {network === null
            ? t('link.text', { screen: t(`screen.${screenOf(asked?.route ?? '/')?.name ?? 'home'}`) })
            : t('link.network', { name: network.name ?? network.signer })}
        </p>
      </ConfirmDialog>
    </InvitationState>
  );
}
