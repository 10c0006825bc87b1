/**
 * Copies the proving keys to a storage node (proxy), which serves them to the members.
 * Also copies the files of finished ceremonies, the procedures in which members jointly created those keys.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { proxyClients } from '../network-file/proxy-clients.ts';
import { ArtifactStore } from '../proving/artifact-store.ts';
import type { CeremonyFile } from '../rules/network/ceremony.ts';
import type { Network, QualityKeys, TradeMarket } from '../rules/network/network-file.ts';
import { retiredProxies } from '../rules/network/network-proxies.ts';
import { keySources } from './hosts.ts';

/** Lists the files of the network's ceremonies: those of the markets, newest first, and then those of the keys for quality tests. */
export function servedFiles({ markets, quality = [] }: Pick<Network, 'markets' | 'quality'>): CeremonyFile[] {
  return [...markets.toReversed(), ...quality.toReversed()].flatMap(ceremonyFilesOf);
}

/** Lists the proving keys and the phase 1 file. A key for quality tests also brings its witness program, which may be new to the network. */
export function ceremonyFilesOf(keys: TradeMarket | QualityKeys): CeremonyFile[] {
  if (keys.ceremony === undefined) return [];
  if ('circuit' in keys) return [keys.circuit.witnessCalculator, keys.circuit.provingKey, keys.ceremony.powers];
  return [...Object.values(keys.circuits).map(({ provingKey }) => provingKey), keys.ceremony.powers];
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
