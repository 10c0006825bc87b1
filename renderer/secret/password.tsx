/**
 * The form in the separate window for secrets that asks for a machine's password, an S3 bucket's secret key or a webhook's URL.
 * It accepts an empty password, because some MQTT brokers use only user names.
 */
import { useState } from 'react';
import { useTexts } from '../app/texts.ts';
import { TextField } from '../ui/fields.tsx';
import { Frame, useGiving } from './frame.tsx';

interface PasswordProps {
  readonly area: 'machine' | 'bucket' | 'webhook';
  readonly user?: string;
  readonly address?: string;
}

export function Password({ area, user = '', address = '' }: PasswordProps) {
  const t = useTexts('secret');
  const [text, setText] = useState('');
  const [token, setToken] = useState('');
  const giving = useGiving();
  return (
    <Frame
      title={t(`${area}.title`)}
      lead={t(`${area}.lead`, { user, address })}
      done={t(`${area}.done`)}
      giving={giving}
      onDone={() => giving.give(text, token)}
    >
      <TextField label={t(`${area}.password`)} type="password" value={text} autoFocus onChange={setText} />
      {area === 'bucket' && (
        <TextField label={t('bucket.token')} help={t('bucket.token.help')} type="password" value={token} onChange={setToken} />
      )}
    </Frame>
  );
}
