/**
 * Form fields that the feed screens share: the feed's settings (core/base/feed-settings.ts), the interval that each row covers, and the
 * length of a period, which is the unit in which a feed is sold.
 */

import { DAY_MS } from '../../../core/base/durations.ts';
import { type FeedSetting, feedSettingList } from '../../../core/base/feed-settings.ts';
import { takes } from '../../../core/dataset/table/cut-choice.ts';
import type { FeedSettings } from '../../../core/features/feeds/operations/feeds.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { formatCount, NumberSelect, Select } from '../../ui/index.ts';
import type { FeedDraft } from './feed-draft.ts';

const unitsMs = { seconds: 1000, days: DAY_MS };

/**
 * Returns a dropdown's `usual` values together with `others`, sorted and without duplicates.
 * A value that was suggested, or set on the command line, thus stays selectable.
 */
export function including(usual: readonly number[], ...others: readonly (number | null)[]): number[] {
  return [...new Set([...usual, ...others.filter((other) => other !== null)])].sort((left, right) => left - right);
}

export function SettingFields({ settings, onChange }: { settings: FeedSettings; onChange: (changed: Partial<FeedSettings>) => void }) {
  const t = useTexts('feeds');
  const language = useLanguage();
  return feedSettingList.map(([name, setting]) => (
    <NumberSelect
      key={name}
      label={t(name)}
      help={t(`${name}.help`)}
      value={settings[name]}
      onChange={(chosen) => onChange({ [name]: chosen })}
      values={including(setting.choices, settings[name])}
      labelOf={(value) => valueText(setting, value, language)}
    />
  ));
}

export function useSettingFacts(settings: FeedSettings) {
  const t = useTexts('feeds');
  const language = useLanguage();
  return feedSettingList.map(([name, setting]) => ({ label: t(name), value: valueText(setting, settings[name], language) }));
}

function valueText({ unit }: FeedSetting, value: number, language: ReturnType<typeof useLanguage>): string {
  return unit === undefined ? formatCount(value, language) : localDuration(value * unitsMs[unit], language);
}

export type Rows = Pick<FeedDraft, 'everyMs' | 'take'>;

export function RowFields({ rows, rowsMs, onChange }: { rows: Rows; rowsMs: number[]; onChange: (changed: Partial<Rows>) => void }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const { everyMs, take } = rows;
  return (
    <>
      <RowIntervalField value={everyMs} rowsMs={rowsMs} onChange={(ms) => onChange({ everyMs: ms })} />
      {everyMs > 0 && (
        <Select
          label={t('take')}
          help={t('take.help')}
          value={take}
          onChange={(id) => onChange({ take: takes.find((each) => each === id) ?? take })}
          options={takes.map((id) => ({ id, label: ofListings(`take.${id}`) }))}
        />
      )}
    </>
  );
}

const periodsSeconds = [900, 1800, 3600, 21_600, 86_400];
/** The row intervals that a feed can have. Each of them divides every period length above. */
export const feedRowsMs = [1000, 10_000, 60_000, 300_000];

interface PeriodProps {
  /** In seconds. */
  readonly value: number;
  readonly onChange: (seconds: number) => void;
  readonly help?: string | undefined;
}

export function PeriodField({ value, onChange, help }: PeriodProps) {
  const t = useTexts('listings');
  const language = useLanguage();
  const options = including(periodsSeconds, value).map((seconds) => ({
    id: String(seconds),
    label: localDuration(seconds * 1000, language),
  }));
  return <Select label={t('period')} value={String(value)} onChange={(id) => onChange(Number(id))} options={options} help={help} />;
}

/** Chooses the milliseconds between two rows. With 0, each reading gets its own row. */
export function RowIntervalField({ value, rowsMs, onChange }: { value: number; rowsMs: number[]; onChange: (ms: number) => void }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  return (
    <NumberSelect
      label={ofListings('rows')}
      value={value}
      onChange={onChange}
      values={[0, ...including(rowsMs, value || null)]}
      labelOf={(ms) => (ms === 0 ? ofListings('rows.all') : t('rows.every', { every: localDuration(ms, language) }))}
    />
  );
}
