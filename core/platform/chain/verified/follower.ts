/**
 * A light client: it follows the blockchain of a Vouchsafe network and verifies the validators' signatures, without trusting any node. The
 * newest verified block is the "anchor". Verification starts at the genesis block, or at a checkpoint, a trusted block named in the
 * network's signed configuration (the network file). An idle chain makes no blocks, so an old block may or may not be the newest. To find
 * out, the follower sends an empty "transfer", a transaction that forces a new block. The rule numbers refer to
 * docs/spec/verified-reads.md.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { Clock, Random } from '../../../base/ports.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { type Anchor, type BlockId, type ChainVerifier, type LinkedBlock, VerificationError } from '../../../ledger/chain-verifier.ts';
import { genesisBlock } from '../../../ledger/genesis.ts';
import { clockDriftSecondsMax } from '../../../ledger/limits.ts';
import type { ServiceLog } from '../../http/server/http-service.ts';
import { NodeBehind } from '../connection/chain-failure.ts';
import type { NodeLink } from '../connection/node-link.ts';
import { loadVerifier } from '../validators/load-verifier.ts';
import { AnchorMissing, behind, forked, isBehind, noUsableNode } from './failures.ts';
import { Heads } from './heads.ts';
import { claimedBlock } from './hints.ts';
import { findTransaction, type LinkedBatch, linkDown, readBlocks, readReceipts, type TransactionLocation } from './history.ts';
import { KnownChain, MARK_EVERY } from './known-chain.ts';
import { makeNewBlock } from './new-block.ts';
import { type BlockNode, Nodes, type Outcome, type Search, type Transport } from './nodes.ts';
import { isRecent, Trust } from './trust.ts';
import type { Fork, Liar, TrustStore } from './trust-store.ts';

const FRESH_MS = 60_000;

interface FollowerOptions {
  readonly chainId: number;
  readonly genesisHash: Hex;
  readonly transport: Transport;
  readonly store: TrustStore | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: ServiceLog | undefined;
}

interface AskOptions {
  /** Whether to look for a restore of the network if no node has the anchor (rule R11). */
  readonly mayRecover?: boolean;
  /** Whether to compare the nodes first if that is due (rule R8). */
  readonly compares?: boolean;
}

export interface TrustStatus {
  /** The anchor's height, or null before the first read. */
  readonly height: number | null;
  /** Whether the last read failed because the nodes lack the anchor or the checkpoint. */
  readonly isAheadOfNodes: boolean;
  /** The nodes that have lied in the last day. */
  readonly liars: Liar[];
  readonly fork: Fork | null;
}

/** Every method that asks a node may throw `CHAIN_UNREACHABLE` or `CHAIN_FORKED`. */
export class Follower {
  readonly #options: FollowerOptions;
  readonly #trust: Trust;
  readonly #nodes: Nodes;
  readonly #transfers = createQueue();
  #verifier: Promise<ChainVerifier> | undefined;
  #heads: Heads | undefined;
  #checkpoint: BlockId | undefined;
  #isAheadOfNodes = false;
  /** The newest transfer that has not ended. */
  #transfer: { hasBegun: boolean; readonly ended: Promise<Anchor> } | undefined;
  /** When the last successful transfer began, and the chain that holds it. */
  #transferred: { readonly atMs: number; readonly chain: KnownChain } | undefined;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.#trust = Trust.of(options.genesisHash, options.store, options.clock);
    this.#nodes = new Nodes(options.transport, this.#trust, options.log);
  }

  verifier(): Promise<ChainVerifier> {
    this.#verifier ??= loadVerifier(this.#options);
    return this.#verifier;
  }

  /** Sets the checkpoint of the network file, which applies from the next read. */
  setCheckpoint(checkpoint: BlockId | undefined): void {
    this.#checkpoint = checkpoint ?? this.#checkpoint;
  }

  /** The newest verified block, if there is one yet. Asks no node. */
  get anchor(): Anchor | undefined {
    return this.#trust.chain?.anchor;
  }

  /** Returns the newest verified block, after asking the current node. */
  head(): Promise<Anchor> {
    const read = async (node: BlockNode, heads: Heads) => {
      const { anchor } = heads.chain;
      const askedAtMs = this.#options.clock.nowMs();
      const newest = await node.client.head(anchor.hash);
      if (newest !== 'known') {
        const height = newest === 'genesis' ? 0 : (await heads.accept(node, newest, anchor)).height;
        if (height < anchor.height) throw behind(height, anchor);
      }
      heads.noteHead(askedAtMs);
      return heads.chain.anchor;
    };
    // With a single node, a comparison would be the same request.
    return this.#ask(read, { compares: this.#nodes.all().length > 1 });
  }

  /** Fetches the newest block of every node, and follows the highest valid one (rule R8). */
  async compare(): Promise<void> {
    await (await this.#open()).compare();
    this.#requireNoFork();
  }

  /** Returns the first blocks of a range, at least one. The range must lie between block 1 and the head. */
  async blocks(from: number, to: number): Promise<LinkedBlock[]> {
    await this.#markDownTo(from);
    return this.#ask((node, heads) => readBlocks(heads, node, from, to));
  }

  /** Like {@link blocks}, for a reader that needs no transactions. */
  async receipts(from: number, to: number): Promise<LinkedBatch> {
    await this.#markDownTo(from);
    return this.#ask((node, heads) => readReceipts(heads, node, from, to));
  }

  /** Returns a verified block, or null if `height` is above the newest block. */
  async block(height: number): Promise<LinkedBlock | null> {
    if (height === 0) return this.#genesisBlock();
    if ((await this.limitToHead(height)) < height) return null;
    return (await this.blocks(height, height))[0] as LinkedBlock;
  }

  async limitToHead(height: number): Promise<number> {
    const { chain } = await this.#ready();
    return height <= chain.anchor.height ? height : Math.min(height, (await this.head()).height);
  }

  async hashAt(height: number): Promise<Hex | null> {
    return (await this.#ready()).chain.hashAt(height) ?? (await this.block(height))?.hash ?? null;
  }

  /** Returns a block that can serve as a checkpoint: the last one before the current list of validators took effect. */
  async checkpoint(): Promise<BlockId> {
    await this.compare();
    const height = (await this.head()).epoch.startHeight;
    return { height, hash: (await this.hashAt(height)) as Hex };
  }

  /**
   * Asks the current node which block contains a transaction, and verifies the response.
   * Null does not prove that the transaction is absent, because the node may hide it.
   */
  placeOf(hash: Hex): Promise<TransactionLocation | null> {
    return this.#ask((node, heads) => findTransaction(heads, node, hash));
  }

  /** Like {@link placeOf}, but asks all nodes. */
  async locate(hash: Hex): Promise<TransactionLocation | null> {
    const heads = await this.#ready();
    return this.search((node) => findTransaction(heads, node, hash));
  }

  /**
   * Returns an anchor from the last minute, and forces a new block if necessary (rule R9).
   * Throws with `data.halted` if the validators make no block.
   */
  async fresh(): Promise<Anchor> {
    const { clock } = this.#options;
    const { chain } = await this.#ready();
    const driftMs = 1000 * clockDriftSecondsMax;
    const isFresh = ({ timestampSeconds }: Anchor) => isRecent(clock, 1000 * timestampSeconds - driftMs, FRESH_MS + driftMs);
    const hasTransferred = () => this.#transferred?.chain === chain && isRecent(clock, this.#transferred.atMs, FRESH_MS);
    if (isFresh(chain.anchor) || hasTransferred()) return chain.anchor;
    const head = await this.head();
    if (isFresh(head)) return head;
    return hasTransferred() ? chain.anchor : this.#anyTransfer();
  }

  /**
   * Forces a new block, and returns an anchor that was made after this call (rule R9).
   * Concurrent callers share a transfer that is not signed yet.
   */
  freshFromNow(): Promise<Anchor> {
    if (this.#transfer?.hasBegun === false) return this.#transfer.ended;
    const ended = this.#transfers(async (): Promise<Anchor> => {
      transfer.hasBegun = true;
      try {
        return await this.#makeTransfer();
      } finally {
        if (this.#transfer === transfer) this.#transfer = undefined;
      }
    });
    const transfer = { hasBegun: false, ended };
    this.#transfer = transfer;
    return ended;
  }

  /**
   * Runs `work` with one node after another, until it succeeds. A `VerificationError` marks the node as a liar (rule R7).
   * `work` must not use the provider, because it already occupies a slot in the provider's queue.
   */
  ask<Result>(work: (node: NodeLink, anchor: Anchor) => Promise<Result>): Promise<Result> {
    return this.#ask((node, { chain }) => work(node, chain.anchor));
  }

  /** Returns the first result of any node, or null. `search` may use the provider. */
  async search<Found>(search: Search<Found>): Promise<Found | null> {
    return this.#resultOf(await this.#nodes.search(search));
  }

  /** Within {@link ask}, proves that a node's block is final, and not older than `anchor`. */
  async confirm(link: NodeLink, { height, hash }: BlockId, anchor: Anchor): Promise<void> {
    const heads = this.#heads as Heads;
    if (height < anchor.height) throw behind(height, anchor);
    if (heads.chain.hashAt(height) === hash) return;
    const node = this.#nodes.withClient(link);
    const certified = await heads.accept(node, await claimedBlock(node, height), anchor);
    if (certified.hash !== hash) throw new VerificationError(say`block ${height} is not part of the verified chain`);
  }

  avoids(url: string): boolean {
    return this.#trust.avoids(url);
  }

  /** Reports what is known about the chain. It contacts no node, and works after a fork too. */
  async status(): Promise<TrustStatus> {
    await this.#load();
    const { chain, liars, fork } = this.#trust;
    return { height: chain?.anchor.height ?? null, isAheadOfNodes: this.#isAheadOfNodes, liars, fork };
  }

  /** Starts again from the checkpoint, or from the genesis document if the checkpoint is dropped. Only the user may decide this. */
  async reset({ dropCheckpoint = false }: { readonly dropCheckpoint?: boolean | undefined } = {}): Promise<void> {
    await this.#load();
    this.#trust.reset(dropCheckpoint);
    this.#isAheadOfNodes = false;
    await this.#trust.save();
  }

  async #load(): Promise<void> {
    await this.#trust.load();
    if (this.#checkpoint !== undefined) this.#trust.adopt(this.#checkpoint);
    this.#checkpoint = undefined;
  }

  async #open(): Promise<Heads> {
    const trust = this.#trust;
    const verifier = await this.verifier();
    await this.#load();
    while (trust.chain === null) this.#resultOf(await this.#nodes.any((node) => this.#start(verifier, node)));
    this.#requireNoFork();
    const { clock, log } = this.#options;
    if (this.#heads?.chain !== trust.chain) this.#heads = new Heads(trust.chain, { verifier, trust, nodes: this.#nodes, clock, log });
    return this.#heads;
  }

  /** Sets the first anchor, which is the checkpoint or the genesis block (rules R1 and R14). */
  async #start(verifier: ChainVerifier, { client }: BlockNode): Promise<void> {
    const { root, chain } = this.#trust;
    if (chain !== null) return;
    const certified = root.height === 0 ? undefined : await client.certifiedBlock(root.height);
    if (certified === null) throw new NodeBehind();
    const anchor = certified === undefined ? verifier.genesis(await client.genesis()) : verifier.checkpoint(root, certified.block);
    if (this.#trust.root === root) this.#trust.chain ??= KnownChain.startingAt(anchor);
  }

  async #ready(): Promise<Heads> {
    const heads = await this.#open();
    await heads.compareIfDue();
    this.#requireNoFork();
    return heads;
  }

  async #ask<Result>(work: (node: BlockNode, heads: Heads) => Promise<Result>, options: AskOptions = {}): Promise<Result> {
    const { mayRecover = true, compares = true } = options;
    const heads = await (compares ? this.#ready() : this.#open());
    const outcome = await this.#nodes.any((node) => work(node, heads));
    if (heads.chain !== this.#trust.chain) return this.#ask(work, options);
    const lacksAnchor = 'failures' in outcome && outcome.failures.some((failure) => failure instanceof AnchorMissing);
    if (!lacksAnchor || !mayRecover) return this.#resultOf(outcome);
    // If no node has our anchor, the network may have been restored from a backup.
    // Only a new block can prove that, so force one (rule R11).
    this.#isAheadOfNodes = (await heads.witness()) === null;
    if (this.#isAheadOfNodes && heads.chain === this.#trust.chain) await this.#anyTransfer();
    return this.#ask(work, { ...options, mayRecover: false });
  }

  #resultOf<Result>(outcome: Outcome<Result>): Result {
    this.#requireNoFork();
    this.#isAheadOfNodes = 'failures' in outcome && outcome.failures.some(isBehind);
    if ('failures' in outcome) throw noUsableNode(outcome.failures);
    return outcome.result;
  }

  #requireNoFork(): void {
    if (this.#trust.fork !== null) throw forked(this.#trust.fork);
  }

  #anyTransfer(): Promise<Anchor> {
    return this.#transfer?.ended ?? this.freshFromNow();
  }

  async #makeTransfer(): Promise<Anchor> {
    const { chainId, clock, random } = this.#options;
    const atMs = clock.nowMs();
    const chainWithTransfer = await makeNewBlock(await this.#ready(), this.#nodes, chainId, random);
    const { chain } = await this.#open();
    // A checkpoint or a reset may have replaced the chain meanwhile.
    if (chain !== chainWithTransfer) return this.#makeTransfer();
    this.#transferred = { atMs, chain };
    return chain.anchor;
  }

  /**
   * Prepares to read a block of former validators, which only parent hashes can verify. Follows these hashes down to the nearest "mark"
   * (the stored hash of every thousandth block) above `height`. It does one mark at a time, so other reads can run in between.
   */
  async #markDownTo(height: number): Promise<void> {
    for (;;) {
      const { chain } = await this.#ready();
      if (height > chain.anchor.epoch.startHeight) return;
      const next = MARK_EVERY * Math.floor((chain.markFrom(height).height - 1) / MARK_EVERY);
      if (next < height) return;
      await this.#ask(async (node, heads) => {
        await linkDown(heads, node, next);
        // Save the marks at once. Otherwise each short-lived command would fetch all these headers again.
        if (next - MARK_EVERY < height) this.#trust.expireSave();
      });
    }
  }

  #genesisBlock(): Promise<LinkedBlock> {
    return this.#ask(async ({ client }, { verifier }) => {
      const document = await client.genesis();
      return { hash: verifier.genesis(document).hash, block: genesisBlock(document), receipts: [] };
    });
  }
}
