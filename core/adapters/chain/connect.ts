/** Chooses how far a connection believes the nodes of a network. */

import type { Clock, Random } from '../../base/ports.ts';
import { chainNodesOf } from '../../sharing/network-file.ts';
import type { ServiceLog } from '../http/server/http-service.ts';
import { ChainProvider, type ConnectedNetwork } from './ethers-provider.ts';
import type { TrustStore } from './verified/trust-store.ts';

interface VerifiedOptions {
  /** The only node to ask. */
  readonly rpcUrl?: string | undefined;
  /** Where the home keeps its anchor. Without it, trust starts at the checkpoint or the genesis document. */
  readonly trust?: TrustStore | undefined;
  /** Skips the check of TLS certificates, and makes proofs of state compulsory. External chains ignore it. */
  readonly acceptsAnyCertificate?: boolean | undefined;
  readonly log?: ServiceLog | undefined;
  readonly clock?: Clock | undefined;
  readonly random?: Random | undefined;
}

export type { ConnectedNetwork };

export interface ConnectOptions extends VerifiedOptions {
  /** Sends concurrent requests to an external chain as one batch. */
  readonly batches?: boolean | undefined;
}

/** Connects to the network's nodes, or only to `rpcUrl`. */
export function providerOf(network: ConnectedNetwork, options: ConnectOptions = {}): ChainProvider {
  const { chain, authority, firstBlock } = network;
  const { rpcUrl, batches } = options;
  return new ChainProvider(chainNodesOf(network), chain.chainId, { authority, firstBlock, batches, rpcUrl });
}
