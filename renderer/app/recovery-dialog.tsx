/**
 * The dialog for a user who cannot unlock the app, because the passphrase is forgotten or the system's keychain is lost.
 * It offers to unlock with the 24-word recovery phrase or a backup, or to start over with an empty installation.
 */
import { Archive, ScrollText } from 'lucide-react';
import { useState } from 'react';
import { useAction, useCall } from '../api/client.ts';
import { Button, ConfirmDialog, Dialog, ErrorPanel, Notice, Query, RadioCards, Stack, Text } from '../ui/index.ts';
import { useApp } from './state.tsx';
import { useTexts } from './texts.ts';

type RecoveryMethod = 'phrase' | 'backup';
const icons = { phrase: <ScrollText />, backup: <Archive /> };

export function RecoveryDialog({ onClose }: { readonly onClose: () => void }) {
  const t = useTexts('app');
  const { networks, profiles } = useApp();
  const found = useCall('lock.ways', {});
  const recover = useAction('lock.recover');
  const startingOver = useAction('lock.startOver');
  const [chosen, choose] = useState<RecoveryMethod>();
  const [isStartingOver, setStartingOver] = useState(false);
  const ways = (['phrase', 'backup'] as const).filter((way) => found.data?.[way]);
  const way = chosen ?? ways[0];
  if (isStartingOver)
    return (
      <ConfirmDialog
        isOpen
        danger
        onClose={onClose}
        title={t('locked.over.title')}
        confirmLabel={t('locked.over.confirm')}
        onConfirm={() => startingOver.run({})}
      >
        <p>{t('locked.over.text')}</p>
        {networks.length > 0 && <Notice kind="warning">{t('locked.over.networks')}</Notice>}
        {profiles.some(({ delegate }) => delegate !== null) && <Notice kind="warning">{t('locked.over.collecting')}</Notice>}
      </ConfirmDialog>
    );
  const footer = (
    <>
      <Button onPress={onClose}>{t('locked.recover.cancel')}</Button>
      {found.data?.startOver === true && <Button onPress={() => setStartingOver(true)}>{t('locked.over')}</Button>}
      {way !== undefined && (
        <Button kind="primary" busy={recover.running} onPress={() => recover.start({ from: way })}>
          {t(`locked.recover.${way}.go`)}
        </Button>
      )}
    </>
  );
  return (
    <Dialog isOpen onClose={onClose} title={t('locked.recover')} footer={footer}>
      <Query result={found}>
        {({ startOver: mayStartOver }) =>
          way === undefined ? (
            <Notice>{t('locked.recover.none')}</Notice>
          ) : (
            <Stack gap={4}>
              <Text>{t('locked.recover.lead')}</Text>
              <RadioCards
                label={t('locked.recover.from')}
                value={way}
                onChange={choose}
                options={ways.map((id) => ({
                  id,
                  title: t(`locked.recover.${id}`),
                  detail: t(`locked.recover.${id}.text`),
                  icon: icons[id],
                }))}
              />
              <ErrorPanel error={recover.error} />
              {mayStartOver && <Text tone="quiet">{t('locked.recover.neither')}</Text>}
            </Stack>
          )
        }
      </Query>
    </Dialog>
  );
}
