/** Shows the alarms of a fleet's machines, and lets the maker acknowledge them. An alarm is open until its machine is back to normal. */
import { BellOff } from 'lucide-react';
import { ALARMS_LISTED_MAX, type AlarmView } from '../../../core/features/alarms/operations/alarms.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  type DataColumn,
  DataTable,
  EmptyState,
  formatTime,
  Notice,
  Query,
  Text,
  TitleCell,
  toastError,
} from '../../ui/index.ts';
import { useValueText } from './latest-value.tsx';
import styles from './machine-list.module.css';

interface AlarmProps {
  readonly alarm: AlarmView;
}

export const isOpen = ({ endMs, isWithdrawn }: AlarmView) => endMs === null && !isWithdrawn;

/** `title` is short enough for a row, such as "Oil above 90 °C". `facts` has the times and the worst value. */
export function useAlarmText() {
  const t = useTexts('fleet-machines');
  const language = useLanguage();
  const valueText = useValueText();
  return {
    title: ({ kind, column, limit, unit }: AlarmView) =>
      t(`alarm.${kind}`, { column, limit: limit === null ? '' : valueText(limit, unit) }),
    facts({ startMs, endMs, worst, unit }: AlarmView): string {
      const start = formatTime(startMs, language);
      const time = endMs === null ? t('alarm.since', { start }) : t('alarm.between', { start, end: formatTime(endMs, language) });
      return worst === null ? time : `${time} · ${t('alarm.worst')}: ${valueText(worst.value, unit)}`;
    },
  };
}

export function AlarmBadge({ alarm }: AlarmProps) {
  const t = useTexts('fleet-machines');
  if (isOpen(alarm)) return <Badge tone="danger">{t('alarm.open')}</Badge>;
  return <Badge>{t(alarm.isWithdrawn ? 'alarm.withdrawn' : 'alarm.ended')}</Badge>;
}

/** It names the alarms by id, so an alarm that arrives just before the click stays unacknowledged. */
export function AcknowledgeButton({ alarms }: { readonly alarms: readonly AlarmView[] }) {
  const t = useTexts('fleet-machines');
  const { run, running } = useAction('alarm.acknowledge');
  const alarmIds = alarms.filter(({ isAcknowledged }) => !isAcknowledged).map(({ alarmId }) => alarmId);
  if (alarmIds.length === 0) return <Text tone="quiet">{t('alarm.acknowledged')}</Text>;
  return (
    <Button busy={running} onPress={() => void run({ alarmIds }).catch(toastError)}>
      {t('alarm.acknowledge', { count: alarmIds.length })}
    </Button>
  );
}

export function AlarmNotice({ alarm }: AlarmProps) {
  const { title, facts } = useAlarmText();
  return (
    <Notice kind={isOpen(alarm) ? 'danger' : 'neutral'} title={title(alarm)} action={<AcknowledgeButton alarms={[alarm]} />}>
      {facts(alarm)}
    </Notice>
  );
}

/** Lists the alarms of one machine, open ones first. */
export function AlarmTable(scope: { readonly fleet: string; readonly machine: string }) {
  const t = useTexts('fleet-machines');
  const ofListings = useTexts('listings');
  const { title, facts } = useAlarmText();
  const columns: DataColumn<AlarmView>[] = [
    { header: t('alarm'), cell: (alarm) => <TitleCell title={title(alarm)}>{facts(alarm)}</TitleCell> },
    { header: ofListings('state'), width: '7rem', cell: (alarm) => <AlarmBadge alarm={alarm} /> },
    { header: t('alarm.acknowledged'), width: '8rem', cell: (alarm) => (alarm.isWithdrawn ? '–' : <AcknowledgeButton alarms={[alarm]} />) },
  ];
  const empty = <EmptyState icon={<BellOff />} title={t('alarms.empty')} text={t('alarms.empty.text')} />;
  return (
    <Query result={useCall('alarm.list', { ...scope, count: ALARMS_LISTED_MAX })}>
      {(alarms) => (
        <div className={styles.list}>
          <DataTable label={t('alarms')} columns={columns} rows={alarms} rowKey={({ alarmId }) => alarmId} empty={empty} />
        </div>
      )}
    </Query>
  );
}
