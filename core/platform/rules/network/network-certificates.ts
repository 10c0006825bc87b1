/**
 * The network file, which lists a network's services, also names the private certificate authorities (CAs) that clients trust for TLS: one
 * for the network, and optionally one for each company's node. These functions find out which CA applies to which URL.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { toHex, utf8 } from '../../../base/bytes.ts';
import type { Network, NetworkAuthority } from './network-file.ts';
import { everyProxy } from './network-proxies.ts';
import { signerCode } from './signer-code.ts';

export function isSameIssuer(left: NetworkAuthority | undefined, right: NetworkAuthority | undefined): boolean {
  return left?.host === right?.host && left?.certificate === right?.certificate;
}

/** Returns a fingerprint that two operators can compare in a phone call. */
export function issuerCode({ certificate }: NetworkAuthority): string {
  return signerCode(toHex(sha256(utf8(certificate))));
}

/**
 * Returns the CA that clients trust for a chain endpoint.
 * If two nodes have the same URL, the later entry wins, because a new node can take over the URL of a leaving one.
 */
export function issuerAt({ authority, nodes }: Pick<Network, 'authority' | 'nodes'>, url: string): NetworkAuthority | undefined {
  const origin = URL.parse(url)?.origin;
  return nodes?.findLast((node) => node.url === origin)?.authority ?? authority;
}

/** Returns the chain endpoints that use the network's own CA. */
export function unpinnedEndpoints(network: Pick<Network, 'chain' | 'authority' | 'nodes'>): string[] {
  return network.chain.rpcUrls.filter((url) => isSameIssuer(issuerAt(network, url), network.authority));
}

/** Returns the URLs of the services and chain nodes for which clients trust the network's CA. */
export function certifiedUrls(network: Network): string[] {
  const services = [...(network.authorities?.members ?? [network.pkg]), ...everyProxy(network)];
  const urls = services.filter((service) => !('authority' in service)).map(({ url }) => url);
  return [...urls, ...unpinnedEndpoints(network)].filter(
    (url) => url.startsWith('https:') && new URL(url).hostname === network.authority?.host,
  );
}

/**
 * Whether the network runs its own chain, but its file has no checkpoint, the block from which clients verify the chain.
 * A change of the CA needs one: members fetch the new file over unchecked connections, where anybody can pose as a chain node.
 */
export function lacksCheckpoint({ chain, checkpoint }: Network): boolean {
  return chain.genesisHash !== null && checkpoint === undefined;
}
