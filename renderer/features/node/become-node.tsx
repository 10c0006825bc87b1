/** The button and dialog that turn an authority, or a network that was created here, into a node. */
import { useState } from 'react';
import { networkNameMax } from '../../../core/base/limits.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { freePorts, PortFields, portsIn } from './port-fields.tsx';

/** A network's only authority has no company name yet. */
export function BecomeNode({ networkId, needsName = false }: { readonly networkId: string; readonly needsName?: boolean }) {
  const t = useTexts('node');
  const [isOpen, setOpen] = useState(false);
  const [name, setName] = useState('');
  const [typed, setTyped] = useState(freePorts);
  const ports = portsIn(typed);
  const isComplete = ports !== null && !(needsName && name.trim() === '');
  return (
    <>
      <Button onPress={() => setOpen(true)}>{t('become')}</Button>
      {isOpen && (
        <DecisionDialog
          title={t('become')}
          confirmLabel={t('become.start')}
          onConfirm={isComplete ? () => call('ownNetwork.becomeNode', { networkId, ...ports, ...(needsName && { name }) }) : null}
          onClose={() => setOpen(false)}
        >
          <Text>{t('become.text')}</Text>
          {needsName && <TextField label={t('become.name')} value={name} onChange={setName} maxLength={networkNameMax} />}
          <PortFields value={typed} onChange={setTyped} />
        </DecisionDialog>
      )}
    </>
  );
}
