/**
 * A warning that appears on every screen after the computer's clock has jumped ahead. It asks the user to confirm that the date is right.
 */
import { useEffect } from 'react';
import { useAction, useCall } from '../api/client.ts';
import { formatTime } from '../ui/format.ts';
import { Button, ErrorPanel, Notice } from '../ui/index.ts';
import { useNow } from '../ui/values.tsx';
import styles from './shell.module.css';
import { useLanguage, useTexts } from './texts.ts';

export function ClockJump() {
  const t = useTexts('app');
  const language = useLanguage();
  const nowMs = useNow();
  const { data, refetch } = useCall('clock.show', {}, { everyMs: 10_000 });
  const days = data?.jumpedDays ?? 0;
  const confirm = useAction('clock.confirm');
  useEffect(() => {
    if (confirm.value !== undefined) void refetch();
  }, [confirm.value, refetch]);
  if (days === 0) return null;
  const date = formatTime(nowMs, language);
  const action = <Button onPress={() => confirm.start({})}>{t('clock.confirm')}</Button>;
  return (
    <div className={styles.failing}>
      <Notice kind="warning" title={t('clock.title', { date })} action={action}>
        {t('clock.text', { days })}
      </Notice>
      {confirm.error && <ErrorPanel compact error={confirm.error} />}
    </div>
  );
}
