/** Turns a simulated validator's vote log into the events of model/trace.pml. It decides nothing: the model's rules judge each event. */
import type { Hex } from '../../core/base/bytes.ts';
import type { ProposedBlock } from '../../core/consensus/proposal.ts';
import type { DurableRecord } from '../../core/consensus/record.ts';
import type { NewView } from '../../core/consensus/view-change.ts';

/** The event's kind, and its three values. */
export type TraceEvent = readonly [kind: string, view: number, block: number, extra: number];

/** `sizes` has the number of members in each group of the first epoch. */
export function listEvents(log: readonly DurableRecord[], sizes: readonly number[]): TraceEvent[] {
  const reader = new LogReader(sizes);
  for (const [index, record] of log.entries()) reader.read(record, log[index + 1]);
  return reader.events;
}

class LogReader {
  readonly events: TraceEvent[] = [['b', 0, 0, 0]];
  #sizes: readonly number[];
  /** The height that is being decided. */
  #height = 1;
  #blocks: Hex[] = [];
  /** A body can arrive before its height is being decided. */
  #earlyBodies: ProposedBlock[] = [];
  /** A NEW-VIEW also applies to later heights, for as long as the validator stays in its view. */
  #newView: NewView | null = null;

  constructor(sizes: readonly number[]) {
    this.#sizes = sizes;
  }

  read(record: DurableRecord, next: DurableRecord | undefined): void {
    switch (record.kind) {
      case 'epoch':
        this.#sizes = record.members.map((group) => group.length);
        this.#height = record.start.height + 1;
        this.#blocks = [];
        this.#earlyBodies = [];
        this.#newView = null;
        this.events.push(['b', 0, 0, 0]);
        break;
      case 'body':
        this.#hold(record.block);
        break;
      case 'vote': {
        const { phase, height, view, blockHash } = record.vote;
        this.#add(height, [phase === 'prepare' ? 'p' : 's', view, this.#number(blockHash), 0]);
        break;
      }
      case 'lock': {
        const { height, view, blockHash, groups } = record.certificate;
        this.#addQuorum(groups.flatMap(({ signatures }) => signatures));
        // A lock without a vote comes from vote recovery, or from a crash between the two records.
        this.#add(height, [next?.kind === 'vote' && next.vote.phase === 'commit' ? 'c' : 'a', view, this.#number(blockHash), 0]);
        break;
      }
      case 'view-change': {
        const { newView, finalHeight, lock } = record.proven.viewChange;
        this.#newView = null;
        this.#add(finalHeight + 1, ['l', newView, lock === null ? 0 : this.#number(lock.blockHash), lock?.view ?? 0]);
        break;
      }
      case 'entry':
        this.#newView = record.newView;
        if (record.newView === null) this.events.push(['v', record.view, 0, 0]);
        else this.#enter(record.newView);
        break;
      case 'final': {
        const { height, view, groups } = record.certificate;
        this.#addQuorum(groups.flatMap(({ signatures }) => signatures));
        this.#add(height, ['f', view, 0, 0]);
        this.#height++;
        this.#blocks = [];
        for (const block of this.#earlyBodies.splice(0)) this.#hold(block);
        if (this.#newView !== null && this.#newView.view < view) this.#newView = null;
        if (this.#newView !== null) this.#enter(this.#newView);
        break;
      }
      case 'asked':
        if (this.#newView !== null && this.#newView.view < record.view) this.#newView = null;
        this.events.push(['j', record.view - 1, 0, 0]);
        break;
      default:
        break;
    }
  }

  /** A validator signs only for the height after its last final block. */
  #add(height: number, event: TraceEvent): void {
    if (height !== this.#height) throw new Error(`the event ${event.join(' ')} is for height ${height}, not ${this.#height}`);
    this.events.push(event);
  }

  #hold(block: ProposedBlock): void {
    if (block.height > this.#height) this.#earlyBodies.push(block);
    else this.#add(block.height, ['h', 0, this.#number(block.hash), 0]);
  }

  #enter({ view, viewChanges }: NewView): void {
    this.#addQuorum(viewChanges);
    for (const { finalHeight, lock } of viewChanges) {
      if (finalHeight >= this.#height) this.events.push(['r', 0, 0, 1]);
      else if (finalHeight + 1 === this.#height && lock !== null) this.events.push(['r', lock.view, this.#number(lock.blockHash), 0]);
    }
    this.events.push(['e', view, 0, 0]);
  }

  /** Counts the groups in which a majority has signed. */
  #addQuorum(signatures: readonly { readonly member: number }[]): void {
    const signers = [...new Set(signatures.map(({ member }) => member))];
    let first = 0;
    let groups = 0;
    for (const size of this.#sizes) {
      if (signers.filter((member) => member >= first && member < first + size).length > size / 2) groups++;
      first += size;
    }
    this.events.push(['q', 0, groups, this.#sizes.length]);
  }

  /** Numbers the blocks of one height from 1. */
  #number(hash: Hex): number {
    if (!this.#blocks.includes(hash)) this.#blocks.push(hash);
    return this.#blocks.indexOf(hash) + 1;
  }
}
