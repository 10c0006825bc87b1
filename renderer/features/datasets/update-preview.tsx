/** Shows the ways in which files can update a dataset, and what the chosen one would change, before the new version is made. */
import { updateMode } from '../../../core/trade/rules/datasets/versions.ts';
import { errorViewOf } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Card, ErrorPanel, Notice, RadioCards, TaskProgress, Text } from '../../ui/index.ts';
import { UnknownZone } from './unknown-zone.tsx';
import type { Update, UpdatePlan } from './update-plan.ts';
import { ExclusiveNotice, VersionChanges } from './version-changes.tsx';

export function UpdatePreview({ update, plan }: { readonly update: Update; readonly plan: UpdatePlan }) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  const { proposal, preview } = plan;
  const { result } = preview;
  const modes = updateMode.options.map((id) => {
    const refusal = update.refusals[id];
    return {
      id,
      title: id === proposal.result?.mode ? t('update.proposed', { mode: t(`update.${id}`) }) : t(`update.${id}`),
      detail: refusal === null ? t(`update.${id}-help`) : localize(refusal.what),
      isDisabled: refusal !== null,
    };
  });
  const { task, retry } = plan.request === null ? proposal : preview;
  const removed = result?.changes.readings.removed ?? 0;
  const needsZone = update.dataset.isZoneUnknown && task.error !== null && errorViewOf(task.error).code === 'DATASET_ZONE_UNKNOWN';
  return (
    <>
      {needsZone && <UnknownZone dataset={update.dataset} />}
      <RadioCards label={t('update.mode')} hideLabel columns={3} value={plan.mode ?? null} onChange={plan.chooseMode} options={modes} />
      {removed > 0 && (
        <Notice kind="warning" title={t('update.loss', { count: removed })}>
          {t(plan.mode === 'replace' && update.refusals.correct === null ? 'update.loss-help' : 'update.loss-kept')}
        </Notice>
      )}
      <ExclusiveNotice sale={result?.exclusiveSale} step="update" />
      <Card title={t('update.changes')} gap={2}>
        {task.running ? <TaskProgress task={task} /> : <ErrorPanel error={task.error} onRetry={retry} />}
        {result === undefined && !task.running && task.error === null && <Text tone="quiet">{t('update.waiting')}</Text>}
        {result !== undefined && <VersionChanges changes={result.changes} dataset={update.dataset} />}
      </Card>
    </>
  );
}
