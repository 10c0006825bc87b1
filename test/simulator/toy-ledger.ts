/** A ledger without an EVM. It has account nonces and membership changes, and checks state roots and timestamps as the real ledger does. */
import { fromHex, type Hex, toHex, utf8 } from '../../core/base/bytes.ts';
import { firstFitting } from '../../core/consensus/fitting.ts';
import { blocksLeftOutMax, catchUpBlocksMax, catchUpBytesMax } from '../../core/consensus/limits.ts';
import { changeMembers, type Members, transitionFault } from '../../core/consensus/membership.ts';
import type { ProposedBlock } from '../../core/consensus/proposal.ts';
import type { CertifiedBlock } from '../../core/consensus/rbft/message.ts';
import type { Certificate } from '../../core/consensus/vote.ts';
import { Fingerprint } from './seeded.ts';

/** Replaces one member in any epoch, or gives the whole list that follows one epoch. */
type ToyOrder = { readonly replaced: Hex; readonly by: Hex } | { readonly epoch: number; readonly next: readonly (readonly Hex[])[] };

/** Either an ordinary transaction, which is only an account and a nonce, or a change of the members. */
export type ToyTransaction = { readonly account: number; readonly nonce: number } | ToyOrder;

interface ToyContent {
  readonly height: number;
  readonly parentHash: Hex;
  readonly epoch: number;
  readonly view: number;
  /** The block's time, in ticks. */
  readonly timestamp: number;
  readonly transactions: readonly string[];
  readonly nextMembers: readonly (readonly Hex[])[] | null;
  /** The state after the block. */
  readonly stateRoot: string;
}

export const genesisHash = hashOf('genesis');
const blockTransactionsMax = 20;
/** How far a newly built block's timestamp may differ from the local clock, in ticks. */
const clockToleranceTicks = 120;

const contents = new WeakMap<ProposedBlock, ToyContent | null>();

function hashOf(text: string): Hex {
  const first = new Fingerprint().addText(text).text;
  const second = new Fingerprint().addText(first).addText(text).text;
  return `0x${first}${second}${first}${second}`;
}

function makeBlock(content: ToyContent): ProposedBlock {
  const text = JSON.stringify(content);
  const { height, parentHash, view, nextMembers } = content;
  const block: ProposedBlock = {
    hash: hashOf(text),
    height,
    parentHash,
    view,
    nextMembers: nextMembers === null ? null : nextMembers.map((group) => group.map(fromHex)),
    bytes: utf8(text),
  };
  contents.set(block, content);
  return block;
}

/** Decodes a block. Returns null if the block's fields, such as `hash` and `height`, do not match the content of `block.bytes`. */
function contentOf(block: ProposedBlock): ToyContent | null {
  const known = contents.get(block);
  if (known !== undefined) return known;
  const text = new TextDecoder().decode(block.bytes);
  const content = JSON.parse(text) as ToyContent;
  const matches =
    block.hash === hashOf(text) &&
    block.height === content.height &&
    block.parentHash === content.parentHash &&
    block.view === content.view &&
    JSON.stringify(block.nextMembers?.map((group) => group.map(toHex)) ?? null) === JSON.stringify(content.nextMembers);
  contents.set(block, matches ? content : null);
  return matches ? content : null;
}

/** Whether a block's fields match the content of `block.bytes`. */
export function isWellFormed(block: ProposedBlock): boolean {
  return contentOf(block) !== null;
}

/** Returns the transactions of a block as strings. */
export function transactionsOf(block: ProposedBlock): readonly string[] {
  return contentOf(block)?.transactions ?? [];
}

export function encodeTransaction(transaction: ToyTransaction): Uint8Array {
  return utf8(textOf(transaction));
}

function textOf(transaction: ToyTransaction): string {
  if ('next' in transaction) return JSON.stringify(transaction);
  return 'account' in transaction ? `${transaction.account} ${transaction.nonce}` : `${transaction.replaced} ${transaction.by}`;
}

function parse(text: string): ToyTransaction {
  if (text.startsWith('{')) return JSON.parse(text) as ToyOrder;
  const [first = '', second = ''] = text.split(' ');
  return first.startsWith('0x') ? { replaced: first as Hex, by: second as Hex } : { account: Number(first), nonce: Number(second) };
}

/** Returns a copy of the block with a wrong state root. Honest members must refuse it. */
export function withWrongRoot(block: ProposedBlock): ProposedBlock {
  const content = contentOf(block);
  return content === null ? block : makeBlock({ ...content, stateRoot: 'wrong' });
}

/** Returns a copy of the block with its timestamp increased by `later`. */
export function withOtherTime(block: ProposedBlock, later: number): ProposedBlock {
  const content = contentOf(block);
  return content === null ? block : makeBlock({ ...content, timestamp: content.timestamp + later });
}

/** Returns a copy of the block with another height, view, parent or timestamp. */
export function movedTo(
  block: ProposedBlock,
  place: Partial<Pick<ToyContent, 'height' | 'view' | 'parentHash' | 'timestamp'>>,
): ProposedBlock {
  const content = contentOf(block);
  return content === null ? block : makeBlock({ ...content, ...place });
}

export class ToyLedger {
  readonly chain: (CertifiedBlock & { readonly epoch: number })[] = [];
  readonly #next: number[];
  readonly #pool = new Map<string, ToyTransaction>();
  /** The bytes of each accepted transaction, keyed by the transaction's text. */
  readonly #bytes = new Map<string, Uint8Array>();
  readonly #leftOut = new Map<string, number>();
  #members: Members;
  #epoch = 0;
  #timestamp = 0;

  constructor(accounts: number, members: Members) {
    this.#next = Array.from({ length: accounts }, () => 0);
    this.#members = members;
  }

  get height(): number {
    return this.chain.length;
  }

  get headHash(): Hex {
    return this.chain.at(-1)?.block.hash ?? genesisHash;
  }

  /** The epoch that the next block belongs to. */
  get nextEpoch(): number {
    return this.#epoch;
  }

  get stateRoot(): string {
    return `${this.#epoch} ${this.#next.join(' ')}`;
  }

  /** Returns the next transaction of the last account, which no client uses. */
  get fillerTransaction(): Uint8Array {
    return encodeTransaction({ account: this.#next.length - 1, nonce: this.#next.at(-1) ?? 0 });
  }

  /** Whether a transaction has been applied, or cannot be applied any more. */
  isSettled(transaction: ToyTransaction): boolean {
    if ('account' in transaction) return (this.#next[transaction.account] ?? 0) > transaction.nonce;
    return 'next' in transaction ? transaction.epoch < this.#epoch : this.#changed(transaction) === null;
  }

  accept(bytes: Uint8Array): boolean {
    const text = new TextDecoder().decode(bytes);
    const transaction = parse(text);
    if (this.#pool.has(text) || this.isSettled(transaction)) return false;
    this.#pool.set(text, transaction);
    this.#bytes.set(text, bytes);
    return true;
  }

  *executable(): Iterable<Uint8Array> {
    for (const [text, transaction] of this.#pool) if (this.#isExecutable(transaction)) yield this.#bytes.get(text) as Uint8Array;
  }

  isPending(bytes: Uint8Array): boolean {
    return this.#pool.has(new TextDecoder().decode(bytes));
  }

  /** The number of pending transactions. */
  get waiting(): number {
    return this.#pool.size;
  }

  get hasExecutable(): boolean {
    for (const transaction of this.#pool.values()) if (this.#isExecutable(transaction)) return true;
    return false;
  }

  /**
   * Builds the next block. Returns null if the block would be empty and `mayBeEmpty` is false, or if `height` is not the next height.
   * `isLeftOut` selects transactions to leave out, which simulates censorship.
   */
  build(
    { height, view, mayBeEmpty }: { readonly height: number; readonly view: number; readonly mayBeEmpty: boolean },
    clock: number,
    isLeftOut: (transaction: ToyTransaction) => boolean = () => false,
  ): ProposedBlock | null {
    if (height !== this.height + 1) return null;
    const next = [...this.#next];
    const transactions: string[] = [];
    for (let account = 0; account < next.length; account++)
      for (;;) {
        const text = `${account} ${next[account]}`;
        const transaction = this.#pool.get(text);
        if (transaction === undefined || transactions.length >= blockTransactionsMax || isLeftOut(transaction)) break;
        transactions.push(text);
        next[account] = (next[account] ?? 0) + 1;
      }
    let nextMembers: Members | null = null;
    for (const [text, transaction] of this.#pool) {
      if ('account' in transaction) continue;
      nextMembers = this.#changed(transaction);
      if (nextMembers === null) continue;
      transactions.push(text); // A membership change ends the block and the epoch.
      break;
    }
    if (transactions.length === 0 && !mayBeEmpty) return null;
    return makeBlock({
      height,
      parentHash: this.headHash,
      epoch: this.#epoch,
      view,
      timestamp: Math.max(clock, this.#timestamp),
      transactions,
      nextMembers: nextMembers === null ? null : nextMembers.map((group) => group.map(toHex)),
      stateRoot: `${this.#epoch + (nextMembers === null ? 0 : 1)} ${next.join(' ')}`,
    });
  }

  /** Checks a block's parent, transaction order and state root. If `clock` is not null, also compares the timestamp with `clock`. */
  isValid(block: ProposedBlock, clock: number | null): boolean {
    const content = contentOf(block);
    if (content === null || content.height !== this.height + 1 || content.parentHash !== this.headHash) return false;
    if (content.epoch !== this.#epoch || content.timestamp < this.#timestamp) return false;
    // The real ledger allows a much older block. This bound makes runs meet stale proposals.
    if (clock !== null && Math.abs(content.timestamp - clock) > clockToleranceTicks) return false;
    const next = [...this.#next];
    let members: Members | null = null;
    for (const transaction of content.transactions.map(parse)) {
      if (members !== null) return false;
      if ('account' in transaction) {
        if (next[transaction.account] !== transaction.nonce) return false;
        next[transaction.account] = transaction.nonce + 1;
      } else {
        members = this.#changed(transaction);
        if (members === null) return false;
      }
    }
    const named = members?.map((group) => group.map(toHex)) ?? null;
    if (JSON.stringify(content.nextMembers) !== JSON.stringify(named)) return false;
    return content.stateRoot === `${this.#epoch + (members === null ? 0 : 1)} ${next.join(' ')}`;
  }

  /** Appends a final block. Returns false if the block is not a valid successor of the head. */
  commit(block: ProposedBlock, certificate: Certificate): boolean {
    if (!this.isValid(block, null)) return false;
    const texts = transactionsOf(block);
    this.#countLeftOut(texts);
    this.chain.push({ block, certificate, epoch: this.#epoch });
    for (const text of texts) {
      this.#pool.delete(text);
      const transaction = parse(text);
      if ('account' in transaction) this.#next[transaction.account] = transaction.nonce + 1;
    }
    if (block.nextMembers !== null) {
      this.#members = block.nextMembers;
      this.#epoch++;
    }
    for (const [text, transaction] of this.#pool) if (this.isSettled(transaction)) this.#pool.delete(text);
    this.#timestamp = contentOf(block)?.timestamp ?? this.#timestamp;
    return true;
  }

  /** Returns true if some transaction has been left out of too many blocks. Then resets that transaction's count of such blocks. */
  takeLeftOut(): boolean {
    for (const [text, count] of this.#leftOut)
      if (count >= blocksLeftOutMax) {
        this.#leftOut.delete(text);
        return true;
      }
    return false;
  }

  read(fromHeight: number): { readonly blocks: readonly CertifiedBlock[]; readonly epoch: number } {
    const epoch = this.chain[fromHeight - 1]?.epoch ?? 0;
    const following = this.chain.slice(fromHeight - 1, fromHeight - 1 + catchUpBlocksMax).filter((block) => block.epoch === epoch);
    const bounds = { count: catchUpBlocksMax, bytes: catchUpBytesMax };
    const blocks = firstFitting(following, bounds, ({ block }) => block.bytes.length);
    return { blocks: blocks.map(({ block, certificate }) => ({ block, certificate })), epoch };
  }

  #isExecutable(transaction: ToyTransaction): boolean {
    if ('account' in transaction) return this.#next[transaction.account] === transaction.nonce;
    return this.#changed(transaction) !== null;
  }

  #changed(order: ToyOrder): Members | null {
    if ('next' in order) {
      if (order.epoch !== this.#epoch) return null;
      const next = order.next.map((group) => group.map(fromHex));
      return transitionFault(this.#members, next) === null ? next : null;
    }
    const { replaced, by } = order;
    const outcome = changeMembers(this.#members, { kind: 'replace', key: fromHex(replaced), by: fromHex(by) });
    return 'members' in outcome ? outcome.members : null;
  }

  #countLeftOut(included: readonly string[]): void {
    for (const [text, transaction] of this.#pool) {
      if (included.includes(text)) this.#leftOut.delete(text);
      else if (included.length < blockTransactionsMax && this.#isExecutable(transaction))
        this.#leftOut.set(text, (this.#leftOut.get(text) ?? 0) + 1);
    }
    for (const text of this.#leftOut.keys()) if (!this.#pool.has(text)) this.#leftOut.delete(text);
  }
}
