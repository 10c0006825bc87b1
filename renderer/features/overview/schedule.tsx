/**
 * The components with which an operator manages a network's automatic backups: a warning if a backup is overdue or has failed, a summary of
 * the schedule, and the buttons and dialog that change it.
 */
import { CalendarClock } from 'lucide-react';
import { useState } from 'react';
import { backupsKeptMax, defaultRhythm, type ScheduleView } from '../../../core/platform/operations/unattended.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  Checkbox,
  ConfirmDialog,
  Dialog,
  DialogButtons,
  ErrorPanel,
  formatTime,
  Hint,
  KeyValueList,
  Notice,
  NumberField,
  NumberSelect,
} from '../../ui/index.ts';
import styles from './overview.module.css';

const intervalHours = [1, 6, 12, 24, 168];

/** Returns the query for the backup schedule. It polls, because no event reports that a backup has become overdue. */
export const useSchedule = (networkId: string) => useCall('ownNetwork.schedule', { networkId }, { everyMs: 15_000 });

/**
 * Returns whether a scheduled backup is in progress. This is assumed if a backup is due and the scheduler is running, because the scheduler
 * starts a due backup within seconds, and the backup stays due until it has ended.
 */
export function useBackingUp(networkId: string): boolean {
  const schedule = useSchedule(networkId).data;
  const services = useCall('app.services', {}).data ?? [];
  const isDue = (schedule?.nextAtMs ?? Number.POSITIVE_INFINITY) <= Date.now();
  return isDue && services.some(({ id, state }) => id === `scheduler-${networkId}` && state === 'running');
}

export function ScheduleWarning({ networkId }: { readonly networkId: string }) {
  const t = useTexts('overview');
  const { data: schedule, error } = useSchedule(networkId);
  return (
    <>
      {schedule?.isOverdue && (
        <Notice kind="warning" title={t('schedule.overdue')}>
          {t('schedule.overdueText')}
        </Notice>
      )}
      <ErrorPanel error={error ?? schedule?.failure ?? null} compact />
    </>
  );
}

export function ScheduleFacts(props: { readonly schedule: ScheduleView; readonly isRunning: boolean; readonly isBackingUp: boolean }) {
  const { schedule, isRunning, isBackingUp } = props;
  const t = useTexts('overview');
  const language = useLanguage();
  const { folder, everyHours, kept, keep, nextAtMs } = schedule;
  const next = nextAtMs <= Date.now() ? t(isBackingUp ? 'schedule.running' : 'schedule.now') : formatTime(nextAtMs, language);
  return (
    <KeyValueList
      items={[
        { label: t('schedule.interval'), value: t('schedule.every', { count: everyHours }) },
        { label: t('schedule.next'), value: isRunning ? next : t('schedule.stopped') },
        { label: t('schedule.folder'), value: <span className={styles.folder}>{folder}</span> },
        { label: t('schedule.kept'), value: t('of', { some: kept, all: keep }) },
      ]}
    />
  );
}

export function ScheduleButtons({ networkId }: { readonly networkId: string }) {
  const t = useTexts('overview');
  const { data: schedule, error, refetch } = useSchedule(networkId);
  const ending = useAction('ownNetwork.endSchedule');
  const [asked, setAsked] = useState<'set' | 'end' | null>(null);
  const close = () => {
    setAsked(null);
    void refetch();
  };
  return (
    <>
      {schedule !== undefined && (
        <Button icon={<CalendarClock />} onPress={() => setAsked('set')}>
          {t(schedule === null ? 'schedule.begin' : 'schedule.change')}
        </Button>
      )}
      {(schedule || error) && (
        <Button kind="quiet" onPress={() => setAsked('end')}>
          {t('schedule.end')}
        </Button>
      )}
      {asked === 'set' && <ScheduleDialog networkId={networkId} schedule={schedule ?? null} onClose={close} />}
      <ConfirmDialog
        isOpen={asked === 'end'}
        onClose={close}
        title={t('schedule.endTitle')}
        confirmLabel={t('schedule.end')}
        onConfirm={() => ending.run({ networkId })}
      >
        {t('schedule.endText')}
      </ConfirmDialog>
    </>
  );
}

function ScheduleDialog(props: { readonly networkId: string; readonly schedule: ScheduleView | null; readonly onClose: () => void }) {
  const { networkId, schedule, onClose } = props;
  const t = useTexts('overview');
  const saving = useAction('ownNetwork.setSchedule');
  const [everyHours, setEveryHours] = useState((schedule ?? defaultRhythm).everyHours);
  const [keep, setKeep] = useState((schedule ?? defaultRhythm).keep);
  const [newFolder, setNewFolder] = useState(false);
  const save = () => saving.start({ networkId, everyHours, keep, newFolder }, ({ saved }) => saved && onClose());
  const footer = (
    <DialogButtons onCancel={onClose} busy={saving.running} isDisabled={Number.isNaN(keep)} onPress={save}>
      {t(schedule === null || newFolder ? 'schedule.choose' : 'schedule.save')}
    </DialogButtons>
  );
  return (
    <Dialog isOpen onClose={onClose} title={t('schedule.title')} lead={t('schedule.lead')} footer={footer} gap={4}>
      <NumberSelect
        label={t('schedule.interval')}
        value={everyHours}
        onChange={setEveryHours}
        values={[...new Set([...intervalHours, everyHours])]}
        labelOf={(count) => t('schedule.every', { count })}
      />
      <NumberField
        label={t('schedule.keep')}
        help={t('schedule.keepHelp')}
        initial={keep}
        onChange={setKeep}
        min={1}
        max={backupsKeptMax}
      />
      {schedule !== null && (
        <Checkbox isSelected={newFolder} onChange={setNewFolder} help={t('schedule.moveHelp')}>
          {t('schedule.move')}
        </Checkbox>
      )}
      <Hint>{t('schedule.locked')}</Hint>
      <ErrorPanel error={saving.error} compact />
    </Dialog>
  );
}
