/**
 * Searches the contracts' event logs over Ethereum JSON-RPC, and converts connection failures to AppErrors.
 * A provider with a `follower` (a light client) verifies the logs against the blocks instead of trusting the node.
 */

import { type Log, type TopicFilter, toQuantity } from 'ethers';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { VerificationError } from '../../../ledger/chain-verifier.ts';
import { chainFailure } from '../connection/chain-failure.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import type { NodeLink } from '../connection/node-link.ts';
import { hintedHeight } from '../verified/hints.ts';

interface LogSearch {
  readonly address?: string;
  readonly topics?: TopicFilter;
  /** Defaults to the network's first block. */
  readonly fromBlock?: number;
}

/** The maximum number of blocks in one log query. {@link logsUpTo} uses fewer blocks if the node refuses this many. */
export const LOG_BLOCKS_MAX = 10_000;
/**
 * Matches the error messages with which nodes refuse a query that has too many blocks or events.
 * We match the message text, because nodes have no common error code for such a query.
 */
const tooWide =
  /range|(?:blocks?|results|logs|response).*(?:exceed|limit|large)|(?:more than|too many|limited to|at most|max).*(?:block|results|logs)/i;

export const hex = (value: unknown): Hex => String(value).toLowerCase() as Hex;

/** Returns the reason that a node gave for an error. Hosted nodes put it in the body of an HTTP error, others in a JSON-RPC error. */
export function refusalOf(error: unknown): string {
  const { error: refusal, info } = error as { error?: { message?: unknown }; info?: { responseBody?: unknown } };
  return String(refusal?.message ?? info?.responseBody).slice(0, 500);
}

export function isTooWide(error: unknown): boolean {
  return tooWide.test(refusalOf(error));
}

/** Searches one range of blocks at a time. If the node refuses a range as too large, the range is halved. */
async function* inRanges<Found>(first: number, last: number, search: (from: number, to: number) => Promise<Found>): AsyncGenerator<Found> {
  let blocksMax = LOG_BLOCKS_MAX;
  for (let from = first; from <= last;) {
    const blocks = Math.min(blocksMax, last - from + 1);
    try {
      yield await search(from, from + blocks - 1);
      from += blocks;
    } catch (error) {
      if (blocks === 1 || !isTooWide(error)) throw error;
      blocksMax = Math.ceil(blocks / 2);
    }
  }
}

/** Reads all matching logs up to block `last`. If the provider verifies logs, it must read every block in the range. */
export async function logsUpTo(provider: ChainProvider, filter: LogSearch, last: number): Promise<Log[]> {
  const search = (fromBlock: number, toBlock: number) => provider.getLogs({ ...filter, fromBlock, toBlock });
  return (await Array.fromAsync(inRanges(filter.fromBlock ?? provider.firstBlock, last, search))).flat();
}

/**
 * Finds logs without reading every block: a node says which blocks contain them, and the provider verifies those blocks.
 * A node can omit logs, so the other nodes are queried too, until `isComplete` accepts the logs or all nodes have been tried.
 * Without `isComplete`, the first node that answers for the whole chain is enough.
 */
export async function findLogs(provider: ChainProvider, filter: LogSearch, isComplete?: (logs: Log[]) => boolean): Promise<Log[]> {
  const last = await provider.getBlockNumber();
  if (provider.follower === null) return logsUpTo(provider, filter, last);
  const byHeight = new Map<number, Log[]>();
  const found = () => [...byHeight.values()].flat().sort((left, right) => left.blockNumber - right.blockNumber);
  await provider.follower.search(async (node, signal) => {
    for await (const heights of inRanges(filter.fromBlock ?? provider.firstBlock, last, (from, to) =>
      hintedHeights(node, filter, from, to),
    )) {
      for (const height of heights) {
        const logs = byHeight.get(height) ?? (await provider.getLogs({ ...filter, fromBlock: height, toBlock: height }));
        if (logs.length === 0) throw new VerificationError(say`block ${height} does not hold the reported event`);
        byHeight.set(height, logs);
      }
      if (signal.aborted || isComplete?.(found())) return true;
    }
    return isComplete === undefined ? true : null;
  });
  return found();
}

async function hintedHeights(node: NodeLink, filter: LogSearch, from: number, to: number): Promise<Set<number>> {
  const logs = await node.call('eth_getLogs', [{ ...filter, fromBlock: toQuantity(from), toBlock: toQuantity(to) }]);
  const heights = Array.isArray(logs) ? logs.map(hintedHeight) : null;
  if (heights?.every((height) => from <= height && height <= to)) return new Set(heights);
  throw new VerificationError(say`the events are not from the requested blocks`);
}

/** Wraps a chain query so that its failures become AppErrors. */
export function withChainErrors<Arguments extends unknown[], Result>(
  ask: (...values: Arguments) => Promise<Result>,
): (...values: Arguments) => Promise<Result> {
  return async (...values) => {
    try {
      return await ask(...values);
    } catch (error) {
      throw chainFailure(error);
    }
  };
}
