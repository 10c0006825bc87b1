/**
 * The form with which a network's operator creates an invitation, a file that lets one company join without waiting for approval.
 * It asks for the company's name, its starting coins, and the number of days for which the invitation is valid.
 */

import { FileDown } from 'lucide-react';
import { invitationDefaults } from '../../../core/base/defaults.ts';
import { ADMISSION_DAYS_MAX, INVITEE_LENGTH_MAX, statedName } from '../../../core/platform/rules/membership/admission.ts';
import { type Action, useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, ErrorPanel, Form, Hint, NumberField, TextField } from '../../ui/index.ts';
import { useTypedCoins, weiMax } from './typed-coins.ts';

export function InvitationForm({ networkId, inviting }: { readonly networkId: string; readonly inviting: Action<'ownNetwork.invite'> }) {
  const t = useTexts('members');
  const paysCoins = useCall('ownNetwork.admitsWithCoins', { networkId });
  const [name, setName] = useField('invitation.name', '');
  const [typedCoins, setTypedCoins] = useField('invitation.typedCoins', '0');
  const [days, setDays] = useField('invitation.days', invitationDefaults.days);
  const { wei, meaning, advice } = useTypedCoins(typedCoins);
  const invitee = statedName.safeParse(name).data;
  const hasAmount = wei !== null && wei <= weiMax;
  const isValid = invitee !== undefined && hasAmount && !Number.isNaN(days);
  const submit = () => {
    if (isValid && !inviting.running) inviting.start({ networkId, invitee, startingCoins: String(wei), days });
  };
  return (
    <Form onSubmit={submit} gap={3}>
      <TextField
        label={t('invite.company')}
        value={name}
        onChange={setName}
        maxLength={INVITEE_LENGTH_MAX}
        autoFocus
        help={t('invite.companyHelp')}
        problem={invitee === undefined && name.trim() !== '' ? t('invite.companyInvalid') : null}
      />
      {paysCoins.data === false ? (
        <Hint>{t('invite.noCoins')}</Hint>
      ) : (
        <TextField
          label={t('approve.coins')}
          value={typedCoins}
          onChange={setTypedCoins}
          help={meaning ?? t('invite.coinsHelp')}
          problem={hasAmount ? null : (advice ?? t('noAmount'))}
        />
      )}
      <NumberField label={t('invite.days')} initial={invitationDefaults.days} min={1} max={ADMISSION_DAYS_MAX} onChange={setDays} />
      <ButtonRow kind="primary" type="submit" icon={<FileDown />} isDisabled={!isValid} busy={inviting.running}>
        {t('invite.saveInvitation')}
      </ButtonRow>
      <ErrorPanel error={inviting.error} compact />
    </Form>
  );
}
