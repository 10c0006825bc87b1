/** Lists the services of a network, each with its state and a restart button. */

import { RotateCw } from 'lucide-react';
import type { ServiceView } from '../../../electron/views.ts';
import { useAction, useCall } from '../../api/client.ts';
import { hasText, useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Hint, Query, Section, Text } from '../../ui/index.ts';
import styles from '../network/network.module.css';
import { ServiceBadge } from '../network/service-badge.tsx';

export function Services({ networkId }: { readonly networkId: string }) {
  const t = useTexts('network');
  const services = useCall('app.services', {});
  return (
    <Section title={t('services')} lead={t('servicesLead')}>
      <Query result={services}>
        {(all) => {
          const own = all.filter(({ belongsTo }) => belongsTo === networkId);
          if (own.length === 0) return <Text tone="quiet">{t('noServices')}</Text>;
          return (
            <ul className={styles.services} aria-label={t('services')}>
              {own.map((service) => (
                <Service key={service.id} service={service} />
              ))}
            </ul>
          );
        }}
      </Query>
    </Section>
  );
}

function Service({ service: { id, kind, state, restarts, error } }: { readonly service: ServiceView }) {
  const t = useTexts('network');
  const restarting = useAction('app.restartService');
  return (
    <li className={styles.service}>
      <div className={styles.serviceLine}>
        <span className={styles.serviceName}>
          {hasText('network', `service.${kind}`) ? t(`service.${kind}`) : kind} <span className={styles.serviceId}>{id}</span>
        </span>
        {restarts > 0 && (
          <Text as="span" size="small" tone="quiet">
            {t('restarts', { count: restarts })}
          </Text>
        )}
        <ServiceBadge state={state} />
        {(state === 'failing' || state === 'running') && (
          <Button size="small" kind="quiet" icon={<RotateCw />} busy={restarting.running} onPress={() => restarting.start({ id })}>
            {t('restart')}
          </Button>
        )}
      </div>
      <Hint>{hasText('network', `service.${kind}.does`) ? t(`service.${kind}.does`) : ''}</Hint>
      <ErrorPanel error={error ?? restarting.error} compact />
    </li>
  );
}
