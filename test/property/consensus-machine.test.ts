/**
 * Sends well-formed messages to the consensus state machine, in any order and from any member. The messages contain extreme numbers. Every
 * signature counts as valid. The machine must never throw, and its output must be limited in size and possible to encode.
 */
import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../core/consensus/envelope-encoding.ts';
import { appendEntriesMax, counterMax, logEntriesMax } from '../../core/consensus/limits.ts';
import type { ProposedBlock } from '../../core/consensus/proposal.ts';
import type { RaftMessage } from '../../core/consensus/raft/raft.ts';
import type { Action, Ready } from '../../core/consensus/rbft/effects.ts';
import { RbftMachine } from '../../core/consensus/rbft/machine.ts';
import { isAuthentic, type LogEntry, type Message, type PrePrepare } from '../../core/consensus/rbft/message.ts';
import type { DurableRecord } from '../../core/consensus/record.ts';
import { decodeRecord, encodeRecord } from '../../core/consensus/record-encoding.ts';
import type { MemberSignature } from '../../core/consensus/signing.ts';
import type { NewView, ViewChange } from '../../core/consensus/view-change.ts';
import type { Certificate, GroupVote, MemberVote } from '../../core/consensus/vote.ts';
import { blockOf, committeeOf, genesisHash, hashOf } from '../kit/consensus/consensus-scene.ts';
import { Seeded } from '../simulator/seeded.ts';

const committee = committeeOf(4, 3);
const signature = new Uint8Array(64);
const trust = { committee, verify: () => true, epochStart: { height: 0, blockHash: genesisHash }, isWellFormed: () => true };
const extremes = [counterMax - 1, counterMax, counterMax + 1, 2 ** 31, 2 ** 32, 2 ** 52, Number.MAX_SAFE_INTEGER];

/** Returns the next height, capped at the largest encodable value. */
function after(height: number): number {
  return Math.min(height + 1, Number.MAX_SAFE_INTEGER);
}

/** Generates the messages of an attacker who has every key. */
class Liar {
  readonly #random: Seeded;
  /** The machine's current height, view and term. Numbers near these are the most likely to find bugs. */
  place = { height: 1, view: 0, term: 1, parentHash: genesisHash };
  /** The nonce of the machine's last `votes-wanted` message. With that message, the machine asks its peers for votes that it has lost. */
  nonce = 0;
  readonly self: number;

  constructor(random: Seeded, self: number) {
    this.#random = random;
    this.self = self;
  }

  message(): Message {
    const random = this.#random;
    switch (random.below(15)) {
      case 0:
      case 1:
      case 2:
        return { kind: 'raft', message: this.#raft() };
      case 3:
        return { kind: 'vote', vote: this.#vote() };
      case 4:
        return { kind: 'group-vote', vote: this.#groupVote() };
      case 5: {
        const viewChange = this.#viewChange(this.#member(), this.#number(this.place.view + 1));
        const finalCertificate =
          viewChange.finalHeight === 0 ? null : this.#certificateOf('commit', viewChange.finalHeight, viewChange.finalHash);
        const lockCertificate =
          viewChange.lock === null
            ? null
            : { ...this.#certificateOf('prepare', after(viewChange.finalHeight), viewChange.lock.blockHash), view: viewChange.lock.view };
        return { kind: 'view-change', proven: { viewChange, finalCertificate, lockCertificate } };
      }
      case 6:
        return this.#entry();
      case 7:
        return { kind: 'leading', term: this.#number(this.place.term), votes: this.#majority(this.#member()) };
      case 8:
        return { kind: 'poll', finalHeight: this.#number(0), view: this.#number(0), isEntered: random.chance(0.5) };
      case 9:
        return { kind: 'body-wanted', height: this.#number(this.place.height), blockHash: this.#hash() };
      case 10:
        return { kind: 'body', block: this.#block() };
      case 11: {
        const block = this.#block();
        return { kind: 'blocks', blocks: [{ block, certificate: this.#certificateOf('commit', block.height, block.hash) }] };
      }
      case 12:
        return { kind: 'votes-wanted', nonce: this.#number(0) };
      case 13: {
        const { self } = this;
        const certified = (phase: 'prepare' | 'commit') => this.#certificateOf(phase, this.#number(this.place.height), this.#hash());
        const { height, view } = this.place;
        const isHarmless = random.chance(0.95);
        return {
          kind: 'votes-known',
          nonce: this.nonce,
          view: this.#number(view),
          finalCertificate: random.chance(0.1) ? certified('commit') : null,
          lockCertificate: random.chance(0.5) ? certified('prepare') : null,
          votes: isHarmless ? [] : [{ ...this.#vote(), member: self }],
          viewChange: isHarmless ? null : this.#viewChange(self, this.#number(view)),
          proposals: isHarmless
            ? []
            : [{ member: self, height: this.#number(height), view: this.#number(view), blockHash: this.#hash(), signature }],
        };
      }
      default:
        return this.#entry();
    }
  }

  #raft(): RaftMessage<LogEntry> {
    const random = this.#random;
    const term = this.#number(this.place.term);
    switch (random.below(6)) {
      case 0:
        return { kind: 'pre-vote-request', term };
      case 1:
        return { kind: 'pre-vote', term, signature };
      case 2:
        return { kind: 'vote-request', term, preVotes: this.#majority(this.#member()) };
      case 3:
        return { kind: 'vote', term, signature };
      case 4: {
        const entries = Array.from({ length: random.pick([0, 1, 2, appendEntriesMax]) }, () => this.#entry());
        const votes = this.#majority(this.#member());
        return { kind: 'append', term, votes, previous: this.#number(0), fresh: random.chance(0.5), entries, commitIndex: this.#number(0) };
      }
      default:
        return { kind: 'appended', term, matched: random.chance(0.5), index: this.#number(0) };
    }
  }

  #entry(): LogEntry {
    const { height, view } = this.place;
    switch (this.#random.below(3)) {
      case 0:
        return { kind: 'pre-prepare', prePrepare: this.#prePrepare() };
      case 1: {
        const phase = this.#random.pick(['prepare', 'commit'] as const);
        return {
          kind: 'certificate',
          certificate: { ...this.#certificateOf(phase, this.#number(height), this.#hash()), view: this.#number(view) },
        };
      }
      default:
        return { kind: 'new-view', newView: this.#newView() };
    }
  }

  #newView(): NewView {
    const view = this.#number(this.place.view + 1);
    const [first = 0, ...others] = this.#random.shuffled([0, 1, 2, 3]).slice(0, committee.quorum);
    const body = this.#viewChange(committee.members(first)[0] ?? 0, view);
    const members = [first, ...others].flatMap((group) => committee.members(group).slice(0, committee.majority(group)));
    const { finalHeight, finalHash, lock } = body;
    return {
      view,
      viewChanges: members.map((member) => ({ member, newView: view, finalHeight, finalHash, lock, signature })),
      finalCertificate: finalHeight === 0 ? null : this.#certificateOf('commit', finalHeight, finalHash),
      lockCertificate: lock === null ? null : { ...this.#certificateOf('prepare', after(finalHeight), lock.blockHash), view: lock.view },
    };
  }

  #viewChange(member: number, newView: number): ViewChange {
    const finalHeight = this.#random.chance(0.5) ? this.place.height - 1 : this.#number(0);
    const lock = this.#random.chance(0.5)
      ? { view: this.#random.chance(0.5) ? Math.max(0, newView - 1) : this.#number(0), blockHash: this.#hash() }
      : null;
    return { member, newView, finalHeight, finalHash: finalHeight === 0 ? genesisHash : this.#hash(), lock, signature };
  }

  #prePrepare(): PrePrepare {
    const block = this.#block();
    const view = this.#random.chance(0.5) ? block.view : this.#number(this.place.view);
    const group = committee.primaryOf(view);
    const member = this.#random.pick(committee.members(group));
    const ballot = { phase: 'prepare' as const, height: block.height, view, blockHash: block.hash };
    const groupVote = this.#random.chance(0.7) ? { ...ballot, group, signatures: this.#majority(member) } : null;
    return { proposal: { member, height: block.height, view, blockHash: block.hash, signature }, block, groupVote };
  }

  #vote(): MemberVote {
    const { height, view } = this.place;
    const phase = this.#random.pick(['prepare', 'commit'] as const);
    return { phase, height: this.#number(height), view: this.#number(view), blockHash: this.#hash(), member: this.#member(), signature };
  }

  #groupVote(): GroupVote {
    const { phase, height, view, blockHash, member } = this.#vote();
    return { phase, height, view, blockHash, group: committee.groupOf(member), signatures: this.#majority(member) };
  }

  #certificateOf(phase: 'prepare' | 'commit', height: number, blockHash: `0x${string}`): Certificate {
    const groups = Array.from({ length: committee.quorum }, (_, group) => ({ group, signatures: this.#majority(group * 3) }));
    return { phase, height, view: this.#number(this.place.view), blockHash, groups };
  }

  #block(): ProposedBlock {
    const number = 1 + this.#random.below(40);
    const block = blockOf(number, this.#number(this.place.height), this.#number(this.place.view), this.place.parentHash);
    return this.#random.chance(0.02) ? { ...block, nextMembers: committee.keys } : block;
  }

  #majority(of: number): MemberSignature[] {
    return committee
      .members(committee.groupOf(of))
      .slice(0, 2)
      .map((member) => ({ member, signature }));
  }

  #member(): number {
    return this.#random.below(committee.size);
  }

  #hash(): `0x${string}` {
    return hashOf(1 + this.#random.below(40));
  }

  /** Returns a number close to `near`, or sometimes an extreme value. */
  #number(near: number): number {
    return this.#random.chance(0.7)
      ? Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, near + this.#random.below(4) - 1))
      : this.#random.pick([0, ...extremes]);
  }
}

interface Tally {
  readonly taken: Record<string, number>;
  sent: number;
  signed: number;
  rejoined: number;
  steps: number;
  records: number;
}

/** Runs one machine against the attacker. */
function attack(seed: number, steps: number, tally: Tally): void {
  const random = new Seeded(seed);
  const self = random.below(committee.size);
  const liar = new Liar(random, self);
  const needsRecovery = random.chance(0.3);
  const records: DurableRecord[] = [];
  const start = (): RbftMachine =>
    new RbftMachine({
      committee,
      self,
      epochStart: trust.epochStart,
      sign: () => new Uint8Array(64),
      random: (bound) => random.below(bound),
      restored: [...records],
      needsRecovery,
    });
  let machine = start();
  const respond = (action: Action): void => {
    if (action.kind === 'execute')
      machine.step({ kind: 'executed', blockHash: action.block.hash, isFresh: action.isFresh, isValid: random.chance(0.9) });
    if (action.kind === 'build') {
      const { height, view, parentHash } = action;
      const block = random.chance(0.8) ? blockOf(41 + random.below(40), height, view, parentHash) : null;
      machine.step({ kind: 'built', height, view, block });
    }
  };
  const take = ({ persist, send, apply }: Ready, given: number): void => {
    for (const record of persist) {
      decodeRecord(encodeRecord(record));
      if (record.kind === 'asked') tally.rejoined++;
    }
    records.push(...persist);
    tally.records += persist.length;
    for (const packet of send) {
      // A packet may repeat the messages that the machine has stored. Beyond those, it may have only a few replies per incoming message.
      expect(packet.messages.length).toBeLessThanOrEqual(500 + 10 * given);
      tally.sent += packet.messages.length;
      for (const message of packet.messages) {
        if (message.kind === 'votes-wanted') liar.nonce = message.nonce;
        if (message.kind === 'vote' || message.kind === 'view-change') tally.signed++;
      }
      expect(encodeEnvelope({ epoch: 0, messages: packet.messages }).length).toBeGreaterThan(0);
    }
    for (const action of apply) respond(action);
  };
  for (let step = 0; step < steps; step++) {
    let given = 0;
    if (random.chance(0.7)) {
      const from = random.below(committee.size);
      const messages = Array.from({ length: random.pick([1, 1, 2, 40]) }, () => liar.message()).filter((message) =>
        isAuthentic(trust, from, self, message),
      );
      for (const message of messages) {
        const kind = message.kind === 'raft' ? message.message.kind : message.kind;
        tally.taken[kind] = (tally.taken[kind] ?? 0) + 1;
      }
      given = messages.length;
      if (given > 0) machine.step({ kind: 'messages', from, messages });
    } else if (random.chance(0.05)) machine.step({ kind: 'executable', waits: random.chance(0.7) });
    else if (random.chance(0.02)) machine.step({ kind: 'left-out' });
    else if (random.chance(0.01)) machine = start();
    else machine.tick();
    for (let ready = machine.ready(), turns = 0; ready !== null; ready = machine.ready()) {
      expect(turns++).toBeLessThan(100);
      machine.advance();
      take(ready, given);
    }
    const { view, term, final } = machine.status;
    expect(Number.isSafeInteger(view) && Number.isSafeInteger(term)).toBe(true);
    expect(machine.log.entries.length).toBeLessThanOrEqual(logEntriesMax);
    liar.place = { height: final.height + 1, view, term, parentHash: final.blockHash };
    tally.steps++;
  }
}

describe('a machine whose peers all lie', () => {
  it('never throws, and sends and writes only encodable values', () => {
    const tally: Tally = { taken: {}, sent: 0, signed: 0, rejoined: 0, steps: 0, records: 0 };
    for (let seed = 1; seed <= 150; seed++) attack(seed, 400, tally);
    expect(tally.steps).toBe(150 * 400);
    const kinds = [
      'vote',
      'group-vote',
      'view-change',
      'pre-prepare',
      'certificate',
      'new-view',
      'leading',
      'poll',
      'body-wanted',
      'body',
      'blocks',
      'votes-wanted',
      'votes-known',
    ];
    const raftKinds = ['pre-vote-request', 'pre-vote', 'vote-request', 'append', 'appended'];
    for (const kind of [...kinds, ...raftKinds]) expect(tally.taken[kind] ?? 0, kind).toBeGreaterThan(100);
    expect(Math.min(tally.sent, tally.records)).toBeGreaterThan(5_000);
    expect(Math.min(tally.signed, 100 * tally.rejoined)).toBeGreaterThan(500);
  });

  it('accepts counters up to their maximum and refuses larger ones', () => {
    const poll = (finalHeight: number): Message => ({ kind: 'poll', finalHeight, view: 0, isEntered: true });
    expect(isAuthentic(trust, 0, 1, poll(counterMax))).toBe(true);
    expect(isAuthentic(trust, 0, 1, poll(counterMax + 1))).toBe(false);
    const append = (previous: number, term: number): Message => {
      const votes = [0, 1].map((member) => ({ member, signature }));
      return { kind: 'raft', message: { kind: 'append', term, votes, previous, fresh: true, entries: [], commitIndex: 0 } };
    };
    expect(isAuthentic(trust, 0, 1, append(counterMax, counterMax))).toBe(true);
    expect(isAuthentic(trust, 0, 1, append(counterMax + 1, 1))).toBe(false);
    expect(isAuthentic(trust, 0, 1, append(0, counterMax + 1))).toBe(false);
  });
});
