/**
 * A React hook that reports the state of the connection to the network, such as online or offline.
 * The title bar and the settings both use it, so they always agree.
 */
import { useCall } from '../../api/client.ts';
import { connectionStateOf } from './network-health.ts';

export function useConnectionState() {
  // Poll the status, because no event tells the window that validators have failed.
  const status = useCall('network.status', {}, { everyMs: 10_000 });
  const freshness = useCall('network.freshness', {}, { everyMs: 1000 });
  // A failed query still holds its last response, which may be outdated. So report the state as unknown (null) after a failure.
  const hasFailed = status.error !== null || freshness.error !== null;
  return { standing: hasFailed ? null : connectionStateOf(status.data, freshness.data?.state), hasFailed };
}
