/**
 * Fetches and keeps one reader's tokens for the nodes of a closed network (docs/spec/chain-access.md).
 * Invariant: a token goes only to the node that issued it, and never over an unchecked connection.
 */
import { makeError } from 'ethers';
import { type AppError, isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { chainTokenPath, chainTokenSchema, TOKEN_MS_MAX, tokenNeeded } from '../../sharing/chain-access.ts';
import { nodeUrls } from '../../sharing/nodes/urls.ts';
import type { Destination } from '../http/connection/outgoing.ts';
import { ServiceConnection } from '../http/connection/service-connection.ts';
import type { RequestSigner } from '../http/request-signature.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';

/** Returns the keys with which a reader asks, in order. The next one is tried only after a refusal. */
export type Signers = () => Iterable<RequestSigner> | AsyncIterable<RequestSigner>;

/** An open node's silent authority must not keep a command from ending. */
const OPTIONAL_MS = 4000;
/** A false node could name a far time, and keep the signed request until then. */
const AHEAD_MS_MAX = 2 * 24 * 3600_000;

/** All providers of a reader share one object, so they share its tokens. */
export class ChainAccess {
  readonly #signers: Signers;
  readonly #nodes = new Map<string, NodeAccess>();

  constructor(signers: Signers) {
    this.#signers = signers;
  }

  /** Returns undefined unless `endpoint` is the chain endpoint of a node, with a checked connection. */
  at({ url, authority, acceptsAnyCertificate }: Destination): NodeAccess | undefined {
    const urls = nodeUrls(URL.parse(url)?.origin ?? '');
    if (acceptsAnyCertificate || url !== urls.chain) return undefined;
    const key = JSON.stringify([url, authority]);
    const node = this.#nodes.get(key) ?? new NodeAccess({ url: urls.authority, authority }, this.#signers);
    this.#nodes.set(key, node);
    return node;
  }
}

export class NodeAccess {
  readonly #issuer: Destination;
  readonly #signers: Signers;
  #token: string | undefined;
  #fetching: Promise<string> | undefined;
  #offeredAtMs = Number.NEGATIVE_INFINITY;

  constructor(issuer: Destination, signers: Signers) {
    this.#issuer = issuer;
    this.#signers = signers;
  }

  get token(): string | undefined {
    return this.#token;
  }

  /** Returns a token in place of one that the node has refused. Concurrent callers share one request. @throws AppError */
  async renew(refused: string | undefined, nodeMs: number, timeoutMs?: number): Promise<string> {
    if (this.#token !== undefined && this.#token !== refused) return this.#token;
    this.#fetching ??= this.#fetch(nodeMs, timeoutMs).finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  /** Fetches a token from an open node, whose operator wants to know who can. No read depends on the outcome. */
  fetchInBackground(nodeMs: number): void {
    if (performance.now() - this.#offeredAtMs < TOKEN_MS_MAX) return;
    this.#offeredAtMs = performance.now();
    void Promise.allSettled([this.renew(this.#token, nodeMs, OPTIONAL_MS)]);
  }

  /** The authority says most about a key that it knows, so that refusal is the one to report. */
  async #fetch(nodeMs: number, timeoutMs: number | undefined): Promise<string> {
    const ports = { clock: { nowMs: () => Math.min(nodeMs, systemClock.nowMs() + AHEAD_MS_MAX) }, random: systemRandom };
    const connection = new ServiceConnection({ ...this.#issuer, ...ports, serviceName: say`node`, ...(timeoutMs && { timeoutMs }) });
    let refusal: unknown = tokenNeeded();
    for await (const signer of this.#signers()) {
      try {
        this.#token = (await connection.requestJson({ method: 'POST', path: chainTokenPath, signer }, chainTokenSchema)).token;
        return this.#token;
      } catch (error) {
        if (!isRefusedReader(error)) throw error;
        if (!isAppError(refusal, 'CHAIN_ACCESS_REFUSED')) refusal = error;
      }
    }
    throw refusal;
  }
}

/** Whether an authority has refused the reader, as opposed to failing. */
export function isRefusedReader(error: unknown): boolean {
  return isAppError(error, 'CHAIN_ACCESS_REFUSED') || isAppError(error, 'REQUEST_KEY_UNKNOWN');
}

/** Wraps the reason as a failure of one node. An AppError would end the failover to the next. */
export function accessFailure(reason: AppError): Error {
  return Object.assign(makeError('the node gives no access', 'SERVER_ERROR'), { accessError: reason });
}

export function accessErrorIn(error: unknown): AppError | undefined {
  return (error as { accessError?: AppError } | null)?.accessError;
}
