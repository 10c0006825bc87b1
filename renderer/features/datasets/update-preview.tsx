/** Shows the ways in which files can update a dataset, and what the chosen one would change, before the new version is made. */
import { updateMode } from '../../../core/trade/rules/datasets/versions.ts';
import type { LocalizedText } from '../../../electron/language.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Card, ErrorPanel, Notice, RadioCards, TaskProgress, Text } from '../../ui/index.ts';
import { type OpenQuestion, Questions, type ReadingProps } from './how-it-was-read.tsx';
import { withNewQuestions } from './reading-choices.ts';
import type { Update, UpdatePlan } from './update-plan.ts';
import { ExclusiveNotice, VersionChanges } from './version-changes.tsx';

interface PreviewProps {
  readonly update: Update;
  readonly plan: UpdatePlan;
  readonly reading: ReadingProps;
  readonly answered: readonly OpenQuestion[];
  readonly onAnswered: (answered: readonly OpenQuestion[]) => void;
}

/** Shows the questions about the new file together with those about all files, and below them the modes and the changes. */
export function UpdatePreview({ update, plan, reading, answered, onAnswered }: PreviewProps) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  const { proposal, preview } = plan;
  const { result } = preview;
  // The form has its own fields for the zone, which has no fixed answers, and for the sheet.
  const raised = (result?.report.questions ?? [])
    .filter(({ answers }) => answers.some((answer) => answer.sheet === undefined))
    .map(({ about, suggested, choices, answers }) => ({
      about,
      suggested,
      choices: answers.map((answer, index) => ({ answer, words: choices[index] as LocalizedText })),
    }));
  const questions = withNewQuestions([...reading.questions, ...(plan.mode === 'replace' ? [] : answered)], raised);
  const answer = (id: string, chosen: number) => {
    if (reading.questions.some((each) => each.id === id)) reading.onChoose(id, chosen);
    else onAnswered(questions.flatMap((each) => (each.id === id ? { ...each, chosen } : answered.includes(each) ? each : [])));
  };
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
  return (
    <>
      <Questions questions={questions} onChoose={answer} />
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
        {plan.needsConsent && result?.report.losses.map(localize).map((loss) => <Text key={loss}>{loss}</Text>)}
      </Card>
    </>
  );
}
