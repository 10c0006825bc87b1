/** Shows how a version of a dataset differs from the one before: a bar of the periods, and the counts. */
import { type Changes, effects, wholePeriodOf } from '../../../core/dataset/table/changes.ts';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { DatasetView, ExclusiveSale } from '../../../core/trade/operations/datasets.ts';
import { localeOf } from '../../../electron/language.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { formatCount, KeyValueList, Notice, Stack } from '../../ui/index.ts';
import { zoneName, zoneOfDataset } from '../parts/part-draft.ts';
import { useZoneLabel } from '../parts/zone-label.ts';
import styles from './version-changes.module.css';

type Period = Changes['after']['period'];

const SPANS_NAMED = 3;

export function VersionChanges({ changes, dataset }: { readonly changes: Changes; readonly dataset: DatasetView }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const { before, after, readings, addedColumns, removedColumns, units } = changes;
  const zone = zoneOfDataset(dataset);
  const zoneLabel = useZoneLabel(dataset);
  const times = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium', timeStyle: 'short', timeZone: zoneName(zone) });
  const count = (value: number) => formatCount(value, language);
  const formatPeriod = (period: Period) => (period === null ? '–' : times.formatRange(period.firstMs, period.lastMs));
  const compared = (earlier: string, value: string) => ({
    value,
    help: t(earlier === value ? 'update.same' : 'update.before', { earlier }),
  });
  const unitChanges = units.map((each) => `${each.title}: ${unitForPeople(each.before) || '–'} → ${unitForPeople(each.after) || '–'}`);
  const inside = readings.overlapping > 0 && { help: t('update.overlapping', { readings: count(readings.overlapping) }) };
  const items = [
    { label: t('rows'), ...compared(count(before.rows), count(after.rows)) },
    { label: t('update.period', { zone: zoneLabel }), ...compared(formatPeriod(before.period), formatPeriod(after.period)) },
    { label: t('update.added'), value: count(readings.added), ...inside },
    { label: t('update.changed'), value: count(readings.changed) },
    { label: t('update.removed'), value: count(readings.removed) },
    { label: t('update.added-columns'), value: addedColumns.join(', ') },
    { label: t('update.removed-columns'), value: removedColumns.join(', ') },
    { label: t('update.units'), value: unitChanges.join(', ') },
  ];
  return (
    <Stack gap={4}>
      <PeriodBar changes={changes} formatPeriod={formatPeriod} />
      <KeyValueList columns={2} items={items.filter(({ value }) => value !== '')} />
    </Stack>
  );
}

/** The legend names the periods too, so the bar itself is hidden from screen readers. */
function PeriodBar({ changes, formatPeriod }: { readonly changes: Changes; readonly formatPeriod: (period: Period) => string }) {
  const t = useTexts('datasets');
  const ofHolders = useTexts('holders');
  const whole = wholePeriodOf(changes);
  if (whole === null) return null;
  const percent = (ms: number) => `${(100 * ms) / Math.max(1, whole.lastMs - whole.firstMs)}%`;
  const groups = effects
    .map((effect) => ({ effect, spans: changes.spans.filter((span) => span.effect === effect) }))
    .filter(({ spans }) => spans.length > 0);
  return (
    <Stack gap={2}>
      <div className={styles.bar} aria-hidden>
        {groups
          .flatMap(({ spans }) => spans)
          .map(({ effect, firstMs, lastMs }) => (
            <span
              key={`${effect} ${firstMs}`}
              className={styles[effect]}
              style={{ left: percent(firstMs - whole.firstMs), width: percent(lastMs - firstMs) }}
            />
          ))}
      </div>
      <ul className={styles.legend} aria-label={t('update.periods')}>
        {groups.map(({ effect, spans }) => {
          const shown = spans.slice(0, SPANS_NAMED).map(formatPeriod).join('; ');
          const named = spans.length > SPANS_NAMED ? ofHolders('more', { shown, more: spans.length - SPANS_NAMED }) : shown;
          return (
            <li key={effect}>
              <span className={styles[effect]} />
              <strong>{t(`update.effect.${effect}`)}</strong>
              {named}
            </li>
          );
        })}
      </ul>
    </Stack>
  );
}

/** Warns that an update, or the deletion of the newest version, extends an exclusive sale. */
export function ExclusiveNotice({ sale, step }: { readonly sale: ExclusiveSale; readonly step: 'update' | 'delete' }) {
  const t = useTexts('datasets');
  if (sale === undefined) return null;
  return (
    <Notice kind="warning" title={t(`exclusive.${sale}`)}>
      {t(`exclusive.${step}`)}
    </Notice>
  );
}
