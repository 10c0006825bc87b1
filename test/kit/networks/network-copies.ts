/**
 * Founds each kind of network once in a run, and gives later test files a copy. A copy has the original's keys and contracts, but its own
 * ports and chain. The founding's transactions are sent to that chain again, so its blocks have the time of the test's own clock.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Transaction } from 'ethers';
import { fromHex } from '../../../core/base/bytes.ts';
import { readOperatorKeys } from '../../../core/network/company/operator-keys.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { waitUntilIncluded } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { readServiceDescription, writeServiceDescription } from '../../../core/platform/hosting/service-description.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { type Network, signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { distributeNetworkFile } from '../../../core/program/operator/changes/publishing.ts';
import { createNetwork, type NetworkPlan } from '../../../core/program/operator/founding/creation.ts';
import { runFolder } from '../runner/run-folder.ts';

type Plan = Pick<NetworkPlan, 'home' | 'lock' | 'name' | 'chainId' | 'proxies' | 'threshold' | 'withQualityKey'>;

/** A file's second network of a kind is founded, because its keys must differ from those of the first. */
const usedKinds = new Set<string>();

/**
 * Copies the homes into `plan.home`, if this run has founded such a network. A chain's genesis can then name the operator's account.
 * Returns a function that completes the copy, or founds the network, on the empty chain at `rpcUrl`.
 */
export async function prepareNetwork(plan: Plan): Promise<(rpcUrl: string) => Promise<Network>> {
  const { home, lock, name, chainId, proxies, threshold, withQualityKey = false } = plan;
  const traits = { lock, name, chainId, proxies, threshold, withQualityKey };
  const found = (rpcUrl: string) =>
    createNetwork({ ...traits, home, externalChain: { rpcUrl, confirmations: 0 }, groups: [], firstPort: 0 });
  // The cache decides whether a network gets real or quick proving keys.
  const kind = createHash('sha256')
    .update(JSON.stringify([traits, process.env.XDG_CACHE_HOME]))
    .digest('hex');
  if (runFolder === undefined || usedKinds.has(kind)) return found;
  usedKinds.add(kind);

  const original = join(runFolder, kind);
  if (existsSync(original)) {
    await cp(join(original, 'home'), home, { recursive: true });
    return async (rpcUrl) => {
      await sendTransactions(rpcUrl, chainId, JSON.parse(await readFile(join(original, 'transactions.json'), 'utf8')));
      return moveToFreePorts(plan, rpcUrl);
    };
  }
  return async (rpcUrl) => {
    const network = await found(rpcUrl);
    const partial = await mkdtemp(`${original}-`);
    await mkdir(join(partial, 'home'), { mode: 0o700 });
    // The folder may also hold the test's chain, which a copy must not get.
    const parts = Object.values(networkFolders(home, { proxies, groups: [] })).flat(2);
    for (const part of parts.filter(existsSync)) await cp(part, join(partial, 'home', basename(part)), { recursive: true });
    await writeFile(join(partial, 'transactions.json'), JSON.stringify(await readTransactions(rpcUrl, chainId)));
    await rename(partial, original).catch((error: unknown) => {
      // Another worker may have founded the same kind at the same time.
      if (!existsSync(original)) throw error;
    });
    return network;
  };
}

/** Returns all transactions of a chain, oldest first. */
async function readTransactions(rpcUrl: string, chainId: number): Promise<string[]> {
  const provider = new ChainProvider([rpcUrl], chainId);
  try {
    const all = [];
    const newest = await provider.getBlockNumber();
    for (let height = 1; height <= newest; height++) all.push(...((await provider.getBlock(height, true))?.prefetchedTransactions ?? []));
    return all.map((transaction) => Transaction.from(transaction).serialized);
  } finally {
    provider.destroy();
  }
}

async function sendTransactions(rpcUrl: string, chainId: number, transactions: readonly string[]): Promise<void> {
  const provider = new ChainProvider([rpcUrl], chainId);
  try {
    for (const transaction of transactions) await waitUntilIncluded(provider, await provider.send('eth_sendRawTransaction', [transaction]));
  } finally {
    provider.destroy();
  }
}

/** Gives the services of a copy new ports, and signs a network file that lists them and `rpcUrl`. */
async function moveToFreePorts({ home, lock, proxies }: Plan, rpcUrl: string): Promise<Network> {
  const folders = networkFolders(home, { proxies, groups: [] });
  const services = [folders.pkg, ...folders.proxies];
  const urls = new Map<string, string>();
  for (const [position, port] of (await freePorts(services.length)).entries()) {
    const service = services[position] as string;
    const description = await readServiceDescription(service);
    urls.set(`http://127.0.0.1:${description.listen.port}`, `http://127.0.0.1:${port}`);
    await writeServiceDescription(service, { ...description, listen: { ...description.listen, port } });
  }
  const content = JSON.parse((await networkIn(home)).text, (_, value) => urls.get(value) ?? value).network;
  content.chain.rpcUrls = [rpcUrl];
  const { networkKey } = await readOperatorKeys(home, lock);
  return distributeNetworkFile(home, signNetworkFile(content, fromHex(networkKey)));
}
