/** Lists the app's background services with their states, restart buttons and logs. */
import { RotateCw } from 'lucide-react';
import { useState } from 'react';
import type { ServiceView } from '../../../electron/views.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, IconButton, Query, Row, Section, Select, Stack, StateBadge, Text } from '../../ui/index.ts';
import { Rows } from './rows.tsx';
import styles from './settings.module.css';

export function ServiceSettings() {
  const t = useTexts('settings');
  const services = useCall('app.services', {});
  return (
    <>
      <Text tone="quiet">{t('services.lead')}</Text>
      <Query result={services}>
        {(all) => (
          <>
            {all.length > 0 && (
              <Rows>
                {all.map((service) => (
                  <ServiceRow key={service.id} service={service} />
                ))}
              </Rows>
            )}
            <Logs services={all} />
          </>
        )}
      </Query>
    </>
  );
}

function ServiceRow({ service }: { readonly service: ServiceView }) {
  const t = useTexts('settings');
  const { profiles, networks } = useApp();
  const restart = useAction('app.restartService');
  const owner = [...profiles, ...networks].find(({ id }) => id === service.belongsTo)?.name;
  const name = t(`service.${service.kind}`, { number: service.id.split('-').at(-1) });
  const failing = service.state === 'failing';
  const prover = useCall('app.prover', {}, { enabled: service.kind === 'prover' && service.state === 'running' });
  const what = prover.data === undefined ? t(`service.${service.kind}.what`) : t(`service.prover.${prover.data.engine}`);
  return (
    <Stack gap={2}>
      <Row justify="between" gap={3}>
        <div className={styles.rowText}>
          <p className={styles.rowTitle}>{name}</p>
          <p className={styles.rowHelp}>
            {[owner, service.restarts > 0 ? t('service.restarts', { count: service.restarts }) : null].filter(Boolean).join(' · ') || what}
          </p>
        </div>
        <Row>
          <StateBadge state={service.state} />
          {failing ? (
            <Button size="small" icon={<RotateCw />} busy={restart.running} onPress={() => restart.start({ id: service.id })}>
              {t('service.restart')}
            </Button>
          ) : (
            <IconButton
              size="small"
              label={t('service.restart.of', { name })}
              icon={<RotateCw />}
              isDisabled={restart.running}
              onPress={() => restart.start({ id: service.id })}
            />
          )}
        </Row>
      </Row>
      <ErrorPanel error={restart.error ?? service.error} compact />
    </Stack>
  );
}

function Logs({ services }: { readonly services: readonly ServiceView[] }) {
  const t = useTexts('settings');
  const language = useLanguage();
  const [chosen, setChosen] = useState('all');
  const options = [{ id: 'all', label: t('logs.all') }, ...services.map(({ id }) => ({ id, label: id }))];
  const logs = useCall('app.logs', { service: chosen === 'all' ? null : chosen }, { keepPrevious: true });
  const clock = new Intl.DateTimeFormat(language, { timeStyle: 'medium' });
  return (
    <Section
      title={t('logs')}
      actions={
        <Row>
          <Select label={t('logs.of')} hideLabel value={chosen} onChange={setChosen} options={options} />
          <IconButton label={t('logs.again')} icon={<RotateCw />} onPress={() => void logs.refetch()} />
        </Row>
      }
    >
      <Query result={logs}>
        {(lines) =>
          lines.length === 0 ? (
            <Text tone="quiet">{t('logs.none')}</Text>
          ) : (
            // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be reachable by keyboard.
            <div role="log" className={styles.log} aria-label={t('logs')} tabIndex={0}>
              {lines.map((line, index) => (
                // biome-ignore lint/suspicious/noArrayIndexKey: log lines have no id and no state.
                <div key={index} className={styles.logLine}>
                  <span className={styles.logQuiet}>{clock.format(line.atMs)}</span>
                  <span className={styles.logQuiet}>{line.service}</span>
                  <span>{line.text}</span>
                </div>
              ))}
            </div>
          )
        }
      </Query>
    </Section>
  );
}
