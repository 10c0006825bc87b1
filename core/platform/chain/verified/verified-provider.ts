/**
 * An ethers provider for the blockchain of a Vouchsafe network, which does not trust the chain nodes. Its light client, the `follower`,
 * verifies the validators' signatures on blocks. The provider computes results from those blocks and from Merkle proofs of state, and
 * refuses methods that it cannot check (docs/spec/verified-reads.md).
 */
import { makeError } from 'ethers';
import { assert } from '../../../base/assert.ts';
import type { Clock, Random } from '../../../base/ports.ts';
import { RpcError } from '../../../ledger/json-rpc.ts';
import type { ServiceLog } from '../../http/server/http-service.ts';
import { chainNodesOf } from '../../rules/network/network-file.ts';
import { systemClock } from '../../system/system-clock.ts';
import { systemRandom } from '../../system/system-random.ts';
import type { ChainAccess } from '../connection/chain-access.ts';
import { closed } from '../connection/chain-node.ts';
import { ChainProvider, type ConnectedNetwork, type NodeLink } from '../connection/ethers-provider.ts';
import { blockMethods } from './block-methods.ts';
import { forked } from './failures.ts';
import { Follower } from './follower.ts';
import { Hedging } from './hedging.ts';
import type { MethodContext, MethodTable } from './method-table.ts';
import type { Transport } from './nodes.ts';
import { stateMethods } from './state-methods.ts';
import type { TrustStore } from './trust-store.ts';

/** These methods are forwarded to a node without verification, because no decision depends on their results (rule R13). */
const unverifiedMethods = new Set(['eth_sendRawTransaction', 'vouchsafe_status', 'vouchsafe_pace']);

export interface VerifiedOptions {
  /** The only node to ask. */
  readonly rpcUrl?: string | undefined;
  /**
   * Stores the newest verified block between runs.
   * Without a store, verification starts at the network's checkpoint (a trusted block) or at the genesis document.
   */
  readonly trust?: TrustStore | undefined;
  /** Skips the check of TLS certificates. External chains ignore it. */
  readonly acceptsAnyCertificate?: boolean | undefined;
  /** Fetches access tokens, for a network that restricts who may read its chain. */
  readonly access?: ChainAccess | undefined;
  readonly log?: ServiceLog | undefined;
  readonly clock?: Clock | undefined;
  readonly random?: Random | undefined;
}

export class VerifiedProvider extends ChainProvider {
  override readonly follower: Follower;
  readonly #methods: MethodTable;
  readonly #hedging = new Hedging({
    others: () => this.links().filter(({ url }, position) => position > 0 && !this.follower.avoids(url)),
    switchTo: (url) => this.switchTo(url),
  });

  constructor(network: ConnectedNetwork, options: VerifiedOptions = {}) {
    const { authority, nodes, firstBlock } = network;
    const { chainId, genesisHash } = network.chain;
    const { rpcUrl, trust, access, log, acceptsAnyCertificate = false, clock = systemClock, random = systemRandom } = options;
    assert(genesisHash !== null, 'an external chain cannot be verified');
    super(chainNodesOf(network), chainId, { authority, nodes, firstBlock, rpcUrl, acceptsAnyCertificate, access });
    const transport: Transport = {
      links: () => this.links(),
      withFailover: (work) => this.withFailover(work),
      isClosed: () => this.destroyed,
    };
    this.follower = new Follower({ chainId, genesisHash, transport, store: trust, clock, random, log });
    this.follower.setCheckpoint(network.checkpoint);
    const context: MethodContext = {
      follower: this.follower,
      provider: this,
      chainId,
      clock,
      hint: (method, params) => this.#hint(method, params),
    };
    this.#methods = { ...blockMethods(context), ...stateMethods(context) };
  }

  override adopt(network: ConnectedNetwork): void {
    super.adopt(network);
    this.follower.setCheckpoint(network.checkpoint);
  }

  /** Returns the newest block's number, because a block is final as soon as the validators have signed it. */
  override finalizedNumber(): Promise<number> {
    return this.getBlockNumber();
  }

  override async send(method: string, params: unknown[]): Promise<unknown> {
    if (this.destroyed) throw closed();
    if (unverifiedMethods.has(method)) return this.#hint(method, params);
    const handler = this.#methods[method];
    if (handler === undefined) throw makeError(`${method} cannot be verified`, 'UNSUPPORTED_OPERATION', { operation: method });
    try {
      return await handler(params);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      const { code, message, data } = error;
      throw this.getRpcError({ jsonrpc: '2.0', id: 0, method, params }, { id: 0, error: { code, message, data } });
    }
  }

  protected override withFailover<Result>(work: (node: NodeLink) => Promise<Result>): Promise<Result> {
    return this.#hedging.race(super.withFailover(work), work);
  }

  async #hint(method: string, params: readonly unknown[]): Promise<unknown> {
    const { fork } = await this.follower.status();
    if (fork !== null) throw forked(fork);
    return super.send(method, [...params]);
  }
}
