/** The detail pane of a membership application. The operator can approve or refuse it, revoke the membership, and send coins. */

import { Ban } from 'lucide-react';
import { useState } from 'react';
import type { IssuedAdmissionView } from '../../../core/network/operations/admissions.ts';
import type { ApplicationView } from '../../../core/network/operations/operator-views.ts';
import { useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Copyable, Count, DetailPane, KeyValueList, Menu, Notice, TaskProgress, Time, toast } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { RequestedRole } from '../roles/requested-role.tsx';
import { CoinsForm } from './coins-form.tsx';
import { Decision } from './decision.tsx';
import { InvitationNotes } from './invitations.tsx';
import { MemberCoins } from './member-coins.tsx';
import { usePayment } from './payment.tsx';
import { PseudonymLimitDialog } from './pseudonym-limit.tsx';
import { RequestedName } from './requested-name.tsx';
import { MemberState, Roles } from './roles.tsx';

type Outcome = 'approve' | 'refuse' | 'revoke';

interface DetailProps {
  readonly networkId: string;
  readonly application: ApplicationView;
  readonly invitations: readonly IssuedAdmissionView[];
  readonly onClose: () => void;
}

export function ApplicationDetail({ networkId, application, invitations, onClose }: DetailProps) {
  const t = useTexts('members');
  const { applicationId, name, contact, roles, state, submittedAtMs, pseudonyms, address, publicName, publicNameState } = application;
  const [asked, setAsked] = useState<'refuse' | 'revoke' | null>(null);
  const [isLimitOpen, setLimitOpen] = useState(false);
  const deciding = useTask('ownNetwork.decide');
  const payment = usePayment(networkId);
  const decide = (outcome: Outcome, reason: string, startingCoins = '0') => {
    setAsked(null);
    deciding.start({ networkId, applicationId, outcome, reason, startingCoins }, () =>
      toast({ kind: 'success', text: t(`decided.${outcome}`, { name }) }),
    );
  };
  const ending = state === 'pending' ? 'refuse' : state === 'approved' ? 'revoke' : null;
  const menu = ending && (
    <Menu
      label={t('actions')}
      items={[
        state === 'approved' && { label: t('limit.change'), onAction: () => setLimitOpen(true) },
        { id: ending, label: t(ending), icon: <Ban />, danger: true, isDisabled: deciding.running, onAction: () => setAsked(ending) },
      ]}
    />
  );
  return (
    <DetailPane title={name} badge={<MemberState state={state} />} actions={menu} onClose={onClose} gap={6}>
      <Notice kind={state === 'pending' ? 'warning' : 'info'}>
        {t(state === 'approved' && address === null ? 'awaitedText' : `${state}Text`)}
      </Notice>
      <InvitationNotes applicationId={applicationId} all={invitations} />
      <KeyValueList
        items={[
          { label: t('contact'), value: contact },
          { label: t('roles'), value: <Roles roles={roles} /> },
          { label: t('submitted'), value: <Time ms={submittedAtMs} /> },
        ]}
      />
      <RequestedRole networkId={networkId} application={application} />
      {publicName !== null && publicNameState !== null && (
        <RequestedName networkId={networkId} applicationId={applicationId} name={publicName} state={publicNameState} />
      )}
      {(state === 'pending' || state === 'refused') && (
        <CoinsForm step="approve" busy={deciding.running} onSubmit={(wei) => decide('approve', '', wei)} />
      )}
      {address !== null && <MemberCoins networkId={networkId} applicationId={applicationId} />}
      {state === 'approved' && address !== null && (
        <Disclosure title={t('send.title')}>
          <CoinsForm key={payment.formKey} step="send" busy={payment.isRunning} onSubmit={(wei) => payment.ask({ address, name, wei })} />
        </Disclosure>
      )}
      <TaskProgress task={deciding} />
      {payment.view}
      <Disclosure title={t('details')}>
        <KeyValueList
          items={[
            { label: t('pseudonyms'), value: <Count value={pseudonyms} /> },
            { label: t('application'), value: <Copyable text={applicationId} label={t('application')} /> },
          ]}
        />
      </Disclosure>
      {isLimitOpen && (
        <PseudonymLimitDialog networkId={networkId} applicationId={applicationId} name={name} onClose={() => setLimitOpen(false)} />
      )}
      {asked !== null && (
        <Decision outcome={asked} name={name} onClose={() => setAsked(null)} onDecide={(reason) => decide(asked, reason)} />
      )}
    </DetailPane>
  );
}
