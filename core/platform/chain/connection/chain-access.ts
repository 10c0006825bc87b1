/**
 * Fetches and caches the access tokens that a program needs to read the chain of a closed network, which is not open to the public
 * (docs/spec/chain-access.md). A *node* is one company's server. Its key service, the *authority*, issues a token in response to a signed
 * request. (The field `authority` of a `Destination` is something else: the TLS certificate authority.)
 * Invariant: a token is sent only to the node that issued it, and never over a connection whose certificate is not checked.
 */
import { makeError } from 'ethers';
import { type AppError, isAppError } from '../../../base/app-error.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import type { Destination } from '../../http/connection/outgoing.ts';
import { ServiceConnection } from '../../http/connection/service-connection.ts';
import type { RequestSigner } from '../../http/request-signature.ts';
import { chainTokenPath, chainTokenSchema, tokenNeeded } from '../../rules/chain/chain-access.ts';
import { nodeUrls } from '../../rules/nodes/urls.ts';
import { systemClock } from '../../system/system-clock.ts';

/** Returns the keys that can sign a request for a token, in order. The next key is tried only if the authority refuses the previous one. */
export type Signers = () => Iterable<RequestSigner> | AsyncIterable<RequestSigner>;

/**
 * A request is signed with the node's time, but at most this far ahead of our clock.
 * Otherwise a malicious node could report a time in the far future, and keep the signed request until then.
 */
const AHEAD_MS_MAX = 2 * DAY_MS;

/** The tokens of one member or service for all nodes. All its chain connections share this object. */
export class ChainAccess {
  readonly #signers: Signers;
  readonly #nodes = new Map<string, NodeAccess>();

  constructor(signers: Signers) {
    this.#signers = signers;
  }

  /**
   * Returns the token cache for a node. Returns undefined if `url` is not a node's chain endpoint, or if its certificate is not checked.
   */
  at({ url, authority, acceptsAnyCertificate }: Destination): NodeAccess | undefined {
    const urls = nodeUrls(URL.parse(url)?.origin ?? '');
    if (acceptsAnyCertificate || url !== urls.chain) return undefined;
    const key = JSON.stringify([url, authority]);
    return this.#nodes.getOrInsertComputed(key, () => new NodeAccess({ url: urls.authority, authority }, this.#signers));
  }
}

export class NodeAccess {
  readonly #issuer: Destination;
  readonly #signers: Signers;
  #token: string | undefined;
  #fetching: Promise<string> | undefined;

  constructor(issuer: Destination, signers: Signers) {
    this.#issuer = issuer;
    this.#signers = signers;
  }

  get token(): string | undefined {
    return this.#token;
  }

  /** Returns a token in place of one that the node has refused. Concurrent callers share one request. @throws AppError */
  async renew(refused: string | undefined, nodeMs: number): Promise<string> {
    if (this.#token !== undefined && this.#token !== refused) return this.#token;
    this.#fetching ??= this.#fetch(nodeMs).finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  /**
   * Tries each key until one gets a token.
   * If all are refused, prefers to throw the refusal of a key that the authority knows, because it gives the most detail.
   */
  async #fetch(nodeMs: number): Promise<string> {
    const clock = { nowMs: () => Math.min(nodeMs, systemClock.nowMs() + AHEAD_MS_MAX) };
    const connection = new ServiceConnection({ ...this.#issuer, clock, serviceName: say`node` });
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

/** Wraps a failure to get a token in an ethers error, so the provider tries the next node. An AppError would end the failover. */
export function accessFailure(reason: AppError): Error {
  return Object.assign(makeError('the node gives no access', 'SERVER_ERROR'), { accessError: reason });
}

export function accessErrorIn(error: unknown): AppError | undefined {
  return (error as { accessError?: AppError } | null)?.accessError;
}
