/** Twelve real state machines that decide on their first block. A test chooses which messages arrive, and when. */
import { Committee } from '../../../core/consensus/committee.ts';
import { tickMs } from '../../../core/consensus/limits.ts';
import type { Input } from '../../../core/consensus/rbft/effects.ts';
import { RbftMachine } from '../../../core/consensus/rbft/machine.ts';
import { type CertifiedBlock, isAuthentic, type Message } from '../../../core/consensus/rbft/message.ts';
import type { DurableRecord } from '../../../core/consensus/record.ts';
import { quickKeys } from '../../simulator/keys.ts';
import { blockOf, genesisHash } from './consensus-scene.ts';

/** The first member of each group becomes its leader. */
export const groups = [
  [0, 1, 2],
  [3, 4, 5],
  [6, 7, 8],
  [9, 10, 11],
] as const;
export const everyone: readonly number[] = groups.flat();
const keys = groups.map((group) => group.map(quickKeys.publicKey));
export const committee = new Committee(genesisHash, 0, keys);
const epochStart = { height: 0, blockHash: genesisHash };
const trust = { committee, epochStart, verify: quickKeys.verify, isWellFormed: () => true };

type Filter = (message: Message, from: number, to: number) => boolean;

export class ScriptedNetwork {
  /** Changes a message on its way, as a liar would. */
  tamper = (message: Message, _from: number): Message => message;
  readonly #machines: RbftMachine[] = [];
  readonly #logs: DurableRecord[][] = [];
  readonly #finals = new Map<number, CertifiedBlock>();
  #inTransit: { readonly from: number; readonly to: number; readonly message: Message }[] = [];

  constructor() {
    for (const member of everyone) this.#start(member, [], false);
  }

  /** Starts members with empty vote logs, as after a restore. */
  restore(members: readonly number[]): void {
    for (const member of members) this.#start(member, [], true);
  }

  /** Starts members with empty vote logs and without a recovery. They then deny everything that they have seen. */
  corrupt(members: readonly number[]): void {
    for (const member of members) this.#start(member, [], false);
  }

  /** Starts members again with their vote logs and the `added` records. */
  restart(members: readonly number[], added: readonly DurableRecord[] = []): void {
    for (const member of members) this.#start(member, [...this.log(member), ...added], false);
  }

  machine(member: number): RbftMachine {
    return this.#machines[member] as RbftMachine;
  }

  log(member: number): DurableRecord[] {
    return this.#logs[member] as DurableRecord[];
  }

  /** Returns the different final blocks of the members, each as the view in which it was built. Null stands for no block. */
  finalViews(members: readonly number[]): (number | null)[] {
    return [...new Set(members.map((member) => this.#finals.get(member)?.block.view ?? null))];
  }

  step(member: number, input: Input): void {
    this.machine(member).step(input);
    this.#carryOut(member);
  }

  /** Delivers the messages among `members` that pass the filter. All other messages stay in transit. */
  deliver(members: readonly number[], filter: Filter = () => true): void {
    for (;;) {
      const due = new Set(
        this.#inTransit.filter(({ from, to, message }) => members.includes(from) && members.includes(to) && filter(message, from, to)),
      );
      if (due.size === 0) return;
      this.#inTransit = this.#inTransit.filter((sent) => !due.has(sent));
      for (const { from, to, message } of due) {
        if (!isAuthentic(trust, from, to, message)) throw new Error(`member ${from} sent an invalid ${message.kind}`);
        this.step(to, { kind: 'messages', from, messages: [this.tamper(message, from)] });
      }
    }
  }

  /** Lets time pass for `members`, which hear only each other. */
  run(members: readonly number[], milliseconds: number, filter?: Filter): void {
    for (let passed = 0; passed < milliseconds; passed += tickMs) {
      for (const member of members) {
        this.machine(member).tick();
        this.#carryOut(member);
      }
      this.deliver(members, filter);
    }
  }

  /** Loses all messages that are in transit. */
  drop(): void {
    this.#inTransit = [];
  }

  /** Gives `members` a transaction, and lets them run until all have a final block, but no longer than `seconds`. Other messages are lost. */
  work(members: readonly number[], seconds: number): void {
    for (const member of members) if (!this.#finals.has(member)) this.step(member, { kind: 'executable', waits: true });
    for (let passed = 0; passed < seconds * 1_000 && this.finalViews(members).includes(null); passed += tickMs) {
      this.run(members, tickMs);
      this.drop();
    }
  }

  #start(self: number, restored: DurableRecord[], needsRecovery: boolean): void {
    let draws = 0;
    // The first election has a fixed winner. Later draws vary, so that polls reach every peer.
    const random = (bound: number) => (draws++ < 3 ? Math.floor((bound * (self % 3)) / 3) : (draws * 7 + self) % bound);
    const sign = quickKeys.signerOf(self);
    this.#logs[self] = restored;
    if (restored.length === 0) this.#finals.delete(self);
    this.#machines[self] = new RbftMachine({ committee, self, epochStart, sign, random, restored, needsRecovery });
  }

  #carryOut(from: number): void {
    const ready = this.machine(from).ready();
    if (ready === null) return;
    this.machine(from).advance();
    this.log(from).push(...ready.persist);
    for (const { to, messages } of ready.send) for (const message of messages) this.#inTransit.push({ from, to, message });
    for (const action of ready.apply) {
      if (action.kind === 'execute')
        this.step(from, { kind: 'executed', blockHash: action.block.hash, isFresh: action.isFresh, isValid: true });
      if (action.kind === 'build' && action.height === 1)
        this.step(from, { kind: 'built', height: 1, view: action.view, block: blockOf(1 + action.view, 1, action.view) });
      if (action.kind === 'commit') {
        this.#finals.set(from, { block: action.block, certificate: action.certificate });
        this.step(from, { kind: 'executable', waits: false });
      }
      const final = this.#finals.get(from);
      if (action.kind === 'serve' && final !== undefined)
        this.#inTransit.push({ from, to: action.to, message: { kind: 'blocks', blocks: [final] } });
    }
  }
}
