/**
 * Makes the app run all validators of a network in one process, with one shared ledger (docs/spec/ledger.md#the-shared-ledger).
 * The app normally starts one process for each group. Each of them verifies and executes every block, which is a quarter of a test's work.
 * The validators keep their keys, ports and groups on the chain, so members see the same network and the same consensus.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';

/** Changes the data folder of an app that has quit. It lists all validators of the first network as the homes of the first process. */
export function colocateValidators(userData: string): void {
  const file = join(userData, 'installation.json');
  const installation = JSON.parse(readFileSync(file, 'utf8'));
  const [network] = installation.state.networks;
  const folder = join(userData, 'networks', network.id);
  const oldHomes = networkFolders(folder, network).validators.flat();
  network.groups = [oldHomes.length];
  const newHomes = networkFolders(folder, network).validators.flat();
  for (const [index, newHome] of newHomes.entries()) if (!oldHomes.includes(newHome)) renameSync(oldHomes[index] as string, newHome);
  writeFileSync(file, JSON.stringify(installation));
}
