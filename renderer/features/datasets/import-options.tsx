/** Fields that change how a file is read. After each change, the file is parsed again. */
import { useState } from 'react';
import { dateOrders, encodings, type ReadingAnswers, readingAnswers } from '../../../core/dataset/import/answers.ts';
import { readStart } from '../../../core/dataset/typed/times.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { useTexts } from '../../app/texts.ts';
import { Select, type SelectOption, Stack, TextField, useDistinctNames } from '../../ui/index.ts';
import styles from './how-it-was-read.module.css';

/** A change to the import options. Setting an option to undefined restores automatic detection. */
export type Changed = { readonly [Name in keyof ReadingAnswers]?: ReadingAnswers[Name] | undefined };

export interface Answering {
  readonly answers: ReadingAnswers;
  readonly onChange: (change: Changed) => void;
}

type Layout = InspectionView['layout'];

const asFound = 'as-found';
const none = 'none';
const delimiters = { comma: ',', semicolon: ';', tab: '\t', bar: '|', spaces: ' ' };
const columnId = (place: number) => `(column ${place + 1})`;

/** Returns null, which no option accepts, if the time is ambiguous or does not exist. */
function startOf(text: string, answers: ReadingAnswers): string | null {
  const read = readStart(text, answers);
  return read.ok ? read.value : null;
}

/**
 * `layout` is null if the file could not be read.
 * `asked` lists the options that the screen already asks about in a separate question. This component hides the fields for those options.
 */
export function ImportOptions({
  layout,
  asked,
  ...answering
}: Answering & { readonly layout: Layout | null; readonly asked: readonly string[] }) {
  const t = useTexts('datasets');
  const isText = layout === null || layout.sheets.length === 0;
  const hasLines = layout?.hasLines ?? true;
  const labels = useDistinctNames()(layout?.names.map((name, place) => ({ name, number: place + 1 })) ?? []);
  const columns = labels.map((label, place) => ({ id: columnId(place), label }));
  return (
    <div className={styles.changes}>
      {layout === null && <Typed name="sheet" {...answering} />}
      {isText && <Chosen name="encoding" options={encodings.map((id) => ({ id, label: id.toUpperCase() }))} {...answering} />}
      {isText && hasLines && (
        <Chosen
          name="delimiter"
          options={Object.entries(delimiters).map(([name, id]) => ({ id: name, value: id, label: t(`reading.${name}`) }))}
          {...answering}
        />
      )}
      {hasLines && (
        <>
          <Typed name="range" {...answering} />
          <Typed name="headerLine" parse={Number} {...answering} />
          <Typed name="unitsLine" parse={Number} {...answering} />
        </>
      )}
      {layout !== null && (
        <>
          <Columns name="time" found={layout.time} options={columns} {...answering} />
          <Typed name="start" parse={(text) => startOf(text, answering.answers)} {...answering} />
          {!asked.includes('dateOrder') && (
            <Chosen name="dateOrder" options={dateOrders.map((id) => ({ id, label: t(`reading.${id}`) }))} {...answering} />
          )}
          {!asked.includes('decimalMark') && (
            <Chosen name="decimalMark" options={['.', ','].map((id) => ({ id, label: `1${id}5` }))} {...answering} />
          )}
          <Typed name="missing" parse={(text) => text.split(/\s*;\s*/)} {...answering} />
          <Columns name="sensor" found={layout.sensor} options={columns} {...answering} />
          <Chosen name="value" options={columns} {...answering} />
        </>
      )}
    </div>
  );
}

/**
 * A dropdown for one import option.
 * When the user selects an item, the option is set to the item's `value`, or to its `id` if it has no value.
 */
export function Chosen({
  name,
  options,
  answers,
  onChange,
}: Answering & {
  readonly name: keyof ReadingAnswers;
  readonly options: readonly (SelectOption & { readonly value?: string | number })[];
}) {
  const t = useTexts('datasets');
  const answer = answers[name];
  return (
    <Select
      label={t(`option.${name}`)}
      value={
        answer === undefined ? asFound : (options.find(({ id, label, value }) => (value ?? id) === answer || label === answer)?.id ?? null)
      }
      onChange={(chosen) =>
        onChange({ [name]: chosen === asFound ? undefined : (options.find(({ id }) => id === chosen)?.value ?? chosen) })
      }
      options={[{ id: asFound, label: t('reading.as-found') }, ...options]}
    />
  );
}

/** A text field for one import option. The value applies when the user presses Enter or leaves the field. */
function Typed({
  name,
  parse = String,
  answers,
  onChange,
}: Answering & { readonly name: keyof ReadingAnswers; readonly parse?: (text: string) => unknown }) {
  const t = useTexts('datasets');
  const known = [answers[name] ?? []].flat().join('; ');
  const [draft, setDraft] = useState<string | null>(null);
  const [isWrong, setWrong] = useState(false);
  const take = () => {
    const text = draft?.trim() ?? known;
    const change = text === '' ? { [name]: undefined } : readingAnswers.safeParse({ [name]: parse(text) }).data;
    setWrong(change === undefined);
    if (change === undefined) return;
    setDraft(null);
    if (text !== known) onChange(change);
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        take();
      }}
    >
      <TextField
        label={t(`option.${name}`)}
        help={t(`option.${name}-help`)}
        placeholder={t('reading.as-found')}
        problem={isWrong ? t('option.wrong') : null}
        value={draft ?? known}
        onChange={setDraft}
        onBlur={take}
      />
    </form>
  );
}

/**
 * Lets the user select columns that belong together, such as a date and a time of day.
 * Each selected column has a dropdown. An extra, empty dropdown lets the user add a column.
 */
function Columns({
  name,
  found,
  options,
  answers,
  onChange,
}: Answering & { readonly name: 'time' | 'sensor'; readonly found: readonly number[]; readonly options: readonly SelectOption[] }) {
  const t = useTexts('datasets');
  // `answers` may come from a preset (saved import settings).
  // If that preset was saved on the command line, it refers to columns by name or by number.
  const idOf = (told: string) => (options.find(({ label }) => label === told) ?? options[Number(told) - 1])?.id ?? told;
  const chosen = answers[name]?.map(idOf) ?? found.map(columnId);
  return (
    <Stack gap={2}>
      {[...chosen, none].map((id, place) => (
        <Select
          // biome-ignore lint/suspicious/noArrayIndexKey: the dropdown must keep the focus when the user picks another column
          key={place}
          label={place === 0 ? t(`option.${name}`) : t('option.further', { option: t(`option.${name}`), number: place + 1 })}
          hideLabel={place > 0}
          value={id}
          onChange={(next) => onChange({ [name]: [...new Set(chosen.toSpliced(place, 1, next))].filter((each) => each !== none) })}
          options={[{ id: none, label: t(place === 0 ? 'option.no-column' : 'option.no-further') }, ...options]}
        />
      ))}
    </Stack>
  );
}
