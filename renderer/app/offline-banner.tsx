/**
 * A one-line banner that appears when the network does not respond. Its button opens the connection details.
 * If this app hosts the network and it is stopped, the button starts the network instead.
 */
import { Check, CloudOff, Copy, Play } from 'lucide-react';
import { useState } from 'react';
import { connectionParts, explainParts } from '../../core/platform/operations/connection.ts';
import { useAction, useCall, useTask } from '../api/client.ts';
import { Button, ButtonRow, Dialog, ErrorPanel, Query, Stack, Text } from '../ui/index.ts';
import styles from './shell.module.css';
import { useApp, useProfile } from './state.tsx';
import { useLocalizedText, useTexts } from './texts.ts';

export function OfflineBanner({ state, age }: { readonly state: 'offline' | 'busy' | 'unknown'; readonly age: string }) {
  const t = useTexts('app');
  const profile = useProfile();
  const own = useApp().networks.find(({ id }) => id === profile?.networkId);
  const starting = useTask('ownNetwork.start');
  const [isOpen, setOpen] = useState(false);
  const ownState = starting.running ? 'starting' : own?.state;
  const isOwnDown = own !== undefined && (ownState === 'stopped' || ownState === 'starting');
  return (
    <div className={styles.failing}>
      <Stack gap={2}>
        <div className={styles.offlineBanner}>
          <CloudOff />
          <p>
            <strong role="status">{isOwnDown ? t(`old.own-${ownState}`) : t(`old.${state}`)}</strong> {age}
          </p>
          {isOwnDown ? (
            <Button size="small" icon={<Play />} busy={ownState === 'starting'} onPress={() => starting.start({ networkId: own.id })}>
              {t('old.start')}
            </Button>
          ) : (
            <Button size="small" onPress={() => setOpen(true)}>
              {t('old.details')}
            </Button>
          )}
        </div>
        <ErrorPanel error={starting.error} compact />
      </Stack>
      <Dialog isOpen={isOpen} onClose={() => setOpen(false)} title={t('old.details')} lead={t('old.lead')}>
        <ConnectionDetails />
      </Dialog>
    </div>
  );
}

function ConnectionDetails() {
  const t = useTexts('app');
  const localize = useLocalizedText();
  const status = useCall('network.status', {}, { everyMs: 10_000 });
  const copy = useAction('app.copy');
  const isCopied = copy.value !== undefined;
  return (
    <Query result={status}>
      {({ connection }) => {
        const lines = explainParts(connectionParts.map((part) => connection[part])).map(localize);
        if (lines.length === 0) return <Text>{t('old.busy')}</Text>;
        return (
          <Stack gap={2}>
            {lines.map((line) => (
              <Text key={line}>{line}</Text>
            ))}
            <ButtonRow icon={isCopied ? <Check /> : <Copy />} onPress={() => copy.start({ text: lines.join('\n').slice(0, 4096) })}>
              {t(isCopied ? 'old.copied' : 'old.copy')}
            </ButtonRow>
            <ErrorPanel error={copy.error} compact />
          </Stack>
        );
      }}
    </Query>
  );
}
