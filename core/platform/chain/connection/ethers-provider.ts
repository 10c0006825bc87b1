/**
 * An Ethereum JSON-RPC connection to a chain, with failover between its nodes. This class trusts the responses.
 * Its subclasses verify them, or compare those of several nodes.
 */

import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import {
  Network as EthersNetwork,
  getBigInt,
  isError,
  JsonRpcProvider,
  type JsonRpcResult,
  makeError,
  type PerformActionRequest,
} from 'ethers';
import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { notifySlowService } from '../../http/connection/slow-services.ts';
import { issuerAt } from '../../rules/network/network-certificates.ts';
import { chainNodesOf, type Network } from '../../rules/network/network-file.ts';
import { systemClock } from '../../system/system-clock.ts';
import { setFallbackTimeout } from '../../system/timeout.ts';
import type { Follower } from '../verified/follower.ts';
import { NodeBusyError } from './busy-responses.ts';
import type { ChainAccess } from './chain-access.ts';
import { ChainNode, closed, type Payload } from './chain-node.ts';
import { failoverFrom, forgetFailover, rememberFailover, respondingNode, silenceMs } from './failovers.ts';
import { type NodeLink, nodeLink } from './node-link.ts';

export type { NodeLink };

/**
 * The settings that a connection needs from the network file, the signed list of a network's services.
 * `authority` is the network's TLS certificate authority.
 */
export type ConnectedNetwork = Pick<Network, 'chain' | 'authority' | 'nodes' | 'firstBlock' | 'ownNode' | 'checkpoint' | 'agreement'>;

interface ProviderOptions extends Pick<Network, 'authority' | 'nodes'> {
  readonly firstBlock?: number;
  /** If set, only this node is used, and the network file's list of nodes is ignored. */
  readonly rpcUrl?: string | undefined;
  readonly acceptsAnyCertificate?: boolean | undefined;
  readonly access?: ChainAccess | undefined;
}

type Work<Result> = (node: NodeLink) => Promise<Result>;

/** The timeout if there is only one node. The default of ethers is five minutes. */
const timeoutMsMax = 60_000;
/** The shorter timeouts that apply if there are several nodes. The last attempt gets more time, because all nodes may be busy. */
const timeoutMsMaxOfSeveral = 5_000;
const timeoutMsMaxOfLast = 15_000;
/**
 * After a failover, we poll the new node until it reaches the previous node's block height.
 * The number of polls is limited, because the previous node may have reported a false height.
 */
const catchUpPollsMax = 50;
const catchUpPollMs = 200;
/** A validator accepts 128 connections from one IP address, which all members in an office may share. */
const inFlightMax = 4;
/** Methods that return an object, a list or null. */
const returningObjects = new Set<PerformActionRequest['method']>(['getBlock', 'getLogs', 'getTransaction', 'getTransactionReceipt']);

/** Converts a connection error of Node.js to a `NETWORK_ERROR` of ethers. Without this, ethers would rethrow the error unchanged. */
function networkFailure(error: unknown): unknown {
  if (!(error instanceof Error) || error instanceof TypeError || 'shortMessage' in error || !('code' in error)) return error;
  return Object.assign(makeError(error.message, 'NETWORK_ERROR', { event: String(error.code) }), { cause: error });
}

/**
 * This provider sends all requests to the same node, so that a query always sees the effects of our earlier transactions.
 * If that node is busy, the provider waits and retries. If the node fails or stays busy, the provider uses the next one.
 * If the node does not respond, the provider probes all others at once, because several may run on the same dead host.
 * The response cache of ethers is off, because it would return outdated nonces on a fast chain.
 * The caller supplies the chain id, so ethers does not ask a node for it.
 */
export class ChainProvider extends JsonRpcProvider {
  /** The light client that verifies blocks. Null if this provider does not verify responses. */
  readonly follower: Follower | null = null;
  #nodes: readonly ChainNode[] = [];
  /** All connections opened so far. Nodes that were removed from the list stay here, because requests to them may still be running. */
  readonly #opened = new Map<string, ChainNode>();
  #options: ProviderOptions;
  /** The block at which a search for the network's events can start. Earlier blocks contain none of these events. */
  readonly firstBlock: number;
  /** The highest block number seen in a response, and the URL of the node that is known to have that block. */
  #seen = { height: 0, node: '' };
  #current = 0;
  #hasSent = false;
  /** The running search for a node that answers. Concurrent requests share it. */
  #search: { readonly from: ChainNode; readonly found: Promise<ChainNode | null> } | undefined;
  readonly #queue = createQueue(inFlightMax);
  /** Set if the last request ended because the nodes were silent or busy. */
  #gaveUp: { readonly error: unknown } | undefined;
  /** One controller for each running attempt. Aborting it stops the attempt's retries. */
  readonly #running = new Set<AbortController>();
  readonly #destroyed = new AbortController();

  constructor(rpcUrls: readonly string[], chainId: number, options: ProviderOptions = {}) {
    const { firstBlock = 0, rpcUrl = rpcUrls[0] } = options;
    // Keep ethers from contacting other hosts. For a chain that it knows by name, it would ask a third party for the fees.
    // With CCIP reads, a contract could send it to any host.
    const chain = new EthersNetwork('unknown', chainId);
    super(rpcUrl, chain, { staticNetwork: chain, cacheTimeout: -1, batchMaxCount: 1 });
    this.disableCcipRead = true;
    this.firstBlock = firstBlock;
    this.#options = options;
    setMaxListeners(0, this.#destroyed.signal);
    this.setNodes(rpcUrls);
    this.#seen.node = this.#url;
  }

  get #url(): string {
    return this.#nodes[this.#current]?.url ?? '';
  }

  /** Replaces the list of nodes. The current node stays in use if the new list contains it. Running requests are not cancelled. */
  setNodes(rpcUrls: readonly string[]): void {
    assert(rpcUrls.length > 0, 'a chain needs the URL of at least one node');
    const { rpcUrl, acceptsAnyCertificate, access } = this.#options;
    const urls = rpcUrl === undefined ? [...new Set(rpcUrls)] : [rpcUrl];
    this.#current = Math.max(0, urls.indexOf(this.#url));
    this.#nodes = urls.map((url) => {
      const authority = issuerAt(this.#options, url);
      const key = JSON.stringify([url, authority]);
      return this.#opened.getOrInsertComputed(key, () => new ChainNode({ url, authority, acceptsAnyCertificate }, access));
    });
  }

  /** Applies a renewed network file. If a node's certificate authority has changed, the node gets a new connection. */
  adopt(network: ConnectedNetwork): void {
    this.#options = { ...this.#options, authority: network.authority, nodes: network.nodes };
    this.setNodes(chainNodesOf(network));
  }

  /** Returns all nodes, beginning with the current one. Their requests bypass the queue. */
  links(): NodeLink[] {
    const timeoutMs = this.nodeCount === 1 ? timeoutMsMax : timeoutMsMaxOfSeveral;
    return this.#fromCurrent().map((node) => this.#link(node, timeoutMs, this.#destroyed.signal));
  }

  #fromCurrent(): ChainNode[] {
    return [...this.#nodes.slice(this.#current), ...this.#nodes.slice(0, this.#current)];
  }

  #link(node: ChainNode, timeoutMs: number, signal: AbortSignal, isAbandoned?: () => boolean): NodeLink {
    const send = (payload: Payload) =>
      node.ask(payload, timeoutMs, signal, isAbandoned).catch((error: unknown) => {
        throw networkFailure(error);
      });
    return nodeLink(node.url, send, this);
  }

  get urls(): string[] {
    return this.#nodes.map(({ url }) => url);
  }

  get nodeCount(): number {
    return this.#nodes.length;
  }

  /** Switches to the next node, for example when the current one answers but makes no progress. */
  askAnother(): void {
    this.#current = (this.#current + 1) % this.#nodes.length;
  }

  override destroy(): void {
    super.destroy();
    for (const running of [this.#destroyed, ...this.#running]) running.abort();
    for (const node of this.#opened.values()) node.cancel();
  }

  [Symbol.dispose](): void {
    this.destroy();
  }

  /** Returns the number of the newest block that the chain has finalized, or 0 if the node does not know the tag `finalized`. */
  async finalizedNumber(): Promise<number> {
    const [response] = await this._send({ jsonrpc: '2.0', id: 0, method: 'eth_getBlockByNumber', params: ['finalized', false] }).catch(
      (error: unknown) => {
        // Some hosted nodes refuse an unknown tag with an HTTP status, and not with a JSON-RPC error.
        if (isError(error, 'SERVER_ERROR') && error.response?.statusCode === 400) return [];
        throw error;
      },
    );
    return Number(response?.result?.number) || 0;
  }

  /** Calls a method that has no parameters and returns a number. */
  async quantityOf(method: string): Promise<bigint> {
    return getBigInt(await this.send(method, []), method);
  }

  override _send(payload: Payload): Promise<JsonRpcResult[]> {
    return this.withFailover((node) => node.send(payload));
  }

  /**
   * Runs `work` with one node after another, until it succeeds or throws an AppError.
   * It occupies one slot of the request queue the whole time.
   */
  protected withFailover<Result>(work: Work<Result>): Promise<Result> {
    if (!this.#hasSent) this.#recallFailover();
    this.#hasSent = true;
    const gaveUpBefore = this.#gaveUp;
    return this.#queue(async () => {
      if (this.destroyed) throw closed();
      // Queued requests share the failure of the request ahead. Otherwise each of them would wait for its own timeout.
      if (this.#gaveUp !== undefined && this.#gaveUp !== gaveUpBefore) throw this.#gaveUp.error;
      try {
        const result = await this.#askAnyNode(work);
        this.#gaveUp = undefined;
        return result;
      } catch (error) {
        if (error instanceof NodeBusyError || isError(error, 'TIMEOUT')) this.#gaveUp = { error };
        throw error;
      }
    });
  }

  async #askAnyNode<Result>(work: Work<Result>): Promise<Result> {
    const count = this.#nodes.length;
    let triesMax = count;
    // A slow call would make each node look unresponsive in turn.
    // So we abandon a node before its timeout only once, and never switch straight back to an abandoned node.
    const abandoned = new Set<ChainNode>();
    const failed = new Set<ChainNode>();
    let busy: NodeBusyError | undefined;
    for (let tried = 1; ; tried++) {
      const node = this.#chooseNode(failed);
      const timeoutMs = count === 1 ? timeoutMsMax : tried <= count ? timeoutMsMaxOfSeveral : timeoutMsMaxOfLast;
      const attempt = this.#attempt(node, work, timeoutMs, abandoned.size === 0);
      try {
        return await attempt.result;
      } catch (error) {
        if (error instanceof AppError) throw error;
        failed.add(node);
        if (error instanceof NodeBusyError) busy = error;
        const isTimeout = isError(error, 'TIMEOUT');
        if (isTimeout) node.disconnect();
        if (isTimeout || abandoned.size > 0) abandoned.add(node);
        if (isTimeout && count > 1) triesMax = count + 1;
        if (tried >= triesMax || this.destroyed) throw busy ?? networkFailure(error);
        // If several concurrent requests fail at the same node, only the first failure switches to another node.
        if (this.#url !== node.url) continue;
        if (isTimeout) notifySlowService(say`The validator at ${node.url} did not answer in time. Trying another validator.`);
        // If no node responded to the probe, skip ahead instead of waiting for each node's timeout.
        // Do not skip if a node has sent false data, because the probe omits such nodes.
        if (isTimeout && attempt.responding === null && !this.#nodes.some((other) => this.#hasLied(other)))
          tried = Math.max(tried, count - 1);
        if (attempt.responding === null || attempt.responding === node || abandoned.has(attempt.responding)) this.askAnother();
        else this.switchTo(attempt.responding.url);
      }
    }
  }

  /** Switches to the first node that has not failed. Nodes that have sent false data come last. */
  #chooseNode(failed: ReadonlySet<ChainNode>): ChainNode {
    const untried = this.#fromCurrent().filter((node) => !failed.has(node));
    const node = untried.find((other) => !this.#hasLied(other)) ?? untried[0];
    if (node !== undefined) this.#current = this.#nodes.indexOf(node);
    return this.#nodes[this.#current] as ChainNode;
  }

  #hasLied({ url }: ChainNode): boolean {
    return this.follower?.avoids(url) === true;
  }

  /**
   * Runs `work` with `node`, and probes the nodes if that is slow. With `mayAbandon`, the attempt times out early if `node` ignores the
   * probe and another node responds. `responding` is the node that responded.
   */
  #attempt<Result>(node: ChainNode, work: Work<Result>, timeoutMs: number, mayAbandon: boolean) {
    const ended = new AbortController();
    const { signal } = ended;
    this.#running.add(ended);
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const onSlow = async (): Promise<void> => {
      attempt.responding = await this.#respondingNode(node, timeoutMs);
      if (mayAbandon && attempt.responding !== null && attempt.responding !== node) reject(makeError('the node is silent', 'TIMEOUT'));
    };
    const slow = this.nodeCount > 1 ? setFallbackTimeout(onSlow, silenceMs) : undefined;
    const result = promise.finally(() => {
      clearTimeout(slow);
      this.#running.delete(ended);
      ended.abort(null);
    });
    const attempt = { result, responding: null as ChainNode | null };
    // Stop retrying once a verifying provider has switched away from this node. Requests that kept waiting for it would fill the queue.
    const isAbandoned = () => this.follower !== null && this.#url !== node.url;
    this.#waitUntilCaughtUp(node, timeoutMs, signal)
      .then(() => work(this.#link(node, timeoutMs, signal, isAbandoned)))
      .then(resolve, reject);
    return attempt;
  }

  #respondingNode(from: ChainNode, timeoutMs: number): Promise<ChainNode | null> {
    if (this.#search?.from === from) return this.#search.found;
    // Omit nodes that have sent false data.
    // Such a node could flood a connection that is already slow, and each slow request would probe it again.
    const nodes = this.#nodes.filter((node) => !this.#hasLied(node));
    const found = respondingNode(from, nodes, { timeoutMs, signal: this.#destroyed.signal }).finally(() => {
      if (this.#search?.found === found) this.#search = undefined;
    });
    this.#search = { from, found };
    return found;
  }

  /**
   * Starts at the node to which another connection has failed over, if any.
   * This runs at the first request, because the failover may have happened after this connection was created.
   */
  #recallFailover(): void {
    const remembered = failoverFrom(this.#url)?.to;
    const position = this.#nodes.findIndex(({ url }) => url === remembered);
    if (position <= 0) return;
    this.#current = position;
    this.#seen.node = this.#url;
    void this.#checkFailover();
  }

  /** Ends a remembered failover if the first node answers again. New connections then begin there. */
  async #checkFailover(): Promise<void> {
    const first = this.#nodes[0] as ChainNode;
    const [outcome] = await Promise.allSettled([first.height(timeoutMsMaxOfSeveral, this.#destroyed.signal)]);
    if (outcome.status === 'fulfilled') forgetFailover(first.url);
  }

  /** Makes a node the current one, also for new connections. */
  protected switchTo(url: string): void {
    const position = this.#nodes.findIndex((node) => node.url === url);
    this.#current = Math.max(0, position);
    rememberFailover({ from: (this.#nodes[0] as ChainNode).url, to: url, atMs: systemClock.nowMs() });
  }

  /**
   * Checks the type of a node's reply, and records the highest block number seen.
   * If a node returns text instead of an object, ethers would fail with an internal error. This method throws `BAD_DATA` instead.
   */
  override async _perform(request: PerformActionRequest): Promise<unknown> {
    const response: unknown = await super._perform(request);
    if (returningObjects.has(request.method) && typeof response !== 'object')
      throw makeError(`${request.method} did not return an object`, 'BAD_DATA', { value: response });
    const receipt = request.method === 'getTransactionReceipt' ? (response as { blockNumber?: string } | null) : null;
    const height = Number(request.method === 'getBlockNumber' ? response : receipt?.blockNumber);
    if (height > this.#seen.height) this.#seen.height = height;
    return response;
  }

  /**
   * After a failover, waits until the new node has all blocks that we have seen so far. Otherwise the new node could report a final
   * transaction as missing. A verifying provider skips this, because it detects a lagging node by itself.
   */
  async #waitUntilCaughtUp(node: ChainNode, timeoutMs: number, signal: AbortSignal): Promise<void> {
    if (this.follower !== null || this.#seen.node === node.url) return;
    let height = 0;
    for (let poll = 0; poll < catchUpPollsMax && height < this.#seen.height; poll++) {
      if (poll > 0) await delay(catchUpPollMs);
      height = await node.height(timeoutMs, signal);
    }
    this.#seen = { height, node: node.url };
  }
}
