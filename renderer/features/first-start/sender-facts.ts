/**
 * Builds the rows that show an invitation's sender and recipient. Anybody can edit an invitation file, so the sender's name is marked as
 * unconfirmed. The exception is an invitation to a fleet, once the user has entered the code that its sender gave by phone.
 */
import type { NetworkInvitationView } from '../../../electron/ipc-contract.ts';
import { useTexts } from '../../app/texts.ts';
import type { KeyValue } from '../../ui/index.ts';

export function useSenderFacts(invitation: (NetworkInvitationView & { readonly isCompared?: boolean }) | undefined): KeyValue[] {
  const t = useTexts('first-start');
  const facts: KeyValue[] = [];
  if (invitation?.from)
    facts.push({
      label: t('join.from'),
      value: invitation.isCompared ? invitation.from : t('join.unconfirmed', { name: invitation.from }),
    });
  if (invitation?.invitee) facts.push({ label: t('join.for'), value: invitation.invitee });
  return facts;
}
