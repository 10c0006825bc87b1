/** Shows the service logs of a network that this computer hosts, oldest line first. The operator can save the logs to a file. */
import { FileDown } from 'lucide-react';
import { useState } from 'react';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Hint, Query, Row, Section, Select, Text, Time, toast } from '../../ui/index.ts';
import styles from '../network/network.module.css';

/** Only this many of the latest lines are shown. */
const linesMax = 500;

export function Logs({ networkId }: { readonly networkId: string }) {
  const t = useTexts('network');
  const [chosen, setChosen] = useState('all');
  const services = useCall('app.services', {});
  const logs = useCall('app.logs', { service: null }, { everyMs: 5_000 });
  const saving = useAction('ownNetwork.saveLogs');
  // Include stopped services that have log lines, so that their logs stay readable.
  const ids = [...new Set([...(services.data ?? []).map(({ id }) => id), ...(logs.data ?? []).map(({ service }) => service)])]
    .filter((id) => id.includes(networkId))
    .toSorted();
  const save = () =>
    saving.start({ networkId }, ({ path }) => {
      if (path !== null) toast({ kind: 'success', text: t('fileSaved', { path }) });
    });
  return (
    <Section
      title={t('logs')}
      lead={t('logsText', { count: linesMax })}
      actions={
        <Row wrap>
          <Select
            label={t('logsOf')}
            hideLabel
            value={ids.includes(chosen) ? chosen : 'all'}
            onChange={setChosen}
            options={[{ id: 'all', label: t('logsOfAll') }, ...ids.map((id) => ({ id, label: id }))]}
          />
          <Button icon={<FileDown />} busy={saving.running} onPress={save}>
            {t('saveLogs')}
          </Button>
        </Row>
      }
      gap={3}
    >
      <Hint>{t('saveLogsHelp')}</Hint>
      <ErrorPanel error={saving.error} compact />
      <Query result={logs}>
        {(lines) => (
          <Lines lines={lines.filter(({ service }) => (chosen === 'all' ? ids.includes(service) : service === chosen)).slice(-linesMax)} />
        )}
      </Query>
    </Section>
  );
}

function Lines({ lines }: { readonly lines: ResponseOf<'app.logs'> }) {
  const t = useTexts('network');
  if (lines.length === 0) return <Text tone="quiet">{t('noLogs')}</Text>;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard.
    <section className={styles.log} aria-label={t('logLines')} tabIndex={0}>
      {lines.map((line, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: log lines have no id and no state.
        <div key={index} className={styles.logLine}>
          <Time ms={line.atMs} /> <span className={styles.logService}>{line.service}</span> {line.text}
        </div>
      ))}
    </section>
  );
}
