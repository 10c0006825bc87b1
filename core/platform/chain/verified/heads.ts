/**
 * Advances the "anchor", the newest block that this client has verified. It compares the newest blocks (heads) of all nodes, and follows
 * the highest valid one. It stops if the validators have signed two conflicting histories, and goes back if the network was restored from a
 * backup (docs/spec/verified-reads.md, rules R8, R10 and R11).
 */
import { toHex } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/ports.ts';
import {
  type Anchor,
  type BlockId,
  type CertifiedBytes,
  type ChainVerifier,
  requireChainPosition,
} from '../../../ledger/chain-verifier.ts';
import type { ServiceLog } from '../../http/server/http-service.ts';
import { setFallbackTimeout } from '../../system/timeout.ts';
import { NodeBehind } from '../connection/chain-failure.ts';
import { ancestorsDownTo, type Branch, conflictOf, verifyBranch } from './branches.ts';
import { AnchorMissing, forked } from './failures.ts';
import { claimedBlock } from './hints.ts';
import type { KnownChain } from './known-chain.ts';
import type { BlockNode, Nodes } from './nodes.ts';
import { isRecent, type Trust } from './trust.ts';

const COMPARE_EVERY_MS = 30_000;
const COMPARING_MS_MAX = 1000;

export interface HeadsContext {
  readonly verifier: ChainVerifier;
  readonly trust: Trust;
  readonly nodes: Nodes;
  readonly clock: Clock;
  readonly log: ServiceLog | undefined;
}

type ReceivedBlock = Pick<Branch, 'node' | 'certified'>;

/**
 * Each instance belongs to one `KnownChain`, the blocks verified so far.
 * When that chain is replaced, after a reset, a new checkpoint or a restore, the light client (follower.ts) creates a new instance.
 */
export class Heads {
  readonly chain: KnownChain;
  readonly verifier: ChainVerifier;
  readonly #context: HeadsContext;
  #comparing: Promise<void> | undefined;

  constructor(chain: KnownChain, context: HeadsContext) {
    this.chain = chain;
    this.verifier = context.verifier;
    this.#context = context;
  }

  /** Counts a verified head as a comparison if its node is the only one. */
  noteHead(askedAtMs: number): void {
    const { nodes, trust } = this.#context;
    if (nodes.all().length === 1 && trust.chain === this.chain) trust.comparedAtMs.set(this.#listName(), askedAtMs);
  }

  async compareIfDue(): Promise<void> {
    const { clock, trust } = this.#context;
    const isDue = !isRecent(clock, trust.comparedAtMs.get(this.#listName()), COMPARE_EVERY_MS);
    await (isDue ? this.compare() : this.#comparing);
  }

  /**
   * Asks the nodes for their newest blocks, and follows the highest.
   * Returns after at most a second; later responses are still processed when they arrive.
   */
  compare(): Promise<void> {
    this.#comparing ??= this.#compareAll().finally(() => {
      this.#comparing = undefined;
    });
    return this.#comparing;
  }

  /** Verifies a node's block, and follows it if it is newer. `base` is the anchor at the time of the request. */
  async accept(node: BlockNode, certified: CertifiedBytes, base: Anchor): Promise<BlockId> {
    const id = this.#idOf(certified);
    if (this.chain.hashAt(id.height) === id.hash) return id;
    const branch = await verifyBranch(this.verifier, this.chain, base, node, certified);
    const conflict = await this.#compareAndFollow(branch);
    return conflict === null ? id : this.refuse(branch, conflict);
  }

  /**
   * Accepts a block that is known to have been made after `base`, and returns the chain that holds it. If such a new block does not
   * continue the known chain, the validators have lost blocks, so this method goes back and follows their new history.
   */
  async acceptNew(branch: Branch, base: Anchor): Promise<KnownChain> {
    const { trust, log } = this.#context;
    const { start, head, ends } = branch;
    const conflict = head.height <= base.height ? head.height : await this.#compareAndFollow(branch);
    if (conflict === null) return this.chain;
    await this.#stopIfForked(branch, conflict);
    if (trust.chain !== this.chain || this.chain.anchor.epoch.number !== base.epoch.number) throw new NodeBehind();
    trust.chain = this.chain.cutAt(start);
    trust.chain.advance(head, ends);
    trust.comparedAtMs.clear();
    log?.({ event: 'chain-restored', data: { from: this.chain.anchor.height, to: head.height } });
    return trust.chain;
  }

  /** Throws for a certified block that conflicts with the known chain at `height`. */
  async refuse(received: ReceivedBlock, height: number): Promise<never> {
    await this.#stopIfForked(received, height);
    throw new AnchorMissing();
  }

  /**
   * Finds a node that has the anchor, and returns that node's block at `height`.
   * `height` must lie in the anchor's epoch, the run of blocks with the same validators. Returns null if no node has the anchor.
   */
  async witness(height = this.chain.anchor.height): Promise<ReceivedBlock | null> {
    const { anchor } = this.chain;
    const outcome = await this.#context.nodes.search(async (node) => {
      const top = await node.client.certifiedBlock(anchor.height);
      if (top === null || this.#idOf(top).hash !== anchor.hash) return null;
      const certified = height === anchor.height ? top : await claimedBlock(node, height);
      const { header } = this.verifier.block(certified.block).block;
      requireChainPosition(header, height);
      if (height > anchor.epoch.startHeight) this.verifier.certify(anchor.epoch, header, certified.certificate);
      return { node, certified };
    });
    return 'result' in outcome ? outcome.result : null;
  }

  async #compareAll(): Promise<void> {
    const { nodes, trust, clock } = this.#context;
    const base = this.chain.anchor;
    const list = this.#listName();
    const begunMs = clock.nowMs();
    let hasAnswer = false;
    const compared = nodes.preferred().map(async (link) => {
      await nodes.one(link, (node) => this.#compareWith(node, base));
      hasAnswer = true;
    });
    const late = Promise.withResolvers<void>();
    const timer = setFallbackTimeout(late.resolve, COMPARING_MS_MAX);
    // Ignore failures here: the node just misses this comparison, and false data and forks have already been recorded in `trust`.
    const ended = Promise.allSettled(compared);
    const record = () => {
      if (hasAnswer && trust.chain === this.chain) trust.comparedAtMs.set(list, begunMs);
    };
    await Promise.race([ended.then(record), late.promise.then(record)]);
    clearTimeout(timer);
  }

  async #compareWith(node: BlockNode, base: Anchor): Promise<void> {
    const { chain } = this;
    const certified = await node.client.head(base.hash);
    if (typeof certified === 'string') return;
    const { height, hash } = this.#idOf(certified);
    if (chain.hashAt(height) === hash) return;
    const branch = await verifyBranch(this.verifier, chain, base, node, certified);
    const conflict = await this.#follow(branch);
    if (conflict !== null) return this.refuse(branch, conflict);
    if (chain.hashAt(height) === hash || height <= chain.anchor.epoch.startHeight) return;
    // The node lags, or is on a shorter branch.
    const ours = await this.witness(height);
    if (ours !== null && this.#idOf(ours.certified).hash !== hash) this.#stop(height, [ours, branch]);
  }

  async #compareAndFollow(branch: Branch): Promise<number | null> {
    if (branch.head.epoch.number > this.chain.anchor.epoch.number) await this.compare();
    return this.#follow(branch);
  }

  /** Moves the anchor to the head of a higher branch. Returns the height of a conflict instead, if there is one. */
  async #follow(branch: Branch): Promise<number | null> {
    const { chain } = this;
    const { anchor } = chain;
    const conflict = conflictOf(chain, branch);
    if (conflict !== null || branch.head.height <= anchor.height) return conflict;
    const ancestors = await ancestorsDownTo(this.verifier, branch, anchor);
    if (ancestors.at(-1)?.hash !== anchor.hash) return anchor.height;
    // Another answer may have moved the anchor meanwhile.
    if (chain.anchor !== anchor) return this.#follow(branch);
    chain.advance(branch.head, branch.ends);
    for (const id of ancestors) chain.remember(id);
    return null;
  }

  /** A conflict is a fork if a node still serves the anchor. Otherwise the network may have been restored. */
  async #stopIfForked(received: ReceivedBlock, height: number): Promise<void> {
    const ours = await this.witness();
    if (ours !== null) this.#stop(height, [ours, received]);
  }

  #stop(height: number, conflicting: readonly ReceivedBlock[]): never {
    const { trust, log } = this.#context;
    if (trust.chain !== this.chain) throw new NodeBehind();
    if (trust.fork === null) {
      const blocks = conflicting.map(({ node, certified }) => ({
        ...this.#idOf(certified),
        url: node.url,
        block: toHex(certified.block),
        votes: toHex(certified.certificate.votes),
      }));
      trust.fork = { height, blocks };
      log?.({ event: 'chain-forked', data: { height, nodes: blocks.map(({ url }) => url).join(' ') } });
    }
    throw forked(trust.fork);
  }

  #idOf(certified: CertifiedBytes): BlockId {
    const { hash, block } = this.verifier.block(certified.block);
    return { height: block.header.height, hash };
  }

  #listName(): string {
    const urls = this.#context.nodes.all().map(({ url }) => url);
    return urls.sort().join(' ');
  }
}
