/**
 * Checks the safety invariants S1 to S15 at every step. They are listed in docs/spec/consensus.md, "Invariants".
 * This file computes quorums with its own formulas, so an error in the product's formulas shows up as a violation.
 */
import { type Hex, toHex } from '../../core/base/bytes.ts';
import { accusedBy, type Evidence, forgets } from '../../core/consensus/evidence.ts';
import type { Members } from '../../core/consensus/membership.ts';
import type { LogEntry } from '../../core/consensus/rbft/message.ts';
import type { ViewChange } from '../../core/consensus/view-change.ts';
import type { Certificate, MemberVote, Phase } from '../../core/consensus/vote.ts';

/** An invariant that did not hold. */
export class Violation extends Error {
  override name = 'Violation';
}

/** A recovering member may believe a view that is 16 too high, and resumes in the next one. */
const viewsAheadMax = 17;

interface Epoch {
  readonly groupOf: readonly number[];
  /** The number of votes that form a majority in each group. */
  readonly majorities: readonly number[];
  readonly quorum: number;
  readonly byzantine: readonly boolean[];
  readonly byzantineIn: readonly number[];
  readonly names: readonly Hex[];
}

interface Count {
  readonly signers: Set<number>;
  readonly honestIn: number[];
}

/** The part of a group's Raft log that an honest member of that group still stores. `base` is the number of earlier entries. */
interface GroupLog {
  readonly term: number;
  readonly base: number;
  readonly entries: readonly LogEntry[];
}

/** Observes all outgoing messages. A node id never changes, but a member id is valid for only one epoch. */
export class Invariants {
  readonly #epochs: Epoch[] = [];
  /** Vote counts, keyed by epoch, phase, height and view, and then by block hash. */
  readonly #votes = new Map<string, Map<Hex, Count>>();
  readonly #commits = new Map<string, MemberVote[]>();
  readonly #viewChanges = new Map<string, ViewChange[]>();
  /** The hashes of blocks that have enough votes for a PREPARE certificate. Keyed by epoch and height, then by view. */
  readonly #prepared = new Map<string, Map<number, Hex>>();
  /** For each height, the block that has enough COMMIT votes to be final. `views` has the lowest view in which the block got them. */
  readonly #committed = new Map<number, { readonly hash: Hex; readonly views: Map<string, number> }>();
  /** The COMMIT votes of honest members that are, or can become, part of a certificate. Keyed by epoch and member. */
  readonly #certifiable = new Map<string, MemberVote[]>();
  /** The highest view that an honest member has reached in each epoch. */
  readonly #highestViews: number[] = [];
  readonly #chain: { readonly hash: Hex; readonly stateRoot: string }[] = [];
  readonly #applied = new Set<string>();
  readonly #reportedHeights = new Map<number, number>();
  readonly #places = new Map<number, { readonly epoch: number; readonly view: number; readonly height: number }>();
  readonly #shownViews = new Map<string, number>();
  readonly #leaders = new Map<string, number>();
  readonly #seen = new WeakSet<Uint8Array>();
  /** The keys of members that lost durable records. */
  readonly #forgetful = new Set<Hex>();

  /** Registers an epoch. `byzantine[i]` says whether member i is Byzantine. */
  addEpoch(members: Members, byzantine: readonly boolean[]): void {
    const groups = members.length;
    const groupOf = members.flatMap((group, index) => group.map(() => index));
    this.#epochs.push({
      groupOf,
      majorities: members.map((group) => Math.floor(group.length / 2) + 1),
      quorum: Math.floor((groups + Math.floor((groups - 1) / 3)) / 2) + 1,
      byzantine,
      names: members.flat().map(toHex),
      byzantineIn: members.map((_, group) => groupOf.filter((other, member) => other === group && byzantine[member]).length),
    });
  }

  get epochs(): number {
    return this.#epochs.length;
  }

  /** The height of the newest block that any honest node has committed. */
  get finalHeight(): number {
    return this.#chain.length;
  }

  /** Records a vote that a node has sent. */
  onVote(epochNumber: number, vote: MemberVote): void {
    if (this.#seen.has(vote.signature)) return;
    this.#seen.add(vote.signature);
    const epoch = this.#epoch(epochNumber);
    const { phase, height, view, blockHash, member } = vote;
    const place = `${epochNumber} ${phase} ${height} ${view}`;
    let hashes = this.#votes.get(place);
    if (hashes === undefined) {
      hashes = new Map();
      this.#votes.set(place, hashes);
    }
    let count = hashes.get(blockHash);
    if (count === undefined) {
      count = { signers: new Set(), honestIn: epoch.majorities.map(() => 0) };
      hashes.set(blockHash, count);
    }
    if (count.signers.has(member)) return;
    count.signers.add(member);
    if (epoch.byzantine[member]) return;
    for (const [other, { signers }] of hashes)
      if (other !== blockHash && signers.has(member)) throw new Violation(`S6: member ${member} signed two hashes for ${place}`);
    this.#show(epochNumber, member, view);
    const group = epoch.groupOf[member] ?? 0;
    count.honestIn[group] = (count.honestIn[group] ?? 0) + 1;
    if (phase === 'commit') {
      const key = `${epochNumber} ${member}`;
      const commits = this.#commits.get(key) ?? [];
      commits.push(vote);
      this.#commits.set(key, commits);
      for (const viewChange of this.#viewChanges.get(key) ?? []) this.#checkMemory(epoch, viewChange, vote);
    }
    const groups = count.honestIn.filter(
      (honest, index) => honest + (epoch.byzantineIn[index] ?? 0) >= (epoch.majorities[index] ?? 0),
    ).length;
    if (groups < epoch.quorum) return;
    if (phase === 'commit') for (const signer of count.signers) this.#onCertifiable(epochNumber, { ...vote, member: signer });
    this.#onFormable(epochNumber, phase, height, view, blockHash);
  }

  /** Records a VIEW-CHANGE that a node has sent. Returns true if the VIEW-CHANGE is new and its signer is honest. */
  onViewChange(epochNumber: number, viewChange: ViewChange): boolean {
    if (this.#seen.has(viewChange.signature)) return false;
    this.#seen.add(viewChange.signature);
    const { member, newView } = viewChange;
    if (this.#epoch(epochNumber).byzantine[member]) return false;
    this.#show(epochNumber, member, newView);
    const key = `${epochNumber} ${member}`;
    const viewChanges = this.#viewChanges.get(key) ?? [];
    // After a recovery, a member may repeat a request that it has forgotten. S13 holds for both.
    if (viewChanges.some((other) => other.newView === newView) && !this.#mayForget(this.#epoch(epochNumber), member))
      throw new Violation(`S6: member ${member} made two VIEW-CHANGEs for ${newView}`);
    viewChanges.push(viewChange);
    this.#viewChanges.set(key, viewChanges);
    for (const commit of this.#commits.get(key) ?? []) this.#checkMemory(this.#epoch(epochNumber), viewChange, commit);
    for (const commit of this.#certifiable.get(key) ?? []) checkCovered(viewChange, commit);
    return true;
  }

  /** Checks that an honest node saved a signature durably before sending it. */
  onLeaves(node: number, isDurable: boolean, what: string): void {
    if (!isDurable) throw new Violation(`S6: node ${node} sent a ${what} that was not durable`);
  }

  /** Checks that an honest node holds the block for which it sends a COMMIT vote. */
  onCommitLeaves(node: number, hasBody: boolean): void {
    if (!hasBody) throw new Violation(`S14: node ${node} voted COMMIT for a block that it does not hold`);
  }

  /** Checks an empty block that an honest node built. `finalView` is the view in which its parent became final, or 0 in a new epoch. */
  onEmptyBlock(node: number, view: number, finalView: number): void {
    if (view <= finalView) throw new Violation(`S12: node ${node} built a needless empty block in view ${view}`);
  }

  /** Records a block that an honest node committed and reported to clients. */
  onFinal(
    node: number,
    height: number,
    blockHash: Hex,
    certificate: Certificate,
    epoch: number,
    stateRoot: string,
    applied: readonly string[],
  ): void {
    this.#checkCertificate(epoch, certificate, height, blockHash);
    const last = this.#reportedHeights.get(node) ?? 0;
    const known = this.#chain[height - 1];
    if (known !== undefined && known.hash !== blockHash)
      throw new Violation(`S2: two final blocks at ${height}: ${known.hash} and ${blockHash}`);
    if (known !== undefined && known.stateRoot !== stateRoot)
      throw new Violation(`S4: two honest nodes have different state roots after block ${height}`);
    if (known === undefined) {
      if (height !== this.#chain.length + 1)
        throw new Violation(`S2: node ${node} went to height ${height}, but no node has reached ${height - 1}`);
      this.#chain.push({ hash: blockHash, stateRoot });
      for (const transaction of applied) {
        if (this.#applied.has(transaction)) throw new Violation(`S3: transaction ${transaction} was applied twice`);
        const [account = '', nonce = ''] = transaction.split(' ');
        if (/^\d+$/.test(account) && nonce !== '0' && !this.#applied.has(`${account} ${Number(nonce) - 1}`))
          throw new Violation(`S3: transaction ${transaction} was applied out of order`);
        this.#applied.add(transaction);
      }
    }
    if (height > last + 1) throw new Violation(`S2: node ${node} went from height ${last} to ${height}`);
    this.#reportedHeights.set(node, Math.max(last, height));
  }

  /** Checks an honest node's epoch, view and height after a step. */
  onSlot(node: number, epoch: number, view: number, height: number): void {
    const last = this.#places.get(node);
    if (last !== undefined && last.epoch === epoch && last.view === view && last.height === height) return;
    if (last !== undefined && (epoch < last.epoch || (epoch === last.epoch && view < last.view) || height < last.height))
      throw new Violation(
        `S9: node ${node} went from epoch ${last.epoch}, view ${last.view}, height ${last.height} to ${epoch}, ${view}, ${height}`,
      );
    this.#places.set(node, { epoch, view, height });
    this.#highestViews[epoch] = Math.max(this.#highestViews[epoch] ?? 0, view);
  }

  /** Checks an honest node's epoch, view and height after a restart. */
  onRestart(node: number, epoch: number, member: number | undefined, view: number, height: number): void {
    if (height < (this.#reportedHeights.get(node) ?? 0)) throw new Violation(`S11: node ${node} lost final blocks in a restart`);
    // A member may restart in a lower view than before. But the new view must be at least the highest view in which the member
    // sent a signature.
    const shown = member === undefined ? 0 : (this.#shownViews.get(`${epoch} ${member}`) ?? 0);
    if (view < shown) throw new Violation(`S9: node ${node} signed for view ${shown} and restarted in view ${view}`);
    this.#places.set(node, { epoch, view, height });
  }

  /** Records that a node's ledger was restored from a backup, which ends at `height`. */
  onRestored(node: number, height: number): void {
    this.#reportedHeights.set(node, Math.min(height, this.#reportedHeights.get(node) ?? 0));
  }

  /**
   * Records that a node lost durable records. Until the node rejoins, its view and height may decrease, and it may forget a COMMIT vote.
   */
  onForgotten(node: number, name: Hex): void {
    this.#forgetful.add(name);
    this.#places.delete(node);
  }

  /**
   * Checks the view in which a node resumes after vote recovery.
   * That view must be at least the highest view in which the node sent a signature, and not far above the views of honest members.
   */
  onRejoined(node: number, epoch: number, member: number | undefined, view: number): void {
    const shown = member === undefined ? 0 : (this.#shownViews.get(`${epoch} ${member}`) ?? 0);
    if (view < shown) throw new Violation(`S9: node ${node} signed for view ${shown} and rejoined in view ${view}`);
    if (view > (this.#highestViews[epoch] ?? 0) + viewsAheadMax) throw new Violation(`S15: node ${node} rejoined in the far view ${view}`);
  }

  /** Records a leader, and checks that its group has no other leader in this term. */
  onLeader(epochNumber: number, member: number, term: number): void {
    const epoch = this.#epoch(epochNumber);
    if (epoch.byzantine[member]) return;
    const key = `${epochNumber} ${epoch.groupOf[member]} ${term}`;
    const known = this.#leaders.get(key);
    if (known !== undefined && known !== member && this.#isSafe(epoch, member))
      throw new Violation(`S8: members ${known} and ${member} both lead in term ${term}`);
    this.#leaders.set(key, member);
  }

  /** Compares the Raft logs of two honest members. */
  onLogs(epochNumber: number, group: number, left: GroupLog, right: GroupLog): void {
    const epoch = this.#epoch(epochNumber);
    if (!this.#isSafe(epoch, epoch.groupOf.indexOf(group))) return;
    // Compare two logs only if both come from the same honest leader. A Byzantine leader may send different entries for one index.
    if (left.term !== right.term || !this.#leaders.has(`${epochNumber} ${group} ${left.term}`)) return;
    const first = Math.max(left.base, right.base);
    const last = Math.min(left.base + left.entries.length, right.base + right.entries.length);
    for (let index = first; index < last; index++)
      if (left.entries[index - left.base] !== right.entries[index - right.base])
        throw new Violation(`S8: the logs of group ${group} differ at index ${index + 1}`);
  }

  /** Checks a proof of misbehaviour that an honest member has reported. */
  onEvidence(epochNumber: number, evidence: Evidence, holds: boolean): void {
    if (!holds) throw new Violation('S10: a proof of misbehaviour is invalid');
    const epoch = this.#epoch(epochNumber);
    if (evidence.kind === 'amnesia' && this.#mayForget(epoch, accusedBy(evidence))) return;
    if (!epoch.byzantine[accusedBy(evidence)])
      throw new Violation(`S10: a proof of ${evidence.kind} accuses the honest member ${accusedBy(evidence)}`);
  }

  #epoch(epochNumber: number): Epoch {
    const epoch = this.#epochs[epochNumber];
    if (epoch === undefined) throw new Violation(`S5: somebody signed for epoch ${epochNumber}, which has not begun`);
    return epoch;
  }

  /** Whether a member may have forgotten a COMMIT vote. The invariant S13 checks that such a forgotten vote does no harm. */
  #mayForget(epoch: Epoch, member: number): boolean {
    return this.#forgetful.has(epoch.names[member] ?? '0x');
  }

  #isSafe(epoch: Epoch, member: number): boolean {
    const group = epoch.groupOf[member] ?? 0;
    // A member that lost records may vote twice in a Raft term. Recovery does not restore Raft votes, because a double Raft vote cannot
    // make conflicting blocks final.
    if (epoch.names.some((name, other) => epoch.groupOf[other] === group && this.#forgetful.has(name))) return false;
    const size = epoch.groupOf.filter((other) => other === group).length;
    return (epoch.byzantineIn[group] ?? 0) < 2 * (epoch.majorities[group] ?? 0) - size;
  }

  #show(epoch: number, member: number, view: number): void {
    const key = `${epoch} ${member}`;
    const shown = this.#shownViews.get(key) ?? 0;
    if (view > shown) this.#shownViews.set(key, view);
  }

  #checkMemory(epoch: Epoch, viewChange: ViewChange, commit: MemberVote): void {
    if (forgets(viewChange, commit) && !this.#mayForget(epoch, viewChange.member))
      throw new Violation(`S10: amnesia could be proved against the honest member ${viewChange.member}`);
  }

  #onCertifiable(epochNumber: number, commit: MemberVote): void {
    const key = `${epochNumber} ${commit.member}`;
    this.#certifiable.set(key, [...(this.#certifiable.get(key) ?? []), commit]);
    for (const viewChange of this.#viewChanges.get(key) ?? []) checkCovered(viewChange, commit);
  }

  #checkCertificate(epochNumber: number, certificate: Certificate, height: number, blockHash: Hex): void {
    const epoch = this.#epoch(epochNumber);
    if (certificate.phase !== 'commit' || certificate.height !== height || certificate.blockHash !== blockHash)
      throw new Violation('S5: the certificate is not a COMMIT certificate for this block');
    const groups = new Map<number, Set<number>>();
    for (const { group, signatures } of certificate.groups)
      for (const { member } of signatures)
        if (epoch.groupOf[member] === group) groups.set(group, (groups.get(group) ?? new Set()).add(member));
    const whole = [...groups].filter(([group, members]) => members.size >= (epoch.majorities[group] ?? 0));
    if (whole.length < epoch.quorum) throw new Violation(`S5: a certificate has ${whole.length} distinct groups with a majority`);
  }

  #onFormable(epoch: number, phase: Phase, height: number, view: number, blockHash: Hex): void {
    const key = `${epoch} ${height}`;
    let prepared = this.#prepared.get(key);
    if (prepared === undefined) {
      prepared = new Map();
      this.#prepared.set(key, prepared);
    }
    if (phase === 'prepare') {
      const rival = prepared.get(view);
      if (rival !== undefined && rival !== blockHash) throw new Violation(`S1: two PREPARE certificates at height ${height}, view ${view}`);
      prepared.set(view, blockHash);
    } else {
      const known = this.#committed.get(height);
      if (known !== undefined && known.hash !== blockHash) throw new Violation(`S1: two blocks can be final at height ${height}`);
      const committed = known ?? { hash: blockHash, views: new Map<string, number>() };
      committed.views.set(key, Math.min(view, committed.views.get(key) ?? view));
      this.#committed.set(height, committed);
    }
    const committed = this.#committed.get(height);
    const committedView = committed?.views.get(key);
    if (committed === undefined || committedView === undefined) return;
    for (const [preparedView, hash] of prepared)
      if (preparedView > committedView && hash !== committed.hash)
        throw new Violation(
          `S7: at height ${height}, one block can be final in view ${committedView}, but another block has a PREPARE certificate in view ${preparedView}`,
        );
  }
}

function checkCovered(viewChange: ViewChange, commit: MemberVote): void {
  if (forgets(viewChange, commit))
    throw new Violation(`S13: a VIEW-CHANGE of member ${commit.member} omits its COMMIT vote for a block that can be final`);
}
