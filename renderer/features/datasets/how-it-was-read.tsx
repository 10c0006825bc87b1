/**
 * Shows how a file was parsed. If the file can be read in several ways, the user chooses one.
 * If the file's timestamps have no time zone, the user can also choose the zone.
 */

import type { Preset } from '../../../core/dataset/import/preset.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Notice, Select, type SelectProps, Stack } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './how-it-was-read.module.css';
import { Chosen, ImportOptionFields, type OptionsProps } from './import-options.tsx';
import { needsUser, type OpenQuestion } from './reading-choices.ts';

/** More assumptions start folded, because they would push the columns out of sight. */
const ASSUMPTIONS_SHOWN = 3;

/** UTC and this computer's time zone come first, then fixed offsets, then all named zones. */
const zones = [
  ...new Set([
    ...['UTC', new Intl.DateTimeFormat().resolvedOptions().timeZone],
    ...Array.from({ length: 27 }, (_, index) => fixedZone(index - 12)),
    ...Intl.supportedValuesOf('timeZone'),
  ]),
];

/** Formats a UTC offset, such as `+02:00`, for the import code in `core/`. */
function fixedZone(hours: number): string {
  return hours === 0 ? 'UTC' : `${hours < 0 ? '-' : '+'}${String(Math.abs(hours)).padStart(2, '0')}:00`;
}

/** How the file is read, and the ways to change that. */
export interface ReadingProps extends OptionsProps {
  readonly questions: readonly OpenQuestion[];
  /** Called when the user answers a question. The parent then reads the file again. */
  readonly onChoose: (question: OpenQuestion, picked: number) => void;
}
type Inspected = ReadingProps & { readonly inspection: InspectionView };

function optionsAsked(questions: readonly OpenQuestion[]): readonly string[] {
  return questions.flatMap(({ choices }) => choices.flatMap(({ answer }) => Object.keys(answer)));
}

type QuestionsProps = Pick<ReadingProps, 'questions' | 'onChoose'> & { readonly preset: Preset | undefined };

/** Shows the questions that need an answer, with nothing preselected, and below them what the import assumes. */
export function Questions({ questions, preset, onChoose }: QuestionsProps) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  const { asked, assumed } = Object.groupBy(questions, (question) => (needsUser(question, preset) ? 'asked' : 'assumed'));
  const field = (question: OpenQuestion) => {
    const { id, about, choices, picked, suggested } = question;
    const value = picked ?? (needsUser(question, preset) ? undefined : suggested);
    return (
      <Select
        key={id}
        label={localize(about)}
        value={value?.toString() ?? null}
        onChange={(choice) => onChoose(question, Number(choice))}
        options={choices.map(({ words }, index) => ({ id: String(index), label: localize(words) }))}
      />
    );
  };
  return (
    <>
      {asked && (
        <Notice kind={asked.some(({ picked }) => picked === undefined) ? 'warning' : 'neutral'}>
          <p className={styles.title}>{t('reading.open')}</p>
          <div className={styles.questions}>{asked.map(field)}</div>
        </Notice>
      )}
      {assumed && (
        <Disclosure title={t('reading.assumed', { count: assumed.length })} isOpen={assumed.length <= ASSUMPTIONS_SHOWN}>
          <div className={styles.questions}>{assumed.map(field)}</div>
        </Disclosure>
      )}
    </>
  );
}

/** Repeats the import's advice on times that it could not read. That is no question, but the owner must not miss it. */
export function UnreadTimes({ decisions }: Pick<InspectionView, 'decisions'>) {
  const localize = useLocalizedText();
  // The sentences are in core/dataset/import/time/missed-times.ts.
  const advice = decisions.find((decision) => typeof decision !== 'string' && decision.template.includes('To get times, enter'));
  return advice === undefined ? null : <Notice kind="warning">{localize(advice)}</Notice>;
}

function zoneOption(id: string) {
  return { id, label: /^[+-]/.test(id) ? `UTC${id.replace('-', '−')}` : id };
}

interface ZoneProps extends Pick<SelectProps, 'onChange' | 'isDisabled'> {
  /** Null if the zone is unknown. */
  readonly zone: string | null;
}

export function ZoneSelect({ zone, ...field }: ZoneProps) {
  const t = useTexts('datasets');
  const options = [...new Set([...zones, zone ?? 'UTC'])].map(zoneOption);
  return <Select label={t('reading.zone')} placeholder={t('zone.unknown')} value={zone} options={options} {...field} />;
}

/** The fields for the sheet, the table and the time zone. Each appears only if the file leaves a choice. */
export function MainChoices({ inspection: { lacksZone, layout }, questions, answers, onChange }: Inspected) {
  const t = useTexts('datasets');
  const asked = optionsAsked(questions);
  const zone = answers.zone ?? layout.zone;
  const isLocal = zone !== null || lacksZone;
  const sheets = layout.sheets.map((label, index) => ({ id: String(index), value: label, label }));
  const tables = layout.tables.map((lines, index) => ({ id: String(index), value: index + 1, label: t('option.lines', lines) }));
  return (
    <>
      {sheets.length > 1 && !asked.includes('sheet') && <Chosen name="sheet" options={sheets} answers={answers} onChange={onChange} />}
      {tables.length > 1 && !asked.includes('table') && <Chosen name="table" options={tables} answers={answers} onChange={onChange} />}
      {asked.includes('zone') && <Chosen name="zone" options={[...new Set(zones)].map(zoneOption)} answers={answers} onChange={onChange} />}
      {isLocal && !asked.includes('zone') && <ZoneSelect zone={zone} onChange={(chosen) => onChange({ zone: chosen })} />}
    </>
  );
}

/** Lists what the import has decided, above the fields that override it. `inspection` is null for a file that could not be read. */
export function HowItWasRead({ inspection, questions, answers, onChange }: ReadingProps & { readonly inspection: InspectionView | null }) {
  const t = useTexts('datasets');
  const localize = useLocalizedText();
  return (
    <Stack gap={4}>
      {inspection !== null && (
        <ul className={styles.decisions}>
          {inspection.decisions.map(localize).map((decision) => (
            <li key={decision}>{decision}</li>
          ))}
        </ul>
      )}
      <Disclosure title={t('option.title')}>
        <ImportOptionFields layout={inspection?.layout ?? null} asked={optionsAsked(questions)} answers={answers} onChange={onChange} />
      </Disclosure>
    </Stack>
  );
}
