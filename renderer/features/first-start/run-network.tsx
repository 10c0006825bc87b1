/** "Run a network here": creates a network, shows the progress, then offers to create the first profile. */

import { useState } from 'react';
import { useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Notice, Stack, TaskProgress } from '../../ui/index.ts';
import { chooseNetwork } from '../network/network-choice.tsx';
import { useRestartChoice } from '../restart/restart-choice.tsx';
import { type NetworkDraft, NetworkForm, type NetworkPlan } from './network-form.tsx';
import { ProfileForm } from './profile-form.tsx';

export function RunNetwork({ onDone }: { readonly onDone: (to?: string) => void }) {
  const t = useTexts('first-start');
  const { platform } = useApp();
  const hosting = useTask('ownNetwork.host');
  const founding = useTask('ownNetwork.create');
  const restart = useRestartChoice();
  const [error, setError] = useState<Error | null>(null);
  const [draft, setDraft] = useField<NetworkDraft>('network.draft', {
    name: '',
    users: 'others',
    host: '',
    // Linux lets only root open the ports below 1024.
    port: platform === 'linux' ? '17800' : '443',
    tls: null,
    founding: null,
  });
  const [made, setMade] = useState<string | null>(null);
  if (made !== null) {
    return (
      <Stack gap={4}>
        <Notice
          kind="success"
          title={t('network.made', { name: draft.name })}
          action={
            <Button size="small" onPress={() => onDone('/overview')}>
              {t('network.operate-only')}
            </Button>
          }
        >
          {t('network.made.text')}
        </Notice>
        <ProfileForm network={{ own: made }} restore={false} onDone={() => onDone()} />
      </Stack>
    );
  }
  if (founding.running) return <TaskProgress task={founding} title={t('found.inviting')} />;
  if (hosting.running) return <TaskProgress task={hosting} title={t('network.making')} />;
  const make = async (plan: NetworkPlan) => {
    setError(null);
    const { networkId } = await ('port' in plan ? hosting.run(plan) : founding.run(plan));
    restart.save();
    chooseNetwork(networkId);
    if ('port' in plan) setMade(networkId);
    else onDone('/authorities');
  };
  return (
    <NetworkForm
      draft={draft}
      onChange={(change) => setDraft({ ...draft, ...change })}
      restartField={restart.field}
      error={error}
      onSubmit={(plan) => void make(plan).catch(setError)}
    />
  );
}
