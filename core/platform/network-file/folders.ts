/**
 * Defines the layout of a network's folder, which contains the homes of the operator, the validators, the key service (`pkg`) and the
 * storage nodes (proxies).
 */
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { groupMembersMin, groupsMin } from '../../consensus/limits.ts';

export const smallestGroups: readonly number[] = new Array<number>(groupsMin).fill(groupMembersMin);

/** The number of proxies and validators in a network. */
export interface NetworkShape {
  readonly proxies: number;
  /** Number of validators in each group; empty on an external chain. */
  readonly groups: readonly number[];
}

export function networkFolders(home: string, { proxies, groups }: NetworkShape) {
  return {
    operator: join(home, 'operator'),
    genesis: join(home, 'genesis.json'),
    validators: groups.map((members, group) =>
      Array.from({ length: members }, (_, member) => join(home, `validator-${group + 1}-${member + 1}`)),
    ),
    pkg: join(home, 'pkg'),
    proxies: Array.from({ length: proxies }, (_, position) => join(home, `proxy-${position + 1}`)),
    artifacts: join(home, 'artifacts'),
    networkFile: join(home, 'network.json'),
  };
}

/**
 * Returns the folder of the proving keys. `stored` is the path of that folder, relative to the proxy's home.
 * The path may be out of date if an older version of Vouchsafe stored it.
 * If the path does not exist, the function therefore looks for a folder of the same name next to the home.
 */
export function artifactsOf(home: string, stored: string): string {
  const folder = resolve(home, stored);
  const beside = resolve(home, '..', basename(stored));
  return !existsSync(folder) && existsSync(beside) ? beside : folder;
}

export const networkFileName = 'network.json';
