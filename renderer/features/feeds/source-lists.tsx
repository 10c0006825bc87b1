/**
 * Three lists in the detail pane of a source, the connection that collects a machine's readings: its series (one for each sensor) with
 * their last values, the owner's rules for reading them, and the gaps in the readings.
 */
import { useState } from 'react';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Button, ErrorPanel, formatCount, Hint, Menu, Pager, SearchField, Section, Text, Time, usePage } from '../../ui/index.ts';
import shared from '../listings/listings.module.css';
import { Disclosure } from '../my-requests/disclosure.tsx';
import type { Repair } from './repair-dialog.tsx';
import { lastValueText, SERIES_REFRESH_MS } from './series-picker.tsx';

interface ListProps {
  readonly source: SourceView;
  readonly onRepair: (repair: Repair) => void;
}

export function SeriesList({ source, onRepair }: ListProps) {
  const t = useTexts('repairs');
  const ofFeeds = useTexts('feeds');
  const language = useLanguage();
  const [search, setSearch] = useState('');
  const { result, pager } = usePage('source.series', { name: source.name, search }, { limit: 20, everyMs: SERIES_REFRESH_MS });
  const continued = new Map(source.continued.map(({ series, from }) => [series, from]));
  const menuOf = (series: string) =>
    (['rule', continued.has(series) ? 'undo' : 'continue', 'reset'] as const)
      .filter((kind) => kind !== 'rule' || source.kind !== 'folder')
      .map((kind) => ({
        id: kind,
        label: t(kind === 'rule' ? `rule.${source.kind}` : kind),
        danger: kind === 'reset',
        onAction: () => onRepair({ kind, series }),
      }));
  return (
    <Section title={ofFeeds('lastValues')}>
      {(search !== '' || source.series > pager.limit) && (
        <SearchField label={ofFeeds('series.search')} value={search} onChange={setSearch} />
      )}
      <ErrorPanel error={result.error} compact />
      <ul className={shared.entries}>
        {result.data?.items.map((series) => (
          <li key={series.name}>
            <div>
              {series.name}
              {continued.has(series.name) && <Hint>{t('continued', { from: continued.get(series.name) })}</Hint>}
            </div>
            <span className={shared.prose}>{lastValueText(series, language)}</span>
            <Menu label={t('more', { series: series.name })} items={menuOf(series.name)} />
          </li>
        ))}
      </ul>
      <Pager {...pager} />
    </Section>
  );
}

export function RuleList({ source: { rules }, onRepair }: ListProps) {
  const t = useTexts('repairs');
  if (rules.length === 0) return null;
  return (
    <Disclosure title={t('rules', { total: rules.length })}>
      <ul className={shared.entries}>
        {rules.map(({ match }) => (
          <li key={match}>
            <span>{match}</span>
            <Button size="small" onPress={() => onRepair({ kind: 'rule', series: match })}>
              {t('rule.change')}
            </Button>
          </li>
        ))}
      </ul>
    </Disclosure>
  );
}

export function GapList({ gaps }: Pick<SourceView, 'gaps'>) {
  const t = useTexts('repairs');
  const localize = useLocalizedText();
  const language = useLanguage();
  if (gaps.length === 0) return null;
  return (
    <Disclosure title={t('gaps', { total: gaps.length })}>
      <ul className={shared.entries}>
        {gaps.map(({ fromMs, toMs, reason, why, series, count }) => (
          <li key={`${reason} ${series} ${fromMs}`}>
            <div>
              <Time ms={fromMs} />
              {series !== null && <Text>{series}</Text>}
              <Hint>{count > 1 ? `${formatCount(count, language)} × ${localize(why)}` : localize(why)}</Hint>
            </div>
            <span>{localDuration(Math.ceil((toMs - fromMs) / 1000) * 1000, language)}</span>
          </li>
        ))}
      </ul>
    </Disclosure>
  );
}
