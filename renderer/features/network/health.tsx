/** The status notice on the operator's screens. It says whether the network works, and how many more failures the network can tolerate. */

import type { ReactNode } from 'react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, Notice, Skeleton } from '../../ui/index.ts';
import { DownParts } from './down-parts.tsx';
import { operatorHealth } from './network-health.ts';

const kinds = { working: 'success', weakened: 'warning', down: 'danger' } as const;
/** The status is polled, because the window receives no event when a validator fails. */
const often = { everyMs: 3_000 };

/** `children` are extra lines about fault tolerance. They are hidden while the network is down. */
export function Health({
  network: { id: networkId, state },
  children,
}: {
  readonly network: OwnNetworkView;
  readonly children?: ReactNode;
}) {
  const t = useTexts('network');
  const validators = useCall('ownNetwork.validators', { networkId }, often);
  const storage = useCall('ownNetwork.proxies', { networkId }, often);
  const services = useCall('app.services', {});
  const file = useCall('ownNetwork.file', { networkId });
  const hasSeveral = (file.data?.trust.authorities.length ?? 1) > 1;
  const survey = useCall('ownNetwork.authorities', { networkId }, { ...often, enabled: hasSeveral });
  const authorities = hasSeveral ? survey.data : undefined;
  const error = file.error ?? validators.error ?? storage.error ?? services.error;
  if (error !== null) return <ErrorPanel error={error} compact />;
  if (file.data === undefined || validators.data === undefined || storage.data === undefined || services.data === undefined)
    return <Skeleton lines={2} />;
  const ownRuns = services.data.some((service) => service.id === `pkg-${networkId}` && service.state === 'running');
  const keysWork = hasSeveral ? (authorities?.mayFail ?? 0) >= 0 : ownRuns;
  const failed = authorities?.members.filter(({ answers, hasShare }) => !(answers && hasShare)).map(({ name }) => name) ?? [];
  const current = storage.data.filter(({ retired }) => !retired);
  const { standing: rest, storageToSpare } = operatorHealth(validators.data, current, file.data.threshold, keysWork);
  const standing = rest === 'working' && failed.length > 0 ? 'weakened' : rest;
  const { makesBlocks, membersToSpare } = validators.data.resilience;
  if (standing === 'down' && state === 'starting') return <Notice title={t('health.starting')} />;
  return (
    <Notice kind={kinds[standing]} title={t(`health.${standing}`)}>
      <DownParts groups={validators.data.groups} storage={current} isPkgDown={!ownRuns} />
      {!keysWork && <p>{t('health.noPkg')}</p>}
      {failed.length > 0 && <p>{t('health.authorities', { names: failed.join(', ') })}</p>}
      {!makesBlocks && <p>{t('health.noBlocks')}</p>}
      {storageToSpare < 0 && <p>{t('health.noStorage')}</p>}
      {standing !== 'down' && (
        <>
          <p>{t('spareMembers', { count: membersToSpare })}</p>
          {children}
          <p>{t('spareStorage', { count: storageToSpare })}</p>
        </>
      )}
    </Notice>
  );
}
