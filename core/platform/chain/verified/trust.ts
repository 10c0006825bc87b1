/**
 * The state of the light client that verifies the blockchain: the verified blocks, the nodes that have sent false data ("liars"), and any
 * fork. All chain connections of one member or service share this state, and this file decides when it is saved. The anchor is the newest
 * verified block. A checkpoint is a block that the network's signed configuration names as the starting point of verification. The rule
 * numbers refer to docs/spec/verified-reads.md.
 */
import type { Hex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import type { Clock } from '../../../base/ports.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { BlockId } from '../../../ledger/chain-verifier.ts';
import { KnownChain } from './known-chain.ts';
import type { Fork, Liar, TrustStore } from './trust-store.ts';

const SAVE_EVERY_MS = 60_000;
const AVOIDED_MS = 600_000;
const REPORTED_MS = DAY_MS;
const REASON_LENGTH_MAX = 300;

const shared = new WeakMap<TrustStore, Trust>();

/**
 * Whether `atMs` lies within the last `forMs`. A time in the future does not count, because the clock may have been set back by any amount.
 */
export function isRecent(clock: Clock, atMs: number | undefined, forMs: number): boolean {
  const nowMs = clock.nowMs();
  return atMs !== undefined && atMs <= nowMs && nowMs < atMs + forMs;
}

export class Trust {
  /** Null until a node has shown the first block that we trust. */
  chain: KnownChain | null = null;
  fork: Fork | null = null;
  /** For each list of nodes, when their newest blocks were last compared. */
  readonly comparedAtMs = new Map<string, number>();
  readonly #genesis: BlockId;
  readonly #store: TrustStore | undefined;
  readonly #clock: Clock;
  readonly #mutex = createQueue();
  #checkpoint: BlockId | null = null;
  #droppedCheckpoints: Hex[] = [];
  #liars: Liar[] = [];
  #isLoaded = false;
  #saved = { atMs: 0, urgent: [] as unknown[], progress: '' };

  private constructor(genesisHash: Hex, store: TrustStore | undefined, clock: Clock) {
    this.#genesis = { height: 0, hash: genesisHash };
    this.#store = store;
    this.#clock = clock;
  }

  /** Returns the instance that all users of `store` share. Without a store, returns a new instance that is never saved. */
  static of(genesisHash: Hex, store: TrustStore | undefined, clock: Clock): Trust {
    const known = store && shared.get(store);
    if (known !== undefined && known.#genesis.hash === genesisHash) return known;
    const trust = new Trust(genesisHash, store, clock);
    if (store !== undefined) shared.set(store, trust);
    return trust;
  }

  /** The first block that we trust. */
  get root(): BlockId {
    return this.#checkpoint ?? this.#genesis;
  }

  get liars(): Liar[] {
    return this.#liars.filter(({ atMs }) => isRecent(this.#clock, atMs, REPORTED_MS));
  }

  avoids(url: string): boolean {
    return this.#liars.some((liar) => liar.url === url && isRecent(this.#clock, liar.atMs, AVOIDED_MS));
  }

  blame(url: string, reason: string): Liar {
    // Replace unprintable characters, because the reason can quote the node, and is printed in terminals.
    const liar = { url, atMs: this.#clock.nowMs(), reason: reason.slice(0, REASON_LENGTH_MAX).replace(/[^ -~]/g, '?') };
    this.#liars = [...this.liars.filter((other) => other.url !== url), liar];
    return liar;
  }

  /** Accepts a newer checkpoint. Verification restarts from it if the anchor is older, or conflicts with it (rule R14). */
  adopt(checkpoint: BlockId): void {
    if (checkpoint.height <= (this.#checkpoint?.height ?? -1) || this.#droppedCheckpoints.includes(checkpoint.hash)) return;
    this.#checkpoint = checkpoint;
    const endsFork = this.fork !== null && this.fork.height <= checkpoint.height;
    if (endsFork || !this.chain?.hasPassed(checkpoint)) this.reset(false);
  }

  /** Forgets the verified chain. It forgets the liars too, because a false anchor makes honest nodes look like liars. */
  reset(dropCheckpoint: boolean): void {
    if (dropCheckpoint && this.root.height > 0) {
      this.#droppedCheckpoints.push(this.root.hash);
      this.#checkpoint = this.#genesis;
    }
    this.chain = null;
    this.fork = null;
    this.#liars = [];
    this.comparedAtMs.clear();
  }

  async load(): Promise<void> {
    if (this.#isLoaded) return;
    const record = await this.#store?.read();
    if (this.#isLoaded) return;
    this.#isLoaded = true;
    if (record?.genesisHash === this.#genesis.hash) {
      this.chain = record.chain && new KnownChain(record.chain);
      this.fork = record.fork;
      this.#checkpoint = record.checkpoint;
      this.#droppedCheckpoints = record.droppedCheckpoints;
      this.#liars = record.liars;
    }
    this.#saved = this.#snapshot(record?.savedAtMs ?? 0);
  }

  /**
   * Saves the state if necessary.
   * New blocks of the same validators are saved at most once a minute, and every other change at once (rule R1).
   */
  save(): Promise<void> {
    return this.#mutex(async () => {
      const now = this.#snapshot(this.#clock.nowMs());
      const isUrgent = now.urgent.some((part, index) => part !== this.#saved.urgent[index]);
      const isDue = now.progress !== this.#saved.progress && !isRecent(this.#clock, this.#saved.atMs, SAVE_EVERY_MS);
      if (!isUrgent && !isDue) return;
      await this.#store?.write({
        genesisHash: this.#genesis.hash,
        savedAtMs: now.atMs,
        chain: this.chain?.record() ?? null,
        checkpoint: this.#checkpoint,
        droppedCheckpoints: this.#droppedCheckpoints,
        liars: this.#liars,
        fork: this.fork,
      });
      this.#saved = now;
    });
  }

  /** Makes the next {@link save} store any progress. */
  expireSave(): void {
    this.#saved.atMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Captures the state, so `save` can detect changes. The `urgent` parts are compared by identity.
   * Moving past the root block is urgent too, because a short-lived command would otherwise not save it.
   */
  #snapshot(atMs: number) {
    const anchor = this.chain?.anchor;
    const isAtRoot = anchor?.hash === this.root.hash;
    const urgent: unknown[] = [this.chain, anchor?.epoch.number, isAtRoot, this.fork, this.#checkpoint, this.#liars];
    return { atMs, urgent, progress: `${anchor?.hash} ${this.chain?.markCount}` };
  }
}
