/** Lists proxies across markets. Each market can have different proxies. */
import type { Network, NetworkProxy } from './network-file.ts';

/** Each proxy of these markets once, those of the newest market first. */
export function proxiesOfAll<Proxy extends NetworkProxy>(markets: readonly { readonly proxies: readonly Proxy[] }[]): Proxy[] {
  const listed = markets.toReversed().flatMap(({ proxies }) => proxies);
  return listed.filter((proxy) => proxy === listed.find(({ signingKey }) => signingKey === proxy.signingKey));
}

/** Proxies that serve older markets only. */
export function retiredProxies({ markets, proxies }: Network): NetworkProxy[] {
  return proxiesOfAll(markets).slice(proxies.length);
}

export function everyProxy(network: Network): NetworkProxy[] {
  return [...network.proxies, ...retiredProxies(network)];
}

/** The proxies with which the network began. Their homes are in its folder, and trades of version 1 end with them. */
export function firstProxies(network: Network): Pick<Network, 'proxies' | 'threshold'> {
  const { proxies, threshold } = network.markets[0] ?? network;
  return { proxies, threshold };
}
