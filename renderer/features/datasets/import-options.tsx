/** Fields that change how a file is read. After each change, the file is parsed again. */
import { useState } from 'react';
import { dateOrders, encodings, type ImportOptions, importOptionsSchema } from '../../../core/dataset/import/options.ts';
import { readNumber } from '../../../core/dataset/typed/numbers.ts';
import { readStart } from '../../../core/dataset/typed/times.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Checkbox, Form, Select, type SelectOption, Stack, TextField, useDistinctNames } from '../../ui/index.ts';
import styles from './import-form.module.css';

/** A change to the import options. Setting an option to undefined restores automatic detection. */
export type Changed = { readonly [Name in keyof ImportOptions]?: ImportOptions[Name] | undefined };

export interface OptionsProps {
  readonly answers: ImportOptions;
  readonly onChange: (change: Changed) => void;
}

type FieldProps = OptionsProps & { readonly name: keyof ImportOptions };
type Choice = SelectOption & { readonly value?: string | number };
type Layout = InspectionView['layout'];

const asFound = 'as-found';
const none = 'none';
const delimiters = { comma: ',', semicolon: ';', tab: '\t', bar: '|', spaces: ' ' };
const decimalMarks = { '.': '1.5', ',': '1,5', both: '1.5 / 1,5' };
const columnId = (index: number) => `(column ${index + 1})`;

/** A refused input becomes an empty text, which then fails the option's validation. */
const valueOrEmpty = (read: ReturnType<typeof readNumber>) => (read.ok ? read.value : '');

/**
 * `layout` is null if the file could not be read.
 * `asked` lists the options that the screen already asks about in a separate question. This component hides the fields for those options.
 */
export function ImportOptionFields({
  layout,
  asked,
  ...optionsProps
}: OptionsProps & { readonly layout: Layout | null; readonly asked: readonly string[] }) {
  const t = useTexts('datasets');
  const mark = useLanguage() === 'de' ? ',' : '.';
  const isText = layout === null || layout.sheets.length === 0;
  const hasLines = layout?.hasLines ?? true;
  const labels = useDistinctNames()(layout?.names.map((name, index) => ({ name, number: index + 1 })) ?? []);
  const columns = labels.map((label, index) => ({ id: columnId(index), label }));
  return (
    <div className={styles.fields}>
      {layout === null && <Typed name="sheet" {...optionsProps} />}
      {isText && <Chosen name="encoding" options={encodings.map((id) => ({ id, label: id.toUpperCase() }))} {...optionsProps} />}
      {isText && hasLines && (
        <Chosen
          name="delimiter"
          options={Object.entries(delimiters).map(([name, id]) => ({ id: name, value: id, label: t(`reading.${name}`) }))}
          {...optionsProps}
        />
      )}
      {hasLines && (
        <>
          <Typed name="range" {...optionsProps} />
          <Typed name="headerLine" parse={Number} {...optionsProps} />
          <Typed name="unitsLine" parse={Number} {...optionsProps} />
          <Typed name="dataLine" parse={Number} {...optionsProps} />
          <Typed name="shiftNames" parse={Number} {...optionsProps} />
        </>
      )}
      <Checkbox isSelected={optionsProps.answers.skipDamaged === true} onChange={(skipDamaged) => optionsProps.onChange({ skipDamaged })}>
        {t('option.skipDamaged')}
      </Checkbox>
      <Typed name="timePattern" {...optionsProps} />
      <Typed name="start" parse={(text) => valueOrEmpty(readStart(text, optionsProps.answers))} {...optionsProps} />
      <Typed
        name="interval"
        parse={(text) => text.replace(/^[\d.,]+/, (number) => valueOrEmpty(readNumber(number, mark)))}
        {...optionsProps}
      />
      {layout !== null && (
        <>
          <Columns name="time" found={layout.time} options={columns} {...optionsProps} />
          {!asked.includes('dateOrder') && (
            <Chosen name="dateOrder" options={dateOrders.map((id) => ({ id, label: t(`reading.${id}`) }))} {...optionsProps} />
          )}
          {!asked.includes('decimalMark') && (
            <Chosen name="decimalMark" options={Object.entries(decimalMarks).map(([id, label]) => ({ id, label }))} {...optionsProps} />
          )}
          <Typed name="missing" parse={(text) => text.split(/\s*;\s*/)} {...optionsProps} />
          <Columns name="sensor" found={layout.sensor} options={columns} {...optionsProps} />
          <Chosen name="value" options={columns} {...optionsProps} />
          <Columns name="split" found={layout.split} options={columns} {...optionsProps} />
          <Columns name="quality" found={layout.quality} options={columns} {...optionsProps} />
          {asked.includes('burst') || optionsProps.answers.burst !== undefined ? (
            <Typed name="burst" parse={Number} {...optionsProps} />
          ) : null}
        </>
      )}
    </div>
  );
}

/**
 * A dropdown for one import option.
 * When the user selects an item, the option is set to the item's `value`, or to its `id` if it has no value.
 */
export function Chosen({ name, options, answers, onChange }: FieldProps & { readonly options: readonly Choice[] }) {
  const t = useTexts('datasets');
  const option = answers[name];
  return (
    <Select
      label={t(`option.${name}`)}
      value={
        option === undefined ? asFound : (options.find(({ id, label, value }) => (value ?? id) === option || label === option)?.id ?? null)
      }
      onChange={(chosen) =>
        onChange({ [name]: chosen === asFound ? undefined : (options.find(({ id }) => id === chosen)?.value ?? chosen) })
      }
      options={[{ id: asFound, label: t('reading.as-found') }, ...options]}
    />
  );
}

/** A text field for one import option. The value applies when the user presses Enter or leaves the field. */
function Typed({ name, parse = String, answers, onChange }: FieldProps & { readonly parse?: (text: string) => unknown }) {
  const t = useTexts('datasets');
  const known = [answers[name] ?? []].flat().join('; ');
  const [draft, setDraft] = useState<string | null>(null);
  const [isWrong, setWrong] = useState(false);
  const take = () => {
    const text = draft?.trim() ?? known;
    const change = text === '' ? { [name]: undefined } : importOptionsSchema.safeParse({ [name]: parse(text) }).data;
    setWrong(change === undefined);
    if (change === undefined) return;
    setDraft(null);
    if (text !== known) onChange(change);
  };
  return (
    <Form onSubmit={take}>
      <TextField
        label={t(`option.${name}`)}
        help={t(`option.${name}-help`)}
        placeholder={t('reading.as-found')}
        problem={isWrong ? t('option.wrong') : null}
        value={draft ?? known}
        onChange={setDraft}
        onBlur={take}
      />
    </Form>
  );
}

interface ColumnsProps extends OptionsProps {
  readonly name: 'time' | 'sensor' | 'split' | 'quality';
  readonly found: readonly number[];
  readonly options: readonly SelectOption[];
}

/**
 * Lets the user select columns that belong together, such as a date and a time of day.
 * Each selected column has a dropdown. An extra, empty dropdown lets the user add a column.
 */
function Columns({ name, found, options, answers, onChange }: ColumnsProps) {
  const t = useTexts('datasets');
  // `importOptions` may come from a preset (saved import settings).
  // If that preset was saved on the command line, it refers to columns by name or by number.
  const idOf = (typed: string) => (options.find(({ label }) => label === typed) ?? options[Number(typed) - 1])?.id ?? typed;
  const chosen = answers[name]?.map(idOf) ?? found.map(columnId);
  return (
    <Stack gap={2}>
      {[...chosen, none].map((id, index) => (
        <Select
          // biome-ignore lint/suspicious/noArrayIndexKey: the dropdown must keep the focus when the user picks another column
          key={index}
          label={index === 0 ? t(`option.${name}`) : t('option.further', { option: t(`option.${name}`), number: index + 1 })}
          hideLabel={index > 0}
          value={id}
          onChange={(next) => onChange({ [name]: [...new Set(chosen.toSpliced(index, 1, next))].filter((each) => each !== none) })}
          options={[{ id: none, label: t(index === 0 ? 'option.no-column' : 'option.no-further') }, ...options]}
        />
      ))}
    </Stack>
  );
}
