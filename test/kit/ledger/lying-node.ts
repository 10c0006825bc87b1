/** A chain node that relays an honest one, and changes the answers as a test tells it to. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { RpcError, rpcErrorCodes } from '../../../core/ledger/json-rpc.ts';

export interface RpcCall {
  readonly method: string;
  readonly params: readonly unknown[];
}

/** Returns the result of a node. @throws RpcError */
export type Ask = (call: RpcCall) => Promise<unknown>;
/** Returns the result to send, `down` or `endless`. To refuse the call, it throws an `RpcError`. */
export type Lie = (call: RpcCall, ask: Ask) => unknown;

/** The whole request fails. */
export const down = Symbol('down');
/** The response grows until the client hangs up. */
export const endless = Symbol('endless');

export const honest: Lie = (call, ask) => ask(call);

/** Changes the results of one method, unless they are null. */
export function changing<Result>(method: string, change: (result: Result, call: RpcCall) => unknown): Lie {
  return async (call, ask) => {
    const result = await ask(call);
    return call.method === method && result !== null ? change(result as Result, call) : result;
  };
}

export function without(...methods: string[]): Lie {
  return (call, ask) => {
    if (methods.includes(call.method)) throw new RpcError(rpcErrorCodes.method, `method ${call.method} is not available`);
    return ask(call);
  };
}

/** Each lie takes the answers of the next one for the truth. */
export function together(...lies: Lie[]): Lie {
  return lies.reduce((outer, inner) => (call, ask) => outer(call, async (passed) => inner(passed, ask)));
}

const headers = { 'content-type': 'application/json' };

export function askerOf(url: string): Ask {
  return async ({ method, params }) => {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
      request(url, { method: 'POST', headers }, resolve).on('error', reject).end(body);
    });
    const { result, error } = (await json(response)) as { result?: unknown; error?: RpcError };
    if (error !== undefined) throw new RpcError(error.code, error.message, error.data);
    return result;
  };
}

export interface LyingNode {
  readonly url: string;
  lie: Lie;
  /** Throws if a lie has failed, because its test then proves nothing. */
  stop(): Promise<void>;
}

export async function startLyingNode(honestUrl: string): Promise<LyingNode> {
  const ask = askerOf(honestUrl);
  const faults: unknown[] = [];
  const server = createServer({ keepAliveTimeout: 0 }, (incoming, response) => {
    respond(incoming, response, async (call) => node.lie(call, ask)).catch((error: NodeJS.ErrnoException) => {
      // Tests stop clients and honest nodes at any time.
      if (!['ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes(String(error.code))) faults.push(error);
      response.destroy();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const node: LyingNode = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    lie: honest,
    async stop() {
      server.close().closeAllConnections();
      await once(server, 'close');
      if (faults.length > 0) throw faults[0];
    },
  };
  return node;
}

async function respond(incoming: IncomingMessage, response: ServerResponse, answer: Ask): Promise<void> {
  // The connection test sends a GET.
  if (incoming.method !== 'POST') return void response.writeHead(405).end();
  const body = await json(incoming);
  const replies = [];
  for (const { id, method, params } of [body].flat() as (RpcCall & { id: unknown })[]) {
    try {
      const result = await answer({ method, params });
      if (result === down) return void response.writeHead(500).end();
      if (result === endless) return flood(response);
      replies.push({ jsonrpc: '2.0', id, result });
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      replies.push({ jsonrpc: '2.0', id, error: { code: error.code, message: error.message, data: error.data } });
    }
  }
  response.writeHead(200, headers).end(JSON.stringify(Array.isArray(body) ? replies : replies[0]));
}

function flood(response: ServerResponse): void {
  const spaces = Buffer.alloc(1 << 20, ' ');
  response.on('drain', () => response.write(spaces));
  response.writeHead(200, headers).write(spaces);
}
