/**
 * Lets the user undo "Start over" on the welcome screen. A user who cannot unlock the app can start over with an empty installation, but
 * the old data stays on disk. Each notice here offers to return to one such locked installation.
 */
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, formatTime, Notice } from '../../ui/index.ts';

export function EarlierData() {
  const t = useTexts('first-start');
  const language = useLanguage();
  const earlier = useCall('lock.earlier', {});
  const goingBack = useAction('lock.goBack');
  return (
    <>
      {earlier.data?.map((atMs) => (
        <Notice
          key={atMs}
          title={t('earlier', { time: formatTime(atMs, language) })}
          action={
            <Button size="small" busy={goingBack.running} onPress={() => goingBack.start({ atMs })}>
              {t('earlier.back')}
            </Button>
          }
        >
          {t('earlier.text')}
        </Notice>
      ))}
      <ErrorPanel error={goingBack.error ?? earlier.error} />
    </>
  );
}
