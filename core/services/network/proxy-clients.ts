/** Creates clients for a network's proxies. If another company runs a proxy, that proxy may have its own certificate authority. */
import { ProxyClient } from '../../adapters/http/clients/proxy.ts';
import { pseudonymSigner, type RequestSigner } from '../../adapters/http/request-signature.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import type { Network, NetworkProxy } from '../../sharing/network-file.ts';

/** Without `keys`, the clients can send only unsigned requests. */
export function proxyClients(network: Network, proxies: readonly NetworkProxy[], keys?: PseudonymKeys, clock = systemClock): ProxyClient[] {
  return proxies.map((proxy) => proxyClient(network, proxy, keys && pseudonymSigner(keys), clock));
}

export function proxyClient(network: Network, proxy: NetworkProxy, signer?: RequestSigner, clock = systemClock): ProxyClient {
  const { url, index, signingKey, authority = network.authority } = proxy;
  return new ProxyClient({ url, authority, index, signingKey, clock, random: systemRandom, ...(signer && { signer }) });
}
