/** Shows the result of a dry run, which checks a request's conditions against the owner's data on this computer. */
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import { misreadUnit } from '../../../core/proofs/conditions/asked-unit.ts';
import type { DryRunView, RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import { useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import type { Slot } from '../../model/requirement-sentence.ts';
import { Section, Select, Text } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { ConditionRows } from './conditions.tsx';

/** Shows the conditions alone, for when there is no dry run to compare them with. */
export function UntriedConditions({ words }: { readonly words: RequirementDescriptionView }) {
  const t = useTexts('open-requests');
  return (
    <Section title={t('conditions')}>
      <ConditionRows words={words} />
    </Section>
  );
}

interface ConditionsProps {
  readonly result: DryRunView;
  readonly words: RequirementDescriptionView;
  readonly isOpen: boolean;
  readonly onChoose: (columns: (number | null)[]) => void;
}

/**
 * Shows each condition beside the value found in the data. Each column that the request asks for is called a slot.
 * When the owner picks a column for a slot, `onChoose` receives the column of every slot, or null for a slot that has none.
 */
export function Conditions({ result, words, isOpen, onChoose }: ConditionsProps) {
  const t = useTexts('open-requests');
  // A column can fill only one slot, so remove it from any other slot.
  const choose = (slot: number, column: number) =>
    onChoose(result.slots.map((tried, index) => (index === slot ? column : tried.column === column ? null : tried.column)));
  const choice = (index: number) => {
    const slot = words.slots[index];
    const tried = result.slots[index];
    return slot && tried && <OwnColumn slot={slot} tried={tried} all={result.columns} onChoose={(column) => choose(index, column)} />;
  };
  return (
    <Disclosure title={t('conditions')} isOpen={isOpen} gap={3}>
      <Text tone="quiet">{t('dry-run.lead')}</Text>
      <ConditionRows words={words} trial={result} belowName={choice} />
    </Disclosure>
  );
}

interface OwnColumnProps {
  readonly slot: Slot;
  readonly tried: DryRunView['slots'][number];
  readonly all: DryRunView['columns'];
  readonly onChoose: (column: number) => void;
}

/** Lets the owner choose the column for a slot, and says why a column does not fit. */
function OwnColumn({ slot, tried: { column, fits }, all, onChoose }: OwnColumnProps) {
  const t = useTexts('open-requests');
  const columns = all.filter(({ type }) => type === slot.kind);
  const unit = slot.kind === 'number' ? unitForPeople(slot.unit) : '';
  const own = unitForPeople(columns.find(({ source }) => source === column)?.unit ?? '');
  const problem = () => {
    if (column === null) return t('dry-run.choose', { column: slot.asks });
    if (misreadUnit(slot) !== null) return t('dry-run.misread');
    if (unit === '') return t('dry-run.none-asked', { own });
    return own === '' ? t('dry-run.no-unit', { unit }) : t('dry-run.other-quantity', { unit, own });
  };
  return (
    <>
      <Select
        label={t('dry-run.answers', { column: slot.asks })}
        hideLabel
        value={column === null ? null : String(column)}
        isDisabled={columns.length === 0}
        onChange={(chosen) => onChoose(Number(chosen))}
        options={columns.map(({ source, name, unit }) => ({ id: String(source), label: columnName({ title: name, unit }) }))}
      />
      {(column === null || !fits) && (
        <Text tone="danger" size="small">
          {problem()}
        </Text>
      )}
    </>
  );
}
