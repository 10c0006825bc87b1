/**
 * Shows how a file was parsed. If the file can be read in several ways, the user chooses one.
 * If the file's timestamps have no time zone, the user can also choose the zone.
 */

import type { InspectionView } from '../../../electron/views.ts';
import { useLanguage, useSaid, useTexts } from '../../app/texts.ts';
import { formatCount, Notice, Section, Select, Stack } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './how-it-was-read.module.css';
import { type Answering, Chosen, ImportOptions } from './import-options.tsx';

/** UTC and this computer's time zone come first, then fixed offsets, then all named zones. */
const zones = [
  ...new Set([
    ...['UTC', new Intl.DateTimeFormat().resolvedOptions().timeZone],
    ...Array.from({ length: 27 }, (_, place) => fixedZone(place - 12)),
    ...Intl.supportedValuesOf('timeZone'),
  ]),
];

/** Formats a UTC offset, such as `+02:00`, for the import code in `core/`. */
function fixedZone(hours: number): string {
  return hours === 0 ? 'UTC' : `${hours < 0 ? '-' : '+'}${String(Math.abs(hours)).padStart(2, '0')}:00`;
}

/** A question about how to parse the file. `chosen` is the index of the selected choice. */
export type OpenQuestion = InspectionView['questions'][number] & { readonly id: string; readonly chosen: number };

export function HowItWasRead({
  inspection,
  questions,
  onAnswer,
  ...answering
}: Answering & {
  /** Null for a file that could not be read. */
  readonly inspection: InspectionView | null;
  readonly questions: readonly OpenQuestion[];
  /** Called when the user answers a question. The parent then reads the file again. */
  readonly onAnswer: (question: string, choice: number) => void;
}) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const inWords = useSaid();
  const asked = questions.flatMap(({ choices }) => choices.flatMap(({ answer }) => Object.keys(answer)));
  const options = (
    <Disclosure title={t('option.title')}>
      <ImportOptions layout={inspection?.layout ?? null} asked={asked} {...answering} />
    </Disclosure>
  );
  if (inspection === null) return options;
  const { decisions, rows, time, layout } = inspection;
  const zone = answering.answers.zone ?? layout.zone;
  const isLocal = zone !== null || (time?.first != null && !/(?:Z|[+-]\d\d:\d\d)$/.test(time.first));
  const sheets = layout.sheets.map((label, place) => ({ id: String(place), value: label, label }));
  const tables = layout.tables.map((lines, place) => ({ id: String(place), value: place + 1, label: t('option.lines', lines) }));
  return (
    <Section title={t('reading.title')} lead={t('reading.lead', { count: rows, rows: formatCount(rows, language) })}>
      <Stack gap={4}>
        <ul className={styles.decisions}>
          {decisions.map(inWords).map((decision) => (
            <li key={decision}>{decision}</li>
          ))}
        </ul>
        {questions.length === 0 ? null : (
          <Notice kind="warning" title={t('reading.open')}>
            <Stack gap={3}>
              {questions.map(({ id, about, choices, chosen }) => (
                <Select
                  key={id}
                  label={inWords(about)}
                  value={String(chosen)}
                  onChange={(choice) => onAnswer(id, Number(choice))}
                  options={choices.map(({ words }, place) => ({ id: String(place), label: inWords(words) }))}
                />
              ))}
            </Stack>
          </Notice>
        )}
        <div className={styles.changes}>
          {sheets.length > 1 && <Chosen name="sheet" options={sheets} {...answering} />}
          {tables.length > 1 && !asked.includes('table') && <Chosen name="table" options={tables} {...answering} />}
          {isLocal && !asked.includes('zone') ? (
            <Select
              label={t('reading.zone')}
              value={zone ?? 'UTC'}
              onChange={(chosen) => answering.onChange({ zone: chosen })}
              options={[...new Set([...zones, zone ?? 'UTC'])].map((id) => ({
                id,
                label: /^[+-]/.test(id) ? `UTC${id.replace('-', '−')}` : id,
              }))}
            />
          ) : null}
        </div>
        {options}
      </Stack>
    </Section>
  );
}
