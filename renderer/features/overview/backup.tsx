/** The backup section of the operator's Overview screen, for a network that this computer hosts. */

import { Archive } from 'lucide-react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, formatBytes, formatTime, Notice, Row, Section, TaskProgress, toast } from '../../ui/index.ts';
import { ScheduleButtons, ScheduleFacts, useBackingUp, useSchedule } from './schedule.tsx';

/**
 * Lets the operator save the whole network to one file, now or on a schedule.
 * Shows the time of the last backup, or a warning if there is none and none is running.
 */
export function Backup({
  network: { id: networkId, lastBackupAtMs, state },
  kind,
}: {
  readonly network: OwnNetworkView;
  readonly kind: 'primary' | 'secondary';
}) {
  const t = useTexts('network');
  const language = useLanguage();
  const saving = useTask('ownNetwork.saveBackup');
  const schedule = useSchedule(networkId).data;
  const isBackingUp = useBackingUp(networkId);
  const overview = useTexts('overview');
  const save = () => {
    saving.start({ networkId }, ({ saved, bytes }) => {
      if (saved) toast({ text: t('backupSaved', { size: formatBytes(bytes, language) }), kind: 'success' });
    });
  };
  const button = (
    <Button kind={kind} icon={<Archive />} busy={saving.running} onPress={save}>
      {t('backup')}
    </Button>
  );
  return (
    <Section
      title={t('backups')}
      lead={lastBackupAtMs === null ? undefined : t('backupLast', { time: formatTime(lastBackupAtMs, language) })}
      gap={4}
    >
      {lastBackupAtMs === null && isBackingUp && <Notice title={overview('schedule.first')}>{overview('schedule.firstText')}</Notice>}
      {lastBackupAtMs === null && !isBackingUp && (
        <Notice kind="warning" title={t('backupNever')}>
          {t('backupNeverText')}
        </Notice>
      )}
      {schedule && <ScheduleFacts schedule={schedule} isRunning={state !== 'stopped'} isBackingUp={isBackingUp} />}
      <Row wrap>
        {button}
        <ScheduleButtons networkId={networkId} />
      </Row>
      <TaskProgress task={saving} title={t('backup')} />
    </Section>
  );
}
