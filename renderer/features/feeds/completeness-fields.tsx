/**
 * The form fields for a feed's completeness. A feed sells readings period by period, and a period is sold only if it is complete enough.
 * The owner can set a minimum coverage in percent, a longest gap between readings, and a minimum number of rows.
 */
import { readCount } from '../../../core/dataset/typed/numbers.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Select, TextField } from '../../ui/index.ts';
import { percentText } from '../listings/coverage.tsx';
import { Fields, useProblem } from '../listings/fields.tsx';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import type { Completeness } from './feed-draft.ts';
import { including } from './feed-settings.tsx';

const coverages = [50, 70, 80, 90, 95, 98, 99];
const gapsSeconds = [10, 30, 60, 120, 300, 600, 900, 1800, 3600, 14_400];

interface FieldsProps {
  readonly value: Completeness;
  readonly suggested: Completeness | undefined;
  readonly periodSeconds: number;
  readonly onChange: (changed: Partial<Completeness>) => void;
  readonly minRows: string;
  readonly onMinRows: (typed: string) => void;
}

export function CompletenessFields({ value, suggested, periodSeconds, onChange, minRows, onMinRows }: FieldsProps) {
  const t = useTexts('feeds');
  const language = useLanguage();
  const problemOf = useProblem();
  const field = (name: keyof Completeness, usual: readonly number[], textOf: (bound: number) => string) => {
    const suggestion = suggested?.[name] ?? null;
    const options = including(usual, value[name], suggestion).map((bound) => ({ id: String(bound), label: textOf(bound) }));
    return (
      <Select
        label={t(name)}
        value={String(value[name] ?? 'none')}
        onChange={(id) => onChange({ [name]: id === 'none' ? null : Number(id) })}
        options={[{ id: 'none', label: t('completeness.none') }, ...options]}
        help={suggested && (suggestion === null ? t('completeness.unknown') : t('completeness.suggested', { bound: textOf(suggestion) }))}
      />
    );
  };
  const gaps = gapsSeconds.filter((seconds) => seconds < periodSeconds);
  return (
    <Fields narrow>
      {field('coverage', coverages, (percent) => percentText(percent, language))}
      {field('maxGapSeconds', gaps, (seconds) => localDuration(1000 * seconds, language, Infinity))}
      <TextField
        label={t('minRows')}
        value={minRows}
        onChange={onMinRows}
        placeholder="1"
        problem={problemOf(readCount(minRows, decimalMarkOf(language)), 'whole')}
      />
    </Fields>
  );
}
