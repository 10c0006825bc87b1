/**
 * Lets a member reconnect to a network that has moved and cannot be reached at its old address.
 * The user supplies a new network file, which lists the network's addresses, or an invitation.
 */

import { useState } from 'react';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { useTrader } from '../../app/trader.ts';
import { DropZone, ErrorPanel, Notice } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';

type Outcome =
  | { readonly kind: 'checking' }
  | { readonly kind: 'used'; readonly network: ResponseOf<'network.useFile'> }
  | { readonly kind: 'failed'; readonly error: Error };

export function MovedNetwork() {
  const t = useTexts('settings');
  const hasDelegate = Boolean(useTrader()?.delegate);
  const [outcome, setOutcome] = useState<Outcome | null>(null);
  const take = (file: FileView) => {
    setOutcome({ kind: 'checking' });
    applyToBothHomes(file, hasDelegate).then(
      (network) => setOutcome({ kind: 'used', network }),
      (error: Error) => setOutcome({ kind: 'failed', error }),
    );
  };
  return (
    <Disclosure title={t('network.moved')} gap={3}>
      {outcome?.kind === 'used' && (
        <Notice kind="success" title={t('network.moved.done')}>
          {t('network.moved.address', { name: outcome.network.name, addresses: outcome.network.addresses.join(', ') })}
        </Notice>
      )}
      {outcome?.kind === 'failed' && <ErrorPanel error={outcome.error} compact />}
      {outcome?.kind === 'checking' ? (
        <Notice title={t('network.moved.checking')} />
      ) : (
        <DropZone kind="network" compact title={t('network.moved.drop')} detail={t('network.moved.help')} onFile={take} />
      )}
    </Disclosure>
  );
}

/**
 * Passes the file to the profile and to its delegate, which works unattended from a home of its own.
 * Both calls run independently, so the profile is updated even if the delegate is stopped. Rejects if either call fails.
 */
async function applyToBothHomes({ token: file }: FileView, hasDelegate: boolean): Promise<ResponseOf<'network.useFile'>> {
  const own = call('network.useFile', { file });
  const delegated = hasDelegate ? call('network.useFile', { file, ofDelegate: true }) : undefined;
  await Promise.allSettled([own, delegated]);
  const network = await own;
  await delegated;
  return network;
}
