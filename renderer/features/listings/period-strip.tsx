/**
 * Shows the periods of a feed with their states. A period, such as one hour of readings, is the unit in which a feed is sold. `PeriodStrip`
 * draws them as a row of coloured cells, to preview a planned feed. `PeriodList` lists those of a running feed or subscription.
 */
import { type ReactNode, useState } from 'react';
import { type LocalizedText, localeOf } from '../../../electron/language.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Badge, Button, classNames, Dialog, formatTime, Hint, Pager, type PagerProps, Stack, Text, type Tone } from '../../ui/index.ts';
import { percentText } from './coverage.tsx';
import shared from './listings.module.css';
import styles from './period-strip.module.css';

/** The look of each state, in the order of the legend. `unsold` is a closed period of a feed that nobody has bought. */
export const appearances = {
  sold: 'done',
  paid: 'done',
  unsold: 'waiting',
  waiting: 'waiting',
  outside: 'failed',
  overdue: 'failed',
  refused: 'failed',
  'not-in-table': 'failed',
  'out-of-range': 'failed',
  incomplete: 'failed',
  skipped: 'failed',
  'no-data': 'absent',
  missing: 'absent',
  'off-hours': 'off',
  open: 'open',
} as const;
type State = keyof typeof appearances;
const tones: Record<(typeof appearances)[State], Tone> = {
  done: 'success',
  waiting: 'accent',
  failed: 'warning',
  absent: 'neutral',
  off: 'neutral',
  open: 'neutral',
};

/** Maps each kind of problem found in a period to the state in which that period is shown. */
export const findingStates = { outside: 'out-of-range', incomplete: 'incomplete', skipped: 'skipped' } as const;

export interface ShownPeriod {
  readonly startMs: number;
  readonly endMs: number;
  readonly state: State;
  readonly reason: LocalizedText | null;
}

export function useRangeText(timeZone?: string): (period: Pick<ShownPeriod, 'startMs' | 'endMs'>) => string {
  const format = new Intl.DateTimeFormat(localeOf[useLanguage()], { dateStyle: 'medium', timeStyle: 'short', timeZone });
  return ({ startMs, endMs }) => format.formatRange(startMs, endMs);
}

/** `periods` are sorted, oldest first. */
export function PeriodStrip({ periods }: { readonly periods: readonly ShownPeriod[] }) {
  const t = useTexts('listings');
  const language = useLanguage();
  const localize = useLocalizedText();
  const rangeOf = useRangeText();
  const first = periods[0];
  const last = periods.at(-1);
  if (first === undefined || last === undefined) return <Text tone="quiet">{t('periods.none')}</Text>;
  const legend = (Object.keys(appearances) as State[]).flatMap((state) => {
    const count = periods.filter((period) => period.state === state).length;
    return count === 0 ? [] : { state, text: `${t(`period.${state}`)}: ${count}` };
  });
  const hintOf = (period: ShownPeriod) =>
    [rangeOf(period), t(`period.${period.state}`), ...(period.reason === null ? [] : [localize(period.reason)])].join('\n');
  return (
    <div role="img" aria-label={t('periods.strip', { states: legend.map(({ text }) => text).join(', ') })} className={styles.strip}>
      <div className={styles.cells}>
        {periods.map((period) => (
          <span key={period.startMs} title={hintOf(period)} className={styles[appearances[period.state]]} />
        ))}
      </div>
      <div className={styles.ends}>
        <span>{formatTime(first.startMs, language)}</span>
        <span>{formatTime(last.endMs, language)}</span>
      </div>
      <div className={styles.legend}>
        {legend.map(({ state, text }) => (
          <span key={state}>
            <span className={classNames(styles.swatch, styles[appearances[state]])} />
            {text}
          </span>
        ))}
      </div>
    </div>
  );
}

interface ListedPeriod extends ShownPeriod {
  readonly facts: readonly (string | false)[];
  readonly coverage: number | null;
  readonly longestGapMs: number | null;
  /** Whether the period has data whose coverage can be shown. */
  readonly hasData: boolean;
}

interface ListProps {
  readonly periods: readonly ListedPeriod[];
  readonly pager: PagerProps;
  /** Shows the coverage of the period that begins at this time. */
  readonly coverageAt: (atMs: number) => ReactNode;
}

export function PeriodList({ periods, pager, coverageAt }: ListProps) {
  const t = useTexts('listings');
  const language = useLanguage();
  const [opened, setOpened] = useState<ShownPeriod | null>(null);
  const factsOf = ({ facts, coverage, longestGapMs }: ListedPeriod) => [
    ...facts,
    coverage !== null && t('coverage.percent', { percent: percentText(coverage, language) }),
    longestGapMs !== null && t('coverage.longestOf', { time: localDuration(longestGapMs, language) }),
  ];
  const localize = useLocalizedText();
  const rangeOf = useRangeText();
  if (periods.length === 0) return <Text tone="quiet">{t('periods.none')}</Text>;
  return (
    <Stack gap={0}>
      <ul aria-label={t('periods')} className={shared.entries}>
        {periods.map((period) => (
          <li key={period.startMs}>
            <div>
              <Text>{rangeOf(period)}</Text>
              <Hint>{factsOf(period).filter(Boolean).join(' · ')}</Hint>
              {period.reason !== null && <Hint>{localize(period.reason)}</Hint>}
            </div>
            {period.hasData && (
              <Button size="small" kind="quiet" label={`${t('coverage')}: ${rangeOf(period)}`} onPress={() => setOpened(period)}>
                {t('coverage')}
              </Button>
            )}
            <Badge tone={tones[appearances[period.state]]}>{t(`period.${period.state}`)}</Badge>
          </li>
        ))}
      </ul>
      <Pager {...pager} />
      {opened !== null && (
        <Dialog isOpen size="large" title={t('coverage')} lead={rangeOf(opened)} onClose={() => setOpened(null)}>
          {coverageAt(opened.startMs)}
        </Dialog>
      )}
    </Stack>
  );
}
