/**
 * Lists a network's storage nodes, which the code calls proxies. A network can have several market contracts, of which new trades use the
 * newest, and each market has its own list of proxies. These functions combine those lists.
 */
import type { Network, NetworkProxy, TradeMarket } from './network-file.ts';

/** Returns the proxies of these markets without duplicates. The proxies of the newest market come first. */
export function proxiesOfAll<Proxy extends NetworkProxy>(markets: readonly { readonly proxies: readonly Proxy[] }[]): Proxy[] {
  const listed = markets.toReversed().flatMap(({ proxies }) => proxies);
  return listed.filter((proxy) => proxy === listed.find(({ signingKey }) => signingKey === proxy.signingKey));
}

/** Returns the proxies that may have the files of a market's offers: its own in their order, and then those of later markets. */
export function holdersOf(markets: readonly TradeMarket[], address: string): NetworkProxy[] {
  const [own, ...later] = markets.slice(markets.findIndex((market) => market.address === address));
  return own === undefined ? [] : proxiesOfAll([...later, own]);
}

/** Returns the proxies that serve only older markets. */
export function retiredProxies({ markets, proxies }: Network): NetworkProxy[] {
  return proxiesOfAll(markets).slice(proxies.length);
}

export function everyProxy(network: Network): NetworkProxy[] {
  return [...network.proxies, ...retiredProxies(network)];
}

/**
 * Returns the network's original proxies.
 * The homes of these proxies are in the network's folder.
 */
export function firstProxies(network: Network): Pick<Network, 'proxies' | 'threshold'> {
  const { proxies, threshold } = network.markets[0] ?? network;
  return { proxies, threshold };
}
