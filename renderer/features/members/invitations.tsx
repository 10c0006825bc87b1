/**
 * Shows a network's operator the invitations that it has issued, as a table and in a detail pane. An invitation carries an admission, which
 * approves one new member in advance and works only once. These views show who used each invitation, and who tried it but was refused.
 */
import { MailPlus } from 'lucide-react';
import type { IssuedAdmissionView } from '../../../core/network/operations/admissions.ts';
import { useAction } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Badge,
  ButtonRow,
  DataTable,
  DetailPane,
  EmptyState,
  ErrorPanel,
  formatCoins,
  KeyValueList,
  matches,
  Notice,
  Stack,
  Time,
  TitleCell,
} from '../../ui/index.ts';

function InvitationState({ invitation: { state, refused } }: { readonly invitation: IssuedAdmissionView }) {
  const t = useTexts('members');
  if (state === 'used' && refused.length > 0) return <Badge tone="warning">{t('invitation.triedAgain')}</Badge>;
  return <Badge tone={state === 'open' ? 'accent' : 'neutral'}>{t(`invitation.state.${state}`)}</Badge>;
}

interface TableProps {
  readonly all: readonly IssuedAdmissionView[];
  readonly query: string;
  readonly selected: string | null;
  readonly onOpen: (admissionId: string) => void;
}

export function InvitationTable({ all, query, selected, onOpen }: TableProps) {
  const t = useTexts('members');
  if (all.length === 0) return <EmptyState icon={<MailPlus />} title={t('invitation.emptyTitle')} text={t('invitation.emptyText')} />;
  return (
    <DataTable
      label={t('filter.invitations')}
      rows={all.filter(({ invitee, usedBy, admissionId }) => matches(query, invitee, usedBy?.name ?? null, admissionId))}
      rowKey={({ admissionId }) => admissionId}
      selected={selected}
      onOpen={({ admissionId }) => onOpen(admissionId)}
      empty={<EmptyState icon={<MailPlus />} title={t('noMatchTitle')} text={t('noMatchText')} />}
      columns={[
        {
          header: t('invitation.for'),
          width: '3fr',
          cell: ({ invitee, usedBy }: IssuedAdmissionView) => (
            <TitleCell title={invitee}>{usedBy && t('invitation.usedByName', { name: usedBy.name })}</TitleCell>
          ),
        },
        {
          header: t('invitation.created'),
          width: '9rem',
          secondary: true,
          cell: ({ createdAtMs }: IssuedAdmissionView) => <Time ms={createdAtMs} relative />,
        },
        {
          header: t('invitation.used'),
          width: '9rem',
          secondary: true,
          cell: ({ usedBy }: IssuedAdmissionView) => usedBy && <Time ms={usedBy.atMs} relative />,
        },
        { header: t('state'), width: '9rem', cell: (row: IssuedAdmissionView) => <InvitationState invitation={row} /> },
      ]}
    />
  );
}

interface DetailProps {
  readonly networkId: string;
  readonly invitation: IssuedAdmissionView;
  readonly onClose: () => void;
}

export function InvitationDetail({ networkId, invitation, onClose }: DetailProps) {
  const t = useTexts('members');
  const language = useLanguage();
  const withdrawing = useAction('ownNetwork.withdrawAdmission');
  const { admissionId, invitee, state, startingCoins, networkCode, createdAtMs, expiresAtMs, usedBy, refused } = invitation;
  const isDisputed = usedBy !== null && refused.length > 0;
  const applicant = ({ applicationId, name, atMs }: (typeof refused)[number]) => (
    <div key={applicationId}>
      <TitleCell title={name}>
        <Time ms={atMs} />
      </TitleCell>
    </div>
  );
  const facts = [
    { label: t('invitation.created'), value: <Time ms={createdAtMs} /> },
    { label: t('invitation.expires'), value: usedBy === null && <Time ms={expiresAtMs} /> },
    { label: t('approve.coins'), value: startingCoins !== '0' && formatCoins(startingCoins, language) },
    { label: t('invitation.code'), value: state === 'open' && networkCode },
    { label: t('invitation.usedBy'), value: usedBy !== null && applicant(usedBy) },
    { label: t('invitation.refused'), value: refused.length > 0 && <Stack gap={2}>{refused.map(applicant)}</Stack> },
  ];
  return (
    <DetailPane title={invitee} badge={<InvitationState invitation={invitation} />} onClose={onClose} gap={6}>
      <Notice kind={isDisputed ? 'warning' : 'info'}>{t(isDisputed ? 'invitation.triedAgainText' : `invitation.text.${state}`)}</Notice>
      <KeyValueList items={facts.filter(({ value }) => value !== false)} />
      {state === 'open' && (
        <ButtonRow kind="danger" busy={withdrawing.running} onPress={() => withdrawing.start({ networkId, admissionId })}>
          {t('invitation.withdraw')}
        </ButtonRow>
      )}
      <ErrorPanel error={withdrawing.error} compact />
    </DetailPane>
  );
}

/** Says which invitations an applicant has used or tried. */
export function InvitationNotes({ applicationId, all }: { readonly applicationId: string; readonly all: readonly IssuedAdmissionView[] }) {
  const t = useTexts('members');
  return all.map(({ admissionId, invitee, usedBy, refused }) => {
    const isUser = usedBy?.applicationId === applicationId;
    if (!isUser && !refused.some((each) => each.applicationId === applicationId)) return null;
    const refusal = usedBy === null ? 'invitation.triedEnded' : 'invitation.triedUsed';
    return (
      <Notice key={admissionId} kind={isUser ? 'info' : 'warning'}>
        {t(isUser ? 'invitation.joinedWith' : refusal, { invitee, name: usedBy?.name })}
      </Notice>
    );
  });
}
