/**
 * The ledger is a validator's copy of the blockchain: the final blocks, the latest state and the pending transactions.
 * The last final block is called the *head*, and the store always holds exactly the state after the head.
 * The ledger writes every change to disk before acknowledging it.
 * An acknowledged transaction stays in the store's journal of pending transactions until it is final or dropped.
 * Several validators may share one ledger (docs/spec/ledger.md#the-shared-ledger), so the head can move between any two calls.
 */
import { assert } from '../base/assert.ts';
import { equalBytes, type Hex } from '../base/bytes.ts';
import type { Clock } from '../base/ports.ts';
import type { Verify } from '../consensus/signing.ts';
import { type Block, type BlockCertificate, type BlockHeader, encodeHeader } from './block.ts';
import { BlockBuilder } from './block-builder.ts';
import { clockFault } from './block-time.ts';
import { blockWrites } from './block-writes.ts';
import { Epochs } from './epochs.ts';
import type { AccountState, BlockContext, CallOutcome, CallRequest, Evm } from './evm.ts';
import { type FinalBlock, FinalBlocks } from './final-blocks.ts';
import { encodeHeadRecord } from './head-record.ts';
import type { RpcGuest } from './json-rpc.ts';
import { type ChainOptions, openChain } from './ledger-opening.ts';
import { headKey } from './ledger-store.ts';
import { blockBytesMax, blockGasMax, blockHashesMax, blockTransactionsMax, callsWaitingMax, proposalMsMax } from './limits.ts';
import { completeTopics } from './log-index.ts';
import type { Misbehaviour } from './misbehaviour.ts';
import type { BlockVerdict, ExecutedBlock, OrderedLedger, Ordering, ProposalSlot, SubmitListener, SubmitVerdict } from './ordering.ts';
import { collectProof, type StateProof } from './state-proof.ts';
import { endsEpoch, epochAfter, type LedgerEpoch } from './system-transactions.ts';
import type { SignedTransaction } from './transaction.ts';
import { type WaitingOptions, WaitingTransactions } from './waiting-transactions.ts';
import { WorkQueue } from './work-queue.ts';

interface LedgerOptions extends ChainOptions, WaitingOptions {
  /** Verifies signatures in proofs of misbehaviour. It must give the same result on every validator. */
  readonly verify: Verify;
}

type CallFailure = Extract<CallOutcome, { kind: 'failed' }>;

export class Ledger implements OrderedLedger {
  readonly genesisHash: Hex;
  readonly chainId: number;
  readonly blocks: FinalBlocks;
  readonly #options: LedgerOptions;
  readonly #evm: Evm;
  readonly #epochs: Epochs;
  readonly #waiting: WaitingTransactions;
  readonly #leftOutListeners = new Set<() => void>();
  readonly #blockListeners = new Set<(block: FinalBlock) => void>();
  /** Recent block hashes. They stay in memory because the BLOCKHASH instruction costs only 20 gas, which is too little for a disk read. */
  readonly #blockHashes: Map<number, Hex>;
  readonly #work = new WorkQueue();
  #head: { readonly header: BlockHeader; readonly hash: Hex };

  private constructor(options: LedgerOptions, { evm, genesisHash, header, blockHashes }: Awaited<ReturnType<typeof openChain>>) {
    const { genesis, store, verify } = options;
    this.#options = options;
    this.#evm = evm;
    this.#blockHashes = blockHashes;
    this.#head = { header, hash: blockHashes.get(header.height) as Hex };
    this.genesisHash = genesisHash;
    this.chainId = genesis.chainId;
    this.blocks = new FinalBlocks(options);
    this.#epochs = new Epochs({ genesisHash, operator: genesis.operator as Hex | null, store, evm, verify }, header.epoch);
    this.#waiting = new WaitingTransactions(options, evm, this.#epochs);
  }

  /**
   * Opens or creates the ledger, and restores its pending transactions.
   * @throws AppError `LEDGER_STORE_CORRUPT`, `LEDGER_STORE_VERSION`, `LEDGER_OTHER_NETWORK`
   */
  static async open(options: LedgerOptions): Promise<Ledger> {
    const ledger = new Ledger(options, await openChain(options));
    await completeTopics(options.store, ledger.#head.header.height);
    await ledger.#waiting.restore();
    return ledger;
  }

  head(): { readonly header: BlockHeader; readonly hash: Hex } {
    return this.#head;
  }

  get clock(): Clock {
    return this.#options.clock;
  }

  get epoch(): LedgerEpoch {
    return this.#epochs.epoch;
  }

  epochAt(number: number): LedgerEpoch | undefined {
    return this.#epochs.at(number);
  }

  certifiedAt(height: number): { readonly block: Block; readonly certificate: BlockCertificate } | undefined {
    return this.blocks.certifiedAt(height);
  }

  isFinal(height: number, hash: Hex): boolean {
    if (height > this.#head.header.height) return false;
    return (this.#blockHashes.get(height) ?? this.blocks.at(height)?.hash) === hash;
  }

  recordCall(misbehaviour: Misbehaviour): Uint8Array | null {
    return this.#epochs.recordCall(misbehaviour);
  }

  hasExecutable(): boolean {
    return this.#waiting.hasExecutable();
  }

  waitingMs(): number {
    return this.#waiting.waitingMs();
  }

  onExecutable(listener: () => void): () => void {
    return this.#waiting.onExecutable(listener);
  }

  /** Calls `listener` after each final block. Returns a function that unsubscribes. */
  onBlock(listener: (block: FinalBlock) => void): () => void {
    this.#blockListeners.add(listener);
    return () => this.#blockListeners.delete(listener);
  }

  onLeftOut(listener: () => void): () => void {
    this.#leftOutListeners.add(listener);
    return () => this.#leftOutListeners.delete(listener);
  }

  onSubmitted(listener: SubmitListener): () => void {
    return this.#waiting.onSubmitted(listener);
  }

  /**
   * Submits a signed transaction. An accepted transaction is durable when the promise resolves. Submitting it again is harmless.
   * `guest` is set for a remote client, whose transaction must fit its sender's budget (budgets.ts).
   */
  submit(raw: Uint8Array, via?: Ordering, guest: Pick<RpcGuest, 'spend'> | null = null): Promise<SubmitVerdict> {
    if (guest === null) return this.#waiting.submit(raw, via);
    const dryRun = async (transaction: SignedTransaction): Promise<boolean> => {
      const outcome = await this.call({ ...transaction, from: transaction.sender }, (ms) => guest.spend(ms));
      return outcome.kind === 'returned';
    };
    return this.#waiting.submit(raw, via, { dryRun });
  }

  take(raw: Uint8Array, from?: 'observer'): boolean {
    return this.#waiting.take(raw, from);
  }

  isWaiting(raw: Uint8Array): boolean {
    return this.#waiting.ofEncoding(raw) !== undefined;
  }

  *waitingTransactions(): Iterable<Uint8Array> {
    for (const { raw } of this.#waiting.all()) yield raw;
  }

  *executableTransactions(): Iterable<Uint8Array> {
    for (const { raw } of this.#waiting.executable({ skipped: new Set(), gasUsed: new Map() })) yield raw;
  }

  propose(slot: ProposalSlot): Promise<ExecutedBlock> {
    return this.#work.block(async () => {
      const builder = this.#build(this.#nextContext());
      await this.#fill(builder);
      return builder.finish(slot.view);
    });
  }

  /** Executes pending transactions until the block is full or the time limit is reached. */
  async #fill(builder: BlockBuilder): Promise<void> {
    const { clock } = this.#options;
    const startedMs = clock.nowMs();
    const skipped = new Set<Hex>();
    const gasUsed = new Map<Hex, bigint>();
    const dropped: Hex[] = [];
    let bytes = 0;
    for (const transaction of this.#waiting.executable({ skipped, gasUsed })) {
      const { hash, sender, raw } = transaction;
      if (builder.size >= blockTransactionsMax) break;
      if (bytes + raw.length > blockBytesMax || builder.gasUsed + transaction.gasLimit > blockGasMax) {
        skipped.add(sender); // a smaller transaction from another account may fit
        continue;
      }
      const addition = await builder.add(transaction);
      if (addition.kind !== 'executed') {
        skipped.add(sender);
        if (addition.kind === 'repeated') continue; // a duplicate proof of misbehaviour; the pool drops it once this block is final
        this.#waiting.drop(hash, addition.reason);
        dropped.push(hash);
        continue;
      }
      gasUsed.set(sender, (gasUsed.get(sender) ?? 0n) + addition.gasUsed);
      bytes += raw.length;
      if (endsEpoch(transaction) || clock.nowMs() - startedMs >= proposalMsMax) break;
    }
    await this.#waiting.forget(dropped);
  }

  verify(block: Block, options: { checkClock: boolean; known?: ExecutedBlock | undefined }): Promise<BlockVerdict> {
    return this.#work.block(async () => {
      const fault = this.#headerFault(block.header, options.checkClock);
      if (fault !== null) return invalid(fault);
      if (options.known === undefined) return this.#execute(block);
      assert(options.known.block === block, 'the cached execution must belong to the same block');
      return { ok: true, executed: options.known };
    });
  }

  /** Checks that `header` is valid for the next block. Returns the reason if it is invalid, and null otherwise. */
  #headerFault(header: BlockHeader, checkClock: boolean): string | null {
    const parent = this.#head;
    if (header.height !== parent.header.height + 1 || header.parentHash !== parent.hash) return 'block does not follow the head';
    if (header.epoch !== this.epoch.number) return 'block belongs to another epoch';
    if (header.timestampSeconds < parent.header.timestampSeconds) return 'timestamp is before that of the parent';
    return checkClock ? clockFault(header, parent.header, this.#options.clock) : null;
  }

  async #execute(block: Block): Promise<BlockVerdict> {
    const { header } = block;
    if (block.transactions.length > blockTransactionsMax) return invalid('too many transactions');
    if (block.transactions.reduce((total, raw) => total + raw.length, 0) > blockBytesMax) return invalid('too many bytes');
    const transactions: SignedTransaction[] = [];
    for (const raw of block.transactions) {
      // A pending transaction was verified on arrival, so its signature needs no second check.
      const waiting = this.#waiting.ofEncoding(raw);
      const decoded = waiting === undefined ? this.#options.decodeTransaction(raw) : { ok: true as const, transaction: waiting };
      if (!decoded.ok) return invalid(decoded.reason);
      transactions.push(decoded.transaction);
    }
    const builder = this.#build(this.#contextAt(header.height, header.timestampSeconds));
    for (const [index, transaction] of transactions.entries()) {
      if (builder.gasUsed + transaction.gasLimit > blockGasMax) return invalid('more gas than a block may use');
      const addition = await builder.add(transaction);
      if (addition.kind === 'repeated') return invalid('block records the same misbehaviour twice');
      if (addition.kind === 'invalid') return invalid(`transaction ${transaction.hash}: ${addition.reason}`);
      if (endsEpoch(transaction) && index < transactions.length - 1) return invalid('block has transactions after a membership change');
    }
    const executed = builder.finish(header.view);
    if (!equalBytes(encodeHeader(executed.block.header), encodeHeader(header)))
      return invalid('header does not match the result of execution');
    return { ok: true, executed: { ...executed, block } };
  }

  async commit(executed: ExecutedBlock, certificate: BlockCertificate): Promise<void> {
    await this.#waiting.durable();
    const { hash, block, transactions, receipts } = executed;
    const final: FinalBlock = { hash, block, transactions, receipts };
    const outcome = await this.#work.block(async () => {
      const { header } = block;
      if (this.isFinal(header.height, hash)) return null;
      assert(header.parentHash === this.#head.hash, 'a committed block must follow the head');
      const next = epochAfter(block);
      const head = { genesisHash: this.genesisHash, height: header.height, blockHash: hash };
      await this.#options.store.write([
        ...executed.change.writes,
        ...blockWrites(executed, certificate),
        { key: headKey, value: encodeHeadRecord(head) },
      ]);
      this.#evm.adopt(executed.change);
      if (next !== null) this.#epochs.begin(next);
      this.#head = { header, hash };
      this.#blockHashes.set(header.height, hash).delete(header.height - blockHashesMax);
      const isLeftOut = await this.#waiting.settle(executed);
      this.blocks.remember(final);
      return { isLeftOut };
    });
    if (outcome === null) return;
    for (const listener of this.#blockListeners) listener(final);
    if (outcome.isLeftOut) for (const listener of this.#leftOutListeners) listener();
  }

  waiting(hash: Hex): SignedTransaction | undefined {
    return this.#waiting.get(hash);
  }

  /** Returns the nonce for the account's next transaction. Nonces of pending transactions count as used. */
  nextNonce(address: Hex): number {
    return this.#waiting.nextNonce(address);
  }

  account(address: Hex): AccountState {
    return this.#evm.account(address);
  }

  code(address: Hex): Uint8Array {
    return this.#evm.code(address);
  }

  storage(address: Hex, slot: Uint8Array): Uint8Array {
    return this.#evm.storage(address, slot);
  }

  /** Runs a call on the committed state, with the height and timestamp that the next block would have. */
  call(request: CallRequest, onElapsed: (ms: number) => void = () => undefined): Promise<CallOutcome> {
    return this.#queueCall(() => this.#evm.call(request, this.#nextContext()), onElapsed);
  }

  /**
   * Builds a Merkle proof of the accounts, and of all state that the call reads when it runs at the Unix time `seconds`.
   * The work queue ensures that no block is committed while the proof is collected.
   */
  prove(
    { request, accounts, seconds }: { request: CallRequest | null; accounts: readonly Hex[]; seconds: number },
    onElapsed: (ms: number) => void,
  ): Promise<StateProof | CallFailure> {
    return this.#queueCall<StateProof | CallFailure>(async () => {
      const proof = await collectProof(this.#options, this.#head.header, async (state) => {
        for (const address of accounts) state.accountAt(address);
        if (request !== null) await this.#evm.call(request, state.contextAt(seconds), state);
      });
      return proof ?? { kind: 'failed', reason: 'the proof is too large: ask for less at a time' };
    }, onElapsed);
  }

  async #queueCall<Outcome>(work: () => Promise<Outcome>, onElapsed: (ms: number) => void): Promise<Outcome | CallFailure> {
    if (this.#work.waitingCalls >= callsWaitingMax)
      return { kind: 'failed', reason: 'this node has too many queued calls: try again later' };
    return this.#work.call(async () => {
      const begunMs = this.#options.clock.nowMs();
      const outcome = await work();
      onElapsed(this.#options.clock.nowMs() - begunMs);
      return outcome;
    });
  }

  #build(context: BlockContext): BlockBuilder {
    const { chainId } = this;
    const { keccak256 } = this.#options;
    return new BlockBuilder({ chainId, parentHash: this.#head.hash, system: this.#epochs, evm: this.#evm, keccak256 }, context);
  }

  #nextContext(): BlockContext {
    const { header } = this.#head;
    return this.#contextAt(header.height + 1, Math.max(header.timestampSeconds, Math.floor(this.#options.clock.nowMs() / 1000)));
  }

  #contextAt(height: number, timestampSeconds: number): BlockContext {
    return {
      height,
      timestampSeconds,
      blockHash: (requestedHeight) =>
        requestedHeight < height && requestedHeight >= height - blockHashesMax ? this.#blockHashes.get(requestedHeight) : undefined,
    };
  }
}

function invalid(reason: string): BlockVerdict {
  return { ok: false, reason };
}
