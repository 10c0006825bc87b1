/**
 * What a customer sees after opening a machine maker's invitation to send readings to the maker's fleet.
 * The customer reviews what is asked, and enters the code that the maker gives by phone, which shows that the invitation is genuine.
 * Nothing is sent to the network before that.
 */
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { SupplyView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import type { FleetInvitationView } from '../../../electron/ipc-contract.ts';
import { call, useAction } from '../../api/client.ts';
import { discardLink } from '../../app/links.tsx';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Card, Dialog, Form, KeyValueList, Row, Text, TextField } from '../../ui/index.ts';
import { RevealedError } from '../catalogue/decision-dialog.tsx';
import { useSenderFacts } from '../first-start/sender-facts.ts';
import { useAccepting, useMemberChoice } from '../shares/invitation-dialog.tsx';
import { useSupplies } from '../shares/use-shares.ts';
import { useSupplyFacts } from './facts.tsx';

interface Opened {
  readonly invitation: FleetInvitationView;
}

function Facts({ invitation }: Opened) {
  const t = useTexts('shares');
  const sender = useSenderFacts(invitation);
  const { asked, readers, stop } = useSupplyFacts();
  return <KeyValueList items={[...sender, { label: t('network'), value: invitation.networkName }, ...asked(invitation), readers, stop]} />;
}

function CodeField(field: { readonly value: string; readonly onChange: (code: string) => void }) {
  const t = useTexts('supplies');
  return <TextField label={t('code')} help={t('code.help')} maxLength={100} autoFocus {...field} />;
}

/** The form for a customer who has not joined the maker's network yet. */
export function NewcomerCode({ invitation }: Opened) {
  const t = useTexts('supplies');
  const ofStart = useTexts('first-start');
  const comparing = useAction('link.compareCode');
  const [code, setCode] = useState('');
  const { id } = invitation;
  const submit = () => {
    if (code.trim() !== '') comparing.start({ id, code });
  };
  return (
    <Form onSubmit={submit} gap={4}>
      <Card gap={4}>
        <Facts invitation={invitation} />
        <CodeField value={code} onChange={setCode} />
      </Card>
      <RevealedError error={comparing.error} />
      <Row justify="end" wrap>
        <Button onPress={() => discardLink(id)}>{ofStart('join.other')}</Button>
        <Button kind="primary" type="submit" busy={comparing.running} isDisabled={code.trim() === ''}>
          {t('code.compare')}
        </Button>
      </Row>
    </Form>
  );
}

/**
 * The dialog for an app that is already set up.
 * If it has no profile in the maker's network, the dialog leads to the welcome page, which asks for the code instead.
 */
export function FleetInvitationDialog({ invitation }: Opened) {
  const t = useTexts('supplies');
  const ofShares = useTexts('shares');
  const ofApp = useTexts('app');
  const [, navigate] = useLocation();
  const { activeProfile } = useApp();
  const { member, field } = useMemberChoice(invitation);
  const { id, maker, template, isCompared } = invitation;
  const isFromMaker = (supply: SupplyView) =>
    supply.maker === maker && (supply.from ?? supply.fleet) === (invitation.from ?? template.name);
  const knowsMaker = useSupplies().all.some(isFromMaker) && member?.id === activeProfile;
  const needsCode = member !== undefined && !isCompared && !knowsMaker;
  const [code, setCode] = useState('');
  const accepting = useAccepting(invitation);
  const deciding = useMutation({
    mutationFn: async () => {
      if (needsCode) await call('link.compareCode', { id, code });
      navigate(member === undefined ? '/welcome' : await accepting.mutateAsync(member.id));
    },
  });
  const footer = (
    <>
      <Button isDisabled={deciding.isPending} onPress={() => discardLink(id)}>
        {ofApp('link.discard')}
      </Button>
      <Button kind="primary" busy={deciding.isPending} isDisabled={needsCode && code.trim() === ''} onPress={() => deciding.mutate()}>
        {member === undefined ? ofApp('link.join') : ofShares('accept')}
      </Button>
    </>
  );
  const title = t('invitation', { name: template.name });
  return (
    <Dialog isOpen size="large" isDismissable={false} onClose={() => discardLink(id)} title={title} footer={footer} gap={4}>
      <Facts invitation={invitation} />
      {field}
      {needsCode && <CodeField value={code} onChange={setCode} />}
      <Text tone="quiet">{member === undefined ? ofShares('invitation.join') : t('invitation.text')}</Text>
      <RevealedError error={deciding.error} />
    </Dialog>
  );
}
