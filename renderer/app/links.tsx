/**
 * Opens the screens that the main process asks for. The user must confirm a deep link (a `vouchsafe:` link) before its target opens.
 * While the app is locked, the confirmation dialog stays hidden.
 */
import { createContext, type ReactNode, useContext, useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import type { InvitationView } from '../../electron/views.ts';
import { useEvent } from '../api/client.ts';
import { ConfirmDialog } from '../ui/index.ts';
import { listingRoute, routeOf } from './places.ts';
import { screenOf } from './routes.tsx';
import { useTexts } from './texts.ts';

const InvitationState = createContext<InvitationView | null>(null);

/** Returns the network invitation from the last link that the user accepted, or null. */
export function useInvitation(): InvitationView | null {
  return useContext(InvitationState);
}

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
    // Only deep links need confirmation. Only a click on a notification opens an operator's screen, so show it at once.
    if (['application', 'proposal', 'network'].includes(about.kind)) navigate(route);
    else if (profile === null) setAsked({ route, invitation: null });
    else setNext({ route, profile });
  });
  useEffect(() => {
    // Navigate only after the profile has been switched. The previous profile may not have the target screen, and the router would then
    // redirect to Home.
    if (next === null || next.profile !== activeProfile) return;
    setNext(null);
    navigate(next.route);
  }, [next, activeProfile, navigate]);
  useEvent('app.invited', (network) => setAsked({ route: '/welcome', invitation: network }));
  useEvent('app.listing', ({ link }) => setAsked({ route: listingRoute(link), invitation: null }));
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
