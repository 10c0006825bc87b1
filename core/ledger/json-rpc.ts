/**
 * Dispatches the JSON-RPC 2.0 requests and batches that clients send to a validator. A remote client, called a *guest*, has a limited
 * budget of processor time. Every failure is returned as an error object, so no client input causes an exception.
 */
import { z } from 'zod';
import { batchCallsAtOnceMax, batchCallsMax, responseLengthMax } from './limits.ts';

/** An error that is returned to the client with its JSON-RPC code. */
export class RpcError extends Error {
  override name = 'RpcError';
  readonly code: number;
  readonly data: unknown;

  constructor(code: number, message: string, data?: unknown) {
    super(message);
    this.code = code;
    this.data = data;
  }
}

/** The error codes of JSON-RPC 2.0 and of Ethereum (EIP-1474). Code 3 means that the execution reverted. */
export const rpcErrorCodes = {
  parse: -32_700,
  request: -32_600,
  method: -32_601,
  params: -32_602,
  internal: -32_603,
  server: -32_000,
  notFound: -32_001,
  limit: -32_005,
  reverted: 3,
} as const;

export interface RpcClient {
  /** The time budget of a remote client. Null for a local client, whose time is not limited. */
  readonly guest: RpcGuest | null;
  /** Null if the transport cannot push events, as with HTTP. */
  readonly session: RpcSession | null;
}

/** A remote client with a limited budget of processor time. */
export interface RpcGuest {
  /**
   * Waits until the client has time left in its budget, then calls `piece`.
   * Subtracts the running time of `piece` from the budget. If `piece` returns a promise, the wait for that promise is not subtracted.
   */
  work<Result>(piece: () => Result): Promise<Awaited<Result>>;
  /** Like {@link work}, but does not wait. Use it to finish a call, because waiting then would only delay the response. */
  finish<Result>(piece: () => Result): Result;
  /** Subtracts the running time of asynchronous work from the budget. */
  spend(ms: number): void;
  /** Waits for `event`, and lets the other requests that share this budget run meanwhile. */
  waitAside(event: Promise<void>): Promise<void>;
}

/** A connection that can push events. */
export interface RpcSession {
  notify(message: string): void;
  /** Registers a listener that is called when the connection closes. */
  onClose(listener: () => void): void;
}

/** Takes unvalidated parameters and returns a JSON value. */
export type RpcMethod = (params: readonly unknown[], client: RpcClient) => unknown;

export interface RpcHandler {
  readonly methods: ReadonlyMap<string, RpcMethod>;
  /** Yields to the event loop between parts of a batch. */
  pause(): Promise<void>;
  onFailure(method: string, error: unknown): void;
}

const requestSchema = z.object({
  jsonrpc: z.literal('2.0').optional(),
  id: z.union([z.string().max(256), z.number(), z.null()]).optional(),
  method: z.string().max(128),
  params: z.array(z.unknown()).optional(),
});

/** Handles a request or batch, and returns the response text. Returns null if all calls are notifications, which get no response. */
export async function handleRpc(handler: RpcHandler, text: string, client: RpcClient): Promise<string | null> {
  let body: unknown;
  try {
    body = await runWithinBudget(client, () => JSON.parse(text));
  } catch {
    return refuseRpc(rpcErrorCodes.parse, 'request is not JSON');
  }
  const budget: ResponseBudget = { length: responseLengthMax };
  if (!Array.isArray(body)) return handleOne(handler, body, client, budget);
  if (body.length === 0) return refuseRpc(rpcErrorCodes.request, 'batch is empty');
  if (body.length > batchCallsMax) return refuseRpc(rpcErrorCodes.limit, `batch has more than ${batchCallsMax} calls`);
  const responses: string[] = [];
  const atOnce = client.guest === null ? batchCallsAtOnceMax : 1;
  for (let start = 0; start < body.length; start += atOnce) {
    if (start > 0) await handler.pause();
    const calls = body.slice(start, start + atOnce);
    for (const response of await Promise.all(calls.map((call) => handleOne(handler, call, client, budget))))
      if (response !== null) responses.push(response);
  }
  return responses.length === 0 ? null : `[${responses.join()}]`;
}

function runWithinBudget<Result>({ guest }: RpcClient, piece: () => Result): Result | Promise<Awaited<Result>> {
  return guest === null ? piece() : guest.work(piece);
}

/** Returns the error response for a request that the server refuses to read, for example because the request is too large. */
export function refuseRpc(code: number, message: string): string {
  return failure(null, new RpcError(code, message));
}

/** The remaining size limit of a response, in characters. All calls of a batch share this limit. */
interface ResponseBudget {
  length: number;
}

/** Returns the response to one call. A result that would exceed the size limit is replaced by an error. */
async function handleOne(handler: RpcHandler, body: unknown, client: RpcClient, budget: ResponseBudget): Promise<string | null> {
  const request = requestSchema.safeParse(body);
  if (!request.success) return refuseRpc(rpcErrorCodes.request, 'not a JSON-RPC request');
  const { id, method, params } = request.data;
  let response: string;
  try {
    if (budget.length <= 0) throw tooLong();
    const implementation = handler.methods.get(method);
    if (implementation === undefined) throw new RpcError(rpcErrorCodes.method, `method ${method} is not available`);
    const result = await runWithinBudget(client, () => implementation(params ?? [], client));
    const encode = () => JSON.stringify({ jsonrpc: '2.0', id: id ?? null, result });
    response = client.guest === null ? encode() : client.guest.finish(encode);
    budget.length -= response.length;
    if (budget.length < 0) throw tooLong();
  } catch (error) {
    if (!(error instanceof RpcError)) handler.onFailure(method, error);
    response = failure(id ?? null, error instanceof RpcError ? error : new RpcError(rpcErrorCodes.internal, 'internal error'));
  }
  return id === undefined ? null : response;
}

function tooLong(): RpcError {
  return new RpcError(rpcErrorCodes.limit, `answer is longer than ${responseLengthMax} characters: ask for less at a time`);
}

function failure(id: string | number | null, { code, message, data }: RpcError): string {
  return JSON.stringify({ jsonrpc: '2.0', id, error: { code, message, data } });
}
