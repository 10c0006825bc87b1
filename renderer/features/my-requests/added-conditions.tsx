/** The part of a number column's card in which a user adds further conditions, such as quality tests, from one menu. */
import { Plus, X } from 'lucide-react';
import type { ReactNode } from 'react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { Check } from '../../../core/proofs/conditions/coverage.ts';
import {
  type ConditionField,
  type ConditionKind,
  conditionFields,
  isOptionalField,
  isTestKind,
} from '../../../core/proofs/conditions/further-conditions.ts';
import { DEFAULT_ON_SHARE, type QualityTest } from '../../../core/proofs/quality/tests.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { sentenceText, testText } from '../../model/requirement-sentence.ts';
import { Button, Hint, IconButton, MenuButton, Row, Select, Text, TextField } from '../../ui/index.ts';
import { CheckLabel } from '../open-requests/conditions.tsx';
import type { AddedCondition, ColumnTests, RunningDraft } from './column-tests.ts';
import type { ProblemAt } from './draft-problems.ts';
import styles from './request-builder.module.css';

export interface NamedColumn {
  readonly key: number;
  readonly name: string;
  readonly unit: string;
}

/** What the fields for the tests of one column need. Paths are those of `readColumnTests`. */
export interface TestFieldsProps {
  readonly tests: ColumnTests;
  readonly column: NamedColumn;
  readonly checkAt: (path: string) => Check | null;
  readonly problemAt: ProblemAt;
  readonly onChange: (change: Partial<ColumnTests>) => void;
}

interface AddedProps extends TestFieldsProps {
  /** The columns that can show whether the machine runs. */
  readonly columns: readonly NamedColumn[];
  /** Gives "only while the machine runs" to every column that has tests. */
  readonly onRunningForAll: (running: RunningDraft) => void;
  /** Set in the form of a listing, whose menu has only quality tests. */
  readonly onlyTests?: boolean;
  /** Set in the form of a feed, whose machine need not run in any row. */
  readonly allowsIdle?: boolean;
}

export function AddedConditions(props: AddedProps) {
  const { tests, column, columns, checkAt, problemAt, onChange } = props;
  const t = useTexts('my-requests');
  const language = useLanguage();
  const { added, copiedTests, running } = tests;
  const change = (conditions: readonly AddedCondition[]) => onChange({ added: conditions });
  const kinds = (Object.keys(conditionFields) as ConditionKind[]).filter((kind) => !props.onlyTests || isTestKind(kind));
  const items = kinds.map((kind) => ({
    id: kind,
    label: t(`added.${kind}`),
    detail: t(`added.${kind}.example`),
    isDisabled: (!isTestKind(kind) || kind === 'counter') && added.some((condition) => condition.kind === kind),
    onAction: () => change([...added, { key: Math.max(-1, ...added.map(({ key }) => key)) + 1, kind, values: {} }]),
  }));
  const runningItem = {
    label: t('running'),
    detail: t('running.example'),
    isDisabled: running !== undefined,
    onAction: () => onChange({ running: { column: column.key, above: '', below: '', share: '' } }),
  };
  const decorationOf = (kind: ConditionKind, field: ConditionField) => {
    if (field === 'count' || field === 'jumps') return {};
    if (field === 'duration' || field === 'apart') return { help: t(isOptionalField(kind, field) ? 'durationOptional' : 'durationHelp') };
    if (field === 'percent') return { suffix: '%' };
    return { ...suffixOf(column), ...((field === 'tolerance' || field === 'band') && { help: t(`${field}Help`) }) };
  };
  const copiedText = (test: QualityTest) => {
    const slot = columns.findIndex(({ key }) => key === test.while?.slot);
    const renumbered = test.while === undefined ? test : { ...test, while: { ...test.while, slot } };
    return sentenceText(
      [
        testText(
          renumbered,
          column.unit,
          language,
          columns.map(({ name, unit }) => ({ asks: name, unit })),
        ),
      ],
      language,
    );
  };
  return (
    <>
      {added.map((condition, index) => (
        <Frame
          key={condition.key}
          title={t(`added.${condition.kind}`)}
          check={checkAt(`added.${index}`)}
          onRemove={() => change(added.toSpliced(index, 1))}
        >
          {conditionFields[condition.kind].map((field) => (
            <TextField
              key={field}
              label={t(`added.${condition.kind}.${field}`)}
              value={condition.values[field] ?? ''}
              onChange={(value) => change(added.with(index, { ...condition, values: { ...condition.values, [field]: value } }))}
              problem={problemAt(`added.${index}.${field}`)}
              {...decorationOf(condition.kind, field)}
            />
          ))}
        </Frame>
      ))}
      {running !== undefined && <Running {...props} running={running} />}
      {[...copiedTests.entries()].map(([index, test]) => (
        <Frame
          key={index}
          title={t('copiedTest')}
          check={checkAt(`copied.${index}`)}
          problem={problemAt(`copied.${index}`)}
          onRemove={() => onChange({ copiedTests: copiedTests.toSpliced(index, 1) })}
        >
          {problemAt(`copied.${index}`) === null && <Text>{copiedText(test)}</Text>}
        </Frame>
      ))}
      <div className={styles.whole}>
        <MenuButton label={t('addCondition')} icon={<Plus />} items={[runningItem, ...items]} />
      </div>
    </>
  );
}

function suffixOf(column: NamedColumn | undefined): { suffix?: string } {
  return column?.unit ? { suffix: unitForPeople(column.unit) } : {};
}

function Running({
  running,
  columns,
  problemAt,
  onChange,
  onRunningForAll,
  onlyTests,
  allowsIdle,
}: AddedProps & { readonly running: RunningDraft }) {
  const t = useTexts('my-requests');
  const chosen = columns.find(({ key }) => key === running.column);
  const field = (name: 'above' | 'below' | 'share') => ({
    label: t(`running.${name}`),
    value: running[name],
    onChange: (value: string) => onChange({ running: { ...running, [name]: value } }),
    problem: problemAt(`running.${name}`),
  });
  return (
    <Frame title={t('running')} check={null} problem={problemAt('running')} onRemove={() => onChange({ running: undefined })}>
      <Select
        label={t('running.column')}
        value={chosen === undefined ? null : String(chosen.key)}
        onChange={(key) => onChange({ running: { ...running, column: Number(key) } })}
        options={columns.map(({ key, name }) => ({ id: String(key), label: name }))}
        problem={problemAt('running.column')}
      />
      <TextField {...field('above')} {...suffixOf(chosen)} />
      <TextField {...field('below')} {...suffixOf(chosen)} />
      {!allowsIdle && <TextField {...field('share')} suffix="%" placeholder={DEFAULT_ON_SHARE.slice(0, -1)} />}
      <div className={styles.whole}>
        <Hint>{t(onlyTests ? 'running.helpListed' : 'running.help')}</Hint>
        {columns.length > 1 && (
          <Button size="small" onPress={() => onRunningForAll(running)}>
            {t('running.forAll')}
          </Button>
        )}
      </div>
    </Frame>
  );
}

interface FrameProps {
  readonly title: string;
  readonly check: Check | null;
  /** A problem of the whole condition. */
  readonly problem?: string | null;
  readonly onRemove: () => void;
  readonly children: ReactNode;
}

function Frame({ title, check, problem, onRemove, children }: FrameProps) {
  const t = useTexts('my-requests');
  return (
    <fieldset className={styles.added} aria-label={title}>
      <Row justify="between">
        <Row wrap>
          <Text strong>{title}</Text>
          {check !== null && <CheckLabel check={check} />}
        </Row>
        <IconButton size="small" label={t('removeColumn', { name: title })} icon={<X />} onPress={onRemove} />
      </Row>
      <div className={styles.addedFields}>{children}</div>
      {problem && <Text tone="danger">{problem}</Text>}
    </fieldset>
  );
}
