/** Form fields: text, number, dropdown, checkbox, switch, radio cards and search. */
import { Check, ChevronDown, Minus, Plus, Search, X } from 'lucide-react';
import { type ComponentProps, type ReactNode, type SubmitEvent, useState } from 'react';
import {
  Checkbox as AriaCheckbox,
  SearchField as AriaSearchField,
  Select as AriaSelect,
  Switch as AriaSwitch,
  TextField as AriaTextField,
  Button,
  FieldError,
  Group,
  Input,
  Label,
  ListBox,
  ListBoxItem,
  Popover,
  Radio,
  RadioGroup,
  SelectValue,
  Text,
  TextArea,
} from 'react-aria-components';
import type { Refusal } from '../../core/dataset/typed/typed.ts';
import { useLanguage, useTexts } from '../app/texts.ts';
import { type NumberBounds, readBounded } from '../model/bounded-number.ts';
import { decimalMark } from '../model/figures.ts';
import { classNames } from './class-names.ts';
import styles from './fields.module.css';
import { type ContainerProps, stacked } from './layout.tsx';

interface FieldProps {
  readonly label: string;
  /** A help text that is always shown below the field. */
  readonly help?: ReactNode;
  /** A validation message. If set, the field is marked as invalid. */
  readonly problem?: string | null;
  readonly isRequired?: boolean;
  readonly isDisabled?: boolean;
  readonly hideLabel?: boolean;
}

function labelOf(label: string, hidden: boolean) {
  return hidden ? null : <Label className={styles.label ?? ''}>{label}</Label>;
}

function Below({ help, problem }: { readonly help?: ReactNode; readonly problem?: string | null | undefined }) {
  return (
    <>
      {help !== undefined && (
        <Text slot="description" className={styles.help ?? ''}>
          {help}
        </Text>
      )}
      {problem && <FieldError className={styles.problem ?? ''}>{problem}</FieldError>}
    </>
  );
}

export interface TextFieldProps extends FieldProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly placeholder?: string;
  readonly multiline?: boolean;
  /** A unit shown after the input. */
  readonly suffix?: string;
  readonly mono?: boolean;
  readonly autoFocus?: boolean;
  readonly type?: 'text' | 'password';
  readonly maxLength?: number;
  readonly onBlur?: () => void;
  /** Buttons at the end of a single-line field. */
  readonly children?: ReactNode;
}

export function TextField({
  label,
  help,
  problem = null,
  hideLabel = false,
  placeholder,
  multiline = false,
  suffix,
  mono = false,
  children,
  ...input
}: TextFieldProps) {
  const placed = placeholder === undefined ? {} : { placeholder };
  return (
    <AriaTextField
      className={styles.field ?? ''}
      {...input}
      isInvalid={Boolean(problem)}
      validationBehavior="aria"
      autoComplete="off"
      spellCheck="false"
      {...(hideLabel ? { 'aria-label': label } : {})}
    >
      {labelOf(label, hideLabel)}
      {multiline ? (
        <TextArea className={classNames(styles.input, styles.area, mono && styles.mono)} rows={3} {...placed} />
      ) : (
        <Group className={styles.box ?? ''}>
          <Input className={classNames(styles.bare, mono && styles.mono)} {...placed} />
          {suffix !== undefined && <span className={styles.suffix}>{suffix}</span>}
          {children}
        </Group>
      )}
      <Below help={help} problem={problem} />
    </AriaTextField>
  );
}

export interface NumberFieldProps extends Omit<FieldProps, 'problem'>, NumberBounds {
  /** The number at the start. Afterwards the field keeps the text as it was typed. */
  readonly initial: number;
  /** Called with NaN while the text is not an allowed number. The field then says why. */
  readonly onChange: (value: number) => void;
  readonly suffix?: string;
}

/**
 * A text field for a number, with buttons to step up and down. React Aria's number field is not used, because it silently drops separators
 * and clamps the value. For example, it reads "2,5" as 25 in English.
 */
export function NumberField({ initial, onChange, min, max, decimals = 0, ...field }: NumberFieldProps) {
  const t = useTexts('ui');
  const language = useLanguage();
  const mark = decimalMark(language) === ',' ? ',' : '.';
  const spelled = (value: number) => (Number.isNaN(value) ? '' : String(Number(value.toFixed(decimals))).replace('.', mark));
  const [text, setText] = useState(spelled(initial));
  const read = (typed: string) => readBounded(typed, mark, { min, max, decimals });
  const change = (typed: string) => {
    const next = read(typed);
    setText(typed);
    onChange(next.ok ? next.value : Number.NaN);
  };
  const number = read(text);
  const problemOf = ({ suggestions }: Refusal) =>
    suggestions.length > 0
      ? t('number.meant', { numbers: new Intl.ListFormat(language, { type: 'disjunction' }).format(suggestions) })
      : t(decimals === 0 ? 'number.whole' : 'number.decimal', { min: spelled(min), max: spelled(max), decimals });
  const stepper = (by: number, label: string, icon: ReactNode) => {
    const next = number.ok ? number.value + by : min;
    return (
      <Button
        className={styles.step ?? ''}
        aria-label={label}
        excludeFromTabOrder
        isDisabled={field.isDisabled === true || next < min || next > max}
        onPress={() => change(spelled(next))}
      >
        {icon}
      </Button>
    );
  };
  return (
    <TextField {...field} value={text} onChange={change} problem={number.ok ? null : problemOf(number)}>
      {stepper(-1, t('number.less'), <Minus />)}
      {stepper(1, t('number.more'), <Plus />)}
    </TextField>
  );
}

export interface SelectOption {
  readonly id: string;
  readonly label: string;
  readonly detail?: string;
}
export interface SelectProps extends FieldProps {
  readonly value: string | null;
  readonly onChange: (id: string) => void;
  readonly options: readonly SelectOption[];
  readonly placeholder?: string;
}

export function Select({ label, value, onChange, options, help, problem = null, placeholder, hideLabel = false, ...state }: SelectProps) {
  const t = useTexts('ui');
  return (
    <AriaSelect
      className={styles.field ?? ''}
      value={value}
      onChange={(key) => {
        if (key !== null) onChange(String(key));
      }}
      {...state}
      isInvalid={Boolean(problem)}
      validationBehavior="aria"
      placeholder={placeholder ?? t('select.choose')}
      {...(hideLabel ? { 'aria-label': label } : {})}
    >
      {labelOf(label, hideLabel)}
      <Button className={classNames(styles.box, styles.selectButton)}>
        <SelectValue className={styles.selectValue ?? ''}>
          {({ selectedText, defaultChildren }) => selectedText || defaultChildren}
        </SelectValue>
        <ChevronDown />
      </Button>
      <Below help={help} problem={problem} />
      <Popover className={styles.popover ?? ''} offset={4}>
        <ListBox className={styles.options ?? ''}>
          {options.map((option) => (
            <ListBoxItem key={option.id} id={option.id} textValue={option.label} className={styles.option ?? ''}>
              {({ isSelected }) => (
                <>
                  <span className={styles.optionText}>
                    <span>{option.label}</span>
                    {option.detail !== undefined && <span className={styles.optionDetail}>{option.detail}</span>}
                  </span>
                  {isSelected && <Check />}
                </>
              )}
            </ListBoxItem>
          ))}
        </ListBox>
      </Popover>
    </AriaSelect>
  );
}

interface NumberSelectProps<Value> extends FieldProps {
  readonly value: Value;
  readonly onChange: (value: Value) => void;
  readonly values: readonly Value[];
  readonly labelOf: (value: Value) => string;
}

/** A choice among numbers. Null can be one of the choices. */
export function NumberSelect<Value extends number | null>({ value, onChange, values, labelOf, ...field }: NumberSelectProps<Value>) {
  const options = values.map((each) => ({ id: String(each), label: labelOf(each) }));
  const choose = (id: string) => onChange((id === 'null' ? null : Number(id)) as Value);
  return <Select {...field} value={String(value)} onChange={choose} options={options} />;
}

export interface ToggleProps {
  readonly children: ReactNode;
  readonly isSelected: boolean;
  readonly onChange: (isSelected: boolean) => void;
  readonly help?: ReactNode;
  readonly isDisabled?: boolean;
}

/** `isIndeterminate` says that the choice holds only for some of several items. */
export function Checkbox({ children, help, ...state }: ToggleProps & { readonly isIndeterminate?: boolean }) {
  return (
    <AriaCheckbox className={styles.toggle ?? ''} {...state}>
      <span className={styles.tick}>{state.isIndeterminate ? <Minus /> : state.isSelected && <Check />}</span>
      <span className={styles.toggleText}>
        <span>{children}</span>
        {help !== undefined && <span className={styles.help}>{help}</span>}
      </span>
    </AriaCheckbox>
  );
}

export function Switch({ children, isSelected, onChange, help, isDisabled = false }: ToggleProps) {
  return (
    <AriaSwitch className={classNames(styles.toggle, styles.switchRow)} isSelected={isSelected} onChange={onChange} isDisabled={isDisabled}>
      <span className={styles.toggleText}>
        <span className={styles.toggleTitle}>{children}</span>
        {help !== undefined && <span className={styles.help}>{help}</span>}
      </span>
      <span className={styles.track}>
        <span className={styles.thumb} />
      </span>
    </AriaSwitch>
  );
}

export interface RadioCardOption<Id extends string = string> {
  readonly id: Id;
  readonly title: string;
  readonly detail?: ReactNode;
  readonly icon?: ReactNode;
  readonly isDisabled?: boolean;
}
export interface RadioCardsProps<Id extends string = string> {
  readonly label: string;
  readonly value: Id | null;
  readonly onChange: (id: Id) => void;
  readonly options: readonly RadioCardOption<Id>[];
  readonly columns?: 1 | 2 | 3;
  readonly hideLabel?: boolean;
}

export function RadioCards<Id extends string>({ label, value, onChange, options, columns = 1, hideLabel = false }: RadioCardsProps<Id>) {
  return (
    <RadioGroup
      className={styles.field ?? ''}
      value={value}
      onChange={(id) => onChange(id as Id)}
      {...(hideLabel ? { 'aria-label': label } : {})}
    >
      {labelOf(label, hideLabel)}
      <div className={classNames(styles.cards, styles[`columns${columns}`])}>
        {options.map((option) => (
          <Radio key={option.id} value={option.id} isDisabled={option.isDisabled ?? false} className={styles.card ?? ''}>
            {option.icon !== undefined && <span className={styles.cardIcon}>{option.icon}</span>}
            <span className={styles.toggleText}>
              <span className={styles.toggleTitle}>{option.title}</span>
              {option.detail !== undefined && <span className={styles.help}>{option.detail}</span>}
            </span>
            <span className={styles.dot} />
          </Radio>
        ))}
      </div>
    </RadioGroup>
  );
}

export interface SearchFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly autoFocus?: boolean;
}

export function SearchField({ label, value, onChange, autoFocus = false }: SearchFieldProps) {
  const t = useTexts('ui');
  return (
    <AriaSearchField className={styles.search ?? ''} aria-label={label} value={value} onChange={onChange} autoFocus={autoFocus}>
      <Group className={styles.box ?? ''}>
        <Search className={styles.searchIcon} />
        <Input className={styles.bare ?? ''} placeholder={label} />
        <Button className={styles.step ?? ''} aria-label={t('search.clear')}>
          <X />
        </Button>
      </Group>
    </AriaSearchField>
  );
}

interface FormProps extends Omit<ComponentProps<'form'>, 'onSubmit'>, ContainerProps {
  readonly onSubmit: () => void;
}

/** A form that stays on its page when the user submits it. It is not submitted while one of its buttons is busy. */
export function Form({ onSubmit, gap, children, ...form }: FormProps) {
  const submit = (event: SubmitEvent<HTMLFormElement>) => {
    event.preventDefault();
    if (event.currentTarget.querySelector('button[data-pending]') === null) onSubmit();
  };
  return (
    <form {...form} onSubmit={submit}>
      {stacked(children, gap)}
    </form>
  );
}
