/**
 * Restores a profile from a backup or a recovery phrase.
 * If the user enters a phrase, the app rebuilds the profile's history from the chain and the storage nodes.
 */
import { Archive, ScrollText } from 'lucide-react';
import { useState } from 'react';
import type { FileView } from '../../../electron/views.ts';
import { errorViewOf, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, DropZone, ErrorPanel, Notice, RadioCards, Row, Stack, TaskProgress } from '../../ui/index.ts';
import { NetworkFile } from './network-file.tsx';
import { ProfileForm } from './profile-form.tsx';

export function RestoreProfile({ onDone }: { readonly onDone: () => void }) {
  const t = useTexts('first-start');
  const [from, setFrom] = useState<'backup' | 'phrase'>('backup');
  const [network, setNetwork] = useState<string | null>(null);
  const task = useTask('backup.restore');
  const phraseRestore = useTask('profile.restore');
  if (phraseRestore.running) return <TaskProgress task={phraseRestore} title={t('profile.restoring')} />;
  if (task.running) return <TaskProgress task={task} title={t('restore.running')} />;
  const restoreFromPhrase = (file: string) => {
    setNetwork(file);
    // The error is in `phraseRestore.error`, which the panel below shows.
    phraseRestore.run({ file }).then(onDone, () => undefined);
  };
  if (network !== null)
    return (
      <Stack gap={4}>
        <ErrorPanel error={phraseRestore.error} />
        {phraseRestore.error !== null && errorViewOf(phraseRestore.error).code === 'MEMBER_UNKNOWN' ? (
          <ProfileForm network={{ file: network }} restore onDone={onDone} />
        ) : (
          <>
            <Notice>{t('profile.enter-phrase')}</Notice>
            <Row justify="end">
              <Button onPress={() => setNetwork(null)}>{t('join.other')}</Button>
              <Button kind="primary" onPress={() => restoreFromPhrase(network)}>
                {t('profile.restore')}
              </Button>
            </Row>
          </>
        )}
      </Stack>
    );
  const restore = (file: FileView) => {
    // The error is in `task.error`, which the panel below shows.
    task.run({ file: file.token }).then(onDone, () => undefined);
  };
  return (
    <Stack gap={4}>
      <RadioCards
        label={t('restore.from')}
        value={from}
        onChange={setFrom}
        columns={2}
        options={[
          { id: 'backup', title: t('restore.backup'), detail: t('restore.backup.text'), icon: <Archive /> },
          { id: 'phrase', title: t('restore.phrase'), detail: t('restore.phrase.text'), icon: <ScrollText /> },
        ]}
      />
      {from === 'backup' ? (
        <DropZone kind="backup" title={t('restore.drop')} detail={t('restore.drop.text')} onFile={restore} />
      ) : (
        <NetworkFile onAccept={restoreFromPhrase} />
      )}
      <ErrorPanel error={task.error} />
    </Stack>
  );
}
