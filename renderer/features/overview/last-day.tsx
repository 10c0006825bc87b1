/**
 * The section of the operator's Overview screen about the last 24 hours. It shows when the validators, the key service (PKG) and the
 * storage nodes (proxies) on this computer were up or down, and how many transactions the network recorded.
 */

import { DAY_MS } from '../../../core/base/durations.ts';
import { countsByHour, type DaySpans, gapsIn, type NetworkPart, outagesIn } from '../../../core/platform/operations/unattended.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Chart, formatTime, Query, Section, Stack, Text } from '../../ui/index.ts';
import styles from './overview.module.css';

const outagesShown = 5;
const hoursAgo = [24, 18, 12, 6, 0];

export function LastDay({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('overview');
  const day = useCall('ownNetwork.lastDay', { networkId: network.id }, { everyMs: 15_000 });
  const counts = { validator: network.groups.length, pkg: 1, proxy: network.proxies };
  const kinds = (['validator', 'pkg', 'proxy'] as const).filter((kind) => network.isNode || counts[kind] > 0);
  return (
    <Section title={t('day')} lead={t('day.lead')} gap={4}>
      <Query result={day}>
        {({ spans: all, nowMs }) => {
          const spans = all.filter(({ toMs }) => toMs > nowMs - DAY_MS && toMs <= nowMs);
          return (
            <Stack gap={3}>
              <div className={styles.rows}>
                {kinds.map((kind) => (
                  <UptimeStrip key={kind} kind={kind} spans={spans} nowMs={nowMs} />
                ))}
                <div className={styles.axis} aria-hidden>
                  {hoursAgo.map((hours) => (
                    <span key={hours}>{hours === 0 ? t('day.now') : t('day.ago', { hours })}</span>
                  ))}
                </div>
              </div>
              <ul className={styles.legend}>
                {(['up', 'down', 'unknown'] as const).map((state) => (
                  <li key={state}>
                    <span className={styles[state]} aria-hidden />
                    {t(`day.${state}`)}
                  </li>
                ))}
              </ul>
              <Outages spans={spans} />
            </Stack>
          );
        }}
      </Query>
      <Transactions networkId={network.id} />
    </Section>
  );
}

function UptimeStrip({ kind, spans, nowMs }: { readonly kind: NetworkPart['kind']; readonly spans: DaySpans; readonly nowMs: number }) {
  const t = useTexts('overview');
  const outages = outagesIn(spans).filter((outage) => outage.kind === kind);
  const gaps = gapsIn(spans);
  const positionStyle = ({ fromMs, toMs }: { fromMs: number; toMs: number }) => ({
    insetInlineEnd: `${(100 * (nowMs - toMs)) / DAY_MS}%`,
    inlineSize: `${(100 * (toMs - fromMs)) / DAY_MS}%`,
  });
  return (
    <>
      <span>{t(`day.${kind}`)}</span>
      <div
        role="img"
        aria-label={t('day.outages', { part: t(`day.${kind}`), count: outages.length + gaps.length })}
        className={styles.strip}
      >
        {spans.map((span) => (
          <span key={`${span.fromMs} ${span.toMs}`} className={styles.up} style={positionStyle(span)} />
        ))}
        {gaps.map((gap) => (
          <span key={`gap ${gap.fromMs}`} className={styles.unknown} style={positionStyle(gap)} />
        ))}
        {outages.map((outage) => (
          <span key={`${outage.number} down ${outage.fromMs}`} className={styles.down} style={positionStyle(outage)} />
        ))}
      </div>
    </>
  );
}

function Outages({ spans }: { readonly spans: DaySpans }) {
  const t = useTexts('overview');
  const parts = useTexts('network');
  const language = useLanguage();
  const outages = [
    ...outagesIn(spans).map((outage) => ({ ...outage, part: parts(`part.${outage.kind}`, { number: outage.number }) })),
    ...gapsIn(spans).map((gap) => ({ ...gap, part: t('day.whole') })),
  ].sort((one, other) => other.fromMs - one.fromMs);
  return (
    <div>
      {outages.slice(0, outagesShown).map(({ part, fromMs, toMs }) => (
        <Text key={`${part} ${fromMs}`} size="small">
          {t('day.outage', {
            part,
            time: formatTime(fromMs, language),
            count: Math.max(1, Math.round((toMs - fromMs) / 60_000)),
          })}
        </Text>
      ))}
      {outages.length > outagesShown && <Text size="small">{t('day.more', { count: outages.length - outagesShown })}</Text>}
    </div>
  );
}

/**
 * Charts the transactions per hour. The validators have figures only for the time since they started.
 * Renders nothing without those figures, because the status notice on the same screen already reports the failure.
 */
function Transactions({ networkId }: { readonly networkId: string }) {
  const t = useTexts('overview');
  const pace = useCall('ownNetwork.pace', { networkId, minutes: 1440 }, { everyMs: 60_000 }).data;
  const language = useLanguage();
  if (!pace) return null;
  if (pace.transactions === 0)
    return <Text size="small">{t('day.noTransactions', { time: formatTime(Math.max(pace.fromMs, pace.sinceMs), language) })}</Text>;
  const counts = countsByHour(pace.perSecond);
  return (
    <Chart
      label={t('day.transactions')}
      description={t('day.transactionsChart', { count: pace.transactions })}
      axis="time"
      at={counts.map((_, hour) => pace.fromMs + ((hour + 1) * DAY_MS) / counts.length)}
      maximum={counts}
    />
  );
}
