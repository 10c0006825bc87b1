/** After "Start over", offers the way back to the locked data. */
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
