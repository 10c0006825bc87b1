/**
 * A simulated network with a virtual clock, links and disks. Its nodes run the real consensus runtime. Time advances in steps called ticks.
 * Only the seed or a scenario decides what happens.
 */
import { type Hex, toHex } from '../../core/base/bytes.ts';
import { Committee } from '../../core/consensus/committee.ts';
import { type Members, membershipFault } from '../../core/consensus/membership.ts';
import { isAuthentic, type Message, type Trust } from '../../core/consensus/rbft/message.ts';
import type { Envelope } from '../../core/consensus/runtime.ts';
import type { MemberSignature } from '../../core/consensus/signing.ts';
import { type Ballot, type Certificate, isCertificate, type Phase } from '../../core/consensus/vote.ts';
import { Adversary } from './adversary.ts';
import { noCoverage } from './coverage.ts';
import { Invariants } from './invariants.ts';
import type { Keys } from './keys.ts';
import { SimulatedNode, type Surroundings } from './node.ts';
import { Fingerprint, Seeded } from './seeded.ts';
import { encodeTransaction, genesisHash, isWellFormed, type ToyTransaction } from './toy-ledger.ts';

export interface NetworkOptions {
  readonly seed: number;
  readonly groups: number;
  readonly members: number;
  /** Nodes that are Byzantine. */
  readonly byzantine: readonly number[];
  /** Byzantine nodes that run as two instances with the same key. */
  readonly twins: readonly number[];
  /** Byzantine nodes that send only heartbeats while they are leaders. */
  readonly idleLeaders: readonly number[];
  /** Byzantine nodes that lead their group normally, but do not send the group's votes to other groups. */
  readonly selfishLeaders: readonly number[];
  /** The number of extra nodes that start as observers. */
  readonly spares: number;
  /** Returns the company that runs a key. By default, each key has a company of its own. */
  readonly companyOf?: (key: number) => number;
  readonly keys: Keys;
  readonly onTrace?: (line: string) => void;
  /** Receives each event. `node` is empty for events of the whole network. */
  readonly onNote?: (node: string, what: string) => void;
}

type Hidden = Phase | 'bodies';

/** The number of clients' accounts. The ledger has one more, with which recovering nodes ask for blocks. */
const accounts = 3;

export class World {
  readonly coverage = noCoverage();
  readonly random: Seeded;
  readonly nodes: readonly SimulatedNode[];
  readonly adversary: Adversary;
  readonly invariants = new Invariants();
  readonly submitted: { readonly transaction: ToyTransaction; readonly bytes: Uint8Array }[] = [];
  now = 0;
  /** The next three fields set how likely a link is to lose or duplicate an envelope, and the link's maximum delay. */
  loss = 0;
  duplication = 0;
  delayTicks = 2;
  /** If set, the network drops the votes and certificates of one phase, or the blocks, with the probability `chance`. */
  hides: { readonly what: Hidden; readonly chance: number } | null = null;
  /** The links that drop all messages. Each entry is a link in one direction. */
  readonly cut = new Set<number>();
  readonly #options: NetworkOptions;
  readonly #byName = new Map<Hex, SimulatedNode[]>();
  readonly #byzantine: ReadonlySet<number>;
  readonly #events = new Map<number, (() => void)[]>();
  #isHappening = false;
  readonly #nonces = Array.from({ length: accounts }, () => 0);
  readonly #trace = new Fingerprint();
  readonly #authentic = new WeakMap<object, { readonly epoch: number; readonly holds: boolean }>();
  readonly #certified = new WeakSet<Certificate>();
  readonly #elected = new WeakMap<object, string>();
  readonly #observed = new WeakSet<object>();
  readonly #committees: Committee[] = [];

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.random = new Seeded(options.seed);
    this.#byzantine = new Set(options.byzantine);
    const size = options.groups * options.members;
    const members: Members = Array.from({ length: options.groups }, (_, group) =>
      Array.from({ length: options.members }, (_, member) => options.keys.publicKey(group * options.members + member)),
    );
    const { companyOf = (key) => key } = options;
    const around: Surroundings = {
      keys: options.keys,
      members,
      accounts: accounts + 1,
      random: this.random,
      invariants: this.invariants,
      coverage: this.coverage,
      isAuthentic: (trust, from, to, message) => this.#isAuthentic(trust, from, to, message),
      isSameCompany: (key, other) => this.#byName.get(other)?.some((node) => companyOf(node.key) === companyOf(key)) === true,
      now: () => this.now,
      in: (delay, event) => this.in(delay, event),
      send: (from, to, envelope) => this.#send(from, to, envelope),
      note: (node, what) => this.note(node, what),
      onEpoch: (next, epoch) => this.#onEpoch(next, epoch),
      isCertified: (certificate, epoch) => this.#isCertified(certificate, epoch),
    };
    const keys = [...Array.from({ length: size + options.spares }, (_, key) => key), ...options.twins];
    this.nodes = keys.map((key, id) => {
      const node = new SimulatedNode(id, key, toHex(options.keys.publicKey(key)), !this.#byzantine.has(key), around);
      this.#byName.set(node.name, [...(this.#byName.get(node.name) ?? []), node]);
      return node;
    });
    this.adversary = new Adversary(
      {
        keyOf: new Map(options.byzantine.map((key) => [toHex(options.keys.publicKey(key)), key])),
        idleLeaders: new Set(options.idleLeaders.map((key) => toHex(options.keys.publicKey(key)))),
        selfishLeaders: new Set(options.selfishLeaders.map((key) => toHex(options.keys.publicKey(key)))),
        keys: options.keys,
        random: new Seeded(options.seed ^ 0x5eed),
        coverage: this.coverage,
        transmit: (from, to, envelope) => this.#fromAdversary(from, to, envelope),
      },
      new Committee(genesisHash, 0, members),
    );
    this.#onEpoch(members, 0);
    this.coverage.twins += options.twins.length;
    for (const key of [...options.idleLeaders, ...options.selfishLeaders])
      for (const node of this.nodes) if (node.key === key) node.campaignsFirst = true;
    for (const node of this.nodes) node.start();
  }

  /** A fingerprint of everything that happened. */
  get traceHash(): string {
    return this.#trace.text;
  }

  /** The committee of the latest epoch. */
  get committee(): Committee {
    return this.#committees[this.#committees.length - 1] as Committee;
  }

  get honest(): readonly SimulatedNode[] {
    return this.nodes.filter(({ isHonest }) => isHonest);
  }

  /** Whether the network is large enough for a membership change. */
  get mayChangeMembers(): boolean {
    return membershipFault(this.committee.keys) === null;
  }

  /** Runs the due events, and then ticks every node. */
  turn(): void {
    this.now++;
    const due = this.#events.get(this.now);
    if (due !== undefined) {
      this.#isHappening = true;
      this.#events.delete(this.now);
      // An event may schedule more events for the same tick.
      for (let index = 0; index < due.length; index++) {
        due[index]?.();
        const more = this.#events.get(this.now);
        if (more === undefined) continue;
        this.#events.delete(this.now);
        due.push(...more);
      }
      this.#isHappening = false;
    }
    for (const node of this.nodes) node.tick();
    if (this.now % 16 === 0) this.#compareLogs();
  }

  in(delay: number, event: () => void): void {
    // Once the events of the current tick have run, a new event must wait at least until the next tick.
    const at = this.now + (this.#isHappening ? delay : Math.max(1, delay));
    const due = this.#events.get(at);
    if (due === undefined) this.#events.set(at, [event]);
    else due.push(event);
  }

  /** Submits the next transaction of an account to one node. */
  submit(account = this.random.below(accounts), to?: SimulatedNode): void {
    const nonce = this.#nonces[account] ?? 0;
    this.#nonces[account] = nonce + 1;
    this.give({ account, nonce }, to);
  }

  /** Submits a transaction to the given node, or to a random running one. */
  give(transaction: ToyTransaction, to?: SimulatedNode): void {
    const bytes = encodeTransaction(transaction);
    this.submitted.push({ transaction, bytes });
    this.coverage.transactions++;
    this.#hand(bytes, to);
  }

  /** Resubmits every transaction that is not yet settled (applied or obsolete) on any honest node. */
  resubmit(): void {
    for (const { transaction, bytes } of this.submitted)
      if (!this.honest.some(({ ledger }) => ledger.isSettled(transaction))) this.#hand(bytes);
  }

  crash(node: SimulatedNode): void {
    if (!node.isUp) return;
    const isAnswered = this.isAnswered(node);
    const lost = node.crash((count) => {
      const kept = this.random.below(count + 1);
      if (kept > 0 && kept < count) {
        if (!isAnswered) return 0;
        this.coverage.tornTails++;
        node.needsRecovery = true; // A real node truncates a partly written batch, and must then recover its votes.
      }
      return kept;
    });
    this.coverage.crashes++;
    if (lost > 0) this.coverage.lostWrites++;
    this.note(node.label, 'CRASH');
  }

  /**
   * Whether the other members of a node's group could answer if the node had to recover its votes. A recovering member counts as crashed,
   * and only a minority of a group may crash.
   */
  isAnswered(node: SimulatedNode): boolean {
    const { group } = node;
    if (group === undefined) return true;
    // F is the number of faulty groups that the network tolerates. If more than F groups have Byzantine members, a quorum needs every
    // honest member, so no honest member may lose votes.
    const { byzantine, members, selfishLeaders } = this.#options;
    if (new Set(byzantine.map((key) => Math.floor(key / members))).size > this.committee.unsafeGroupsMax) return false;
    // A group of one fails while its member recovers. A selfish group never answers it, so the two would be more than F failed groups.
    if (members === 1 && selfishLeaders.length === this.committee.unsafeGroupsMax && selfishLeaders.length > 0) return false;
    return this.honest.every((other) => other === node || other.group !== group || !(other.needsRecovery || other.isForgetful));
  }

  /** Crashes a node and truncates its durable log. With `height`, its ledger goes back too, as after a restore. */
  forget(node: SimulatedNode, records: number, height = Number.POSITIVE_INFINITY): void {
    this.crash(node);
    node.forget(records, height);
    this.invariants.onRestored(node.id, height);
    this.coverage.logsCut++;
    this.note(node.label, 'LOG CUT');
  }

  restart(node: SimulatedNode): void {
    if (node.isUp || node.isGone) return;
    this.coverage.restarts++;
    this.note(node.label, 'RESTART');
    node.start();
  }

  /** Cuts the links from some nodes to others. */
  disconnect(from: readonly SimulatedNode[], to: readonly SimulatedNode[]): void {
    for (const left of from) for (const right of to) if (left !== right) this.cut.add(this.#link(left, right));
  }

  /** Ends all faults of the links. */
  calm(): void {
    this.loss = 0;
    this.duplication = 0;
    this.delayTicks = 2;
    this.hides = null;
    this.cut.clear();
  }

  /** Ends all network faults and restarts every node except those in `gone`. */
  heal(gone: readonly SimulatedNode[] = []): void {
    this.calm();
    for (const node of this.nodes) {
      node.pausedUntil = 0;
      node.clockOffset = 0;
      node.isGone = gone.includes(node);
      if (node.isGone) this.crash(node);
      else this.restart(node);
    }
    this.note('', 'HEALED');
  }

  /** Whether all running honest nodes have the same height, and every submitted transaction is applied or obsolete. */
  isSettled(): boolean {
    const running = this.honest.filter(({ isUp }) => isUp);
    const height = this.invariants.finalHeight;
    return (
      running.every(({ ledger }) => ledger.height === height) &&
      running.slice(0, 1).every(({ ledger }) => this.submitted.every(({ transaction }) => ledger.isSettled(transaction)))
    );
  }

  /** Describes each node's consensus status. */
  describe(): string {
    return this.nodes
      .map(({ label, isUp, isHonest, epoch, runtime, ledger }) => {
        const place = `${label}${isHonest ? '' : ' byzantine'}${isUp ? '' : ' down'} epoch ${epoch} height ${runtime.final.height}`;
        const status = runtime.machine?.status;
        if (status === undefined) return `${place}, no member`;
        const { view, isEntered, lock, proposal, term, leader } = status;
        return `${place}, view ${view}${isEntered ? '' : ' not entered'}, term ${term} led by ${leader ?? 'nobody'}${lock === null ? '' : `, lock of view ${lock.view}`}${proposal === null ? '' : ', proposal'}, ${ledger.waiting} waiting`;
      })
      .join('\n');
  }

  note(node: string, what: string): void {
    this.#trace.add(this.now).addText(node).addText(what);
    this.#options.onNote?.(node, what);
    this.#options.onTrace?.(`${String(this.now).padStart(6)} ${node} ${what}`);
  }

  #hand(bytes: Uint8Array, to?: SimulatedNode): void {
    const running = this.honest.filter(({ isUp }) => isUp);
    const node = to ?? (running.length > 0 ? this.random.pick(running) : undefined);
    node?.runtime.submit(bytes);
  }

  #onEpoch(members: Members, epoch: number): void {
    if (epoch < this.#committees.length) return;
    const committee = new Committee(genesisHash, epoch, members);
    this.#committees.push(committee);
    if (epoch > 0) {
      this.coverage.epochs++;
      this.adversary.onEpoch(committee);
      this.note('', `epoch ${epoch} begins`);
    }
    const names = new Set([...this.#byzantine].map((key) => toHex(this.#options.keys.publicKey(key))));
    this.invariants.addEpoch(
      members,
      Array.from({ length: committee.size }, (_, member) => names.has(committee.nameOf(member))),
    );
  }

  #send(from: SimulatedNode, to: Hex, envelope: Envelope): void {
    if (!from.isHonest) {
      this.adversary.onSend(from.name, to, envelope);
      return;
    }
    for (const message of envelope.messages) this.#observe(from, envelope.epoch, message);
    for (const receiver of this.#byName.get(to) ?? []) this.#carry(from, receiver, envelope);
  }

  #fromAdversary(from: Hex, to: Hex, envelope: Envelope): void {
    const [sender] = this.#byName.get(from) ?? [];
    if (sender === undefined) return;
    for (const message of envelope.messages) this.#observe(sender, envelope.epoch, message);
    for (const receiver of this.#byName.get(to) ?? []) this.#carry(sender, receiver, envelope);
  }

  /** Sends an envelope (a batch of messages) over a link that may lose, delay, reorder or duplicate envelopes. */
  #carry(from: SimulatedNode, to: SimulatedNode, envelope: Envelope): void {
    this.coverage.messages++;
    this.#trace.add(from.id * 64 + to.id).add(envelope.messages.length);
    if (!to.isUp || this.cut.has(this.#link(from, to)) || (this.loss > 0 && this.random.chance(this.loss))) {
      this.coverage.lost++;
      return;
    }
    const shown = this.#shown(from, to, envelope);
    if (shown.messages.length === 0) return;
    const copies = this.duplication > 0 && this.random.chance(this.duplication) ? 2 : 1;
    if (copies > 1) this.coverage.duplicated++;
    for (let copy = 0; copy < copies; copy++) {
      const delay = 1 + this.random.below(this.delayTicks);
      if (delay > 4) this.coverage.delayed++;
      this.in(delay, () => to.receive(from.name, shown));
    }
  }

  /** Returns the envelope without the messages that the network hides. */
  #shown(from: SimulatedNode, to: SimulatedNode, envelope: Envelope): Envelope {
    const { hides } = this;
    if (hides === null || !this.random.chance(hides.chance)) return envelope;
    const isNeighbour = from.group !== undefined && from.group === to.group;
    // Votes within a group are never hidden, so they still reach the group's leader.
    const messages = envelope.messages.filter((message) => (message.kind === 'vote' && isNeighbour) || isSilentOn(message, hides.what));
    this.coverage.hidden += envelope.messages.length - messages.length;
    return messages.length === envelope.messages.length ? envelope : { ...envelope, messages };
  }

  /** Passes each outgoing signature to the invariant checks. If the same message is sent again, its signatures are not passed again. */
  #observe(from: SimulatedNode, epoch: number, message: Message): void {
    if (message.kind === 'raft') {
      if (message.message.kind === 'append') for (const entry of message.message.entries) this.#observe(from, epoch, entry);
      this.adversary.onSeen(message);
      return;
    }
    if (this.#observed.has(message)) return;
    this.#observed.add(message);
    // Ignore messages with invalid signatures.
    if (!from.isHonest && !this.#holds(epoch, message)) return;
    switch (message.kind) {
      case 'vote':
        this.#observeVotes(from, epoch, message.vote, [message.vote]);
        break;
      case 'group-vote':
        this.#observeVotes(from, epoch, message.vote, message.vote.signatures);
        break;
      case 'certificate':
        for (const { signatures } of message.certificate.groups) this.#observeVotes(from, epoch, message.certificate, signatures);
        break;
      case 'pre-prepare':
        this.#checkDurable(from, epoch, message.prePrepare.proposal, 'proposal');
        if (message.prePrepare.groupVote !== null)
          this.#observeVotes(from, epoch, message.prePrepare.groupVote, message.prePrepare.groupVote.signatures);
        break;
      case 'view-change':
        this.#checkDurable(from, epoch, message.proven.viewChange, 'view-change');
        if (this.invariants.onViewChange(epoch, message.proven.viewChange)) {
          this.coverage.viewChanges++;
          const { newView, finalHeight, lock } = message.proven.viewChange;
          this.note(from.label, `VIEW-CHANGE v${newView} final h${finalHeight}${lock === null ? '' : ` lock v${lock.view}`}`);
        }
        break;
      case 'new-view':
        if (!from.isHonest) break;
        this.coverage.newViews++;
        if (message.newView.lockCertificate !== null) this.coverage.locksCarried++;
        this.note(from.label, `NEW-VIEW v${message.newView.view}${message.newView.lockCertificate === null ? '' : ' with a lock'}`);
        break;
      default:
        break;
    }
    if (epoch === this.committee.epoch) this.adversary.onSeen(message);
  }

  #observeVotes(from: SimulatedNode, epoch: number, ballot: Ballot, signatures: readonly MemberSignature[]): void {
    const { phase, height, view, blockHash } = ballot;
    for (const { member, signature } of signatures) {
      this.#checkDurable(from, epoch, { member, signature }, 'vote');
      this.invariants.onVote(epoch, { phase, height, view, blockHash, member, signature });
      if (!from.isHonest || member !== from.member || signatures.length > 1) continue;
      this.note(from.label, `${phase.toUpperCase()} h${height} v${view} ${blockHash.slice(2, 8)}`);
      if (phase === 'commit') this.invariants.onCommitLeaves(from.id, from.disk.hasBody(blockHash));
    }
  }

  #checkDurable(from: SimulatedNode, epoch: number, { member, signature }: MemberSignature, what: string): void {
    if (from.isHonest && epoch === from.epoch && member === from.member) this.invariants.onLeaves(from.id, from.disk.has(signature), what);
  }

  #holds(epoch: number, message: Message): boolean {
    const committee = this.#committees[epoch];
    const start = this.nodes.find((node) => node.epoch === epoch)?.runtime.epochStart;
    if (committee === undefined || start === undefined) return false;
    const { keys } = this.#options;
    return this.#isAuthentic({ committee, epochStart: start, verify: keys.verify, isWellFormed }, 0, 0, message);
  }

  /**
   * Verifies a message. The result is cached for all nodes, because messages are immutable. Raft messages are handled separately, because
   * their validity also depends on the sender and the receiver.
   */
  #isAuthentic(trust: Trust, from: number, to: number, message: Message): boolean {
    const { committee } = trust;
    const { epoch } = committee;
    if (message.kind === 'votes-known') return isAuthentic(trust, from, to, message);
    if (message.kind === 'leading') return this.#isElected(trust, from, to, message.votes, message.term, message);
    if (message.kind === 'raft') {
      const { message: inner } = message;
      if (inner.kind !== 'append') return isAuthentic(trust, from, to, message);
      const empty: Message = { kind: 'raft', message: { ...inner, entries: [] } };
      if (committee.groupOf(from) !== committee.groupOf(to) || !this.#isElected(trust, from, to, inner.votes, inner.term, empty))
        return false;
      return inner.entries.every((entry) => this.#isAuthentic(trust, from, to, entry));
    }
    const known = this.#authentic.get(message);
    if (known !== undefined && known.epoch === epoch) return known.holds;
    const holds = isAuthentic(trust, from, to, message);
    this.#authentic.set(message, { epoch, holds });
    return holds;
  }

  #isCertified(certificate: Certificate, epoch: number): boolean {
    const committee = this.#committees[epoch];
    if (this.#certified.has(certificate)) return true;
    if (committee === undefined || !isCertificate(committee, this.#options.keys.verify, certificate)) return false;
    this.#certified.add(certificate);
    return true;
  }

  /** Checks the votes that elected a leader. The result is cached, because every append message carries the same votes. */
  #isElected(trust: Trust, from: number, to: number, votes: object, term: number, message: Message): boolean {
    const elected = `${trust.committee.epoch} ${from} ${term}`;
    if (this.#elected.get(votes) === elected) return true;
    if (!isAuthentic(trust, from, to, message)) return false;
    this.#elected.set(votes, elected);
    return true;
  }

  #compareLogs(): void {
    const { committee } = this;
    for (let group = 0; group < committee.groups; group++) {
      const logs = committee.members(group).flatMap((member) => {
        const [node] = this.#byName.get(committee.nameOf(member)) ?? [];
        const log = node?.isHonest && node.isUp && node.epoch === committee.epoch ? node.runtime.machine?.log : undefined;
        return log === undefined ? [] : [log];
      });
      for (let index = 1; index < logs.length; index++)
        this.invariants.onLogs(committee.epoch, group, logs[index - 1] as (typeof logs)[0], logs[index] as (typeof logs)[0]);
    }
  }

  #link(from: SimulatedNode, to: SimulatedNode): number {
    return from.id * 1_024 + to.id;
  }
}

/** Returns true if the message contains no votes of the given phase, or no block. */
function isSilentOn(message: Message, hidden: Hidden): boolean {
  switch (message.kind) {
    case 'vote':
    case 'group-vote':
      return message.vote.phase !== hidden;
    case 'certificate':
      return message.certificate.phase !== hidden;
    case 'blocks':
      return hidden === 'prepare';
    case 'pre-prepare':
    case 'body':
      return hidden !== 'bodies';
    case 'raft':
      return message.message.kind !== 'append' || message.message.entries.every((entry) => isSilentOn(entry, hidden));
    default:
      return true;
  }
}
