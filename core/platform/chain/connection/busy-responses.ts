/**
 * Recognizes the responses with which a chain node says that it is busy, such as a rate limit.
 * The node has not run such a call, so the call can be repeated.
 */
import { isError, type JsonRpcError, type JsonRpcResult } from 'ethers';
import { parseRetryAfter } from '../../http/connection/time-headers.ts';

/**
 * We match the message text, because nodes have no common error code for a rate limit.
 * Some also use the same code for a query that is too large.
 */
const busyPattern =
  /rate.?limit|too many (?:requests|queued calls)|requests? (?:rate|count|limit)|compute units|throughput|^limit exceeded$/i;

/**
 * These messages never mean "busy": a revert, whose text comes from a contract, and a query that is too large, which must be split instead
 * of repeated.
 */
const notBusyPattern = /revert|range|results/i;
const saysBusy = (text: string): boolean => busyPattern.test(text) && !notBusyPattern.test(text);

/** A node stayed busy for longer than we wait. */
export class NodeBusyError extends Error {
  override name = 'NodeBusyError';
}

/** Returns whether a JSON-RPC answer refuses its call because the node is busy. */
export function isBusyResponse(response: JsonRpcResult | JsonRpcError | null): boolean {
  const { code, message } = (response as Partial<JsonRpcError> | null)?.error ?? {};
  return code === 429 || saysBusy(String(message));
}

/** If `error` is an HTTP response that says "busy", returns the pause that the node asks for, or 0. Otherwise returns undefined. */
export function askedPauseMs(error: unknown): number | undefined {
  if (!isError(error, 'SERVER_ERROR') || error.response === undefined) return undefined;
  const { statusCode, headers, body } = error.response;
  const retryAfter = headers['retry-after'] ?? '';
  const text = new TextDecoder().decode(body?.subarray(0, 500));
  if (statusCode !== 429 && !(statusCode === 503 && retryAfter !== '') && !saysBusy(text)) return undefined;
  return parseRetryAfter(retryAfter);
}
