/** The viewer's tab that shows a histogram, the deviation and the percentiles of each drawn series within the visible range. */
import { PERCENTILES, type ViewerDistribution } from '../../../core/platform/operations/viewer.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { formatComputed, formatCount, formatNumber, LinesNotice, Query, Stack, Text } from '../../ui/index.ts';
import { reveal } from '../catalogue/decision-dialog.tsx';
import { LineName } from './panel.tsx';
import { useDistributions } from './use-readings.ts';
import type { View } from './use-view.ts';
import styles from './viewer.module.css';

/** Every this many bars, the axis has a label. */
const BARS_PER_LABEL = 10;

export function Distributions({ view: { lines, range } }: { readonly view: View }) {
  const t = useTexts('viewer');
  const { result, isLoading } = useDistributions(lines, range);
  return (
    <Query result={result}>
      {({ all }) => (
        <div ref={reveal} className={styles.distributions} aria-busy={isLoading}>
          {lines.map((line) => {
            const { distribution, warnings = [] } = all.get(line.key) ?? {};
            return (
              <Stack key={line.key} gap={2}>
                <LineName line={line} />
                <LinesNotice kind="warning" lines={warnings} />
                {distribution && <Distribution {...distribution} colour={line.colour} />}
                {!distribution && <Text tone="quiet">{t(distribution === null ? 'nothing' : 'loading')}</Text>}
              </Stack>
            );
          })}
        </div>
      )}
    </Query>
  );
}

function Distribution({ histogram, deviation, percentiles, isSampled, colour }: ViewerDistribution & { readonly colour: string }) {
  const t = useTexts('viewer');
  const language = useLanguage();
  const tallest = Math.max(...histogram.map(({ count }) => count));
  const names = [t('deviation'), ...PERCENTILES.map((percent) => t(percent === 50 ? 'median' : 'percentile', { percent }))];
  return (
    <>
      <div className={styles.histogram} style={{ color: `var(${colour})` }}>
        <span className={styles.counts} aria-hidden>
          <span>{formatCount(tallest, language)}</span>
          <span>0</span>
        </span>
        {histogram.map(({ from, to, count }, index) => {
          const label = t('bar', {
            from: formatNumber(from, language),
            to: formatNumber(to, language),
            count,
            number: formatCount(count, language),
          });
          const hasLabel = index % BARS_PER_LABEL === 0 && (index === 0 || index + BARS_PER_LABEL / 2 < histogram.length);
          return (
            <div key={from} role="img" aria-label={label} title={label}>
              {count > 0 && <div className={styles.bar} style={{ height: `${(100 * count) / tallest}%` }} />}
              {hasLabel && <span className={styles.tick}>{formatNumber(from, language)}</span>}
            </div>
          );
        })}
      </div>
      <dl className={styles.percentiles}>
        {[deviation, ...percentiles].map((value, index) => (
          <div key={names[index]}>
            <dt>{names[index]}</dt>
            <dd>{formatComputed(value, language, deviation)}</dd>
          </div>
        ))}
      </dl>
      {isSampled && <Text tone="quiet">{t('sampled')}</Text>}
    </>
  );
}
