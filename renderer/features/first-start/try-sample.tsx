/** "Try with sample data": sets up a network, profiles and a dataset with one click. */
import { useAction, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Card, ErrorPanel, Stack, TaskProgress, Text } from '../../ui/index.ts';

export function TrySample({ onDone }: { readonly onDone: () => void }) {
  const t = useTexts('first-start');
  const task = useTask('profile.trySample');
  const createKey = useAction('lock.begin');
  const begin = async () => {
    await createKey.run({ withPassphrase: null });
    await task.run({});
  };
  // The panel below shows the error.
  const submit = () => void begin().then(onDone, () => undefined);
  if (task.running) return <TaskProgress task={task} title={t('sample.title')} />;
  return (
    <Stack gap={4}>
      <Card gap={2}>
        {['network', 'profiles', 'data'].map((part) => (
          <Text key={part}>{t(`sample.${part}`)}</Text>
        ))}
        <Text tone="quiet">{t('sample.note')}</Text>
      </Card>
      <ErrorPanel error={createKey.error ?? task.error} />
      <ButtonRow justify="end" kind="primary" busy={createKey.running} onPress={submit} autoFocus>
        {t('sample.begin')}
      </ButtonRow>
    </Stack>
  );
}
