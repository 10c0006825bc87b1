/** Works out and shows what Add readings or Replace would change in a dataset, before the new version is made. */
import { useEffect, useEffectEvent, useState } from 'react';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import type { Changes } from '../../../core/dataset/table/changes.ts';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { type LocalizedText, localeOf } from '../../../electron/language.ts';
import { cancelTasks, useTask } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Card, ErrorPanel, formatCount, KeyValueList, Stack, TaskProgress, Text, toastError, useSettled } from '../../ui/index.ts';
import { zoneName, zoneOfDataset } from '../parts/part-draft.ts';
import { type OpenQuestion, Questions, type ReadingProps } from './how-it-was-read.tsx';
import { withNewQuestions } from './reading-choices.ts';

export interface Update {
  /** The newest version. */
  readonly dataset: DatasetView;
  readonly mode: 'add' | 'replace';
  /** How that version was imported. Earlier releases did not store this. */
  readonly settings: Preset | undefined;
}

/** Previews `request` once it has stopped changing. `problem` is the key of the text that says why the update cannot start. */
export function useUpdatePreview(request: RequestOf<'dataset.previewUpdate'> | null) {
  const task = useTask('dataset.previewUpdate');
  const settled = useSettled(request);
  const start = useEffectEvent(task.start);
  useEffect(() => {
    if (settled === null) return;
    start(settled);
    return () => void cancelTasks('dataset.previewUpdate').catch(toastError);
  }, [settled]);
  const result = request !== null && JSON.stringify(request) === JSON.stringify(settled) ? task.value : undefined;
  // The user accepts one result, and is asked again for another.
  const [accepted, setAccepted] = useState<typeof result>();
  const isAccepted = result !== undefined && accepted === result;
  const isAdding = request?.update.mode === 'add';
  const needsConsent = isAdding && result?.changes.altersEarlier === true;
  const addsNothing = isAdding && !needsConsent && result?.changes.readings.added === 0;
  return {
    task,
    result,
    needsConsent,
    isAccepted,
    isReady: result !== undefined && (isAccepted || !needsConsent),
    problem: addsNothing ? 'update.nothing-added' : null,
    accept: (accepts: boolean) => setAccepted(accepts ? result : undefined),
    retry: () => request && task.start(request),
  };
}

interface PreviewProps {
  readonly dataset: DatasetView;
  readonly preview: ReturnType<typeof useUpdatePreview>;
  readonly reading: ReadingProps;
  readonly answered: readonly OpenQuestion[];
  readonly onAnswered: (answered: readonly OpenQuestion[]) => void;
}

/** Shows the questions about the new file together with those about all files, and below them the changes. */
export function UpdatePreview({ dataset, preview, reading, answered, onAnswered }: PreviewProps) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  const { task, result } = preview;
  // The form has its own fields for the zone, which has no fixed answers, and for the sheet.
  const raised = (result?.report.questions ?? [])
    .filter(({ answers }) => answers.some((answer) => answer.sheet === undefined))
    .map(({ about, suggested, choices, answers }) => ({
      about,
      suggested,
      choices: answers.map((answer, index) => ({ answer, words: choices[index] as LocalizedText })),
    }));
  const questions = withNewQuestions([...reading.questions, ...answered], raised);
  const answer = (id: string, chosen: number) => {
    if (reading.questions.some((each) => each.id === id)) reading.onChoose(id, chosen);
    else onAnswered(questions.flatMap((each) => (each.id === id ? { ...each, chosen } : answered.includes(each) ? each : [])));
  };
  return (
    <>
      <Questions questions={questions} onChoose={answer} />
      <Card title={t('update.changes')}>
        <Stack gap={2}>
          {task.running ? <TaskProgress task={task} /> : <ErrorPanel error={task.error} onRetry={preview.retry} />}
          {result === undefined && !task.running && task.error === null && <Text tone="quiet">{t('update.waiting')}</Text>}
          {result !== undefined && <ChangeList changes={result.changes} dataset={dataset} />}
          {preview.needsConsent && result?.report.losses.map(localize).map((loss) => <Text key={loss}>{loss}</Text>)}
        </Stack>
      </Card>
    </>
  );
}

function ChangeList({ changes, dataset }: { readonly changes: Changes; readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const { before, after, readings, addedColumns, removedColumns, units } = changes;
  const zone = zoneOfDataset(dataset);
  const times = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium', timeStyle: 'short', timeZone: zoneName(zone) });
  const count = (value: number) => formatCount(value, language);
  const span = ({ period }: Changes['after']) => (period === null ? '–' : times.formatRange(period.firstMs, period.lastMs));
  const compared = (earlier: string, value: string) => ({
    value,
    help: t(earlier === value ? 'update.same' : 'update.before', { earlier }),
  });
  const unitChanges = units.map((each) => `${each.title}: ${unitForPeople(each.before) || '–'} → ${unitForPeople(each.after) || '–'}`);
  const inside = readings.overlapping > 0 && { help: t('update.overlapping', { readings: count(readings.overlapping) }) };
  const items = [
    { label: t('rows'), ...compared(count(before.rows), count(after.rows)) },
    { label: t('update.period', { zone: zone.place }), ...compared(span(before), span(after)) },
    { label: t('update.added'), value: count(readings.added), ...inside },
    { label: t('update.changed'), value: count(readings.changed) },
    { label: t('update.removed'), value: count(readings.removed) },
    { label: t('update.added-columns'), value: addedColumns.join(', ') },
    { label: t('update.removed-columns'), value: removedColumns.join(', ') },
    { label: t('update.units'), value: unitChanges.join(', ') },
  ];
  return <KeyValueList columns={2} items={items.filter(({ value }) => value !== '')} />;
}
