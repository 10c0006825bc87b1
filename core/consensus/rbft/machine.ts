/**
 * The RBFT state machine of one validator (member) for one epoch, a run of blocks with the same validators (docs/spec/consensus.md; paper
 * section 6.10, figure 5). Validators form groups: Raft runs inside each group, and PBFT runs among the groups.
 * The primary is the group that proposes blocks.
 * A certificate holds the votes of a quorum of groups, and a member's lock is the PREPARE certificate behind its latest COMMIT vote.
 * The machine has no I/O and no clock. The caller passes verified input to `step` and calls `tick` regularly.
 * It reads the effects from `ready`, and then calls `advance`.
 * The effects are records (`persist`), messages (`send`) and actions (`apply`). The records must be on disk before the rest is handled.
 */

import type { Committee, GroupId, MemberId } from '../committee.ts';
import {
  heightsAheadMax,
  pollMs,
  pollResponseMs,
  pollsBeforeRest,
  replicationTimeoutMs,
  resendMs,
  restingPollMs,
  tickMs,
} from '../limits.ts';
import { Replica } from '../pbft/replica.ts';
import { Tally } from '../pbft/tally.ts';
import type { ProposedBlock } from '../proposal.ts';
import { Raft, type RaftState } from '../raft/raft.ts';
import type { ProvenViewChange } from '../view-change.ts';
import type { Ballot, Certificate, GroupVote, MemberVote } from '../vote.ts';
import { VoteBook } from '../vote-book.ts';
import { CatchUp } from './catch-up.ts';
import { Directory, supervisorOf } from './directory.ts';
import type { Input, MachineOptions, Ready } from './effects.ts';
import { ExpectedEntries } from './expected-entries.ts';
import { LostVotes } from './lost-votes.ts';
import { entryBytes, type LogEntry, type Message, type PrePrepare } from './message.ts';
import { MisbehaviourWatch } from './misbehaviour-watch.ts';
import type { Parts } from './parts.ts';
import { PrePrepareStore } from './pre-prepare-store.ts';
import { Proposer } from './proposer.ts';
import { StepOutput } from './step-output.ts';

export class RbftMachine {
  readonly #committee: Committee;
  readonly #self: MemberId;
  readonly #group: GroupId;
  readonly #book: VoteBook;
  readonly #replica: Replica;
  readonly #tally: Tally;
  readonly #raft: Raft<LogEntry>;
  readonly #directory: Directory;
  readonly #prePrepares: PrePrepareStore;
  readonly #expected = new ExpectedEntries();
  readonly #watch: MisbehaviourWatch;
  readonly #out: StepOutput;
  #hasReady = false;
  #now = 0;
  /** The last term in which this member sent its entries and votes to the leader. */
  #syncedTerm = 0;
  readonly #catchUp: CatchUp;
  readonly #lostVotes: LostVotes;
  readonly #proposer: Proposer;
  #executableSince: number | null = null;
  /** The tick at which this group, as the primary, first had enough VIEW-CHANGEs to build the NEW-VIEW. */
  #newViewSince: number | null = null;
  /** The number of view changes since the last final block or the last change of leader. */
  #failedViews = 0;
  #progressAt = 0;
  #idlePolls = 0;
  #resentAt = 0;

  constructor({ committee, self, epochStart, sign, random, restored, needsRecovery = false, isOwnCompany = () => false }: MachineOptions) {
    this.#committee = committee;
    this.#self = self;
    this.#group = committee.groupOf(self);
    this.#out = new StepOutput(self);
    this.#directory = new Directory(committee);
    this.#prePrepares = new PrePrepareStore(committee);
    this.#book = new VoteBook(committee, self, sign, needsRecovery);
    this.#replica = new Replica({
      committee,
      epochStart,
      book: this.#book,
      output: {
        persist: (record) => this.#out.persist(record),
        voted: (vote) => this.#onVoted(vote),
        viewChangeSigned: (proven) => this.#onViewChangeSigned(proven),
        execute: (block, isFresh) => this.#out.apply({ kind: 'execute', block, isFresh }),
        finalized: (block, certificate) => this.#onFinalized(block, certificate),
        bodyWanted: (blockHash) => this.#catchUp.want(blockHash),
        fellBehind: () => this.#pollSoon(),
        viewEntered: () => this.#onViewEntered(),
        transition: (line) => this.#out.transition(line),
      },
    });
    let raftState: RaftState = { term: 0, vote: null };
    for (const record of restored) {
      if (record.kind === 'vote' || record.kind === 'view-change' || record.kind === 'proposal') this.#book.restore(record);
      if (record.kind === 'raft') raftState = record.state;
      this.#replica.restore(record);
    }
    this.#tally = new Tally(committee, this.#replica.final.height, (vote, conflicting) => this.#watch.onVote(vote, conflicting));
    this.#watch = new MisbehaviourWatch({
      viewChangeOf: (member) => this.#replica.viewChangeOf(member)?.viewChange,
      commitsOf: (member) => this.#tally.commitsOf(member),
      report: (evidence) => this.#out.apply({ kind: 'report', evidence }),
    });
    for (const vote of this.#book.votesAt(this.#replica.final.height + 1)) this.#tally.addMemberVote(vote);
    this.#raft = new Raft<LogEntry>({
      committee,
      self,
      sign,
      random,
      restored: raftState,
      isMute: needsRecovery,
      send: (to, message) => this.#out.send(to, { kind: 'raft', message }),
      persist: (state) => this.#out.persist({ kind: 'raft', state }),
      onTransition: (line) => this.#out.transition(line),
      bytesOf: entryBytes,
      onEntry: (entry) => this.#learn(entry, true),
    });
    const parts = {
      committee,
      self,
      group: this.#group,
      isOwnCompany,
      random,
      book: this.#book,
      replica: this.#replica,
      tally: this.#tally,
      raft: this.#raft,
      prePrepares: this.#prePrepares,
      out: this.#out,
    };
    this.#catchUp = new CatchUp(parts);
    this.#lostVotes = new LostVotes(parts, this.#catchUp, needsRecovery);
    this.#proposer = this.#createProposer(parts);
  }

  #createProposer(parts: Parts): Proposer {
    return new Proposer(parts, {
      wantBody: (blockHash) => this.#catchUp.want(blockHash),
      onNewView: (newView) => {
        this.#sendToAll({ kind: 'new-view', newView });
        this.#learn({ kind: 'new-view', newView }, false);
      },
      onProposed: (prePrepare) => {
        this.#watch.onProposal(prePrepare.proposal);
        this.#share({ kind: 'pre-prepare', prePrepare }, false);
      },
      onFollowed: ({ proposal }) => {
        for (const vote of this.#tally.groupVotesAt(this.#group, proposal.height))
          if (vote.phase === 'prepare' && vote.view === proposal.view) this.#sendGroupVote(vote);
      },
    });
  }

  get status() {
    const { view, isEntered, isEpochOver, final, lock, proposal } = this.#replica;
    return {
      view,
      isEntered,
      isEpochOver,
      final,
      lock,
      proposal,
      term: this.#raft.term,
      leader: this.#raft.leader,
      isMute: this.#lostVotes.isMute,
    };
  }

  /** The state of the recovery from an incomplete vote log. */
  get recovery(): Pick<LostVotes, 'isAsking' | 'isWaiting' | 'needsBlocks' | 'awaitedPeers'> {
    return this.#lostVotes;
  }

  /** This group's supervisor, which is the follower that also receives the other groups' votes. Null if there is no leader. */
  get supervisor(): MemberId | null {
    const { leader, term } = this.#raft;
    return leader === null ? null : supervisorOf(this.#committee, this.#group, { member: leader, term });
  }

  /** The entries that are still in the Raft log. Tests use this getter to compare the logs of different members. */
  get log() {
    return this.#raft.log;
  }

  /** The members to which new transactions are sent: this group's leader and the primary group's leader. */
  get transactionTargets(): readonly MemberId[] {
    const leader = this.#raft.leader;
    const primary = this.#committee.primaryOf(this.#replica.view);
    const contacts = primary === this.#group ? [] : this.#directory.contactsOf(primary, this.#now);
    return [...new Set([...(leader === null ? [] : [leader]), ...contacts])].filter((member) => member !== this.#self);
  }

  step(input: Input): void {
    this.#hasReady = true;
    switch (input.kind) {
      case 'messages':
        this.#directory.onHeard(input.from, this.#now);
        for (const message of input.messages) this.#onMessage(input.from, message);
        break;
      case 'executed':
        this.#replica.onExecuted(input.blockHash, input.isFresh, input.isValid);
        break;
      case 'built':
        this.#proposer.onBuilt(input, input.block, this.#now);
        break;
      case 'executable':
        this.#replica.setExecutable(input.waits);
        if (!input.waits) this.#executableSince = null;
        else this.#executableSince ??= this.#now;
        break;
      case 'left-out':
        this.#replica.expire();
        break;
      case 'stop-waiting':
        this.#lostVotes.stopWaiting(this.#now);
        break;
    }
    this.#proposer.lead(this.#now);
  }

  /** Advances time by `tickMs`. */
  tick(): void {
    this.#hasReady = true;
    this.#now++;
    this.#lostVotes.tick(this.#now);
    this.#replica.tick();
    this.#watchLeader();
    this.#raft.tick();
    this.#raft.flushAck();
    this.#syncNewLeader();
    if (this.#now - this.#resentAt >= ticks(resendMs)) this.#resend();
    if (this.#replica.hasPendingWork) this.#idlePolls = 0;
    if (this.#now - this.#progressAt >= ticks(this.#idlePolls < pollsBeforeRest ? pollMs : restingPollMs)) {
      this.#idlePolls++;
      this.#progressAt = this.#now;
      this.#catchUp.poll();
    }
    this.#proposer.lead(this.#now);
  }

  /** Returns the effects since the last `advance`, or null if there are none. */
  ready(): Ready | null {
    if (!this.#hasReady) return null;
    // If messages are going to the leader anyway, send the pending Raft acknowledgement with them.
    if (this.#raft.leader !== null && this.#out.hasFor(this.#raft.leader)) this.#raft.flushAck();
    return this.#out.ready;
  }

  /** Confirms that the caller has taken the effects from `ready` and will carry them out in order. */
  advance(): void {
    this.#out.clear();
    this.#hasReady = false;
  }

  /**
   * Returns and clears the log lines that describe state transitions.
   * The caller may log these lines at once, without waiting until the records in `persist` are on disk.
   */
  takeTransitions(): readonly string[] {
    return this.#out.takeTransitions();
  }

  #onMessage(from: MemberId, message: Message): void {
    switch (message.kind) {
      case 'raft':
        this.#raft.step(from, message.message);
        this.#syncNewLeader();
        return;
      case 'vote':
        this.#countMemberVote(message.vote);
        return;
      case 'group-vote':
        if (this.#countGroupVote(message.vote)) this.#forward(from, message);
        return;
      case 'view-change':
        this.#watch.onViewChange(message.proven.viewChange);
        // A member that was restored from a backup signs nothing while a peer holds a signature that it has forgotten (lost-votes.ts).
        // If recovering members collected VIEW-CHANGEs, they would hold each other's forgotten signatures, and block each other.
        // So they ignore these messages. Nothing is lost, because peers resend their current VIEW-CHANGEs.
        if (!this.#lostVotes.isMute) this.#replica.onViewChange(message.proven);
        return;
      case 'pre-prepare':
        if (message.prePrepare.block.height <= this.#replica.final.height) this.#catchUp.serve(from, message.prePrepare.block.height);
        else if (this.#isRelevant(message)) this.#forward(from, message);
        this.#learn(message, false);
        return;
      case 'certificate':
      case 'new-view':
        this.#learn(message, false);
        return;
      case 'leading':
        this.#directory.onLeader(from, message.term, this.#now);
        return;
      case 'poll':
        if (message.finalHeight > this.#replica.final.height) this.#idlePolls = 0;
        this.#replica.onPoll(from, message.view);
        this.#catchUp.respond(from, message, this.#now);
        return;
      case 'body-wanted':
        this.#catchUp.onWanted(from, message, this.#now);
        return;
      case 'body':
        this.#catchUp.onBody(message.block);
        return;
      case 'blocks':
        for (const { block, certificate } of message.blocks) {
          if (block.height !== this.#replica.final.height + 1) continue;
          this.#replica.onBody(block);
          this.#replica.onCertificate(certificate);
          this.#share({ kind: 'certificate', certificate }, false);
        }
        return;
      case 'votes-wanted':
        this.#lostVotes.respond(from, message.nonce, this.#watch.proposalsOf(from), this.#now);
        return;
      case 'votes-known':
        this.#lostVotes.onKnown(from, message);
        return;
      case 'transactions':
      case 'snapshot-offer':
      case 'past-wanted':
      case 'past':
      case 'state-wanted':
      case 'state':
        return; // handled outside the state machine
    }
  }

  /** Handles a verified entry from the leader's log or from any peer. */
  #learn(entry: LogEntry, byLeader: boolean): void {
    this.#share(entry, byLeader);
    switch (entry.kind) {
      case 'pre-prepare':
        this.#onPrePrepare(entry.prePrepare, byLeader);
        return;
      case 'certificate':
        this.#replica.onCertificate(entry.certificate);
        return;
      case 'new-view':
        this.#replica.onNewView(entry.newView);
        return;
    }
  }

  /** If this member is the leader, replicates the entry. Otherwise tracks whether the leader replicates it. */
  #share(entry: LogEntry, byLeader: boolean): void {
    if (this.#raft.isLeader) {
      // The leader also relays entries from views that it has already left, because its followers may still vote in those views.
      if (this.#isRelayed(entry) && this.#expected.markReplicated(entry)) this.#raft.append(entry);
    } else if (byLeader) this.#expected.markReplicated(entry);
    else if (this.#isRelevant(entry) || (entry.kind === 'certificate' && entry.certificate === this.#replica.final.certificate))
      this.#expected.expect(entry, this.#now);
  }

  /** Returns whether an entry can help this member to advance from its current height and view. */
  #isRelevant(entry: LogEntry): boolean {
    const { final, view, lock, newView } = this.#replica;
    switch (entry.kind) {
      case 'pre-prepare':
        return entry.prePrepare.groupVote !== null && this.#isNear(entry.prePrepare.block.height) && entry.prePrepare.proposal.view >= view;
      case 'certificate': {
        const { phase, height, view: certificateView } = entry.certificate;
        if (height <= final.height) return false;
        return (
          phase === 'commit' || (certificateView >= view && !(lock !== null && lock.height === height && lock.view >= certificateView))
        );
      }
      case 'new-view':
        return entry.newView.view > view || (entry.newView.view === view && newView === null);
    }
  }

  /** Returns whether an entry may still be useful to a follower. The leader replicates only such entries. */
  #isRelayed(entry: LogEntry): boolean {
    const { final } = this.#replica;
    switch (entry.kind) {
      case 'pre-prepare':
        return (
          this.#isNear(entry.prePrepare.block.height) &&
          (entry.prePrepare.groupVote !== null || entry.prePrepare.proposal.member === this.#self)
        );
      case 'certificate':
        return entry.certificate.height > final.height || entry.certificate === final.certificate;
      case 'new-view':
        return entry.newView.view >= (final.certificate?.view ?? 0);
    }
  }

  /** Returns whether a height is above the last final block, but no more than `heightsAheadMax` above it. */
  #isNear(height: number): boolean {
    return height > this.#replica.final.height && height <= this.#replica.final.height + heightsAheadMax;
  }

  #onPrePrepare(prePrepare: PrePrepare, byLeader: boolean): void {
    const { proposal, block, groupVote } = prePrepare;
    if (block.height <= this.#replica.final.height) return;
    if (!this.#isNear(block.height)) {
      this.#pollSoon();
      return;
    }
    this.#watch.onProposal(proposal);
    const isOwn = this.#committee.primaryOf(proposal.view) === this.#group;
    // Accept a proposal from another group only if it comes with that group's vote.
    // A member of the primary group also accepts a proposal without a group vote, if the proposal comes from its leader's Raft log.
    if (groupVote === null && !(isOwn && (byLeader || this.#raft.isLeader))) return;
    if (groupVote !== null) this.#countGroupVote(groupVote);
    if (proposal.view < this.#replica.view) return;
    this.#prePrepares.add(prePrepare);
    // If this member is the leader, a proposal without a group vote may come from an earlier leader.
    // Such a proposal does not go to the replica yet. proposer.ts first validates the block, and then proposes it again.
    if (groupVote !== null || byLeader) this.#replica.onProposal(proposal, block);
  }

  #retryPrePrepares(): void {
    const { final, view } = this.#replica;
    this.#prePrepares.settle(final.height, view);
    for (const { proposal, block, groupVote } of this.#prePrepares.at(final.height + 1, view))
      if (groupVote !== null || !this.#raft.isLeader) this.#replica.onProposal(proposal, block);
  }

  #countMemberVote(vote: MemberVote): void {
    const groupVote = this.#tally.addMemberVote(vote);
    if (groupVote === null) return;
    if (this.#raft.isLeader && groupVote.group === this.#group) this.#sendGroupVote(groupVote);
    this.#certify(groupVote);
  }

  /** Returns whether the vote is new. */
  #countGroupVote(vote: GroupVote): boolean {
    if (!this.#tally.addGroupVote(vote)) return false;
    // The leader must send its group's vote to the other groups, even if a follower assembled that vote first.
    if (this.#raft.isLeader && vote.group === this.#group) this.#sendGroupVote(vote);
    this.#certify(vote);
    return true;
  }

  /** Sends a group vote to the other groups. The primary group's PREPARE vote is sent together with the proposed block. */
  #sendGroupVote(vote: GroupVote): void {
    const prePrepare =
      vote.phase === 'prepare' && this.#committee.primaryOf(vote.view) === this.#group
        ? this.#prePrepares.at(vote.height, vote.view).find(({ proposal }) => proposal.blockHash === vote.blockHash)
        : undefined;
    if (prePrepare === undefined) {
      this.#sendToGroups({ kind: 'group-vote', vote });
      return;
    }
    const withGroupVote = { ...prePrepare, groupVote: vote };
    this.#prePrepares.add(withGroupVote);
    this.#sendToGroups({ kind: 'pre-prepare', prePrepare: withGroupVote });
  }

  #certify(ballot: Ballot): void {
    const certificate = this.#tally.certificate(ballot);
    if (certificate !== null) this.#learn({ kind: 'certificate', certificate }, false);
  }

  #onVoted(vote: MemberVote): void {
    this.#progressAt = this.#now;
    this.#resentAt = this.#now;
    const leader = this.#raft.leader;
    if (leader !== null) this.#out.send(leader, { kind: 'vote', vote });
    this.#countMemberVote(vote);
  }

  #onViewChangeSigned(proven: ProvenViewChange): void {
    this.#failedViews++;
    this.#progressAt = this.#now;
    this.#resentAt = this.#now;
    this.#expected.keep((entry) => this.#isRelevant(entry));
    this.#sendToAll({ kind: 'view-change', proven });
  }

  #onFinalized(block: ProposedBlock, certificate: Certificate): void {
    this.#idlePolls = 0;
    this.#progressAt = this.#now;
    this.#resentAt = this.#now;
    this.#failedViews = 0;
    // The commit may begin a new epoch, which must not repeat a recovery that this block has ended.
    this.#lostVotes.onFinal(block.height);
    this.#out.apply({ kind: 'commit', block, certificate });
    this.#tally.settle(block.height);
    this.#catchUp.settle();
    this.#watch.settle(block.height);
    this.#beginSlot();
    // Count the votes that arrived early for the next height.
    for (let group = 0; group < this.#committee.groups; group++)
      for (const vote of this.#tally.groupVotesAt(group, block.height + 1)) this.#certify(vote);
  }

  #onViewEntered(): void {
    this.#progressAt = this.#now;
    this.#resentAt = this.#now;
    this.#beginSlot();
  }

  /** Runs after a change of height, view or leader. Restarts the leader's deadlines, and processes the stored PRE-PREPAREs again. */
  #beginSlot(isNewLeader = false): void {
    this.#proposer.onSlot(this.#now, isNewLeader);
    this.#newViewSince = null;
    this.#executableSince = this.#replica.hasExecutable ? this.#now : null;
    this.#expected.keep((entry) => this.#isRelevant(entry));
    this.#retryPrePrepares();
  }

  /** Suspects a leader that fails to replicate or propose in time. */
  #watchLeader(): void {
    const { isLate, toBroadcast } = this.#expected.late(this.#now);
    for (const entry of toBroadcast) for (const member of this.#committee.members(this.#group)) this.#out.send(member, entry);
    const { isEntered, proposal, view } = this.#replica;
    let isIdle = false;
    if (this.#committee.primaryOf(view) === this.#group) {
      if (isEntered || this.#replica.makeNewView() === null) this.#newViewSince = null;
      else this.#newViewSince ??= this.#now;
      // Expect a proposal only after this member has entered the view.
      // Otherwise the followers would replace a leader that is merely waiting for the NEW-VIEW.
      const shouldPropose = isEntered && proposal === null && this.#replica.mayPropose;
      isIdle = this.#isOld(this.#newViewSince) || (shouldPropose && this.#isOld(this.#executableSince));
    }
    // Followers cannot see whether their leader sends the group's votes to the other groups.
    // If the leader withholds the votes, the followers notice only that views fail.
    // So they suspect the leader if more than F views fail in a row. F is the tolerated number of unsafe groups.
    const hasFailedViews = this.#failedViews > this.#committee.unsafeGroupsMax;
    this.#raft.setLeaderSuspected((isLate || isIdle || hasFailedViews) && !this.#raft.isLeader);
  }

  #isOld(since: number | null): boolean {
    return since !== null && this.#now - since >= ticks(replicationTimeoutMs);
  }

  /** Sends this member's entries and votes to a new leader. */
  #syncNewLeader(): void {
    const { leader, term } = this.#raft;
    if (leader === null || this.#syncedTerm === term) return;
    this.#syncedTerm = term;
    this.#failedViews = 0;
    this.#expected.onNewLeader(this.#now);
    this.#beginSlot(true);
    const held = this.#heldEntries();
    if (leader === this.#self) {
      this.#announce();
      for (const entry of held) this.#learn(entry, false);
      for (const vote of this.#tally.groupVotesAt(this.#group, this.#replica.final.height + 1)) this.#sendGroupVote(vote);
      return;
    }
    for (const entry of held) this.#out.send(leader, entry);
    for (const vote of this.#book.votesAt(this.#replica.final.height + 1)) this.#out.send(leader, { kind: 'vote', vote });
  }

  /** Returns the entries that a new leader needs in order to continue the work on the next block. */
  #heldEntries(): LogEntry[] {
    const { newView, lock, final } = this.#replica;
    return [
      ...(final.certificate === null ? [] : [{ kind: 'certificate' as const, certificate: final.certificate }]),
      ...(newView === null ? [] : [{ kind: 'new-view' as const, newView }]),
      ...this.#prePrepares.all.map((prePrepare) => ({ kind: 'pre-prepare' as const, prePrepare })),
      ...(lock === null ? [] : [{ kind: 'certificate' as const, certificate: lock }]),
    ];
  }

  /** Tells the other groups that this member is its group's leader. */
  #announce(): void {
    const message: Message = { kind: 'leading', term: this.#raft.term, votes: this.#raft.votes };
    for (let member = 0; member < this.#committee.size; member++)
      if (this.#committee.groupOf(member) !== this.#group) this.#out.send(member, message);
  }

  /** Retransmits messages while work is pending. */
  #resend(): void {
    this.#resentAt = this.#now;
    const { hasPendingWork, ownViewChange, isEntered, final, newView, view } = this.#replica;
    if (!hasPendingWork) return;
    if (!isEntered && ownViewChange !== null) this.#sendToAll({ kind: 'view-change', proven: ownViewChange });
    if (!isEntered && ownViewChange === null) {
      // A recovery has skipped to this view. The view timers of the peers may be waiting for a quorum to reach it (rule V3).
      this.#sendToAll({ kind: 'poll', finalHeight: final.height, view, isEntered });
      this.#replica.onPoll(this.#self, view);
    }
    const leader = this.#raft.leader;
    const height = final.height + 1;
    if (leader !== null) for (const vote of this.#book.votesAt(height)) this.#out.send(leader, { kind: 'vote', vote });
    if (leader !== this.#self) return;
    this.#announce();
    if (newView !== null && this.#committee.primaryOf(view) === this.#group) this.#sendToAll({ kind: 'new-view', newView });
    for (const vote of this.#tally.groupVotesAt(this.#group, height)) this.#sendGroupVote(vote);
  }

  /** Schedules an early poll, because a peer is ahead. */
  #pollSoon(): void {
    this.#idlePolls = 0;
    this.#progressAt = Math.min(this.#progressAt, this.#now - ticks(pollMs) + ticks(pollResponseMs));
  }

  /** Sends to the leaders and supervisors of the other groups. */
  #sendToGroups(message: Message): void {
    for (let group = 0; group < this.#committee.groups; group++) {
      if (group === this.#group) continue;
      for (const member of this.#directory.recipientsOf(group, this.#now)) this.#out.send(member, message);
    }
  }

  /**
   * Forwards another group's message to this member's leader.
   * If this member is the supervisor, it forwards nothing, because other groups send each message to both the supervisor and the leader.
   */
  #forward(from: MemberId, message: Message): void {
    const leader = this.#raft.leader;
    if (leader === null || leader === this.#self || this.#committee.groupOf(from) === this.#group) return;
    if (this.supervisor !== this.#self) this.#out.send(leader, message);
  }

  #sendToAll(message: Message): void {
    for (let member = 0; member < this.#committee.size; member++) this.#out.send(member, message);
  }
}

function ticks(ms: number): number {
  return Math.ceil(ms / tickMs);
}
