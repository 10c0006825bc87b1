/** The two cards on Home of a profile without a network: its backup, and the way to a network. */
import { joinRoute } from '../../app/item-routes.ts';
import { useApp } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Card, formatTime, LinkButton, Stack, Text } from '../../ui/index.ts';

export function StandaloneCards() {
  const t = useTexts('standalone');
  const language = useLanguage();
  const { lastBackupAtMs } = useApp();
  return (
    <>
      <Card title={t('backup')} actions={<LinkButton to="/settings/backup">{t('home:go.backup')}</LinkButton>}>
        <Stack gap={2}>
          <Text>{t('backup.text')}</Text>
          {lastBackupAtMs !== null && <Text tone="quiet">{t('settings:backup.last', { time: formatTime(lastBackupAtMs, language) })}</Text>}
        </Stack>
      </Card>
      <Card title={t('network')} actions={<LinkButton to={joinRoute}>{t('join')}</LinkButton>}>
        <Text>{t('needed.text')}</Text>
      </Card>
    </>
  );
}
