/** The connection to a chain over Ethereum JSON-RPC, by one of several nodes that answer for it. */

import type { Agent } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import {
  FetchRequest,
  type FetchResponse,
  isError,
  type JsonRpcPayload,
  JsonRpcProvider,
  type JsonRpcResult,
  makeError,
  type PerformActionRequest,
} from 'ethers';
import { assert } from '../../base/assert.ts';
import { say } from '../../base/sentence.ts';
import type { Network } from '../../sharing/network-file.ts';
import { newAgent } from '../http/outgoing.ts';
import { tellSlowService } from '../http/slow-services.ts';

/** How long a node may take to answer; ethers would wait five minutes. */
const answerMsMax = 60_000;
/** The same where another node can be asked instead; and for the last that is asked, since all may be busy. */
const answerMsMaxOfSeveral = 5_000;
const answerMsMaxOfLast = 15_000;

/** Questions that are answered with an object, a list, or null. */
const answeredWithObjects = new Set<PerformActionRequest['method']>(['getBlock', 'getLogs', 'getTransaction', 'getTransactionReceipt']);

/** ethers passes on what Node says of a connection that failed; here it is an error of the network as any other. */
function networkFailure(error: unknown): unknown {
  if (!(error instanceof Error) || error instanceof TypeError || 'shortMessage' in error || !('code' in error)) return error;
  return Object.assign(makeError(error.message, 'NETWORK_ERROR', { event: String(error.code) }), { cause: error });
}

/** A busy node names seconds in `Retry-After`, which ethers takes for milliseconds. False if the wait is too long for this request. */
async function waitAsTold(request: FetchRequest, response: FetchResponse): Promise<boolean> {
  const waitMs = 1000 * Number(/^\d+$/.exec(response.headers['retry-after'] ?? '')?.[0] ?? 0);
  if (waitMs >= request.timeout) return false;
  await delay(waitMs);
  return true;
}

/**
 * Asks one node as long as it answers, so that what was written is read, and the next one from then on when it does not.
 * Trusts no cache (nonces go stale with instant blocks) and does not ask for the network again.
 */
export class ChainProvider extends JsonRpcProvider {
  readonly #nodes: readonly FetchRequest[];
  /** The connections to each node. ethers leaves one open whose answer it gave up, and the process would not end before the node does. */
  readonly #agents: readonly Agent[];
  /** No event of the network is older than this block. */
  readonly firstBlock: number;
  #current = 0;
  /** For the request that is sent next. */
  #answerMs = answerMsMax;

  /** `batches`: whether requests made together share one; for what does not change. */
  constructor(
    rpcUrls: readonly string[],
    chainId: number,
    { batches, authority, firstBlock = 0 }: { batches?: boolean; firstBlock?: number } & Pick<Network, 'authority'> = {},
  ) {
    assert(rpcUrls.length > 0, 'a chain has the address of a node');
    super(rpcUrls[0], chainId, { staticNetwork: true, cacheTimeout: -1, ...(batches ? {} : { batchMaxCount: 1 }) });
    this.firstBlock = firstBlock;
    this.#agents = rpcUrls.map((url) => newAgent({ url, authority }));
    this.#nodes = rpcUrls.map((url, position) => {
      const node = new FetchRequest(url);
      node.getUrlFunc = FetchRequest.createGetUrlFunc({ agent: this.#agents[position] });
      node.retryFunc = waitAsTold;
      return node;
    });
  }

  /** Asks the next node from now on: this one answers, but does not get on. */
  askAnother(): void {
    this.#current = (this.#current + 1) % this.#nodes.length;
  }

  override destroy(): void {
    super.destroy();
    for (const agent of this.#agents) agent.destroy();
  }

  override _getConnection(): FetchRequest {
    const node = (this.#nodes[this.#current] as FetchRequest).clone();
    node.timeout = this.#answerMs;
    return node;
  }

  override async _send(payload: JsonRpcPayload | JsonRpcPayload[]): Promise<JsonRpcResult[]> {
    const count = this.#nodes.length;
    let triesMax = count;
    for (let tried = 1; ; tried++) {
      const asked = this.#current;
      this.#answerMs = count === 1 ? answerMsMax : tried <= count ? answerMsMaxOfSeveral : answerMsMaxOfLast;
      try {
        return await super._send(payload);
      } catch (error) {
        if (isError(error, 'TIMEOUT')) {
          this.#agents[asked]?.destroy();
          if (count > 1) {
            triesMax = count + 1;
            tellSlowService(say`The validator at ${this.#nodes[asked]?.url ?? ''} does not answer in time; another one is asked.`);
          }
        }
        if (tried >= triesMax) throw networkFailure(error);
        // Requests that failed together move on together, by one.
        if (this.#current === asked) this.askAnother();
      }
    }
  }

  /** ethers looks for fields in whatever a node gives, and stumbles over text as over a fault of its own: here it is the node's. */
  override async _perform(request: PerformActionRequest): Promise<unknown> {
    const answer: unknown = await super._perform(request);
    if (answeredWithObjects.has(request.method) && typeof answer !== 'object')
      throw makeError(`${request.method} was answered with no object`, 'BAD_DATA', { value: answer });
    return answer;
  }
}

/** The chain of a network, by the nodes that its file names or by `rpcUrl`. */
export function providerOf(
  { chain, authority, firstBlock }: Pick<Network, 'chain' | 'authority' | 'firstBlock'>,
  rpcUrl?: string,
): ChainProvider {
  return new ChainProvider(rpcUrl === undefined ? chain.rpcUrls : [rpcUrl], chain.chainId, { authority, firstBlock });
}
