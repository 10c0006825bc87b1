/**
 * The button and dialog with which an operator proposes to found a new network together with other companies. They are for a node (one
 * company's services) that belongs to no network yet. The operator enters the network's name and the addresses of the other nodes.
 */
import { useState } from 'react';
import { networkNameMax } from '../../../core/base/limits.ts';
import { useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { DialogButton, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { AddressesField, addressesIn } from '../authorities/addresses-field.tsx';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';

export function FoundNetwork({ networkId }: { readonly networkId: string }) {
  const t = useTexts('first-start');
  const founding = useTask('ownNetwork.found');
  const [name, setName] = useState('');
  const [typed, setTyped] = useState('');
  const addresses = addressesIn(typed);
  const isComplete = name.trim() !== '' && addresses.length > 0;
  return (
    <DialogButton label={t('found')}>
      {(close) => (
        <DecisionDialog
          title={t('found')}
          confirmLabel={t('found.propose')}
          onConfirm={isComplete ? () => founding.run({ networkId, name, addresses }) : null}
          onClose={close}
        >
          <TextField label={t('network.name')} value={name} onChange={setName} maxLength={networkNameMax} />
          <AddressesField value={typed} onChange={setTyped} />
          <Text>{t('network.founding.text')}</Text>
          {founding.running && <TaskProgress task={founding} />}
        </DecisionDialog>
      )}
    </DialogButton>
  );
}
