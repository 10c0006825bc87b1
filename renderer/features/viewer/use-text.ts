/**
 * Formats the texts of the chart viewer in the user's language: values with their units, positions and ranges on the x-axis (times or row
 * numbers), statistics, and a line's band, which is its range of allowed values.
 */
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import { localeOf } from '../../../electron/language.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { momentLabel } from '../../ui/chart-times.ts';
import { formatComputed, formatCount, formatNumber } from '../../ui/index.ts';
import { percentText } from '../listings/coverage.tsx';
import { zoneName } from '../parts/part-draft.ts';
import type { Line } from './lines.ts';
import type { Range } from './ranges.ts';
import type { View } from './use-view.ts';

export const statisticNames = ['least', 'mean', 'greatest', 'count', 'coverage'] as const;

export const withUnit = (figure: string, unit: string) => `${figure} ${unitForPeople(unit)}`.trim();

export function useViewFormat({ outline: { axis }, zone }: View) {
  const t = useTexts('viewer');
  const language = useLanguage();
  const locale = localeOf[language];
  const timeZone = zoneName(zone);
  return {
    value: (value: number, unit: string) => withUnit(formatNumber(value, language), unit),
    position: (at: number) =>
      axis === 'time' ? momentLabel(at / 1000, locale, timeZone) : t('row', { row: formatCount(Math.round(at), language) }),
    range({ from, to }: Range): string {
      if (axis === 'row') return t('rows.range', { from: formatCount(from, language), to: formatCount(to - 1, language) });
      const timeStyle = to - from < 600_000 ? 'medium' : 'short';
      return new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle, timeZone }).formatRange(from, to);
    },
    band({ band, unit, subject }: Line): string {
      if (band === undefined) return '';
      const spread = band[0] === null || band[1] === null ? 0 : band[1] - band[0];
      const [low, high] = band.map((end) => (end === null ? null : withUnit(formatComputed(end, language, spread), unit)));
      const range = t(low === null ? 'band.atMost' : high === null ? 'band.atLeast' : 'band.between', { low, high });
      if (subject.kind === 'fleet') return t('band.limits', { range });
      return t(subject.kind === 'dataset' ? 'band.asked' : 'band.promised', { range });
    },
    statistics({ trace }: Line): Record<(typeof statisticNames)[number], string> {
      const { least = null, mean = null, greatest = null, count = null, coverage = null } = trace?.statistics ?? {};
      const exact = (value: number | null) => (value === null ? '–' : formatNumber(value, language));
      return {
        least: exact(least),
        mean: mean === null ? '–' : formatComputed(mean, language, (greatest ?? 0) - (least ?? 0)),
        greatest: exact(greatest),
        count: exact(count),
        coverage: coverage === null ? '–' : percentText(coverage, language),
      };
    },
  };
}
