/**
 * Shows the operator the address at which members reach a network that one company runs alone.
 * If the network's services still run separately, each on its own port, the section offers to combine them into a node with a single port.
 */
import type { OutsideReach } from '../../../core/network/operations/network-health.ts';
import { addressWarning } from '../../../core/platform/rules/network/address-warning.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { KeyValueList, Notice, Query, Row, Section, Time } from '../../ui/index.ts';
import { MoveNode } from './move-node.tsx';
import { useNodeStatus } from './node-status.ts';
import { OnePort } from './one-port.tsx';

export function LoneAddress({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const networkId = network.id;
  const file = useCall('ownNetwork.file', { networkId }).data;
  const authorities = useCall('ownNetwork.authorities', { networkId }).data;
  if (file?.hasNodes) return <NodeAddress network={network} />;
  if (!file?.ownChain || authorities === undefined || authorities.needsSplit) return null;
  return (
    <Section title={t('address')} lead={t('onePort.lead')}>
      <Row>
        <OnePort network={network} />
      </Row>
    </Section>
  );
}

function NodeAddress({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const localize = useLocalizedText();
  const status = useNodeStatus(network);
  return (
    <Query result={status}>
      {(nodeStatus) => {
        const { origin, protocol } = new URL(nodeStatus.address);
        const warning = addressWarning([origin]);
        const unreached = nodeStatus.findings.find(({ code }) => code === 'not-reached');
        const facts = [
          { label: t('address.members'), value: origin },
          { label: t('address.firewall'), value: t('address.port', { port: String(nodeStatus.port) }) },
          { label: t('address.reached'), value: <LastReached reach={nodeStatus.reach} /> },
        ];
        return (
          <Section title={t('address')} actions={<MoveNode networkId={network.id} seen={nodeStatus} isAlone />} gap={3}>
            {protocol === 'https:' && <KeyValueList items={facts} />}
            {warning !== null && <Notice>{localize(warning)}</Notice>}
            {warning === null && unreached && <Notice>{`${localize(unreached.what)} ${localize(unreached.remedy)}`}</Notice>}
          </Section>
        );
      }}
    </Query>
  );
}

function LastReached({ reach }: { readonly reach: OutsideReach | null }) {
  const t = useTexts('node');
  return reach?.lastAtMs ? <Time ms={reach.lastAtMs} /> : t('address.never');
}
