/** A notice on every screen that asks whether the profile and its delegate may call private addresses that the network lists. */
import { useState } from 'react';
import { call, useCall } from '../api/client.ts';
import { Button, ConfirmDialog } from '../ui/index.ts';
import { Banner } from './banner.tsx';
import { useTexts } from './texts.ts';
import { useTrader } from './trader.ts';

const everyMs = 10_000;

export function AddressConsent() {
  const t = useTexts('network');
  const hasDelegate = Boolean(useTrader()?.delegate);
  const own = useCall('network.addressesToAllow', {}, { everyMs });
  const delegated = useCall('network.addressesToAllow', { ofDelegate: true }, { everyMs, enabled: hasDelegate });
  // The dialog has its own copy, so the network cannot add an address while the user reads.
  const [addresses, setAddresses] = useState<string[]>([]);
  const waiting = [...new Set([...(own.data ?? []), ...(delegated.data ?? [])])];
  const allow = async () => {
    await call('network.allowAddresses', { addresses });
    if (hasDelegate) await call('network.allowAddresses', { addresses, ofDelegate: true });
  };
  return (
    <>
      {waiting.length > 0 && (
        <Banner kind="warning" action={<Button onPress={() => setAddresses(waiting)}>{t('addresses.review')}</Button>}>
          {t('addresses.notice')}
        </Banner>
      )}
      <ConfirmDialog
        isOpen={addresses.length > 0}
        danger
        onClose={() => setAddresses([])}
        title={t('addresses.title')}
        confirmLabel={t('addresses.allow')}
        onConfirm={allow}
      >
        <p>{t('addresses.text', { addresses: addresses.join(', ') })}</p>
      </ConfirmDialog>
    </>
  );
}
