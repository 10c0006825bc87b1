/**
 * The chain index: a local SQLite copy of the contracts' events, from which requests, offers and payments are looked up
 * (docs/spec/verified-reads.md). Before a lookup, the index "catches up" by fetching the new final blocks. Its cursor is the last block that
 * it has stored. If the chain has lost stored blocks (a "loss"), the index rewinds. `provider.follower` is the light client that verifies
 * blocks, or null if blocks are not verified. A *home* is the data folder of a member or service.
 * Invariant: a lookup sees every block that was final when the lookup began.
 * Only {@link ChainIndex.reading}, in which several lookups share one catch-up, relaxes this.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { join } from 'node:path';
import { setImmediate as breathe, setTimeout as delay } from 'node:timers/promises';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/ports.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type {
  ChainChanges,
  EventFilter,
  Found,
  IndexedEvent,
  IndexedOffer,
  IndexedPayment,
  IndexedRequest,
  IndexPage,
  IndexStatus,
  OfferFilter,
  PaymentFilter,
  RequestFilter,
  TradePayment,
} from '../../rules/chain/chain-index.ts';
import type { SaleState } from '../../rules/market/market.ts';
import { retry } from '../../system/polling.ts';
import { systemClock } from '../../system/system-clock.ts';
import { chainFailure, namingSilentNodes } from '../connection/chain-failure.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { abiOf } from '../contracts/contract-artifacts.ts';
import { findLogs, withChainErrors } from '../contracts/contract-events.ts';
import { createEthersChainReader } from '../readers/ethers-chain-reader.ts';
import { BuildProgress } from './build-progress.ts';
import type { Subjects } from './event-effects.ts';
import {
  type BlockMark,
  contractsOf,
  type EventSource,
  eventsIn,
  type Header,
  type IndexedNetwork,
  NodeBehind,
  type StoredEvent,
} from './final-events.ts';
import { faultOf } from './index-file.ts';
import { IndexStore } from './index-store.ts';
import type { IndexTables } from './index-tables.ts';
import { QueriedEvents } from './queried-events.ts';
import { timelineEntry } from './timeline-entry.ts';
import { earlierEventsWithoutHashes, withHashes } from './transaction-hashes.ts';
import { VerifiedEvents } from './verified-events.ts';

export const indexFileName = 'chain-index.sqlite';

/** How long a lagging node may take to catch up. If its chain is still shorter than ours after that, we treat the chain as rolled back. */
const LAG_MS = 3000;
/** For this long after our own transaction, a chain without that transaction's block is refused. */
const OWN_BLOCK_MS = 60_000;
/** How long a reader that accepts old data waits for the chain. */
const STALE_READ_WAIT_MS = 3000;
const EVENTS_AT_ONCE = 1000;
const BUILD_POLL_MS = 100;

export interface ReadingOptions {
  /** Use the stored index if the chain is unreachable or slow. {@link ChainIndex.status} then says how old the data is. */
  readonly orOld?: boolean;
  /** Skip catching up if the index matched the chain this recently. */
  readonly freshMs?: number;
  /**
   * Applies with `orOld`. If the index is being built for the first time and that takes long, throw `CHAIN_UNREACHABLE` instead of waiting.
   */
  readonly skipsBuild?: boolean;
}

/**
 * A home whose stored documents are derived from the chain. The index notifies it if the chain loses blocks (docs/spec/recovery.md).
 */
export interface ChainDependent {
  /** The blocks on which the documents rely. They can be newer than the index. */
  readonly blocks: readonly BlockMark[];
  /** Throws if the chain has lost blocks and the documents have not yet been rolled back to match. */
  requireNoLoss(): void;
  /** Called before the index drops lost blocks. `indexSeconds` is the time of the last block in the index. */
  noteLoss(indexSeconds: number): Promise<void>;
  /** Called before a catch-up ends, with the accounts that its events concern. */
  noteRead(head: BlockMark, accounts: readonly Hex[] | 'all'): Promise<void>;
}

interface NetworkHolder {
  readonly network: IndexedNetwork;
  /**
   * Whether the member may have traded before. If not, a long first build fetches blocks without their transactions.
   * Services omit this method, because they never need the transactions.
   */
  hasHistory?(): Promise<boolean>;
}

interface ReadScope extends ReadingOptions {
  /** The state that nested calls of `reading` share. `own` is the block of our latest transaction when the catch-up began. */
  readonly shared: { isOver: boolean; own?: OwnBlock; caughtUp?: Promise<unknown>; waited?: Promise<void> | undefined };
}

/** The block that contains our latest transaction. Until `untilMs`, a chain without this block is refused. */
interface OwnBlock {
  readonly number: number;
  readonly untilMs: number;
}

export class ChainIndex {
  readonly provider: ChainProvider;
  readonly #held: NetworkHolder;
  readonly #clock: Clock;
  #path: string | null;
  readonly #chain: EventSource;
  readonly #dependent: ChainDependent | undefined;
  readonly #readings = new AsyncLocalStorage<ReadScope | undefined>();
  readonly #listeners = new Set<(changes: ChainChanges) => void>();
  readonly #remembered = new Map<string, { readonly revision: number; readonly response: Promise<unknown> }>();
  readonly #mutex = createQueue();
  /**
   * The next catch-up, which is queued but has not begun. New callers share it.
   * They cannot share a running catch-up, because that may miss the block that they need.
   */
  #next: Promise<BlockMark> | undefined;
  #opened: { readonly store: IndexStore; readonly network: IndexedNetwork } | undefined;
  #own: OwnBlock = { number: 0, untilMs: 0 };
  #isCurrent = false;
  #trouble: IndexStatus['trouble'] = null;
  #evidence: Pick<IndexStatus, 'answeredAtMs' | 'failure'> = { answeredAtMs: null, failure: null };
  #building: BuildProgress | null = null;
  #revision = 0;
  #isClosed = false;

  /**
   * @param held The index reads `held.network` at each use, because a running service can get a newer network file.
   * @param home The folder of the index's file. If it is null, the index is kept in memory.
   */
  constructor(provider: ChainProvider, held: NetworkHolder, home: string | null, clock = systemClock, dependent?: ChainDependent) {
    // Report lost blocks only if the provider verifies blocks, because otherwise a loss cannot be proved.
    this.#dependent = provider.follower === null ? undefined : dependent;
    this.#clock = clock;
    this.provider = provider;
    this.#held = held;
    this.#path = home === null ? null : join(home, indexFileName);
    this.#chain = provider.follower === null ? new QueriedEvents(provider) : new VerifiedEvents(provider.follower);
  }

  get network(): IndexedNetwork {
    return this.#held.network;
  }

  /** Fetches the new final blocks, and returns the newest one. @throws AppError `CHAIN_UNREACHABLE` */
  catchUp(): Promise<BlockMark> {
    // Run outside the caller's `reading` context, so that listeners do not inherit it.
    this.#next ??= this.#readings.run(undefined, this.#mutex<BlockMark>, async () => {
      this.#next = undefined;
      try {
        this.#dependent?.requireNoLoss();
        const head = await this.#followPatiently();
        this.#dependent?.requireNoLoss();
        return head;
      } catch (error) {
        const failure = namingSilentNodes(failureOf(error), this.provider.urls);
        this.#isCurrent = false;
        if (isAppError(failure)) this.#evidence = { ...this.#evidence, failure };
        this.#trouble = isAppError(failure) && failure.data?.busy === true ? 'busy' : 'offline';
        throw failure;
      } finally {
        this.#building = null;
      }
    });
    return this.#next;
  }

  /**
   * Catches up and returns the tables even though the chain has lost blocks.
   * Only the reconciliation, which rolls back the home's documents, may read at that time.
   * @throws AppError `CHAIN_UNREACHABLE`
   */
  tablesDespiteLoss(): Promise<{ readonly tables: IndexTables; readonly head: BlockMark }> {
    return this.#mutex(async () => {
      try {
        const head = await this.#followPatiently();
        return { tables: this.#store.tables, head };
      } catch (error) {
        throw failureOf(error);
      } finally {
        this.#building = null;
        this.#isCurrent = false;
        this.#trouble = 'offline';
      }
    });
  }

  /** Calls `listener` after the index has moved, or has become current again. Returns a function that removes the listener. */
  onChange(listener: (changes: ChainChanges) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Notes that all nodes named this block as their newest at `atMs`. Returns false, and notes nothing, if the index needs a catch-up. */
  confirmHead({ hash, atMs }: { readonly hash: string; readonly atMs: number }): boolean {
    const { cursor, checkedAtMs } = this.#store.progress;
    if (!this.#isCurrent || cursor?.hash !== hash || this.provider.follower?.anchor?.hash !== hash) return false;
    if (atMs > (checkedAtMs ?? 0)) {
      this.#store.markChecked(atMs);
      this.#evidence = { answeredAtMs: atMs, failure: null };
    }
    return true;
  }

  /** Makes every later lookup wait for this block, in which our own transaction is final. */
  expect(block: number): void {
    const nowMs = this.#clock.nowMs();
    this.#own = { number: Math.max(block, nowMs < this.#own.untilMs ? this.#own.number : 0), untilMs: nowMs + OWN_BLOCK_MS };
  }

  /** Makes each running {@link reading} catch up again, because a refused transaction shows that the chain may have changed. */
  renewReadings(): void {
    this.#own = { ...this.#own };
  }

  /**
   * Runs `work`, and lets all its lookups share one catch-up. They may therefore miss the newest blocks.
   * Use this for lists, screens, and checks that directly follow each other. Never wait for the chain in `work`.
   */
  async reading<Result>(work: () => Promise<Result> | Result, options: ReadingOptions = {}): Promise<Result> {
    const outer = this.#reading;
    const reading = { shared: { isOver: false }, ...outer, ...options };
    try {
      return await this.#readings.run(reading, work);
    } finally {
      if (outer === undefined) reading.shared.isOver = true;
    }
  }

  /** Runs `work` outside the caller's {@link reading}, so it shares neither its catch-up nor its options. */
  afresh<Result>(work: () => Result): Result {
    return this.#readings.run(undefined, work);
  }

  get isReading(): boolean {
    return this.#reading !== undefined;
  }

  status(): IndexStatus {
    const { cursor, checkedAtMs } = this.#store.progress;
    const isCurrent = this.#isCurrent && checkedAtMs !== null;
    const cursorStatus = { block: cursor?.number ?? null, blockSeconds: cursor?.seconds ?? null };
    return { ...cursorStatus, ...this.#evidence, checkedAtMs, isCurrent, trouble: this.#trouble, reading: this.#building?.blocks ?? null };
  }

  /** Returns a number that changes whenever the events in the index change. */
  revision(): Promise<number> {
    return this.read(() => this.#revision);
  }

  /** Estimates the block time of a transaction sent now. Uses the newest block, or this machine's clock if the chain is idle. */
  async timeSeconds(): Promise<bigint> {
    // On a verified chain, the newest block is final, so the index has its time.
    const usesIndex = this.isReading || (this.#isCurrent && this.provider.follower !== null);
    const seconds = usesIndex
      ? await this.read((_, cursor) => cursor.seconds)
      : await withChainErrors(async () => (await this.provider.getBlock('latest'))?.timestamp ?? 0)();
    return BigInt(Math.max(seconds, Math.floor(this.#clock.nowMs() / 1000)));
  }

  /**
   * Returns the requests whose published JSON description (`words`) matches their hash.
   * `isMatch` is slow, so its results are stored in the index file.
   * Pass only lists that are the same for all members, because otherwise that file would reveal which requests belong to this member.
   */
  withMatchingDescription(requests: readonly IndexedRequest[], isMatch: (request: IndexedRequest) => boolean): Promise<IndexedRequest[]> {
    return this.read((tables) =>
      tables.inTransaction(() =>
        requests.filter((request) => {
          const known = tables.item('isRequestValid', request.requestId);
          const verdict = known ?? isMatch(request);
          if (known === undefined) tables.putItem('isRequestValid', request.requestId, verdict);
          return verdict;
        }),
      ),
    );
  }

  requests(filter: RequestFilter, page?: IndexPage): Promise<Found<IndexedRequest>> {
    return this.read((tables) => tables.requests(filter, page));
  }

  offers(filter: OfferFilter, page?: IndexPage): Promise<Found<IndexedOffer>> {
    return this.read((tables) => tables.offers(filter, page));
  }

  offerCounts(filter: OfferFilter): Promise<Partial<Record<SaleState, number>>> {
    return this.read((tables) => tables.offerCounts(filter));
  }

  payments(filter: PaymentFilter, page?: IndexPage): Promise<Found<IndexedPayment>> {
    return this.read((tables) => tables.payments(filter, page));
  }

  /** Returns the payments, oldest first. Equal payments of the same day are merged into one entry with a count. */
  dailyPayments(filter: PaymentFilter): Promise<TradePayment[]> {
    return this.read((tables) => tables.dailyPayments(filter));
  }

  async events(filter: EventFilter, page?: IndexPage): Promise<Found<IndexedEvent>> {
    const { items, total } = await this.read((tables) => tables.events(filter, page));
    return { items: (await this.withTransactions(items)).map(indexedEvent), total };
  }

  /** Yields all matching events, newest first. A member can have millions, so other work gets its turn between the pages. */
  async *eachEvent(filter: EventFilter): AsyncGenerator<IndexedEvent> {
    let before: number | undefined;
    do {
      const { items } = await this.read((tables) => tables.events(filter, { limit: EVENTS_AT_ONCE }, before));
      yield* (await this.withTransactions(items)).map(indexedEvent);
      before = items[EVENTS_AT_ONCE - 1]?.position;
      if (before !== undefined) await breathe();
    } while (before !== undefined);
  }

  /**
   * Returns whether this is a new member whose index is still in a long first build.
   * That build has already checked for lost blocks, so some steps need not wait for it: enrolling the member, and creating a delegate (a
   * restricted home that the app needs to connect machines).
   */
  async isJoining(): Promise<boolean> {
    if (this.#held.hasHistory === undefined || this.provider.follower === null || this.#store.progress.checkedAtMs !== null) return false;
    if (!(await this.#turnsOutLong(this.catchUp()))) return false;
    const { cursor, skipsUpTo = 0 } = this.#store.progress;
    return (cursor?.number ?? 0) < skipsUpTo;
  }

  /**
   * Returns whether a pseudonym (a member's account) was ever enrolled.
   * Asks the registry contract directly, so it need not wait for the index's first build.
   */
  async isEnrolled(pseudonym: Hex): Promise<boolean> {
    const { contracts, chain } = this.network;
    return (await createEthersChainReader(this.provider, contracts, chain.confirmations).entity(pseudonym)) !== null;
  }

  /**
   * Fills in the hashes of events whose blocks were first read without transactions.
   * The hashes are not stored, because that would reveal which events the member has viewed.
   */
  withTransactions<Event extends StoredEvent>(events: readonly Event[]): Promise<Event[]> {
    return withHashes(this.provider.follower, events).catch((error: unknown) => Promise.reject(failureOf(error)));
  }

  /** Catches up if necessary, and then runs `read` on the tables. @throws AppError `CHAIN_UNREACHABLE` */
  async read<Result>(read: (tables: IndexTables, cursor: BlockMark) => Result): Promise<Result> {
    await this.#caughtUp();
    for (let faults = 0; ; await this.catchUp()) {
      this.#dependent?.requireNoLoss();
      const { tables, progress } = this.#store;
      if (!this.#reading?.orOld && this.#store.missingMarket(this.network) !== undefined) continue;
      try {
        if (progress.checkedAtMs !== null && progress.cursor !== null) return read(tables, progress.cursor);
      } catch (error) {
        if (faults++ > 0 || !this.#replaceAfter(error)) throw error;
      }
    }
  }

  /**
   * Queries a contract for state that cannot be derived from events. Within {@link reading}, the response is cached until a new event
   * concerns `subject`. The cache stays in memory, because on disk it would reveal which accounts are the member's.
   */
  async remembered<Result>(subject: Hex | bigint, question: string, ask: () => Promise<Result>): Promise<Result> {
    if (!this.isReading) return ask();
    const revision = await this.read((tables) => tables.revisionOf(subject));
    const key = `${question} ${subject}`;
    const known = this.#remembered.get(key);
    if (known?.revision === revision) return known.response as Promise<Result>;
    const response = ask();
    this.#remembered.set(key, { revision, response });
    response.catch(() => this.#remembered.delete(key));
    return response;
  }

  /** Closes the file. A running catch-up ends with an error. */
  close(): void {
    this.#isClosed = true;
    this.#release();
  }

  get #reading(): ReadScope | undefined {
    const reading = this.#readings.getStore();
    return reading?.shared.isOver ? undefined : reading;
  }

  /** Opens the store at its first use. A store that belongs to another network is replaced with an empty one. */
  get #store(): IndexStore {
    if (this.#isClosed) throw indexClosed();
    const { network } = this;
    if (this.#opened?.network === network) return this.#opened.store;
    if (!this.#opened?.store.isOf(network)) this.#release();
    this.#opened = { network, store: this.#opened?.store ?? IndexStore.open(this.#path, network) };
    return this.#opened.store;
  }

  #release(): void {
    this.#opened?.store.tables.file.close();
    this.#opened = undefined;
  }

  /** Replaces the store with an empty one if `error` reports damage or a disk failure. Returns false for any other error. */
  #replaceAfter(error: unknown): boolean {
    const fault = faultOf(error);
    if (fault === undefined) return false;
    this.#release();
    if (fault === 'disk') this.#path = null;
    this.#opened = { network: this.network, store: IndexStore.open(this.#path, this.network, true) };
    return true;
  }

  async #caughtUp(): Promise<unknown> {
    const reading = this.#reading;
    if (reading === undefined) return this.catchUp();
    const { shared, orOld = false, freshMs = 0 } = reading;
    if (shared.own !== this.#own) {
      const { block, checkedAtMs, trouble } = this.status();
      const ageMs = this.#clock.nowMs() - (checkedAtMs ?? 0);
      const isFresh = trouble === null && checkedAtMs !== null && ageMs >= 0 && ageMs < freshMs && (block ?? 0) >= this.#own.number;
      Object.assign(shared, { own: this.#own, caughtUp: isFresh ? Promise.resolve() : this.catchUp(), waited: undefined });
    }
    if (!orOld) return shared.caughtUp;
    if (this.#store.progress.checkedAtMs === null) {
      if (reading.skipsBuild && (await this.#turnsOutLong(shared.caughtUp))) throw stillBuilding();
      return shared.caughtUp;
    }
    shared.waited ??= this.#waitBriefly(shared.caughtUp);
    return shared.waited;
  }

  /** Returns true as soon as the catch-up turns out to be long. Otherwise waits for its end, and returns false. */
  async #turnsOutLong(caughtUp: Promise<unknown> | undefined): Promise<boolean> {
    caughtUp?.catch(() => undefined); // the status shows the failure of a long one
    while (!this.#building?.isLong) if ((await Promise.race([caughtUp, delay(BUILD_POLL_MS, 'late')])) !== 'late') return false;
    return true;
  }

  async #waitBriefly(caughtUp: Promise<unknown> | undefined): Promise<void> {
    const timer = new AbortController();
    try {
      const late = delay(STALE_READ_WAIT_MS, 'late', { signal: timer.signal });
      if ((await Promise.race([caughtUp, late])) === 'late') this.#isCurrent = false;
    } catch (error) {
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    } finally {
      timer.abort();
    }
  }

  /** Catches up. If a node lags, retries for a while with the other nodes. If the index is damaged, rebuilds it once. */
  async #followPatiently(): Promise<BlockMark> {
    const isLag = (error: unknown) => {
      if (error instanceof NodeBehind) this.provider.askAnother();
      return error instanceof NodeBehind;
    };
    try {
      return await retry(() => this.#follow(false), isLag, { everyMs: 100, mostMs: 800, forMs: LAG_MS });
    } catch (error) {
      if (!(error instanceof NodeBehind) && !this.#replaceAfter(error)) throw error;
      return this.#follow(true);
    }
  }

  async #follow(mayGoBack: boolean, isHeadProved = false): Promise<BlockMark> {
    const store = this.#store;
    const network = this.network;
    const own = this.#own;
    const reliedOnBlocks = this.#dependent?.blocks ?? [];
    const head = await this.#chain.head(network.chain.confirmations);
    const checkedAtMs = this.#clock.nowMs();
    if (head.number < own.number && checkedAtMs < own.untilMs) throw new NodeBehind();
    const { cursor } = store.progress;
    const unchecked = reliedOnBlocks.filter(({ number }) => number > (cursor?.number ?? -1));
    const ahead = [cursor, ...unchecked].filter((block) => block !== null).filter((block) => head.number < block.number);
    if (cursor !== null && ahead.length > 0 && (await this.#areOnlyNotFinal(ahead))) return cursor;
    if (!mayGoBack && ahead.length > 0) throw new NodeBehind();
    const lastValidBlock = cursor === null || (await this.#isOnChain(cursor, head)) ? cursor : await this.#lastCommonBlock(store, head);
    let hasLost = lastValidBlock !== cursor;
    for (const block of unchecked) hasLost ||= !(await this.#isOnChain(block, head));
    // A reader may replace the store, or the network file may change, while this method waits for the node.
    if (store !== this.#store) return this.#follow(mayGoBack);
    if (hasLost && this.provider.follower !== null && !isHeadProved) {
      // Demand a newly made block before accepting the loss. The light client's last stored block can be older than the cursor, so a
      // lagging node could pass verification with an outdated chain.
      await this.provider.follower.freshFromNow();
      return this.#follow(mayGoBack, true);
    }
    if (hasLost) await this.#dependent?.noteLoss(cursor?.seconds ?? 0);
    if (store !== this.#store) return this.#follow(mayGoBack);
    if (lastValidBlock !== cursor) store.rewind(lastValidBlock);
    await this.#addMarkets(store, network);
    const isNew = store.progress.checkedAtMs === null;
    const first = lastValidBlock === null ? this.provider.firstBlock : lastValidBlock.number + 1;
    const contracts = contractsOf(network);
    const authorities = network.authorities?.contract;
    const addresses = [...contracts.keys(), ...(authorities ? [authorities] : [])];
    const building = new BuildProgress(isNew ? this.provider.firstBlock : first, head.number, this.#clock);
    const maySkip = lastValidBlock === null && building.isLong && this.provider.follower !== null && !(await this.#held.hasHistory?.());
    if (store !== this.#store) return this.#follow(mayGoBack);
    if (maySkip) store.skipUpTo(head.number);
    const { skipsUpTo = 0 } = store.progress;
    this.#building = building;
    const accounts = new Set<Hex>();
    for (let from = first; store.progress.cursor?.hash !== head.hash;) {
      const { logs, end, parentHash } = await this.#chain.batch(addresses, from, head, skipsUpTo);
      if (store !== this.#store) break;
      // The chain can be replaced between two batches.
      if (parentHash !== undefined && parentHash !== (store.progress.cursor?.hash ?? parentHash)) throw new NodeBehind();
      const events = eventsIn(logs, contracts);
      if (from > skipsUpTo) await this.#completeHistories(store, events);
      if (store !== this.#store) break;
      const subjects = store.append(events, end, network);
      from = end.number + 1;
      this.#building.reach(end.number);
      this.#noteAnswer();
      if (events.length > 0) this.#revision++;
      if (isNew) continue;
      if (end.hash === head.hash) this.#markCurrent(store, checkedAtMs);
      const changes = changesOf(end.number, subjects, events);
      for (const account of changes.accounts) accounts.add(account);
      this.#notify({ ...changes, authorities: logs.some(({ address }) => address === authorities) });
    }
    if (store !== this.#store) return this.#follow(mayGoBack);
    if (isNew) {
      this.#remembered.clear();
      this.#revision++;
    }
    if (this.#markCurrent(store, checkedAtMs) || isNew) this.#notify({ ...changesOf(head.number, [], []), everything: isNew });
    await this.#dependent?.noteRead(head, isNew ? 'all' : [...accounts]);
    return head;
  }

  /**
   * A long first build skips transactions, so its events lack their hashes.
   * When a new offer refers to such events, this method fetches and stores the hashes, so that the member's history is complete offline
   * too. It does this for all offers, so the file does not reveal which offers are the member's.
   */
  async #completeHistories(store: IndexStore, events: readonly StoredEvent[]): Promise<void> {
    if (!store.progress.skipsUpTo || this.#held.hasHistory === undefined) return;
    const completed = await withHashes(this.provider.follower, earlierEventsWithoutHashes(store.tables, events));
    if (store === this.#store) for (const event of completed) store.tables.replaceEvent(event);
  }

  /** Reads each new market's events, from its deployment up to the cursor. */
  async #addMarkets(store: IndexStore, network: IndexedNetwork): Promise<void> {
    for (let market = store.missingMarket(network); market !== undefined; market = store.missingMarket(network)) {
      const cursor = store.progress.cursor as BlockMark;
      const from = store.progress.backlog?.from ?? (await deploymentBlock(this.provider, market));
      this.#building ??= new BuildProgress(from, cursor.number, this.#clock);
      const { logs, end } = from > cursor.number ? { logs: [], end: cursor } : await this.#chain.batch([market], from, cursor);
      if ((await this.#chain.hashAt(cursor.number)) !== cursor.hash) throw new NodeBehind();
      if (store !== this.#store) return;
      const events = eventsIn(logs, contractsOf(network));
      await this.#completeHistories(store, events);
      if (store !== this.#store) return;
      store.backfill(market, events, end.number + 1);
      this.#building.reach(end.number);
    }
  }

  /** Returns true if the index was not current before. */
  #markCurrent(store: IndexStore, checkedAtMs: number): boolean {
    const wasCurrent = this.#isCurrent;
    store.markChecked(checkedAtMs);
    this.#isCurrent = true;
    this.#trouble = null;
    this.#building = null;
    this.#noteAnswer();
    return !wasCurrent;
  }

  #noteAnswer(): void {
    this.#evidence = { answeredAtMs: this.#clock.nowMs(), failure: null };
  }

  async #isOnChain({ number, hash }: BlockMark, head: Header): Promise<boolean> {
    if (number >= head.number) return hash === head.hash;
    const known = number === head.number - 1 ? head.parentHash : undefined;
    return hash === (known ?? (await this.#chain.hashAt(number)));
  }

  /**
   * Whether blocks above the final one are still on the chain. They were read before the network chose more confirmations, and must not
   * count as lost.
   */
  async #areOnlyNotFinal(blocks: readonly BlockMark[]): Promise<boolean> {
    if (this.network.chain.confirmations === 0) return false;
    const newest = await this.#chain.head(0);
    for (const block of blocks) if (!(await this.#isOnChain(block, newest))) return false;
    return true;
  }

  /** Looks back in growing steps for a stored block that the chain still has. A block without its hash counts as lost. */
  async #lastCommonBlock(store: IndexStore, head: Header): Promise<BlockMark | null> {
    for (let upTo = head.number, step = 1; store === this.#store; step *= 2) {
      const block = store.tables.eventUpTo(upTo)?.block;
      if (block === undefined || (await this.#isOnChain(block, head))) return block ?? null;
      upTo = block.number - step;
    }
    return null;
  }

  #notify(changes: ChainChanges): void {
    for (const listener of this.#listeners) listener(changes);
  }
}

/** Returns the block in which a market was deployed, or the network's first block if no node reports the deployment. */
async function deploymentBlock(provider: ChainProvider, address: Hex): Promise<number> {
  const topics = abiOf('tradeMarket').encodeFilterTopics('Deployed', []);
  const [deployed] = await findLogs(provider, { address, topics }, (logs) => logs.length > 0);
  return deployed?.blockNumber ?? provider.firstBlock;
}

function indexedEvent(event: StoredEvent): IndexedEvent {
  return { ...timelineEntry(event), atSeconds: event.block.seconds };
}

function changesOf(block: number, subjects: readonly Subjects[], events: readonly StoredEvent[]): ChainChanges {
  const all = <Key extends keyof Subjects>(key: Key) => subjects.map((each) => each[key]).filter((id) => id !== undefined);
  const offersByRequest = new Map(all('requestId').map((requestId): [Hex, bigint[]] => [requestId, []]));
  for (const { requestId, offerId } of subjects)
    if (requestId !== undefined && offerId !== undefined) offersByRequest.get(requestId)?.push(offerId);
  return {
    block,
    everything: false,
    authorities: false,
    requests: new Set(all('requestId')),
    offers: new Set(all('offerId')),
    offersByRequest,
    accounts: new Set([...all('owner'), ...all('buyer')]),
    events: events.map(indexedEvent),
  };
}

function failureOf(error: unknown): unknown {
  return error instanceof NodeBehind || faultOf(error) === 'content' ? nodeBehind(error) : chainFailure(error);
}

function nodeBehind(cause: unknown): AppError {
  return new AppError(
    'CHAIN_UNREACHABLE',
    {
      what: 'The blockchain server (chain node) is behind: it lacks blocks or events that are already recorded.',
      consequence: 'Its answers were not used. Your data is unchanged.',
      remedy: 'Wait until the chain node has caught up, or use another chain node. Then repeat the step.',
    },
    { cause },
  );
}

function stillBuilding(): AppError {
  return new AppError('CHAIN_UNREACHABLE', {
    what: "Vouchsafe is still reading the network's history.",
    consequence: 'Requests and trades appear when it has finished.',
    remedy: 'Leave Vouchsafe running. Meanwhile you can apply for membership, import files and connect sources.',
  });
}

function indexClosed(): AppError {
  return new AppError('CHAIN_UNREACHABLE', {
    what: 'The program stopped while it was reading the chain.',
    consequence: 'Your data is unchanged.',
    remedy: 'Start the program again, then repeat the step.',
  });
}
