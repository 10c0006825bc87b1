/**
 * The button and dialog with which a network's only operator moves all services to a single port. This takes two steps.
 * The separate services are first converted to a node, which runs them together, and the node's address is then published to the network.
 */
import { useState } from 'react';
import { networkNameMax } from '../../../core/base/limits.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, DialogButton, Text, TextField } from '../../ui/index.ts';
import { PlanDialog } from './plan-dialog.tsx';
import { freePorts, PortFields, parsePorts } from './port-fields.tsx';

export function OnePort({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('node');
  return <DialogButton label={t('onePort')}>{(close) => <OnePortDialog network={network} onClose={close} />}</DialogButton>;
}

function OnePortDialog({ network, onClose }: { readonly network: OwnNetworkView; readonly onClose: () => void }) {
  const t = useTexts('node');
  const { id: networkId, isNode } = network;
  const [name, setName] = useState(network.name);
  const [typed, setTyped] = useState(freePorts);
  const [handsOver, setHandsOver] = useState(false);
  const ports = parsePorts(typed);
  const move = async () => {
    if (ports !== null) await call('ownNetwork.becomeNode', { networkId, ...ports, ...(!isNode && { name }), staysAlone: true });
    const { address } = await call('ownNetwork.status', { networkId });
    return call('ownNetwork.changeNodes', { networkId, add: [address], remove: [], handsOver });
  };
  const isComplete = handsOver && ports !== null && name.trim() !== '';
  return (
    <PlanDialog title={t('onePort')} isAlone onPropose={isComplete ? move : null} onClose={onClose}>
      <Text>{t('onePort.text')}</Text>
      {!isNode && (
        <>
          <TextField label={t('become.name')} value={name} onChange={setName} maxLength={networkNameMax} />
          <PortFields value={typed} onChange={setTyped} hasValidators={false} />
        </>
      )}
      <Checkbox isSelected={handsOver} onChange={setHandsOver}>
        {t('onePort.handOver')}
      </Checkbox>
    </PlanDialog>
  );
}
