/**
 * The HTTP connection to one JSON-RPC node of the chain. It retries with backoff while the node is busy, and fetches an access token if the
 * node requires one. Failover between nodes is in ethers-provider.ts.
 */
import type { Agent, ClientRequest } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type FetchGetUrlFunc,
  FetchRequest,
  type FetchResponse,
  isError,
  type JsonRpcPayload,
  type JsonRpcResult,
  makeError,
} from 'ethers';
import { isAppError } from '../../../base/app-error.ts';
import { tryParseJson } from '../../../base/json.ts';
import { type Destination, sharedAgent } from '../../http/connection/outgoing.ts';
import { challengeTimeMs, tokenNeeded } from '../../rules/chain/chain-access.ts';
import { despiteCut } from '../../system/link.ts';
import { beginWait } from '../../system/waits.ts';
import { boundedRequest, errorBytesMax } from './bounded-request.ts';
import { askedPauseMs, isBusyResponse, NodeBusyError } from './busy-responses.ts';
import { accessFailure, type ChainAccess, type NodeAccess } from './chain-access.ts';

export type Payload = JsonRpcPayload | JsonRpcPayload[];

/** The pauses after "busy" double from `firstMs` to `mostMs`. We give up on a node before their sum exceeds `totalMs`. */
const busyPauses = { firstMs: 250, mostMs: 4_000, queuedMs: 1_000, totalMs: 60_000 };
/**
 * If a "busy" response takes this long, the call has already waited in the node's queue.
 * We then pause only for `queuedMs`, because longer pauses would cost us turns in that queue.
 */
const queuedMsMin = 2_000;
const redirectsMax = 3;
/** A node may close an idle connection just as we use it again. Every call is safe to repeat, so we try a new connection. */
const resetsMax = 2;

export const closed = (): Error => makeError('the connection to the chain is closed', 'CANCELLED');

/** Sends requests through `agent`. Follows a redirect only within the node's origin, because ethers would follow it to any host. */
function sameOriginTransport(
  agent: Agent,
  token: string | undefined,
  { acceptsAnyCertificate }: Destination,
  running: Set<ClientRequest>,
): FetchGetUrlFunc {
  // Without a certificate check, the same name may lead to another server at the next request.
  const limit = acceptsAnyCertificate ? 0 : redirectsMax;
  return async (request) => {
    for (let redirects = 0; ; redirects++) {
      const response = await boundedRequest(request, agent, token, running);
      const { location, ...headers } = response.headers;
      const target = location !== undefined && response.statusCode >= 300 ? URL.parse(location, request.url) : null;
      if (target?.origin !== new URL(request.url).origin || redirects === limit) return { ...response, headers };
      request.url = target.href;
    }
  };
}

export class ChainNode {
  readonly url: string;
  readonly #destination: Destination;
  readonly #access: NodeAccess | undefined;
  readonly #running = new Set<ClientRequest>();
  /** A node serves its chain and its other services at one port, so they share their connections. */
  #agent: Agent | undefined;

  constructor(destination: Destination, access?: ChainAccess) {
    this.url = destination.url;
    this.#destination = destination;
    this.#access = access?.at(destination);
  }

  /**
   * Sends the calls, and retries those that the node refuses as busy.
   * Stops retrying once `isAbandoned` says that the caller has switched to another node.
   * @throws NodeBusyError
   */
  async ask(payload: Payload, timeoutMs: number, signal: AbortSignal, isAbandoned = () => false): Promise<JsonRpcResult[]> {
    using _wait = beginWait(`an answer from the chain at ${URL.parse(this.url)?.host}`);
    const responses: JsonRpcResult[] = [];
    let unanswered = payload;
    let resets = 0;
    for (let pausedMs = 0, backoffMs = busyPauses.firstMs; ; backoffMs = Math.min(2 * backoffMs, busyPauses.mostMs)) {
      if (signal.aborted) throw closed();
      const begunMs = performance.now();
      let retryAfterMs: number | undefined = 0;
      try {
        const replies = await despiteCut(new URL(this.url).hostname, () => this.#post(unanswered, timeoutMs), { signal });
        if (!replies.some(isBusyResponse)) return [...responses, ...replies];
        responses.push(...replies.filter((response) => !isBusyResponse(response)));
        if (Array.isArray(unanswered)) unanswered = unanswered.filter((call) => !responses.some((response) => response?.id === call.id));
      } catch (error) {
        const isReset = (error as NodeJS.ErrnoException).code === 'ECONNRESET';
        retryAfterMs = isReset && resets++ < resetsMax ? 0 : askedPauseMs(error);
        // If the caller has left this node, rethrow a connection reset instead of reporting "busy".
        // We may have caused the reset ourselves: when one request times out, we disconnect, which resets all other requests to the node.
        if (retryAfterMs === undefined || (isReset && isAbandoned())) throw error;
      }
      if (performance.now() - begunMs > queuedMsMin) backoffMs = busyPauses.queuedMs;
      // Add jitter, so clients that were refused at the same time do not retry at the same time.
      const pauseMs = Math.max(retryAfterMs, backoffMs * (0.5 + Math.random() / 2));
      pausedMs += pauseMs;
      if (pausedMs > busyPauses.totalMs || isAbandoned()) throw new NodeBusyError('the node stays busy');
      await delay(pauseMs, undefined, { signal }).catch(() => {
        throw closed();
      });
    }
  }

  /** Returns the number of the node's newest block, or 0 if the node's response is no number. */
  async height(timeoutMs: number, signal: AbortSignal): Promise<number> {
    const [response] = await this.ask({ jsonrpc: '2.0', id: 0, method: 'eth_blockNumber', params: [] }, timeoutMs, signal);
    return Number(response?.result) || 0;
  }

  /** Ends the running requests with a connection reset. */
  cancel(): void {
    for (const request of this.#running) request.destroy();
  }

  /** Like {@link cancel}, but also closes the idle connections, which may be dead. A later request opens a new one. */
  disconnect(): void {
    this.cancel();
    for (const socket of Object.values(this.#agent?.freeSockets ?? {}).flat()) socket?.destroy();
  }

  async #post(payload: Payload, timeoutMs: number): Promise<JsonRpcResult[]> {
    const response = await this.#sendWithAccess(payload, timeoutMs);
    response.assertOk();
    const text = new TextDecoder().decode(response.body ?? undefined);
    const parsed = tryParseJson(text) ?? null;
    if (parsed === null && text.length > errorBytesMax) throw makeError('the answer is not JSON-RPC', 'BAD_DATA');
    // `bodyJson` decodes UTF-8 slowly, so we use it only to throw the error for a body that is not JSON.
    return [parsed ?? response.bodyJson].flat();
  }

  /** Fetches a token if the node asks for one, and then repeats the request once. */
  async #sendWithAccess(payload: Payload, timeoutMs: number): Promise<FetchResponse> {
    const access = this.#access;
    const token = access?.token;
    const response = await this.#send(payload, timeoutMs, token);
    const nodeMs = challengeTimeMs(response.headers['www-authenticate']);
    if (response.statusCode !== 401 || nodeMs === undefined) return response;

    if (access === undefined) throw accessFailure(tokenNeeded());
    const renewed = await access.renew(token, nodeMs).catch((error: unknown) => {
      throw isAppError(error) ? accessFailure(error) : error;
    });
    const repeated = await this.#send(payload, timeoutMs, renewed);
    if (repeated.statusCode === 401) throw accessFailure(tokenNeeded());
    return repeated;
  }

  #send(payload: Payload, timeoutMs: number, token: string | undefined): Promise<FetchResponse> {
    this.#agent ??= sharedAgent(this.#destination);
    const request = new FetchRequest(this.url);
    request.getUrlFunc = sameOriginTransport(this.#agent, token, this.#destination, this.#running);
    // We repeat requests ourselves, because ethers reads `Retry-After` as milliseconds.
    request.retryFunc = async () => false;
    request.timeout = timeoutMs;
    request.body = JSON.stringify(payload);
    request.setHeader('content-type', 'application/json');
    return request.send().catch((error: unknown) => {
      if (isError(error, 'TIMEOUT')) this.disconnect();
      throw error;
    });
  }
}
