/** Lists the addresses in a network file, and declares what a member's home remembers about them (docs/spec/chain-access.md). */
import { z } from 'zod';
import { bareHost } from '../../../base/hosts.ts';
import { singleDocument } from '../documents/documents.ts';
import type { Network } from './network-file.ts';

export const addressRecordSchema = z.object({
  version: z.literal(1),
  /** The URLs of the home's first file. While the network is private, each later file takes its place. */
  firstUrls: z.array(z.string()),
  /** The addresses, as `host:port`, that later files have added to `firstUrls`. */
  laterAddresses: z.array(z.string()).optional(),
  /** The hosts of that file's authorities and storage nodes. */
  serviceHosts: z.array(z.string()),
  /** The hosts that have shown a valid certificate at a private address. */
  internalHosts: z.array(z.string()),
  /** The addresses that the member has allowed, as `host:port`. */
  allowed: z.array(z.string()),
});
export type AddressRecord = z.infer<typeof addressRecordSchema>;
export const addressesDocument = singleDocument('network-addresses', addressRecordSchema);

export function firstRecord(network: Network): AddressRecord {
  const serviceHosts = [...new Set(servicesOf(network).map(({ url }) => endpointOf(url).host))];
  return { version: 1, firstUrls: urlsOf(network), serviceHosts, internalHosts: [], allowed: [] };
}

/** Returns the services from which a member fetches later network files. */
export function servicesOf({ authorities, pkg, proxies, authority }: Network) {
  return [...(authorities?.members ?? [pkg]), ...proxies].map((service) => ({ authority, ...service }));
}

/** Returns all URLs except those of the chain. */
export function serviceUrlsOf(network: Network): string[] {
  const { pkg, markets, nodes = [] } = network;
  return [pkg, ...servicesOf(network), ...markets.flatMap(({ proxies }) => proxies), ...nodes].map(({ url }) => url);
}

export function urlsOf(network: Network): string[] {
  return [...new Set([...serviceUrlsOf(network), ...network.chain.rpcUrls])];
}

export function endpointOf(url: string): { readonly host: string; readonly port: number } {
  const { hostname, port, protocol } = new URL(url);
  return { host: bareHost(hostname), port: Number(port || (protocol === 'https:' ? 443 : 80)) };
}
