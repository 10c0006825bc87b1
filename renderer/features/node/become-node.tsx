/** The button and dialog that turn one of several authorities into a node. */
import { useState } from 'react';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Text } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { freePorts, PortFields, portsIn } from './port-fields.tsx';

export function BecomeNode({ networkId }: { readonly networkId: string }) {
  const t = useTexts('node');
  const [isOpen, setOpen] = useState(false);
  const [typed, setTyped] = useState(freePorts);
  const ports = portsIn(typed);
  return (
    <>
      <Button onPress={() => setOpen(true)}>{t('become')}</Button>
      {isOpen && (
        <DecisionDialog
          title={t('become')}
          confirmLabel={t('become.start')}
          onConfirm={ports && (() => call('ownNetwork.becomeNode', { networkId, ...ports }))}
          onClose={() => setOpen(false)}
        >
          <Text>{t('become.text')}</Text>
          <PortFields value={typed} onChange={setTyped} />
        </DecisionDialog>
      )}
    </>
  );
}
