/**
 * Defines the processes with which the app runs a node, which is one company's part of a network. There is a manager, and one process for
 * each role: the front (the port to which members connect), the validators, the authority and the storage. Only the manager gets the app's
 * master key, the sealing key. The manager gives each role the keys of its own folders, so a role can restart while the app is locked.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { tryParseJson } from '../../../core/base/json.ts';
import type { RoleName } from '../../../core/network/company/node-folder.ts';
import type { ServiceKind } from '../../views.ts';
import type { UserFolders } from '../folders.ts';
import type { ServicePlan, Services } from '../services/supervisor.ts';

interface NodePorts {
  readonly services: Services;
  key(): Uint8Array;
  onEvent(service: string, event: string, value: unknown): void;
}

/**
 * Returns whether `home` is a node's folder.
 * We do not import this check from the node's module, which would load cryptography into the main process.
 */
export function holdsNode(home: string): boolean {
  return existsSync(join(home, 'node.json'));
}

/** Returns whether `home` holds a node that runs its network without other companies. This repeats `isAloneIn` from the node's module. */
export function holdsLoneNode(home: string): boolean {
  const file = join(home, 'validators', 'founded.json');
  return existsSync(file) && z.object({ isAlone: z.literal(true) }).safeParse(tryParseJson(readFileSync(file, 'utf8'))).success;
}

/** Returns the folders of the nodes that members can reach now, because their front is running. */
export function runningNodes(services: Pick<Services, 'views'>, appFolders: UserFolders): string[] {
  const fronts = services.views().filter(({ kind, state }) => kind === 'front' && state === 'running');
  return fronts.flatMap(({ belongsTo }) => (belongsTo === null ? [] : appFolders.network(belongsTo)));
}

export function storageNumbersIn(home: string): number[] {
  return readdirSync(home).flatMap((name) => /^proxy-(\d+)$/.exec(name)?.slice(1).map(Number) ?? []);
}

/** Describes a process without peers. `belongsTo` is null for a validator that has joined a network. */
export function networkService(
  belongsTo: string | null,
  onEvent: NodePorts['onEvent'],
  kind: ServiceKind,
  id: string,
  configuration: () => unknown,
): ServicePlan {
  return { id, kind, belongsTo, configuration, peers: [], onEvent: (event, value) => onEvent(id, event, value) };
}

/** Returns the processes in the order of their start. */
export function nodeServices(networkId: string, home: string, { services, key, onEvent }: NodePorts): ServicePlan[] {
  const manager = `manager-${networkId}`;
  const roleService = (role: RoleName, kind: ServiceKind, id: string): ServicePlan => ({
    ...networkService(networkId, onEvent, kind, id, () => null),
    program: 'node-role',
    handlers: { launch: () => services.call(manager, 'launch', role) },
  });
  return [
    networkService(networkId, onEvent, 'manager', manager, () => ({ home, key: key() })),
    roleService('front', 'front', `front-${networkId}`),
    roleService('validators', 'validator', `validator-${networkId}-1`),
    roleService('authority', 'pkg', `pkg-${networkId}`),
    roleService('storage', 'proxy', `proxy-${networkId}-1`),
  ];
}
