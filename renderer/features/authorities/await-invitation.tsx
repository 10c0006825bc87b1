/** The view for an authority that has not joined a network yet. It shows the authority's address and the invitations it has received. */
import { Check, Copy } from 'lucide-react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Card, ErrorPanel, Query, Row, Stack, Text } from '../../ui/index.ts';
import styles from '../members/members.module.css';
import { Proposals } from './proposals.tsx';

export function AwaitInvitation({ network: { id: networkId, name } }: { readonly network: OwnNetworkView }) {
  const t = useTexts('authorities');
  const own = useCall('ownNetwork.address', { networkId });
  const copying = useAction('app.copy');
  return (
    <Stack gap={4}>
      <Proposals networkId={networkId} />
      <Card title={t('unjoined', { name })}>
        <Query result={own}>
          {(address) =>
            address !== null && (
              <Stack gap={3}>
                <Text>{t('unjoined.text')}</Text>
                <p className={styles.message}>{address}</p>
                <Row>
                  <Button icon={copying.value ? <Check /> : <Copy />} onPress={() => copying.start({ text: address })}>
                    {t('unjoined.copy')}
                  </Button>
                </Row>
                <ErrorPanel error={copying.error} compact />
                <Text size="small" tone="quiet">
                  {t('unjoined.port', { port: new URL(address).port || 443 })}
                </Text>
              </Stack>
            )
          }
        </Query>
      </Card>
    </Stack>
  );
}
