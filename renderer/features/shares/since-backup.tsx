/** After a restore, the owner decides whether a shared feed also sends the readings from the time since the backup. */
import { useState } from 'react';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Checkbox, formatTime } from '../../ui/index.ts';

/** Returns the owner's decision, and the checkbox for it if one of the feeds needs it. */
export function useSinceBackup(feeds: readonly { readonly backupAtMs: number | null }[]) {
  const t = useTexts('shares');
  const language = useLanguage();
  const [sinceBackup, setSinceBackup] = useState(false);
  const times = feeds.flatMap(({ backupAtMs }) => backupAtMs ?? []);
  const field = times.length > 0 && (
    <Checkbox isSelected={sinceBackup} onChange={setSinceBackup} help={t('sinceBackup.help')}>
      {t('sinceBackup', { time: formatTime(Math.min(...times), language) })}
    </Checkbox>
  );
  return { sinceBackup, field };
}
