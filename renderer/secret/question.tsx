/** Selects the form to show in the secret window, which is the separate window for passphrases and recovery phrases. */
import type { SecretPurpose } from '../../electron/ipc-contract.ts';
import { AwsProfile } from './aws-profile.tsx';
import { EnterPhrase } from './enter-phrase.tsx';
import { NewPassphrase } from './new-passphrase.tsx';
import { Password } from './password.tsx';
import { NewPhrase, ShowPhrase } from './show-phrase.tsx';
import { Unlock } from './unlock.tsx';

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
