/**
 * Implements the Ethereum JSON-RPC methods for contract events (logs): queries, filters and subscriptions.
 * Remote clients (guests) cannot create filters, because a filter uses the node's memory until the filter is removed.
 */
import { toHex } from '../base/bytes.ts';
import type { Clock, Random } from '../base/ports.ts';
import { headerJson, logJson, quantity } from './ethereum-json.ts';
import { type BlockTag, invalidParams, type LogQuery } from './ethereum-params.ts';
import { type FinalBlock, positionedLogs } from './final-blocks.ts';
import { type RpcClient, RpcError, type RpcSession, rpcErrorCodes } from './json-rpc.ts';
import type { Ledger } from './ledger.ts';
import { filterIdleMsMax, filtersMax, subscriptionsMax } from './limits.ts';
import { type LogFilter, matchesLog } from './log-filter.ts';

interface BlockRange {
  from: number;
  readonly to: number;
}

/** A filter or a subscription follows the chain for ever, unless its query names blocks. */
const allBlocks: Readonly<BlockRange> = { from: 0, to: Number.POSITIVE_INFINITY };

interface Filter {
  /** Null if the filter reports new blocks instead of logs. */
  readonly query: LogQuery | null;
  /** The blocks whose changes the client has not fetched yet. */
  readonly unread: BlockRange;
  polledMs: number;
}

export class LogQueries {
  readonly #ledger: Ledger;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #filters = new Map<string, Filter>();
  /** For each connection, the functions that cancel its subscriptions. */
  readonly #subscriptions = new WeakMap<RpcSession, Map<string, () => void>>();

  constructor(ledger: Ledger, clock: Clock, random: Random) {
    this.#ledger = ledger;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Returns all logs that match a query, for eth_getLogs. It refuses blocks that the node lacks, because a shorter result would look complete.
   * Members' programs recognise the words "range" and "beyond ... head" in that refusal.
   */
  async all(query: LogQuery, client: RpcClient): Promise<unknown[]> {
    const head = this.#headHeight;
    const { from, to } = this.#rangeOf(query, { from: head, to: head });
    if (to > head) throw invalidParams(`block range extends beyond the head block (${head})`);
    return this.#between(query, from, to, client);
  }

  /** Creates a filter and returns its id. If `query` is null, the filter reports new blocks. */
  addFilter(query: LogQuery | null, { guest }: RpcClient): string {
    if (guest !== null) throw new RpcError(rpcErrorCodes.method, 'only local clients can create filters: use eth_getLogs');
    const nowMs = this.#clock.nowMs();
    for (const [id, filter] of this.#filters) if (nowMs - filter.polledMs > filterIdleMsMax) this.#filters.delete(id);
    if (this.#filters.size >= filtersMax)
      throw new RpcError(rpcErrorCodes.limit, `more than ${filtersMax} filters: uninstall some or use eth_getLogs`);
    const id = this.#newId();
    const { from, to } = this.#rangeOf(query ?? {}, allBlocks);
    this.#filters.set(id, { query, unread: { from: Math.max(from, this.#headHeight + 1), to }, polledMs: nowMs });
    return id;
  }

  removeFilter(id: string): boolean {
    return this.#filters.delete(id);
  }

  /** Returns the logs or block hashes that are new since the client last polled this filter. */
  async filterChanges(id: string, client: RpcClient): Promise<unknown[]> {
    const { query, unread } = this.#filterAt(id);
    const { from } = unread;
    const to = Math.min(unread.to, this.#headHeight);
    if (from > to) return [];
    unread.from = to + 1;
    if (query !== null) return this.#between(query, from, to, client);
    return Array.from({ length: to - from + 1 }, (_, index) => this.#ledger.blocks.at(from + index)?.hash);
  }

  async filterLogs(id: string, client: RpcClient): Promise<unknown[]> {
    const { query } = this.#filterAt(id);
    if (query === null) throw invalidParams('not a log filter');
    return this.all(query, client);
  }

  subscribe(kind: 'newHeads' | 'logs', query: LogQuery, session: RpcSession | null): string {
    if (session === null) throw new RpcError(rpcErrorCodes.method, 'eth_subscribe needs a WebSocket connection');
    const subscriptions = this.#subscriptions.get(session) ?? this.#openSession(session);
    if (subscriptions.size >= subscriptionsMax)
      throw new RpcError(rpcErrorCodes.limit, `more than ${subscriptionsMax} subscriptions on one connection`);
    const id = this.#newId();
    const notify = (result: unknown): void =>
      session.notify(JSON.stringify({ jsonrpc: '2.0', method: 'eth_subscription', params: { subscription: id, result } }));
    const filter = filterOf(query);
    const { from, to } = this.#rangeOf(query, allBlocks);
    const onBlock = (final: FinalBlock): void => {
      const { height } = final.block.header;
      if (height < from || height > to) return;
      if (kind === 'newHeads') notify(headerJson(final));
      else for (const positioned of positionedLogs(final)) if (matchesLog(filter, positioned.log)) notify(logJson(positioned));
    };
    subscriptions.set(id, this.#ledger.onBlock(onBlock));
    return id;
  }

  unsubscribe(id: string, session: RpcSession | null): boolean {
    const subscriptions = session === null ? undefined : this.#subscriptions.get(session);
    subscriptions?.get(id)?.();
    return subscriptions?.delete(id) ?? false;
  }

  #openSession(session: RpcSession): Map<string, () => void> {
    const subscriptions = new Map<string, () => void>();
    this.#subscriptions.set(session, subscriptions);
    session.onClose(() => {
      for (const stop of subscriptions.values()) stop();
      subscriptions.clear();
    });
    return subscriptions;
  }

  /** Returns the blocks that a query names. `latest` gives the ends that the query omits, or names with a tag for the newest block. */
  #rangeOf({ blockHash, fromBlock, toBlock }: LogQuery, latest: BlockRange): BlockRange {
    const resolve = (tag: BlockTag = 'latest'): number | undefined => {
      if (typeof tag === 'bigint') return Number(tag);
      return typeof tag === 'object' || tag === 'earliest' ? requireHeight(this.#ledger, tag) : undefined;
    };
    const from = resolve(blockHash === undefined ? fromBlock : { blockHash }) ?? latest.from;
    const to = resolve(blockHash === undefined ? toBlock : { blockHash }) ?? latest.to;
    if (from > to) throw invalidParams('invalid block range: fromBlock is after toBlock');
    return { from, to };
  }

  async #between(query: LogQuery, from: number, to: number, { guest }: RpcClient): Promise<unknown[]> {
    const begunMs = this.#clock.nowMs();
    const verdict = await this.#ledger.blocks.logs(filterOf(query), from, to);
    guest?.spend(this.#clock.nowMs() - begunMs);
    if (!verdict.ok) throw new RpcError(rpcErrorCodes.limit, verdict.reason);
    return verdict.logs.map(logJson);
  }

  #filterAt(id: string): Filter {
    const filter = this.#filters.get(id);
    if (filter === undefined) throw new RpcError(rpcErrorCodes.server, 'filter not found');
    filter.polledMs = this.#clock.nowMs();
    return filter;
  }

  get #headHeight(): number {
    return this.#ledger.head().header.height;
  }

  #newId(): string {
    return quantity(BigInt(toHex(this.#random.bytes(16))));
  }
}

/** Resolves a block tag to a height. Returns undefined if there is no such block. */
export function heightOfTag(ledger: Ledger, tag: BlockTag): number | undefined {
  const headHeight = ledger.head().header.height;
  if (typeof tag === 'object') return ledger.blocks.heightOf(tag.blockHash);
  if (typeof tag === 'bigint') return tag <= BigInt(headHeight) ? Number(tag) : undefined;
  return tag === 'earliest' ? 0 : headHeight;
}

/** Like {@link heightOfTag}, but throws an RpcError if there is no such block. */
export function requireHeight(ledger: Ledger, tag: BlockTag, code: number = rpcErrorCodes.server): number {
  const height = heightOfTag(ledger, tag);
  if (height === undefined) throw new RpcError(code, 'unknown block');
  return height;
}

function filterOf(query: LogQuery): LogFilter {
  return { addresses: query.address ?? [], topics: query.topics ?? [] };
}
