/** The "About" settings: version, update check and diagnostics bundle. */
import { LifeBuoy, RefreshCw } from 'lucide-react';
import { useTask } from '../../api/client.ts';
import { Mark } from '../../app/mark.tsx';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Hint, Row, Stack, TaskProgress, Text, toast } from '../../ui/index.ts';
import styles from './about-settings.module.css';
import { Rows, SettingRow } from './rows.tsx';

export function AboutSettings() {
  const t = useTexts('settings');
  const { version, platform, updatesItself } = useApp();
  const update = useTask('app.checkForUpdate');
  const diagnostics = useTask('app.diagnostics');
  const check = () => {
    update.start({}, (response) =>
      toast({ text: response.version === null ? t('update.none') : t('update.found', { version: response.version }), kind: 'success' }),
    );
  };
  const save = () => {
    diagnostics.start({}, ({ path }) => {
      if (path !== null) toast({ text: t('diagnostics.saved', { path }), kind: 'success' });
    });
  };
  return (
    <>
      <Row gap={4}>
        <Mark className={styles.mark} />
        <Stack gap={0}>
          <Text size="title" strong as="h3">
            Vouchsafe
          </Text>
          <Text tone="quiet">{t('about.version', { version, platform })}</Text>
        </Stack>
      </Row>
      <Text tone="quiet">{t('about.text')}</Text>
      <Rows>
        <SettingRow title={t('update')} help={t(updatesItself ? 'update.help' : 'update.not-here')}>
          <Button icon={<RefreshCw />} busy={update.running} isDisabled={!updatesItself} onPress={check}>
            {t('update.look')}
          </Button>
        </SettingRow>
        <SettingRow title={t('diagnostics')} help={t('diagnostics.help')}>
          <Button icon={<LifeBuoy />} busy={diagnostics.running} onPress={save}>
            {t('diagnostics.save')}
          </Button>
        </SettingRow>
      </Rows>
      <TaskProgress task={update} />
      <TaskProgress task={diagnostics} />
      <Hint>{t('about.licence')}</Hint>
    </>
  );
}
