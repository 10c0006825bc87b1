/**
 * Checks that a group elects a working leader while one member attacks. The attacker saves pre-votes for later, skips terms, or gets
 * elected and then does no work.
 */
import { describe, expect, test } from 'vitest';
import { electionMs, heartbeatMs, tickMs } from '../../../../core/consensus/limits.ts';
import { Raft, type RaftMessage, type RaftState } from '../../../../core/consensus/raft/raft.ts';
import type { MemberSignature } from '../../../../core/consensus/signing.ts';
import { committeeOf } from '../../../kit/consensus/consensus-scene.ts';
import { Seeded } from '../../../simulator/seeded.ts';

type Message = RaftMessage<number>;
const signature = new Uint8Array(64);
const liar = 0;

/** One group on a virtual network, without signature checks. If member 0 is not in `honest`, the test plays it as a Byzantine member. */
class Group {
  readonly size: number;
  readonly #hasLiar: boolean;
  readonly members = new Map<number, Raft<number>>();
  readonly #random: Seeded;
  readonly #states = new Map<number, RaftState>();
  /** Members that suspect their leader because the leader sent only heartbeats. */
  readonly #suspecting = new Set<number>();
  #sent: { readonly from: number; readonly to: number; readonly message: Message; readonly at: number }[] = [];
  #now = 0;
  delayTicks = 1;
  /** The leader that currently misses its deadlines, if any. Its followers suspect it, as they would suspect a crashed leader. */
  lateLeader: number | undefined;
  /** The signatures that the Byzantine member collected, by term. */
  readonly preVotes = new Map<number, MemberSignature[]>();
  readonly votes = new Map<number, MemberSignature[]>();

  constructor(size: number, seed: number, honest: readonly number[]) {
    this.size = size;
    this.#hasLiar = !honest.includes(liar);
    this.#random = new Seeded(seed);
    for (const member of honest) this.start(member);
  }

  get majority(): number {
    return Math.floor(this.size / 2) + 1;
  }

  get term(): number {
    return Math.max(...[...this.members.values()].map(({ term }) => term));
  }

  /** The honest leader that a majority of the group follows. */
  get leader(): number | undefined {
    return [...this.members].find(([, { isLeader, hasMajority }]) => isLeader && hasMajority)?.[0];
  }

  start(self: number): void {
    const raft = new Raft<number>({
      committee: committeeOf(1, this.size),
      self,
      sign: () => signature,
      random: (bound) => this.#random.below(bound),
      restored: this.#states.get(self) ?? { term: 0, vote: null },
      send: (to, message) => this.#sent.push({ from: self, to, message, at: this.#now + this.delayTicks }),
      persist: (state) => this.#states.set(self, state),
      bytesOf: () => 1,
      onEntry: () => undefined,
    });
    this.members.set(self, raft);
  }

  /** Sends a message from the Byzantine member, to all members by default. */
  lie(message: Message, to: readonly number[] = [...this.members.keys()]): void {
    for (const member of to) this.#sent.push({ from: liar, to: member, message, at: this.#now + this.delayTicks });
  }

  /**
   * Finds the latest term for which the Byzantine member has signatures from a majority. Returns that term and those signatures. Ignores
   * terms below `minTerm`.
   */
  held(
    signatures: ReadonlyMap<number, readonly MemberSignature[]>,
    minTerm: number,
  ): readonly [number, readonly MemberSignature[]] | undefined {
    const whole = [...signatures].filter(([term, signers]) => term >= minTerm && signers.length >= this.majority - 1);
    const [term, signers] = whole.at(-1) ?? [];
    return term === undefined || signers === undefined
      ? undefined
      : [term, [{ member: liar, signature }, ...signers].slice(0, this.majority)];
  }

  turn(): void {
    this.#now++;
    const due = this.#sent.filter(({ at }) => at <= this.#now);
    this.#sent = this.#sent.filter(({ at }) => at > this.#now);
    for (const { from, to, message } of due) {
      this.members.get(to)?.step(from, message);
      if (to !== liar || (message.kind !== 'pre-vote' && message.kind !== 'vote')) continue;
      const got = message.kind === 'vote' ? this.votes : this.preVotes;
      const signers = got.get(message.term) ?? [];
      if (!signers.some(({ member }) => member === from)) got.set(message.term, [...signers, { member: from, signature }]);
    }
    for (const [member, raft] of this.members) {
      if (this.#hasLiar && raft.leader === liar) this.#suspecting.add(member);
      else if (raft.leader !== null) this.#suspecting.delete(member);
      raft.setLeaderSuspected(this.#suspecting.has(member) || (raft.leader !== null && raft.leader === this.lateLeader));
      raft.tick();
      raft.flushAck();
    }
  }
}

/** The Byzantine member's strategies. A test calls one strategy on every tick. Once elected, the Byzantine member sends only heartbeats. */
const campaigns: Readonly<Record<string, (group: Group) => void>> = {
  'saves pre-votes and uses them later to remove the next leader': (group) => {
    if (group.leader === undefined)
      for (let ahead = 1; ahead <= 20; ahead++) group.lie({ kind: 'pre-vote-request', term: group.term + ahead });
    const held = group.held(group.preVotes, group.term + 1);
    if (held !== undefined) group.lie({ kind: 'vote-request', term: held[0], preVotes: held[1] });
  },
  'skips the terms in which it would get no vote': (group) => {
    if (group.leader !== undefined) return;
    group.lie({ kind: 'pre-vote-request', term: group.term + group.size + 3 });
    const held = group.held(group.preVotes, group.term + 1);
    if (held !== undefined) group.lie({ kind: 'vote-request', term: held[0], preVotes: held[1] });
  },
  'pushes one member to a much higher term than the others': (group) => {
    if (group.leader !== undefined) return;
    group.lie({ kind: 'pre-vote-request', term: group.term + 990 });
    const held = group.held(group.preVotes, group.term + 1);
    if (held !== undefined) group.lie({ kind: 'vote-request', term: held[0], preVotes: held[1] }, [group.size - 1]);
  },
};

describe.each(Object.entries(campaigns))('a member that %s', (_, campaign) => {
  test.each([3, 4, 5])('cannot stall a group of %i whose leader keeps restarting', (size) => {
    for (let seed = 1; seed <= 3; seed++) {
      const group = new Group(
        size,
        seed,
        Array.from({ length: size - 1 }, (__, index) => index + 1),
      );
      let ledTicks = 0;
      for (let now = 1; now <= 4_000; now++) {
        campaign(group);
        const elected = group.held(group.votes, 0);
        if (elected !== undefined)
          group.lie({ kind: 'append', term: elected[0], votes: elected[1], previous: 0, fresh: false, entries: [], commitIndex: 0 });
        group.turn();
        const { leader } = group;
        if (leader !== undefined) ledTicks++;
        if (leader !== undefined && now % 800 === 0) group.start(leader);
      }
      expect(ledTicks).toBeGreaterThan(2_000);
    }
  });
});

test.each([3, 4, 5])('in a group of %i, a member cannot keep winning elections by campaigning when the leader is briefly late', (size) => {
  for (let seed = 1; seed <= 3; seed++) {
    const group = new Group(
      size,
      seed,
      Array.from({ length: size - 1 }, (_, index) => index + 1),
    );
    for (let now = 1; now <= 8_000; now++) {
      group.lateLeader = now % 160 < 4 ? group.leader : undefined;
      group.lie({ kind: 'pre-vote-request', term: group.term + 1 });
      const held = group.held(group.preVotes, group.term + 1);
      if (held !== undefined) group.lie({ kind: 'vote-request', term: held[0], preVotes: held[1] });
      const elected = group.held(group.votes, group.term);
      if (elected !== undefined)
        group.lie({ kind: 'append', term: elected[0], votes: elected[1], previous: 0, fresh: false, entries: [], commitIndex: 0 });
      group.turn();
    }
    expect(group.term).toBeLessThanOrEqual(size);
  }
});

test("a member follows the group's leader again after its own campaign has failed", () => {
  const group = new Group(3, 1, [0, 1, 2]);
  while (group.leader === undefined) group.turn();
  const { leader, term } = group;
  const [lonely = 0, other = 0] = [0, 1, 2].filter((member) => member !== leader);
  // The member `lonely` is cut off from its leader and starts an election. It gets one pre-vote, and its vote requests are lost.
  const raft = group.members.get(lonely);
  while (raft?.leader !== null) raft?.tick();
  raft.step(other, { kind: 'pre-vote', term: term + 1, signature });
  expect(raft.term).toBe(term + 1);
  group.members.delete(lonely);
  group.turn();
  group.members.set(lonely, raft);
  for (let now = 0; now < 200; now++) group.turn();
  expect(raft.leader).toBe(leader);
  expect(group.leader).toBe(leader);
});

test.each([
  ['soon after the last restart', 20],
  ["around the end of the candidates' cooldown", 60],
  ['after a stable period', 180],
])('a group elects a new leader within one election timeout each time its leader is killed %s', (_, ticksBetween) => {
  for (let seed = 1; seed <= 20; seed++) {
    const group = new Group(3, seed, [0, 1, 2]);
    for (let kill = 1; kill <= 50; kill++) {
      for (let now = 0; now < ticksBetween || group.leader === undefined; now++) group.turn();
      const dead = group.leader;
      group.members.delete(dead);
      group.lateLeader = dead;
      let taken = 0;
      for (; group.leader === undefined; taken++) group.turn();
      // The limit is the longest election timeout, plus the time for a vote request, a competing candidate and a retry.
      expect(taken, `seed ${seed}, kill ${kill}`).toBeLessThanOrEqual((2 * electionMs + 2 * heartbeatMs) / tickMs + 8);
      group.lateLeader = undefined;
      group.start(dead);
    }
  }
});

test.each([3, 5])('a group of %i avoids split votes even if each message takes 100 ms', (size) => {
  const delayTicks = 100 / tickMs;
  for (let seed = 1; seed <= 10; seed++) {
    const group = new Group(
      size,
      seed,
      Array.from({ length: size }, (_, member) => member),
    );
    group.delayTicks = delayTicks;
    for (let kill = 1; kill <= 50; kill++) {
      for (let now = 0; now < 160 || group.leader === undefined; now++) group.turn();
      const dead = group.leader;
      group.members.delete(dead);
      let taken = 0;
      for (; group.leader === undefined; taken++) group.turn();
      // The limit is the longest election timeout, plus round trips for pre-votes, votes, the first append and one competing candidate.
      expect(taken, `seed ${seed}, kill ${kill}`).toBeLessThanOrEqual((2 * electionMs) / tickMs + 8 * delayTicks);
      group.start(dead);
    }
  }
});
