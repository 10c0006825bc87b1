/** The detail pane of one machine in a maker's fleet. */
import { Redirect } from 'wouter';
import type { FleetMachineView, FleetView } from '../../../core/operations/fleets.ts';
import { useCall } from '../../api/client.ts';
import { fleetRoute } from '../../app/item-routes.ts';
import { LoadingPane } from '../received/loading-pane.tsx';
import { REFRESH_MS } from '../shares/use-shares.ts';
import { SubscriptionDetail } from '../subscriptions/subscription-detail.tsx';

interface MachinePageProps {
  readonly fleet: FleetView;
  readonly machine: FleetMachineView;
  readonly onClose: () => void;
}

export function MachinePage({ fleet, machine: { name, subscriptionId }, onClose }: MachinePageProps) {
  const enabled = subscriptionId !== null;
  const result = useCall('subscription.get', { subscriptionId: subscriptionId ?? '' }, { enabled, everyMs: REFRESH_MS });
  if (!enabled) return <Redirect to={fleetRoute(fleet.name)} replace />;
  if (result.data === undefined) return <LoadingPane title={name} result={result} onClose={onClose} />;
  return <SubscriptionDetail subscription={result.data} onClose={onClose} />;
}
