/**
 * The section in which an operator sees and changes the address of the company's node, which runs its authority, validators and storage
 * nodes together. A company that has no node yet gets a button to create one.
 */
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Notice, Query, Row, Section, Stack } from '../../ui/index.ts';
import { BecomeNode } from './become-node.tsx';
import { LoneAddress } from './lone-address.tsx';
import { MoveNode } from './move-node.tsx';
import { useIsAlone, useNodeStatus } from './node-status.ts';
import { OwnAddress } from './own-address.tsx';

export function YourNode({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const status = useNodeStatus(network);
  const isAlone = useIsAlone(network);
  if (isAlone === undefined) return null;
  if (isAlone) return <LoneAddress network={network} />;
  if (!network.isNode) return <NoNode networkId={network.id} />;
  return (
    <Section title={t('title')} lead={t('lead')}>
      <Query result={status}>
        {(nodeStatus) => (
          <Stack gap={3}>
            {nodeStatus.membership === 'unlisted' && <Notice title={t('unlisted')}>{t('unlisted.text')}</Notice>}
            <OwnAddress address={nodeStatus.address} validatorPort={nodeStatus.validatorPort}>
              {['listed', 'outdated'].includes(nodeStatus.membership) && (
                <MoveNode networkId={network.id} seen={nodeStatus} isAlone={false} />
              )}
            </OwnAddress>
          </Stack>
        )}
      </Query>
    </Section>
  );
}

function NoNode({ networkId }: { readonly networkId: string }) {
  const t = useTexts('node');
  const authorities = useCall('ownNetwork.authorities', { networkId }).data;
  const file = useCall('ownNetwork.file', { networkId }).data;
  if (!file?.ownChain || authorities === undefined || authorities.needsSplit || !authorities.members.some(({ isOwn }) => isOwn))
    return null;
  return (
    <Section title={t('title')} lead={t('none')}>
      <Row>
        <BecomeNode networkId={networkId} />
      </Row>
    </Section>
  );
}
