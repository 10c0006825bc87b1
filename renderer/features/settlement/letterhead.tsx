/**
 * The button and dialog in which a network's operator edits the letterhead of the monthly statements for members: the operator's postal
 * address, a member's postal address, and a closing text.
 */

import { PenLine } from 'lucide-react';
import {
  addressLengthMax,
  closingLengthMax,
  type Letterhead,
  type SettlementLineView,
} from '../../../core/network/operations/statements.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Dialog, DialogButton, ErrorPanel, Query, Stack, TextField } from '../../ui/index.ts';

interface LetterheadProps {
  readonly networkId: string;
  /** Adds a field for this member's address. */
  readonly member?: SettlementLineView;
}

export function LetterheadButton(props: LetterheadProps) {
  const t = useTexts('settlement');
  const result = useCall('ownNetwork.letterhead', { networkId: props.networkId });
  return (
    <DialogButton label={t('letterhead.open')} icon={<PenLine />}>
      {(close) => (
        <Dialog isOpen onClose={close} title={t('letterhead.title')}>
          <Query result={result}>
            {(stored) => <LetterheadForm {...props} stored={stored} onSaved={() => result.refetch().then(close)} />}
          </Query>
        </Dialog>
      )}
    </DialogButton>
  );
}

interface FormProps extends LetterheadProps {
  readonly stored: Letterhead;
  readonly onSaved: () => unknown;
}

function LetterheadForm({ networkId, member, stored, onSaved }: FormProps) {
  const t = useTexts('settlement');
  const saving = useAction('ownNetwork.setLetterhead');
  const [issuer, setIssuer] = useField('letterhead.issuer', stored.issuer);
  const [closing, setClosing] = useField('letterhead.closing', stored.closing);
  const [recipient, setRecipient] = useField('letterhead.recipient', member ? stored.recipients[member.applicationId] || member.name : '');
  const save = () => {
    const recipients = member ? { [member.applicationId]: recipient } : {};
    saving.run({ networkId, issuer, closing, recipients }).then(onSaved, () => undefined); // the panel shows the error
  };
  return (
    <Stack gap={4}>
      <TextField
        label={t('letterhead.issuer')}
        help={t('letterhead.issuerHelp')}
        value={issuer}
        onChange={setIssuer}
        maxLength={addressLengthMax}
        multiline
        autoFocus
      />
      {member && (
        <TextField
          label={t('letterhead.recipient')}
          help={t('letterhead.recipientHelp', { name: member.name })}
          value={recipient}
          onChange={setRecipient}
          maxLength={addressLengthMax}
          multiline
        />
      )}
      <TextField
        label={t('letterhead.closing')}
        help={t('letterhead.closingHelp')}
        value={closing}
        onChange={setClosing}
        maxLength={closingLengthMax}
        multiline
      />
      <ErrorPanel error={saving.error} compact />
      <ButtonRow kind="primary" busy={saving.running} onPress={save}>
        {t('letterhead.save')}
      </ButtonRow>
    </Stack>
  );
}
