/** The form field in which the user enters the sender's name for an invitation file. It is prefilled with the user's own name. */
import { type ReactNode, useState } from 'react';
import { INVITEE_LENGTH_MAX } from '../../../core/platform/rules/membership/admission.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { TextField } from '../../ui/index.ts';

/** Returns the field and its value. `from` is undefined if the field is empty, and the invitation then names no sender. */
export function useSenderField(): { readonly field: ReactNode; readonly from: string | undefined } {
  const t = useTexts('shares');
  // Suggest the name under which the member applied to the network. It is empty while loading, or if that name is not stored.
  const suggested = useCall('person.me', {}).data?.appliedName ?? '';
  const [typed, setTyped] = useState<string | null>(null);
  const name = typed ?? suggested;
  const field = <TextField label={t('sender')} help={t('sender.help')} value={name} onChange={setTyped} maxLength={INVITEE_LENGTH_MAX} />;
  return { field, from: name.trim() || undefined };
}
