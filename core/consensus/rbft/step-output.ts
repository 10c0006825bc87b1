/**
 * Buffers the effects of a validator's consensus state machine, which does no I/O itself. The effects are records to write to disk,
 * messages to send, actions to carry out, and log lines. The runtime (core/consensus/runtime.ts) takes them after each step.
 */
import type { MemberId } from '../committee.ts';
import type { DurableRecord } from '../record.ts';
import type { Action, Ready } from './effects.ts';
import type { Message } from './message.ts';

export class StepOutput {
  readonly #self: MemberId;
  #persist: DurableRecord[] = [];
  #send = new Map<MemberId, Message[]>();
  #apply: Action[] = [];
  readonly #transitions: string[] = [];

  constructor(self: MemberId) {
    this.#self = self;
  }

  get ready(): Ready | null {
    if (this.#persist.length === 0 && this.#send.size === 0 && this.#apply.length === 0) return null;
    return { persist: this.#persist, send: [...this.#send].map(([to, messages]) => ({ to, messages })), apply: this.#apply };
  }

  clear(): void {
    this.#persist = [];
    this.#send = new Map();
    this.#apply = [];
  }

  hasFor(member: MemberId): boolean {
    return this.#send.has(member);
  }

  persist(record: DurableRecord): void {
    this.#persist.push(record);
  }

  apply(action: Action): void {
    this.#apply.push(action);
  }

  transition(line: string): void {
    this.#transitions.push(`member ${this.#self} ${line}`);
  }

  takeTransitions(): readonly string[] {
    return this.#transitions.splice(0);
  }

  send(to: MemberId, message: Message): void {
    if (to === this.#self) return;
    this.#send.getOrInsert(to, []).push(message);
  }

  sendAll(to: Iterable<MemberId>, message: Message): void {
    for (const member of to) this.send(member, message);
  }
}
