/**
 * A badge that sums up a fleet, the group of machines whose readings a buyer collects in one table.
 * It shows how many machines need attention, or otherwise how many are working.
 */
import type { FleetSummaryView } from '../../../core/operations/fleets.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge } from '../../ui/index.ts';
import { useIsDelegateDown } from '../listings/health.tsx';

export function FleetBadge({ fleet: { machineCount, needAttention, statusProblems, working } }: { readonly fleet: FleetSummaryView }) {
  const t = useTexts('fleets');
  const ofHome = useTexts('home');
  const confirmed = useIsDelegateDown() ? 0 : working;
  if (machineCount === 0) return <Badge>{t('empty')}</Badge>;
  if (needAttention > 0) return <Badge tone="warning">{t('attention', { count: needAttention })}</Badge>;
  if (statusProblems > 0) return <Badge tone="warning">{t('attention', { count: statusProblems })}</Badge>;
  return (
    <Badge tone={confirmed === machineCount ? 'success' : 'neutral'}>
      {ofHome('flow.working', { working: confirmed, all: machineCount })}
    </Badge>
  );
}
