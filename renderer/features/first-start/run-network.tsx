/** "Run a network here": creates a network, shows the progress, then offers to create the first profile. */

import { useState } from 'react';
import { networkDefaults } from '../../../core/base/defaults.ts';
import { useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Notice, Stack, TaskProgress } from '../../ui/index.ts';
import { chooseNetwork } from '../network/network-choice.tsx';
import { type NetworkDraft, NetworkForm } from './network-form.tsx';
import { ProfileForm } from './profile-form.tsx';
import { networkSteps, TaskSteps } from './task-steps.tsx';

export function RunNetwork({ onDone }: { readonly onDone: (to?: string) => void }) {
  const t = useTexts('first-start');
  const task = useTask('ownNetwork.create');
  const [draft, setDraft] = useState<NetworkDraft>({
    name: t('network.default-name'),
    users: 'local',
    host: '',
    ...networkDefaults,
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
  const isShared = draft.users === 'others' && draft.founding !== null;
  if (task.running && isShared) return <TaskProgress task={task} title={t('found.inviting')} />;
  if (task.running) return <TaskSteps task={task} title={t('network.making')} expected={networkSteps} />;
  const show = ({ networkId }: { readonly networkId: string }) => {
    chooseNetwork(networkId);
    if (isShared) onDone('/authorities');
    else setMade(networkId);
  };
  return (
    <NetworkForm
      draft={draft}
      onChange={(change) => setDraft({ ...draft, ...change })}
      error={task.error}
      onSubmit={(plan) => void task.run(plan).then(show, () => undefined)} // the form shows the error
    />
  );
}
