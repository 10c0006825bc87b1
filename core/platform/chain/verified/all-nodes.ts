/**
 * Sends a call to all chain nodes at once. This is for responses that cannot be verified, called hints, such as a gas estimate.
 * A single dishonest node must not be able to stop a step by refusing the call (docs/spec/verified-reads.md, rule R13).
 */
import { isError, makeError } from 'ethers';
import { isAppError } from '../../../base/app-error.ts';
import { setFallbackTimeout } from '../../system/timeout.ts';
import { NodeBusyError } from '../connection/busy-responses.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';

interface Responses {
  readonly results: unknown[];
  /** The errors with which nodes have answered. Nodes that could not be reached are in neither list. */
  readonly refusals: unknown[];
}

/** After the first response, the other nodes get this much time. */
const WAIT_MS = 2_000;

/** Returns the JSON-RPC error inside an error of ethers, or undefined if no node has answered. */
export function rpcErrorIn(error: unknown): { readonly code?: unknown; readonly message?: unknown; readonly data?: unknown } | undefined {
  const failure = error as { error?: object; info?: { error?: object } } | null;
  return failure?.error ?? failure?.info?.error;
}

/**
 * Returns whether only one node has failed, by a refusal or a malformed response.
 * After any other kind of error, the provider has already tried the other nodes.
 */
export function isOneNodesFailure(error: unknown): boolean {
  const isUnreachable = (['NETWORK_ERROR', 'TIMEOUT', 'SERVER_ERROR', 'CANCELLED'] as const).some((code) => isError(error, code));
  return !isUnreachable && !isAppError(error) && !(error instanceof NodeBusyError);
}

/** Returns the responses once all nodes have answered, the time is up, or `isEnough` says so. */
export async function askAll(
  provider: ChainProvider,
  method: string,
  params: unknown[],
  isEnough: (responses: Responses) => boolean = () => false,
): Promise<Responses> {
  const responses: Responses = { results: [], refusals: [] };
  const early = Promise.withResolvers<void>();
  let timer: NodeJS.Timeout | undefined;
  const asked = provider.links().map(async (node) => {
    try {
      responses.results.push(await node.call(method, params));
    } catch (error) {
      if (rpcErrorIn(error) === undefined) return;
      responses.refusals.push(error);
    }
    timer ??= setFallbackTimeout(early.resolve, WAIT_MS);
    if (isEnough(responses)) early.resolve();
  });
  await Promise.race([Promise.all(asked), early.promise]);
  clearTimeout(timer);
  return responses;
}

export function commonRefusal(refusals: readonly unknown[]): unknown {
  const alike = [...Map.groupBy(refusals, (error) => JSON.stringify(rpcErrorIn(error))).values()];
  return alike.sort((left, right) => right.length - left.length)[0]?.[0] ?? makeError('no node gave a usable answer', 'TIMEOUT');
}
