/**
 * The groups of fields in the form with which a buyer requests data: the columns with their conditions, the rows and the time range,
 * keywords, price and deadline. Each group edits the draft, which holds the values as they were typed.
 */
import { Plus, Trash2 } from 'lucide-react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import { askedUnit } from '../../../core/proofs/conditions/asked-unit.ts';
import type { Check } from '../../../core/proofs/conditions/coverage.ts';
import { PROVING_BUDGET_SECONDS, type ProofPlan } from '../../../core/proofs/conditions/proof-plan.ts';
import { KEYWORDS_MAX, REQUEST_SLOTS_MAX } from '../../../core/proofs/conditions/requirement.ts';
import { useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { ButtonRow, Card, IconButton, Section, Select, Switch, TextField } from '../../ui/index.ts';
import { useOwnLabel } from '../names/own-label.ts';
import { AddedConditions, type NamedColumn, type TestFieldsProps } from './added-conditions.tsx';
import { CheckChoice } from './check-choice.tsx';
import { type ColumnTests, hasOwnTests, type RunningDraft, testsForGaps } from './column-tests.ts';
import { Disclosure } from './disclosure.tsx';
import type { ProblemAt } from './draft-problems.ts';
import { HealthyField } from './healthy-field.tsx';
import styles from './request-builder.module.css';
import {
  type ColumnDraft,
  emptyNumberColumn,
  isWide,
  limitsEmptyCells,
  type NumberColumnDraft,
  type RequestDraft,
  withColumn,
  withType,
} from './request-draft.ts';

interface PartProps {
  readonly draft: RequestDraft;
  readonly problemAt: ProblemAt;
  readonly onChange: (change: Partial<RequestDraft>) => void;
}

interface ColumnsProps extends Omit<PartProps, 'onChange'> {
  readonly checkAt: (path: string) => Check | null;
  /** The paths of all fields that show a problem. */
  readonly invalidPaths: readonly string[];
  readonly onChange: (draft: RequestDraft) => void;
}

export function Columns({ draft, checkAt, invalidPaths, problemAt, onChange }: ColumnsProps) {
  const t = useTexts('my-requests');
  const add = () => onChange(withColumn(draft, emptyNumberColumn(Math.max(...draft.columns.map(({ key }) => key)) + 1)));
  const titleOf = ({ name }: ColumnDraft, index: number) => name.trim() || t('columnNumber', { number: index + 1 });
  const numbers = draft.columns.flatMap((column, index) =>
    column.type === 'number' ? { ...namedColumn(column), name: titleOf(column, index) } : [],
  );
  const setRunning = (running: RunningDraft) =>
    onChange({
      ...draft,
      columns: draft.columns.map((each) => (each.type === 'number' && hasOwnTests(each) ? { ...each, running } : each)),
    });
  return (
    <Section title={t('columnsTitle')} lead={t('columnsLead')} gap={4}>
      {draft.columns.map((column, index) => (
        <Column
          key={column.key}
          column={column}
          title={titleOf(column, index)}
          numbers={numbers}
          isFolded={isWide(draft.columns)}
          needsInput={column.name.trim() === '' || invalidPaths.some((path) => path.startsWith(`columns.${index}.`))}
          checkAt={(field) => checkAt(`columns.${index}.${field}`)}
          problemAt={(field) => problemAt(`columns.${index}.${field}`)}
          onChange={(changed) => onChange(withColumn(draft, changed))}
          onRunningForAll={setRunning}
          onRemove={
            draft.columns.length === 1 ? null : () => onChange({ ...draft, columns: draft.columns.filter(({ key }) => key !== column.key) })
          }
        />
      ))}
      <ButtonRow icon={<Plus />} isDisabled={draft.columns.length >= REQUEST_SLOTS_MAX} repeats onPress={add}>
        {t('addColumn')}
      </ButtonRow>
    </Section>
  );
}

function namedColumn({ key, name, unit }: NumberColumnDraft): NamedColumn {
  return { key, name, unit: askedUnit(name.trim(), unit).unit };
}

interface ColumnProps<Draft extends ColumnDraft = ColumnDraft> extends Pick<TestFieldsProps, 'checkAt' | 'problemAt'> {
  readonly column: Draft;
  readonly numbers: readonly NamedColumn[];
  readonly onChange: (column: ColumnDraft) => void;
  readonly onRunningForAll: (running: RunningDraft) => void;
}

interface CardProps extends ColumnProps {
  readonly title: string;
  /** A folded card shows only "A healthy sensor", until the user opens it or it `needsInput`. */
  readonly isFolded: boolean;
  readonly needsInput: boolean;
  readonly onRemove: (() => void) | null;
}

function testFieldsOf({ column, checkAt, problemAt, onChange }: ColumnProps<NumberColumnDraft>): TestFieldsProps {
  const change = (part: Partial<ColumnTests>) => {
    const changed = { ...column, ...part };
    // A ban on all empty cells would make such a test pointless. The buyer can turn the ban on again.
    const allowsGaps = testsForGaps(changed) && !testsForGaps(column);
    onChange(allowsGaps ? { ...changed, gapsAllowed: true } : changed);
  };
  return { tests: column, column: namedColumn(column), checkAt, problemAt, onChange: change };
}

function Column({ title, isFolded, needsInput, onRemove, ...props }: CardProps) {
  const t = useTexts('my-requests');
  const { column } = props;
  const fields = <ColumnFields {...props} />;
  return (
    <Card
      title={title}
      actions={onRemove === null ? null : <IconButton label={t('removeColumn', { name: title })} icon={<Trash2 />} onPress={onRemove} />}
      gap={isFolded ? 2 : 4}
    >
      {column.type === 'number' && <HealthyField {...testFieldsOf({ ...props, column })} isBrief={isFolded} />}
      {isFolded ? (
        <Disclosure title={t('columnDetails')} isOpen={needsInput}>
          {fields}
        </Disclosure>
      ) : (
        fields
      )}
    </Card>
  );
}

function ColumnFields(props: ColumnProps) {
  const { column, problemAt, onChange } = props;
  const t = useTexts('my-requests');
  return (
    <div className={styles.grid}>
      <TextField
        label={t('columnName')}
        value={column.name}
        onChange={(name) => onChange(column.type === 'number' ? { ...column, name, unsuited: undefined } : { ...column, name })}
        placeholder={t('columnExample')}
        problem={problemAt('name')}
      />
      <Select
        label={t('columnType')}
        value={column.type}
        onChange={(type) => onChange(withType(column, type as ColumnDraft['type']))}
        options={(['number', 'text'] as const).map((id) => ({ id, label: t(`type.${id}`), detail: t(`type.${id}.detail`) }))}
      />
      {column.type === 'number' ? (
        <NumberFields {...props} column={column} />
      ) : (
        <>
          <TextField
            label={t('equals')}
            value={column.equals}
            onChange={(equals) => onChange({ ...column, equals })}
            help={t('equalsHelp')}
            problem={problemAt('equals')}
          />
          <TextField
            label={t('share')}
            value={column.share}
            onChange={(share) => onChange({ ...column, share })}
            suffix="%"
            problem={problemAt('share')}
          />
        </>
      )}
    </div>
  );
}

function NumberFields(props: ColumnProps<NumberColumnDraft>) {
  const { column, numbers, problemAt, onChange, onRunningForAll } = props;
  const t = useTexts('my-requests');
  const localize = useLocalizedText();
  const { unit, choices, note } = askedUnit(column.name.trim(), column.unit);
  const field = (name: 'unit' | 'low' | 'high', help?: string) => (
    <TextField
      label={t(name)}
      value={column[name]}
      onChange={(value) => onChange({ ...column, [name]: value })}
      problem={problemAt(name)}
      {...(help === undefined ? {} : { help })}
      {...(unit !== '' && name !== 'unit' ? { suffix: unitForPeople(unit) } : {})}
    />
  );
  return (
    <>
      {field('low')}
      {field('high')}
      {field('unit', note === null ? t('unitHelp') : localize(note))}
      {choices.length > 0 && (
        <Select
          label={t('unitMeant')}
          value={null}
          placeholder={t('unitChoose')}
          onChange={(chosen) => onChange({ ...column, unit: chosen })}
          options={choices.map((id) => ({ id, label: id }))}
        />
      )}
      {!limitsEmptyCells(column) && (
        <div className={styles.whole}>
          <Switch isSelected={column.gapsAllowed} onChange={(gapsAllowed) => onChange({ ...column, gapsAllowed })}>
            {t('gapsAllowed')}
          </Switch>
        </div>
      )}
      <AddedConditions {...testFieldsOf(props)} columns={numbers} onRunningForAll={onRunningForAll} />
    </>
  );
}

export function RowsAndTime({ draft, problemAt, onChange }: PartProps) {
  const t = useTexts('my-requests');
  return (
    <Section title={t('rowsTitle')} lead={t(isWide(draft.columns) ? 'rowsLeadWide' : 'rowsLead')}>
      <div className={styles.grid}>
        <TextField
          label={t('minRows')}
          value={draft.minRows}
          onChange={(minRows) => onChange({ minRows })}
          problem={problemAt('minRows')}
        />
        <TextField
          label={t('longestGap')}
          value={draft.longestGapMinutes}
          onChange={(longestGapMinutes) => onChange({ longestGapMinutes })}
          suffix={t('minutesUnit')}
          placeholder={t('noLimit')}
          problem={problemAt('longestGapMinutes')}
        />
        <div className={styles.whole}>
          <Switch isSelected={draft.timeUsed} onChange={(timeUsed) => onChange({ timeUsed })} help={t('timeUsedHelp')}>
            {t('timeUsed')}
          </Switch>
        </div>
        {draft.timeUsed && (
          <>
            <TextField
              label={t('from')}
              value={draft.from}
              onChange={(from) => onChange({ from })}
              placeholder="2026-01-01"
              help={t('dayHelp')}
              problem={problemAt('from')}
            />
            <TextField
              label={t('to')}
              value={draft.to}
              onChange={(to) => onChange({ to })}
              placeholder="2026-12-31"
              help={t('dayHelp')}
              problem={problemAt('to')}
            />
            <TextField
              label={t('minSpanDays')}
              value={draft.minSpanDays}
              onChange={(minSpanDays) => onChange({ minSpanDays })}
              suffix={t('daysUnit')}
              help={t('minSpanHelp')}
              problem={problemAt('minSpanDays')}
            />
          </>
        )}
      </div>
    </Section>
  );
}

export function Price({ draft, problemAt, onChange }: PartProps) {
  const t = useTexts('my-requests');
  return (
    <TextField
      label={t('price')}
      value={draft.price}
      onChange={(price) => onChange({ price })}
      help={t('costHelp')}
      problem={problemAt('price')}
      suffix={t('coins')}
    />
  );
}

/**
 * A collapsible section with the rarely needed options.
 * It opens by itself if one of its fields is invalid, if an unusual option is on, or if the proofs would exceed the budget.
 */
export function MoreOptions({ plan, draft, problemAt, onChange }: PartProps & { readonly plan: ProofPlan }) {
  const t = useTexts('my-requests');
  const hasProblem = ['keywords', 'days', 'exclusiveDays'].some((field) => problemAt(field) !== null);
  const isUnusual = draft.checkOnDelivery || draft.named || draft.exclusive || plan.fullSeconds > PROVING_BUDGET_SECONDS;
  return (
    <Disclosure title={t('moreOptions')} isOpen={hasProblem || isUnusual} gap={6}>
      <CheckChoice draft={draft} plan={plan} onChange={onChange} />
      <Section title={t('named.title')}>
        <Switch isSelected={draft.named} onChange={(named) => onChange({ named })} help={t('named.help')}>
          {t('named')}
        </Switch>
      </Section>
      <Keywords draft={draft} problemAt={problemAt} onChange={onChange} />
      <Deadline draft={draft} problemAt={problemAt} onChange={onChange} />
    </Disclosure>
  );
}

function Deadline({ draft, problemAt, onChange }: PartProps) {
  const t = useTexts('my-requests');
  const identity = useCall('identity.get', {});
  const ownLabel = useOwnLabel();
  const pseudonyms = identity.data?.pseudonyms ?? [];
  const field = (name: 'days' | 'exclusiveDays', help: string) => (
    <TextField
      label={t(name)}
      value={draft[name]}
      onChange={(value) => onChange({ [name]: value })}
      help={help}
      problem={problemAt(name)}
      suffix={t('daysUnit')}
    />
  );
  return (
    <Section title={t('deadlineTitle')}>
      <div className={styles.grid}>
        {field('days', t('daysHelp'))}
        <div className={styles.whole}>
          <Switch isSelected={draft.exclusive} onChange={(exclusive) => onChange({ exclusive })} help={t('exclusiveHelp')}>
            {t('exclusive')}
          </Switch>
        </div>
        {draft.exclusive && field('exclusiveDays', t('exclusiveDaysHelp'))}
        {pseudonyms.length > 1 && (
          <Select
            label={t('pseudonym')}
            value={String(draft.pseudonymIndex)}
            onChange={(index) => onChange({ pseudonymIndex: Number(index) })}
            options={pseudonyms.map(({ index, address }) => ({
              id: String(index),
              label: ownLabel(address, t('pseudonymName', { code: address.slice(2, 6).toUpperCase() })),
            }))}
            help={t('pseudonymHelp')}
          />
        )}
      </div>
    </Section>
  );
}

function Keywords({ draft, problemAt, onChange }: PartProps) {
  const t = useTexts('my-requests');
  return (
    <Section title={t('keywordsTitle')} lead={t('keywordsLead')}>
      <TextField
        label={t('keywords')}
        value={draft.keywords}
        onChange={(keywords) => onChange({ keywords })}
        placeholder={t('keywordsExample')}
        help={t('keywordsHelp', { count: KEYWORDS_MAX })}
        problem={problemAt('keywords')}
      />
    </Section>
  );
}
