/** Asks for a user's password at a broker or an OPC UA server. It may be empty, because some brokers know only names. */
import { useState } from 'react';
import { useTexts } from '../app/texts.ts';
import { TextField } from '../ui/fields.tsx';
import { Frame, useGiving } from './frame.tsx';

export function MachinePassword({ user, address }: { readonly user: string; readonly address: string }) {
  const t = useTexts('secret');
  const [text, setText] = useState('');
  const giving = useGiving();
  return (
    <Frame
      title={t('machine.title')}
      lead={t('machine.lead', { user, address })}
      done={t('machine.done')}
      busy={giving.busy}
      problem={giving.problem}
      onDone={() => giving.give(text)}
    >
      <TextField label={t('machine.password')} type="password" value={text} autoFocus onChange={setText} />
    </Frame>
  );
}
