/** Joins the reconciliations of a profile and of its delegate, which has a home of its own. */

import { needsAttention, type ReconciliationView } from '../../../core/operations/reconciliation.ts';
import { useCall } from '../../api/client.ts';
import { useTrader } from '../../app/trader.ts';

const everyMs = 5000;
const byUrgency = ['needs-consent', 'checking', 'repeating', 'done'] as const;

export function useReconciliation() {
  const hasDelegate = Boolean(useTrader()?.delegate);
  const own = useCall('reconciliation.get', {}, { everyMs });
  const delegated = useCall('reconciliation.get', { ofDelegate: true }, { everyMs, enabled: hasDelegate });
  const views = [own.data, hasDelegate ? delegated.data : undefined].filter((view): view is ReconciliationView => view !== undefined);
  return {
    views,
    state: byUrgency.find((state) => views.some((view) => view.state === state)),
    needsAttention: views.some(needsAttention),
    /** The delegate comes first, because the vault restarts after a step. */
    async inEachHome(step: (home: { readonly ofDelegate: boolean }, view: ReconciliationView | undefined) => unknown) {
      if (hasDelegate) await step({ ofDelegate: true }, delegated.data);
      await step({ ofDelegate: false }, own.data);
      if (hasDelegate) void delegated.refetch();
    },
  };
}
