/**
 * Shows a buyer how reliable a feed in the catalogue has been: its sampling rate, its last delivery, and how many of the ordered periods it
 * delivered on each of the last 30 days.
 */
import type { PricedView, TrackRecordView } from '../../../core/features/listings/operations/listings.ts';
import { localeOf } from '../../../electron/language.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { ErrorPanel, Figures, formatCount, formatTime, Hint, Row, Text } from '../../ui/index.ts';
import styles from './catalogue.module.css';

/** The track record is polled, because sales between other members cause no event in this window. */
const REFRESH_MS = 60_000;

/**
 * Returns a function that formats the time between readings.
 * It rounds to two significant digits, because a measured interval is rarely a round number.
 */
export function useSamplingText(): (sampleMs: number) => string {
  const t = useTexts('catalogue');
  const language = useLanguage();
  return (sampleMs) => {
    const unitMs = [3_600_000, 60_000].find((ms) => sampleMs >= ms) ?? 1000;
    const count = Number((sampleMs / unitMs).toPrecision(2));
    const unit = unitMs === 1000 ? 'second' : unitMs === 60_000 ? 'minute' : 'hour';
    return t('sampling.every', {
      every: new Intl.NumberFormat(language, { style: 'unit', unit, maximumSignificantDigits: 2 }).format(count),
    });
  };
}

function useShareText(): (counts: Pick<TrackRecordView, 'delivered' | 'ordered'>) => string {
  const t = useTexts('catalogue');
  const language = useLanguage();
  return ({ delivered, ordered }) =>
    t(ordered === 0 ? 'record.unordered' : 'record.share', {
      delivered: formatCount(delivered, language),
      ordered: formatCount(ordered, language),
    });
}

export function TrackRecord({ priced: { link, sampleMs } }: { readonly priced: PricedView }) {
  const t = useTexts('catalogue');
  const language = useLanguage();
  const samplingText = useSamplingText();
  const shareText = useShareText();
  const { data: record, error, refetch } = useCall('listing.trackRecord', { listing: link }, { everyMs: REFRESH_MS });
  const untilMs = record?.deliveredUntilMs ?? null;
  return (
    <div className={styles.record}>
      <Figures
        small
        label={t('record')}
        items={[
          { label: t('sampling'), value: sampleMs === null ? t('notStated') : samplingText(sampleMs) },
          { label: t('record.last'), value: record && (untilMs === null ? t('record.none') : formatTime(untilMs, language)) },
          { label: t('record.days'), value: record && untilMs !== null ? shareText(record) : null },
        ]}
      />
      <ErrorPanel error={error} compact onRetry={() => void refetch()} />
      {record && record.delivered + record.failed > 0 && <Days days={record.days} />}
      {record && record.failed > 0 && <Text tone="danger">{t('past.atFault', { count: record.failed })}</Text>}
      <Hint>{t('record.help')}</Hint>
    </div>
  );
}

function Days({ days }: Pick<TrackRecordView, 'days'>) {
  const t = useTexts('catalogue');
  const shareText = useShareText();
  const dates = new Intl.DateTimeFormat(localeOf[useLanguage()], { dateStyle: 'medium', timeZone: 'UTC' });
  return (
    <div>
      <ol aria-label={t('record.days')} className={styles.days}>
        {days.map(({ day, ordered, delivered, failed }) => {
          const text = `${dates.format(new Date(day))}: ${shareText({ delivered, ordered })}`;
          return ordered === 0 ? (
            <li key={day} aria-hidden />
          ) : (
            <li key={day} aria-label={text} title={text}>
              <span className={styles.failed} style={{ height: `${(100 * failed) / ordered}%` }} />
              <span className={styles.delivered} style={{ height: `${(100 * delivered) / ordered}%` }} />
            </li>
          );
        })}
      </ol>
      <Row justify="between">
        {[...days.slice(0, 1), ...days.slice(-1)].map(({ day }) => (
          <Hint key={day}>{dates.format(new Date(day))}</Hint>
        ))}
      </Row>
    </div>
  );
}
