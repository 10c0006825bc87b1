/**
 * Downloads a snapshot of the ledger (the stored blockchain) for a validator that is far behind, which is faster than executing every
 * block. Peers offer snapshots, and the client fetches first the blocks with their receipts (messages of kind `past`), then the state.
 * It stores them in a second ledger, the *copy*, which verifies every reply and finally replaces the old ledger.
 * If a peer sends invalid data or times out, the client keeps the copy and tries the next peer.
 * The client requests the next part before it handles the last one, so both sides work at the same time.
 */
import { type AppError, isAppError } from '../../../base/app-error.ts';
import { equalBytes, type Hex } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { farBehindBlocks, pastBlocksMax } from '../../../consensus/limits.ts';
import type { Message, SnapshotMessage, SnapshotQuestion } from '../../../consensus/rbft/message.ts';
import type { LedgerCopy } from '../../../ledger/ledger-copy.ts';
import { setResponseTimeout } from '../../../platform/system/timeout.ts';

/** These error codes mean that the disk cannot store the copy of the ledger. */
const noRoomCodes: readonly ErrorCode[] = ['DISK_FULL', 'LEDGER_DISK_FAILED', 'LEDGER_FOLDER_UNUSABLE'];
/** The timeout for a peer's reply. */
const timeoutMs = 10_000;
/**
 * Peers offer snapshots only to a validator that is far behind.
 * So if our ledger grows by this many blocks without any offer, an unfinished copy is not needed, and is deleted.
 */
const unofferedBlocksMax = 1_024;
/**
 * The total time that we wait for one peer: a few timeouts, plus some time for each block or state entry that it sends.
 * After that, we try the next peer.
 */
const peerTimeBudget = { timeouts: 3, blockMs: 16, entryMs: 2 };
/** Copying a block is at least this many times faster than executing it. */
const speedupMin = 5;
/** After this many attempts, the copy may never finish, so we stop pausing the normal block-by-block catch-up for it. */
const pausedAttemptsMax = 12;
const progressEveryMs = 30_000;

/** The storage for a downloaded snapshot. The stored snapshot is a second ledger, called the copy. */
export interface LedgerCopyStorage {
  /**
   * Checks and resumes the earlier copy or starts one, and adds the blocks that the current ledger already has.
   * Returns null if `isWanted` returns false in the meantime.
   */
  begin(isWanted: () => boolean): Promise<LedgerCopy | null>;
  discard(): Promise<void>;
  /** Restarts the validator. The validator then uses the copy if there is one, and the existing ledger otherwise. */
  install(): void;
}

interface SnapshotClientOptions {
  readonly height: () => number;
  /** Returns the largest number of validators that may be Byzantine. */
  readonly liarsMax: () => number;
  readonly location: LedgerCopyStorage;
  readonly send: (to: Hex, message: SnapshotMessage) => void;
  /** Stops catching up block by block, until the returned function is called. */
  readonly pauseFetching: () => () => void;
  /** Receives lines for the operator's log. */
  readonly onProgress: (line: string) => void;
  /** Called when a peer sends invalid data. */
  readonly onRefused: (from: Hex, kind: Message['kind']) => void;
  /** Called when the copy cannot be stored, usually because the disk is full. The existing ledger keeps running. */
  readonly onGivenUp: (error: AppError) => void;
  /** Called on any other error. */
  readonly onFailure: (error: unknown) => void;
  /** Overrides {@link farBehindBlocks} in tests. */
  readonly farBehindBlocks?: number | undefined;
  /** Overrides {@link timeoutMs} in tests. */
  readonly timeoutMs?: number;
}

type ResponseTo<Question extends SnapshotQuestion> = Extract<
  SnapshotMessage,
  { kind: Question['kind'] extends 'past-wanted' ? 'past' : 'state' }
>;

type StatePart = Extract<SnapshotMessage, { kind: 'state' }>;

/** Whether `message` is the reply to `question`, and not a late reply to an earlier request. */
function isResponse(question: SnapshotQuestion, message: Message): message is SnapshotMessage {
  return question.kind === 'past-wanted'
    ? message.kind === 'past' && message.fromHeight === question.fromHeight
    : message.kind === 'state' && equalBytes(message.after, question.after);
}

export class SnapshotClient {
  readonly #options: SnapshotClientOptions;
  /** The snapshot height that each peer offered. */
  readonly #offers = new Map<Hex, number>();
  /** The peers whose data did not fit the copy, with the kind of that data. */
  readonly #liars = new Map<Hex, Message['kind']>();
  #copy: LedgerCopy | null = null;
  #attempts = 0;
  /** How much longer the current peer may keep us waiting. */
  #patienceMs = 0;
  #reportedAtMs = performance.now();
  #asked: { readonly node: Hex; readonly question: SnapshotQuestion; readonly settle: (message: SnapshotMessage | null) => void } | null =
    null;
  #copying: Promise<void> | null = null;
  #isOver = false;
  /** The ledger's height at the start or at the last offer. It is infinite once the unfinished copy is deleted. */
  #offeredAt: number;

  constructor(options: SnapshotClientOptions) {
    this.#options = options;
    this.#offeredAt = options.height();
  }

  receive(from: Hex, message: Message): void {
    if (this.#isOver) return;
    if (message.kind === 'snapshot-offer') {
      if (!this.#isFar(message.height)) return;
      this.#offeredAt = this.#options.height();
      if (!this.#liars.has(from)) this.#offers.set(from, message.height);
      if (this.#isFar(this.#agreedHeight)) this.#copying ??= this.#copyFromAny();
    } else if (this.#asked?.node === from && isResponse(this.#asked.question, message)) this.#asked.settle(message);
    else if (this.#options.height() - this.#offeredAt >= unofferedBlocksMax) this.#copying ??= this.#discardLeftover();
  }

  async #discardLeftover(): Promise<void> {
    this.#offeredAt = Number.POSITIVE_INFINITY;
    await this.#discard();
    this.#copying = null;
  }

  #discard(): Promise<void> {
    this.#copy = null;
    return this.#options.location.discard().catch(this.#options.onFailure);
  }

  /** Stops the download, and keeps the copy. */
  async close(): Promise<void> {
    this.#isOver = true;
    this.#asked?.settle(null);
    await this.#copying;
  }

  #isFar(height: number, from = this.#options.height()): boolean {
    return height - from >= (this.#options.farBehindBlocks ?? farBehindBlocks);
  }

  /** The height that more than `liarsMax` peers offer, or 0. Byzantine peers alone cannot raise it. */
  get #agreedHeight(): number {
    return [...this.#offers.values()].sort((left, right) => right - left)[this.#options.liarsMax()] ?? 0;
  }

  get #timeoutMs(): number {
    return this.#options.timeoutMs ?? timeoutMs;
  }

  async #copyFromAny(): Promise<void> {
    const { location, height, liarsMax, pauseFetching } = this.#options;
    const target = this.#agreedHeight;
    // Pause the normal catch-up if copying is faster.
    // Executing blocks would take most of this thread's time, for a ledger that the copy will replace.
    const isFaster = speedupMin * (target - height()) > target && this.#attempts < pausedAttemptsMax;
    const resumeFetching = isFaster ? pauseFetching() : undefined;
    try {
      if (await this.#isCopied(target)) {
        this.#isOver = true;
        location.install();
      } else if (!this.#isFar(target)) await this.#discard();
      else if (this.#liars.size > liarsMax()) await this.#suspectCopy();
    } catch (error) {
      await this.#handle(error);
    }
    resumeFetching?.();
    this.#copying = null;
  }

  /** Rechecks or discards the copy. More peers have contradicted it than can be Byzantine, so the fault may be ours. */
  async #suspectCopy(): Promise<void> {
    const withOtherBlocks = [...this.#liars.values()].filter((kind) => kind === 'past');
    this.#liars.clear();
    // Reopen the copy at the next attempt, so that `begin` checks it. State data that does not fit is no reason to delete the copy: several
    // validators can run on one ledger, so one damaged ledger can make many peers send a bad state.
    this.#copy = null;
    // If that many peers sent blocks that do not fit, the copy is on another chain, for example because the network was restored from a
    // backup.
    if (withOtherBlocks.length > this.#options.liarsMax()) await this.#discard();
  }

  async #handle(error: unknown): Promise<void> {
    const { onProgress, onGivenUp, onFailure } = this.#options;
    // Our own ledger is read only by `begin`, before `#copy` is set.
    // So corruption that is found later lies in the copy, and must not start a repair of our ledger.
    if (this.#copy !== null && isAppError(error, 'LEDGER_STORE_CORRUPT')) {
      onProgress('The copy of the ledger is damaged, and starts again. Check the disk.');
    } else {
      this.#isOver = true;
      if (isAppError(error) && noRoomCodes.includes(error.code)) onGivenUp(error);
      else onFailure(error);
    }
    // Discard the copy, because it may have caused the error, and would then fail again after a restart.
    await this.#discard();
  }

  /** Tries each peer once. Returns whether the copy is complete and still far ahead of the ledger. */
  async #isCopied(target: number): Promise<boolean> {
    this.#copy ??= await this.#options.location.begin(() => this.#isWanted(target));
    const copy = this.#copy;
    if (copy === null) return false;
    const tried = new Set<Hex>();
    // The loop also sees the offers that arrive meanwhile.
    for (const [node, height] of this.#offers) {
      if (tried.has(node)) continue;
      tried.add(node);
      this.#offers.delete(node);
      if (!this.#isWanted(height)) continue;
      this.#attempts++;
      this.#patienceMs = peerTimeBudget.timeouts * this.#timeoutMs;
      if ((await this.#addBlocks(copy, node, height)) && (await this.#addState(copy, node)) && this.#isFar(copy.height)) return true;
    }
    return false;
  }

  #isWanted(height: number): boolean {
    return !this.#isOver && this.#isFar(height);
  }

  /** Downloads the blocks up to `height`. Returns whether it got them all. */
  async #addBlocks(copy: LedgerCopy, node: Hex, height: number): Promise<boolean> {
    const askAfter = (last: number) => (last < height ? this.#ask(node, { kind: 'past-wanted', fromHeight: last + 1 }) : null);
    try {
      for (let next = askAfter(copy.height); next !== null;) {
        const blocks = (await this.#waitFor(next))?.blocks.slice(0, height - copy.height) ?? [];
        if (blocks.length === 0) return false;
        next = askAfter(copy.height + blocks.length);
        if (!(await copy.addBlocks(blocks, true))) return this.#refuse(node, 'past');
        if (!this.#isWanted(height)) return false;
        this.#patienceMs += peerTimeBudget.blockMs * blocks.length;
        this.#report(`The copy of the ledger has ${copy.height} of ${height} blocks.`);
      }
      return true;
    } finally {
      await copy.flush();
    }
  }

  /** Downloads the peer's newest state, and the blocks up to it. Returns whether the copy is complete and verified. */
  async #addState(copy: LedgerCopy, node: Hex): Promise<boolean> {
    const askAfter = (after: Uint8Array) => this.#ask(node, { kind: 'state-wanted', after });
    let part: StatePart | null;
    let missingBlocks: number;
    // When we ask for the first part, the peer freezes its state for our download. We then fetch the blocks up to that state. The frozen
    // state can expire during a long download of blocks. So if many blocks were missing, we ask for a fresh state.
    do {
      part = await this.#waitFor(askAfter(new Uint8Array(0)));
      // Refuse a state that is itself far behind, because we would then need a second snapshot.
      if (part === null || this.#isFar(this.#agreedHeight, part.height)) return false;
      missingBlocks = part.height - copy.height;
      if (missingBlocks < 0 || !(await this.#addBlocks(copy, node, part.height))) return false;
    } while (missingBlocks > pastBlocksMax);
    const isWanted = (): boolean => this.#isWanted(copy.height);
    let entries = 0;
    // Reset the time budget, so that a peer that has sent its blocks quickly cannot use the saved time to stall here.
    this.#patienceMs = peerTimeBudget.timeouts * this.#timeoutMs;
    copy.beginState();
    while (part?.height === copy.height && isWanted()) {
      const after: Uint8Array | undefined = part.entries.at(-1)?.key;
      if (after === undefined) {
        this.#options.onProgress('The copy of the ledger is downloaded. The validator verifies its state.');
        return (await copy.isWhole(isWanted)) || (isWanted() && this.#refuse(node, 'state'));
      }
      const next = askAfter(after);
      if (!(await copy.addState(part.entries))) return this.#refuse(node, 'state');
      this.#patienceMs += peerTimeBudget.entryMs * part.entries.length;
      entries += part.entries.length;
      this.#report(`The copy of the ledger has all blocks, and ${entries} entries of the state.`);
      // Retry once. The peer keeps its frozen state after a broken connection, so a second request can save the download.
      part = (await this.#waitFor(next)) ?? (await this.#waitFor(askAfter(after)));
    }
    return false;
  }

  /** Waits for a response, and deducts the wait from the peer's time budget. Returns null if the budget is used up. */
  async #waitFor<Response>(response: Promise<Response>): Promise<Response | null> {
    if (this.#patienceMs < 0) return null;
    const begunMs = performance.now();
    await response;
    // Deduct at most one timeout, because a longer wait means that our own process has stalled.
    this.#patienceMs -= Math.min(performance.now() - begunMs, this.#timeoutMs);
    return response;
  }

  #report(line: string): void {
    if (performance.now() - this.#reportedAtMs < progressEveryMs) return;
    this.#reportedAtMs = performance.now();
    this.#options.onProgress(line);
  }

  #refuse(node: Hex, kind: Message['kind']): false {
    this.#liars.set(node, kind);
    this.#offers.delete(node);
    this.#options.onRefused(node, kind);
    return false;
  }

  /** Sends a request, and cancels the one before it. Resolves to null on timeout. */
  async #ask<Question extends SnapshotQuestion>(node: Hex, question: Question): Promise<ResponseTo<Question> | null> {
    this.#asked?.settle(null);
    if (this.#isOver) return null;
    return new Promise((resolve) => {
      const settle = (message: SnapshotMessage | null): void => {
        clearTimeout(timeout);
        this.#asked = null;
        resolve(message as ResponseTo<Question> | null);
      };
      const timeout = setResponseTimeout(() => settle(null), this.#timeoutMs);
      this.#asked = { node, question, settle };
      this.#options.send(node, question);
    });
  }
}
