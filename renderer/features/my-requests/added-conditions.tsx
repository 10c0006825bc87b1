/** The part of a number column's card in which a buyer adds further conditions, such as quality tests, from one menu. */
import { Plus, X } from 'lucide-react';
import type { ReactNode } from 'react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { Check, Checks } from '../../../core/proofs/conditions/coverage.ts';
import {
  type ConditionField,
  type ConditionKind,
  conditionFields,
  isTestKind,
} from '../../../core/proofs/conditions/further-conditions.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { sentenceText, testText } from '../../model/requirement-sentence.ts';
import { Button, IconButton, Menu, Row, Text, TextField } from '../../ui/index.ts';
import { CheckLabel } from '../open-requests/conditions.tsx';
import styles from './request-builder.module.css';
import type { AddedCondition, NumberColumnDraft, ProblemAt } from './request-draft.ts';

interface AddedProps {
  readonly column: NumberColumnDraft;
  readonly unit: string;
  readonly checks: Checks;
  readonly problemAt: ProblemAt;
  readonly onChange: (column: NumberColumnDraft) => void;
}

export function AddedConditions({ column, unit, checks, problemAt, onChange }: AddedProps) {
  const t = useTexts('my-requests');
  const language = useLanguage();
  const { added, copiedTests } = column;
  const change = (conditions: readonly AddedCondition[]) => onChange({ ...column, added: conditions });
  const items = (Object.keys(conditionFields) as ConditionKind[]).map((kind) => ({
    id: kind,
    label: t(`added.${kind}`),
    detail: t(`added.${kind}.example`),
    isDisabled: !isTestKind(kind) && added.some((condition) => condition.kind === kind),
    onAction: () => change([...added, { key: Math.max(-1, ...added.map(({ key }) => key)) + 1, kind, values: {} }]),
  }));
  const claimCheck = checks.checkOnDelivery ? 'on-delivery' : 'proved';
  const suffixOf = (field: ConditionField) => {
    if (field === 'count' || field === 'jumps') return '';
    return field === 'percent' ? '%' : unitForPeople(unit);
  };
  return (
    <>
      {added.map((condition, index) => (
        <Frame
          key={condition.key}
          title={t(`added.${condition.kind}`)}
          check={isTestKind(condition.kind) ? checks.tests : claimCheck}
          onRemove={() => change(added.toSpliced(index, 1))}
        >
          {conditionFields[condition.kind].map((field) => (
            <TextField
              key={field}
              label={t(`added.${condition.kind}.${field}`)}
              value={condition.values[field] ?? ''}
              onChange={(value) => change(added.with(index, { ...condition, values: { ...condition.values, [field]: value } }))}
              problem={problemAt(`added.${index}.${field}`)}
              {...(suffixOf(field) !== '' && { suffix: suffixOf(field) })}
              {...(field === 'tolerance' && { help: t('toleranceHelp') })}
            />
          ))}
        </Frame>
      ))}
      {[...copiedTests.entries()].map(([index, test]) => (
        <Frame
          key={index}
          title={t('copiedTest')}
          check={checks.tests}
          onRemove={() => onChange({ ...column, copiedTests: copiedTests.toSpliced(index, 1) })}
        >
          <Text>{sentenceText([testText(test, unit, language)], language)}</Text>
        </Frame>
      ))}
      <div className={styles.whole}>
        <Menu label={t('addCondition')} items={items} trigger={<Button icon={<Plus />}>{t('addCondition')}</Button>} />
      </div>
    </>
  );
}

interface FrameProps {
  readonly title: string;
  readonly check: Check | null;
  readonly onRemove: () => void;
  readonly children: ReactNode;
}

function Frame({ title, check, onRemove, children }: FrameProps) {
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
    </fieldset>
  );
}
