/** The backup settings: the time of the profile's last backup, and buttons to back up and restore. */
import { ArchiveRestore, Save } from 'lucide-react';
import { useState } from 'react';
import { useCall, useIsStandalone, useTask } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, Checkbox, ErrorPanel, formatBytes, formatTime, LinkButton, Notice, TaskProgress, toast } from '../../ui/index.ts';
import { Rows, SettingRow } from './rows.tsx';

export function BackupSettings() {
  const t = useTexts('settings');
  const ofStandalone = useTexts('standalone');
  const language = useLanguage();
  const { lastBackupAtMs } = useApp();
  const isStandalone = useIsStandalone();
  const save = useTask('backup.save');
  const sources = useCall('source.list', {});
  const readingBytes = sources.data?.reduce((sum, { bytes }) => sum + bytes, 0) ?? 0;
  const [readings, setReadings] = useState(true);
  const begin = () => {
    save.start({ readings }, ({ saved, bytes }) => {
      if (saved) toast({ text: t('backup.saved', { size: formatBytes(bytes, language) }), kind: 'success' });
    });
  };
  return (
    <>
      {lastBackupAtMs === null && (
        <Notice kind="warning" title={t('backup.never')}>
          {isStandalone ? ofStandalone('backup.text') : t('backup.never.text')}
        </Notice>
      )}
      <ErrorPanel error={sources.error} compact />
      {readingBytes > 0 && (
        <Checkbox isSelected={readings} onChange={setReadings} help={t('backup.readings.help')}>
          {t('backup.readings', { size: formatBytes(readingBytes, language) })}
        </Checkbox>
      )}
      <Rows>
        <SettingRow
          title={t('backup')}
          help={lastBackupAtMs === null ? t('backup.help') : t('backup.last', { time: formatTime(lastBackupAtMs, language) })}
        >
          <Button kind="primary" icon={<Save />} busy={save.running} onPress={begin}>
            {t('backup.save')}
          </Button>
        </SettingRow>
        <SettingRow title={t('restore')} help={t('restore.help')}>
          <LinkButton to="/welcome" icon={<ArchiveRestore />}>
            {t('restore.begin')}
          </LinkButton>
        </SettingRow>
      </Rows>
      <TaskProgress task={save} title={t('backup.save')} />
    </>
  );
}
