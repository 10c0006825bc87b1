/** Facts about the certificate authorities (CAs) that a network file names. */
import { sha256 } from '@noble/hashes/sha2.js';
import { toHex, utf8 } from '../base/bytes.ts';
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

/** Returns the CA that clients trust for a chain endpoint. A successor can have the URL of a leaving node, so the later entry wins. */
export function issuerAt({ authority, nodes }: Pick<Network, 'authority' | 'nodes'>, url: string): NetworkAuthority | undefined {
  const origin = URL.parse(url)?.origin;
  return nodes?.findLast((node) => node.url === origin)?.authority ?? authority;
}

/** Returns the chain endpoints that need no pin from `nodes`. Released members know no such pins. */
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

/** Members fetch a file with a new CA over unchecked connections, so the validators must prove their answers. */
export function lacksCheckpoint({ chain, checkpoint }: Network): boolean {
  return chain.genesisHash !== null && checkpoint === undefined;
}
