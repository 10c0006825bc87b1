/** Edits and shows the settings of a feed (`feedSettings` in core/operations/feeds.ts), and edits the interval of its rows. */

import { takes } from '../../../core/dataset/table/cut-choice.ts';
import type { FeedSettings } from '../../../core/operations/feeds.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Select } from '../../ui/index.ts';
import type { FeedDraft } from './feed-draft.ts';

const keptDays = [2, 7, 30, 90, 365];

/** Returns the options of a list in order, with those that were suggested or set by a command. */
export function including(usual: readonly number[], ...others: readonly (number | null)[]): number[] {
  return [...new Set([...usual, ...others.filter((other) => other !== null)])].sort((left, right) => left - right);
}

export function SettingFields({ settings, onChange }: { settings: FeedSettings; onChange: (changed: Partial<FeedSettings>) => void }) {
  const t = useTexts('feeds');
  const language = useLanguage();
  const options = including(keptDays, settings.keepDays).map((days) => ({
    id: String(days),
    label: localDuration(days * 86_400_000, language),
  }));
  return (
    <Select
      label={t('keepDays')}
      value={String(settings.keepDays)}
      onChange={(id) => onChange({ keepDays: Number(id) })}
      options={options}
    />
  );
}

export function useSettingFacts({ keepDays }: FeedSettings) {
  const t = useTexts('feeds');
  return [{ label: t('kept'), value: localDuration(keepDays * 86_400_000, useLanguage()) }];
}

export type Rows = Pick<FeedDraft, 'everyMs' | 'take'>;

export function RowFields({ rows, rowsMs, onChange }: { rows: Rows; rowsMs: number[]; onChange: (changed: Partial<Rows>) => void }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const { everyMs, take } = rows;
  return (
    <>
      <Select
        label={ofListings('rows')}
        value={String(everyMs)}
        onChange={(id) => onChange({ everyMs: Number(id) })}
        options={[
          { id: '0', label: ofListings('rows.all') },
          ...including(rowsMs, everyMs || null).map((ms) => ({
            id: String(ms),
            label: t('rows.every', { every: localDuration(ms, language) }),
          })),
        ]}
      />
      {everyMs > 0 && (
        <Select
          label={t('take')}
          value={take}
          onChange={(id) => onChange({ take: takes.find((each) => each === id) ?? take })}
          options={takes.map((id) => ({ id, label: ofListings(`take.${id}`) }))}
        />
      )}
    </>
  );
}
