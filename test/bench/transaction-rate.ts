/** Measures how many transactions a node processes per second. The time runs from the first request to the last receipt. */
import { setTimeout } from 'node:timers/promises';

const batchCalls = 100;
const pollMs = 5;
const measureMsMax = 60_000;
/** Requests need a timeout, because anvil (Foundry's Ethereum test node) sometimes hangs. */
const timeoutMsMax = 20_000;

export async function measure(url: string, raws: readonly string[]): Promise<number> {
  const startedMs = performance.now();
  let last = '';
  for (let start = 0; start < raws.length; start += batchCalls) {
    const responses = await post(
      url,
      raws.slice(start, start + batchCalls).map((raw, id) => ({ jsonrpc: '2.0', id, method: 'eth_sendRawTransaction', params: [raw] })),
    );
    for (const { result, error } of responses) {
      if (error !== undefined) throw new Error(error.message);
      last = result as string;
    }
  }
  for (let answered = false; !answered;) {
    if (performance.now() - startedMs > measureMsMax) throw new Error(`no receipt of the last transaction after ${measureMsMax} ms`);
    await setTimeout(pollMs);
    // Send evm_mine too, because anvil can otherwise hang on 6,000 transfers (cause unknown). Our ledger answers that call with "no
    // such method", which is harmless.
    const [, response] = await post(url, [
      { jsonrpc: '2.0', id: 0, method: 'evm_mine', params: [] },
      { jsonrpc: '2.0', id: 1, method: 'eth_getTransactionReceipt', params: [last] },
    ]);
    answered = response?.result !== null;
  }
  return raws.length / ((performance.now() - startedMs) / 1000);
}

async function post(url: string, body: object[]): Promise<{ result?: unknown; error?: { message: string } }[]> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(timeoutMsMax),
  });
  return (await response.json()) as { result?: unknown; error?: { message: string } }[];
}
