/** Shows the operator whether the network can verify proofs of quality tests, and adds the key if the network lacks it. */
import { useState } from 'react';
import { useCall, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, ConfirmDialog, Query, Section, TaskProgress, Text } from '../../ui/index.ts';

export function QualityKey({ networkId }: { readonly networkId: string }) {
  const t = useTexts('authorities');
  const key = useCall('ownNetwork.qualityKey', { networkId }, { everyMs: 5_000 });
  const adding = useTask('ownNetwork.addQualityKey');
  const [isAsking, setAsking] = useState(false);
  const button = key.data?.state === 'missing' && (
    <Button busy={adding.running} onPress={() => setAsking(true)}>
      {t('qualityKey.add')}
    </Button>
  );
  return (
    <Section title={t('qualityKey')} actions={button} gap={3}>
      <Query result={key}>{({ state }) => <Text>{t(`qualityKey.${state}`)}</Text>}</Query>
      <TaskProgress task={adding} />
      <ConfirmDialog
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        title={t('qualityKey.add')}
        confirmLabel={t('qualityKey.add')}
        onConfirm={() => adding.start({ networkId })}
      >
        {t('qualityKey.add.text')}
      </ConfirmDialog>
    </Section>
  );
}
