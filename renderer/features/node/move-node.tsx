/**
 * The button and dialog with which an operator changes the host name, the ports or the certificate of the company's node.
 * If several companies run the network, the change is a proposal that needs their approval.
 */

import { useState } from 'react';
import type { NodeStatusView } from '../../../core/network/operations/node-status.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, DialogButton, Text, TextField } from '../../ui/index.ts';
import { HostWarning } from './host-warning.tsx';
import { PlanDialog } from './plan-dialog.tsx';
import { PortFields, parsePorts } from './port-fields.tsx';

interface MoveProps {
  readonly networkId: string;
  readonly seen: NodeStatusView;
  readonly isAlone: boolean;
}

export function MoveNode(move: MoveProps) {
  const t = useTexts('node');
  return <DialogButton label={t('move')}>{(close) => <MoveDialog {...move} onClose={close} />}</DialogButton>;
}

function MoveDialog({ networkId, seen, isAlone, onClose }: MoveProps & { readonly onClose: () => void }) {
  const t = useTexts('node');
  const { protocol, hostname } = new URL(seen.address);
  const isLocal = protocol === 'http:';
  const [host, setHost] = useField('move-node.host', isLocal ? '' : hostname);
  const [newCertificate, setNewCertificate] = useState(false);
  const [typed, setTyped] = useField('move-node.typed', { port: String(seen.port), validatorPort: String(seen.validatorPort) });
  const ports = host.trim() === '' ? null : parsePorts(typed);
  return (
    <PlanDialog
      title={t('move')}
      isAlone={isAlone}
      onPropose={ports && (() => call('ownNetwork.move', { networkId, host, ...ports, newCertificate }))}
      onClose={onClose}
    >
      <Text>{t(isAlone ? 'move.text.alone' : 'move.text')}</Text>
      <TextField label={t('move.host')} help={t('move.host.help')} value={host} onChange={setHost} maxLength={253} autoFocus />
      <HostWarning host={host} />
      <PortFields value={typed} onChange={setTyped} help={t('move.port.help')} hasValidators={!isAlone} />
      {!isLocal && (
        <Checkbox isSelected={newCertificate} onChange={setNewCertificate}>
          {t('move.certificate')}
        </Checkbox>
      )}
    </PlanDialog>
  );
}
