/**
 * The fields in which an owner edits what a dataset's listing promises to buyers.
 * The owner chooses the columns that get conditions, and sets their bounds, such as the least and greatest value.
 */

import type { RequirementSlot } from '../../../core/proofs/conditions/requirement.ts';
import type { RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Checkbox, Hint, Stack, TextField } from '../../ui/index.ts';
import styles from '../feeds/feeds.module.css';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { type Bound, boundsOf, readBound, type TypedBounds, typedBound, withBounds } from './bounds.ts';
import { useClauses } from './facts.tsx';
import { Fields, useProblem } from './fields.tsx';

interface PromisesProps {
  readonly words: RequirementDescriptionView;
  /** The indexes of the columns about which the owner promises nothing. */
  readonly leftOut: readonly number[];
  readonly onChange: (leftOut: readonly number[]) => void;
  /** The changed bounds, by the index of their column. */
  readonly typed: Readonly<Record<number, TypedBounds>>;
  readonly onType: (typed: PromisesProps['typed']) => void;
}

const boundLabels = { least: 'column.low', greatest: 'column.high', values: 'column.values' } as const;

export function PromiseFields({ words, leftOut, onChange, typed, onType }: PromisesProps) {
  const t = useTexts('listings');
  const ofFeeds = useTexts('feeds');
  const mark = decimalMarkOf(useLanguage());
  const clausesOf = useClauses();
  const problemOf = useProblem();
  const isLast = leftOut.length === words.slots.length - 1;
  const field = (slot: RequirementSlot, index: number, bound: Bound) => {
    const changed = typed[index]?.[bound];
    return (
      <TextField
        key={bound}
        label={ofFeeds(boundLabels[bound])}
        value={changed ?? typedBound(slot, bound, mark)}
        maxLength={100}
        onChange={(value) => onType({ ...typed, [index]: { ...typed[index], [bound]: value } })}
        problem={problemOf(readBound(bound, changed ?? '', mark), bound === 'values' ? 'whole' : 'number')}
      />
    );
  };
  return (
    <Stack gap={2}>
      <Hint>{t('promises.help')}</Hint>
      {[...words.slots.entries()].map(([index, slot]) => (
        <fieldset key={index} aria-label={slot.asks} className={styles.series}>
          <Checkbox
            isSelected={!leftOut.includes(index)}
            isDisabled={isLast && !leftOut.includes(index)}
            onChange={(isTicked) => onChange(isTicked ? leftOut.filter((other) => other !== index) : [...leftOut, index])}
            help={clausesOf({ ...words, slots: [withBounds(slot, typed[index] ?? {}, mark) ?? slot] }).join(', ')}
          >
            {slot.asks}
          </Checkbox>
          {!leftOut.includes(index) && (
            <div className={styles.column}>
              <Fields narrow>{boundsOf(slot).map((bound) => field(slot, index, bound))}</Fields>
            </div>
          )}
        </fieldset>
      ))}
    </Stack>
  );
}
