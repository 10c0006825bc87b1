/** Set-up for harnesses that run the story (the demo trade): a network on free ports and a small data file. */
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { ServiceName } from '../../../core/platform/hosting/service-description.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { cheapCost } from '../runner/cheap-passphrase.ts';
import { workerPorts } from '../runner/ports.ts';

const sample = new URL('../../../resources/sample/machine-temperature.csv', import.meta.url);
const chainId = 76_402;
const { first: portsFrom, count: portsPerWorker } = workerPorts(10_000, 17_000);
const portsTo = portsFrom + portsPerWorker;

/** The homes of the services that run together in one process. These services are all of the same kind. */
export interface ServiceHomes {
  readonly name: string;
  readonly kind: ServiceName;
  readonly homes: readonly string[];
}

/** Four groups of three validators. */
const groups = [3, 3, 3, 3];
const validators = groups.reduce((total, members) => total + members, 0);
export const storyShape = { proxies: 4, groups };
/** The number of services: the PKG, the proxies and the validators. */
export const storyServices = 1 + storyShape.proxies + validators;

/**
 * Creates a network in `folder`/network, with twelve validators, the PKG, and four proxies with a threshold of two. `services` has one
 * entry for each process to start. The validators of a group share one process.
 */
export async function createStoryNetwork(
  folder: string,
  passphrase: string,
  { withQualityKey = false } = {},
): Promise<{ network: Network; services: ServiceHomes[] }> {
  const home = join(folder, 'network');
  const network = await createNetwork({
    home,
    lock: { passphrase, cost: cheapCost },
    name: 'Test network',
    chainId,
    ...storyShape,
    threshold: 2,
    withQualityKey,
    // One port for the PKG, one per proxy and two per validator.
    firstPort: await freePortsInARow(1 + storyShape.proxies + 2 * validators),
  });
  const folders = networkFolders(home, storyShape);
  const services: ServiceHomes[] = [
    ...folders.validators.map((homes, group) => ({ name: `group ${group + 1}`, kind: 'validator' as const, homes })),
    { name: 'PKG', kind: 'pkg', homes: [folders.pkg] },
    ...folders.proxies.map((proxy, position) => ({ name: `proxy ${position + 1}`, kind: 'proxy' as const, homes: [proxy] })),
  ];
  return { network, services };
}

/** Copies the line of column titles and the first `rows` rows of the sample CSV file to `path`. */
export async function writeSampleRows(path: string, rows: number): Promise<void> {
  const lines = (await readFile(sample, 'utf8')).split('\n', rows + 1);
  await writeFile(path, `${lines.join('\n')}\n`);
}

/** Finds `count` consecutive free ports, and returns the lowest of them. The search starts at the port `from`. */
export async function freePortsInARow(
  count: number,
  from = portsFrom + ((process.pid * count) % Math.floor((portsTo - portsFrom) / 2)),
): Promise<number> {
  for (let first = from; first + count < portsTo; first += count) {
    const free = await Promise.all(Array.from({ length: count }, (_, offset) => isFree(first + offset)));
    if (free.every(Boolean)) return first;
  }
  throw new Error(`no ${count} free ports in a row between ${portsFrom} and ${portsTo}`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
