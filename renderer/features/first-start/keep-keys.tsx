/** Asks how to protect the key that encrypts the keys and documents: with the system keychain, a passphrase or both. */
import { useState } from 'react';
import { useAction } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { keychainName } from '../../model/keychain.ts';
import { ButtonRow, Card, Checkbox, ErrorPanel, Notice, Stack, Text } from '../../ui/index.ts';

/** Whether to ask now, before the user's own data is stored. The sample starts with the keychain, and postpones the question. */
export function useIsKeyChoiceDue(): boolean {
  const { lock, keychain, settings } = useApp();
  return lock === 'first-start' || (settings.isKeyChoicePostponed === true && keychain.mode === 'keychain');
}

/** When the user confirms the choice, the app unlocks and the setup continues. */
export function KeepKeys() {
  const t = useTexts('first-start');
  const { keychain } = useApp();
  const [withPassphrase, setWithPassphrase] = useState(!keychain.available);
  const begin = useAction('lock.begin');
  return (
    <Card gap={5}>
      <Stack gap={1}>
        <Text size="large" strong as="h2">
          {t('keys')}
        </Text>
        <Text tone="quiet">{t('keys.lead')}</Text>
      </Stack>
      <KeysChoice withPassphrase={withPassphrase} onChange={setWithPassphrase} />
      <Text tone="quiet">{t('keys.files')}</Text>
      <ErrorPanel error={begin.error} />
      <ButtonRow justify="end" kind="primary" busy={begin.running} onPress={() => begin.start({ withPassphrase })}>
        {t(withPassphrase ? 'keys.choose' : 'continue')}
      </ButtonRow>
    </Card>
  );
}

/** The choice as one field of a form. */
export function KeysChoice({ withPassphrase, onChange }: { readonly withPassphrase: boolean; readonly onChange: (on: boolean) => void }) {
  const t = useTexts('first-start');
  const { keychain } = useApp();
  const backend = keychainName(keychain.backend);
  if (!keychain.available)
    return (
      <Notice kind="warning" title={t('keys.none')}>
        {t('keys.none.text', { backend })}
      </Notice>
    );
  return (
    <Checkbox isSelected={withPassphrase} onChange={onChange} help={t('keys.also.help', { backend })}>
      {t('keys.also')}
    </Checkbox>
  );
}
