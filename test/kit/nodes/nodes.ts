/** Nodes that run all their roles in the test's process, with a cheap passphrase hash. */

import { join } from 'node:path';
import { createNode } from '../../../core/network/node/creation.ts';
import { authorityKeysIn } from '../../../core/network/node/homes.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { ServiceLog } from '../../../core/platform/http/server/http-service.ts';
import { chainToken } from '../../../core/platform/rules/chain/chain-access.ts';
import { systemWorld } from '../../../core/platform/scheduler/service-scheduler.ts';
import { type RunningNode, startNode } from '../../../core/program/node-runtime/manager.ts';
import { foundNode } from '../../../core/program/operator/founding/lone-node.ts';
import { cheapCost } from '../runner/cheap-passphrase.ts';

export const nodePassphrase = 'the passphrase of a node';

export type TestNode = Awaited<ReturnType<typeof startTestNode>>;

/** Returns a token for the node's closed chain, as its authority would issue it. */
export async function chainTokenOf({ home, lock }: Pick<TestNode, 'home' | 'lock'>): Promise<string> {
  const { requestKey } = await authorityKeysIn(HomeStore.openToRead(join(home, 'pkg'), lock));
  return chainToken(requestKey, Date.now());
}

/** Founds and starts a network of one company. Its name resolves nowhere unless `host` gives another. */
export async function foundTestNode(folder: string, name: string, host = 'maker.invalid') {
  const order = { home: join(folder, name.toLowerCase()), lock: { passphrase: nodePassphrase, cost: cheapCost }, name, host };
  const context = { signal: new AbortController().signal, ...commandOptions, onProgress: () => undefined };
  await foundNode({ ...order, port: 0, validatorPort: 0 }, () => undefined, context);
  return startTestNode(folder, name, { host });
}

/** Creates or starts the node in `folder/name`, in lower case. It speaks TLS on free ports of 127.0.0.1. */
export async function startTestNode(
  folder: string,
  name: string,
  options: Partial<Parameters<typeof createNode>[0]> = {},
  world = systemWorld,
  metrics?: { host: string; port: number },
) {
  const { home = join(folder, name.toLowerCase()), lock = { passphrase: nodePassphrase, cost: cheapCost } } = options;
  const { card, address } = await createNode({ name, host: '127.0.0.1', port: 0, validatorPort: 0, ...options, home, lock });
  const events: Parameters<ServiceLog>[0][] = [];
  let running: RunningNode | undefined;
  const start = async () => {
    running ??= await startNode({ home, lock, log: (event) => events.push(event), roles: 'inline', world, metrics });
  };
  const stop = async () => {
    await running?.stop();
    running = undefined;
  };
  await start();
  return { name, home, lock, card, address, events, start, stop };
}
