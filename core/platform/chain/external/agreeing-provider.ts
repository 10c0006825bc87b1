/**
 * Connects to an external chain: a blockchain that Vouchsafe does not run, and whose blocks this program cannot verify.
 * Each request goes to all nodes in the network file, and a response is accepted once `agreement` of them return it.
 * If `agreement` is 1, this is a plain {@link ChainProvider}.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type EthersError, isError, makeError, toQuantity } from 'ethers';
import { z } from 'zod';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue, type TaskQueue } from '../../../base/task-queue.ts';
import { systemClock } from '../../system/system-clock.ts';
import { NodeBusyError } from '../connection/busy-responses.ts';
import { isRefusal } from '../connection/chain-failure.ts';
import { closed } from '../connection/chain-node.ts';
import { ChainProvider, type ConnectedNetwork } from '../connection/ethers-provider.ts';
import type { NodeLink } from '../connection/node-link.ts';
import { isTooWide, refusalOf } from '../contracts/contract-events.ts';
import { rpcErrorIn } from '../verified/all-nodes.ts';
import { agreedResults, quantity } from './agreed-results.ts';
import { answerOf, type Poll, pollNodes, type Reply } from './node-poll.ts';

/**
 * Block heights count as agreeing if they differ by at most this much.
 * A dishonest node can therefore make the chain look at most this many blocks older.
 */
const LAG_BLOCKS_MAX = 32n;
/** A read is retried, because even honest nodes differ while a new block or transaction spreads. */
const ATTEMPTS_MAX = 3;
const RETRY_MS = 300;
const IN_FLIGHT_MAX = 4;
const DISSENT_REPORTED_MS = DAY_MS;

/**
 * Picks one of the nodes' results where honest nodes may differ, such as a gas price. `numbers` is sorted, the highest first.
 * Returns undefined if fewer than `needed` results are usable.
 */
type Choice = (numbers: readonly bigint[], needed: number) => bigint | undefined;
const reachedHeight: Choice = (heights, needed) =>
  heights.slice(needed - 1).find((height, position) => (heights[position] as bigint) - height <= LAG_BLOCKS_MAX);
/**
 * How each method's result is picked. With these rules, fewer than `agreement` dishonest nodes can neither raise a price above all honest
 * prices, nor push a gas estimate below all honest estimates.
 */
const choices: Readonly<Record<string, Choice>> = {
  eth_blockNumber: reachedHeight,
  eth_gasPrice: (prices, needed) => prices[needed - 1],
  eth_maxPriorityFeePerGas: (tips, needed) => tips[needed - 1],
  eth_estimateGas: (estimates, needed) => estimates.at(-needed),
};
const heightOfBlock = z.object({ number: quantity }).transform(({ number }) => number);
const codesOf = (error: EthersError) => `${error.code} ${rpcErrorIn(error)?.code}`;

interface RpcQuery<Value> {
  readonly method: string;
  readonly params: unknown[];
  readonly schema: z.ZodType<Value>;
}

export class AgreeingProvider extends ChainProvider {
  agreement = 1;
  readonly #queues = new Map<string, TaskQueue>();
  /** When each node last contradicted the majority. */
  readonly #dissentMs = new Map<string, number>();

  override adopt(network: ConnectedNetwork): void {
    super.adopt(network);
    this.agreement = network.agreement ?? 1;
  }

  dissenters(): { url: string; atMs: number }[] {
    return [...this.#dissentMs]
      .map(([url, atMs]) => ({ url, atMs }))
      .filter(({ atMs }) => systemClock.nowMs() - atMs < DISSENT_REPORTED_MS);
  }

  override async send(method: string, params: unknown[]): Promise<unknown> {
    // A call on the pending block needs no agreement. It only reads the node's clock, which is treated as a hint.
    if (this.agreement === 1 || (method === 'eth_call' && params[1] === 'pending')) return super.send(method, params);
    if (method === 'eth_sendRawTransaction') return this.#broadcast(params);
    const choice = choices[method];
    return choice ? this.#resultOf(await this.#choose({ method, params, schema: quantity }, choice)) : this.#read(method, params);
  }

  override async finalizedNumber(): Promise<number> {
    if (this.agreement === 1) return super.finalizedNumber();
    const { agreed } = await this.#choose(
      { method: 'eth_getBlockByNumber', params: ['finalized', false], schema: heightOfBlock },
      reachedHeight,
    );
    return agreed?.status === 'fulfilled' ? Number(agreed.value) : 0;
  }

  /** Sends a transaction to all nodes. It counts as refused only if none takes it. */
  async #broadcast(params: unknown[]): Promise<unknown> {
    const sent = this.links().map((node) => node.call('eth_sendRawTransaction', params));
    return Promise.any(sent).catch(({ errors }: AggregateError) => {
      const findCommonError = (keyOf: (error: EthersError) => string) =>
        errors.find((error) => errors.filter((other) => keyOf(other) === keyOf(error)).length >= this.agreement);
      // Prefer an error that enough nodes report with the same text.
      // Otherwise compare only the codes, because node programs word the same refusal differently.
      throw findCommonError((error) => `${codesOf(error)} ${refusalOf(error)}`) ?? findCommonError(codesOf) ?? this.#disagreement();
    });
  }

  /**
   * Returns the result on which enough nodes agree.
   * The tag `latest` is first replaced with one block number, because each node has its own newest block.
   */
  async #read(method: string, params: unknown[]): Promise<unknown> {
    const known = agreedResults[method];
    assert(known !== undefined, `nodes cannot agree on ${method}`);
    const { schema, tagAt = -1 } = known;
    const tagOf = async () => (params[tagAt] === 'latest' ? this.send('eth_blockNumber', []) : params[tagAt]);
    for (let attempt = 1; ; attempt++) {
      const tag = await tagOf();
      const poll = await this.#poll({ method, params: params.map((value, position) => (position === tagAt ? tag : value)), schema });
      try {
        return this.#resultOf(poll);
      } catch (error) {
        if (attempt === ATTEMPTS_MAX) throw error;
        if (isAppError(error)) await delay(RETRY_MS);
        // Retry if the chain has advanced, because some nodes drop a block's state as soon as they have the next block.
        else if ((await tagOf()) === tag) throw error;
      }
    }
  }

  async #choose(query: RpcQuery<string>, choice: Choice): Promise<Poll<string>> {
    const choose = (replies: readonly Reply<string>[]) => {
      const numbers = replies.flatMap((reply) => (reply.status === 'fulfilled' ? [BigInt(reply.value)] : []));
      numbers.sort((left, right) => Number(right - left));
      return choice(numbers, this.agreement);
    };
    const poll = await this.#poll(query, (replies) => choose(replies) !== undefined);
    const chosen = choose(poll.replies);
    return chosen === undefined ? poll : { ...poll, agreed: { status: 'fulfilled', value: toQuantity(chosen) } };
  }

  async #poll<Value>(query: RpcQuery<Value>, isUsable?: (replies: readonly Reply<Value>[]) => boolean): Promise<Poll<Value>> {
    const ended = new AbortController();
    const pending = new Map(this.links().map((node) => [node.url, this.#ask(node, query, ended.signal)]));
    const poll = await pollNodes([...pending.values()], this.agreement, isUsable);
    ended.abort();
    const mustBeEqual = isUsable === undefined && !query.params.includes('pending');
    if (mustBeEqual && poll.agreed !== undefined) for (const [url, reply] of pending) void this.#noteDissent(url, reply, poll.agreed);
    return poll;
  }

  /** Queues a query for one node. The query is dropped if the other nodes have agreed on it by the time that its turn comes. */
  #ask<Value>(node: NodeLink, { method, params, schema }: RpcQuery<Value>, ended: AbortSignal): Promise<Value> {
    const queue = this.#queues.getOrInsertComputed(node.url, () => createQueue(IN_FLIGHT_MAX));
    return queue(async () => {
      if (ended.aborted) throw closed();
      const parsed = schema.safeParse(await node.call(method, params));
      if (parsed.success) return parsed.data;
      throw makeError(`${method} has an invalid answer`, 'BAD_DATA', { value: null });
    });
  }

  /**
   * Records a node whose result contradicts the agreed one. Empty results are ignored, because an honest node returns them while it lags.
   */
  async #noteDissent(url: string, pending: Promise<unknown>, agreed: Reply<unknown>): Promise<void> {
    const [reply] = await Promise.allSettled([pending]);
    if (reply.status === 'rejected' || agreed.status === 'rejected') return;
    const answers = [answerOf(reply), answerOf(agreed)];
    if (answers[0] !== answers[1] && !answers.includes('null') && !answers.includes('[]')) this.#dissentMs.set(url, systemClock.nowMs());
  }

  #resultOf<Value>({ agreed, replies }: Poll<Value>): Value {
    if (agreed?.status === 'fulfilled') return agreed.value;
    if (agreed !== undefined) throw agreed.reason;
    // It is safe to throw a single node's error, because the caller reacts only by requesting less data or by retrying.
    const failures = replies.flatMap((reply) => (reply.status === 'rejected' && answerOf(reply) === null ? [reply.reason] : []));
    const isSlow = (error: unknown) => isError(error, 'TIMEOUT') || error instanceof NodeBusyError;
    const ofAll = failures.length === replies.length ? failures[0] : undefined;
    throw failures.find(isTooWide) ?? failures.find(isRefusal) ?? failures.find(isSlow) ?? ofAll ?? this.#disagreement();
  }

  #disagreement(): AppError {
    return new AppError('CHAIN_UNREACHABLE', {
      what: say`Fewer than ${this.agreement} of the ${this.nodeCount} chain nodes give the same answer.`,
      consequence: 'Transactions that are waiting to be sent are kept. Vouchsafe sends them when the chain answers again.',
      remedy: 'Try again in a minute. If this repeats, ask the operator to check the chain nodes.',
    });
  }
}
