/**
 * Finds a closed network's new addresses and pinned root certificates after they have changed (docs/spec/chain-access.md).
 * Reading a closed network's chain needs an access token, which must not travel over a connection with an unchecked certificate.
 * So this module takes the new values from a response that an already known authority (one company's key service) has signed.
 */

import { say } from '../../base/sentence.ts';
import { ServiceConnection } from '../http/connection/service-connection.ts';
import { askFirst } from '../http/connection/several-hosts.ts';
import { isServedBy, servedNetworkPath, servedNetworkSchema } from '../rules/chain/chain-access.ts';
import { type AuthorityCard, NETWORK_FILE_BYTES_MAX, type Network, readNetworkFile } from '../rules/network/network-file.ts';
import type { AddressRules } from './address-rules.ts';

/**
 * Returns `known` with the addresses and certificates that one of its authorities has signed, or undefined.
 * `claimed` is untrusted, and only says where to ask.
 * One authority's signature is enough for us to request a token there, because that company can read the chain anyway.
 */
export async function withEndorsedNodes(
  known: Network,
  claimed: Network,
  { signal, addresses }: { readonly signal?: AbortSignal | undefined; readonly addresses?: Pick<AddressRules, 'admit'> },
): Promise<Network | undefined> {
  const ask = async ({ url, authority = claimed.authority }: AuthorityCard, ended: AbortSignal) => {
    const request = { method: 'GET', path: servedNetworkPath, responseBytesMax: 2 * NETWORK_FILE_BYTES_MAX, signal: ended };
    const connection = new ServiceConnection({ url, authority, acceptsAnyCertificate: true, serviceName: say`network` });
    const served = await connection.requestJson(request, servedNetworkSchema);
    if (!isServedBy(known, served)) return null;
    const { network } = readNetworkFile(served.file);
    // An older file may pin a certificate that was stolen since.
    return network.serial >= known.serial ? network : null;
  };
  const { found } = await askFirst(claimed.authorities?.members ?? [], ask, { signal });
  const { chain, checkpoint } = known;
  if (found === null || chain.genesisHash === null) return undefined;
  await addresses?.admit(found);
  return {
    ...known,
    authority: found.authority,
    nodes: found.nodes,
    chain: { ...chain, rpcUrls: found.chain.rpcUrls },
    // Always set a checkpoint, because the chain nodes must then prove their responses.
    checkpoint: checkpoint ?? { height: 0, hash: chain.genesisHash },
  };
}
