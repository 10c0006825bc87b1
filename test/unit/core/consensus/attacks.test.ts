/**
 * Checks that one honest validator follows the view-change rules V1 to V4 (docs/spec/consensus.md) while it is under attack.
 * The test has the keys of all other validators, and tries to make the honest validator sign a fork.
 */
import { describe, expect, test } from 'vitest';
import { tickMs } from '../../../../core/consensus/limits.ts';
import type { ProposedBlock } from '../../../../core/consensus/proposal.ts';
import type { Action } from '../../../../core/consensus/rbft/effects.ts';
import { RbftMachine } from '../../../../core/consensus/rbft/machine.ts';
import { isAuthentic, type Message } from '../../../../core/consensus/rbft/message.ts';
import type { DurableRecord } from '../../../../core/consensus/record.ts';
import type { NewView, ProvenViewChange } from '../../../../core/consensus/view-change.ts';
import type { Certificate, MemberVote, Phase } from '../../../../core/consensus/vote.ts';
import {
  blockOf,
  certificate,
  committeeOf,
  genesisHash,
  groupVote,
  hashOf,
  memberVote,
  newViewOf,
  proposal,
  quorumOf,
  signerOf,
  verify,
  viewChange,
} from '../../../kit/consensus/consensus-scene.ts';

const committee = committeeOf(4, 3);
const epochStart = { height: 0, blockHash: genesisHash };
/** The member under attack is a follower in group 3. That group is not the primary (the group that proposes blocks) in views 0 to 2. */
const self = 11;
const trust = { committee, verify, epochStart, isWellFormed: () => true };

/** The member under attack. The test records everything that this member signs. The member's ledger accepts every block. */
class Victim {
  machine: RbftMachine;
  readonly records: DurableRecord[] = [];
  readonly votes = new Map<string, string>();
  viewChanges: ProvenViewChange[] = [];
  final = 0;

  constructor() {
    this.machine = this.#boot();
  }

  /** Delivers only authentic messages, as the consensus `Runtime` does. */
  hear(...messages: Message[]): this {
    this.machine.step({ kind: 'messages', from: 0, messages: messages.filter((message) => isAuthentic(trust, 0, self, message)) });
    return this.#pump();
  }

  prePrepare(block: ProposedBlock, view: number): this {
    const primary = committee.primaryOf(view);
    const proposer = committee.members(primary)[0] ?? 0;
    const signed = proposal(committee, proposer, block.height, view, block.hash);
    const vote = groupVote(committee, primary, { phase: 'prepare', height: block.height, view, blockHash: block.hash });
    return this.hear({ kind: 'pre-prepare', prePrepare: { proposal: signed, block, groupVote: vote } });
  }

  /** Sends a certificate. For a PREPARE certificate, the block follows, and the member takes it if it has asked for it. */
  certify(phase: Phase, block: ProposedBlock, view: number): this {
    this.hear({ kind: 'certificate', certificate: prove(phase, block, view) });
    return phase === 'prepare' ? this.hear({ kind: 'body', block }) : this;
  }

  wait(milliseconds: number): this {
    for (let passed = 0; passed < milliseconds; passed += tickMs) {
      this.machine.tick();
      this.#pump();
    }
    return this;
  }

  addPendingWork(): this {
    this.machine.step({ kind: 'executable', waits: true });
    return this.#pump();
  }

  /** Restarts the member from the records in its vote log. */
  restart(): this {
    this.machine = this.#boot();
    return this.#pump();
  }

  /** Returns the block hash that the member voted for in this phase, height and view. */
  vote(phase: Phase, height: number, view: number): string | undefined {
    return this.votes.get(`${phase} ${height} ${view}`);
  }

  #boot(): RbftMachine {
    return new RbftMachine({ committee, self, epochStart, sign: signerOf(self), random: () => 0, restored: [...this.records] });
  }

  #pump(): this {
    for (let ready = this.machine.ready(); ready !== null; ready = this.machine.ready()) {
      this.machine.advance();
      this.records.push(...ready.persist);
      for (const { messages } of ready.send) for (const message of messages) this.#observe(message);
      for (const action of ready.apply) this.#perform(action);
    }
    for (const record of this.records) if (record.kind === 'vote') this.#count(record.vote);
    return this;
  }

  #observe(message: Message): void {
    if (message.kind === 'vote') this.#count(message.vote);
    if (message.kind === 'view-change' && message.proven.viewChange.member === self && !this.viewChanges.includes(message.proven))
      this.viewChanges.push(message.proven);
  }

  #count(vote: MemberVote): void {
    const key = `${vote.phase} ${vote.height} ${vote.view}`;
    expect(this.votes.get(key) ?? vote.blockHash).toBe(vote.blockHash);
    this.votes.set(key, vote.blockHash);
  }

  #perform(action: Action): void {
    if (action.kind === 'execute')
      this.machine.step({ kind: 'executed', blockHash: action.block.hash, isFresh: action.isFresh, isValid: true });
    if (action.kind === 'commit') this.final = action.block.height;
  }
}

function prove(phase: Phase, block: ProposedBlock, view: number): Certificate {
  return certificate(committee, phase, { height: block.height, view, blockHash: block.hash });
}

/** Returns a NEW-VIEW signed by groups 0 to 2. The victim is in group 3. */
function enter(view: number, lock: Certificate | null = null, final: Certificate | null = null): Message {
  const viewChanges = quorumOf(committee).map((member) => viewChange(committee, member, view, final, lock));
  return { kind: 'new-view', newView: newViewOf(view, viewChanges, { finalCertificate: final, lockCertificate: lock }) };
}

const a = blockOf(1, 1);
const b = blockOf(2, 1, 1);
const c = blockOf(3, 1, 2);

describe('checking a NEW-VIEW message (rule V1)', () => {
  const lock = prove('prepare', a, 0);
  const honest = quorumOf(committee).map((member) => viewChange(committee, member, 1, null, lock));

  test.each<[string, NewView]>([
    ['the lock', newViewOf(1, honest)],
    ['VIEW-CHANGEs that carry the lock', newViewOf(1, honest.slice(2))],
    [
      'the lock by reporting another lock without proof',
      newViewOf(1, [viewChange(committee, 0, 1, null, null, { lock: { view: 0, blockHash: b.hash } }), ...honest.slice(1)], {
        lockCertificate: lock,
      }),
    ],
    [
      'a final block',
      newViewOf(1, [viewChange(committee, 0, 1, prove('commit', a, 0), null), ...honest.slice(1)], { lockCertificate: lock }),
    ],
  ])('refuses a NEW-VIEW and its block if the NEW-VIEW hides %s', (_, newView) => {
    const victim = new Victim().prePrepare(a, 0).certify('prepare', a, 0).hear({ kind: 'new-view', newView }).prePrepare(b, 1);
    expect(victim.machine.status.view).toBe(0);
    expect(victim.vote('prepare', 1, 1)).toBeUndefined();
    expect(victim.machine.status.lock?.blockHash).toBe(a.hash);
  });

  test('prepares only the locked block if the NEW-VIEW reports a lock', () => {
    const victim = new Victim().hear(enter(1, lock)).prePrepare(b, 1);
    expect(victim.vote('prepare', 1, 1)).toBeUndefined();
    expect(new Victim().hear(enter(1, lock)).prePrepare(a, 1).vote('prepare', 1, 1)).toBe(a.hash);
  });

  test('does not prepare a new block that tries to avoid the timestamp check by claiming an earlier view', () => {
    expect(new Victim().hear(enter(1)).prePrepare(a, 1).vote('prepare', 1, 1)).toBeUndefined();
    expect(new Victim().hear(enter(1)).prePrepare(b, 1).vote('prepare', 1, 1)).toBe(b.hash);
  });

  test('prepares nothing at a height that the NEW-VIEW reports as final', () => {
    const victim = new Victim().hear(enter(1, null, prove('commit', a, 0))).prePrepare(b, 1);
    expect(victim.machine.status.view).toBe(1);
    expect(victim.vote('prepare', 1, 1)).toBeUndefined();
  });
});

describe('votes and locks (rule V2)', () => {
  test('after sending a VIEW-CHANGE, a member signs nothing in a lower view, even after a restart', () => {
    const victim = new Victim().addPendingWork().prePrepare(a, 0).wait(1_600);
    expect(victim.viewChanges.map(({ viewChange: body }) => body.newView)).toEqual([1]);
    for (const attacked of [victim, victim.restart()]) {
      attacked.certify('prepare', a, 0).prePrepare(blockOf(9, 1), 0);
      expect(attacked.vote('commit', 1, 0)).toBeUndefined();
      expect(attacked.machine.status.lock).toBeNull();
    }
  });

  test('votes COMMIT on a PREPARE certificate from its current view or a higher view, even without a NEW-VIEW', () => {
    const victim = new Victim().addPendingWork().wait(1_600).certify('prepare', b, 1);
    expect(victim.vote('commit', 1, 1)).toBe(b.hash);
    victim.certify('prepare', c, 4);
    expect(victim.vote('commit', 1, 4)).toBe(c.hash);
    expect(victim.machine.status.view).toBe(4);
    // The view never decreases.
    expect(victim.certify('prepare', a, 2).vote('commit', 1, 2)).toBeUndefined();
    expect(victim.machine.status.lock?.view).toBe(4);
  });

  test('votes COMMIT and locks only once it holds the block', () => {
    const victim = new Victim().hear({ kind: 'certificate', certificate: prove('prepare', a, 0) });
    expect(victim.vote('commit', 1, 0)).toBeUndefined();
    expect(victim.machine.status.lock).toBeNull();
    expect(victim.prePrepare(a, 0).vote('commit', 1, 0)).toBe(a.hash);
  });

  test('does not prepare in a view that it entered through a PREPARE certificate', () => {
    const victim = new Victim().certify('prepare', b, 1);
    expect(victim.prePrepare(blockOf(8, 1, 1), 1).vote('prepare', 1, 1)).toBeUndefined();
  });

  test('prepares a block other than the locked block after a NEW-VIEW, but keeps the lock', () => {
    const victim = new Victim().certify('prepare', a, 0).hear(enter(1)).prePrepare(b, 1);
    expect(victim.vote('prepare', 1, 1)).toBe(b.hash);
    expect(victim.machine.status.lock?.blockHash).toBe(a.hash);
    victim.addPendingWork().wait(3_200);
    expect(victim.viewChanges.at(-1)?.viewChange.lock).toEqual({ view: 0, blockHash: a.hash });
  });

  test('prepares in a view above 0 only after it has seen a NEW-VIEW for that view, or a block that became final in that view', () => {
    const next = blockOf(5, 2, 1, b.hash);
    expect(new Victim().prePrepare(b, 1).vote('prepare', 1, 1)).toBeUndefined();
    const victim = new Victim().hear({ kind: 'blocks', blocks: [{ block: b, certificate: prove('commit', b, 1) }] });
    expect(victim.final).toBe(1);
    expect(victim.prePrepare(next, 1).vote('prepare', 2, 1)).toBe(next.hash);
    const other = new Victim().hear(enter(2)).hear({ kind: 'blocks', blocks: [{ block: b, certificate: prove('commit', b, 1) }] });
    expect(other.machine.status.view).toBe(2);
  });

  test('votes COMMIT for a block that has a PREPARE certificate, even after voting PREPARE for a different block', () => {
    const victim = new Victim().prePrepare(a, 0).certify('prepare', blockOf(7, 1), 0);
    expect(victim.vote('prepare', 1, 0)).toBe(a.hash);
    expect(victim.vote('commit', 1, 0)).toBe(hashOf(7));
  });

  test('does not prepare a second proposal for the same height and view, even after a restart', () => {
    const victim = new Victim().prePrepare(a, 0).prePrepare(blockOf(7, 1), 0).restart().prePrepare(blockOf(7, 1), 0);
    expect(victim.vote('prepare', 1, 0)).toBe(a.hash);
  });

  test('a lock survives a restart and is in the next VIEW-CHANGE', () => {
    const victim = new Victim().certify('prepare', a, 0).restart().addPendingWork().wait(1_600);
    expect(victim.viewChanges.at(-1)?.viewChange.lock).toEqual({ view: 0, blockHash: a.hash });
  });

  test("accepts a COMMIT certificate from any view as final, and clears only a lock at that certificate's height", () => {
    const next = blockOf(5, 2, 0, a.hash);
    const victim = new Victim().prePrepare(a, 0).certify('commit', a, 0).prePrepare(next, 0).certify('prepare', next, 0);
    expect(victim.machine.status.final.height).toBe(1);
    expect(victim.machine.status.lock?.blockHash).toBe(next.hash);
    victim.certify('commit', a, 0);
    expect(victim.machine.status.lock?.blockHash).toBe(next.hash);
  });
});

describe('a leader', () => {
  /** Makes the first member of a group its leader, using the vote of the second member. The third member is Byzantine. */
  function elect(group: number) {
    const [self = 0, follower = 0, liar = 0] = committee.members(group);
    const machine = new RbftMachine({ committee, self, epochStart, sign: signerOf(self), random: () => 0, restored: [] });
    const hear = (from: number, ...messages: Message[]) => machine.step({ kind: 'messages', from, messages });
    const take = () => {
      const ready = machine.ready();
      machine.advance();
      return { send: ready?.send ?? [], apply: ready?.apply ?? [] };
    };
    const signature = new Uint8Array(64);
    while (machine.status.term === 0) {
      machine.tick();
      hear(follower, { kind: 'raft', message: { kind: 'pre-vote', term: 1, signature } });
    }
    hear(follower, { kind: 'raft', message: { kind: 'vote', term: 1, signature } });
    hear(follower, { kind: 'raft', message: { kind: 'appended', term: 1, matched: true, index: 0 } });
    expect(machine.status.leader).toBe(self);
    take();
    return { machine, follower, liar, hear, take };
  }

  test('forwards a group vote that a follower assembled', () => {
    const { follower, liar, hear, take } = elect(1);
    const vote = groupVote(committee, 1, { phase: 'prepare', height: 1, view: 0, blockHash: a.hash }, [follower, liar]);
    hear(liar, { kind: 'group-vote', vote });
    const others = take().send.filter(({ to }) => committee.groupOf(to) !== 1);
    expect(others.flatMap(({ messages }) => messages)).toContainEqual({ kind: 'group-vote', vote });
  });

  test('does not wait for a block that a member voted for but nobody proposed', () => {
    const { machine, liar, hear, take } = elect(0);
    hear(liar, { kind: 'vote', vote: memberVote(committee, liar, { phase: 'prepare', height: 2, view: 0, blockHash: hashOf(99) }) });
    hear(liar, { kind: 'blocks', blocks: [{ block: a, certificate: prove('commit', a, 0) }] });
    machine.step({ kind: 'executable', waits: true });
    expect(take().apply).toContainEqual({ kind: 'build', height: 2, view: 0, parentHash: a.hash, mayBeEmpty: false });
  });
});

test('answers polls only with blocks of the current view, at a limited rate', () => {
  const victim = new Victim().prePrepare(a, 0);
  for (let view = 1; view < 20; view += 4) victim.prePrepare(blockOf(100 + view, 1, view), view);
  let offered: string[] = [];
  const poll = (ticks: number) => {
    for (let tick = 0; tick < ticks; tick++) {
      victim.machine.step({ kind: 'messages', from: 4, messages: [{ kind: 'poll', finalHeight: 0, view: 0, isEntered: true }] });
      const messages = (victim.machine.ready()?.send ?? []).flatMap(({ to, messages }) => (to === 4 ? messages : []));
      offered = [...offered, ...messages.flatMap((message) => (message.kind === 'pre-prepare' ? [message.prePrepare.block.hash] : []))];
      victim.machine.advance();
      victim.machine.tick();
    }
  };
  poll(40);
  expect(offered).toEqual(Array.from({ length: 4 }, () => a.hash));
});

describe('joining a view change (rule V3)', () => {
  const leave = (members: readonly number[], view: number): Message[] =>
    members.map((member) => ({ kind: 'view-change', proven: viewChange(committee, member, view, null, null) }));

  test('joins a view change only after F + 1 groups have asked for it', () => {
    const victim = new Victim().hear(...leave([0, 1, 2], 7));
    expect(victim.machine.status.view).toBe(0);
    victim.hear(...leave([3], 7));
    expect(victim.machine.status.view).toBe(0);
    victim.hear(...leave([4], 9));
    expect(victim.machine.status.view).toBe(7);
    expect(victim.viewChanges.map(({ viewChange: body }) => body.newView)).toEqual([7]);
  });

  test('advances only one view if no other member joins', () => {
    const victim = new Victim().addPendingWork().wait(120_000);
    expect(victim.machine.status.view).toBe(1);
    expect(victim.machine.status.isEntered).toBe(false);
  });

  test('advances to the next view after a longer timeout if a quorum has joined', () => {
    const victim = new Victim().addPendingWork().wait(1_600);
    victim.hear(...leave(quorumOf(committee), 1)).wait(2_900);
    expect(victim.machine.status.view).toBe(1);
    victim.wait(200);
    expect(victim.machine.status.view).toBe(2);
  });

  test("keeps a member's VIEW-CHANGE for the highest view, even if one for a lower view arrives later", () => {
    const victim = new Victim().hear(...leave([0, 1], 5), ...leave([0, 1], 2), ...leave([3, 4], 5));
    expect(victim.machine.status.view).toBe(5);
  });
});

describe('the view timer (rule V4)', () => {
  test('does not run without pending work', () => {
    expect(new Victim().wait(60_000).machine.status.view).toBe(0);
  });

  test.each<[string, (victim: Victim) => Victim]>([
    ['an executable transaction', (victim) => victim.addPendingWork()],
    ['a proposal', (victim) => victim.prePrepare(a, 0)],
    ['a lock', (victim) => victim.certify('prepare', a, 0)],
  ])('is started by %s', (_, begin) => {
    const victim = begin(new Victim()).wait(1_450);
    expect(victim.machine.status.view).toBe(0);
    expect(victim.wait(200).machine.status.view).toBe(1);
  });

  test('is started by a NEW-VIEW, with twice the timeout', () => {
    const victim = new Victim().hear(enter(1)).wait(2_900);
    expect(victim.machine.status.view).toBe(1);
    expect(victim.wait(200).machine.status.view).toBe(2);
  });

  test('restarts after a final block', () => {
    const victim = new Victim().addPendingWork().wait(1_400).prePrepare(a, 0).certify('commit', a, 0).wait(1_400);
    expect(victim.machine.status.view).toBe(0);
    expect(victim.wait(200).machine.status.view).toBe(1);
  });
});

describe('epochs', () => {
  test("signs nothing after the epoch's last block", () => {
    const last = { ...a, nextMembers: committee.keys };
    const next = blockOf(5, 2, 0, a.hash);
    const victim = new Victim().prePrepare(last, 0).certify('commit', last, 0);
    expect(victim.machine.status.isEpochOver).toBe(true);
    victim.prePrepare(next, 0).certify('prepare', next, 0).addPendingWork().wait(60_000);
    expect([...victim.votes.keys()].filter((key) => key.includes(' 2 '))).toEqual([]);
    expect(victim.viewChanges).toEqual([]);
    expect(victim.restart().machine.status.isEpochOver).toBe(true);
  });
});
