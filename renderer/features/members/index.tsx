/**
 * The "Members" screen for the operator of a network. It lists members and applicants under their real names, starting with those who await
 * a decision. One of its filters shows the invitations that the operator has issued.
 */

import { UserCheck } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { Redirect } from 'wouter';
import type { IssuedAdmissionView } from '../../../core/network/operations/admissions.ts';
import type { ApplicationView } from '../../../core/network/operations/operator-views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  DataTable,
  EmptyState,
  ListHeader,
  ListPane,
  matches,
  Query,
  Row,
  SplitView,
  Time,
  TitleCell,
} from '../../ui/index.ts';
import { useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { ApplicationDetail } from './application-detail.tsx';
import { ApproveSeveral } from './approve-several.tsx';
import { InvitationDetail, InvitationTable } from './invitations.tsx';
import { Invite } from './invite.tsx';
import { MemberState, Roles } from './roles.tsx';
import { isWaiting } from './waiting.ts';

const stateOrder: Record<ApplicationView['state'], number> = { pending: 0, approved: 1, refused: 2, revoked: 3 };
const rankOf = (member: ApplicationView) => stateOrder[isWaiting(member) ? 'pending' : member.state];
const filters = ['all', 'pending', 'approved', 'refused', 'revoked', 'invitations'] as const;
type Filter = (typeof filters)[number];

export default function Members() {
  const { network, choice } = useOwnNetwork();
  if (network?.stage === 'unjoined') return <Redirect to="/authorities" replace />;
  return <WhileRunning network={network}>{({ id }) => <MembersOf key={id} networkId={id} choice={choice} />}</WhileRunning>;
}

function MembersOf({ networkId, choice }: { readonly networkId: string; readonly choice: ReactNode }) {
  const t = useTexts('members');
  const applications = useCall('ownNetwork.applications', { networkId });
  const admissions = useCall('ownNetwork.admissions', { networkId });
  const [query, setQuery] = useState('');
  const [filter, setFilter] = useState<Filter>('all');
  /** The id of an application or an invitation. */
  const [selected, setSelected] = useState<string | null>(null);
  const invitations = admissions.data ?? [];
  const application = applications.data?.find(({ applicationId }) => applicationId === selected);
  const invitation = invitations.find(({ admissionId }) => admissionId === selected);
  const pending = applications.data?.filter(({ state }) => state === 'pending') ?? [];
  const close = () => setSelected(null);
  const action = (
    <Row wrap>
      {choice}
      {filter !== 'invitations' && <OpenInvitations all={invitations} onPress={() => setFilter('invitations')} />}
      <ApproveSeveral networkId={networkId} pending={pending} invitations={invitations} />
      <Invite networkId={networkId} kind={application === undefined ? 'primary' : 'secondary'} />
    </Row>
  );
  const header = (
    <ListHeader
      title={t('title')}
      lead={t('lead')}
      action={action}
      search={{ label: t('search'), value: query, onChange: setQuery }}
      filter={{ label: t('filter'), value: filter, onChange: setFilter, options: filters.map((id) => ({ id, label: t(`filter.${id}`) })) }}
    />
  );
  const listed = { query, selected, onOpen: setSelected };
  const detail = application ? (
    <ApplicationDetail key={selected} networkId={networkId} application={application} invitations={invitations} onClose={close} />
  ) : (
    invitation && <InvitationDetail key={selected} networkId={networkId} invitation={invitation} onClose={close} />
  );
  return (
    <SplitView
      detailLabel={application?.name ?? invitation?.invitee ?? t('application')}
      onClose={close}
      detail={detail}
      list={
        <ListPane header={header}>
          {filter === 'invitations' ? (
            <Query result={admissions}>{(all) => <InvitationTable all={all} {...listed} />}</Query>
          ) : (
            <Query result={applications}>{(all) => <MemberTable all={all} filter={filter} {...listed} />}</Query>
          )}
        </ListPane>
      }
    />
  );
}

function OpenInvitations({ all, onPress }: { readonly all: readonly IssuedAdmissionView[]; readonly onPress: () => void }) {
  const t = useTexts('members');
  const count = all.filter(({ state }) => state === 'open').length;
  return count > 0 && <Button onPress={onPress}>{t('invitation.open', { count })}</Button>;
}

interface TableProps {
  readonly all: readonly ApplicationView[];
  readonly filter: Filter;
  readonly query: string;
  readonly selected: string | null;
  readonly onOpen: (applicationId: string) => void;
}

function MemberTable({ all, filter, query, selected, onOpen }: TableProps) {
  const t = useTexts('members');
  const ofRoles = useTexts('roles');
  if (all.length === 0) return <EmptyState icon={<UserCheck />} title={t('emptyTitle')} text={t('emptyText')} />;
  const found = all
    .filter((member) => filter === 'all' || (filter === 'pending' ? isWaiting(member) : member.state === filter))
    .filter(({ name, publicName, contact, applicationId }) => matches(query, name, publicName, contact, applicationId))
    .toSorted((left, right) => rankOf(left) - rankOf(right) || right.submittedAtMs - left.submittedAtMs);
  return (
    <DataTable
      label={t('title')}
      rows={found}
      rowKey={({ applicationId }) => applicationId}
      selected={selected}
      onOpen={({ applicationId }) => onOpen(applicationId)}
      empty={<EmptyState icon={<UserCheck />} title={t('noMatchTitle')} text={t('noMatchText')} />}
      columns={[
        { header: t('name'), width: '3fr', cell: ({ name, contact }: ApplicationView) => <TitleCell title={name}>{contact}</TitleCell> },
        { header: t('roles'), width: '2fr', secondary: true, cell: ({ roles }: ApplicationView) => <Roles roles={roles} /> },
        {
          header: t('submitted'),
          width: '9rem',
          secondary: true,
          cell: ({ submittedAtMs }: ApplicationView) => <Time ms={submittedAtMs} relative />,
        },
        {
          header: t('state'),
          width: '8rem',
          cell: ({ state, publicNameState, requestedRoleState }: ApplicationView) => {
            if (requestedRoleState === 'pending') return <Badge tone="warning">{ofRoles('asks')}</Badge>;
            return publicNameState === 'pending' ? <Badge tone="warning">{t('name.asks')}</Badge> : <MemberState state={state} />;
          },
        },
      ]}
    />
  );
}
