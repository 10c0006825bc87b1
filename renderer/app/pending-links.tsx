/**
 * Asks the user what to do with the links and invitations that they have opened, one at a time.
 * If a link cannot be followed yet, a notice says what is missing: a profile, the operator's approval, or the buyer role.
 */

import { useState } from 'react';
import { useLocation } from 'wouter';
import type { PendingLinkView } from '../../electron/ipc-contract.ts';
import { isStandalone } from '../../electron/views.ts';
import { useCall } from '../api/client.ts';
import { NetworkInvitationDialog } from '../features/first-start/invitation-dialog.tsx';
import { AddRoleDialog } from '../features/roles/add-role.tsx';
import { InvitationDialog } from '../features/shares/invitation-dialog.tsx';
import { useHandOver } from '../features/shares/use-shares.ts';
import { FleetInvitationDialog } from '../features/supplies/invitation.tsx';
import { Button, ConfirmDialog, LinkButton, Notice, Row } from '../ui/index.ts';
import { listingRoute, routeOf } from './item-routes.ts';
import { discardLink, usePendingLinks } from './links.tsx';
import { screenOf } from './routes.tsx';
import styles from './shell.module.css';
import { useProfile } from './state.tsx';
import { useTexts } from './texts.ts';

export function PendingLinks() {
  const [path] = useLocation();
  const { links, invitations, networkInvitations, fleetInvitations } = usePendingLinks();
  useHandOver();
  const [toNetwork] = networkInvitations;
  const [toFleet] = fleetInvitations;
  const [invitation] = invitations;
  const [link] = links;
  if (path.startsWith('/welcome')) return null;
  if (toNetwork !== undefined) return <NetworkInvitationDialog key={toNetwork.id} invitation={toNetwork} />;
  if (toFleet !== undefined) return <FleetInvitationDialog key={toFleet.id} invitation={toFleet} />;
  if (invitation !== undefined) return <InvitationDialog key={invitation.id} invitation={invitation} />;
  return link === undefined ? null : <PendingLink key={link.id} link={link} />;
}

function PendingLink({ link: { id, target } }: { readonly link: PendingLinkView }) {
  const t = useTexts('app');
  const [, navigate] = useLocation();
  const profile = useProfile();
  const identity = useCall('identity.get', {}, { enabled: profile !== null });
  if (profile === null || isStandalone(profile)) return <WaitingLink id={id} waitsFor="profile" />;
  if (identity.isPending) return null;
  if (identity.data?.pseudonyms.length === 0) return <WaitingLink id={id} waitsFor="approval" />;
  if ('listing' in target && !profile.roles.includes('consumer')) return <WaitingLink id={id} waitsFor="role" />;
  const route = 'listing' in target ? listingRoute(target.listing) : routeOf(target.about);
  return (
    <ConfirmDialog
      isOpen
      onClose={() => discardLink(id)}
      title={t('link.title')}
      confirmLabel={t('link.open')}
      onConfirm={() => navigate(route)}
    >
      <p>{t('link.text', { screen: t(`screen.${screenOf(route)?.name ?? 'home'}`) })}</p>
    </ConfirmDialog>
  );
}

function WaitingLink({ id, waitsFor }: { readonly id: string; readonly waitsFor: 'profile' | 'approval' | 'role' }) {
  const t = useTexts('app');
  const [isAdding, setAdding] = useState(false);
  const actions = (
    <Row wrap>
      {waitsFor === 'profile' && <LinkButton to="/welcome">{t('link.join')}</LinkButton>}
      {waitsFor === 'role' && <Button onPress={() => setAdding(true)}>{t('link.addRole')}</Button>}
      <Button kind="quiet" onPress={() => discardLink(id)}>
        {t('link.discard')}
      </Button>
    </Row>
  );
  return (
    <div className={styles.failing}>
      <Notice action={actions}>{t(`link.waits.${waitsFor}`)}</Notice>
      {isAdding && <AddRoleDialog wanted="consumer" onClose={() => setAdding(false)} />}
    </div>
  );
}
