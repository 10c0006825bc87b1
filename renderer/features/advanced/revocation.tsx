/**
 * The form with which the operator revokes a pseudonym (a member's account on the chain) by typing its address.
 * It is needed if the authority does not know the pseudonym's member, for example after the network was restored from an older backup.
 */
import { useState } from 'react';
import { typedHex } from '../../../core/base/typed-text.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ConfirmButton, Row, Stack, Text, TextField, toast } from '../../ui/index.ts';

export function Revocation({ networkId }: { readonly networkId: string }) {
  const t = useTexts('restore');
  const ofNetwork = useTexts('network');
  const [typed, setTyped] = useState('');
  const address = typedHex(typed, 20);
  const revoke = async () => {
    if (address === null) return;
    await call('ownNetwork.revokePseudonym', { networkId, address });
    toast({ kind: 'success', text: t('revoke.done') });
    setTyped('');
  };
  return (
    <Stack gap={4}>
      <Text tone="quiet">{t('revoke.lead')}</Text>
      <TextField
        label={t('revoke.address')}
        value={typed}
        onChange={setTyped}
        mono
        placeholder="0x…"
        problem={typed !== '' && address === null ? ofNetwork('problem.address') : null}
      />
      <Row>
        <ConfirmButton
          label={t('revoke.ask')}
          isDisabled={address === null}
          danger
          title={t('revoke.title')}
          confirmLabel={t('revoke')}
          onConfirm={revoke}
        >
          <p>{t('revoke.text')}</p>
        </ConfirmButton>
      </Row>
    </Stack>
  );
}
