/** Asks how to protect the key that encrypts the keys and documents: with the system keychain, a passphrase or both. */
import { KeyRound, LockKeyhole } from 'lucide-react';
import { useState } from 'react';
import { useAction } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { keychainName } from '../../model/keychain.ts';
import { Button, Card, Checkbox, ErrorPanel, Notice, RadioCards, Stack, Text } from '../../ui/index.ts';
import styles from './first-start.module.css';

/** When the user confirms the choice, the app unlocks and the setup continues. */
export function KeepKeys() {
  const t = useTexts('first-start');
  const { keychain } = useApp();
  const [keeper, setKeeper] = useState<'keychain' | 'passphrase'>(keychain.available ? 'keychain' : 'passphrase');
  const begin = useAction('lock.begin');
  return (
    <Card gap={5}>
      <Stack gap={1}>
        <Text size="large" strong as="h2">
          {t('keys')}
        </Text>
        <Text tone="quiet">{t('keys.lead')}</Text>
      </Stack>
      {keychain.available ? (
        <RadioCards
          label={t('keys.keeper')}
          hideLabel
          value={keeper}
          onChange={setKeeper}
          options={[
            {
              id: 'keychain',
              title: t('keys.keychain'),
              detail: t('keys.keychain.text', { backend: keychainName(keychain.backend) }),
              icon: <KeyRound />,
            },
            { id: 'passphrase', title: t('keys.both'), detail: t('keys.both.text'), icon: <LockKeyhole /> },
          ]}
        />
      ) : (
        <NoKeychain />
      )}
      <Text tone="quiet">{t('keys.files')}</Text>
      <ErrorPanel error={begin.error} />
      <div className={styles.end}>
        <Button kind="primary" busy={begin.running} onPress={() => begin.start({ withPassphrase: keeper === 'passphrase' })}>
          {t(keeper === 'passphrase' ? 'keys.choose' : 'continue')}
        </Button>
      </div>
    </Card>
  );
}

/** The same choice as one field of a form. */
export function KeysChoice({ withPassphrase, onChange }: { readonly withPassphrase: boolean; readonly onChange: (on: boolean) => void }) {
  const t = useTexts('first-start');
  const { keychain } = useApp();
  if (!keychain.available) return <NoKeychain />;
  return (
    <Checkbox isSelected={withPassphrase} onChange={onChange} help={t('keys.also.help', { backend: keychainName(keychain.backend) })}>
      {t('keys.also')}
    </Checkbox>
  );
}

function NoKeychain() {
  const t = useTexts('first-start');
  const { keychain } = useApp();
  return (
    <Notice kind="warning" title={t('keys.none')}>
      {t('keys.none.text', { backend: keychainName(keychain.backend) })}
    </Notice>
  );
}
