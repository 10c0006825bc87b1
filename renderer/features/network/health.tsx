/** The status notice on the operator's screens. It says whether the network works and how many more failures it can tolerate. */

import type { ReactNode } from 'react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, Notice, Skeleton } from '../../ui/index.ts';
import { operatorHealth } from './network-health.ts';

const kinds = { working: 'success', weakened: 'warning', down: 'danger' } as const;
/** Poll, because no event reports failed validators. */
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
  const error = file.error ?? validators.error ?? storage.error ?? services.error;
  if (error !== null) return <ErrorPanel error={error} compact />;
  if (file.data === undefined || validators.data === undefined || storage.data === undefined || services.data === undefined)
    return <Skeleton lines={2} />;
  const pkgRuns = services.data.some((service) => service.id === `pkg-${networkId}` && service.state === 'running');
  const { standing, storageToSpare } = operatorHealth(
    validators.data,
    storage.data.filter(({ retired }) => !retired),
    file.data.threshold,
    pkgRuns,
  );
  const { makesBlocks, membersToSpare } = validators.data.resilience;
  if (standing === 'down' && state === 'starting') return <Notice title={t('health.starting')} />;
  return (
    <Notice kind={kinds[standing]} title={t(`health.${standing}`)}>
      {!pkgRuns && <p>{t('health.noPkg')}</p>}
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
