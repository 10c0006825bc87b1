/**
 * The form that a user reviews before importing a file as a dataset, or as a new version of one.
 * At the top are the dataset's name, open questions about how to read the file, and warnings about losses (values that the import would
 * change or drop). Tabs below hold the columns, a preview, the parsing options and the saved settings.
 */
import { useState } from 'react';
import type { ImportOptions } from '../../../core/dataset/import/options.ts';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { COLUMNS_MAX } from '../../../core/dataset/table/constants.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { errorViewOf, useCall, useTask } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Checkbox, formatCount, Notice, Row, Select, Tabs, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { useOwnLabel } from '../names/own-label.ts';
import { aboutChosen, type ColumnChoice, isRowTime, nameProblems, withChoices } from './column-choices.ts';
import { ColumnTable, type OnKind } from './column-table.tsx';
import { FileLines } from './file-lines.tsx';
import { FilePreview } from './file-preview.tsx';
import { countUnanswered, type FormDoubts, useFormDoubts } from './form-doubts.ts';
import { useFormEntries } from './form-entries.ts';
import { HowItWasRead, MainChoices, Questions, type ReadingProps, UnreadTimes } from './how-it-was-read.tsx';
import { fileTokens, type GroupProps } from './import-batch.ts';
import styles from './import-form.module.css';
import { KeepAsPreset, type PresetChoice } from './presets.tsx';
import { type OpenQuestion, withNewQuestions } from './reading-choices.ts';
import { useUpdatePlan } from './update-plan.ts';
import { UpdatePreview } from './update-preview.tsx';

/** How many warnings about losses are visible before the user expands the list. */
const LOSSES_SHOWN = 2;

/** The user's import settings for a file. */
export interface KnownOfFile {
  readonly answers: ImportOptions;
  /** The preset (saved import settings) that is applied to this file. */
  readonly preset: Preset | undefined;
  readonly presets: readonly Preset[];
  readonly onUse: (preset: Preset) => void;
}

interface FormProps extends GroupProps {
  readonly inspection: InspectionView;
  readonly reading: ReadingProps;
  readonly known: KnownOfFile;
  /** True if `inspection` is out of date: the file is being read again, or the latest attempt to read it has failed. */
  readonly isStale: boolean;
  readonly onKind: OnKind;
}

export function ImportForm({ group, update, inspection, reading, known, isStale, onKind, onChange, onDone }: FormProps) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const { columns, rows, badValues } = inspection;
  const { entries, enter, setChoices } = useFormEntries({ group, onChange }, inspection, known);
  const { choices, keeping, pseudonym, answered } = entries;
  const name = update?.dataset.name ?? entries.name;
  const [tab, setTab] = useState('columns');
  const importing = useTask('dataset.import');
  const recorded = choices.flatMap(({ isRecorded }, index) => (isRecorded ? [index] : []));
  const ownProblem = problemOf(inspection, choices, name, keeping);
  const content = { ...fileTokens(group), columns: recorded, answers: withChoices(known.answers, columns, choices) };
  const asked = aboutChosen(reading.questions, columns, choices);
  const isComplete = ownProblem === null && !isStale && countUnanswered(asked, known.preset) === 0;
  const plan = useUpdatePlan(update?.dataset.datasetId, content, answered, isComplete);
  // Joining the file to a dataset can raise further questions and losses.
  const ofUpdate = plan.preview.result?.doubts;
  const isOwn = ({ id }: OpenQuestion) => reading.questions.some((each) => each.id === id);
  const further = withNewQuestions(plan.mode === 'replace' ? [] : answered, ofUpdate?.questions ?? []).filter((each) => !isOwn(each));
  const questions = [...asked, ...aboutChosen(further, columns, choices)];
  const answer = (question: OpenQuestion, picked: number) =>
    isOwn(question)
      ? reading.onChoose(question, picked)
      : enter({ answered: further.map((each) => (each === question ? { ...each, picked } : each)) });
  const doubts = useFormDoubts(questions, aboutChosen((ofUpdate ?? inspection).losses, columns, choices), known.preset);
  const problem =
    ownProblem ??
    (countUnanswered(questions, known.preset) > 0 ? 'reading.unanswered' : plan.problem) ??
    (doubts.needsTick && !doubts.isTicked ? 'losses.unticked' : null);
  const isReady = problem === null && !isStale && (update === undefined || plan.isReady);
  const start = () =>
    importing
      .run({
        ...(plan.request ?? content),
        accepted: doubts.accepted,
        name: name.trim(),
        pseudonymIndex: Number(pseudonym),
        ...(keeping.isKept && !update ? { savePreset: { name: keeping.name.trim() } } : {}),
      })
      .then(onDone, (error: unknown) => {
        // TaskProgress shows the error. A typed unit can raise a question, which appears once the file is read with that unit.
        if (errorViewOf(error).code === 'IMPORT_NEEDS_OWNER') reading.onChange({ units: content.answers.units });
      });
  const table = <ColumnTable inspection={inspection} choices={choices} onChange={setChoices} onKind={onKind} />;
  const howRead = <HowItWasRead inspection={inspection} {...reading} />;
  const previews = (
    <div className={styles.pair}>
      {inspection.layout.hasLines && <FileLines file={content.file} found={inspection.layout.lines} {...reading} />}
      <FilePreview preview={inspection.preview} />
    </div>
  );
  const presets = <KeepAsPreset keeping={keeping} onChange={(keeping) => enter({ keeping })} onUse={known.onUse} />;
  const tabs = [
    { id: 'columns', label: t('columns.title'), count: recorded.length, content: table },
    { id: 'preview', label: t('preview.title'), content: previews },
    { id: 'reading', label: t('reading.title'), content: howRead },
    { id: 'preset', label: t('preset.title'), content: presets },
  ].filter(({ id }) => id !== 'preset' || update === undefined);
  // While the file is read again, the number of rows is unknown.
  const importLabel = isStale ? t('import') : t('import.start', { count: rows, rows: formatCount(rows, language) });
  const changed = plan.preview.result?.changes.readings;
  const hint = changed ? t('update.summary', changed) : t('columns.lead');
  return (
    <div className={styles.form}>
      <Questions questions={questions} preset={known.preset} onChoose={answer} />
      {update !== undefined && <UpdatePreview update={update} plan={plan} />}
      <div className={styles.fields}>
        {update === undefined && (
          <TextField
            label={t('naming.name')}
            value={name}
            onChange={(name) => enter({ name })}
            isRequired
            problem={name.trim() === '' ? t('naming.name-empty') : null}
          />
        )}
        <MainChoices inspection={inspection} {...reading} />
        {update === undefined && <Pseudonym value={pseudonym} onChange={(pseudonym) => enter({ pseudonym })} />}
      </div>
      <UnreadTimes decisions={inspection.decisions} />
      {badValues > 0 && <Notice>{t('reading.bad-values', { count: badValues, values: formatCount(badValues, language) })}</Notice>}
      <Losses {...doubts} />
      <Tabs label={t('import.tabs')} selected={tab} onSelect={setTab} tabs={tabs} />
      <div className={styles.end}>
        {(importing.running || importing.error !== null) && (
          <TaskProgress task={importing} title={t('import.running', { name: name.trim() })} />
        )}
        {plan.needsConsent && (
          <Checkbox isSelected={plan.isAccepted} onChange={plan.accept}>
            {changed?.removed ? t('update.accept-loss', { count: changed.removed }) : t('update.accept')}
          </Checkbox>
        )}
        <Row gap={4} wrap>
          <Button kind="primary" isDisabled={!isReady} busy={importing.running} onPress={start}>
            {update === undefined ? importLabel : t(plan.mode ? `update.${plan.mode}` : 'action.update')}
          </Button>
          <Text tone={problem === null ? 'quiet' : 'danger'} size="small">
            {problem === null ? hint : t(problem, { count: COLUMNS_MAX - 1 })}
          </Text>
        </Row>
      </div>
    </div>
  );
}

/** Returns the key of the text that says why the import cannot start, or null if it can. */
function problemOf(
  { columns, layout }: InspectionView,
  choices: readonly ColumnChoice[],
  name: string,
  keeping: PresetChoice,
): string | null {
  const optional = columns.flatMap((column, index) => (isRowTime(column, layout) ? [] : (choices[index]?.isRecorded ?? false)));
  if (optional.length > 0 && !optional.includes(true)) return 'columns.problem.none';
  if (optional.filter(Boolean).length >= COLUMNS_MAX) return 'columns.problem.many';
  if (nameProblems(columns, choices).some((problem) => problem !== null)) return 'columns.problem.name';
  if (name.trim() === '') return 'naming.name-empty';
  return keeping.isKept && keeping.name.trim() === '' ? 'preset.name-empty' : null;
}

function Pseudonym({ value, onChange }: { readonly value: string; readonly onChange: (index: string) => void }) {
  const t = useTexts('datasets');
  const ofRequests = useTexts('my-requests');
  const ofSettings = useTexts('settings');
  const ownLabel = useOwnLabel();
  const pseudonyms = useCall('identity.get', {}).data?.pseudonyms ?? [];
  if (pseudonyms.length < 2) return null;
  const options = pseudonyms.map(({ index, address }) => ({
    id: String(index),
    label: ownLabel(address, ofSettings('pseudonym', { number: index + 1 })),
  }));
  return (
    <Disclosure title={ofRequests('otherPseudonym')}>
      <Select label={t('naming.pseudonym')} help={t('naming.pseudonym-help')} value={value} onChange={onChange} options={options} />
    </Disclosure>
  );
}

function Losses({ losses, needsTick, isTicked, tick }: FormDoubts) {
  const t = useTexts('datasets');
  const ofReceived = useTexts('received');
  const localize = useLocalizedText();
  if (losses.length === 0) return null;
  const seriousFirst = losses.toSorted((first, second) => Number(second.needsAnswer) - Number(first.needsAnswer));
  const all = [...new Set(seriousFirst.map(({ about }) => localize(about)))].map((loss) => <li key={loss}>{loss}</li>);
  if (losses.every(({ needsAnswer }) => !needsAnswer))
    return (
      <Disclosure title={ofReceived('rounding')}>
        <ul className={styles.losses}>{all}</ul>
        {t('losses.help')}
      </Disclosure>
    );
  return (
    <Notice kind="warning" title={t('losses.title')}>
      <ul className={styles.losses}>{all.slice(0, LOSSES_SHOWN)}</ul>
      {all.length > LOSSES_SHOWN && (
        <Disclosure title={t('losses.more', { count: all.length - LOSSES_SHOWN })}>
          <ul className={styles.losses}>{all.slice(LOSSES_SHOWN)}</ul>
        </Disclosure>
      )}
      <p className={styles.losses}>{t('losses.help')}</p>
      {needsTick && (
        <Checkbox isSelected={isTicked} onChange={tick}>
          {t('losses.accept')}
        </Checkbox>
      )}
    </Notice>
  );
}
