/** Gives the title bar and the settings the same state of the connection. */
import { useCall } from '../../api/client.ts';
import { connectionStateOf } from './network-health.ts';

export function useConnectionState() {
  // Poll the status, because no event tells the window that validators have failed.
  const status = useCall('network.status', {}, { everyMs: 10_000 });
  const freshness = useCall('network.freshness', {}, { everyMs: 1000 });
  // A failed query keeps its last response, which is no evidence.
  const hasFailed = status.error !== null || freshness.error !== null;
  return { standing: hasFailed ? null : connectionStateOf(status.data, freshness.data?.state), hasFailed };
}
