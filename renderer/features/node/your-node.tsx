/** The section of the Authorities screen about the company's own node. */
import { useState } from 'react';
import type { NodeStatusView } from '../../../core/operations/node-status.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { call, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Checkbox, Notice, Query, Row, Section, Stack, Text, TextField } from '../../ui/index.ts';
import { BecomeNode } from './become-node.tsx';
import { useNodeStatus } from './node-status.ts';
import { OwnAddress } from './own-address.tsx';
import { PlanDialog } from './plan-dialog.tsx';
import { PortFields, portsIn } from './port-fields.tsx';

export function YourNode({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  const status = useNodeStatus(network);
  const [isMoving, setMoving] = useState(false);
  if (!network.isNode) return <NoNode networkId={network.id} />;
  return (
    <Section title={t('title')} lead={t('lead')}>
      <Query result={status}>
        {(seen) => (
          <Stack gap={3}>
            {seen.membership === 'unlisted' && <Notice title={t('unlisted')}>{t('unlisted.text')}</Notice>}
            <OwnAddress address={seen.address} validatorPort={seen.validatorPort}>
              {['listed', 'outdated'].includes(seen.membership) && <Button onPress={() => setMoving(true)}>{t('move')}</Button>}
            </OwnAddress>
            {isMoving && <MoveNode networkId={network.id} seen={seen} onClose={() => setMoving(false)} />}
          </Stack>
        )}
      </Query>
    </Section>
  );
}

function NoNode({ networkId }: { readonly networkId: string }) {
  const t = useTexts('node');
  const seen = useCall('ownNetwork.authorities', { networkId }).data;
  const file = useCall('ownNetwork.file', { networkId }).data;
  if (!file?.ownChain || seen === undefined || seen.needsSplit || !seen.members.some(({ isOwn }) => isOwn)) return null;
  return (
    <Section title={t('title')} lead={t('none')}>
      <Row>
        <BecomeNode networkId={networkId} needsName={seen.members.length === 1} />
      </Row>
    </Section>
  );
}

function MoveNode({ networkId, seen, onClose }: { readonly networkId: string; readonly seen: NodeStatusView; onClose(): void }) {
  const t = useTexts('node');
  const [host, setHost] = useState(new URL(seen.address).hostname);
  const [newCertificate, setNewCertificate] = useState(false);
  const [typed, setTyped] = useState({ port: String(seen.port), validatorPort: String(seen.validatorPort) });
  const ports = host.trim() === '' ? null : portsIn(typed);
  return (
    <PlanDialog
      title={t('move')}
      onPropose={
        ports && ((locksOutOlderMembers) => call('ownNetwork.move', { networkId, host, ...ports, newCertificate, locksOutOlderMembers }))
      }
      onClose={onClose}
    >
      <Text>{t('move.text')}</Text>
      <TextField label={t('move.host')} help={t('move.host.help')} value={host} onChange={setHost} maxLength={253} />
      <PortFields value={typed} onChange={setTyped} help={t('move.port.help')} />
      <Checkbox isSelected={newCertificate} onChange={setNewCertificate}>
        {t('move.certificate')}
      </Checkbox>
    </PlanDialog>
  );
}
