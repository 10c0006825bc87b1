/** Selects the form to show in the secret window, which is the separate window for passphrases and recovery phrases. */
import { useState } from 'react';
import type { SecretPurpose } from '../../electron/ipc-contract.ts';
import { useTexts } from '../app/texts.ts';
import { Button } from '../ui/button.tsx';
import { TextField } from '../ui/fields.tsx';
import { EnterPhrase } from './enter-phrase.tsx';
import { Frame, useGiving } from './frame.tsx';
import { NewPassphrase } from './new-passphrase.tsx';
import { NewPhrase, ShowPhrase } from './show-phrase.tsx';

export function Question({ purpose }: { readonly purpose: SecretPurpose }) {
  switch (purpose.kind) {
    case 'new-phrase':
      return <NewPhrase phrase={purpose.phrase} confirm={purpose.confirm} isStandalone={purpose.isStandalone === true} />;
    case 'show-phrase':
      return <ShowPhrase phrase={purpose.phrase} />;
    case 'enter-phrase':
      return <EnterPhrase area="enter" />;
    case 'rehearse-phrase':
      return <EnterPhrase area="rehearse" />;
    case 'unlock':
      return <Unlock area="unlock" offersRecovery={purpose.offersRecovery} />;
    case 'new-passphrase':
      return <NewPassphrase area={purpose.reason === 'no-keychain' ? 'passphrase.needed' : 'passphrase.wanted'} />;
    case 'backup-passphrase':
      return purpose.fresh ? <NewPassphrase area="backup.new" /> : <Unlock area="backup.open" />;
    case 'gateway-passphrase':
      return <NewPassphrase area="gateway" />;
    case 'machine-password':
      return <Password area="machine" user={purpose.user} address={purpose.address} />;
    case 'webhook-url':
      return <Password area="webhook" />;
    case 'aws-profile':
      return <AwsProfile table={purpose.table} address={purpose.address} />;
    case 'bucket-secret':
      return <Password area="bucket" user={purpose.user} address={purpose.address} />;
  }
}

/** Asks for the passphrase that unlocks the app or opens a backup. */
function Unlock({ area, offersRecovery = false }: { readonly area: 'unlock' | 'backup.open'; readonly offersRecovery?: boolean }) {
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

interface PasswordProps {
  readonly area: 'machine' | 'bucket' | 'webhook';
  readonly user?: string;
  readonly address?: string;
}

/**
 * The form in the separate window for secrets that asks for a machine's password, an S3 bucket's secret key or a webhook's URL.
 * It accepts an empty password, because some MQTT brokers use only user names.
 */
function Password({ area, user = '', address = '' }: PasswordProps) {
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

/**
 * The form in which the user names the AWS profile whose credentials Vouchsafe may use for an S3 bucket.
 * It appears in the separate window for secrets. The field starts empty, so an accidental key press cannot approve a profile.
 */
function AwsProfile({ table, address }: { readonly table: string; readonly address: string }) {
  const t = useTexts('secret');
  const [name, setName] = useState('');
  const giving = useGiving();
  return (
    <Frame
      title={t('aws.title')}
      lead={t('aws.lead', { table, address })}
      done={t('bucket.done')}
      giving={giving}
      onDone={() => giving.give(name)}
    >
      <TextField label={t('aws.name')} help={t('aws.name.help')} value={name} maxLength={256} autoFocus onChange={setName} />
    </Frame>
  );
}
