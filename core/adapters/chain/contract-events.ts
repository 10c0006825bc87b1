/** Reads contract events over Ethereum JSON-RPC, and converts connection failures to AppErrors. */

import { type Contract, type Filter, type JsonRpcProvider, type Log, type LogDescription, Result } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import { systemClock } from '../system/system-clock.ts';
import { chainFailure } from './chain-failure.ts';
import type { ChainProvider } from './ethers-provider.ts';

/** The maximum number of blocks in one log query. {@link logsUpTo} uses fewer blocks if the node refuses this many. */
const LOG_BLOCKS_MAX = 10_000;
/**
 * Matches the error messages with which nodes refuse a query that has too many blocks or events.
 * We match the message text, because nodes have no common error code for such a query.
 */
const tooWide =
  /range|(?:blocks?|results|logs|response).*(?:exceed|limit|large)|(?:more than|too many|limited to|at most|max).*(?:block|results|logs)/i;

/** An event with its arguments. */
export interface ContractEvent {
  readonly event: string;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
  readonly args: Result;
}

/** Normalizes a hex value from ethers to lower case. */
export const hex = (value: unknown): Hex => String(value).toLowerCase() as Hex;

/** Returns the number of the newest final block. */
export async function finalBlock(provider: JsonRpcProvider, confirmations: number): Promise<number> {
  return Math.max(0, (await provider.getBlockNumber()) - confirmations);
}

/**
 * Estimates the timestamp of the block that would include a transaction that is sent now. The result is in Unix seconds.
 * The estimate is the later of two times: the time of the newest block, and the local clock. The local clock is later if the chain is idle.
 */
export async function newestSeconds(provider: JsonRpcProvider): Promise<bigint> {
  const newest = (await provider.getBlock('latest'))?.timestamp ?? 0;
  return BigInt(Math.max(newest, Math.floor(systemClock.nowMs() / 1000)));
}

/** Returns a contract's events that match `topics`, oldest first. Only final blocks are searched. */
export async function finalEvents(
  provider: ChainProvider,
  contract: Contract,
  topics: (string | string[] | null)[],
  confirmations: number,
): Promise<ContractEvent[]> {
  const last = await finalBlock(provider, confirmations);
  const address = await contract.getAddress();
  return (await logsUpTo(provider, { address, topics }, last)).flatMap((log) => {
    const parsed = contract.interface.parseLog(log);
    if (!parsed) return [];
    return { event: parsed.name, blockNumber: log.blockNumber, transactionHash: hex(log.transactionHash), args: argumentsOf(parsed) };
  });
}

/** Reads the logs up to block `last`, one range of blocks at a time. If the node refuses a range as too large, the range is halved. */
export async function logsUpTo(provider: ChainProvider, filter: Filter, last: number): Promise<Log[]> {
  const found: Log[][] = [];
  let blocksMax = LOG_BLOCKS_MAX;
  for (let fromBlock = provider.firstBlock; fromBlock <= last; ) {
    const blocks = Math.min(blocksMax, last - fromBlock + 1);
    try {
      found.push(await provider.getLogs({ ...filter, fromBlock, toBlock: fromBlock + blocks - 1 }));
      fromBlock += blocks;
    } catch (error) {
      // Hosted nodes put the reason for a refusal in the body of an HTTP error. Other nodes put the reason in a JSON-RPC error.
      const { error: refusal, info } = error as { error?: { message?: unknown }; info?: { responseBody?: unknown } };
      if (blocks === 1 || !tooWide.test(String(refusal?.message ?? info?.responseBody).slice(0, 500))) throw error;
      blocksMax = Math.ceil(blocks / 2);
    }
  }
  return found.flat();
}

/** Returns an event's arguments. A string with invalid UTF-8 would make ethers throw, so such a string is replaced by an empty string. */
function argumentsOf({ args, fragment }: LogDescription): Result {
  const values = fragment.inputs.map((_, index) => {
    try {
      return args[index];
    } catch {
      return '';
    }
  });
  const names = fragment.inputs.map(({ name }) => name);
  return Result.fromItems(values, names);
}

/** Returns the hash of an event's signature, which is the first topic of its logs. */
export function topicOf(contract: Contract, event: string): string {
  const fragment = contract.interface.getEvent(event);
  if (!fragment) throw new TypeError(`the contract has no event ${event}`);
  return fragment.topicHash;
}

/** Wraps a chain query so that its failures become AppErrors. */
export function asking<Arguments extends unknown[], Answer>(
  ask: (...values: Arguments) => Promise<Answer>,
): (...values: Arguments) => Promise<Answer> {
  return async (...values) => {
    try {
      return await ask(...values);
    } catch (error) {
      throw chainFailure(error);
    }
  };
}
