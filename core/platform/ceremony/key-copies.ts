/**
 * Copies the proving keys to a storage node (proxy), which serves them to the members.
 * Also copies the files of finished ceremonies, the procedures in which members jointly created those keys.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { proxyClients } from '../network-file/proxy-clients.ts';
import { ArtifactStore } from '../proving/artifact-store.ts';
import type { CeremonyFile } from '../rules/network/ceremony.ts';
import type { Network } from '../rules/network/network-file.ts';
import { retiredProxies } from '../rules/network/network-proxies.ts';
import { keySources } from './hosts.ts';

/** Lists the proving keys and phase 1 files of the network's ceremonies, newest first. */
export function servedFiles({ markets }: Pick<Network, 'markets'>): CeremonyFile[] {
  return markets
    .toReversed()
    .flatMap(({ ceremony, circuits }) =>
      ceremony ? [...Object.values(circuits).map(({ provingKey }) => provingKey), ceremony.powers] : [],
    );
}

/** Lists the files that members need and `folder` lacks. */
export function missingKeyFiles(folder: string, network: Network): CeremonyFile[] {
  const circuits = [...Object.values(network.circuits), ...(network.quality ?? []).slice(-1).map(({ circuit }) => circuit)];
  const newest = circuits.flatMap(({ witnessCalculator, provingKey }) => [witnessCalculator, provingKey]);
  const files = new Map([...newest, ...servedFiles(network)].map((file) => [file.sha256, file]));
  return [...files.values()].filter(
    ({ sha256, bytes }) => statSync(join(folder, sha256.slice(2)), { throwIfNoEntry: false })?.size !== bytes,
  );
}

/** Downloads the files that `folder` lacks. */
export async function copyKeyFiles(folder: string, network: Network, signal: AbortSignal): Promise<void> {
  const sources = [...keySources(network), ...proxyClients(network, retiredProxies(network))];
  for (const file of missingKeyFiles(folder, network)) await new ArtifactStore(folder, network, sources).file(file, { signal });
}
