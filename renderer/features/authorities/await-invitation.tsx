/**
 * The view for a company that has set up its node or authority to help run a network, but has not joined one yet.
 * It shows the address that the company gives to the other companies, and the invitations that it has received from them.
 */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Card, Query, Stack, Text } from '../../ui/index.ts';
import { BecomeNode } from '../node/become-node.tsx';
import { FoundNetwork } from '../node/found-network.tsx';
import { NodeChanges } from '../node/node-changes.tsx';
import { useNodeStatus } from '../node/node-status.ts';
import { OwnAddress } from '../node/own-address.tsx';
import { Proposals } from './proposals.tsx';

export function AwaitInvitation({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('authorities');
  const { id: networkId, name, isNode } = network;
  const authority = useCall('ownNetwork.address', { networkId }, { enabled: !isNode });
  const node = useNodeStatus(network);
  return (
    <Stack gap={4}>
      <NodeChanges network={network} />
      <Proposals networkId={networkId} />
      <Card title={t('unjoined', { name })} gap={3}>
        {!node.data?.changes.length && <Text>{t('unjoined.text')}</Text>}
        {isNode ? (
          <Query result={node}>
            {({ address, validatorPort }) => (
              <OwnAddress address={address} validatorPort={validatorPort}>
                <FoundNetwork networkId={networkId} />
              </OwnAddress>
            )}
          </Query>
        ) : (
          <Query result={authority}>
            {(address) =>
              address !== null && (
                <OwnAddress address={address}>
                  <BecomeNode networkId={networkId} />
                </OwnAddress>
              )
            }
          </Query>
        )}
      </Card>
    </Stack>
  );
}
