/**
 * The settings section that sets, tests and removes a webhook, the URL to which Vouchsafe sends alerts. A hosted network and the active
 * profile can each have one. The user types the URL into a separate window for secrets, so this component only sees its host name.
 */
import { useMutation } from '@tanstack/react-query';
import type { WebhookChange } from '../../../core/platform/operations/webhook.ts';
import { call, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Row, Section, Switch, Text, toast } from '../../ui/index.ts';

const POLL_MS = 15_000;

/** Manages the webhook of the network `networkId`, or that of the active profile if `networkId` is omitted. */
export function WebhookSection({ networkId = '' }: { readonly networkId?: string }) {
  const t = useTexts('network');
  const isProfile = networkId === '';
  const ofProfile = useCall('health.webhook', {}, { enabled: isProfile, everyMs: POLL_MS });
  const ofNetwork = useCall('ownNetwork.webhook', { networkId }, { enabled: !isProfile, everyMs: POLL_MS });
  const { data, error, refetch } = isProfile ? ofProfile : ofNetwork;
  const change = useMutation({
    async mutationFn(action: WebhookChange['action']) {
      const changed = await (isProfile
        ? call('health.changeWebhook', { action })
        : call('ownNetwork.changeWebhook', { networkId, action }));
      if (changed?.host) toast({ text: t('webhook.accepted'), kind: 'success' });
      await refetch();
    },
  });
  const values = useMutation({
    mutationFn: (withValues: boolean) => call('health.webhookValues', { withValues }),
    onSuccess: () => refetch(),
  });
  const button = (action: WebhookChange['action'], label: string) => (
    <Button busy={change.isPending && change.variables === action} onPress={() => change.mutate(action)}>
      {label}
    </Button>
  );
  return (
    <Section title={t('webhook')} lead={t(isProfile ? 'webhook.profile' : 'webhook.network')} gap={3}>
      {data?.host && <Text>{t('webhook.host', { host: data.host, count: data.waiting })}</Text>}
      <ErrorPanel error={change.error ?? values.error ?? error ?? data?.failure ?? null} compact />
      <Row wrap>
        {button('set', t(data?.host ? 'webhook.change' : 'webhook.set'))}
        {data?.host && button('test', t('webhook.test'))}
        {data?.host && button('remove', t('webhook.remove'))}
      </Row>
      {isProfile && data?.host && (
        <Switch isSelected={data.withValues === true} onChange={values.mutate} help={t('webhook.values.help')}>
          {t('webhook.values')}
        </Switch>
      )}
    </Section>
  );
}
