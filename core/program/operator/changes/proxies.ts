/**
 * Adds or retires a network's storage nodes (proxies), or changes the threshold, the number of them needed to deliver data
 * (docs/operate/other-set-ups.md#single-services).
 * The market, the smart contract that holds the trades, has a fixed list of proxies, so each change deploys an additional market.
 */

import { assert } from '../../../base/assert.ts';
import { fromHex } from '../../../base/bytes.ts';
import { loopbackHosts } from '../../../base/hosts.ts';
import { storageQuorum } from '../../../base/quorums.ts';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { openOperatorKeys } from '../../../network/company/operator-keys.ts';
import { deployMarket } from '../../../platform/chain/contracts/contract-deployment.ts';
import type { HomeStore } from '../../../platform/home/home-store.ts';
import { FOLLOW_MS } from '../../../platform/network-file/followed-network.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import { refuseChange, requireReachable } from '../../../platform/network-file/proxy-clients.ts';
import { networkAt } from '../../../platform/network-file/renewal.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import { MARKETS_MAX, type Network, type SignedNetwork, type TradeMarket } from '../../../platform/rules/network/network-file.ts';
import { proxiesOfAll } from '../../../platform/rules/network/network-proxies.ts';
import { poll } from '../../../platform/system/polling.ts';
import type { ProxyFile } from '../../storage-node/node-home.ts';
import { type Content, changeNetworkFile, withMarket } from './publishing.ts';

export interface ProxyChange {
  readonly join: readonly ProxyFile[];
  /** The URLs of the proxies to leave out of the new market. */
  readonly retire: readonly string[];
  readonly threshold?: number | undefined;
}

type ProxyGroup = Pick<TradeMarket, 'proxies' | 'threshold'>;

/**
 * Applies the change and distributes the new network file. Safe to repeat.
 * @throws AppError `NETWORK_PLAN_INVALID`, `NETWORK_NOT_UPGRADED`, `AUTHORITIES_WAITING`, `CHAIN_*`, `SERVICE_*`
 */
export async function changeProxies(home: string, lock: DocumentLock, change: ProxyChange): Promise<{ network: Network; isNew: boolean }> {
  return changeNetworkFile(home, lock, async (known, operator) => {
    requireUpgraded(known);
    const group = nextProxies(known, change);
    if (group === null) return null;
    const joining = group.proxies.filter(({ signingKey }) => change.join.some(({ proxy }) => proxy.signingKey === signingKey));
    await requireReachable(known.network, joining);
    const build = async (content: Content) => withMarket(content, await addMarket(known.network, group, operator));
    return { intent: JSON.stringify(group), build };
  });
}

/** Returns the proxies and threshold of the next market, or null if nothing changes. @throws AppError `NETWORK_PLAN_INVALID` */
export function nextProxies({ network }: SignedNetwork, change: ProxyChange): ProxyGroup | null {
  const { retire, threshold = network.threshold } = change;
  const known: ProxyFile['proxy'][] = proxiesOfAll(network.markets);
  for (const url of retire) if (!known.some((proxy) => proxy.url === url)) refuseChange(say`The network has no storage node at ${url}.`);
  const isJoining = (key: string) => change.join.some(({ proxy }) => proxy.signingKey === key);
  const staying = known.slice(0, network.proxies.length).filter(({ url, signingKey }) => !retire.includes(url) || isJoining(signingKey));
  const isLocal = (url: string) => loopbackHosts.includes(new URL(url).hostname);
  for (const { parametersHash, proxy } of change.join) {
    const { url, signingKey, messageKey, account } = proxy;
    if (parametersHash !== network.pkg.parametersHash) refuseChange(say`The storage node at ${url} was made for another network.`);
    if (isLocal(url) && !isLocal(network.pkg.url)) refuseChange(say`Other machines cannot reach the storage node at ${url}.`);
    const isSame = (other: typeof proxy) =>
      other.url === url && other.signingKey === signingKey && other.messageKey === messageKey && other.account === account;
    if (staying.some(isSame)) continue;
    const sharesKey = (other: typeof proxy) => !isSame(other) && (other.signingKey === signingKey || other.account === account);
    if ([...known, ...staying].some(sharesKey) || staying.some((other) => other.url === url))
      refuseChange(say`The storage node at ${url} has the address or a key of another storage node.`);
    staying.push(proxy);
  }
  const keysOf = (proxies: readonly { readonly signingKey: string }[]) => proxies.map(({ signingKey }) => signingKey).join();
  if (threshold === network.threshold && keysOf(staying) === keysOf(network.proxies)) return null;
  if (staying.length > 32) refuseChange(say`A network must have 1 to 32 storage nodes.`);
  if (threshold < 1)
    refuseChange(
      say`The threshold must be between 1 and the number of storage nodes. It says how many storage nodes must work together for a delivery.`,
    );
  if (staying.length < storageQuorum(threshold))
    refuseChange(
      say`If ${threshold} storage nodes must work together for a delivery (the threshold), a network needs at least ${storageQuorum(threshold)} storage nodes.`,
    );
  if (network.markets.length >= MARKETS_MAX) refuseChange(say`A network can have at most ${MARKETS_MAX} markets.`);
  return { threshold, proxies: staying.map((proxy, position) => ({ ...proxy, index: position + 1 })) };
}

/**
 * Deploys a market, and returns the market's entry for the network file.
 * The new market reuses the verifier contract and the circuits, so the proofs that owners have already stored stay valid.
 */
async function addMarket(network: Network, group: ProxyGroup, operator: HomeStore): Promise<TradeMarket> {
  const newest = network.markets.at(-1);
  assert(newest !== undefined, 'the network must have a version 2 market');
  const { treasuryKey } = await openOperatorKeys(operator);
  return withProvider(operator.folder, network, async (provider) => {
    const deployer = { provider, deployerKey: fromHex(treasuryKey), confirmations: network.chain.confirmations };
    const address = await deployMarket(
      { ...deployer, proxies: group.proxies.map(({ account }) => account), threshold: group.threshold },
      { ...network.contracts, groth16Verifier: newest.verifier },
    );
    return { ...newest, ...group, address };
  });
}

/**
 * Waits until the running services have loaded the new network file, or until a timeout expires.
 * Returns the URLs of the services that are offline, or that still have an older file at the timeout.
 */
export async function waitForServiceUpdates(network: Network): Promise<string[]> {
  const signal = AbortSignal.timeout(6 * FOLLOW_MS);
  const behind = [...(network.authorities?.members ?? [network.pkg]), ...network.proxies].map((service) => {
    const ask = async () => {
      const served = await networkAt(service, network, signal);
      if (served === null) return [service.url];
      return served.network.serial >= network.serial ? [] : undefined;
    };
    return poll(ask, { everyMs: 1000, awaited: `${service.url} to load the new network file` });
  });
  return (await Promise.all(behind)).flat();
}
