/**
 * Gets a node that is far behind what it would take long to execute: the others' blocks with their receipts, then the state. One question at a
 * time, to one node; what it answers is checked by the copy. A node that gives what is not true is left, and one that does not answer, too:
 * blocks stay, and another goes on from there. Meanwhile the ledger follows as always.
 */
import { type AppError, isAppError } from '../../base/app-error.ts';
import { equalBytes, type Hex } from '../../base/bytes.ts';
import { farBehindBlocks } from '../../consensus/limits.ts';
import type { Message, SnapshotMessage, SnapshotQuestion } from '../../consensus/rbft/message.ts';
import type { LedgerCopy } from '../../ledger/ledger-copy.ts';

/** Errors of a disk that takes no second ledger. */
const noRoomCodes: readonly string[] = ['DISK_FULL', 'LEDGER_DISK_FAILED', 'LEDGER_FOLDER_UNUSABLE'];
/** How long a node may take to answer. */
const answerMs = 10_000;

/** Where a copy is made that takes the place of the ledger. */
export interface CopyPlace {
  /** Begins a copy in place of any other, with the blocks of the ledger; null if it is not wanted any more. */
  begin(isWanted: () => boolean): Promise<LedgerCopy | null>;
  discard(): Promise<void>;
  /** Ends everything that runs on the ledger, and starts again: on the copy, unless that is discarded meanwhile. */
  install(): void;
}

interface SnapshotClientOptions {
  /** Of the ledger's last block. */
  readonly height: () => number;
  /** How many nodes may lie together: the members of as many groups as may be unsafe. */
  readonly liarsMax: () => number;
  readonly place: CopyPlace;
  readonly send: (to: Hex, message: SnapshotMessage) => void;
  /** Told of a node that gave what is not true. */
  readonly onRefused: (from: Hex, kind: Message['kind']) => void;
  /** Told why no copy can be made here: mostly, the disk has no room for a second ledger. The first goes on. */
  readonly onGivenUp: (error: AppError) => void;
  /** Told of any other error. */
  readonly onFailure: (error: unknown) => void;
  /** For tests: {@link farBehindBlocks}. */
  readonly farBehindBlocks?: number | undefined;
  /** For tests: {@link answerMs}. */
  readonly answerMs?: number;
}

type AnswerTo<Asked extends SnapshotQuestion> = Extract<SnapshotMessage, { kind: Asked['kind'] extends 'past-wanted' ? 'past' : 'state' }>;

/** Whether a message answers this question, and not an earlier one that was given up. */
function isAnswer(question: SnapshotQuestion, message: Message): message is SnapshotMessage {
  return question.kind === 'past-wanted'
    ? message.kind === 'past' && message.fromHeight === question.fromHeight
    : message.kind === 'state' && equalBytes(message.after, question.after);
}

export class SnapshotClient {
  readonly #options: SnapshotClientOptions;
  /** Who offered a snapshot, and up to which height. */
  readonly #offers = new Map<Hex, number>();
  readonly #liars = new Set<Hex>();
  #asked: { readonly node: Hex; readonly question: SnapshotQuestion; readonly answer: (message: SnapshotMessage | null) => void } | null =
    null;
  #copying: Promise<void> | null = null;
  #isOver = false;

  constructor(options: SnapshotClientOptions) {
    this.#options = options;
  }

  /** What came from a validator. */
  receive(from: Hex, message: Message): void {
    if (this.#isOver) return;
    if (message.kind === 'snapshot-offer') {
      if (this.#liars.has(from) || !this.#isFar(message.height)) return;
      this.#offers.set(from, message.height);
      if (this.#isAgreed) this.#copying ??= this.#copyFromAny();
    } else if (this.#asked?.node === from && isAnswer(this.#asked.question, message)) this.#asked.answer(message);
  }

  /** Gives up what is under way. */
  async close(): Promise<void> {
    this.#isOver = true;
    this.#asked?.answer(null);
    await this.#copying;
  }

  #isFar(height: number): boolean {
    return height - this.#options.height() >= (this.#options.farBehindBlocks ?? farBehindBlocks);
  }

  /** Whether an honest node, too, says that this one is far behind: those that lie must not have it copy its own blocks again and again. */
  get #isAgreed(): boolean {
    return [...this.#offers.values()].filter((height) => this.#isFar(height)).length > this.#options.liarsMax();
  }

  async #copyFromAny(): Promise<void> {
    const { place, onGivenUp, onFailure } = this.#options;
    try {
      if (await this.#isCopied()) {
        this.#isOver = true;
        place.install();
      } else await place.discard();
    } catch (error) {
      this.#isOver = true;
      if (isAppError(error) && noRoomCodes.includes(error.code)) {
        onGivenUp(error);
        await place.discard().catch(onFailure);
      } else onFailure(error);
    }
    this.#copying = null;
  }

  /** Whether there is a whole copy now that is far ahead of the ledger: one node after the other is asked for what is missing. */
  async #isCopied(): Promise<boolean> {
    let copy: LedgerCopy | null = null;
    for (let [offer] = this.#offers; offer !== undefined; [offer] = this.#offers) {
      const [node, height] = offer;
      this.#offers.delete(node);
      const isWanted = (): boolean => !this.#isOver && this.#isFar(height);
      if (!isWanted()) continue;
      copy ??= await this.#options.place.begin(isWanted);
      if (copy === null) return false;
      if ((await this.#copyFrom(copy, node, height)) && this.#isFar(copy.height)) return true;
    }
    return false;
  }

  /** Whether the copy is whole, and its state that of its last block. */
  async #copyFrom(copy: LedgerCopy, node: Hex, height: number): Promise<boolean> {
    if (!(await this.#addBlocks(copy, node, height))) return false;
    await copy.beginState();
    let part = await this.#ask(node, { kind: 'state-wanted', after: new Uint8Array(0) });
    const stateHeight = part?.height ?? 0;
    if (stateHeight < copy.height || !(await this.#addBlocks(copy, node, stateHeight))) return false;
    while (part !== null && part.height === stateHeight && this.#isFar(stateHeight)) {
      const last = part.entries.at(-1);
      if (last === undefined) return (await copy.isWhole()) || this.#refuse(node, 'state');
      if (!(await copy.addState(part.entries))) return this.#refuse(node, 'state');
      part = await this.#ask(node, { kind: 'state-wanted', after: last.key });
    }
    return false;
  }

  /** Whether the copy has the blocks up to a height now. */
  async #addBlocks(copy: LedgerCopy, node: Hex, height: number): Promise<boolean> {
    while (copy.height < height) {
      const answer = await this.#ask(node, { kind: 'past-wanted', fromHeight: copy.height + 1 });
      const blocks = answer?.blocks.slice(0, height - copy.height) ?? [];
      if (!(await copy.addBlocks(blocks))) return this.#refuse(node, 'past');
      // Who gives none, or so slowly that the ledger is faster, holds up nothing.
      if (blocks.length === 0 || copy.height <= this.#options.height()) return false;
    }
    return true;
  }

  #refuse(node: Hex, kind: Message['kind']): false {
    this.#liars.add(node);
    this.#offers.delete(node);
    this.#options.onRefused(node, kind);
    return false;
  }

  /** The answer of a node; null if none comes. */
  async #ask<Asked extends SnapshotQuestion>(node: Hex, question: Asked): Promise<AnswerTo<Asked> | null> {
    if (this.#isOver) return null;
    return new Promise((resolve) => {
      const answer = (message: SnapshotMessage | null): void => {
        clearTimeout(timeout);
        this.#asked = null;
        resolve(message as AnswerTo<Asked> | null);
      };
      const timeout = setTimeout(() => answer(null), this.#options.answerMs ?? answerMs);
      this.#asked = { node, question, answer };
      this.#options.send(node, question);
    });
  }
}
