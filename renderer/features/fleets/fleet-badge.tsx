/** Sums up the health of a fleet's machines. */
import type { FleetSummaryView } from '../../../core/operations/fleets.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge } from '../../ui/index.ts';

export function FleetBadge({ fleet: { machineCount, needAttention, working } }: { readonly fleet: FleetSummaryView }) {
  const t = useTexts('fleets');
  const ofHome = useTexts('home');
  if (machineCount === 0) return <Badge>{t('empty')}</Badge>;
  if (needAttention > 0) return <Badge tone="warning">{t('attention', { count: needAttention })}</Badge>;
  return <Badge tone={working > 0 ? 'success' : 'neutral'}>{ofHome('flow.working', { working, all: machineCount })}</Badge>;
}
