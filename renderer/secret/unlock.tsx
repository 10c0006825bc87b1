/** Asks for the passphrase that unlocks the app or opens a backup. */
import { useState } from 'react';
import { useTexts } from '../app/texts.ts';
import { Button } from '../ui/button.tsx';
import { TextField } from '../ui/fields.tsx';
import { Frame, useGiving } from './frame.tsx';

export function Unlock({ area, offersRecovery = false }: { readonly area: 'unlock' | 'backup.open'; readonly offersRecovery?: boolean }) {
  const t = useTexts('secret');
  const [text, setText] = useState('');
  const giving = useGiving();
  return (
    <Frame
      title={t(`${area}.title`)}
      lead={t(`${area}.lead`)}
      done={t(`${area}.done`)}
      giving={giving}
      isDisabled={text === ''}
      onDone={() => giving.give(text)}
    >
      <TextField label={t('passphrase')} type="password" value={text} autoFocus onChange={giving.edit(setText)} />
      {offersRecovery && (
        <div>
          <Button kind="quiet" isDisabled={giving.busy} onPress={() => giving.give('')}>
            {t('unlock.forgot')}
          </Button>
        </div>
      )}
    </Frame>
  );
}
