/**
 * This computer can host several networks. The operator's screens show one network at a time, and this file tracks which one.
 * The file also provides the placeholders that appear if there is no network or the network is stopped.
 */

import { Network, Play } from 'lucide-react';
import { type ReactNode, useSyncExternalStore } from 'react';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useTask } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, EmptyState, LinkButton, Select, Stack, TaskProgress, toastError } from '../../ui/index.ts';
import { AwaitInvitation } from '../authorities/await-invitation.tsx';

let chosenId = '';
const watchers = new Set<() => void>();

function watch(watcher: () => void): () => void {
  watchers.add(watcher);
  return () => watchers.delete(watcher);
}

/** Selects the network for all operator screens. The default is the newest network. */
export function chooseNetwork(id: string): void {
  chosenId = id;
  for (const watcher of watchers) watcher();
}

/** Returns whether the network is set up and is not stopped. */
export function isUp(network: OwnNetworkView | null): boolean {
  return network?.stage === 'ready' && network.state !== 'stopped';
}

/** Returns the selected network. If there are several networks, `choice` is a dropdown in which the user can select another network. */
export function useOwnNetwork(): { readonly network: OwnNetworkView | null; readonly choice: ReactNode } {
  const t = useTexts('network');
  const { networks } = useApp();
  const chosen = useSyncExternalStore(watch, () => chosenId);
  const network = networks.find(({ id }) => id === chosen) ?? networks.at(-1) ?? null;
  const choice =
    networks.length > 1 && network !== null ? (
      <Select
        label={t('chooseNetwork')}
        hideLabel
        value={network.id}
        onChange={chooseNetwork}
        options={networks.map(({ id, name }) => ({ id, label: name }))}
      />
    ) : null;
  return { network, choice };
}

/** Renders `children` if the network is running. Otherwise renders a placeholder that helps the user create, join or start a network. */
export function WhileRunning({
  network,
  children,
}: {
  readonly network: OwnNetworkView | null;
  readonly children: (network: OwnNetworkView) => ReactNode;
}) {
  const t = useTexts('network');
  const starting = useTask('ownNetwork.start');
  if (network === null)
    return (
      <EmptyState
        icon={<Network />}
        title={t('noneTitle')}
        text={t('noneText')}
        action={
          <LinkButton to="/advanced/new" kind="primary">
            {t('toNetworks')}
          </LinkButton>
        }
      />
    );
  if (network.stage === 'unjoined' && network.state === 'running') return <AwaitInvitation key={network.id} network={network} />;
  const problem = network.stage === 'founding' ? 'founding' : 'stopped';
  if (isUp(network) && !starting.running) return <>{children(network)}</>;
  return (
    <Stack gap={4}>
      <EmptyState
        icon={<Network />}
        title={t(`${problem}Title`, { name: network.name })}
        text={t(`${problem}Text`)}
        action={
          <Button
            kind="primary"
            icon={<Play />}
            busy={starting.running || network.state === 'starting'}
            onPress={() => void starting.run({ networkId: network.id }).catch(toastError)}
          >
            {t('start')}
          </Button>
        }
      />
      <TaskProgress task={starting} />
    </Stack>
  );
}
