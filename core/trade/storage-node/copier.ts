/**
 * Replicates data between storage nodes (proxies). In each round, the copier reads the inventory of every other proxy, its list of stored
 * items, and copies the items that this proxy lacks (docs/spec/nodes.md).
 * Invariants: in each round, the deletions from all peers are processed before any data is copied.
 * Each peer gets only a limited turn, because it may lie or stall.
 */

import { fallBackTo, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { type InventoryItem, PAGE_ITEMS } from '../../platform/rules/messages/copies.ts';
import { retryAfterMs } from '../../platform/system/polling.ts';
import type { CopyQueue, QueuedItem } from './copy-queue.ts';
import type { CopyKind, Peer } from './extension.ts';

interface CopierOptions {
  readonly kinds: ReadonlyMap<string, CopyKind>;
  readonly queue: CopyQueue;
  readonly index: Pick<ChainIndex, 'reading'>;
  readonly log: ServiceLog;
  readonly signal: AbortSignal;
}

/** A peer's turn ends after this time, or after this many failures. */
const TURN_MS = 20_000;
const TURN_FAILURES = 10;
/** An item that nobody serves is set aside after this many attempts, which take 30 days. */
const ATTEMPTS_MAX = 730;
/**
 * A retired peer is one that the network has removed from its current list.
 * Once it has been unreachable for this many rounds, it is asked only once in this many rounds.
 */
const RETIRED_ROUNDS = 30;
const absentCodes: readonly ErrorCode[] = ['NOT_FOUND', 'PROXY_HEADER_UNKNOWN', 'PROXY_TERMS_UNKNOWN'];

export class Copier {
  readonly #options: CopierOptions;
  /** The run id of each peer that has responded since this proxy started. A peer gets a new run id whenever it restarts. */
  readonly #runs = new Map<Hex, Hex>();
  /** For each peer whose inventory cannot be read, the number of rounds since the last success. */
  readonly #failedRounds = new Map<Hex, number>();
  /** The end of the pause that a busy peer has asked for. */
  readonly #pausedUntilMs = new Map<Hex, number>();

  constructor(options: CopierOptions) {
    this.#options = options;
  }

  /** Runs one round of copying. Returns the peers whose inventory was read to the end. */
  async round(peers: readonly Peer[]): Promise<Peer[]> {
    const isRead = await Promise.all(peers.map((peer) => this.#tryReading(peer)));
    for (const peer of peers) await this.#takeTurn(peer, true);
    for (const peer of peers) {
      this.#options.queue.addRepairs(peer.signingKey);
      await this.#takeTurn(peer, false);
    }
    return peers.filter((_, position) => isRead[position]);
  }

  async #tryReading(peer: Peer): Promise<boolean> {
    const { log, signal } = this.#options;
    if (this.#isPaused(peer)) return false;
    const failed = this.#failedRounds.get(peer.signingKey) ?? 0;
    this.#failedRounds.set(peer.signingKey, failed + 1);
    if (peer.isRetired && failed > RETIRED_ROUNDS && failed % RETIRED_ROUNDS !== 0) return false;
    try {
      const isRead = await this.#read(peer);
      this.#failedRounds.delete(peer.signingKey);
      return isRead;
    } catch (error) {
      this.#notePause(peer, error);
      // Log only the second consecutive failure. One failure is normal while a network starts, and an outage should be logged only once.
      if (failed === 1 && !signal.aborted) log({ event: 'inventory-unread', data: { node: peer.url, reason: String(error) } });
      return false;
    }
  }

  async #read({ client, signingKey }: Peer): Promise<boolean> {
    const { queue, index, signal } = this.#options;
    const untilMs = performance.now() + TURN_MS;
    queue.rewindAfterOverflow(signingKey);
    queue.retryAfterClockJump(signingKey);
    do {
      const { items, next } = await client.inventory(queue.cursor(signingKey), signal);
      // If this proxy or the peer has restarted, retry the failed items, because the restart may have removed the cause.
      if (this.#runs.get(signingKey) !== next.run) queue.retryFailed(signingKey);
      this.#runs.set(signingKey, next.run);
      if (!queue.hasRoom(signingKey)) return false;
      queue.add(signingKey, await index.reading(() => this.#unsettled(items)), next);
      if (items.length < PAGE_ITEMS) return true;
    } while (performance.now() < untilMs);
    return false;
  }

  async #unsettled(items: readonly InventoryItem[]) {
    const unsettled = [];
    for (const item of items) {
      const need = (await this.#options.kinds.get(item.kind)?.need(item)) ?? 'settled';
      if (need !== 'settled') unsettled.push({ ...item, isMissing: need === 'missing' });
    }
    return unsettled;
  }

  async #takeTurn(peer: Peer, isDeletion: boolean): Promise<void> {
    const { queue, log, signal } = this.#options;
    const untilMs = performance.now() + TURN_MS;
    for (let failures = 0; failures < TURN_FAILURES && performance.now() < untilMs;) {
      // Yield to the event loop. Many items need no input or output, so this loop could otherwise block the members' requests.
      await new Promise(setImmediate);
      signal.throwIfAborted();
      // A deletion needs no request to the peer.
      if (!isDeletion && this.#isPaused(peer)) return;
      const item = queue.next(peer.signingKey, isDeletion);
      if (item === undefined) return;
      try {
        if ((await this.#attempt(item, peer)) !== 'invalid') continue;
        log({ event: 'copy-refused', data: { node: peer.url, kind: item.kind, id: item.id } });
      } catch (error) {
        signal.throwIfAborted();
        this.#notePause(peer, error);
        queue.postpone(item, true);
        if (failures === 0) log({ event: 'copy-failed', data: { node: peer.url, kind: item.kind, id: item.id, reason: String(error) } });
      }
      failures++;
    }
  }

  #notePause({ signingKey }: Peer, error: unknown): void {
    if (retryAfterMs(error) > 0) this.#pausedUntilMs.set(signingKey, performance.now() + retryAfterMs(error));
  }

  #isPaused({ signingKey }: Peer): boolean {
    return performance.now() < (this.#pausedUntilMs.get(signingKey) ?? 0);
  }

  async #attempt(item: QueuedItem, peer: Peer) {
    const { queue } = this.#options;
    const outcome = await this.#copy(item, peer);
    const isTemporarilyOffline = outcome === 'away' && !peer.isRetired;
    if (outcome === 'settled') queue.settle(item);
    else if (outcome === 'outdated') queue.remove(item);
    else if (outcome === 'invalid' || (item.attempts >= ATTEMPTS_MAX && !isTemporarilyOffline)) queue.setAside(item);
    else queue.postpone(item, outcome === 'away');
    return outcome;
  }

  async #copy(item: QueuedItem, peer: Peer) {
    const kind = this.#options.kinds.get(item.kind);
    if (kind === undefined) return 'settled';
    const need = await kind.need(item);
    if (need !== 'missing') return need;
    // A deletion can be processed even if the peer is offline, because its inventory item already contains the owner's signature.
    if (item.kind !== 'deletion' && this.#failedRounds.has(peer.signingKey)) return 'away';
    const isAbsent = (error: unknown) => isAppError(error) && absentCodes.includes(error.code);
    return kind.copy(item, peer).catch(fallBackTo('absent' as const, isAbsent));
  }
}
