/**
 * A badge that shows the state of a network service. A service that is running or reachable may still be unable to do its work.
 * So the badge is green only if the caller has evidence that the service works, and sets `isConfirmed`.
 */
import { StateBadge } from '../../ui/index.ts';

export function ServiceBadge({ state, isConfirmed = false }: { readonly state: string; readonly isConfirmed?: boolean }) {
  const isUp = state === 'running' || state === 'reachable';
  return isUp && !isConfirmed ? <StateBadge state={state} tone="neutral" /> : <StateBadge state={state} />;
}
