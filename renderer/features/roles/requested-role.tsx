/**
 * The card on which a network's operator approves or refuses a member's request for a second role, for example an owner who also wants to
 * buy.
 */
import { useState } from 'react';
import type { ApplicationView } from '../../../core/network/operations/operator-views.ts';
import { call, useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Card, ConfirmDialog, ErrorPanel, Row, Text, TextField } from '../../ui/index.ts';

export function RequestedRole({ networkId, application }: { readonly networkId: string; readonly application: ApplicationView }) {
  const t = useTexts('roles');
  const ofMembers = useTexts('members');
  const { applicationId, requestedRole: role, requestedRoleState: state } = application;
  const approving = useAction('ownNetwork.decideRole');
  const [isRefusing, setRefusing] = useState(false);
  const [reason, setReason] = useState('');
  if (role === null || state === 'approved') return null;
  const subject = { networkId, applicationId, role };
  return (
    <Card title={t(`asks.${role}`)} gap={3}>
      <Text tone="quiet">{t(`decide.${state}`)}</Text>
      <ErrorPanel error={approving.error} compact />
      <Row wrap>
        <Button
          kind={state === 'pending' ? 'primary' : 'secondary'}
          busy={approving.running}
          onPress={() => approving.start({ ...subject, outcome: 'approve', reason: '' })}
        >
          {t('approve')}
        </Button>
        {state === 'pending' && <Button onPress={() => setRefusing(true)}>{t('refuse')}</Button>}
      </Row>
      <ConfirmDialog
        isOpen={isRefusing}
        onClose={() => setRefusing(false)}
        title={t('refuse.title')}
        confirmLabel={t('refuse')}
        onConfirm={() => call('ownNetwork.decideRole', { ...subject, outcome: 'refuse', reason: reason.trim() })}
        danger
      >
        <TextField label={ofMembers('reason')} value={reason} onChange={setReason} maxLength={500} help={ofMembers('reasonHelp')} />
      </ConfirmDialog>
    </Card>
  );
}
