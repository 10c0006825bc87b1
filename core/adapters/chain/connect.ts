/** Chooses how far a connection believes the nodes of a network (docs/spec/verified-reads.md). */
import { chainNodesOf } from '../../sharing/network-file.ts';
import { AgreeingProvider } from './agreeing-provider.ts';
import { ChainProvider, type ConnectedNetwork } from './ethers-provider.ts';
import { type VerifiedOptions, VerifiedProvider } from './verified/verified-provider.ts';

export type { ConnectedNetwork };

export interface ConnectOptions extends VerifiedOptions {
  /** Sends concurrent requests to an external chain as one batch. */
  readonly batches?: boolean | undefined;
}

/** Connects to the network's nodes, or only to `rpcUrl`. */
export function providerOf(network: ConnectedNetwork, options: ConnectOptions = {}): ChainProvider {
  const { chain, authority, nodes, firstBlock } = network;
  if (chain.genesisHash !== null) return new VerifiedProvider(network, options);
  const { rpcUrl, batches } = options;
  // A company trusts its own node. Other connections can start to compare answers with the next network file.
  const Provider = rpcUrl === undefined ? AgreeingProvider : ChainProvider;
  const provider = new Provider(chainNodesOf(network), chain.chainId, { authority, nodes, firstBlock, batches, rpcUrl });
  provider.adopt(network);
  return provider;
}
