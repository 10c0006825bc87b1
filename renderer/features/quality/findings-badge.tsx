/** The badge with which a list marks a dataset that has findings, or that the list does not check. */
import type { FindingsView } from '../../../core/program/operations/quality.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge } from '../../ui/index.ts';

export function FindingsBadge({ findings }: { readonly findings: FindingsView | undefined }) {
  const t = useTexts('quality');
  if (findings === undefined) return null;
  if (findings.state !== 'checked')
    return <Badge tone={findings.state === 'holes' ? 'warning' : 'neutral'}>{t(`list.${findings.state}`)}</Badge>;
  return findings.columns === 0 ? null : <Badge tone="warning">{t('list.findings', { count: findings.columns })}</Badge>;
}
