/** After "Start over", offers the way back to the locked data. */
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, clearToasts, ErrorPanel, formatTime, Notice } from '../../ui/index.ts';

export function EarlierData() {
  const t = useTexts('first-start');
  const language = useLanguage();
  const earlier = useCall('lock.earlier', {});
  const goingBack = useAction('lock.goBack');
  const goBack = (atMs: number) => {
    // A toast may still name the file that is about to go.
    clearToasts();
    goingBack.start({ atMs });
  };
  return (
    <>
      {earlier.data?.map((atMs) => (
        <Notice
          key={atMs}
          title={t('earlier', { time: formatTime(atMs, language) })}
          action={
            <Button size="small" busy={goingBack.running} onPress={() => goBack(atMs)}>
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
