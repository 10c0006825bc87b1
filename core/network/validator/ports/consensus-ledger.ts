/**
 * Lets the consensus build, execute and commit blocks in the ledger, the validator's copy of the blockchain. Operations run one at a time,
 * in the order of the calls. The result of executing a block is cached, so the commit does not have to execute the block again.
 * Several validators can share one ledger, so another one may commit a block first, even during an operation.
 * We then only compare the block's hash with the stored one.
 */

import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { decodeAs, encodeAs } from '../../../base/binary-format.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { certificate as certificateFormat } from '../../../consensus/encoded-parts.ts';
import { firstFitting } from '../../../consensus/fitting.ts';
import { catchUpBlocksMax, catchUpBytesMax } from '../../../consensus/limits.ts';
import type { ProposedBlock } from '../../../consensus/proposal.ts';
import type { CertifiedBlock } from '../../../consensus/rbft/message.ts';
import type { DurableRecord } from '../../../consensus/record.ts';
import type { ConsensusLedger } from '../../../consensus/runtime.ts';
import type { Certificate } from '../../../consensus/vote.ts';
import { blockHash } from '../../../ledger/block.ts';
import { rbftCertificate } from '../../../ledger/chain-verifier.ts';
import type { Keccak256 } from '../../../ledger/merkle-patricia-trie.ts';
import type { BlockVerdict, ExecutedBlock, OrderedLedger } from '../../../ledger/ordering.ts';
import { membersOf } from '../../../ledger/validators.ts';
import { type ProposedBlocks, proposedBlockOf } from './proposed-blocks.ts';
import type { ValidatorClock } from './validator-clock.ts';

interface ConsensusLedgerOptions {
  readonly ledger: OrderedLedger;
  readonly blocks: ProposedBlocks;
  readonly keccak256: Keccak256;
  /** Detects jumps of the local clock. Without this option, the clock is always trusted. */
  readonly time?: Pick<ValidatorClock, 'hasJumped' | 'onRefused' | 'onCommitted'>;
  readonly onInvalid: (block: ProposedBlock, reason: string) => void;
  /** Called after each committed block. */
  readonly onCommitted: () => void;
  /** Called once on a fatal error, for example if the disk fails or a final block cannot be executed. */
  readonly onFailure: (error: unknown) => void;
}

interface Execution {
  readonly executed: ExecutedBlock;
  /** Whether the block's timestamp was checked against the local clock. */
  readonly isTimely: boolean;
}

export class OrderedConsensusLedger implements ConsensusLedger {
  readonly #options: ConsensusLedgerOptions;
  /** The execution results of the blocks that were proposed since the last commit, by block hash. */
  readonly #executions = new Map<Hex, Execution>();
  #work: Promise<void> = Promise.resolve();
  #isOver = false;
  #height: number;
  /**
   * A postponed request to build a block. It waits until a jump of the clock is confirmed, or until the next commit.
   * Answering it with null would make the consensus ask again at once.
   */
  #heldBuild: (() => void) | undefined;

  constructor(options: ConsensusLedgerOptions) {
    this.#options = options;
    this.#height = this.#storedHeight;
  }

  /**
   * The height that this validator has committed. It excludes blocks that only other validators have stored in a shared ledger.
   * The consensus therefore commits those blocks too, which compares their hashes.
   */
  get height(): number {
    return this.#height;
  }

  get #storedHeight(): number {
    return this.#options.ledger.head().header.height;
  }

  get hasExecutable(): boolean {
    // We build no blocks while a jump of the clock awaits the operator's confirmation, so we report no transactions either.
    // Otherwise the consensus would time out, and change its leader again and again.
    return this.#options.ledger.hasExecutable() && !this.#isHeld;
  }

  get #isHeld(): boolean {
    return this.#options.time?.hasJumped() ?? false;
  }

  executable(): Iterable<Uint8Array> {
    return this.#options.ledger.executableTransactions();
  }

  accept(transaction: Uint8Array, from?: 'observer'): boolean {
    return this.#options.ledger.take(transaction, from);
  }

  isPending(transaction: Uint8Array): boolean {
    return this.#options.ledger.isWaiting(transaction);
  }

  execute(block: ProposedBlock, isFresh: boolean, done: (isValid: boolean) => void): void {
    this.#next(async () => done((await this.#isValid(block, isFresh)) && !(isFresh && this.#isHeld)));
  }

  build(request: Parameters<ConsensusLedger['build']>[0], done: (block: ProposedBlock | null) => void): void {
    this.#next(async () => {
      const block = await this.#build(request);
      const isOvertaken = this.#height < request.height && request.height <= this.#storedHeight;
      // Check the clock only after the block has its timestamp, because the clock can jump at any moment.
      if (this.#isHeld || isOvertaken) this.#heldBuild = () => this.build(request, done);
      else done(block);
    });
  }

  /** Retries the postponed request to build a block, if there is one. */
  resume(): void {
    this.#heldBuild?.();
    this.#heldBuild = undefined;
  }

  commit(block: ProposedBlock, certificate: Certificate, done: () => void): void {
    this.#next(async () => {
      if (block.height > this.#storedHeight) await this.#store(block, certificate);
      if (!this.#options.ledger.isFinal(block.height, block.hash)) throw diverged(block, 'the ledger has another block at this height');
      this.#height = Math.max(this.#height, block.height);
      this.#executions.clear();
      this.#options.time?.onCommitted();
      this.#options.onCommitted();
      this.resume();
      done();
    });
  }

  read(fromHeight: number, done: (blocks: readonly CertifiedBlock[], epoch: number) => void): void {
    this.#next(async () => {
      const { ledger, keccak256 } = this.#options;
      const epoch = ledger.certifiedAt(fromHeight)?.block.header.epoch ?? 0;
      const found: CertifiedBlock[] = [];
      // Reading large blocks is expensive, so stop as soon as their total size exceeds the size limit for a reply.
      let bytes = 0;
      for (let height = fromHeight; found.length < catchUpBlocksMax && bytes <= catchUpBytesMax; height++) {
        const final = ledger.certifiedAt(height);
        if (final?.block.header.epoch !== epoch) break;
        assert(final.certificate.kind === rbftCertificate, 'a block ordered by RBFT must have an RBFT certificate');
        const block = proposedBlockOf(final.block, blockHash(final.block.header, keccak256));
        bytes += block.bytes.length;
        found.push({ block, certificate: decodeAs(certificateFormat, final.certificate.votes) });
      }
      const bounds = { count: catchUpBlocksMax, bytes: catchUpBytesMax };
      done(
        firstFitting(found, bounds, ({ block }) => block.bytes.length),
        epoch,
      );
    });
  }

  /** Drops pending transactions that cannot be executed. To find them, the ledger builds a trial block, which is then discarded. */
  sift(): void {
    this.#next(async () => {
      const { ledger } = this.#options;
      if (ledger.hasExecutable()) await ledger.propose({ view: 0 });
    });
  }

  /** Resolves when all queued operations are done. */
  settled(): Promise<void> {
    return this.#work;
  }

  /** Waits for the running operation and skips the queued ones. */
  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#work;
  }

  async #isValid(proposed: ProposedBlock, isFresh: boolean): Promise<boolean> {
    const { ledger } = this.#options;
    if (proposed.height <= this.#storedHeight) return ledger.isFinal(proposed.height, proposed.hash);
    const known = this.#executions.get(proposed.hash);
    if (known !== undefined && (known.isTimely || !isFresh)) return true;
    const verdict = await this.#verify(proposed, isFresh);
    if (proposed.height <= this.#storedHeight) return ledger.isFinal(proposed.height, proposed.hash);
    if (verdict.ok) this.#executions.set(proposed.hash, { executed: verdict.executed, isTimely: isFresh });
    else this.#options.onInvalid(proposed, verdict.reason);
    return verdict.ok;
  }

  async #build({ height, view, parentHash, mayBeEmpty }: Parameters<ConsensusLedger['build']>[0]): Promise<ProposedBlock | null> {
    const { ledger, blocks } = this.#options;
    const head = ledger.head();
    if (head.hash !== parentHash || head.header.height + 1 !== height) return null;
    if (!mayBeEmpty && !ledger.hasExecutable()) return null;
    const executed = await ledger.propose({ view });
    if (executed.block.header.parentHash !== parentHash) return null;
    if (!mayBeEmpty && executed.transactions.length === 0) return null;
    this.#executions.set(executed.hash, { executed, isTimely: true });
    const proposed = proposedBlockOf(executed.block, executed.hash);
    blocks.keepExecution(proposed, executed);
    return proposed;
  }

  /** Executes a block. If another validator in this process has already executed the block and found it valid, that result is reused. */
  async #verify(proposed: ProposedBlock, checkClock: boolean): Promise<BlockVerdict> {
    const { ledger, blocks } = this.#options;
    const block = blocks.read(proposed);
    assert(block !== null, 'a block must be decoded before it is executed or committed');
    const known = blocks.executionOf(proposed, block);
    const verdict = await ledger.verify(block, { checkClock, known });
    if (!verdict.ok && proposed.height > this.#storedHeight) this.#options.time?.onRefused(block.header);
    if (verdict.ok && known === undefined) blocks.keepExecution(proposed, verdict.executed);
    return verdict;
  }

  async #store(proposed: ProposedBlock, certificate: Certificate): Promise<void> {
    const { ledger } = this.#options;
    let executed = this.#executions.get(proposed.hash)?.executed;
    if (executed === undefined) {
      const verdict = await this.#verify(proposed, false);
      if (proposed.height <= this.#storedHeight) return;
      if (!verdict.ok) throw diverged(proposed, verdict.reason);
      ({ executed } = verdict);
    }
    await ledger.commit(executed, { kind: rbftCertificate, votes: encodeAs(certificateFormat, certificate) });
  }

  #next(work: () => Promise<void>): void {
    this.#work = this.#work.then(async () => {
      if (this.#isOver) return;
      try {
        await work();
      } catch (error) {
        this.#isOver = true;
        this.#options.onFailure(error);
      }
    });
  }
}

/**
 * The vote log is the validator's durable record of the consensus. The ledger can be ahead of it if the ledger was copied from, or is
 * shared with, another validator. This function returns the records that the log then lacks: the current epoch (a span of blocks with one
 * list of validators) and the last final block. The list is empty if the ledger is not ahead.
 */
export function recordsOfLedger(ledger: OrderedLedger, log: readonly DurableRecord[]): DurableRecord[] {
  const { height } = ledger.head().header;
  const last = log.findLast((record) => record.kind === 'final' || record.kind === 'epoch');
  const loggedHeight = last?.kind === 'final' ? last.certificate.height : (last?.start.height ?? 0);
  if (height <= loggedHeight) return [];
  const votesAt = (at: number): Certificate => {
    const final = ledger.certifiedAt(at);
    assert(final !== undefined, 'a ledger must hold all blocks up to its head');
    return decodeAs(certificateFormat, final.certificate.votes);
  };
  const { number, startHeight, validators } = ledger.epoch;
  const records: DurableRecord[] = [];
  // Add an epoch record only if the ledger's epoch is newer than the vote log's. Such a record makes the log discard all earlier votes.
  if (number > (log.findLast((record) => record.kind === 'epoch')?.epoch ?? 0)) {
    const start = { height: startHeight, blockHash: votesAt(startHeight).blockHash };
    records.push({ kind: 'epoch', epoch: number, start, members: membersOf(validators) });
  }
  return height > startHeight ? [...records, { kind: 'final', certificate: votesAt(height) }] : records;
}

/**
 * Returns the height of the last final block whose body is missing from the vote log.
 * The vote log can supply only the blocks above this height. A ledger below this height therefore cannot catch up from the vote log.
 */
export function heightBeforeLog(log: readonly DurableRecord[]): number {
  const bodies = new Set(log.flatMap((record) => (record.kind === 'body' ? record.block.hash : [])));
  const finals = log.flatMap((record) => (record.kind === 'final' ? record.certificate : record.kind === 'epoch' ? record.start : []));
  return finals.findLast(({ blockHash }) => !bodies.has(blockHash))?.height ?? 0;
}

function diverged({ height, hash }: ProposedBlock, reason: string): AppError {
  return new AppError(
    'LEDGER_DIVERGED',
    {
      what: say`The other validators made block ${height} final, but this validator finds it invalid: ${reason}.`,
      consequence:
        'This validator stopped at the previous block. Its votes and its ledger are unchanged. It did not accept the invalid block.',
      remedy:
        "Check that all validators run the same version of Vouchsafe. If they do, report the fault with this validator's log, and rebuild its ledger.",
    },
    { data: { height, hash, reason } },
  );
}
