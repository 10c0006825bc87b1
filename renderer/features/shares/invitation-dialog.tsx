/**
 * The dialog that appears when the user opens an invitation file, with which an owner offers to share data.
 * It shows the sender, the price and who can read the data. Nothing is sent to the network until the user accepts.
 */
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { FleetInvitationView, NetworkInvitationView, PendingInvitationView } from '../../../electron/ipc-contract.ts';
import { call } from '../../api/client.ts';
import { shareRoute, supplyRoute } from '../../app/item-routes.ts';
import { discardLink } from '../../app/links.tsx';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog, ErrorPanel, Select, Text } from '../../ui/index.ts';
import { useSenderFacts } from '../first-start/sender-facts.ts';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import { useShareFormat } from './facts.tsx';
import { InvitedSeal } from './readers.tsx';

/** Returns a mutation that accepts the invitation for a given profile. It resolves to the route of the accepted share or fleet. */
export function useAccepting(invitation: NetworkInvitationView | FleetInvitationView) {
  const queries = useQueryClient();
  return useMutation({
    mutationFn: async (profileId: string) => {
      const request = { id: invitation.id, profileId };
      const route =
        'template' in invitation
          ? supplyRoute((await call('link.supply', request)).supplyId)
          : shareRoute((await call('link.accept', request)).shareId, 'consumer');
      await queries.invalidateQueries({ queryKey: ['app.links'] });
      return route;
    },
  });
}

/**
 * Lets the user choose which profile accepts the invitation.
 * Only profiles in the invitation's network qualify, and `member` is undefined if there is none.
 */
export function useMemberChoice(invitation: NetworkInvitationView) {
  const t = useTexts('shares');
  const { profiles, activeProfile } = useApp();
  const members = profiles.filter((profile) => invitation.profiles.includes(profile.id));
  const [chosen, setChosen] = useState(activeProfile);
  const member = members.find((profile) => profile.id === chosen) ?? members[0];
  const field = member !== undefined && profiles.length > 1 && (
    <Select label={t('accept.as')} value={member.id} onChange={setChosen} options={members.map(({ id, name }) => ({ id, label: name }))} />
  );
  return { member, field };
}

export function InvitationDialog({ invitation }: { readonly invitation: PendingInvitationView }) {
  const t = useTexts('shares');
  const ofApp = useTexts('app');
  const [, navigate] = useLocation();
  const format = useShareFormat();
  const sender = useSenderFacts(invitation);
  const keep = useKeepRunningChoice();
  const { id, kind, title, price, networkName } = invitation;
  const { member, field } = useMemberChoice(invitation);
  const accepting = useAccepting(invitation);
  const accept = async () => {
    if (member === undefined) return navigate('/welcome');
    const route = await accepting.mutateAsync(member.id).catch(() => null); // the panel below shows the error
    if (route === null) return;
    if (kind === 'feed') keep.save();
    navigate(route);
  };
  const footer = (
    <>
      <Button isDisabled={accepting.isPending} onPress={() => discardLink(id)}>
        {ofApp('link.discard')}
      </Button>
      <Button kind="primary" busy={accepting.isPending} onPress={() => void accept()} autoFocus>
        {member === undefined ? ofApp('link.join') : t('accept')}
      </Button>
    </>
  );
  return (
    <Dialog
      isOpen
      size="large"
      isDismissable={false}
      onClose={() => discardLink(id)}
      title={t('invitation', { title })}
      footer={footer}
      gap={4}
    >
      <InvitedSeal
        share={invitation}
        facts={[
          ...sender,
          { label: t('network'), value: networkName },
          { label: t('time'), value: format.time(invitation) },
          { label: t('price'), value: price === '0' ? format.price({ price, periodSeconds: null }) : t('price.next') },
        ]}
      />
      {field}
      {member !== undefined && kind === 'feed' && keep.field}
      <Text tone="quiet">{t(member === undefined ? 'invitation.join' : 'accept.text')}</Text>
      <ErrorPanel error={accepting.error} compact />
    </Dialog>
  );
}
