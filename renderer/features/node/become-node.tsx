/**
 * The button and dialog with which a company upgrades its authority (its key service) to a node, in a network that has several authorities.
 * A node runs the company's authority, validators and storage nodes together. The dialog asks for the node's ports.
 */
import { useState } from 'react';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { DialogButton, Text } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { freePorts, PortFields, parsePorts } from './port-fields.tsx';

export function BecomeNode({ networkId }: { readonly networkId: string }) {
  const t = useTexts('node');
  const [typed, setTyped] = useState(freePorts);
  const ports = parsePorts(typed);
  return (
    <DialogButton label={t('become')}>
      {(close) => (
        <DecisionDialog
          title={t('become')}
          confirmLabel={t('become.start')}
          onConfirm={ports && (() => call('ownNetwork.becomeNode', { networkId, ...ports }))}
          onClose={close}
        >
          <Text>{t('become.text')}</Text>
          <PortFields value={typed} onChange={setTyped} />
        </DecisionDialog>
      )}
    </DialogButton>
  );
}
