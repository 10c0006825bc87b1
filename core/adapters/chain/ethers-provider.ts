/** An Ethereum JSON-RPC connection to a chain, with failover between its nodes. */

import type { Agent } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import {
  Network as EthersNetwork,
  type FetchGetUrlFunc,
  FetchRequest,
  getBigInt,
  isError,
  type JsonRpcPayload,
  JsonRpcProvider,
  type JsonRpcResult,
  makeError,
  type PerformActionRequest,
} from 'ethers';
import { assert } from '../../base/assert.ts';
import { takeTurns } from '../../base/in-turn.ts';
import { say } from '../../base/sentence.ts';
import type { Network } from '../../sharing/network-file.ts';
import { newAgent } from '../http/connection/outgoing.ts';
import { tellSlowService } from '../http/connection/slow-services.ts';
import { askedPauseMs, isBusyAnswer, NodeBusyError } from './busy-answers.ts';

/** The timeout if there is only one node. The default of ethers is five minutes. */
const answerMsMax = 60_000;
/** The shorter timeouts that apply if there are several nodes. The last attempt gets more time, because all nodes may be busy. */
const answerMsMaxOfSeveral = 5_000;
const answerMsMaxOfLast = 15_000;
/**
 * After a failover, we poll the new node until it reaches the previous node's block height.
 * The number of polls is limited, because the previous node may have reported a false height.
 */
const catchUpPollsMax = 50;
const catchUpPollMs = 200;
/** A validator accepts 128 connections from one IP address, which all members in an office may share. */
const inFlightMax = 4;
/** The pauses after "busy" double from `firstMs` to `mostMs`. We give up on a node before their sum exceeds `totalMs`. */
const busyPauses = { firstMs: 250, mostMs: 4_000, queuedMs: 1_000, totalMs: 60_000 };
/** A refusal that takes this long comes from the node's queue. Longer pauses would only cost us turns in that queue. */
const queuedMsMin = 2_000;
const redirectsMax = 3;
/** A node may close an idle connection just as we use it again. Every call is safe to repeat, so we try a new connection. */
const resetsMax = 2;

/** Methods that return an object, a list or null. */
const answeredWithObjects = new Set<PerformActionRequest['method']>(['getBlock', 'getLogs', 'getTransaction', 'getTransactionReceipt']);

/** Converts a connection error of Node.js to a `NETWORK_ERROR` of ethers. Without this, ethers would rethrow the error unchanged. */
function networkFailure(error: unknown): unknown {
  if (!(error instanceof Error) || error instanceof TypeError || 'shortMessage' in error || !('code' in error)) return error;
  return Object.assign(makeError(error.message, 'NETWORK_ERROR', { event: String(error.code) }), { cause: error });
}

const closed = (): Error => makeError('the connection to the chain is closed', 'CANCELLED');

/** Sends requests through `agent`. Follows a redirect only within the node's origin, because ethers would follow it to any host. */
function stayingAtOrigin(agent: Agent): FetchGetUrlFunc {
  const get = FetchRequest.createGetUrlFunc({ agent });
  return async (request, signal) => {
    for (let redirects = 0; ; redirects++) {
      const response = await get(request, signal);
      const { location, ...headers } = response.headers;
      const target = location !== undefined && response.statusCode >= 300 ? URL.parse(location, request.url) : null;
      if (target?.origin !== new URL(request.url).origin || redirects === redirectsMax) return { ...response, headers };
      request.url = target.href;
    }
  };
}

/**
 * This provider sends all requests to the same node, so that a query always sees the effects of our earlier transactions.
 * If that node is busy, the provider waits and asks again. If the node fails or stays busy, the provider uses the next one.
 * The response cache of ethers is off, because it would return outdated nonces on a fast chain.
 * The caller supplies the chain id, so ethers does not ask a node for it.
 */
export class ChainProvider extends JsonRpcProvider {
  #nodes: readonly FetchRequest[] = [];
  /**
   * One connection pool per node. We close the pools ourselves, because ethers leaves a connection open after a timeout.
   * An open connection would keep the process from exiting.
   */
  readonly #agents = new Map<string, Agent>();
  readonly #authority: Network['authority'];
  /** The block at which a search for the network's events can start. Earlier blocks contain none of these events. */
  readonly firstBlock: number;
  /** The highest block number seen in a response, and the URL of the node that is known to have that block. */
  #seen = { height: 0, node: '' };
  #current = 0;
  /** Timeout of the next request. */
  #answerMs = answerMsMax;
  readonly #inTurn = takeTurns(inFlightMax);
  /** Set if the last request ended because the nodes were silent or busy. */
  #gaveUp: { readonly error: unknown } | undefined;
  readonly #destroyed = new AbortController();

  /** If `batches` is set, concurrent requests are sent as one batch. Set it only when reading data that does not change. */
  constructor(
    rpcUrls: readonly string[],
    chainId: number,
    { batches, authority, firstBlock = 0 }: { batches?: boolean; firstBlock?: number } & Pick<Network, 'authority'> = {},
  ) {
    // For a chain id that it knows, ethers would ask a third party for the fees. With CCIP, a contract could name any host.
    const chain = new EthersNetwork('unknown', chainId);
    super(rpcUrls[0], chain, { staticNetwork: chain, cacheTimeout: -1, ...(batches ? {} : { batchMaxCount: 1 }) });
    this.disableCcipRead = true;
    this.firstBlock = firstBlock;
    this.#authority = authority;
    this.setNodes(rpcUrls);
    this.#seen.node = this.#url;
  }

  get #url(): string {
    return this.#nodes[this.#current]?.url ?? '';
  }

  /** Replaces the list of nodes. The current node stays in use if the new list contains it. Running requests are not cancelled. */
  setNodes(rpcUrls: readonly string[]): void {
    assert(rpcUrls.length > 0, 'a chain needs the URL of at least one node');
    const urls = [...new Set(rpcUrls)];
    this.#current = Math.max(0, urls.indexOf(this.#url));
    this.#nodes = urls.map((url) => {
      const agent = this.#agents.get(url) ?? newAgent({ url, authority: this.#authority });
      this.#agents.set(url, agent);
      const node = new FetchRequest(url);
      node.getUrlFunc = stayingAtOrigin(agent);
      // We repeat requests ourselves, because ethers reads `Retry-After` as milliseconds.
      node.retryFunc = async () => false;
      return node;
    });
  }

  get hasSeveralNodes(): boolean {
    return this.#nodes.length > 1;
  }

  /** Switches to the next node, for example when the current one answers but makes no progress. */
  askAnother(): void {
    this.#current = (this.#current + 1) % this.#nodes.length;
  }

  override destroy(): void {
    super.destroy();
    this.#destroyed.abort();
    for (const agent of this.#agents.values()) agent.destroy();
  }

  override _getConnection(): FetchRequest {
    const node = (this.#nodes[this.#current] as FetchRequest).clone();
    node.timeout = this.#answerMs;
    return node;
  }

  /** Returns the number of the newest block that the chain has finalized, or 0 if the node does not know the tag `finalized`. */
  async finalizedNumber(): Promise<number> {
    const [answer] = await this._send({ jsonrpc: '2.0', id: 0, method: 'eth_getBlockByNumber', params: ['finalized', false] }).catch(
      (error: unknown) => {
        // Some hosted nodes refuse an unknown tag with an HTTP status, and not with a JSON-RPC error.
        if (isError(error, 'SERVER_ERROR') && error.response?.statusCode === 400) return [];
        throw error;
      },
    );
    return Number(answer?.result?.number) || 0;
  }

  /** Calls a method that has no parameters and returns a number. */
  async quantityOf(method: string): Promise<bigint> {
    return getBigInt(await this.send(method, []), method);
  }

  override _send(payload: JsonRpcPayload | JsonRpcPayload[]): Promise<JsonRpcResult[]> {
    const gaveUpBefore = this.#gaveUp;
    return this.#inTurn(async () => {
      if (this.destroyed) throw closed();
      // Queued requests share the failure of the request ahead. Otherwise each of them would wait for its own timeout.
      if (this.#gaveUp !== undefined && this.#gaveUp !== gaveUpBefore) throw this.#gaveUp.error;
      try {
        const answers = await this.#askAnyNode(payload);
        this.#gaveUp = undefined;
        return answers;
      } catch (error) {
        if (error instanceof NodeBusyError || isError(error, 'TIMEOUT')) this.#gaveUp = { error };
        throw error;
      }
    });
  }

  async #askAnyNode(payload: JsonRpcPayload | JsonRpcPayload[]): Promise<JsonRpcResult[]> {
    const count = this.#nodes.length;
    let triesMax = count;
    let busy: NodeBusyError | undefined;
    for (let tried = 1; ; tried++) {
      const asked = this.#url;
      const answerMs = count === 1 ? answerMsMax : tried <= count ? answerMsMaxOfSeveral : answerMsMaxOfLast;
      try {
        if (this.#seen.node !== asked) await this.#waitUntilCaughtUp(asked, answerMs);
        return await this.#askPatiently(payload, answerMs);
      } catch (error) {
        if (error instanceof NodeBusyError) busy = error;
        if (isError(error, 'TIMEOUT')) {
          this.#agents.get(asked)?.destroy();
          if (count > 1) {
            triesMax = count + 1;
            tellSlowService(say`The validator at ${asked} did not answer in time. Trying another validator.`);
          }
        }
        if (tried >= triesMax || this.destroyed) throw busy ?? networkFailure(error);
        // If several concurrent requests fail at the same node, only the first failure switches to the next node.
        if (this.#url === asked) this.askAnother();
      }
    }
  }

  /** Asks the current node, and repeats the calls that the node refuses as busy. @throws NodeBusyError */
  async #askPatiently(payload: JsonRpcPayload | JsonRpcPayload[], answerMs: number): Promise<JsonRpcResult[]> {
    const answered: JsonRpcResult[] = [];
    let open = payload;
    let resets = 0;
    for (let pausedMs = 0, backoffMs = busyPauses.firstMs; ; backoffMs = Math.min(2 * backoffMs, busyPauses.mostMs)) {
      const begunMs = performance.now();
      let askedMs: number | undefined = 0;
      try {
        this.#answerMs = answerMs;
        const answers = await super._send(open);
        if (!answers.some(isBusyAnswer)) return [...answered, ...answers];
        answered.push(...answers.filter((answer) => !isBusyAnswer(answer)));
        if (Array.isArray(open)) open = open.filter((call) => !answered.some((answer) => answer?.id === call.id));
      } catch (error) {
        const isReset = (error as NodeJS.ErrnoException).code === 'ECONNRESET';
        askedMs = isReset && resets++ < resetsMax ? 0 : askedPauseMs(error);
        if (askedMs === undefined) throw error;
      }
      if (performance.now() - begunMs > queuedMsMin) backoffMs = busyPauses.queuedMs;
      // The random part keeps clients that were refused together from returning together.
      const pauseMs = Math.max(askedMs, backoffMs * (0.5 + Math.random() / 2));
      pausedMs += pauseMs;
      if (pausedMs > busyPauses.totalMs) throw new NodeBusyError('the node stays busy');
      await delay(pauseMs, undefined, { signal: this.#destroyed.signal }).catch(() => {
        throw closed();
      });
    }
  }

  /**
   * Checks the type of a node's reply, and records the highest block number seen.
   * If a node returns text instead of an object, ethers would fail with an internal error. This method throws `BAD_DATA` instead.
   */
  override async _perform(request: PerformActionRequest): Promise<unknown> {
    const answer: unknown = await super._perform(request);
    if (answeredWithObjects.has(request.method) && typeof answer !== 'object')
      throw makeError(`${request.method} did not return an object`, 'BAD_DATA', { value: answer });
    const receipt = request.method === 'getTransactionReceipt' ? (answer as { blockNumber?: string } | null) : null;
    const height = Number(request.method === 'getBlockNumber' ? answer : receipt?.blockNumber);
    if (height > this.#seen.height) this.#seen.height = height;
    return answer;
  }

  /**
   * After a failover, waits until the new node has all blocks that we have seen so far.
   * Otherwise the new node could report a final transaction as missing.
   */
  async #waitUntilCaughtUp(node: string, answerMs: number): Promise<void> {
    let height = 0;
    for (let poll = 0; poll < catchUpPollsMax && height < this.#seen.height; poll++) {
      if (poll > 0) await delay(catchUpPollMs);
      const [answer] = await this.#askPatiently({ jsonrpc: '2.0', id: 0, method: 'eth_blockNumber', params: [] }, answerMs);
      height = Number(answer?.result) || 0;
    }
    this.#seen = { height, node };
  }
}

/** Connects to the nodes in the network file, or to `rpcUrl`. */
export function providerOf(
  { chain, authority, firstBlock }: Pick<Network, 'chain' | 'authority' | 'firstBlock'>,
  rpcUrl?: string,
): ChainProvider {
  return new ChainProvider(rpcUrl === undefined ? chain.rpcUrls : [rpcUrl], chain.chainId, { authority, firstBlock });
}
