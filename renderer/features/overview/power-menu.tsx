/** The menu that stops a network or removes a stopped network. Both actions need confirmation. */

import { Square, Trash2 } from 'lucide-react';
import { useState } from 'react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useTask } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { ConfirmDialog, Menu } from '../../ui/index.ts';
import { useIsAlone } from '../node/node-status.ts';
import { SwitchOff } from '../node/switch-off.tsx';

export function PowerMenu({ network }: { readonly network: OwnNetworkView }) {
  const t = useTexts('network');
  const { id: networkId, state, groups, isNode } = network;
  const { profiles } = useApp();
  const stopping = useTask('ownNetwork.stop');
  const removing = useTask('ownNetwork.remove');
  const [asked, setAsked] = useState<'stop' | 'remove' | null>(null);
  const close = () => setAsked(null);
  // If one company runs the network alone, stopping its node stops the whole network, so the dialogs speak of the network.
  const isAlone = useIsAlone(network);
  const ofNode = isAlone ? 'Network' : 'Node';
  const subject = isNode ? ofNode : groups.length === 0 ? 'Authority' : 'Network';
  const isStopped = state === 'stopped';
  const names = profiles.filter((profile) => profile.networkId === networkId).map(({ name }) => name);
  return (
    <>
      <Menu
        label={t('actions')}
        items={[
          {
            label: t('stop'),
            ...(isStopped && { detail: t('stoppedAlready') }),
            icon: <Square />,
            danger: true,
            isDisabled: isStopped,
            onAction: () => setAsked('stop'),
          },
          {
            label: t('removeNetwork'),
            ...(isStopped ? {} : { detail: t('stopFirst') }),
            icon: <Trash2 />,
            danger: true,
            isDisabled: !isStopped,
            onAction: () => setAsked('remove'),
          },
        ]}
      />
      <ConfirmDialog
        isOpen={asked === 'stop'}
        onClose={close}
        title={t(`stop${subject}Title`)}
        confirmLabel={t('stop')}
        onConfirm={() => stopping.run({ networkId })}
      >
        <p>{t(`stop${subject}Text`)}</p>
        {subject === 'Node' && <SwitchOff network={network} />}
      </ConfirmDialog>
      <ConfirmDialog
        isOpen={asked === 'remove'}
        onClose={close}
        title={t(`remove${subject}Title`)}
        confirmLabel={t('removeNetwork')}
        danger
        onConfirm={() => removing.run({ networkId })}
      >
        <p>{t(`remove${subject}Text`)}</p>
        {names.length > 0 && <p>{t('removeNetworkProfiles', { names: names.join(', ') })}</p>}
      </ConfirmDialog>
    </>
  );
}
