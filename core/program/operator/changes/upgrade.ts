/**
 * Upgrades a version 1 network by deploying a version 2 market, the smart contract that holds trades, and by adding storage nodes (proxies)
 * if needed. The existing contracts do not change, and open trades finish on the old market.
 * Invariant: the upgrade writes the new network file last. After an interruption, the next run starts from the beginning.
 * At worst, unused contracts remain on the chain.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Wallet } from 'ethers';
import { AppError, fallBackTo } from '../../../base/app-error.ts';
import { fromHex, type Hex, utf8 } from '../../../base/bytes.ts';
import { storageQuorum } from '../../../base/quorums.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { inOperatorHome, openOperatorKeys } from '../../../network/company/operator-keys.ts';
import { JUDGE_WEI, networkCircuits } from '../../../network/founding/deployment.ts';
import { rawContent } from '../../../network/rules/changes/list.ts';
import { deployNextMarket } from '../../../platform/chain/contracts/contract-deployment.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { sendAndWait } from '../../../platform/chain/transactions/ethers-transaction-sender.ts';
import { ProxyClient } from '../../../platform/clients/proxy.ts';
import { homeDocuments } from '../../../platform/home/home-documents.ts';
import { HomeStore } from '../../../platform/home/home-store.ts';
import { closing, withDocuments } from '../../../platform/hosting/open-home.ts';
import { readServiceDescription, writeServiceDescription } from '../../../platform/hosting/service-description.ts';
import { addressFor } from '../../../platform/http/server/http-service.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import { makeMissingCircuits } from '../../../platform/proving/circuit-artifacts.ts';
import {
  type Network,
  type NetworkContent,
  readNetworkFile,
  signNetworkFile,
  type TradeMarket,
} from '../../../platform/rules/network/network-file.ts';
import { writeFileAtomically } from '../../../platform/system/atomic-file.ts';
import { freePorts } from '../../../platform/system/free-ports.ts';
import { systemClock } from '../../../platform/system/system-clock.ts';
import { systemRandom } from '../../../platform/system/system-random.ts';
import { textFile } from '../../../platform/system/text-file.ts';
import { marketCircuits } from '../../../proofs/conditions/statements.ts';
import type { VerifyingKey } from '../../../proofs/verifying-key.ts';
import { listedProxyKeys } from '../../../trade/storage-node/state.ts';

type MarketProxy = TradeMarket['proxies'][number];

interface Upgrade {
  /** Folder of the network. */
  readonly home: string;
  readonly lock: DocumentLock;
  readonly onStep?: (step: Sentence) => void;
  /** Reports progress while the upgrade builds missing proving keys. Keys are built only when the program runs from a source checkout. */
  readonly onProvingKeys?: (text: string) => void;
}

/** Whether the network in the folder `home` has a version 2 market. */
export async function isUpgraded(home: string): Promise<boolean> {
  return (await networkOf(home)).network.markets.length > 0;
}

async function networkOf(home: string): Promise<{ readonly network: Network; readonly content: NetworkContent }> {
  const text = await textFile(join(home, 'network.json'), say`the file of the network`);
  return { network: readNetworkFile(text).network, content: rawContent(text) };
}

/**
 * Upgrades the network, whose chain must be running. Safe to repeat.
 * The key service (PKG) and the proxies read the new network file at their next start.
 * @throws AppError `NETWORK_PROXIES_FEW`, `CHAIN_*`, `SERVICE_*`
 */
export async function upgradeNetwork({ home, lock, onStep, onProvingKeys = () => undefined }: Upgrade): Promise<Network> {
  const { network, content } = await networkOf(home);
  if (content.version !== 1) return network;
  const proxies = await prepareProxies(home, lock, network);
  const { threshold } = network;
  if (proxies.length < storageQuorum(threshold))
    throw new AppError('NETWORK_PROXIES_FEW', {
      what: say`The network has ${proxies.length} storage nodes, which is too few for the upgrade. Because ${threshold} must work together for a delivery (the threshold), version 2 needs ${storageQuorum(threshold)}.`,
      consequence: 'Nothing was changed. The network works as before.',
      remedy: 'Make a new network with more storage nodes.',
    });
  await makeMissingCircuits(marketCircuits, onProvingKeys);
  const circuits = await networkCircuits(join(home, 'artifacts'), onStep ?? (() => undefined));
  return inOperatorHome(home, lock, async (operator) => {
    const { treasuryKey, networkKey } = await openOperatorKeys(operator);
    const { contracts, pkg } = network;
    return withProvider(home, network, async (provider) => {
      if ((await withChainErrors(() => provider.getBalance(pkg.enrolmentAddress))()) < JUDGE_WEI)
        await sendAndWait(provider, new Wallet(treasuryKey, provider), { to: pkg.enrolmentAddress, value: JUDGE_WEI }, 0);
      const deployed = await deployNextMarket(
        {
          provider,
          deployerKey: fromHex(treasuryKey),
          verifyingKeys: Object.fromEntries(Object.entries(circuits).map(([name, entry]) => [name, entry.verifyingKey as VerifyingKey])),
          proxies: proxies.map(({ account }) => account),
          threshold,
          ...(onStep ? { onStep } : {}),
        },
        contracts,
      );
      const market: TradeMarket = {
        version: 2,
        address: deployed.tradeMarket,
        verifier: deployed.groth16Verifier,
        circuits,
        threshold,
        proxies,
      };
      const text = signNetworkFile(
        { ...content, version: 2, serial: 1, contracts: { ...content.contracts, markets: [market] } },
        fromHex(networkKey),
      );
      await writeEverywhere(home, proxies.length, text);
      onStep?.(say`signed network file`);
      return readNetworkFile(text).network;
    });
  });
}

/**
 * Writes the network file to all local services.
 * The copy in the network's own folder is written last, because that copy marks the upgrade as done.
 */
async function writeEverywhere(home: string, proxies: number, text: string): Promise<void> {
  const services = ['pkg', ...Array.from({ length: proxies }, (_, position) => `proxy-${position + 1}`)];
  for (const service of services)
    if (existsSync(join(home, service))) await writeFileAtomically(join(home, service, 'network.json'), utf8(text));
  await writeFileAtomically(join(home, 'network.json'), utf8(text));
}

/**
 * Returns the proxies with their chain accounts. If every proxy has its data folder (its home) inside `home`, also adds proxies until there
 * are (2 * threshold). The threshold is the number of proxies needed to deliver data, and an offer needs signed promises from (2 *
 * threshold - 1) of them. With one proxy more, owners can still make offers while one proxy is offline.
 */
async function prepareProxies(home: string, lock: DocumentLock, network: Network): Promise<MarketProxy[]> {
  const folderOf = (index: number) => join(home, `proxy-${index}`);
  const proxies: MarketProxy[] = [];
  for (const proxy of network.proxies) proxies.push({ ...proxy, account: await accountOf(folderOf(proxy.index), lock, proxy) });
  if (!network.proxies.every(({ index }) => existsSync(folderOf(index)))) return proxies;
  while (proxies.length < 2 * network.threshold)
    proxies.push(await createAdditionalProxy(folderOf(1), folderOf(proxies.length + 1), lock, proxies.length + 1));
  return proxies;
}

/** Reads the account from the proxy's home. If the proxy is running or is on another machine, asks the proxy over HTTP instead. */
async function accountOf(folder: string, lock: DocumentLock, { url, index, signingKey }: Network['proxies'][number]): Promise<Hex> {
  const store = existsSync(folder) ? await HomeStore.open(folder, lock).catch(fallBackTo(undefined, 'HOME_IN_USE')) : undefined;
  if (store !== undefined) return (await closing(store, () => listedProxyKeys(homeDocuments(store)))).account;
  return new ProxyClient({ url, index, signingKey, clock: systemClock, random: systemRandom }).account();
}

/** Creates the home of an additional proxy on the same host as the first proxy. */
async function createAdditionalProxy(first: string, folder: string, lock: DocumentLock, index: number): Promise<MarketProxy> {
  const { listen } = await readServiceDescription(first);
  const [port] = await freePorts(1);
  const publicHosts = listen.publicHosts?.map((host) => host.replace(/:\d+$/, `:${port}`));
  const own = { ...listen, port: port as number, ...(publicHosts ? { publicHosts } : {}) };
  return withDocuments(HomeStore.openOrCreate(folder, lock), async (documents) => {
    const keys = await listedProxyKeys(documents);
    await writeServiceDescription(folder, { version: 1, service: 'proxy', listen: own, artifactsFolder: '../artifacts' });
    return { index, url: addressFor(own), ...keys };
  });
}
