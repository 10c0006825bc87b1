/**
 * The operator's screen for the storage nodes (called proxies in the code) of a network that this computer hosts.
 * Storage nodes hold the encrypted datasets.
 * For each node, the screen shows its state, its used and free space, its quotas and what it stores.
 */

import { RotateCw } from 'lucide-react';
import { useState } from 'react';
import type { ProxyStorageView } from '../../../core/network/operations/operator-views.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { ButtonRow, Card, Count, ErrorPanel, formatBytes, KeyValueList, Notice, Page, PageHeader, Stack, Text } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { Health } from '../network/health.tsx';
import { useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { ServiceBadge } from '../network/service-badge.tsx';
import { MemberUsage } from './member-usage.tsx';
import { QuotaDialog, QuotaWarning } from './quotas.tsx';
import styles from './storage.module.css';
import { diskCapacity, isNearlyFull, storageShares } from './storage-shares.ts';

export default function ProxyStorage() {
  const t = useTexts('storage');
  const { network, choice } = useOwnNetwork();
  return (
    <Page>
      <PageHeader title={t('title')} lead={t('lead')} actions={choice} />
      <WhileRunning network={network}>{(running) => <Nodes network={running} />}</WhileRunning>
    </Page>
  );
}

function Nodes({ network }: { readonly network: OwnNetworkView }) {
  const nodes = useCall('ownNetwork.proxies', { networkId: network.id });
  return (
    <Stack gap={4}>
      <Health network={network} />
      <QuotaWarning networkId={network.id} />
      <div className={styles.nodes}>
        {nodes.data?.map((storage) => (
          <StorageNode key={`${storage.url} ${storage.retired}`} network={network} storage={storage} />
        ))}
      </div>
      {network.state !== 'starting' && nodes.data?.some(({ index }) => index !== null) && <MemberUsage networkId={network.id} />}
    </Stack>
  );
}

function StorageNode({ network, storage }: { readonly network: OwnNetworkView; readonly storage: ProxyStorageView }) {
  const t = useTexts('storage');
  const { index, url, reachable, retired } = storage;
  const isStarting = index !== null && network.state === 'starting';
  return (
    <Card
      title={index === null ? t('external') : t('proxy', { index })}
      actions={<ServiceBadge state={reachable ? 'running' : isStarting ? 'starting' : 'unreachable'} />}
      gap={3}
    >
      {retired && <Notice title={t('retired')}>{t('retiredText')}</Notice>}
      {index === null && (
        <>
          <p className={styles.address}>{url}</p>
          <Text tone="quiet">{t(reachable ? 'externalText' : 'externalSilent')}</Text>
        </>
      )}
      {index !== null &&
        (reachable ? (
          <Storage networkId={network.id} index={index} storage={storage} />
        ) : (
          <UnreachableNode network={network} index={index} />
        ))}
    </Card>
  );
}

function UnreachableNode({ network, index }: { readonly network: OwnNetworkView; readonly index: number }) {
  const t = useTexts('storage');
  const restarting = useAction('app.restartService');
  if (network.state === 'starting') return null;
  return (
    <Stack gap={3}>
      <Text>{t('unreachableText')}</Text>
      <ButtonRow icon={<RotateCw />} busy={restarting.running} onPress={() => restarting.start({ id: `proxy-${network.id}-${index}` })}>
        {t('restart')}
      </ButtonRow>
      <ErrorPanel error={restarting.error} compact />
    </Stack>
  );
}

function Storage(props: { readonly networkId: string; readonly index: number; readonly storage: ProxyStorageView }) {
  const { storage } = props;
  const [isChanging, setChanging] = useState(false);
  const t = useTexts('storage');
  const { ciphertexts, uploads, headers } = storage;
  const capacity = diskCapacity(storage);
  const language = useLanguage();
  return (
    <Stack gap={4}>
      {isNearlyFull(storage) && (
        <Notice kind="warning" title={t('fullTitle')}>
          {t('fullText')}
        </Notice>
      )}
      <Space storage={storage} />
      <KeyValueList
        items={(['totalBytesMax', 'ownerBytesMax'] as const).map((name) => ({
          label: t(`room.${name}`),
          value: formatBytes(Math.min(storage[name], capacity), language),
          ...(storage[name] > capacity && { help: t('room.byDisk') }),
        }))}
      />
      <ButtonRow size="small" onPress={() => setChanging(true)}>
        {t('quota.change')}
      </ButtonRow>
      {isChanging && <QuotaDialog {...props} onClose={() => setChanging(false)} />}
      <Disclosure title={t('details')}>
        <KeyValueList
          items={Object.entries({ ciphertexts, uploads, headers }).map(([part, count]) => ({
            label: t(part),
            value: <Count value={count} />,
            help: t(`${part}Help`),
          }))}
        />
      </Disclosure>
    </Stack>
  );
}

/** Shows used and free space as a bar with a legend. */
function Space({ storage }: { readonly storage: ProxyStorageView }) {
  const t = useTexts('storage');
  const language = useLanguage();
  const shares = storageShares(storage).filter(({ part, bytes }) => part !== 'uploads' || bytes > 0);
  const nameOf = (part: string, bytes: number) => t(part === 'free' && bytes === storage.freeBytes ? 'part.free-on-disk' : `part.${part}`);
  const figures = shares.map(({ part, bytes }) => t('share', { part: nameOf(part, bytes), size: formatBytes(bytes, language) }));
  return (
    <Stack gap={2}>
      <div role="img" aria-label={figures.join(', ')} className={styles.bar}>
        {shares.map(({ part, share }) => (
          <span key={part} className={styles[part]} style={{ flexGrow: share }} />
        ))}
      </div>
      <ul className={styles.legend}>
        {shares.map(({ part }, position) => (
          <li key={part} className={styles.key}>
            <span className={styles[part]} aria-hidden />
            {figures[position]}
          </li>
        ))}
      </ul>
    </Stack>
  );
}
