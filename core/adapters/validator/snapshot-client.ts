/**
 * Downloads a snapshot for a node that is far behind: first the blocks with their transaction receipts, then the state.
 * LedgerCopy verifies every reply. If a peer sends invalid data or times out, the client keeps the copy and tries the next peer.
 * The client asks for the next part before it handles the last one, so both sides work at the same time.
 */
import { type AppError, isAppError } from '../../base/app-error.ts';
import { equalBytes, type Hex } from '../../base/bytes.ts';
import { farBehindBlocks, pastBlocksMax } from '../../consensus/limits.ts';
import type { Message, SnapshotMessage, SnapshotQuestion } from '../../consensus/rbft/message.ts';
import type { LedgerCopy } from '../../ledger/ledger-copy.ts';

/** These error codes mean that the disk cannot store the copy of the ledger. */
const noRoomCodes: readonly string[] = ['DISK_FULL', 'LEDGER_DISK_FAILED', 'LEDGER_FOLDER_UNUSABLE'];
/** The timeout for a peer's reply. */
const timeoutMs = 10_000;
/** If the ledger grows by this many blocks without an offer, it is not far behind, and an unfinished copy is deleted. */
const unofferedBlocksMax = 1_024;

/** The place where a downloaded snapshot is stored. The stored snapshot is a second ledger, called the copy. */
export interface CopyPlace {
  /**
   * Resumes the earlier copy or starts one, and adds the blocks that the current ledger already has.
   * Returns null if `isWanted` returns false in the meantime.
   */
  begin(isWanted: () => boolean): Promise<LedgerCopy | null>;
  discard(): Promise<void>;
  /** Restarts the validator. The validator then uses the copy if there is one, and the existing ledger otherwise. */
  install(): void;
}

interface SnapshotClientOptions {
  /** The ledger's height. */
  readonly height: () => number;
  /** Returns the largest number of validators that may be Byzantine. */
  readonly liarsMax: () => number;
  readonly place: CopyPlace;
  readonly send: (to: Hex, message: SnapshotMessage) => void;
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

type ResponseTo<Asked extends SnapshotQuestion> = Extract<
  SnapshotMessage,
  { kind: Asked['kind'] extends 'past-wanted' ? 'past' : 'state' }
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
  readonly #liars = new Set<Hex>();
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

  /** Handles a message from a validator. */
  receive(from: Hex, message: Message): void {
    if (this.#isOver) return;
    if (message.kind === 'snapshot-offer') {
      if (this.#liars.has(from) || !this.#isFar(message.height)) return;
      this.#offers.set(from, message.height);
      this.#offeredAt = this.#options.height();
      if (this.#isAgreed) this.#copying ??= this.#copyFromAny();
    } else if (this.#asked?.node === from && isResponse(this.#asked.question, message)) this.#asked.settle(message);
    else if (this.#options.height() - this.#offeredAt >= unofferedBlocksMax) this.#copying ??= this.#discardLeftover();
  }

  async #discardLeftover(): Promise<void> {
    this.#offeredAt = Number.POSITIVE_INFINITY;
    await this.#options.place.discard().catch(this.#options.onFailure);
    this.#copying = null;
  }

  /** Stops the download, and keeps the copy. */
  async close(): Promise<void> {
    this.#isOver = true;
    this.#asked?.settle(null);
    await this.#copying;
  }

  #isFar(height: number): boolean {
    return height - this.#options.height() >= (this.#options.farBehindBlocks ?? farBehindBlocks);
  }

  /**
   * Whether enough peers report that this node is far behind.
   * More than `liarsMax` peers must report this, so that Byzantine peers alone cannot trigger a download.
   */
  get #isAgreed(): boolean {
    return [...this.#offers.values()].filter((height) => this.#isFar(height)).length > this.#options.liarsMax();
  }

  async #copyFromAny(): Promise<void> {
    const { place, liarsMax, onGivenUp, onFailure } = this.#options;
    const offered = [...this.#offers.values()];
    try {
      if (await this.#isCopied()) {
        this.#isOver = true;
        place.install();
      } else if (this.#liars.size > liarsMax()) {
        // So many peers cannot all lie. The copy is wrong, for example because the network was restored from a backup.
        this.#liars.clear();
        await place.discard();
      } else if (!offered.some((height) => this.#isFar(height))) await place.discard();
    } catch (error) {
      this.#isOver = true;
      if (isAppError(error) && noRoomCodes.includes(error.code)) onGivenUp(error);
      else onFailure(error);
      // The copy may be the cause, and would then fail again after a restart.
      await place.discard().catch(onFailure);
    }
    this.#copying = null;
  }

  /** Tries the peers in turn. Returns whether the copy is complete and still far ahead of the ledger. */
  async #isCopied(): Promise<boolean> {
    let copy: LedgerCopy | null = null;
    for (let [offer] = this.#offers; offer !== undefined; [offer] = this.#offers) {
      const [node, height] = offer;
      this.#offers.delete(node);
      if (!this.#isWanted(height)) continue;
      copy ??= await this.#options.place.begin(() => this.#isWanted(height));
      if (copy === null) return false;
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
    const lead = (): number => copy.height - this.#options.height();
    const leadMin = lead() - pastBlocksMax;
    try {
      for (let next = askAfter(copy.height); next !== null; ) {
        const blocks = (await next)?.blocks.slice(0, height - copy.height) ?? [];
        if (blocks.length === 0) return false;
        next = askAfter(copy.height + blocks.length);
        if (!(await copy.addBlocks(blocks, true))) return this.#refuse(node, 'past');
        // The ledger keeps catching up block by block. Give up on a peer that is slower than that.
        if (lead() < leadMin || !this.#isWanted(height)) return false;
      }
      return true;
    } finally {
      await copy.flush();
    }
  }

  /** Downloads the peer's newest state, and the blocks up to it. Returns whether the copy is complete and verified. */
  async #addState(copy: LedgerCopy, node: Hex): Promise<boolean> {
    let part = await this.#ask(node, { kind: 'state-wanted', after: new Uint8Array(0) });
    if (part === null) return false;
    const { height } = part;
    const missing = height - copy.height;
    if (missing < 0 || !(await this.#addBlocks(copy, node, height))) return false;
    // An older peer lets its frozen state expire while it serves many blocks.
    if (missing > pastBlocksMax) return this.#addState(copy, node);
    const isWanted = (): boolean => this.#isWanted(height);
    copy.beginState();
    while (part?.height === height && isWanted()) {
      const after: Uint8Array | undefined = part.entries.at(-1)?.key;
      if (after === undefined) return (await copy.isWhole(isWanted)) || (isWanted() && this.#refuse(node, 'state'));
      const next: Promise<StatePart | null> = this.#ask(node, { kind: 'state-wanted', after });
      if (!(await copy.addState(part.entries))) return this.#refuse(node, 'state');
      // A frozen state outlasts a broken connection, so a second request can save the download.
      part = (await next) ?? (await this.#ask(node, { kind: 'state-wanted', after }));
    }
    return false;
  }

  #refuse(node: Hex, kind: Message['kind']): false {
    this.#liars.add(node);
    this.#offers.delete(node);
    this.#options.onRefused(node, kind);
    return false;
  }

  /** Sends a request, and cancels the one before it. Resolves to null on timeout. */
  async #ask<Asked extends SnapshotQuestion>(node: Hex, question: Asked): Promise<ResponseTo<Asked> | null> {
    this.#asked?.settle(null);
    if (this.#isOver) return null;
    return new Promise((resolve) => {
      const settle = (message: SnapshotMessage | null): void => {
        clearTimeout(timeout);
        this.#asked = null;
        resolve(message as ResponseTo<Asked> | null);
      };
      const timeout = setTimeout(() => settle(null), this.#options.timeoutMs ?? timeoutMs);
      this.#asked = { node, question, settle };
      this.#options.send(node, question);
    });
  }
}
