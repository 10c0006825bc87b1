/**
 * Fetches contract events for the local chain index from an external chain, which is a blockchain that Vouchsafe does not run.
 * It calls `eth_getLogs` for one batch of blocks at a time, and adapts the batch size to what the node can handle.
 */

import { isError, makeError, toQuantity } from 'ethers';
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import type { Confirmations } from '../../rules/network/network-file.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { isTooWide, LOG_BLOCKS_MAX, refusalOf } from '../contracts/contract-events.ts';
import { finalBlock } from '../readers/finality.ts';
import { type Batch, type BlockMark, type EventSource, type Header, indexedTopics, LOGS_IN_BLOCK_MAX, NodeBehind } from './final-events.ts';

/** A batch doubles while it has fewer than half this many events, and halves when it has more. */
const BATCH_EVENTS = 1000;
const FIRST_BATCH_BLOCKS = 256;
/** If a batch of more than this many blocks times out, we halve it. If a smaller batch times out, we treat the node as unreachable. */
const SLOW_BLOCKS_MIN = 64;
/** After a refusal, this many batches pass before a larger one is tried. */
const BATCHES_AFTER_REFUSAL = 16;
const HEADERS_AT_ONCE = 4;
const unknownBlock = /unknown block|(block|header) not found|beyond.* head/i;

const hex = z
  .string()
  .regex(/^0x[0-9a-f]*$/i)
  .transform((text) => text.toLowerCase() as Hex);
const quantity = hex.transform(Number).pipe(z.int());
const height = quantity.pipe(z.int().lt(Number.MAX_SAFE_INTEGER / LOGS_IN_BLOCK_MAX));
const headerSchema = z.object({ number: height, hash: hex, parentHash: hex, timestamp: quantity });
const logsSchema = z.array(
  z.object({
    address: hex,
    topics: z.array(hex),
    data: hex,
    blockNumber: height,
    blockHash: hex,
    blockTimestamp: quantity.catch(0),
    transactionHash: hex,
    logIndex: quantity.pipe(z.int().lt(LOGS_IN_BLOCK_MAX)),
  }),
);
type Log = z.infer<typeof logsSchema>[number];

export class QueriedEvents implements EventSource {
  readonly #provider: ChainProvider;
  #blocks = FIRST_BATCH_BLOCKS;
  #batchesUntilGrowth = 0;

  constructor(provider: ChainProvider) {
    this.#provider = provider;
  }

  async head(confirmations: Confirmations): Promise<Header> {
    return this.#header(confirmations === 0 ? 'latest' : await finalBlock(this.#provider, confirmations));
  }

  async hashAt(block: number): Promise<Hex> {
    return (await this.#header(block)).hash;
  }

  async #header(block: number | 'latest'): Promise<Header> {
    const found = await (block === 'latest'
      ? this.#ask(headerSchema, 'eth_getBlockByNumber', [block, false])
      : this.#ask(headerSchema.nullable(), 'eth_getBlockByNumber', [toQuantity(block), false]));
    if (found === null) throw new NodeBehind();
    return { number: found.number, hash: found.hash, parentHash: found.parentHash, seconds: found.timestamp };
  }

  async batch(addresses: readonly Hex[], from: number, head: BlockMark): Promise<Batch> {
    const filter = { address: addresses, topics: [indexedTopics()] };
    const logsOf = (blocks: object) => this.#ask(logsSchema, 'eth_getLogs', [{ ...filter, ...blocks }]);
    const to = Math.min(head.number, from + this.#blocks - 1);
    let logs: Log[];
    try {
      logs = await logsOf(from >= head.number ? { blockHash: head.hash } : { fromBlock: toQuantity(from), toBlock: toQuantity(to) });
    } catch (error) {
      const isTooSlow = isError(error, 'TIMEOUT') && to - from >= SLOW_BLOCKS_MIN;
      if (from >= to || !(isTooSlow || isTooWide(error))) throw error;
      this.#blocks = Math.ceil((to - from + 1) / 2);
      this.#batchesUntilGrowth = BATCHES_AFTER_REFUSAL;
      return this.batch(addresses, from, head);
    }
    if (logs.length > BATCH_EVENTS) this.#blocks = Math.ceil(this.#blocks / 2);
    else if (to < head.number && --this.#batchesUntilGrowth < 0 && logs.length < BATCH_EVENTS / 2)
      this.#blocks = Math.min(2 * this.#blocks, LOG_BLOCKS_MAX);

    // Check that the node has the range's last block.
    // A lagging node silently omits the events that it lacks, but it does refuse an unknown block hash.
    const end = to === head.number ? head : await this.#header(to);
    const last = logs.filter(({ blockNumber }) => blockNumber === to);
    if (last.some(({ blockHash }) => blockHash !== end.hash)) throw new NodeBehind();
    if (end === head && from < to && last.length === 0 && (await logsOf({ blockHash: head.hash })).length > 0) throw new NodeBehind();

    logs.sort((left, right) => left.blockNumber - right.blockNumber || left.logIndex - right.logIndex);
    const times = await this.#timesOf(logs, end);
    const blockOf = ({ blockNumber: number, blockHash: hash }: Log) => ({ number, hash, seconds: times.get(number) as number });
    return { logs: logs.map((log) => ({ ...log, block: blockOf(log) })), end };
  }

  /** Returns the time of each block that has events. Not every Ethereum node sends it with the logs. */
  async #timesOf(logs: readonly Log[], end: BlockMark): Promise<Map<number, number>> {
    const times = new Map(logs.map(({ blockNumber, blockTimestamp }) => [blockNumber, blockTimestamp])).set(end.number, end.seconds);
    const unknown = [...times.keys()].filter((number) => times.get(number) === 0);
    await mapConcurrently(unknown, HEADERS_AT_ONCE, async (number) => times.set(number, (await this.#header(number)).seconds));
    return times;
  }

  async #ask<Result>(schema: z.ZodType<Result>, method: string, values: unknown[]): Promise<Result> {
    const response = await this.#provider.send(method, values).catch((error: unknown) => {
      throw method === 'eth_getLogs' && unknownBlock.test(refusalOf(error)) ? new NodeBehind('', { cause: error }) : error;
    });
    const parsed = schema.safeParse(response);
    if (parsed.success) return parsed.data;
    throw makeError(`${method} has an invalid answer`, 'BAD_DATA', { value: null });
  }
}
