/**
 * Tells a machine maker that a customer stays a member of the network after its invitation to a fleet is withdrawn.
 * If this app runs the network, the maker can revoke that member here. Otherwise the dialog says what to ask the operator.
 */

import type { CustomerView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import type { InvitedMemberView } from '../../../core/network/operations/admissions.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, ButtonRow, Copyable, Dialog, ErrorPanel, Notice, Row, Stack, TaskProgress, Text } from '../../ui/index.ts';

export function MembershipDialog({ customer, onClose }: { readonly customer: CustomerView; readonly onClose: () => void }) {
  const t = useTexts('customers');
  const networkId = useProfile()?.networkId;
  const footer = (
    <Button onPress={onClose} autoFocus>
      {t('send.done')}
    </Button>
  );
  return (
    <Dialog isOpen title={t('membership.title', { name: customer.customer })} onClose={onClose} footer={footer} gap={4}>
      <Text>{t('membership.text')}</Text>
      {networkId ? <Members networkId={networkId} customer={customer} /> : <AskOperator customer={customer} />}
    </Dialog>
  );
}

function AskOperator({ customer: { bound } }: { readonly customer: CustomerView }) {
  const t = useTexts('customers');
  return (
    <>
      <Text>{t('membership.ask')}</Text>
      {bound !== null && (
        <Row wrap>
          <Text tone="quiet">{t('membership.account')}</Text>
          <Copyable text={bound} label={t('membership.account')} />
        </Row>
      )}
    </>
  );
}

function Members({ networkId, customer: { admissionId, bound } }: { readonly networkId: string; readonly customer: CustomerView }) {
  const t = useTexts('customers');
  const { data: members, error, refetch } = useCall('ownNetwork.invitedMembers', { networkId, admissionId, bound });
  return (
    <>
      <ErrorPanel error={error} compact />
      {members?.length === 0 && <Notice>{t('membership.none')}</Notice>}
      {members?.length === 2 && <Notice kind="warning">{t('membership.two')}</Notice>}
      {members?.map((member) => (
        <Member key={member.applicationId} networkId={networkId} member={member} onChanged={refetch} />
      ))}
    </>
  );
}

interface MemberProps {
  readonly networkId: string;
  readonly member: InvitedMemberView;
  readonly onChanged: () => unknown;
}

function Member({ networkId, member: { applicationId, name, contact, isRevoked }, onChanged }: MemberProps) {
  const t = useTexts('members');
  const revoking = useTask('ownNetwork.decide');
  const revoke = () => revoking.start({ networkId, applicationId, outcome: 'revoke', reason: '' }, () => onChanged());
  return (
    <Stack gap={2}>
      <Text strong>{name}</Text>
      <Text tone="quiet">{contact}</Text>
      <Text>{t(isRevoked ? 'revokedText' : 'ask.revoke.text')}</Text>
      {!isRevoked && (
        <ButtonRow kind="danger" busy={revoking.running} onPress={() => void revoke()}>
          {t('revoke')}
        </ButtonRow>
      )}
      <TaskProgress task={revoking} />
    </Stack>
  );
}
