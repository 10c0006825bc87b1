/** The field for the name that an invitation gives as its sender. */
import { type ReactNode, useState } from 'react';
import { INVITEE_LENGTH_MAX } from '../../../core/sharing/admission.ts';
import { useTexts } from '../../app/texts.ts';
import { TextField } from '../../ui/index.ts';
import { useSenderName } from './sender-name.ts';

/** An empty field puts no name into the file. */
export function useSenderField(): { readonly field: ReactNode; readonly from: string | undefined } {
  const t = useTexts('shares');
  const suggested = useSenderName();
  const [typed, setTyped] = useState<string | null>(null);
  const name = typed ?? suggested;
  const field = <TextField label={t('sender')} help={t('sender.help')} value={name} onChange={setTyped} maxLength={INVITEE_LENGTH_MAX} />;
  return { field, from: name.trim() || undefined };
}
