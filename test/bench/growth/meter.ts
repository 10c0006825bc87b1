/**
 * Counts the JSON-RPC calls that this process sends, and the bytes of their answers. A batch counts as all its calls.
 * A child process that preloads this module (`--import`) reports its figures to its parent when it exits.
 */
import { subscribe } from 'node:diagnostics_channel';
import { writeSync } from 'node:fs';
import type { ClientRequest, IncomingMessage } from 'node:http';

export interface Cost {
  readonly cpuMs: number;
  readonly calls: number;
  /** The calls to the other listed nodes. They are not part of `calls`. */
  readonly comparisons: number;
  readonly bytes: number;
}

export const reportVariable = 'VOUCHSAFE_BENCH_REPORT_FD';
const counted = { calls: 0, comparisons: 0, bytes: 0 };

subscribe('http.client.request.created', (message) => {
  const { request } = message as { readonly request: ClientRequest };
  let calls = 0;
  for (const method of ['write', 'end'] as const) {
    const send = request[method].bind(request) as (...values: unknown[]) => never;
    request[method] = (...values: unknown[]) => {
      const [body] = values;
      const text = typeof body === 'string' ? body : body instanceof Uint8Array ? Buffer.from(body).toString('latin1') : '';
      const found = text.split('"jsonrpc"').length - 1;
      calls += found;
      counted[request.path.includes('?witness=') ? 'comparisons' : 'calls'] += found;
      return send(...values);
    };
  }
  request.once('response', (response: IncomingMessage) => {
    if (calls > 0) counted.bytes += Number(response.headers['content-length'] ?? 0);
  });
});

function costSoFar(): Cost {
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1000, ...counted };
}

/** Returns what `work` costs in this process. */
export async function costOf(work: () => Promise<unknown>): Promise<Cost> {
  const before = costSoFar();
  await work();
  const after = costSoFar();
  return {
    cpuMs: after.cpuMs - before.cpuMs,
    calls: after.calls - before.calls,
    comparisons: after.comparisons - before.comparisons,
    bytes: after.bytes - before.bytes,
  };
}

const report = process.env[reportVariable];
if (report !== undefined) process.on('exit', () => writeSync(Number(report), JSON.stringify(costSoFar())));
