/**
 * Pins a known limit of vote recovery (docs/spec/consensus.md, "Vote recovery"): a forgotten COMMIT vote can help to fork the chain.
 * Twelve real state machines make every message. The test only decides which messages arrive, and when.
 */
import { expect, test } from 'vitest';
import { Committee } from '../../../../core/consensus/committee.ts';
import { tickMs } from '../../../../core/consensus/limits.ts';
import type { Input } from '../../../../core/consensus/rbft/effects.ts';
import { RbftMachine } from '../../../../core/consensus/rbft/machine.ts';
import { isAuthentic, type Message } from '../../../../core/consensus/rbft/message.ts';
import { blockOf, genesisHash } from '../../../kit/consensus/consensus-scene.ts';
import { quickKeys } from '../../../simulator/keys.ts';

/** The first member of each group becomes its leader. */
const groups = [
  [0, 1, 2],
  [3, 4, 5],
  [6, 7, 8],
  [9, 10, 11],
] as const;
const everyone = groups.flat();
const keys = groups.map((group) => group.map(quickKeys.publicKey));
const committee = new Committee(genesisHash, 0, keys);
const epochStart = { height: 0, blockHash: genesisHash };
const trust = { committee, epochStart, verify: quickKeys.verify, isWellFormed: () => true };

/** Returns the block that a primary builds in a view. */
const buildBlock = (view: number) => blockOf(1 + view, 1, view);

type Filter = (message: Message, from: number, to: number) => boolean;

class Network {
  readonly #machines: RbftMachine[] = [];
  #inTransit: { readonly from: number; readonly to: number; readonly message: Message }[] = [];

  constructor() {
    for (const member of everyone) this.startEmpty(member, false);
  }

  /** Starts a member with an empty vote log. */
  startEmpty(self: number, needsRecovery: boolean): void {
    const random = (bound: number) => Math.floor((bound * (self % 3)) / 3);
    const sign = quickKeys.signerOf(self);
    this.#machines[self] = new RbftMachine({ committee, self, epochStart, sign, random, restored: [], needsRecovery });
  }

  status(member: number) {
    return this.#machine(member).status;
  }

  step(member: number, input: Input): void {
    this.#machine(member).step(input);
    this.#carryOut(member);
  }

  /** Delivers the messages among `members` that pass the filter. All other messages stay in transit. */
  deliver(members: readonly number[], filter: Filter = () => true): void {
    for (;;) {
      const due = this.#inTransit.filter(
        ({ from, to, message }) => members.includes(from) && members.includes(to) && filter(message, from, to),
      );
      if (due.length === 0) return;
      this.#inTransit = this.#inTransit.filter((sent) => !due.includes(sent));
      for (const { from, to, message } of due) {
        if (!isAuthentic(trust, from, to, message)) throw new Error(`member ${from} sent an invalid ${message.kind}`);
        this.step(to, { kind: 'messages', from, messages: [message] });
      }
    }
  }

  /** Lets time pass for `members`, which hear only each other. */
  run(members: readonly number[], milliseconds: number, filter?: Filter): void {
    for (let passed = 0; passed < milliseconds; passed += tickMs) {
      for (const member of members) {
        this.#machine(member).tick();
        this.#carryOut(member);
      }
      this.deliver(members, filter);
    }
  }

  #machine(member: number): RbftMachine {
    return this.#machines[member] as RbftMachine;
  }

  #carryOut(from: number): void {
    const ready = this.#machine(from).ready();
    if (ready === null) return;
    this.#machine(from).advance();
    for (const { to, messages } of ready.send) for (const message of messages) this.#inTransit.push({ from, to, message });
    for (const action of ready.apply) {
      if (action.kind === 'execute')
        this.step(from, { kind: 'executed', blockHash: action.block.hash, isFresh: action.isFresh, isValid: true });
      if (action.kind === 'build' && action.height === 1)
        this.step(from, { kind: 'built', height: 1, view: action.view, block: buildBlock(action.view) });
    }
  }
}

const hasCertificate = (message: Message) =>
  message.kind === 'raft' && message.message.kind === 'append' && message.message.entries.some(({ kind }) => kind === 'certificate');
const isRecovery = ({ kind }: Message) => kind === 'votes-wanted' || kind === 'votes-known';

/** Member 2 forgets its COMMIT vote. Returns the final blocks of group 1 and of group 2, each as the view in which it was built. */
function play(member11: 'is honest' | 'hides its lock' | 'loses its log too', group1Commits: 'before its replies' | 'after its replies') {
  const network = new Network();
  network.run(everyone, 200);

  // Groups 0, 1 and 3 vote PREPARE in view 0. Only members 0, 2, 9 and 11 get the certificate, and their COMMIT votes stay in transit.
  network.step(0, { kind: 'executable', waits: true });
  const isToGroup1FromGroup3 = (from: number, to: number) => committee.groupOf(from) === 3 && committee.groupOf(to) === 1;
  network.deliver(
    [...groups[0], ...groups[1], ...groups[3]],
    (message, from, to) => !hasCertificate(message) && !isToGroup1FromGroup3(from, to),
  );
  network.deliver([0, 2]);
  network.deliver([9, 11]);
  expect(everyone.filter((member) => network.status(member).lock !== null)).toEqual([0, 2, 9, 11]);
  if (group1Commits === 'before its replies')
    network.deliver([...groups[1], 9], (message) => message.kind !== 'group-vote' || message.vote.phase === 'prepare');

  // The leaders 0 and 9 hold the forgotten votes, but the replies of the others are enough.
  network.startEmpty(2, true);
  if (member11 !== 'is honest') network.startEmpty(11, member11 === 'loses its log too');
  const repliers = everyone.filter((member) => member !== 0 && member !== 9);
  network.run(repliers, 2 * tickMs, isRecovery);
  expect(network.status(2)).toMatchObject({ isMute: false, view: 1 });

  // Group 1 gets the votes that were in transit, and finalizes the block of view 0.
  network.deliver([...groups[1], 0, 9]);

  // The others hear nothing of that, and change the view.
  const others = [1, 2, ...groups[2], 10, 11];
  for (const member of others) network.step(member, { kind: 'executable', waits: true });
  for (let second = 0; second < 30 && network.status(6).final.height === 0; second++) network.run(others, 1_000);
  return [3, 6].map((member) => [0, 1, 2].find((view) => buildBlock(view).hash === network.status(member).final.blockHash));
}

test.each(['hides its lock', 'loses its log too'] as const)('a forgotten lock forks the chain if a member of another group %s', (fault) => {
  expect(play(fault, 'after its replies')).toEqual([0, 2]);
});

test('a forgotten lock alone does not fork the chain', () => {
  expect(play('is honest', 'after its replies')).toEqual([0, 0]);
});

test('a lock that the replies report prevents the fork', () => {
  expect(play('hides its lock', 'before its replies')).toEqual([0, 0]);
});
