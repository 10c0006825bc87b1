/** Facts about the certificate authority (CA) that a network file names. */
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

/** Returns the URLs of the services and chain nodes for which clients trust the network's CA. */
export function certifiedUrls(network: Network): string[] {
  const services = [...(network.authorities?.members ?? [network.pkg]), ...everyProxy(network)];
  const urls = services.filter((service) => !('authority' in service)).map(({ url }) => url);
  return [...urls, ...network.chain.rpcUrls].filter((url) => url.startsWith('https:') && new URL(url).hostname === network.authority?.host);
}

/** Members fetch a file with a new CA over unchecked connections, so the validators must prove their answers. */
export function lacksCheckpoint({ chain, checkpoint }: Network): boolean {
  return chain.genesisHash !== null && checkpoint === undefined;
}
