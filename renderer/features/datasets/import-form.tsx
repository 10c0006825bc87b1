/** The import form: a preview of the file, the choice of columns, the dataset's name and the import button. */
import { Eye, EyeOff } from 'lucide-react';
import { useCallback, useState } from 'react';
import { type ReadingAnswers, withAnswer } from '../../../core/dataset/import/answers.ts';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { COLUMNS_MAX } from '../../../core/dataset/table/constants.ts';
import type { DatasetView } from '../../../core/operations/datasets.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useSaid, useTexts } from '../../app/texts.ts';
import { Button, formatCount, Notice, Row, Section, Select, Stack, shortHex, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { type ColumnChoice, ColumnTable, type OnKind } from './column-table.tsx';
import { FilePreview } from './file-preview.tsx';
import styles from './import-form.module.css';
import { KeepAsPreset, newPresetName } from './presets.tsx';

/** Explains which information stays on this computer and which becomes public. */
function WhoSeesWhat() {
  const t = useTexts('datasets');
  return (
    <div className={styles.pair}>
      <Section title={t('privacy.title')}>
        <ul className={styles.facts}>
          {['values', 'file', 'columns'].map((fact) => (
            <li key={fact}>
              <EyeOff />
              <span>{t(`privacy.${fact}`)}</span>
            </li>
          ))}
        </ul>
      </Section>
      <Section title={t('public.title')}>
        <ul className={styles.facts}>
          {['record', 'size', 'proof'].map((fact) => (
            <li key={fact}>
              <Eye />
              <span>{t(`public.${fact}`)}</span>
            </li>
          ))}
        </ul>
      </Section>
    </div>
  );
}

/** The user's import settings for a file. */
export interface KnownOfFile {
  readonly answers: ReadingAnswers;
  /** The preset (saved import settings) that is applied to this file. */
  readonly preset: Preset | undefined;
  readonly presets: readonly Preset[];
}

export function ImportForm({
  inspection,
  known: { answers: known, preset, presets },
  more,
  isStale,
  onKind,
  onDone,
}: {
  readonly inspection: InspectionView;
  readonly known: KnownOfFile;
  /** Further files to import into the same dataset. Each string is a token that stands for a file's path. */
  readonly more: readonly string[];
  /** True if `inspection` is out of date: the file is being read again, or the latest attempt to read it has failed. */
  readonly isStale: boolean;
  readonly onKind: OnKind;
  readonly onDone: (dataset: DatasetView) => void;
}) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const inWords = useSaid();
  const { columns, file, header, rows } = inspection;
  const [choices, setChoices] = useState<readonly ColumnChoice[]>(() => choicesFor(columns, preset));
  const change = useCallback((place: number, choice: ColumnChoice) => setChoices((before) => before.with(place, choice)), []);
  // An answer to a question can change a column's unit. That answer is newer than a unit that the user typed before.
  const [read, setRead] = useState(columns);
  if (read !== columns) {
    setRead(columns);
    setChoices(choices.map((choice, place) => (columns[place]?.unit === read[place]?.unit ? choice : { ...choice, unit: null })));
  }
  const [name, setName] = useState(() => file.name.replace(/\.[^.]+$/, ''));
  const [keptAs, setKeptAs] = useState<string | null>(() => preset?.name ?? newPresetName(file.name, header, presets));
  const [pseudonym, setPseudonym] = useState('0');
  const identity = useCall('identity.get', {});
  const importing = useTask('dataset.import');
  const pseudonyms = identity.data?.pseudonyms ?? [];
  const recorded = choices.flatMap(({ isRecorded }, place) => (isRecorded ? [place] : []));
  const answers = withTypedUnits(known, columns, choices);
  const losses = inspection.losses.filter(
    ({ column }) => columns.every(({ name }) => name !== column) || recorded.some((place) => columns[place]?.name === column),
  );
  const problem = recorded.length === 0 ? 'none' : recorded.length >= COLUMNS_MAX ? 'many' : null;
  const isBlocked = problem !== null || name.trim() === '' || keptAs?.trim() === '';
  const accepted = [...new Set([...(preset?.accepted ?? []), ...inspection.topics])];
  const start = () =>
    importing
      .run({
        ...{ file: file.token, more: [...more], name: name.trim(), columns: recorded, answers, pseudonymIndex: Number(pseudonym) },
        ...(keptAs === null ? {} : { savePreset: { name: keptAs.trim(), accepted } }),
      })
      .then(onDone, () => undefined); // TaskProgress shows the error

  return (
    <Stack gap={8}>
      {losses.length === 0 ? null : (
        <Notice kind="warning" title={t('losses.title')}>
          <ul className={styles.losses}>
            {losses
              .map(({ words }) => inWords(words))
              .map((loss) => (
                <li key={loss}>{loss}</li>
              ))}
          </ul>
          {t('losses.help')}
        </Notice>
      )}
      <FilePreview preview={inspection.preview} />
      <Section title={t('columns.title')} lead={t('columns.lead')}>
        <Stack gap={3}>
          {problem === null ? null : <Notice kind="danger">{t(`columns.problem.${problem}`, { count: COLUMNS_MAX - 1 })}</Notice>}
          <ColumnTable columns={columns} choices={choices} onChange={change} onKind={onKind} />
        </Stack>
      </Section>
      <WhoSeesWhat />
      <Section title={t('naming.title')}>
        <div className={styles.pair}>
          <TextField
            label={t('naming.name')}
            value={name}
            onChange={setName}
            help={t('naming.name-help')}
            isRequired
            {...(name.trim() === '' ? { problem: t('naming.name-empty') } : {})}
          />
          {pseudonyms.length > 1 ? (
            <Select
              label={t('naming.pseudonym')}
              value={pseudonym}
              onChange={setPseudonym}
              help={t('naming.pseudonym-help')}
              options={pseudonyms.map(({ index, address }) => ({ id: String(index), label: shortHex(address) }))}
            />
          ) : null}
        </div>
      </Section>
      <KeepAsPreset name={keptAs} onChange={setKeptAs} />
      <div className={styles.end}>
        {importing.running || importing.error !== null ? (
          <TaskProgress task={importing} title={t('import.running', { name: name.trim() })} />
        ) : null}
        <Row align="center" gap={4} wrap>
          <Button kind="primary" isDisabled={isBlocked || isStale} busy={importing.running} onPress={start}>
            {t('import.start', { count: rows, rows: formatCount(rows, language) })}
          </Button>
          <Text tone="quiet" size="small">
            {t(isBlocked ? 'import.blocked' : losses.length > 0 ? 'losses.reminder' : 'import.offline')}
          </Text>
        </Row>
      </div>
    </Stack>
  );
}

function choicesFor(columns: InspectionView['columns'], preset: Preset | undefined): readonly ColumnChoice[] {
  return columns.map(({ name }, place) => ({
    unit: null,
    isRecorded: preset?.columns?.includes(name) ?? place < COLUMNS_MAX - 1,
  }));
}

/** Adds the units that the user typed. Like every answer about a unit, they apply to later files only if those say the same. */
function withTypedUnits(answers: ReadingAnswers, columns: InspectionView['columns'], choices: readonly ColumnChoice[]): ReadingAnswers {
  const typed = columns.flatMap(({ id, type, unit, fileUnit }, place) => {
    const chosen = choices[place]?.unit?.trim() ?? unit;
    return type !== 'number' || chosen === unit ? [] : [[id, { unit: chosen, insteadOf: fileUnit }]];
  });
  return typed.length === 0 ? answers : withAnswer(answers, { units: Object.fromEntries(typed) });
}
