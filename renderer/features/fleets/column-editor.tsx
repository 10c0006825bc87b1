/** The editor in which a maker lists the columns of a new fleet, by typing them or by reading an example file. */
import { useMutation } from '@tanstack/react-query';
import { FileUp, Trash2 } from 'lucide-react';
import { readNumber } from '../../../core/dataset/typed/numbers.ts';
import { type ColumnKind, columnKinds, columnsOfExample, hasExtremes } from '../../../core/features/feeds/rules/template-draft.ts';
import { call, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { ButtonRow, Checkbox, ErrorPanel, IconButton, Row, Select, Stack, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { useProblem } from '../listings/fields.tsx';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import styles from './column-editor.module.css';
import { draftColumn, isBlank, kindOf, type TypedColumn, withBlankRow, withExample } from './typed-columns.ts';

type Columns = readonly TypedColumn[];

interface EditorProps {
  readonly columns: Columns;
  readonly onChange: (update: (columns: Columns) => Columns) => void;
  /** False if each reading gets its own row. No rule then combines readings, and there are no extremes. */
  readonly hasIntervals: boolean;
  /** Whether to point out empty fields. */
  readonly isSubmitted: boolean;
}

export function ColumnEditor({ columns, onChange, ...form }: EditorProps) {
  const t = useTexts('new-fleet');
  const inspecting = useTask('file.inspect');
  const reading = useMutation({
    mutationFn: async () => {
      const [file] = await call('file.choose', { kind: 'data' });
      if (file === undefined) return;
      const example = columnsOfExample(await inspecting.run({ file: file.token }));
      onChange((all) => withExample(all, example));
    },
  });
  const change = (changed: TypedColumn) => onChange((all) => withBlankRow(all.map((each) => (each.key === changed.key ? changed : each))));
  const remove = ({ key }: TypedColumn) => onChange((all) => withBlankRow(all.filter((each) => each.key !== key)));
  return (
    <Stack gap={3}>
      <Text tone="quiet">{t('columns.text')}</Text>
      <ButtonRow icon={<FileUp />} busy={reading.isPending} onPress={() => reading.mutate()}>
        {t('example')}
      </ButtonRow>
      {inspecting.running && <TaskProgress task={inspecting} />}
      <ErrorPanel error={reading.error} compact />
      {columns.map((column, index) => (
        <fieldset key={column.key} className={styles.column} aria-label={t('column', { number: index + 1 })}>
          <ColumnFields column={column} isFirst={index === 0} isSubmitted={form.isSubmitted} onChange={change} />
          {index < columns.length - 1 && (
            <Row justify="between">
              <ColumnOptions column={column} hasIntervals={form.hasIntervals} onChange={change} />
              <IconButton label={t('remove', { number: index + 1 })} icon={<Trash2 />} onPress={() => remove(column)} />
            </Row>
          )}
        </fieldset>
      ))}
    </Stack>
  );
}

interface ColumnProps {
  readonly column: TypedColumn;
  readonly onChange: (column: TypedColumn) => void;
}

function ColumnFields({
  column,
  isFirst,
  isSubmitted,
  onChange,
}: ColumnProps & { readonly isFirst: boolean; readonly isSubmitted: boolean }) {
  const t = useTexts('new-fleet');
  const ofFleets = useTexts('fleets');
  const mark = decimalMarkOf(useLanguage());
  const problemOf = useProblem();
  const kind = kindOf(column);
  const isText = kind === 'text';
  const guessedBut = (edited: 'kind' | 'unit') => column.guessed?.filter((each) => each !== edited);
  const isKindGuessed = column.guessed?.includes('kind') || (column.kind === null && kind !== 'measurement');
  const limitField = (side: 'low' | 'high', other: string) => {
    const isMissing = isSubmitted && column[side].trim() === '' && other.trim() !== '';
    const problem = isMissing ? t('limit.missing') : problemOf(readNumber(column[side], mark), 'number');
    return (
      <TextField
        label={t(side)}
        value={isText ? '' : column[side]}
        onChange={(text) => onChange({ ...column, [side]: text })}
        isDisabled={isText}
        problem={isText ? null : problem}
        maxLength={40}
      />
    );
  };
  return (
    <div className={styles.fields}>
      <div className={styles.title}>
        <TextField
          label={ofFleets('column.title')}
          value={column.title}
          onChange={(title) => onChange({ ...column, title })}
          placeholder={t(isFirst ? 'title.first' : 'title.next')}
          problem={isSubmitted && !isBlank(column) && column.title.trim() === '' ? t('missing') : null}
          maxLength={300}
        />
      </div>
      <TextField
        label={ofFleets('column.unit')}
        value={isText ? '' : column.unit}
        onChange={(unit) => onChange({ ...column, unit, guessed: guessedBut('unit') })}
        isDisabled={isText}
        help={!isText && column.guessed?.includes('unit') ? t('guessed') : undefined}
        maxLength={100}
      />
      <div className={styles.kind}>
        <KindField
          value={kind}
          onChange={(chosen) => onChange({ ...column, kind: chosen, guessed: guessedBut('kind') })}
          help={isKindGuessed ? t('guessed') : undefined}
        />
      </div>
      <div className={styles.limits}>
        {limitField('low', column.high)}
        {limitField('high', column.low)}
      </div>
    </div>
  );
}

function ColumnOptions({ column, hasIntervals, onChange }: ColumnProps & { readonly hasIntervals: boolean }) {
  const t = useTexts('new-fleet');
  const draft = draftColumn(column, decimalMarkOf(useLanguage()));
  const kind = kindOf(column);
  return (
    <Row gap={4} wrap>
      {hasIntervals && <Text tone="quiet">{t(`rule.${kind}`)}</Text>}
      {hasIntervals && kind === 'measurement' && (
        <Checkbox isSelected={hasExtremes(draft ?? { ...column, kind })} onChange={(withExtremes) => onChange({ ...column, withExtremes })}>
          {t('extremes')}
        </Checkbox>
      )}
      <Checkbox isSelected={column.optional} onChange={(optional) => onChange({ ...column, optional })}>
        {t('optional')}
      </Checkbox>
    </Row>
  );
}

interface KindProps {
  readonly value: ColumnKind;
  readonly onChange: (kind: ColumnKind) => void;
  readonly help: string | undefined;
}

export function KindField({ value, onChange, help }: KindProps) {
  const t = useTexts('new-fleet');
  return (
    <Select
      label={t('kind')}
      value={value}
      onChange={(id) => onChange(columnKinds.find((each) => each === id) ?? value)}
      options={columnKinds.map((id) => ({ id, label: t(`kind.${id}`), detail: t(`kind.${id}.example`) }))}
      help={help}
    />
  );
}
