/** Finds the new pins of a closed network, whose chain cannot be read over an unchecked connection (docs/spec/chain-access.md). */
import { askFirst } from '../../adapters/http/connection/several-hosts.ts';
import { say } from '../../base/sentence.ts';
import { isServedBy, servedNetworkPath, servedNetworkSchema } from '../../sharing/chain-access.ts';
import { NETWORK_FILE_BYTES_MAX, type Network, readNetworkFile } from '../../sharing/network-file.ts';
import { connectTo } from './service-connection.ts';

/**
 * Returns `known` with the addresses and pins that one of its authorities has signed, or undefined. `claimed` only says where to ask.
 * One authority's word is enough to send it a request for a token, because that company can read the chain anyway.
 */
export async function withEndorsedNodes(known: Network, claimed: Network, signal?: AbortSignal): Promise<Network | undefined> {
  const ask = async ({ url }: { readonly url: string }, ended: AbortSignal) => {
    const request = { method: 'GET', path: servedNetworkPath, responseBytesMax: 2 * NETWORK_FILE_BYTES_MAX, signal: ended };
    const served = await connectTo({ url, acceptsAnyCertificate: true }, say`network`).requestJson(request, servedNetworkSchema);
    if (!isServedBy(known, served)) return null;
    const { network } = readNetworkFile(served.file);
    // An older file may pin a certificate that was stolen since.
    return network.serial >= known.serial ? network : null;
  };
  const { found } = await askFirst(claimed.authorities?.members ?? [], ask, { signal });
  const { chain, checkpoint } = known;
  if (found === null || chain.genesisHash === null) return undefined;
  return {
    ...known,
    authority: found.authority,
    nodes: found.nodes,
    chain: { ...chain, rpcUrls: found.chain.rpcUrls },
    // A checkpoint makes proofs compulsory.
    checkpoint: checkpoint ?? { height: 0, hash: chain.genesisHash },
  };
}
